#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# quorum-runner against a stand-in of quorumd (runner.py): the script, the lease's deadline, the stop that is verified.

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
}

@test "runner: no socket, no service" {
  run build/quorum-runner
  [ "$status" -eq 64 ]
  [[ $output == *"started by quorumd"* ]]
}

@test "runner: the script starts with a clean environment and the token, stops, and that is verified" {
  python3 tests/cli/runner.py start_and_stop
}

@test "runner: the service inherits no umask, OOM protection, signals, priority, locked memory or descriptors" {
  python3 tests/cli/runner.py inherits_nothing
}

@test "runner: it stops by itself when no newer lease comes" {
  python3 tests/cli/runner.py lease_ends
}

@test "runner: a newer lease keeps it running" {
  python3 tests/cli/runner.py lease_renewed
}

@test "runner: an older lease changes nothing" {
  python3 tests/cli/runner.py older_lease_changes_nothing
}

@test "runner: a stop that hangs is killed in time" {
  python3 tests/cli/runner.py hung_stop_is_killed
}

@test "runner: a daemon that outlives its stop is killed" {
  python3 tests/cli/runner.py deaf_daemon_is_killed
}

@test "runner: what cannot be verified ends in the stub, and nothing is reset" {
  python3 tests/cli/runner.py lying_monitor_is_stop_failed
}

@test "runner: without quorumd it stops what it started" {
  python3 tests/cli/runner.py quorumd_lost
}

@test "runner: what an earlier one still stops is waited for" {
  python3 tests/cli/runner.py waits_for_the_one_before
}

@test "runner: the lease of the next one does not postpone the reset for an earlier one's stop" {
  python3 tests/cli/runner.py next_lease_postpones_no_reset
}

@test "runner: after a pause the deadline comes before any order" {
  python3 tests/cli/runner.py paused_past_its_lease
}

@test "runner: a start that fails is reported and cleaned up" {
  python3 tests/cli/runner.py start_fails
}

@test "runner: an error of an OCF agent's monitor proves no stop" {
  python3 tests/cli/runner.py ocf_error_is_no_stop
}

@test "runner: a start that hangs is reported and cleaned up" {
  python3 tests/cli/runner.py start_hangs
}

@test "runner: an order to stop ends a start under way" {
  python3 tests/cli/runner.py stop_during_start
}

@test "runner: a resource that dies is reported" {
  python3 tests/cli/runner.py monitor_fails
}

@test "runner: a start whose lease is over starts nothing" {
  python3 tests/cli/runner.py start_after_its_lease
}

@test "runner: a script that is not there fails the start" {
  python3 tests/cli/runner.py no_script
}

@test "runner: the order of calls, their one argument and their token" {
  python3 tests/cli/runner.py order_of_calls
}

@test "runner: after a failure it waits for the order to stop" {
  python3 tests/cli/runner.py quorumd_decides_after_a_failure
}

@test "runner: a reload shortens a start, whose daemon is left to the stop" {
  python3 tests/cli/runner.py killed_start_leaves_its_daemon_to_stop
}

@test "runner: a monitor that hangs is a failure" {
  python3 tests/cli/runner.py monitor_hangs
}

@test "runner: each call has its own time limit" {
  python3 tests/cli/runner.py each_call_has_its_own_limit
}

@test "runner: an overdue stop of what it has not started resets nothing, and is repeated" {
  python3 tests/cli/runner.py overdue_leftover_resets_nothing
}

@test "runner: an overdue stop of what it has started asks for a reset" {
  python3 tests/cli/runner.py overdue_stop_resets
}

@test "runner: the watchdog is fed only within the lease, or after a verified stop" {
  python3 tests/cli/runner.py watchdog_follows_the_lease
}

@test "runner: a stop follows at once when an overdue one is killed" {
  python3 tests/cli/runner.py stop_follows_the_kill
}

@test "runner: without quorumd it tries that stop before it ends" {
  python3 tests/cli/runner.py stop_follows_the_kill_without_quorumd
}
