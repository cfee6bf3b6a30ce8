# SPDX-License-Identifier: GPL-2.0-or-later
#: make check              the tests, on this host and in the VM (ONLY='unit/*' for some)
#: make check-fast         the build and the unit tests
#: make check-ci           what CI adds to make check: linters, sanitizers, mutants, compatibility (ONLY=...)
#: make soak               full-size loads, chaos runs, all mutants, the debug kernel, fresh simulator
#:                         seeds; takes hours (ONLY='sim*' for some, FIRST=s to repeat the seeds)
#: make fuzz               fuzz targets for longer          (TIME=seconds each)

ONLY ?=
TIME ?= 60

.PHONY: check check-fast check-ci soak fuzz
check check-ci soak: export WERROR := 1
check:
	@scripts/setup check
	@tools/testing/run $(foreach o,$(ONLY),--only '$(o)') tools/testing/suites

check-fast:
	@$(MAKE) --no-print-directory check ONLY='build-modules unit/*'

check-ci:
	@tools/testing/compat/build-release --list >/dev/null
	@scripts/setup ci
	@tools/testing/run $(foreach o,$(ONLY),--only '$(o)') tools/testing/ci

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
	@XOS_VARIANT=asan tools/testing/host/security.sh
