# SPDX-License-Identifier: GPL-2.0-or-later
#: make check-arm64        cross-compile the agents for arm64, and run the unit tests under qemu-user

CFLAGS_arm64  = $(CFLAGS_release) --sysroot=$(ARM64_ROOT)
LDFLAGS_arm64 = --sysroot=$(ARM64_ROOT) --gcc-toolchain=/usr -L$(ARM64_ROOT)/usr/lib/aarch64-linux-gnu \
		-Wl,-rpath-link=$(ARM64_ROOT)/usr/lib/aarch64-linux-gnu:$(ARM64_ROOT)/lib/aarch64-linux-gnu

.PHONY: check-arm64
check-arm64:
	@scripts/setup cross
	@root=$$(tools/testing/arm64-root) && ARM64_ROOT=$$root PKG_CONFIG_SYSROOT_DIR=$$root \
		PKG_CONFIG_LIBDIR=$$root/usr/lib/aarch64-linux-gnu/pkgconfig:$$root/usr/share/pkgconfig \
		tools/testing/run $(foreach o,$(ONLY),--only '$(o)') tools/testing/arm64
