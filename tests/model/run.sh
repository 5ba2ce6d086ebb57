#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
#
# Searches the models of this folder: the protocol as it should be must have no violation in the whole state
# space, and each rule taken away must give one.  FULL=1 adds larger bounds of the right models (minutes, more memory).
# MODEL_TRACE=NAME prints a short counter-example of one removed rule of arbiter.pml instead; "MODEL_TRACE=NAME of regroup"
# with the settings of the list below (MODEL_TRACE="GRANTED_ECHO of regroup NODES=3 WITNESS=0 ...") one of regroup.pml.
# MODEL_ONLY=arbiter, regroup, voter, permit, resume or challenge searches one of them.
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
model=arbiter.pml
passed=0
failed=0

for tool in spin "${CC:-gcc}"; do
        if ! command -v "$tool" >/dev/null; then
                printf 'tests/model: %s is not installed\n' "$tool" >&2
                exit 1
        fi
done

# build NAME "SPIN_FLAGS" "CC_FLAGS": the verifier $work/NAME/pan. All searches keep every state in full: no bit-state
# hashing, no hash compaction. Safety only: the claims are assertions.
build() {
        local spin_flags cc_flags
        read -ra spin_flags <<<"$2"
        read -ra cc_flags <<<"$3"
        mkdir "$work/$1"
        cp "$here/$model" "$work/$1/"
        (
                cd "$work/$1"
                spin ${spin_flags[@]+"${spin_flags[@]}"} -a "$model" >spin.log 2>&1 || { cat spin.log >&2; exit 1; }
                "${CC:-gcc}" -w -DSAFETY -DNOREDUCE -DNOCOMP -DSFH "${cc_flags[@]}" -o pan pan.c
        )
}

# report NAME VERDICT LOG: one line, the numbers as the verifier printed them
report() {
        local states depth seconds violation
        states=$(sed -n 's/^ *\([0-9.e+]*\) states, stored.*/\1/p' "$3")
        depth=$(sed -n 's/.*depth reached \([0-9]*\).*/\1/p' "$3")
        seconds=$(sed -n 's/.*elapsed time \([0-9.e+-]*\) seconds.*/\1/p' "$3")
        violation=$(sed -n 's/^pan:1: assertion violated *\(.*\) (at depth.*/ \1/p' "$3")
        printf '%-34s states %-9s depth %-6s %6s s  %s%s\n' "$1" "${states:-?}" "${depth:-?}" "${seconds:-0}" "$2" "$violation"
        if [[ $2 == ok* ]]; then
                passed=$((passed + 1))
        else
                failed=$((failed + 1))
        fi
}

# holds NAME "SPIN_FLAGS" MEGABYTES HASH_BITS: the whole state space, not one violation
holds() {
        local log=$work/$1.log verdict='FAILED: see above'
        build "$1" "$2" "-O2 -DMEMLIM=$3"
        (cd "$work/$1" && ./pan -m400000 "-w$4") >"$log" 2>&1 || true
        if grep -q 'errors: 0$' "$log" && ! grep -qiE 'max search depth|not completed|out of memory|truncated' "$log"; then
                verdict="ok, exhaustive, errors: 0, $(sed -n 's/^ *\([0-9.]*\).*\(total actual memory\|memory usage (Mbyte\).*/\1/p' "$log" | head -n 1) MB"
        else
                cat "$log"
        fi
        report "$1" "$verdict" "$log"
}

# breaks NAME [FLAGS]: without this rule there is a violation. A cut depth and fewer events are no loss here: what is
# found is a run of the full model without the rule.
breaks() {
        local name=${1%%=*} log
        log=$work/$name.log
        build "$name" "-D$1 ${2-}" "-O1 -DREVERSE -DMEMLIM=2500"
        (cd "$work/$name" && ./pan "-m${depth:-50}" -w22) >"$log" 2>&1 || true
        if grep -q 'assertion violated' "$log"; then
                report "$name" 'ok, violates' "$log"
        else
                report "$name" 'FAILED: nothing found' "$log"
        fi
}

# trace NAME [FLAGS]: the same, without renaming nodes, printed step by step
trace() {
        build "$1" "-D$1 ${2-} -DNOSYM -DTRACE" "-O1 -DREVERSE -DMEMLIM=2500"
        cd "$work/$1"
        ./pan -m50 -w24 >pan.log 2>&1 || true
        spin "-D$1" ${2:+"$2"} -DNOSYM -DTRACE -t arbiter.pml | grep -E 'hold|rror|failed'
}

# ---- regroup.pml ----
# regroup_build NAME "SPIN_FLAGS" "CC_FLAGS": as build
regroup_build() {
        local spin_flags cc_flags
        read -ra spin_flags <<<"$2"
        read -ra cc_flags <<<"$3"
        mkdir "$work/$1"
        cp "$here"/regroup*.pml "$work/$1/"
        (
                cd "$work/$1"
                spin ${spin_flags[@]+"${spin_flags[@]}"} -a regroup.pml >spin.log 2>&1 || { cat spin.log >&2; exit 1; }
                "${CC:-gcc}" -w -DSAFETY -DNOREDUCE -DNOCOMP -DSFH "${cc_flags[@]}" -o pan pan.c
        )
}

# regroup_holds NAME "SPIN_FLAGS" MEGABYTES HASH_BITS
regroup_holds() {
        local log=$work/$1.log verdict='FAILED: see above'
        regroup_build "$1" "$2" "-O2 -DMEMLIM=$3"
        (cd "$work/$1" && ./pan -E -m200000 "-w$4") >"$log" 2>&1 || true
        if grep -q 'errors: 0$' "$log" && ! grep -qiE 'max search depth|not completed|MEMLIM bound|out of memory|truncated' "$log"; then
                verdict="ok, exhaustive, errors: 0, $(sed -n 's/^ *\([0-9.]*\).*\(total actual memory\|memory usage (Mbyte\).*/\1/p' "$log" | head -n 1) MB"
        else
                cat "$log"
        fi
        report "$1" "$verdict" "$log"
}

# regroup_number RULE: its number in the model
regroup_number() {
        sed -n "s/^#define $1  *\([0-9]*\)$/\1/p" "$here/regroup.pml"
}

# regroup_breaks RULE "SETTING=VALUE ...": one verifier for each number of nodes; breadth first, so the shortest run.
regroup_breaks() {
        local log=$work/regroup-$1.log settings
        read -ra settings <<<"$2"
        (cd "$work/mutants-${settings[0]#NODES=}" && env "WITHOUT=$(regroup_number "$1")" "${settings[@]}" ./pan -E -m200000 -w21) >"$log" 2>&1 || true
        if grep -q 'assertion violated' "$log"; then
                report "regroup $1" 'ok, violates' "$log"
        else
                report "regroup $1" 'FAILED: nothing found' "$log"
        fi
}

# regroup_trace RULE SETTING=VALUE ...: the same, without renaming nodes, printed step by step
regroup_trace() {
        local rule=$1 nodes=${2#NODES=}
        shift
        regroup_build mutants "-DMUTANTS -DNOSYM -DNODES=$nodes" '-O1 -DBFS -DMEMLIM=5000'
        cd "$work/mutants"
        env "WITHOUT=$(regroup_number "$rule")" "$@" ./pan -E -m200000 -w22 >pan.log 2>&1 || true
        env "WITHOUT=$(regroup_number "$rule")" "$@" ./pan -E -r | grep -E '^([0-9] |[0-9]: |--|witness)'
}

regroup() {
        local n
        regroup_holds two-nodes-and-witness-change '-DNODES=2 -DCHANGES=1 -DRESTARTS=0' 2900 22
        regroup_holds two-nodes-and-witness-faults '-DNODES=2 -DCHANGES=0 -DRESTARTS=1 -DWIPES=1' 2900 22
        regroup_holds three-nodes '-DNODES=3 -DWITNESS=0 -DCHANGES=0 -DRESTARTS=1' 2900 22
        if [[ ${FULL:-0} == 1 ]]; then
                regroup_holds two-nodes-change-restart '-DNODES=2 -DCHANGES=1 -DRESTARTS=1' 6000 25
                regroup_holds two-nodes-change-wiped '-DNODES=2 -DCHANGES=1 -DRESTARTS=0 -DWIPES=1' 6000 25
                regroup_holds two-nodes-change-witness-restart '-DNODES=2 -DCHANGES=1 -DRESTARTS=0 -DWITNESS_RESTARTS=1' 6000 25
                regroup_holds two-nodes-change-witness-loss '-DNODES=2 -DCHANGES=1 -DRESTARTS=0 -DWITNESS_LOSSES=1' 6000 25
                regroup_holds two-nodes-three-proposals '-DNODES=2 -DCHANGES=0 -DRESTARTS=1 -DEPOCHS=4' 6000 25
                regroup_holds two-nodes-many-faults '-DNODES=2 -DCHANGES=0 -DRESTARTS=1 -DWIPES=1 -DWITNESS_RESTARTS=1' 6000 25
                regroup_holds two-nodes-finer-clock '-DNODES=2 -DCHANGES=0 -DRESTARTS=1 -DW_TICKS=3 -DC_TICKS=2' 6000 25
                regroup_holds two-nodes-leave '-DNODES=2 -DCHANGES=0 -DRESTARTS=1 -DLEAVES=1' 6000 25
                regroup_holds three-nodes-wiped '-DNODES=3 -DWITNESS=0 -DCHANGES=0 -DRESTARTS=1 -DWIPES=1' 6000 25
                regroup_holds three-nodes-leave '-DNODES=3 -DWITNESS=0 -DCHANGES=0 -DRESTARTS=1 -DLEAVES=1' 6000 25
                regroup_holds three-nodes-three-proposals '-DNODES=3 -DWITNESS=0 -DCHANGES=0 -DRESTARTS=0 -DEPOCHS=4' 6000 25
                regroup_holds three-nodes-change '-DNODES=3 -DWITNESS=0 -DCHANGES=1 -DRESTARTS=0' 6000 25
                regroup_holds three-nodes-and-witness '-DNODES=3 -DCHANGES=0 -DRESTARTS=1' 6000 25
        fi
        for n in 2 3; do
                regroup_build "mutants-$n" "-DMUTANTS -DNODES=$n" '-O1 -DBFS -DMEMLIM=5000'
        done
        # NODES comes first: it names the verifier. What is not set: 1 change, 1 restart, with witness.
        regroup_breaks PROMISE_DURABLE 'NODES=2'
        regroup_breaks NO_VOTE_WHEN_NEW 'NODES=2 RESTARTS=0 WIPES=1'
        regroup_breaks ALL_PROMISE 'NODES=2 RESTARTS=0 CHANGES=0'
        regroup_breaks PROMISE_BINDS 'NODES=2 RESTARTS=0'
        regroup_breaks NEWEST_TAG 'NODES=2 RESTARTS=0'
        regroup_breaks OLD_AND_NEW 'NODES=2 RESTARTS=0'
        regroup_breaks TAG_RISES 'NODES=2 RESTARTS=0'
        regroup_breaks INCARNATIONS_COUNT 'NODES=2 RESTARTS=0 WIPES=1'
        regroup_breaks ANSWER_PROMISED 'NODES=3 RESTARTS=0 CHANGES=0 WITNESS=0'
        regroup_breaks PROOF_FROM_START 'NODES=2 RESTARTS=0 CHANGES=0'
        regroup_breaks MEMBER_LEASE 'NODES=2 RESTARTS=0 CHANGES=0'
        regroup_breaks GRANTED_ECHO 'NODES=2 RESTARTS=0 CHANGES=0'
        regroup_breaks GRANTED_START 'NODES=2 CHANGES=0'
        regroup_breaks AGES_TRAVEL 'NODES=2 RESTARTS=0'
        regroup_breaks WAIT_FOR_DEAD 'NODES=2 RESTARTS=0 CHANGES=0'
        regroup_breaks TIEBREAKER_TAG 'NODES=2 RESTARTS=0 CHANGES=0'
        regroup_breaks WITNESS_EPOCH 'NODES=2 RESTARTS=0'
        regroup_breaks WITNESS_DURABLE 'NODES=2 RESTARTS=0 WITNESS_RESTARTS=1'
        regroup_breaks WITNESS_START 'NODES=2 RESTARTS=0 CHANGES=0 WITNESS_RESTARTS=1'
        regroup_breaks WITNESS_OWN_STORE 'NODES=2 RESTARTS=0 CHANGES=0 WITNESS_LOSSES=1'
        regroup_breaks WITNESS_AGE 'NODES=2 RESTARTS=0 CHANGES=0'
        regroup_breaks PARTITION_IN_TIME 'NODES=2 RESTARTS=0'
        regroup_breaks DONE_EVERYWHERE 'NODES=2 RESTARTS=0'
        regroup_breaks CHANGE_IS_ANSWER "NODES=2 RESTARTS=0 ALSO=$(regroup_number AGES_CHANGE)"     # one of the two suffices
        regroup_breaks ONE_CHANGE 'NODES=2 RESTARTS=0 CHANGES=2'
        regroup_breaks OWN_AGE 'NODES=2 RESTARTS=0'
        regroup_breaks CONFIRM_AFTER_LOSS 'NODES=2 RESTARTS=0 WITNESS_LOSSES=1'
        [[ ${FULL:-0} != 1 ]] || regroup_breaks LEFT_EPOCH 'NODES=3 CHANGES=0 LEAVES=1 WITNESS=0'       # 16 steps, 20 s
        regroup_breaks RUNS_TOLD 'NODES=2 RESTARTS=0 CHANGES=0'
        regroup_breaks WORK_INTERRUPTED 'NODES=3 RESTARTS=0 CHANGES=0 WITNESS=0'
}

if [[ ${MODEL_TRACE:-} == *' of regroup '* ]]; then
        read -ra words <<<"${MODEL_TRACE/ of regroup / }"
        regroup_trace "${words[@]}"
        exit 0
elif [[ -n ${MODEL_TRACE:-} ]]; then
        trace "$MODEL_TRACE"
        exit 0
fi

arbiter() {
        holds all-rules '' 2900 25
        if [[ ${FULL:-0} == 1 ]]; then
                holds two-restarts '-DRESTARTS=2' 12000 26
                holds four-epochs '-DEPOCHS=4' 12000 26
                # Rules whose loss the other rules make good here: not shown to be needed, and docs/internals/testing.md
                # says so.
                holds masked-reserve-after-stop '-DRERESERVE_AFTER_STOP -DRESTARTS=2 -DEPOCHS=2' 12000 24
                holds masked-round-without-records '-DROUND_WITHOUT_RECORDS -DRESTARTS=2 -DEPOCHS=2' 12000 24
        fi

        breaks NO_LAST_ROUND
        breaks LEASE_FROM_READ -DNARROW
        breaks LEASE_FROM_ANSWER
        breaks BEAT_USED_TWICE -DNARROW
        breaks STRIKE_WITHOUT_SWAP
        breaks UNRESERVED_NO_WAIT -DNARROW
        breaks RERESERVE_NEXT_INCARNATION -DNARROW
        breaks SIGHT_OF_UNRESERVED_SURVIVES -DNARROW
        breaks SIGHT_OF_KEY_SURVIVES -DNARROW
        breaks SHARED_RECORD
        breaks REUSE_NEXUS
        breaks START_AT_CHALLENGE -DNARROW
        breaks DEAD_TICKS=4 -DNARROW
        breaks C_TICKS=2 -DNARROW
        breaks RELEASED_BEFORE_W "-DNARROW -DRESTARTS=0"
        breaks RELEASE_OPENS_DATA -DRESTARTS=0
        breaks OLD_KEY_GOES_ON -DNARROW
}

voter() {
        local model=voter.pml
        holds one-voter '' 500 22
        breaks VOTER_FOLLOWED
        breaks VOTER_ADOPTED
        breaks VOTER_STORED
}

permit() {
        local model=permit.pml depth=400000 calm='-DRESTARTS=0 -DFAULTS=0'
        holds permit-disk '' 1000 22
        holds permit-witness -DWITNESS 1000 22
        holds permit-witness-patient "-DWITNESS -DOVERDUE=2 $calm" 1000 22
        breaks PERMIT_REVOKED "$calm"
        breaks PERMIT_PATHS
        breaks PERMIT_WAIT "$calm"
        breaks PERMIT_RESTART
        breaks PERMIT_EXPIRES
        breaks PERMIT_KEY "$calm"
        breaks PERMIT_WATCHED
        breaks PERMIT_NOTE "$calm"
        breaks PERMIT_NOTE_FRESH "$calm"
        breaks PERMIT_LOCK "-DWITNESS $calm"
        breaks PERMIT_OVERDUE "-DWITNESS -DOVERDUE=2 $calm"
        breaks LEASE_FROM_POLL_ANSWER "-DWITNESS $calm"
}

resume() {
        local model=resume.pml depth=400000
        holds resume '' 1000 22
        breaks RESUME_DECIDED
        breaks RESUME_KEYED_ALL
        breaks RESUME_KEY
}

challenge() {
        local model=challenge.pml depth=400000
        holds challenge '' 1000 22
        breaks CHALLENGE_REACHED
        breaks CHALLENGE_KEYED
        breaks CHALLENGE_HURRIES
        breaks CHALLENGE_BREAKS
}

[[ ${MODEL_ONLY:-challenge} != challenge ]] || challenge
[[ ${MODEL_ONLY:-resume} != resume ]] || resume
[[ ${MODEL_ONLY:-permit} != permit ]] || permit
[[ ${MODEL_ONLY:-voter} != voter ]] || voter
[[ ${MODEL_ONLY:-arbiter} != arbiter ]] || arbiter
[[ ${MODEL_ONLY:-regroup} != regroup ]] || regroup

printf '%d passed, %d failed, 0 skipped\n' "$passed" "$failed"
[[ $failed -eq 0 ]]
