# SPDX-License-Identifier: GPL-2.0-or-later
#: make check              the tests, on this host and in the VM (ONLY='unit/*' for some)
#: make check-fast         build, static checks, the manual and unit tests
#: make soak               full-size loads, chaos runs, all mutants, the debug kernel, fresh simulator
#:                         seeds; takes hours (ONLY='sim*' for some, FIRST=s to repeat the seeds)
#: make fuzz               fuzz targets for longer          (TIME=seconds each)

ONLY ?=
TIME ?= 60

.PHONY: check check-fast soak fuzz
check soak: export WERROR := 1
check:
	@scripts/setup check
	@tools/testing/run $(foreach o,$(ONLY),--only '$(o)') tools/testing/suites

check-fast:
	@$(MAKE) --no-print-directory check ONLY='modules static/* docs unit/*'

soak:
	@scripts/setup debug
	@export XOS_SOAK_SEED=$(or $(FIRST),$$(shuf -i 100000-2000000000 -n 1)); \
	echo "soak: seeds start at $$XOS_SOAK_SEED (to repeat them: make soak FIRST=$$XOS_SOAK_SEED)"; \
	tools/testing/run $(foreach o,$(ONLY),--only '$(o)') tools/testing/soak

fuzz: fuzzers seeds
	@for f in $(FUZZERS); do XOS_FUZZ_S=$(TIME) tools/testing/fuzz-one $$f || exit 1; done

#: make grid-security      a grid of a virtual organisation: what is in clear, who gets in
.PHONY: grid-security
grid-security:
	@scripts/setup check
	@$(MAKE) --no-print-directory -s agents VARIANT=release
	@$(MAKE) --no-print-directory -s agents VARIANT=asan
	@tools/testing/host/security.sh
