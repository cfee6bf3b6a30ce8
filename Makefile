# SPDX-License-Identifier: GPL-2.0-or-later
#
# make            modules and agents
# make help       every target
#
# A source file is picked up by the directory it is in:
#   agents/DIR/*.c, agents/DIR/generated/*.c   library of DIR (build/VARIANT/agents/DIR.a)
#   agents/DIR/tests/*_test.c  unit test program (cmocka, TAP)
#   tools/testing/unit/*_test.c  the same, for what lies elsewhere
#   tools/testing/fuzz/*.c     fuzz target (libFuzzer)
# Everything built lands in build/, except the modules and the sources of scripts/generate.mk.

# Without this, make searches its built-in rules for a way to remake each dependency file.
MAKEFLAGS += --no-builtin-rules

VERSION := $(file <VERSION)
COMMIT  := $(shell scripts/source-commit)
# The running kernel; without its headers, as in a container, the distribution's default kernel.
ifeq ($(origin KDIR),undefined)
KDIR    := $(or $(wildcard /lib/modules/$(shell uname -r)/build), \
		$(addprefix /usr/src/linux-headers-,$(shell scripts/debian-kernel headers 2>/dev/null)))
endif
VARIANT ?= release
BUILD   ?= build
O       := $(BUILD)/$(VARIANT)

prefix     ?= /usr
sbindir    ?= $(prefix)/sbin
libdir     ?= $(prefix)/lib
includedir ?= $(prefix)/include
mandir     ?= $(prefix)/share/man
sysconfdir ?= /etc
unitdir    ?= /lib/systemd/system
compdir    ?= $(prefix)/share/bash-completion/completions
KREL       := $(patsubst linux-headers-%,%,$(notdir $(patsubst %/build,%,$(KDIR))))
moddir     ?= /lib/modules/$(KREL)/updates

# Warnings are errors only in development: in a git checkout with the default compiler and flags,
# and in "make check". A compiler that the project has not seen must not stop a user's build.
WERROR  ?= $(if $(and $(wildcard .git),$(filter default,$(origin CC)),$(filter undefined,$(origin CFLAGS))),1,0)
WERROR_FLAG := $(if $(filter 1,$(WERROR)),-Werror)
ifeq ($(origin CC),default)
CC      := $(shell scripts/compiler)
endif
# Its family, version and target; or, if it is too old, what to do about that.
COMPILER := $(shell scripts/compiler $(CC))
COMPILER_TOO_OLD := $(filter-out 0,$(.SHELLSTATUS))
CLANG   ?= clang-22
# Used if it is installed and its cache is writable. CCACHE= builds without it.
ifeq ($(origin CCACHE),undefined)
CCACHE  := $(shell d=$$(ccache -k cache_dir 2>/dev/null) && mkdir -p "$$d" 2>/dev/null && test -w "$$d" && echo ccache)
endif
# V=1 shows the commands
V ?= 0
ifeq ($(V),0)
Q := @
say = @printf '  %-7s %s\n' $(1) $(2)
endif

.DEFAULT_GOAL := all
include scripts/libraries.mk

WARN    := -Wall -Wextra $(WERROR_FLAG) -Wshadow -Wstrict-prototypes -Wmissing-prototypes \
	   -Wformat-security -Wpointer-arith -Wvla -Wimplicit-fallthrough -Wno-unused-parameter
CFLAGS  ?= -O2 -g
# The protections of -fhardened, except the costly zeroing of the stack (Documentation/measurements.rst).
# That option itself is GCC's alone, and conflicts with -fPIC.
FORTIFY := $(if $(findstring _FORTIFY_SOURCE,$(CPPFLAGS) $(CFLAGS))$(filter -O0,$(CFLAGS)),,-D_FORTIFY_SOURCE=3)
HARDEN  := $(FORTIFY) -fstack-protector-strong -fstack-clash-protection \
	   $(if $(filter x86_64-%,$(COMPILER)),-fcf-protection=full) \
	   $(if $(filter aarch64-%,$(COMPILER)),-mbranch-protection=standard)
CFLAGS_release := $(HARDEN) $(CPPFLAGS) $(CFLAGS)
# Line tables are enough for the sanitizers' reports, and much quicker to build.
CFLAGS_asan    := -O1 -g1 -fsanitize=address,undefined -fno-sanitize-recover=undefined \
		  -fno-omit-frame-pointer -DXOS_DEBUG=1
STD := -std=gnu23
# An initialiser clears a whole union and all padding, as it always does with Clang.
ZERO_INIT := $(if $(filter gcc,$(COMPILER)),-fzero-init-padding-bits=all)
CFLAGS_ALL = $(STD) $(ZERO_INIT) -fPIC -fno-semantic-interposition -pthread $(WARN) $(CFLAGS_$(VARIANT)) \
	     -D_GNU_SOURCE -DXOS_VERSION=\"$(VERSION)\" -Iagents -Iinclude/uapi $(PKG_CFLAGS)
# Optimising a test takes longer than running it.
CFLAGS_TEST    := -O0 -g1 -U_FORTIFY_SOURCE
# For link-time optimisation, given flags also go to the linker.
LDFLAGS_release := $(if $(filter file,$(origin CFLAGS)),,$(CFLAGS))
LDFLAGS_asan := -fsanitize=address,undefined
# ThreadSanitizer ignores fences. Those in the agents order memory that only the kernel reads.
CFLAGS_tsan  := -O1 -g1 -fsanitize=thread -Wno-tsan -fno-omit-frame-pointer -DXOS_DEBUG=1
LDFLAGS_tsan := -fsanitize=thread
# A program is linked with all libraries, and keeps those that it uses.
LDFLAGS_ALL = -Wl,--as-needed,-z,relro,-z,now $(LDFLAGS) $(LDFLAGS_$(VARIANT)) -pthread

# scripts/check-layers holds the rule for what may include what.
PROGRAMS   := xosd handoffd vnoded frontd
AGENT_DIRS := $(sort $(patsubst agents/%/,%,$(dir $(wildcard agents/*/*.c agents/*/*/*.c agents/*/*/*/*.c agents/*/*/*/*/*.c))))
LIB_DIRS   := $(filter-out %/tests %/generated vnode/host vnode/runner/uplink,$(AGENT_DIRS))
LAYERS     := $(filter-out libxos validate vnode/runner vnode/lifecycle% vnode/program% $(PROGRAMS) $(PROGRAMS:=/%),$(LIB_DIRS))

lib_src  = $(wildcard agents/$(1)/*.c agents/$(1)/generated/*.c)
obj      = $(patsubst %.c,$(O)/%.o,$(1))

LAYER_LIBS := $(LAYERS:%=$(O)/agents/%.a) $(LLHTTP_LIB)
LIBXOS_SRC := $(call lib_src,libxos)
# What a program is made of besides its main.c is linkable by tests and the simulator.
PRODUCT_LIBS := $(LIB_DIRS:%=$(O)/agents/%.a) $(LLHTTP_LIB)
ALL_LIBS   := $(PRODUCT_LIBS) $(O)/agents/common/tests.a

XOSCTL_SRC := $(wildcard tools/xosctl/*.c tools/xosctl/*/*.c tools/xosctl/*/*/*.c)
WORKER_SRC := $(filter tools/xosctl/worker/%,$(XOSCTL_SRC))
SAMPLE_SRC := $(wildcard tools/samples/*.c)
SAMPLES    := $(patsubst tools/samples/%.c,$(O)/bin/%,$(SAMPLE_SRC))
# Services of virtual nodes; vn-NAME.c may say "Links: -lLIBRARY" in a comment.
SERVICE_SRC := $(wildcard tools/samples/vnode/*.c)
# A sample's own library is not a build requirement.
ifneq ($(shell pkg-config --exists tokyocabinet 2>/dev/null && echo yes),yes)
SERVICE_SRC := $(filter-out %/vn-tokyo.c,$(SERVICE_SRC))
endif
SERVICES    := $(patsubst tools/samples/vnode/%.c,$(O)/lib/%.so,$(SERVICE_SRC))
SIM_SRC    := $(wildcard tools/testing/sim/*.c tools/testing/sim/*/*.c)
SCALE_SRC  := $(wildcard tools/testing/scale/*.c)
BENCH_SRC  := $(wildcard tools/testing/bench/*.c)
BENCHES    := $(patsubst tools/testing/bench/%.c,$(O)/bench/%,$(BENCH_SRC))
TEST_SRC   := $(wildcard $(LIB_DIRS:%=agents/%/tests/*_test.c) tools/testing/unit/*_test.c)
UNIT_TESTS := $(patsubst %.c,$(O)/tests/%,$(notdir $(TEST_SRC)))
HELPER_SRC := $(wildcard tools/testing/selftests/xos/*.c)
HELPERS    := $(patsubst tools/testing/selftests/xos/%.c,$(O)/selftests/%,$(HELPER_SRC))
FUZZ_SRC   := $(wildcard tools/testing/fuzz/*.c)
FUZZERS    := $(patsubst tools/testing/fuzz/%.c,$(BUILD)/fuzz/%,$(FUZZ_SRC))
BINS       := $(foreach p,$(PROGRAMS),$(if $(wildcard agents/$(p)/main.c),$(O)/bin/$(p))) \
	      $(if $(XOSCTL_SRC),$(O)/bin/xosctl $(O)/bin/xos-worker) $(O)/bin/xos-runner $(O)/bin/xos-uplink $(O)/bin/xos-vnhost $(SAMPLES) $(SERVICES)
SHARED     := $(if $(LIBXOS_SRC),$(O)/libxos.so.0)

.PHONY: all agents modules modules-clean clean help tests helpers simulator benches \
	fuzzers vnode-host chaos relay
all: modules agents

agents: $(BINS) $(SHARED)
tests: $(UNIT_TESTS)
helpers: $(HELPERS)
vnode-host: $(O)/bin/xos-vnhost $(SERVICES) $(O)/tests/vnode_host_test
fuzzers: $(FUZZERS) seeds
benches: $(BENCHES) relay
chaos: $(O)/bin/xos-chaos relay
relay: $(O)/bin/xos-relay
simulator: $(if $(SIM_SRC),$(O)/bin/xos-sim) $(O)/bin/xos-scale $(O)/bin/xos-cost \
	$(O)/bin/xos-scale-directory $(O)/bin/xos-scale-ring

# --- objects -----------------------------------------------------------------
# The prefix map keeps the tree's path out of the objects, so that checkouts share ccache's results.
define compile
	@mkdir -p $(@D)
	$(call say,CC,$<)
	$(Q)$(CCACHE) $(CC) $(CFLAGS_ALL) $(CFLAGS_$(subst /,_,$(patsubst %/,%,$(dir $<)))) \
		$(if $(filter %_test.c,$<),$(CFLAGS_TEST)) -fdebug-prefix-map="$$PWD"=. -MMD -MP -c -o $@ $<
endef
$(O)/%.o: %.c $(O)/flags
	$(compile)

# stamp FILE,VARIABLE: a file that is rewritten only when the variable's value has changed.
define stamp
ifneq ($$(strip $$($(2))),$$(file <$(1)))
.PHONY: $(1)
endif
$(1):
	@mkdir -p $$(@D) && printf '%s\n' '$$(subst ','\'',$$(strip $$($(2))))' >$$@
endef

$(eval $(call stamp,$(O)/commit,COMMIT))
$(O)/agents/common/daemon/version.o: $(O)/commit
$(O)/agents/common/daemon/version.o: CFLAGS_ALL += -DXOS_COMMIT=\"$(COMMIT)\"

# Before 4.11, ccache misses a change to a file that #embed reads.
%/console/assets.o: override CCACHE :=

# Kernel sources compiled in userspace see the shim headers first.
CFLAGS_tools_testing_unit := -Itools/testing/unit/shim -I. -iquote tools/xosctl
CFLAGS_tools_testing_sim  := -Itools/testing/sim
CFLAGS_tools_testing_cost := -Itools/testing/sim
CFLAGS_tools_testing_scale_ring := -Itools/testing/sim
CFLAGS_tools_testing_sim_checkers  := -Itools/testing/sim
CFLAGS_tools_testing_sim_directory := -Itools/testing/sim
CFLAGS_tools_testing_sim_copies := -Itools/testing/sim
CFLAGS_tools_testing_sim_operator := -Itools/testing/sim
CFLAGS_tools_testing_sim_dserver := -Itools/testing/sim
CFLAGS_tools_testing_sim_hostile := -Itools/testing/sim
CFLAGS_tools_testing_sim_kernel := -Itools/testing/sim $(CFLAGS_tools_testing_unit)
CFLAGS_tools_testing_sim_mip6 := -Itools/testing/sim
CFLAGS_tools_testing_sim_select := -Itools/testing/sim
CFLAGS_tools_testing_sim_threads   := -Itools/testing/sim
CFLAGS_tools_testing_sim_vnode     := -Itools/testing/sim
CFLAGS_tools_testing_sim_scenarios := -Itools/testing/sim
CFLAGS_tools_testing_sim_order := -Itools/testing/sim
CFLAGS_tools_testing_chaos := -Itools/testing/sim
$(foreach d,$(sort $(dir $(XOSCTL_SRC))),$(eval CFLAGS_$(subst /,_,$(d:/=)) := -Itools/xosctl))
CFLAGS_agents_common_store_rocksdb := -DROCKSDB_SONAME=\"$(ROCKSDB_SONAME)\"
CFLAGS_agents_frontends_redis_script := $(LUA_CFLAGS)
CFLAGS_tools_samples      := -Iagents/libxos
CFLAGS_tools_samples_vnode := -Iagents/libxos
CFLAGS_tools_samples_vnode_sqlite := -Iagents/libxos
CFLAGS_tools_testing_bench := -Iagents/libxos

define layer_rule
$(O)/agents/$(1).a: $(call obj,$(filter-out agents/$(1)/main.c,$(call lib_src,$(1))))
	@mkdir -p $$(@D)
	@rm -f $$@
	$$(Q)ar rcs $$@ $$^
endef
$(foreach l,$(LIB_DIRS) common/tests,$(eval $(call layer_rule,$(l))))

link = $(Q)$(CC) $(LDFLAGS_ALL) -o $@ $(1) -Wl,--start-group $(filter %.a,$^) -Wl,--end-group $(PKG_LIBS) -lm

define prog_rule
$(O)/bin/$(1): $(O)/agents/$(1)/main.o $(PRODUCT_LIBS)
	@mkdir -p $$(@D)
	$$(call say,LD,$$@)
	$$(call link,$$< $$(LOOP_SYNCS))
endef
# See agents/common/daemon/loop_syncs.c.
LOOP_SYNCS := -Wl,--wrap=fsync,--wrap=fdatasync,--wrap=syncfs
$(foreach p,$(PROGRAMS),$(eval $(call prog_rule,$(p))))

# The host of services exports what it replaces, and links no library with state or locks.
VNHOST_LIBS := $(foreach l,vnode/container vnode/sched common/wire common/base,$(O)/agents/$(l).a)
VNHOST_SRC  := $(wildcard agents/vnode/host/*.c)
VNHOST_SHOWS := agents/vnode/host/exports.list
$(O)/bin/xos-vnhost: $(call obj,$(VNHOST_SRC)) $(VNHOST_LIBS) $(VNHOST_SHOWS)
	@mkdir -p $(@D)
	$(call say,LD,$@)
	$(Q)$(CC) $(LDFLAGS_ALL) -Wl,--dynamic-list=$(VNHOST_SHOWS) -o $@ $(filter %.o,$^) \
		-Wl,--start-group $(VNHOST_LIBS) -Wl,--end-group -ldl -lnettle

# It runs as root, and links no library but libc.
RUNNER_LIBS := $(foreach l,vnode/runner common/daemon common/wire common/base,$(O)/agents/$(l).a)
$(O)/bin/xos-runner: $(O)/agents/vnode/runner/main.o $(RUNNER_LIBS) | $(O)/bin/xos-uplink
	@mkdir -p $(@D)
	$(call say,LD,$@)
	$(Q)$(CC) $(LDFLAGS_ALL) -o $@ $^

$(O)/bin/xos-uplink: $(O)/agents/vnode/runner/uplink/main.o $(RUNNER_LIBS)
	@mkdir -p $(@D)
	$(call say,LD,$@)
	$(Q)$(CC) $(LDFLAGS_ALL) -o $@ $^ -lslirp -lseccomp

# The management code, which the command and the worker share.
$(O)/tools/xosctl.a: $(call obj,$(filter-out tools/xosctl/main.c $(WORKER_SRC),$(XOSCTL_SRC)))
	@rm -f $@
	$(Q)ar rcs $@ $^

$(O)/bin/xosctl: $(O)/tools/xosctl/main.o
$(O)/bin/xos-worker: $(call obj,$(WORKER_SRC))
$(O)/bin/xosctl $(O)/bin/xos-worker: $(O)/tools/xosctl.a $(PRODUCT_LIBS)
	@mkdir -p $(@D)
	$(call say,LD,$@)
	$(call link,$(filter %.o,$^)) -lhiredis -lyaml -lzstd

$(O)/bin/xos-sim: $(call obj,$(SIM_SRC)) $(ALL_LIBS)
	@mkdir -p $(@D)
	$(call say,LD,$@)
	$(call link,$(filter %.o,$^))

CHAOS_SRC := $(wildcard tools/testing/chaos/*.c) $(filter-out tools/testing/sim/main.c,$(SIM_SRC))
$(O)/bin/xos-chaos: $(call obj,$(CHAOS_SRC)) $(ALL_LIBS)
	@mkdir -p $(@D)
	$(call say,LD,$@)
	$(call link,$(filter %.o,$^) -lhiredis)

COST_SRC := $(wildcard tools/testing/cost/*.c) $(filter-out tools/testing/sim/main.c,$(SIM_SRC))
$(O)/bin/xos-cost: $(call obj,$(COST_SRC)) $(ALL_LIBS)
	@mkdir -p $(@D)
	$(call say,LD,$@)
	$(call link,$(filter %.o,$^))

RING_SRC := $(wildcard tools/testing/scale/ring/*.c) $(filter-out tools/testing/sim/main.c,$(SIM_SRC))
$(O)/bin/xos-scale-ring: $(call obj,$(RING_SRC)) $(ALL_LIBS)
	@mkdir -p $(@D)
	$(call say,LD,$@)
	$(call link,$(filter %.o,$^))

$(O)/bin/xos-scale-directory: $(call obj,$(wildcard tools/testing/scale/directory/*.c)) $(ALL_LIBS)
	@mkdir -p $(@D)
	$(call say,LD,$@)
	$(call link,$(filter %.o,$^))

$(O)/bin/xos-scale: $(call obj,$(SCALE_SRC)) $(ALL_LIBS)
	@mkdir -p $(@D)
	$(call say,LD,$@)
	$(call link,$(filter %.o,$^))

$(SAMPLES): $(O)/bin/%: $(O)/tools/samples/%.o $(PRODUCT_LIBS)
	@mkdir -p $(@D)
	$(call say,LD,$@)
	$(call link,$<)

$(SERVICES): $(O)/lib/%.so: $(O)/tools/samples/vnode/%.o
	@mkdir -p $(@D)
	$(call say,LD,$@)
	$(Q)$(CC) $(LDFLAGS_ALL) -shared -o $@ $(filter %.o,$^) \
		$(shell sed -n 's/^ \* Links: //p' tools/samples/vnode/$*.c)
$(O)/lib/vn-sqlite.so: $(call obj,$(wildcard tools/samples/vnode/sqlite/*.c))

$(O)/bin/xos-relay: $(call obj,tools/testing/sites/relay.c)
	@mkdir -p $(@D)
	$(call say,LD,$@)
	$(Q)$(CC) $(LDFLAGS_ALL) -o $@ $<

$(BENCHES): $(O)/bench/%: $(O)/tools/testing/bench/%.o $(ALL_LIBS)
	@mkdir -p $(@D)
	$(call say,LD,$@)
	$(call link,$<)

$(HELPERS): $(O)/selftests/%: $(O)/tools/testing/selftests/xos/%.o $(ALL_LIBS)
	@mkdir -p $(@D)
	$(call say,LD,$@)
	$(call link,$< $(shell grep -qs nl-genl-3 tools/testing/selftests/xos/$*.c && echo -lnl-genl-3 -lnl-3))

# Sources that need the headers of libnl-3 say so by including them.
$(O)/tools/testing/selftests/xos/%.o: CFLAGS_ALL += $(shell pkg-config --cflags libnl-genl-3.0 2>/dev/null)

# Only what libxos.map names is visible from outside.
$(O)/libxos.so.0: $(call obj,$(LIBXOS_SRC)) $(LAYER_LIBS) agents/libxos/libxos.map
	$(call say,LD,$@)
	$(Q)$(CC) $(LDFLAGS_ALL) -shared -Wl,-soname,libxos.so.0 \
		-Wl,--version-script=agents/libxos/libxos.map -o $@ $(filter %.o,$^) \
		-Wl,--start-group $(LAYER_LIBS) -Wl,--end-group $(PKG_LIBS)

# Other programs have functions with the names of those in vnoded.
LIBS_gateway_test := $(filter $(O)/agents/vnode%,$(ALL_LIBS)) $(filter-out $(O)/agents/vnode%,$(ALL_LIBS))
# The tests that are built with ThreadSanitizer; that build need not compile the rest.
LIBS_vnode_host_test := $(VNHOST_LIBS) $(O)/agents/vnoded.a $(O)/agents/common/daemon.a
LIBS_io_threads_test := $(patsubst %,$(O)/agents/%.a,common/base common/wire common/net \
			  $(filter common/env% common/secure%,$(LIB_DIRS)))
# With the default linker, linking the unit tests takes longer than compiling them.
# lld cannot read the objects that gcc writes for link-time optimisation.
LLD := $(shell $(CC) -fuse-ld=lld -Wl,--version >/dev/null 2>&1 && echo -fuse-ld=lld)
TEST_LINKER = $(if $(findstring -flto,$(CFLAGS_ALL)),,$(LLD))
define test_rule
$(O)/tests/$(basename $(notdir $(1))): $(O)/$(basename $(1)).o $(or $(LIBS_$(basename $(notdir $(1)))),$(ALL_LIBS))
	@mkdir -p $$(@D)
	$$(call say,LD,$$@)
	$$(call link,$$<) -lcmocka $$(TEST_LINKER)
endef
$(foreach t,$(TEST_SRC),$(eval $(call test_rule,$(t))))

# Fuzz targets are built whole by clang, sanitizers on.
FUZZ_LIB_SRC := $(foreach l,$(filter-out node pubsub frontends/% grid/hub grid/roster grid/syskeys grid/health vnode/% dserver/core,$(LAYERS)),$(call lib_src,$(l)))
FUZZ_CFLAGS  := $(STD) -g1 -O1 -fsanitize=fuzzer-no-link,address,undefined -D_GNU_SOURCE \
		-Iagents -Iinclude/uapi -Itools/testing/unit/shim -I. $(PKG_CFLAGS) -pthread \
		-DXOS_DEBUG=1 -DXOS_VERSION=\"$(VERSION)\"
FUZZ_BUILT_WITH = $(if $(filter fuzz% $(BUILD)/fuzz/%,$(MAKECMDGOALS)),$(shell scripts/compiler $(CLANG))) $(FUZZ_CFLAGS)
$(eval $(call stamp,$(BUILD)/fuzz/flags,FUZZ_BUILT_WITH))
$(BUILD)/fuzz/obj/%.o: %.c $(BUILD)/fuzz/flags
	@mkdir -p $(@D)
	$(call say,CLANG,$<)
	$(Q)$(CCACHE) $(CLANG) $(FUZZ_CFLAGS) -fdebug-prefix-map="$$PWD"=. -MMD -MP -c -o $@ $<
$(BUILD)/fuzz/all.a: $(patsubst %.c,$(BUILD)/fuzz/obj/%.o,$(FUZZ_LIB_SRC))
	@rm -f $@
	$(Q)ar rcs $@ $^
$(FUZZERS): $(BUILD)/fuzz/%: $(BUILD)/fuzz/obj/tools/testing/fuzz/%.o $(BUILD)/fuzz/all.a $(LLHTTP_LIB)
	$(call say,CLANG,$@)
	$(Q)$(CLANG) -fsanitize=fuzzer,address,undefined -pthread -o $@ $^ $(PKG_LIBS) -lm

# --- kernel ------------------------------------------------------------------
# The modules need the compiler of their kernel, so CC is not passed on.
modules modules-clean: MAKEOVERRIDES := $(filter-out CC=%,$(MAKEOVERRIDES))
modules:
	@test -d "$(KDIR)" || { echo "no kernel headers found: install them, set KDIR, or run 'make agents'" >&2; exit 1; }
	$(MAKE) -C $(KDIR) M=$(CURDIR) W=1 KCFLAGS=$(WERROR_FLAG) modules
modules-clean:
	$(if $(wildcard $(KDIR)),$(MAKE) -C $(KDIR) M=$(CURDIR) clean)

clean: modules-clean
	rm -rf $(BUILD) $(if $(NEEDS_SOURCES),,$(GENERATED_DIRS) $(GENERATED_PAGES))

include $(filter-out scripts/libraries.mk,$(wildcard scripts/*.mk))

# Objects are rebuilt when any of this changes. Whether warnings are errors does not change an object.
BUILT_WITH := $(COMPILER) $(filter-out -Werror,$(CFLAGS_ALL)) $(CFLAGS_TEST) $(LDFLAGS_ALL) $(PKG_LIBS) \
	      $(foreach v,$(sort $(filter CFLAGS_agents_% CFLAGS_tools_%,$(.VARIABLES))),$(v)=$($(v)))
$(foreach d,$(O) $(OTHER_OBJECTS),$(eval $(call stamp,$(d)/flags,BUILT_WITH)))
ifneq ($(and $(COMPILER_TOO_OLD),$(NEEDS_SOURCES)),)
$(error $(COMPILER))
endif

-include $(shell find $(O) $(BUILD)/fuzz $(OTHER_OBJECTS) -name '*.d' 2>/dev/null)

.SECONDARY:
