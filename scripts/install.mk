# SPDX-License-Identifier: GPL-2.0-or-later
#: make install            programs, library, units, configuration, modules (DESTDIR, prefix)
#: make uninstall          remove what install put there, but for configuration

pkgconfigdir ?= $(libdir)/pkgconfig
sysusersdir  ?= $(prefix)/lib/sysusers.d
vnodedir     ?= $(prefix)/lib/xos
datadir      ?= $(prefix)/share
MAN8         := $(wildcard Documentation/man/*.8)
D            := $(DESTDIR)
INSTALL_DATA := install -D -m 0644
INSTALL_BIN  := install -D -m 0755
INSTALLED_KO := $(strip $(foreach m,handoff lookup,$(wildcard kernel/$(m)/xos_$(m).ko)))
DEPMOD       := $(if $(D),,$(if $(INSTALLED_KO),depmod $(KREL) || echo "Run depmod before you load a module."))
INSTALLED_MAN := $(addprefix $(D)$(mandir)/,man3/libxos.3 $(PROGRAMS:%=man5/%.conf.5) \
		   $(addprefix man8/,xosctl.8 $(notdir $(MAN8))))

.PHONY: install install-agents install-modules uninstall
install: install-agents install-modules

install-agents: agents
	$(INSTALL_BIN) $(O)/bin/xosd $(D)$(sbindir)/xosd
	$(INSTALL_BIN) $(O)/bin/xos-worker $(D)$(sbindir)/xos-worker
	$(INSTALL_BIN) $(O)/bin/handoffd $(D)$(sbindir)/handoffd
	$(INSTALL_BIN) $(O)/bin/vnoded $(D)$(sbindir)/vnoded
	$(INSTALL_BIN) $(O)/bin/frontd $(D)$(sbindir)/frontd
	$(INSTALL_BIN) $(O)/bin/xos-vnhost $(D)$(vnodedir)/xos-vnhost
	$(INSTALL_DATA) $(O)/lib/vn-sqlite.so $(D)$(vnodedir)/services/vn-sqlite.so
	$(INSTALL_BIN) $(O)/bin/xosctl $(D)$(sbindir)/xosctl
	$(INSTALL_BIN) $(O)/libxos.so.0 $(D)$(libdir)/libxos.so.0
	ln -sf libxos.so.0 $(D)$(libdir)/libxos.so
	$(INSTALL_DATA) agents/libxos/xos.h $(D)$(includedir)/xos.h
	$(INSTALL_DATA) agents/libxos/xos_sched.h $(D)$(includedir)/xos_sched.h
	$(INSTALL_DATA) agents/libxos/xos_service.h $(D)$(includedir)/xos_service.h
	$(INSTALL_DATA) agents/libxos/xos_vnode.h $(D)$(includedir)/xos_vnode.h
	install -d $(D)$(pkgconfigdir) $(D)$(sysconfdir)/xos/probes.d
	printf '%s\n' 'libdir=$(libdir)' 'includedir=$(includedir)' '' 'Name: libxos' \
		'Description: client library of XOS grids' 'Version: $(VERSION)' \
		'Libs: -L$${libdir} -lxos' 'Cflags: -I$${includedir}' >$(D)$(pkgconfigdir)/libxos.pc
	$(INSTALL_DATA) tools/xosctl/completion/xosctl $(D)$(compdir)/xosctl
	$(INSTALL_DATA) tools/xosctl/man/xosctl.8 $(D)$(mandir)/man8/xosctl.8
	install -d $(D)$(mandir)/man3 && $(INSTALL_DATA) agents/libxos/libxos.3 $(D)$(mandir)/man3/libxos.3
	for p in $(PROGRAMS); do \
		install -d $(D)$(unitdir) && \
		sed 's,/usr/sbin,$(sbindir),' agents/$$p/$$p.service >$(D)$(unitdir)/$$p.service && \
		{ [ -e $(D)$(sysconfdir)/xos/$$p.conf ] || \
		  $(O)/bin/$$p --print-config | sed 's,/usr/lib/xos,$(vnodedir),' \
			>$(D)$(sysconfdir)/xos/$$p.conf; } || exit 1; \
	done
	sed -f agents/frontd/frontd-sites.sed $(D)$(unitdir)/frontd.service >$(D)$(unitdir)/frontd-sites.service
	install -d $(D)$(mandir)/man5
	for p in $(PROGRAMS); do \
		$(O)/bin/$$p --print-config | scripts/config-man -v agent=$$p \
			>$(D)$(mandir)/man5/$$p.conf.5 || exit 1; \
	done
	install -m 0644 $(MAN8) $(D)$(mandir)/man8/
	sed -i '/^\.TH /s/ XOS / "XOS $(VERSION)" /' $(INSTALLED_MAN)
	$(INSTALL_DATA) tools/monitoring/alerts.yml $(D)$(datadir)/xos/alerts.yml
	$(INSTALL_DATA) agents/xosd/xos.sysusers $(D)$(sysusersdir)/xos.conf
	$(INSTALL_DATA) agents/xosd/xos.tmpfiles $(D)$(prefix)/lib/tmpfiles.d/xos.conf
	$(INSTALL_BIN) $(O)/bin/xos-runner $(D)$(sbindir)/xos-runner
	$(INSTALL_BIN) $(O)/bin/xos-uplink $(D)$(sbindir)/xos-uplink
	sed 's,/usr/sbin,$(sbindir),' agents/vnode/runner/xos-runner.service >$(D)$(unitdir)/xos-runner.service
	$(INSTALL_BIN) agents/xosd/xos-probe $(D)$(sbindir)/xos-probe
	$(INSTALL_DATA) agents/xosd/xos-probe.timer $(D)$(unitdir)/xos-probe.timer
	sed 's,/usr/sbin,$(sbindir),' agents/xosd/xos-probe.service >$(D)$(unitdir)/xos-probe.service

# Install the modules that were built (make modules). A package runs depmod itself.
install-modules:
	$(if $(INSTALLED_KO),install -d $(D)$(moddir) && install -m 0644 $(INSTALLED_KO) $(D)$(moddir)/)
	$(DEPMOD)

uninstall:
	rm -f $(D)$(sbindir)/xosd $(D)$(sbindir)/xos-worker $(D)$(sbindir)/handoffd $(D)$(sbindir)/xosctl
	rm -f $(D)$(libdir)/libxos.so.0 $(D)$(libdir)/libxos.so $(D)$(pkgconfigdir)/libxos.pc
	rm -f $(D)$(includedir)/xos_sched.h
	rm -f $(D)$(includedir)/xos.h $(D)$(includedir)/xos_service.h $(D)$(includedir)/xos_vnode.h
	rm -f $(D)$(sbindir)/vnoded $(D)$(vnodedir)/xos-vnhost $(D)$(unitdir)/vnoded.service
	rm -f $(D)$(vnodedir)/services/vn-sqlite.so
	rm -f $(D)$(compdir)/xosctl $(D)$(sysusersdir)/xos.conf
	rm -f $(D)$(unitdir)/xosd.service $(D)$(unitdir)/handoffd.service
	rm -f $(D)$(sbindir)/xos-probe $(D)$(unitdir)/xos-probe.service $(D)$(unitdir)/xos-probe.timer
	rm -f $(D)$(prefix)/lib/tmpfiles.d/xos.conf
	rm -f $(INSTALLED_MAN)
	rm -f $(D)$(sbindir)/xos-runner $(D)$(sbindir)/xos-uplink $(D)$(unitdir)/xos-runner.service
	rm -f $(D)$(sbindir)/frontd $(D)$(unitdir)/frontd.service $(D)$(unitdir)/frontd-sites.service
	rm -f $(D)$(datadir)/xos/alerts.yml
	rm -f $(D)$(moddir)/xos_handoff.ko $(D)$(moddir)/xos_lookup.ko
	$(DEPMOD)
