# SPDX-License-Identifier: GPL-2.0-or-later
#
# The libraries that the agents are built with.

PKGS    := libmnl libuv gnutls nettle sqlite3 liburcu libcap-ng libseccomp
# For Redis scripts; only xosd uses them.
LUA_PKGS := lua5.1 lua5.1-cjson lua5.1-bitop mpack
# Only some programs use these.
SOME_PKGS := ldns libnl-route-3.0 libnghttp2 fuse3
ifneq ($(MAKECMDGOALS),help)
PKG_CFLAGS := $(shell pkg-config --cflags $(PKGS) 2>/dev/null) \
	      $(patsubst -I%,-isystem %,$(shell pkg-config --cflags $(SOME_PKGS) 2>/dev/null))
# Not every program uses all of these.
PKG_LIBS   := $(shell pkg-config --libs $(PKGS) 2>/dev/null) -Wl,--as-needed -ljansson \
	      $(shell pkg-config --libs $(LUA_PKGS) $(SOME_PKGS) 2>/dev/null) -Wl,--no-as-needed
# Loaded when a store needs it.
ROCKSDB_SONAME := $(shell CC=$(lastword $(CC)) scripts/rocksdb-soname)
LUA_CFLAGS := $(patsubst -I%,-isystem %,$(shell pkg-config --cflags $(LUA_PKGS) 2>/dev/null))
endif

# Debian 12 has llhttp only as C sources, in the package node-llhttp.
LLHTTP_SOURCE  ?= /usr/share/llhttp
LLHTTP_INCLUDE ?= /usr/share/include/llhttp
ifeq ($(shell pkg-config --exists libllhttp 2>/dev/null && echo yes),yes)
PKG_CFLAGS += $(shell pkg-config --cflags libllhttp)
PKG_LIBS   += -Wl,--as-needed $(shell pkg-config --libs libllhttp) -Wl,--no-as-needed
else
LLHTTP_LIB := $(O)/llhttp.a
PKG_CFLAGS += -isystem $(LLHTTP_INCLUDE)

# Strict parsing is an option in llhttp 8, and the default from 9 on.
$(O)/llhttp/%.o: $(LLHTTP_SOURCE)/%.c scripts/libraries.mk
	@mkdir -p $(@D)
	$(call say,CC,$<)
	$(Q)$(CCACHE) $(CC) $(CFLAGS_ALL) -DLLHTTP_STRICT_MODE=1 -w -c -o $@ $<
$(LLHTTP_LIB): $(patsubst %,$(O)/llhttp/%.o,api http llhttp)
	@rm -f $@
	$(Q)ar rcs $@ $^
endif
