# SPDX-License-Identifier: GPL-2.0-or-later
#: make demo               a tour of a grid of five on this machine, which then stays up
#: make demo-stop          stop that grid and delete its data
#: make demo-kernel        the tour with the kernel modules, in a virtual machine
#:                         (both tours: SHELL_AT_END=1 ends in a shell in the grid,
#:                         SECURE=1 uses certificates instead of a group key)
.PHONY: demo demo-stop demo-kernel

DEMO_JOBS = $(if $(filter -j%,$(MAKEFLAGS)),,-j$(shell nproc))
DEMO_ENV  = XOS_BIN="$(abspath $(O))/bin" DEMO_SECURE=$(filter-out 0 no,$(SECURE)) \
	    SHELL_AT_END=$(filter-out 0 no,$(SHELL_AT_END))

# A user who cannot install the tour's packages still gets the steps that do without them.
demo:
	$(Q)scripts/setup demo || { [ $$? -ne 3 ] && scripts/setup build; }
	$(Q)if [ -x $(O)/bin/xosd ] && [ ! -w $(O)/bin/xosd ]; then \
		echo "demo: $(O) belongs to another user, so its programs are not rebuilt"; \
	else \
		$(MAKE) --no-print-directory $(DEMO_JOBS) agents; \
	fi
	$(Q)$(DEMO_ENV) exec tools/demo/run native

demo-stop:
	$(Q)tools/demo/run stop

demo-kernel:
	$(Q)scripts/setup demo-kernel
	$(Q)$(MAKE) --no-print-directory $(DEMO_JOBS) agents
	+$(Q)tools/testing/vm/build-modules stock $(DEMO_JOBS)
	$(Q)[ ! -t 1 ] || export DEMO_COLOR=1; \
	exec tools/testing/vm/run --time-limit 3600 $(if $(filter-out 0 no,$(SHELL_AT_END)),--tty) \
		--env DEMO_STEPS --env DEMO_COLOR --env XOS_MODULES=$(CURDIR)/build/modules-stock/kernel \
		env $(DEMO_ENV) tools/demo/run kernel
