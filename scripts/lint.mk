# SPDX-License-Identifier: GPL-2.0-or-later
#: make lint               linters, on the files added after the first release

.PHONY: lint lint-flags library-flags
lint: generated
	@scripts/check-lint

# For scripts/check-lint: the compiler flags of the directory LINT_DIR.
LINT_FLAGS_tools/testing/compat/lib = -Iagents/libxos
LINT_FLAGS_tools/testing/host/lib = -Iagents/libxos \
	$(patsubst -I%,-isystem %,$(shell pkg-config --cflags python3-embed))
LINT_FLAGS_tools/testing/fuzz = $(CFLAGS_tools_testing_unit)
$(foreach d,shim shim/asm shim/crypto shim/linux,\
	$(eval LINT_FLAGS_tools/testing/unit/$(d) = $$(CFLAGS_tools_testing_unit)))
LINT_FLAGS_tools/testing/selftests/xos = $(shell pkg-config --cflags libnl-genl-3.0)
lint-flags:
	$(info $(CFLAGS_ALL) $(CFLAGS_$(subst /,_,$(LINT_DIR))) $(LINT_FLAGS_$(LINT_DIR)))
	@:

# For scripts/check-headers.
library-flags:
	@echo $(PKG_CFLAGS) $(LUA_CFLAGS)
