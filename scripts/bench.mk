# SPDX-License-Identifier: GPL-2.0-or-later
#
# Benchmarks: scripts that print rows (tools/testing/bench/run).

#: make bench              measure, print a table, write build/bench.json (BENCH='keys' for some)

BENCH ?= keys scaleout saturation resp io_threads redis growth moves scalaris failover sites security scale \
	sharing idle syscalls

#: make bench-vnode        the replicated log and virtual nodes, into build/bench-vnode.json

.PHONY: bench bench-vnode
bench-vnode:
	@scripts/setup bench || { scripts/setup check && \
		echo "bench: the programs to compare with cannot be installed: rows without them"; }
	@$(MAKE) --no-print-directory -s agents helpers benches
	@tools/testing/bench/run --out $(BUILD)/bench-vnode.json \
		tools/testing/bench/log.sh tools/testing/bench/vnode.sh tools/testing/bench/vnode_mix.sh \
		tools/testing/bench/vnode_keys.sh \
		$(if $(filter 0,$(shell id -u)),tools/testing/bench/vip_pause.sh)

bench:
	@scripts/setup bench || { scripts/setup check && \
		echo "bench: the programs to compare with cannot be installed: rows without them"; }
	@$(MAKE) --no-print-directory -s agents benches simulator
	@tools/testing/bench/run --out $(BUILD)/bench.json \
		$(foreach b,$(BENCH),tools/testing/bench/$(b).sh)
	@jq -r -f tools/testing/bench/store_floors.jq $(BUILD)/bench.json

#: make bench-tables       copy the results in build/bench*.json to Documentation/measurements.rst
.PHONY: bench-tables
bench-tables:
	@tools/testing/bench/tables Documentation/measurements.rst $(BUILD)/bench*.json

#: make bench-programs     PostgreSQL under "xosctl vnode run", as root: build/bench-programs.json
#:                         (BENCH_PROGRAMS=programs_distant: only the rows at 60 ms)
BENCH_PROGRAMS ?= programs programs_distant
.PHONY: bench-programs
bench-programs:
	@scripts/setup bench
	@$(MAKE) --no-print-directory -s agents relay
	@tools/testing/isolated tools/testing/bench/run --out $(BUILD)/bench-programs.json \
		$(BENCH_PROGRAMS:%=tools/testing/bench/%.sh)
	@jq -r --arg scripts '$(BENCH_PROGRAMS)' -f tools/testing/bench/programs_floors.jq $(BUILD)/bench-programs.json

#: make bench-select       selection by 200 agents on this host, beside serf: build/bench-select.json
.PHONY: bench-select
bench-select:
	@scripts/setup bench || { scripts/setup check && \
		echo "bench: the programs to compare with cannot be installed: rows without them"; }
	@$(MAKE) --no-print-directory -s agents
	@tools/testing/bench/run --out $(BUILD)/bench-select.json tools/testing/bench/select.sh

#: make bench-handoff      handoffs, contact node beside IPVS, direct path: build/bench-handoff.{json,svg}
BENCH_VM := tools/testing/vm/run --time-limit 900 --data /data --env XOS_KERNEL=stock \
	--env XOS_DATA=/data --env XOS_TOP=$(CURDIR) --env XOS_BENCH_TURNS
.PHONY: bench-handoff
bench-handoff:
	@scripts/setup bench
	@$(MAKE) --no-print-directory -s agents helpers benches
	@tools/testing/vm/build-modules stock
	@$(BENCH_VM) --icount $(CURDIR)/tools/testing/bench/handoff.sh >$(BUILD)/bench-handoff.rows
	@$(BENCH_VM) --icount $(CURDIR)/tools/testing/bench/contact.sh >>$(BUILD)/bench-handoff.rows
	@$(BENCH_VM) --icount $(CURDIR)/tools/testing/bench/contact.sh 4 >>$(BUILD)/bench-handoff.rows
	@$(BENCH_VM) --icount $(CURDIR)/tools/testing/bench/direct.sh >>$(BUILD)/bench-handoff.rows
	@$(BENCH_VM) $(CURDIR)/tools/testing/bench/availability.sh >>$(BUILD)/bench-handoff.rows
	@tools/testing/bench/run --out $(BUILD)/bench-handoff.json tools/testing/bench/handoff_rows.sh \
		tools/testing/bench/front.sh \
		$(if $(filter 0,$(shell id -u)),tools/testing/bench/repair.sh tools/testing/bench/vip_pause.sh)
	@tools/testing/bench/plot_gap $(BUILD)/bench-handoff.json $(BUILD)/bench-handoff.svg

#: make bench-lookup       reads answered by xos_lookup, beside xosd and memcached: build/bench-lookup.json
.PHONY: bench-lookup
bench-lookup:
	@scripts/setup bench
	@$(MAKE) --no-print-directory -s agents $(O)/bench/lookup_load
	@tools/testing/vm/build-modules stock
	@$(BENCH_VM) --icount $(CURDIR)/tools/testing/bench/lookup.sh >$(BUILD)/bench-lookup.rows
	@tools/testing/bench/run --out $(BUILD)/bench-lookup.json tools/testing/bench/lookup_rows.sh
	@jq -r -f tools/testing/bench/lookup_floors.jq $(BUILD)/bench-lookup.json
