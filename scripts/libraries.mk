# SPDX-License-Identifier: GPL-2.0-or-later
#
# The libraries that the agents are built with.

PKGS    := libmnl libuv gnutls nettle sqlite3 liburcu libcap-ng libseccomp jansson
# For Redis scripts.
LUA_PKGS := lua5.1 lua5.1-cjson lua5.1-bitop mpack
# Their headers are exempt from warnings.
SYSTEM_PKGS := ldns libnl-route-3.0 libnghttp2 fuse3
ifneq ($(MAKECMDGOALS),help)
PKG_CFLAGS := $(shell pkg-config --cflags $(PKGS) 2>/dev/null) \
	      $(patsubst -I%,-isystem %,$(shell pkg-config --cflags $(SYSTEM_PKGS) 2>/dev/null))
PKG_LIBS   := $(shell pkg-config --libs $(PKGS) $(LUA_PKGS) $(SYSTEM_PKGS) 2>/dev/null)
# Loaded when a store needs it.
ROCKSDB_SONAME := $(shell scripts/rocksdb-soname $(CC))
LUA_CFLAGS := $(patsubst -I%,-isystem %,$(shell pkg-config --cflags $(LUA_PKGS) 2>/dev/null))
endif

# Debian 12 has llhttp only as C sources, in the package node-llhttp.
LLHTTP_SOURCE  ?= /usr/share/llhttp
LLHTTP_INCLUDE ?= /usr/share/include/llhttp
ifeq ($(shell pkg-config --exists libllhttp 2>/dev/null && echo yes),yes)
PKG_CFLAGS += $(shell pkg-config --cflags libllhttp)
PKG_LIBS   += $(shell pkg-config --libs libllhttp)
else
LLHTTP_LIB := $(O)/llhttp.a
PKG_CFLAGS += -isystem $(LLHTTP_INCLUDE)

# Strict parsing is an option in llhttp 8, and the default from 9 on.
$(O)/llhttp/%.o: $(LLHTTP_SOURCE)/%.c $(O)/flags
	@mkdir -p $(@D)
	$(call say,CC,$<)
	$(Q)$(CCACHE) $(CC) $(CFLAGS_ALL) -DLLHTTP_STRICT_MODE=1 -w -c -o $@ $<
$(LLHTTP_LIB): $(patsubst %,$(O)/llhttp/%.o,api http llhttp)
	@rm -f $@
	$(Q)ar rcs $@ $^
endif
