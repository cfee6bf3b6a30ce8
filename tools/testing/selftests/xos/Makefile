# SPDX-License-Identifier: GPL-2.0-or-later
#
# For kselftest, in a Linux tree. XOS_SRC adds the tests that run the XOS agents: set it to the
# absolute path of an XOS tree after "make agents helpers chaos".

TEST_PROGS := netlink_policy.sh
TEST_FILES := failures_lib.sh kselftest_lib.sh lib.sh netlink_policy.py

xos_dir := $(XOS_SRC)/tools/testing/selftests/xos
xos_files := $(if $(XOS_SRC),$(notdir $(wildcard $(xos_dir)/*.sh $(xos_dir)/*.py)))
# These test XOS's own virtual machine, installation and releases.
xos_only := vm_sanity.sh units.sh handoff_upgrade% lookup_upgrade%
xos_files := $(filter-out $(TEST_PROGS) $(TEST_FILES) $(xos_only),$(xos_files))

TEST_GEN_FILES := userspace $(filter %lib.sh %.py,$(xos_files))
TEST_GEN_PROGS := $(sort $(filter-out $(TEST_GEN_FILES),$(xos_files)))

include ../lib.mk

$(addprefix $(OUTPUT)/,$(xos_files)): $(OUTPUT)/%: $(xos_dir)/%
	cp $< $@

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
