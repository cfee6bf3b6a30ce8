# SPDX-License-Identifier: GPL-2.0-or-later
#: make dist               a source tarball, build/xos-VERSION.tar.gz
#: make deb                Debian packages, in build/deb (needs "scripts/setup deb")
#: make check-debian13     build, install and run the packages in a minimal Debian 13 system (needs root)

DIST_NAME := xos-$(VERSION)

.PHONY: dist deb deb-prebuilt check-debian13 image-debian13
dist:
	$(Q)rm -rf $(BUILD)/dist
	$(Q)scripts/make-dist $(VERSION) $(BUILD)/dist/$(DIST_NAME)
	$(Q)tar -C $(BUILD)/dist --sort=name --owner=0 --group=0 --numeric-owner \
		-czf $(BUILD)/$(DIST_NAME).tar.gz $(DIST_NAME)
	$(Q)rm -rf $(BUILD)/dist
	@echo "The tarball is $(BUILD)/$(DIST_NAME).tar.gz"

# The packages' build must not inherit this make's variables or its job server.
BUILD_PACKAGE := env -u MAKEFLAGS -u MAKELEVEL -u WERROR dpkg-buildpackage --build=binary --no-sign

deb: dist
	$(Q)rm -rf $(BUILD)/deb && mkdir $(BUILD)/deb
	$(Q)tar -C $(BUILD)/deb -xzf $(BUILD)/$(DIST_NAME).tar.gz
	$(Q)cd $(BUILD)/deb/$(DIST_NAME) && $(BUILD_PACKAGE)
	@echo "The packages are in $(BUILD)/deb"

# debhelper changes HOME, where ccache would keep its cache.
check-debian13:
	@tools/testing/debian13 sh -c 'scripts/setup deb && scripts/packages/install ccache && \
		CCACHE_DIR=/root/.cache/ccache DEB_BUILD_OPTIONS=noautodbgsym make deb' >&2
	@tools/testing/debian13 --discard tools/testing/check-installed

# For the package test on Debian 13, after check-debian13. In that system, /mnt is this build directory.
image-debian13:
	$(Q)rm -rf build/deb-test13 && mkdir build/deb-test13
	$(Q)tools/testing/debian13 --discard sh -c 'cp build/deb/xos_*.deb build/deb/libxos*.deb /mnt/deb-test13 && \
		tools/testing/prepare-packages --install /mnt/deb-test13' >&2

# For the package test: the same packaging around the programs that are built already.
deb-prebuilt:
	$(Q)rm -rf $(BUILD)/deb-test
	$(Q)scripts/make-dist $(VERSION) $(BUILD)/deb-test/$(DIST_NAME)
	$(Q)cd $(BUILD)/deb-test/$(DIST_NAME) && XOS_PREBUILT=$(CURDIR) DEB_BUILD_PROFILES=nodoc \
		DEB_BUILD_OPTIONS='nodoc noautodbgsym' DPKG_DEB_COMPRESSOR_TYPE=none $(BUILD_PACKAGE)
	$(Q)tools/testing/prepare-packages $(BUILD)/deb-test
