# SPDX-License-Identifier: GPL-2.0-or-later
#
# For kselftest, in a Linux tree with the XOS patch. Most tests run the agents: set XOS_SRC to the
# absolute path of an XOS tree after "make agents helpers chaos". Without it they are skipped.

TEST_FILES := $(wildcard *lib.sh *.py)
TEST_PROGS := $(filter-out $(TEST_FILES),$(sort $(wildcard *.sh)))
TEST_GEN_FILES := userspace

include ../lib.mk

# What the tests use of the XOS tree, in the same layout.
.PHONY: $(OUTPUT)/userspace
$(OUTPUT)/userspace:
	install -D -m 644 -t $@/Documentation/netlink/specs \
		$(top_srcdir)/Documentation/netlink/specs/xos_*.yaml
ifneq ($(XOS_SRC),)
	@test -d $(XOS_SRC)/build/release/selftests || \
		{ echo "XOS_SRC: run 'make agents helpers chaos' in $(XOS_SRC) first" >&2; exit 1; }
	rsync -aR $(addprefix $(XOS_SRC)/./,scripts/grid $(addprefix build/release/,bin lib selftests)) $@
endif
