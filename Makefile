# SPDX-License-Identifier: Apache-2.0
# quorumd: the one makefile. `make help` lists the targets.
#
# Objects live in build/<variant>/<path of the source>.o. A file is picked up by its place alone: a module is a folder with
# all below it (docs/internals/architecture.md), and an archive of its files without a main(). The table of modules says
# what links with what.
#   tests/unit tests/drv tests/bench   a program for each main(); the folder's other files go into all of them
#   tests/sim                     build/sim
#   tests/conform, tools/demo     main.c is build/gcc/conform, build/gcc/demo; another main() build/gcc/<folder>-<file>
#   tests/fuzz/f_*.c              a libFuzzer program each, corpus in tests/fuzz/corpus/<name>
# Variants: gcc and clang (as shipped), plain (gcc, not hardened: valgrind, nm, simulator), fast (plain as fast as gcc
#   makes it: build/sim, for runs of hours; nothing else),
#   asan (gcc, ASan+UBSan), mutants (plain with -DQD_MUTANTS), fuzz (clang, libFuzzer+ASan+UBSan),
#   explore (as mutants, for three nodes at most: build/explore/explore, nothing else), demo (what make demo runs),
#   arm64 (as shipped, by the cross compiler: objects only).

# The one place of the release's number; tests/cli/version.bats checks the files that repeat it.
RELEASE := 0.4.0
# With the commit. Asked once, and only when it is needed.
VERSION = $(eval VERSION := $(shell tools/dist/version.sh $(RELEASE)))$(VERSION)

SHELL := /bin/bash
.SUFFIXES:
.DELETE_ON_ERROR:
.DEFAULT_GOAL := all

ifeq ($(origin CC),default)
CC := gcc
endif
ifneq (,$(findstring clang,$(CC)))
V ?= clang
GCC := gcc
CLANG := $(CC)
else
V ?= gcc
GCC := $(CC)
CLANG := clang
endif
B := build

PREFIX ?= /usr/local
SBINDIR ?= $(PREFIX)/sbin
BINDIR ?= $(PREFIX)/bin
LIBEXECDIR ?= $(PREFIX)/libexec/quorumd
LIBDIR ?= $(PREFIX)/lib
INCLUDEDIR ?= $(PREFIX)/include
MANDIR ?= $(PREFIX)/share/man
OCFDIR ?= /usr/lib/ocf
DOCDIR ?= $(PREFIX)/share/doc/quorumd
UNITDIR ?= $(PREFIX)/lib/systemd/system
DESTDIR ?=

# As many jobs as there are processors, unless the caller said otherwise.
ifeq ($(MAKELEVEL),0)
ifeq (,$(filter -j% --jobs%,$(MAKEFLAGS)))
MAKEFLAGS += -j$(or $(shell nproc),2)
endif
endif

# ---------------------------------------------------------------- flags

WARN := -Wall -Wextra -Wpedantic -Wconversion -Wsign-conversion -Wshadow -Wstrict-prototypes -Wmissing-prototypes \
	-Wold-style-definition -Wundef -Wcast-qual -Wcast-align -Wpointer-arith -Wwrite-strings -Wformat=2 -Wvla \
	-Wswitch-enum -Wimplicit-fallthrough -Wnull-dereference -Wdouble-promotion -Wfloat-equal -Wdate-time -fno-common
WARN_GCC := -Wlogical-op -Wduplicated-cond -Wduplicated-branches -Wjump-misses-init -Warith-conversion \
	-Wformat-signedness -Wstringop-overflow=4
# The sanitizers' own code makes gcc's flow-based warnings guess wrong.
WARN_SAN := $(filter-out -Wnull-dereference,$(WARN)) -Wno-maybe-uninitialized -Wno-stringop-overflow
# $(call accepted,compiler,flags): the flags, if that compiler and its C library take them without a warning
accepted = $(shell echo 'int main(void) { return 0; }' | \
	$1 -O2 -Werror $2 -include string.h -S -o /dev/null -x c - 2>/dev/null && echo $2)
# $(call dialect,compiler): C23, which gcc 12 and clang 14 call c2x. An initializer zeroes all of a union: since gcc 15, only on request.
dialect = $(strip $(or $(call accepted,$1,-std=c23),-std=c2x) $(call accepted,$1,-fzero-init-padding-bits=unions))
# $(call hardening,compiler): what it has on its architecture. clang 14 wants to be told twice to zero variables.
hardening = $(strip $(or $(call accepted,$1,-D_FORTIFY_SOURCE=3),$(call accepted,$1,-D_FORTIFY_SOURCE=2)) \
	$(call accepted,$1,-fstack-protector-strong) $(call accepted,$1,-fstack-clash-protection) \
	$(or $(call accepted,$1,-fcf-protection=full),$(call accepted,$1,-mbranch-protection=standard)) \
	$(or $(call accepted,$1,-ftrivial-auto-var-init=zero),$(call accepted,$1,-ftrivial-auto-var-init=zero \
	-enable-trivial-auto-var-init-zero-knowing-it-will-be-removed-from-clang)))
# $(call std,variant), $(call hard,variant): its compiler is asked once, and only after `deps` has installed it.
std = $(or $(STD_$1),$(eval STD_$1 := $(call dialect,$(CC_$1)))$(STD_$1))
hard = $(or $(HARD_$1),$(eval HARD_$1 := $(call hardening,$(CC_$1)))$(HARD_$1))
SAN := -fsanitize=address,undefined -fno-sanitize-recover=all -fno-omit-frame-pointer
# Debug packages need a build id, which only a distribution's gcc adds unasked.
LINK_HARD := -pie -Wl,-z,relro,-z,now,-z,noexecstack,--build-id

CFLAGS ?= -O2 -g
CPPFLAGS ?=
LDFLAGS ?=
WERROR := $(if $(filter 1 true yes,$(CI)),-Werror)
$(foreach v,gcc clang plain fast mutants fuzz explore arm64,$(eval WERROR_$v := $(WERROR)))

VARIANTS := gcc clang plain fast asan mutants fuzz explore demo arm64

CC_gcc := $(GCC)
FLAGS_gcc = $(CFLAGS) $(WARN) $(WARN_GCC) $(call hard,gcc)
LINK_gcc := $(LINK_HARD)
CC_clang := $(CLANG)
# As the second compiler it only has to accept the sources, and to give the simulator the same digests.
FLAGS_clang = $(if $(filter clang,$V),$(CFLAGS),-O1) $(WARN) $(call hard,clang)
LINK_clang := $(LINK_HARD)
CC_arm64 := aarch64-linux-gnu-gcc
FLAGS_arm64 = -O1 $(WARN) $(WARN_GCC) $(call hard,arm64)
CC_plain := $(GCC)
# -g1 has the lines that valgrind and the sanitizers print, and compiles faster.
FLAGS_plain := -O2 -g1 $(WARN) $(WARN_GCC)
LINK_plain := -pie
CC_fast := $(GCC)
FLAGS_fast := -O3 -flto=auto -g1 $(WARN) $(WARN_GCC)
LINK_fast := -pie -O3 -flto=auto
# Compiled as fast as gcc can: who tries the demo waits for it.
CC_demo := $(GCC)
FLAGS_demo := -O0
LINK_demo := -pie
CC_asan := $(GCC)
FLAGS_asan := -O1 -g1 $(WARN_SAN) $(SAN)
LINK_asan := -pie $(SAN)
CC_mutants := $(GCC)
FLAGS_mutants := -O2 -g1 $(WARN) $(WARN_GCC) -DQD_MUTANTS
LINK_mutants := -pie
# Whole nodes are copied and hashed: arrays by node are as short as can be. Indices that come out of sets are below
# QD_NODES_MAX by what a set is, which gcc cannot know.
CC_explore := $(GCC)
FLAGS_explore := -O2 -g1 $(WARN) $(WARN_GCC) -Wno-array-bounds -Wno-stringop-overflow -DQD_MUTANTS -DQD_NODES_MAX=3 -DQD_GROUP_MSGS_MAX=1 -DQD_GROUPS_MAX=2
LINK_explore := -pie
CC_fuzz := $(CLANG)
FLAGS_fuzz := -O1 -g1 $(WARN) $(SAN) -fsanitize=fuzzer-no-link
LINK_fuzz := -pie $(SAN)

# Optimizing takes most of a build's time. The variants that are not shipped spend it only on what the simulator runs.
SIMULATED_FILES = $(PURE_FILES) src/share/% witness/% tests/sim/% tests/unit/views%
QUICK_clang := $(if $(filter clang,$V),,-O0)
QUICK_arm64 := -O0
QUICK_plain := -O1
QUICK_asan := -Og
# The variant gcc has the same files with warnings as errors.
QUICK_mutants := -Og -Wno-error
# -O2 takes three times as long over a test's many checks. CFLAGS of the caller are left alone.
TEST_FILES := tests/unit/t_% tests/drv/% tests/conform/% tests/sim/%
TESTS_gcc := $(if $(filter file,$(origin CFLAGS)),-O1 -g1)

INCLUDES := -Iinclude -Isrc -I. -Itests
# Everything outside the pure folders may use what Linux offers.
DEFS_SHELL := -D_GNU_SOURCE= -DQD_SYSCONFDIR='"/etc/quorumd"' \
	-DQD_RUNDIR='"/run/quorumd"' -DQD_LIBEXECDIR='"$(LIBEXECDIR)"' -DQD_BINDIR='"$(BINDIR)"'
DEFS_VERSION = -DQD_VERSION='"$(VERSION)"'

# pkg-config is asked once, and only when something is about to be compiled: on a bare machine it is
# installed by `deps` first.
# libnvme needs no flags, and Debian 12 does not install what its .pc file requires.
PKGS := libiscsi libsodium libsystemd yaml-0.1 expat jansson libmicrohttpd libcurl libmnl mount smartcols
PKG_CFLAGS = $(eval PKG_CFLAGS := $$(shell pkg-config --cflags $(PKGS)))$(PKG_CFLAGS)
# The cross compiler reads this machine's headers of the libraries, but after those of its own C library.
pkg_cflags = $(if $(filter arm64,$1),$(patsubst -I%,-idirafter %,$(PKG_CFLAGS)),$(PKG_CFLAGS))

# ---------------------------------------------------------------- modules

# $(call module,name,modules above in this table that it uses,libraries). The name is its folder as an #include names it.
# It may include, and is linked with, these modules and all that they use; tests/lint/layers.sh checks the includes.
module = $(eval MODULES += $1)$(eval LIBS_$1 := $3)$(eval USES_$1 := $(sort $2 $(foreach u,$2,$(USES_$u))))
MODULES :=
$(call module,base)
$(call module,version)
$(call module,codec,base)
$(call module,core,codec)
$(call module,group,core)
$(call module,supervisor,group)
$(call module,os,core,-lsystemd)
$(call module,net,os,-lsodium -lmnl)
$(call module,scsi,net,-liscsi)
$(call module,share,os,-lsodium)
$(call module,ocf,group os,-lexpat)
$(call module,conf,net ocf share,-lyaml)
$(call module,order,conf,-ljansson)
$(call module,store,conf)
$(call module,control,store supervisor version)
$(call module,agents/address,ocf,-lmnl)
$(call module,agents/disk,ocf scsi,-lsgutils2 -lnvme -lblkid -laio)
$(call module,agents/filesystem,ocf,-lmount -lblkid)
$(call module,helpers/agent,ocf)
$(call module,helpers/check,base)
$(call module,helpers/guard,os)
$(call module,helpers/path,agents/disk)
$(call module,helpers/reexec,os)
$(call module,runner,control agents/address)
$(call module,helpers/hold,runner)
$(call module,helpers/spare,runner)
$(call module,daemon,control scsi)
$(call module,api,order control,-lmicrohttpd)
$(call module,libquorumd,base,-ljansson)
$(call module,tools/quorumctl,control order agents/disk,-lcurl -lsmartcols)
$(call module,witness,net version)
$(call module,sim,supervisor share witness)
$(call module,conform,agents/disk sim)
PURE_FILES := src/base/% src/codec/% src/core/% src/group/% src/supervisor/%
LIBS_tests := -liscsi -lcunit -ljansson -lcurl -lpthread

# program:module
PROGRAM_MODULES := quorumd:daemon quorum-runner:runner quorum-api:api quorumctl:tools/quorumctl quorum-witnessd:witness \
	$(foreach h,agent check guard hold path reexec spare,quorum-$h:helpers/$h) $(foreach a,address disk filesystem,quorum-$a:agents/$a)
# ocf:quorumd:NAME is the script src/agents/NAME, or the program quorum-NAME. build/ocf is an OCF_ROOT with them.
AGENTS := dns
C_AGENTS := address disk filesystem

# ---------------------------------------------------------------- sources

C_FILES := $(sort $(shell find src tools witness tests -name '*.[ch]'))
SOURCES := $(filter %.c,$(C_FILES))
SHIPPED_SOURCES := $(filter src/% tools/quorumctl/% witness/%,$(SOURCES))
# The files that are programs of their own.
MAINS := $(shell grep -lE '^int (main|LLVMFuzzerTestOneInput)\b' $(SOURCES))
word1 = $(firstword $(subst :, ,$1))
word2 = $(lastword $(subst :, ,$1))
folder = $(firstword $(wildcard src/$1 $1 tests/$1))
sources = $(filter $1/%,$(SOURCES))
mains = $(filter $1/%,$(MAINS))
helpers = $(filter-out $(MAINS),$(call sources,$1))

ARCHIVE_NAMES := $(foreach m,$(MODULES),$(if $(call helpers,$(call folder,$m)),$m))
UNIT := $(patsubst %.c,%,$(call mains,tests/unit))
DRV := $(patsubst %.c,%,$(call mains,tests/drv))
FUZZ := $(patsubst %.c,%,$(call mains,tests/fuzz))
BENCH := $(patsubst %.c,%,$(call mains,tests/bench))
PROGRAMS := $(foreach p,$(PROGRAM_MODULES),$(call word1,$p))
SO := libquorumd.so.0
# tests/conform/tgt.c -> conform-tgt
extra_name = $(subst -main,,$(notdir $(patsubst %/,%,$(dir $1)))-$(basename $(notdir $1)))
EXTRA_SRC := $(call mains,tests/conform) $(call mains,tools/demo)
EXTRA := $(foreach f,$(EXTRA_SRC),$(call extra_name,$f))

# ---------------------------------------------------------------- entry targets

.PHONY: all programs check check-all soak demo sim bench asan tidy model fuzz vm-test install shipped deb help
.PHONY: explore unit drv cli cluster matrix console templates pacemaker upgrade conform lint fuzz-build analyze arm64 format clean deps modules FORCE

LINKS := $(addprefix $B/,$(PROGRAMS) $(SO) sim sim-mutants)

## all: the programs, the client library and the simulator, in build/
all: programs $B/sim $(addsuffix .a,$(addprefix $B/$V/lib/,$(ARCHIVE_NAMES)))

# What tests with real daemons need.
programs: $(patsubst %,$B/ocf/resource.d/quorumd/%,$(AGENTS) $(C_AGENTS)) $(addprefix $B/,$(PROGRAMS) $(SO)) $(addprefix $B/$V/,$(EXTRA)) $B/libquorumd.a

$(addprefix $B/ocf/resource.d/quorumd/,$(AGENTS)): $B/ocf/resource.d/quorumd/%: src/agents/%
	@mkdir -p $(@D); ln -sfn /usr/lib/ocf/lib $B/ocf/lib; ln -sfn /usr/lib/ocf/resource.d/heartbeat $(@D)/../heartbeat
	@sed 's|@LIBEXECDIR@|$(CURDIR)/$B/$V|' $< >$@; chmod 755 $@

$(addprefix $B/ocf/resource.d/quorumd/,$(C_AGENTS)): $B/ocf/resource.d/quorumd/%: $B/quorum-%
	@mkdir -p $(@D); ln -sfn $(CURDIR)/$B/$V/quorum-$* $@

$B/sim: $B/fast/sim
$B/sim-mutants: $B/mutants/sim
$(addprefix $B/,$(PROGRAMS) $(SO) libquorumd.a): $B/%: $B/$V/%
$(LINKS) $B/libquorumd.a:
	@ln -sfn $(patsubst $B/%,%,$<) $@
	@$(if $(filter %.so.0,$@),ln -sfn $(@F) $(@:.0=))

## check: every behaviour once, in 10 to 20 minutes on two cores
check: deps-build deps-test
	+@tests/run_all.sh check

## check-all: check, then the mutants, the explorer, the slow linters, the packages, the upgrade from earlier releases and the console
check-all: deps-build deps-test deps-rest deps-deb deps-console
	+@tests/run_all.sh check rest

## soak: hours of sanitizers, searches and guests; results go to tests/data/runs/soak (STAGES="model guests-lio": only these)
soak: deps-build deps-test
	+@tests/soak.sh $(STAGES)

## demo: three nodes run two servers: crashes, deaths, cut networks, and what a client misses (RENEW=3s, or 300ms)
demo: deps-demo $(addprefix $B/demo/,quorumd quorum-runner quorum-spare quorum-guard quorum-api quorumctl demo-service)
	@QD_BUILD=$B/demo RENEW="$(or $(RENEW),3s)" tools/demo/run

## sim: the simulator (SEEDS=n, SEED=n for one with its trace, SIMFLAGS=)
sim: $B/sim
	$B/sim $(if $(SEED),--seed $(SEED) -v,--seeds 1..$(or $(SEEDS),1000)) $(SIMFLAGS)

## explore: everything that can happen to two or three nodes, to a depth (FULL=1: the kept runs, MUTANTS=1)
explore: $B/explore/explore
	@tests/run_explore.sh

## unit: the unit tests
unit: unit-$V
## asan: unit and driver tests under ASan and UBSan
asan: deps-test tests-asan
	@tests/run_programs.sh unit $(addprefix $B/asan/,$(UNIT))
	@QD_BUILD=$B/asan $(DRV_RUN) $(addprefix $B/asan/,$(DRV))
DRV_RUN := $(or $(firstword $(wildcard tests/drv/run tests/drv/run.sh)),tests/run_programs.sh drv)
## drv: driver tests against a real target
drv: drv-$V

.PHONY: $(foreach v,$(VARIANTS),unit-$v drv-$v tests-$v programs-$v)
$(foreach v,$(VARIANTS),unit-$v): unit-%:
	@tests/run_programs.sh unit $(addprefix $B/$*/,$(UNIT))
$(foreach v,$(VARIANTS),drv-$v): drv-%:
	@QD_BUILD=$B/$* $(DRV_RUN) $(addprefix $B/$*/,$(DRV))
$(foreach v,$(VARIANTS),$(eval unit-$v: $(addprefix $B/$v/,$(UNIT))))
$(foreach v,$(VARIANTS),$(eval drv-$v: deps-test $(addprefix $B/$v/,$(DRV) $(PROGRAMS))))
$(foreach v,$(VARIANTS),$(eval programs-$v: $(addprefix $B/$v/,$(PROGRAMS) $(SO) $(EXTRA) sim) \
	$(addsuffix .a,$(addprefix $B/$v/lib/,$(ARCHIVE_NAMES)))))
$(foreach v,$(VARIANTS),$(eval tests-$v: $(addprefix $B/$v/,$(UNIT) $(DRV))))

## cli: the command line tests
cli: programs deps-test
	@QD_BUILD=$B/$V tests/run_bats.sh tests/cli

## cluster: whole nodes on a real target, with faults
cluster: programs deps-test
	@QD_BUILD=$B/$V tests/cluster/run

## matrix: kinds of service under mishaps, judged from outside (CELLS=pairs: all pairs; CELLS=NAME: that cell)
matrix: programs deps-test $(if $(CELLS),deps-matrix)
	@QD_BUILD=$B/$V tests/cluster/matrix/run $(or $(CELLS),check)

## console: the console in a headless browser, while a node dies (SCREENSHOTS=docs/images writes its pictures)
console: programs deps-test deps-console
	@SCREENSHOTS='$(SCREENSHOTS)' JOBS=2 tests/run_bats.sh tests/console

## pacemaker: six imported configurations on real nodes, against Pacemaker's crm_simulate, which it installs
pacemaker: programs deps-test deps-pacemaker
	@QD_BUILD=$B/$V tests/pacemaker/sequences.py

## templates: the templates of groups with their real servers, Samba, Postfix, CUPS and libvirt among them, which it installs
templates: programs deps-test deps-templates
	@tests/templates/run

## upgrade: running clusters of the earlier releases become ones of this build, node by node (RELEASES="0.1.0 0.2.0 0.3.0")
upgrade: programs deps-test
	@QD_BUILD=$B/$V RELEASES='$(RELEASES)' tests/upgrade/run

## tidy: every lint: formatting, clang-tidy, cppcheck, purity, forbidden constructs, man pages
tidy lint: deps-build deps-test deps-rest
	@tests/lint/run.sh

## format: rewrite the sources the way .clang-format says
format: deps-test
	git ls-files -co --exclude-standard '*.c' '*.h' | xargs clang-format-19 -i

## analyze: gcc -fanalyzer over src
analyze: deps-build
	@for f in $(SHIPPED_SOURCES); do echo "$$f"; \
	  $(GCC) $(call std,gcc) -O2 $(INCLUDES) $(DEFS_SHELL) $(DEFS_VERSION) -fanalyzer -c -o /dev/null "$$f" || exit 1; done

## arm64: compile everything that is installed for arm64; nothing is linked or run
arm64: $(patsubst %.c,$B/arm64/%.o,$(SHIPPED_SOURCES))
$B/arm64/.flags: | deps-arm64

## model: the model checker
model: deps-test
	@$(or $(firstword $(wildcard tests/model/run tests/model/run.sh)),false)

## fuzz: each fuzz target for FUZZ_SECONDS (60)
fuzz: fuzz-build
	@tests/run_fuzz.sh $(or $(FUZZ_SECONDS),60) $(addprefix $B/fuzz/,$(FUZZ))

fuzz-build: deps-test deps-rest $(addprefix $B/fuzz/,$(FUZZ))

## bench: measurements, on this machine (BENCHES="takeover defender", default all)
bench: all deps-test deps-bench $(addprefix $B/$V/,$(BENCH))
	@QD_BUILD=$B/$V tests/bench/run $(BENCHES)

## conform: the model of the disk and a real target give the same answers
conform: $B/$V/conform deps-test
	@CONFORM=$B/$V/conform tests/conform/run model
	@CONFORM=$B/$V/conform tests/conform/run tgt

## vm-test: tests in virtual machines (CASE=lio, arbiter; without: a list)
vm-test: programs deps-test deps-vm
	@vm-test/run $(CASE)

# What `install` puts there, built.
shipped: $(addprefix $B/$V/,$(PROGRAMS) $(SO)) $B/$V/libquorumd.a $B/$V/quorumd.schema.json

$B/$V/quorumd.schema.json: $B/$V/quorumctl
	@$< config schema >$@

## deb: the Debian packages, in build/deb
deb: deps-build deps-deb
	@rm -rf $B/deb && tools/dist/sources.sh $(VERSION) $B/deb/quorumd-$(RELEASE)
	@cd $B/deb/quorumd-$(RELEASE) && env -u MAKEFLAGS -u MAKELEVEL dpkg-buildpackage -b -us -uc
	@cd $B/deb && lintian --fail-on error quorumd_*.changes && ls *.deb

## ansible: the role, on containers with the package of `make deb`
.PHONY: ansible rpm
ansible: deps-ansible
	@tests/ansible/run

## rpm: the RPM packages, in build/rpm; built and linted here, not tried on a system that uses them
rpm: deps-build deps-rpm
	@rm -rf $B/rpm && tools/dist/sources.sh $(VERSION) $B/rpm/SOURCES/quorumd-$(VERSION)
	@cd $B/rpm/SOURCES && tar -czf quorumd-$(VERSION).tar.gz quorumd-$(VERSION)
	@rpmbuild --nodeps --define '_topdir $(abspath $B/rpm)' -bb $B/rpm/SOURCES/quorumd-$(VERSION)/tools/dist/quorumd.spec
	@rpmlint --rpmlintrc tools/dist/quorumd.rpmlintrc tools/dist/quorumd.spec $B/rpm/RPMS/*/*.rpm

## install: programs, library, headers, pages and unit under DESTDIR and PREFIX
install: shipped
	@set -e; D='$(DESTDIR)'; \
	put() { mode=$$1 dir=$$2; shift 2; [ $$# = 0 ] || install -D -m "$$mode" -t "$$D$$dir" "$$@"; }; \
	fill() { mkdir -p "$$D$$2"; sed $(foreach v,VERSION PREFIX SBINDIR BINDIR LIBEXECDIR LIBDIR INCLUDEDIR,-e 's|@$v@|$($v)|') \
	  -e 's|@LIBS_PRIVATE@|$(LIBS_libquorumd)|' -e 's|^\.Os$$|.Os quorumd $(RELEASE)|' "$$1" >"$$D$$2/$$3"; chmod 644 "$$D$$2/$$3"; }; \
	put 755 '$(SBINDIR)' $(addprefix $B/$V/,$(filter quorumd quorum-witnessd,$(PROGRAMS))); \
	put 755 '$(BINDIR)' $(addprefix $B/$V/,$(filter quorumctl,$(PROGRAMS))); \
	install -D -m 644 tools/dist/quorumctl.bash "$$D$(PREFIX)/share/bash-completion/completions/quorumctl"; \
	put 644 '$(PREFIX)/share/zsh/site-functions' tools/dist/_quorumctl; \
	put 755 '$(LIBEXECDIR)' $(addprefix $B/$V/,$(filter quorum-runner quorum-agent quorum-check quorum-path quorum-hold quorum-guard quorum-reexec quorum-spare quorum-api,$(PROGRAMS))); \
	$(foreach a,$(AGENTS),fill src/agents/$a '$(OCFDIR)/resource.d/quorumd' $a; \
	  chmod 755 "$$D$(OCFDIR)/resource.d/quorumd/$a";) \
	$(foreach a,$(C_AGENTS),install -D -m 755 $B/$V/quorum-$a "$$D$(OCFDIR)/resource.d/quorumd/$a";) \
	ln -sfnr "$$D$(OCFDIR)/resource.d/quorumd/disk" "$$D$(SBINDIR)/fence_quorumd"; \
	put 644 '$(INCLUDEDIR)/quorumd' $(wildcard include/quorumd/*.h); \
	$(if $(SO),put 755 '$(LIBDIR)' $B/$V/libquorumd.so.0; put 644 '$(LIBDIR)' $B/$V/libquorumd.a; \
	  ln -sfn libquorumd.so.0 "$$D$(LIBDIR)/libquorumd.so"; \
	  fill tools/dist/quorumd.pc.in '$(LIBDIR)/pkgconfig' quorumd.pc;) \
	$(if $(filter quorumd,$(PROGRAMS)),fill tools/dist/quorumd.service.in '$(UNITDIR)' quorumd.service; \
	  fill tools/dist/quorumd.sysusers '$(PREFIX)/lib/sysusers.d' quorumd.conf;) \
	$(if $(filter quorum-witnessd,$(PROGRAMS)),fill tools/dist/quorum-witnessd.service.in '$(UNITDIR)' quorum-witnessd.service; \
	  fill tools/dist/quorum-witnessd.sysusers '$(PREFIX)/lib/sysusers.d' quorum-witnessd.conf;) \
	$(foreach p,$(wildcard docs/man/*.[13578]),fill $p '$(MANDIR)/man$(subst .,,$(suffix $p))' $(notdir $p);) \
	put 644 '$(PREFIX)/share/quorumd' $B/$V/quorumd.schema.json; \
	put 644 '$(PREFIX)/share/quorumd/templates' $(wildcard tools/templates/*.yaml); \
	put 755 '$(PREFIX)/share/quorumd/templates' tools/templates/thin-script; \
	put 644 '$(DOCDIR)' LICENSE $(wildcard README.md CHANGELOG.md); \
	put 644 '$(DOCDIR)/docs' $(wildcard docs/README.md); \
	$(foreach d,tutorials how-to reference explanation images,put 644 '$(DOCDIR)/docs/$d' $(wildcard docs/$d/*);) \
	put 644 '$(DOCDIR)/examples' $(wildcard docs/examples/*); \
	mkdir -p "$$D$(DOCDIR)/docs"; ln -sfn ../examples "$$D$(DOCDIR)/docs/examples"

## help: this list
help:
	@sed -n 's/^## \([a-z-]*\): /\1\t/p' $(firstword $(MAKEFILE_LIST)) | sort | expand -t 12
	@echo "Variables: CC=gcc|gcc-16|clang CI=1 (warnings are errors) V=$(subst $() ,|,$(VARIANTS)) DESTDIR= PREFIX=$(PREFIX)"

## deps: install the Debian packages of packages.txt that are missing
DEPS := deps-build deps-demo deps-test deps-rest deps-vm deps-deb deps-console deps-arm64
ALL_DEPS := $(sort $(shell sed -n 's/^\([a-z0-9]*\):.*/deps-\1/p' packages.txt))
.PHONY: $(ALL_DEPS)
deps: $(DEPS)
$(ALL_DEPS): deps-%:
	@tools/deps.sh $*

# For the lint of includes: each module with all that it uses.
modules:
	@printf '%s\n' $(foreach m,$(MODULES),'$m $(USES_$m)')

## clean: remove build/
clean:
	rm -rf $B

# ---------------------------------------------------------------- rules

# $(call objects,variant,sources)
objects = $(patsubst %.c,$B/$1/%.o,$2)
# What the explorer takes of the core; core/candidate is its own.
EXPLORED := $(call sources,src/core/membership) $(patsubst %,src/%.c,base/crc32c base/switch codec/msg codec/sense codec/votes \
	codec/witness_msg core/lease core/times core/node/names core/node/node_lease core/node/trace) witness/core.c \
	$(filter-out %/step.c %/change.c src/group/lifecycle%,$(call sources,src/group))
# $(call archives,variant,modules)
archives = $(foreach a,$(filter $2,$(ARCHIVE_NAMES)),$B/$1/lib/$a.a)
libs = $(foreach a,$1,$(LIBS_$a))
# A test links the modules that it includes, so that no other one has to be built for it.
INCLUDED := $(shell grep -oE '^\#include "($(subst $() ,|,$(MODULES))|quorumd/quorumd)\b' $(filter tests/% tools/demo/%,$(C_FILES)) | \
	sed 's|\#include "||; s|quorumd/quorumd$$|libquorumd|' | sort -u)
included = $(sort $(foreach f,$1,$(patsubst $f:%,%,$(filter $f:%,$(INCLUDED)))))
# $(call uses,files of a test): the modules
uses = $(sort base $(foreach m,$(call included,$1),$m $(USES_$m)))

# $(call program,variant,name,sources,archives,extra libraries,extra link flags)
# A new commit links only what is installed again, not the tests and the simulator.
define program
$B/$1/$2: $(call objects,$1,$3) $(call archives,$1,$(filter-out $(if $(filter $2,$(PROGRAMS)),,version),$4)) | $(call archives,$1,$4)
	$$(call link,$1,$(call libs,$4) $5,$6)

endef
# $(call link,variant,libraries,extra): archives may need each other
link = $(QUIET_LD)$(CC_$1) $(LINK_$1) $3 -Wl,--as-needed -o $@ $(filter %.o,$^) \
	-Wl,--start-group $(filter %.a,$^ $|) -Wl,--end-group $2 $(LDFLAGS)

ifeq ($(VERBOSE),)
QUIET_CC = @echo "  CC   $@";
QUIET_LD = @echo "  LINK $@";
QUIET_AR = @echo "  AR   $@";
endif

define variant
$B/$1/.flags: FORCE | deps-build
	@mkdir -p $$(@D); flags="$$$$($(CC_$1) --version | head -n 1) "$$(call quote,$$(call std,$1) $$(FLAGS_$1) $(QUICK_$1) $$(CPPFLAGS)); \
	  [ "$$$$(cat $$@ 2>/dev/null)" = "$$$$flags" ] || echo "$$$$flags" >$$@

$(addprefix $B/$1/,$(DEFS_OBJECTS)): $B/.defs
$B/$1/src/version/version.o: $B/.version
$B/$1/src/version/version.o: DEFS_OWN = $$(DEFS_VERSION)
$B/$1/src/api/console/page.o: $(wildcard src/api/console/web/*)
$B/$1/%.o: %.c $B/$1/.flags | deps-build
	@mkdir -p $$(@D)
	$$(QUIET_CC)$(CC_$1) $$(call std,$1) $$(INCLUDES) $$(if $$(filter $(PURE_FILES),$$<),,$$(DEFS_SHELL) $$(DEFS_OWN) $$(call pkg_cflags,$1)) \
	  $$(FLAGS_$1) $(WERROR_$1) $$(if $$(filter $(SIMULATED_FILES),$$<),,$(QUICK_$1)) \
	  $$(if $$(filter $(TEST_FILES),$$<),$(TESTS_$1)) $$(PIC) $(CPPFLAGS) \
	  -MMD -MP -c -o $$@ $$< 2>$$@.warned; \
	  rc=$$$$?; if [ -s $$@.warned ]; then cat $$@.warned >&2; else rm -f $$@.warned; fi; exit $$$$rc

# The client library is also a shared one: it and what it takes from below must be position independent.
$B/$1/src/%.o: PIC := -fPIE
$B/$1/src/base/%.o: PIC := -fPIC
$B/$1/src/libquorumd/%.o: PIC := -fPIC
$B/$1/tools/%.o: PIC := -fPIE
$B/$1/tests/%.o: PIC := -fPIE
$B/$1/witness/%.o: PIC := -fPIE

$(foreach a,$(ARCHIVE_NAMES),
$B/$1/lib/$a.a: $(call objects,$1,$(call helpers,$(call folder,$a)))
	@mkdir -p $$(@D); rm -f $$@
	$$(QUIET_AR)ar qcs $$@ $$^
)
$(foreach p,$(PROGRAM_MODULES) sim:sim,$(foreach m,$(call word2,$p),\
  $(call program,$1,$(call word1,$p),$(call sources,$(call folder,$m)),$(USES_$m),$(LIBS_$m))))
$(foreach f,$(EXTRA_SRC),$(call program,$1,$(call extra_name,$f),$f,$(USES_$f)))
$B/$1/libquorumd.so.0: $(call objects,$1,$(wildcard src/libquorumd/*.c)) $(call archives,$1,base)
	$$(QUIET_LD)$(CC_$1) $(filter-out -pie,$(LINK_$1)) -shared -Wl,-soname,libquorumd.so.0 \
	  $(addprefix -Wl$(comma)--version-script=,$(wildcard src/libquorumd/libquorumd.map)) \
	  -Wl,--as-needed -Wl,--exclude-libs,ALL -o $$@ $$(filter %.o,$$^) $$(filter %.a,$$^) $(LIBS_libquorumd) $(LDFLAGS)
$B/$1/libquorumd.a: $(call objects,$1,$(wildcard src/libquorumd/*.c src/base/*.c))
	@rm -f $$@
	$$(QUIET_AR)ar rcs $$@ $$^

$(foreach d,unit drv bench,$(foreach t,$(basename $(call mains,tests/$d)),\
  $(call program,$1,$t,$t.c $(call helpers,tests/$d),$(USES_$t),$(LIBS_tests))))
endef

# Only what names the folders is compiled again when they change; a header that does makes that everything.
DEFS_FILES := $(shell grep -lE '\bQD_(SYSCONFDIR|RUNDIR|LIBEXECDIR|BINDIR)\b' $(C_FILES))
DEFS_OBJECTS := $(patsubst %.c,%.o,$(if $(filter %.h,$(DEFS_FILES)),$(filter-out $(PURE_FILES),$(SOURCES)),$(DEFS_FILES)))
$B/.defs: FORCE
	@mkdir -p $(@D); defs=$(call quote,$(DEFS_SHELL)); [ "$$(cat $@ 2>/dev/null)" = "$$defs" ] || echo "$$defs" >$@
$B/.version: FORCE | deps-build
	@mkdir -p $(@D); [ "$$(cat $@ 2>/dev/null)" = '$(VERSION)' ] || echo '$(VERSION)' >$@

# What each test uses, worked out once for all variants.
$(foreach d,unit drv bench fuzz,$(foreach t,$(call mains,tests/$d),\
	$(eval USES_$(t:.c=) := $(call uses,$t $(call helpers,tests/$d) $(wildcard tests/$d/*.h)))))
$(foreach f,$(EXTRA_SRC),$(eval USES_$f := $(sort $(if $(filter tests/conform/%,$f),conform) $(call uses,$(wildcard $(dir $f)*.[ch])))))

# Where warnings are errors, what was compiled with warnings before is compiled again; nothing else is.
ifneq ($(WERROR),)
$(patsubst %.warned,%,$(shell [ -d $B ] && find $B -path $B/vm -prune -o -name '*.warned' -print)): FORCE
endif

comma := ,
quote = '$(subst ','\'',$1)'

$(foreach v,$(VARIANTS),$(eval $(call variant,$v)))
$(eval $(call program,explore,explore,$(wildcard tests/explore/*.c) $(EXPLORED)))
$(foreach t,$(FUZZ),$(eval $(call program,fuzz,$t,$t.c $(call helpers,tests/fuzz),$(USES_$t),$(LIBS_tests),-fsanitize=fuzzer)))

.SECONDARY:
-include $(shell [ -d $B ] && find $B -path $B/vm -prune -o -type f -name '*.d' -print)
