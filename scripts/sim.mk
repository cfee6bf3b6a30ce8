# SPDX-License-Identifier: GPL-2.0-or-later
#
# The simulator: whole grids in one process, in virtual time, with faults.

#: make sim                grids with faults, simulated   (SEEDS=n FIRST=s, or SEED=s VERBOSE=1; CALM=1 NODES=n
#:                         ORDER=1: only replicated logs, ORDER=0: only grids; of 100 seeds or more
#:                         a hundredth again under ASan)
#: make sim-mutants        search for each mutant with random seeds      (SEEDS=n MUTANT=name)

SEEDS   ?=
SEED    ?=
FIRST   ?=
NODES   ?=
MUTANT  ?=
VERBOSE ?=
CALM    ?=
ORDER   ?=
SCENARIO ?=
TAP     ?=

# For runs that are long enough to pay for one more build. Assertions stay.
CFLAGS_lto     := $(CFLAGS) -O3 -flto -fno-pic
LDFLAGS_lto    := -flto=auto -no-pie

SIM_ARGS = $(if $(SCENARIO),--scenario $(SCENARIO)) \
	   $(if $(SEEDS),--seeds $(SEEDS)) $(if $(SEED),--seed $(SEED)) $(if $(FIRST),--first $(FIRST)) \
	   $(if $(NODES),--nodes $(NODES)) $(if $(filter-out 0,$(VERBOSE)),--verbose) \
	   $(if $(filter-out 0,$(CALM)),--calm) $(if $(filter-out 0,$(TAP)),--tap)

#: make sim-select         selection with N nodes, beside the paper's way and a registry: build/sim-select-N.json
#:                         (N=1000 SEED=s MODE=xos|paper|registry DIST=normal|zipf|correlated PHASES=letters CHECK=1)

#: make sim-directory      the directory with N nodes: cost of queries, and availability under churn
#:                         (N=1000 SEED=s LIFETIMES='600 3600', in seconds)

#: make sim-ring           a ring of N nodes in three sites: idle traffic, churn, and the loss of a site
#:                         (N=1000 SEED=s OUTAGE=seconds PARTITION=1 VERBOSE=1)

OUTAGE  ?=
PARTITION ?=
LIFETIMES ?= 600 3600
N       ?= 1000
MODE    ?=
DIST    ?= uniform
PHASES  ?=
CHECK   ?=

#: make model              check the models of the protocols (spin)

.PHONY: sim sim-mutants sim-select sim-directory sim-ring model
sim-ring: $(O)/bin/xos-scale-ring
	@$< -n $(N) $(if $(SEED),-s $(SEED)) $(if $(OUTAGE),-o $(OUTAGE)) \
		$(if $(filter-out 0,$(PARTITION)),-p) $(if $(filter-out 0,$(VERBOSE)),-v)

sim-directory: simulator
	@$(O)/bin/xos-scale-directory $(N) $(or $(SEED),1)
	$(if $(LIFETIMES),@$(O)/bin/xos-scale-directory $(N) $(or $(SEED),1) $(LIFETIMES))

sim-select: simulator
	@$(O)/bin/xos-scale --nodes $(N) $(if $(MODE),--mode $(MODE)) --dist $(DIST) $(if $(SEED),--seed $(SEED)) \
		$(if $(PHASES),--phases $(PHASES)) $(if $(filter-out 0,$(CHECK)),--check) \
		--out $(BUILD)/sim-select-$(N).json

# Not with TAP, which is one verdict.
SIM_AGAIN = $(if $(TAP)$(filter asan,$(VARIANT)),,$(filter-out 0,$(shell echo $$(($(or $(SEEDS),0) / 100)))))

SIM_VARIANT = $(if $(shell test $(or $(SEEDS),0) -ge 5000 && echo long),$(VARIANT:release=lto),$(VARIANT))
SIM         = $(BUILD)/$(SIM_VARIANT)/bin/xos-sim

sim:
	@$(MAKE) --no-print-directory -s $(SIM) VARIANT=$(SIM_VARIANT)
ifneq ($(ORDER),1)
	@$(SIM) $(SIM_ARGS)
endif
ifneq ($(ORDER),0)
	@$(SIM) --order $(SIM_ARGS)
endif
	$(if $(SIM_AGAIN),@$(MAKE) --no-print-directory -s sim VARIANT=asan SEEDS=$(SIM_AGAIN))

SEARCH_ARGS = $(if $(MUTANT),--mutant $(MUTANT),--rare "$$(tools/testing/mutants/run --rare)") $(SIM_ARGS)

sim-mutants:
	@$(MAKE) --no-print-directory -s $(BUILD)/mutants/bin/xos-sim VARIANT=mutants
ifeq ($(filter order_%,$(MUTANT))$(filter 1,$(ORDER)),)
	@$(BUILD)/mutants/bin/xos-sim --mutants $(SEARCH_ARGS)
endif
ifneq ($(if $(MUTANT),$(filter order_%,$(MUTANT)),$(filter-out 0,$(or $(ORDER),1))),)
	@$(BUILD)/mutants/bin/xos-sim --order --mutants $(SEARCH_ARGS)
endif

#: make vnode-chaos        virtual nodes on real processes that are killed and stopped   (ROUNDS=n)
.PHONY: vnode-chaos
vnode-chaos:
	@$(MAKE) --no-print-directory -s agents vnode-host VARIANT=asan
	@for n in 3 5; do \
		XOS_VARIANT=asan XOS_VNODE_NODES=$$n XOS_VNODE_ROUNDS=$(or $(ROUNDS),40) tools/testing/host/vnode_chaos.sh || exit 1; \
	done

#: make sites-chaos        nine real nodes lose a site, get it back and change the replica count (SEED=s)
.PHONY: sites-chaos
sites-chaos:
	@scripts/setup check
	@$(MAKE) --no-print-directory -s agents chaos
	@XOS_CHAOS_SEED=$(SEED) tools/testing/sites/chaos.sh

#: make grid-chaos         five real nodes, killed, stopped, cut off, full; is what clients saw right? (ROUNDS=n SEED=s)
.PHONY: grid-chaos
grid-chaos:
	@scripts/setup check
	@$(MAKE) --no-print-directory -s agents chaos
	@XOS_CHAOS_ROUNDS=$(or $(ROUNDS),40) XOS_CHAOS_SEED=$(SEED) tools/testing/host/grid_chaos.sh

#: make grid-large         300 real nodes on this host   (NODES=n)
.PHONY: grid-large
grid-large:
	@scripts/setup check
	@$(MAKE) --no-print-directory -s agents
	@XOS_GRID_NODES=$(NODES) tools/testing/grid-large

model:
	@scripts/setup debug
	@tools/testing/model/check
	@tools/testing/model/model.sh
