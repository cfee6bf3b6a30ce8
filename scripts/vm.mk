# SPDX-License-Identifier: GPL-2.0-or-later
#
# Tests in a virtual machine, on one of Debian's kernels or on one built from source.

#: make vm-test            selftests in the VM      (KERNEL=stock|6.12|debian13|backports|debug|builtin
#:                         TESTS='vm_* lookup_*' SMP=2;
#:                         TESTS=handoff_load XOS_SCALE=500: five times the load, in percent;
#:                         XOS_MANY=10000: so many connections leave a member;
#:                         XOS_FAMILIES=46: only an IPv4 vip on an IPv6 grid)
#: make vm-no-ipv6         both modules on a kernel that boots with ipv6.disable=1 (KERNEL=...)
#: make vm-kselftest       install the selftests in a patched Linux tree, run some with its runner (TESTS=...)
#: make check-series       the patches of scripts/kernel-patch: checkpatch, compiler and sparse on the newest kernel
#: make vm-packages        install, upgrade and remove the Debian packages under systemd in the VM
#: make debug-kernel       build the debug kernel into its cache outside the tree
#: make vm-shell           a shell in the VM        (KERNEL=...)

KERNEL ?= stock
TESTS  ?=
SMP    ?=
# Five times the load may take five times as long.
VM_TIME_LIMIT = $(if $(filter debug,$(KERNEL)),21600,$(shell echo $$((7000 * (($${XOS_SCALE:-100} + 99) / 100)))))
# The kernels that are built from source.
VM_BUILT = $(filter debug builtin,$(KERNEL))
LAST_RELEASE = $(shell tail -n 1 tools/testing/compat/releases)
# A shallow clone or a tarball does not have it.
HAVE_LAST_RELEASE = $(shell git cat-file -e $(firstword $(LAST_RELEASE)) 2>/dev/null && echo yes)
VM_OR_SKIP = [ "$$(uname -m)" = x86_64 ] || { echo "1..0 \# SKIP the VM needs an x86-64 host"; exit; }

.PHONY: vm-no-ipv6 vm-no-ipv6-tap check-series
.PHONY: vm-test vm-tap vm-kselftest vm-packages vm-build vm-shell debug-kernel last-release
debug-kernel:
	@scripts/setup debug
	@tools/testing/vm/build-kernel debug

# For the *_upgrade.sh selftests. The VM may not see the cache of releases.
last-release:
	@dir=$$(tools/testing/compat/build-release $(lastword $(LAST_RELEASE))) && \
		install -D -t build/last-release $(addprefix "$$dir"/build/release/bin/,handoffd xosd xosctl)

# Everything a VM run uses, for the kernel that it boots.
vm-build:
	@scripts/setup $(if $(VM_BUILT),debug,$(if $(filter 6.12,$(KERNEL)),ci,check))
	$(if $(HAVE_LAST_RELEASE),@scripts/setup releases)
	$(if $(filter debian13 backports,$(KERNEL)),@tools/testing/vm/install-kernel $(KERNEL))
	$(if $(VM_BUILT),@tools/testing/vm/build-kernel $(KERNEL))
	$(MAKE) agents helpers chaos $(if $(HAVE_LAST_RELEASE),last-release) VARIANT=release
ifneq ($(KERNEL),builtin)
	tools/testing/vm/build-modules $(KERNEL)
endif

# The bare TAP stream, as a suite of make check.
vm-tap:
	@$(VM_OR_SKIP); tools/testing/vm/run --kernel $(KERNEL) --time-limit $(VM_TIME_LIMIT) \
		$(if $(SMP),--smp $(SMP)) --log build/vm/console-$(KERNEL).log \
		--env XOS_SCALE --env XOS_MANY --env XOS_QUICK --env XOS_FAMILIES --env XOS_SLOWDOWN --env MIP6D \
		-- tools/testing/vm/selftests $(foreach t,$(TESTS),'$(t)')

vm-test: vm-build
	@KERNEL=$(KERNEL) tools/testing/run --live vm-$(KERNEL) $(VM_TIME_LIMIT) \
		"make -s vm-tap KERNEL=$(KERNEL) SMP=$(SMP) TESTS='$(TESTS)'"

vm-no-ipv6-tap:
	@$(VM_OR_SKIP); tools/testing/vm/run --kernel $(KERNEL) --time-limit $(VM_TIME_LIMIT) \
		--log build/vm/console-no-ipv6.log --append ipv6.disable=1 --env XOS_SLOWDOWN \
		-- tools/testing/vm/no-ipv6.sh

vm-no-ipv6: vm-build
	@$(MAKE) -s vm-no-ipv6-tap

vm-kselftest: vm-build
	@scripts/setup debug
	@tools/testing/vm/kselftest.sh install
	@tools/testing/vm/run --time-limit $(VM_TIME_LIMIT) --log build/vm/console-kselftest.log \
		--env XOS_SCALE --env TESTS='$(TESTS)' -- tools/testing/vm/kselftest.sh

check-series:
	@tools/testing/vm/install-kernel backports >&2
	@tools/testing/vm/check-series

vm-packages:
	@scripts/setup debug
	@tools/testing/run --only vm-packages tools/testing/soak

vm-shell: vm-build
	@tools/testing/vm/run --kernel $(KERNEL) --tty --log build/vm/console-shell.log
