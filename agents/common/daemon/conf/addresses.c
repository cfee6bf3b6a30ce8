// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/daemon/conf/addresses.h>

#include <errno.h>
#include <strings.h>
#include <unistd.h>

#include <common/daemon/args.h>
#include <common/daemon/conf/names.h>
#include <common/env/socket.h>
#include <common/net/resolve.h>
#include <common/secure/file.h>

#define UNRESOLVED "cannot resolve '%s': %s"

int conf_bind_error(const struct xos_addr *addr)
{
	int fd = socket_dual_stack(SOCK_STREAM), on = 1, err;

	if (fd < 0)
		return -errno;
	setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
	err = socket_bind(fd, addr) ? -errno : 0;
	close(fd);
	return err;
}

static bool lookup(struct args *a, const void *field, const char *text, struct resolved *r)
{
	const char *wrong;

	if (!*text || a->refused)
		return false;
	wrong = resolve(text, 0, r);
	if (wrong)
		args_refuse_option(a, field, UNRESOLVED, text, wrong);
	return !wrong && r->named;
}

void conf_resolve_listen(struct args *a, char *field, bool v6)
{
	char text[XOS_ADDR_STR_MAX];
	struct resolved r;

	if (!lookup(a, field, field, &r))
		return;
	if (v6)
		resolve_prefer(&r, false);
	for (uint32_t i = 0; i < r.n; i++) {
		struct xos_addr host = r.v[i];

		host.port = 0;
		if (conf_bind_error(&host))
			continue;
		/* Debian maps the machine's own name to 127.0.1.1. */
		if (xos_addr_is_loopback(&host) && !strcasestr(field, "localhost"))
			args_warn_option(a, field,
					 "'%s' resolves to the loopback address %s, which other "
					 "machines cannot reach; check /etc/hosts",
					 field, xos_addr_format(&host, text));
		xos_addr_format(&r.v[i], field);
		return;
	}
	args_refuse_option(a, field, "'%s' resolves to %s, which is not an address of this machine",
			   field, xos_addr_format(&r.v[0], text));
}

void conf_resolve_listener(struct args *a, char *field)
{
	if (strcmp(field, SETTING_SELF))
		conf_resolve_listen(a, field, false);
}

void conf_resolve_advertised(struct args *a, char *field, const char *listen, bool v6)
{
	struct xos_addr self;
	struct resolved r;

	if (!lookup(a, field, field, &r))
		return;
	resolve_prefer(&r, !v6 && (xos_addr_parse(listen, 0, &self) || resolve_is_v4(&self)));
	if (xos_addr_is_loopback(&r.v[0]) && !strcasestr(field, "localhost"))
		args_warn_option(a, field,
				 "'%s' resolves to a loopback address, which other machines "
				 "cannot reach; check /etc/hosts",
				 field);
	xos_addr_format(&r.v[0], field);
}

void conf_resolve_address(struct args *a, const void *field, char *text, const char *listen)
{
	struct xos_addr self, addr;
	bool bound = listen && !xos_addr_parse(listen, 0, &self);
	bool v4 = bound && resolve_is_v4(&self);
	struct resolved r;

	if (lookup(a, field, text, &r)) {
		resolve_prefer(&r, v4);
		xos_addr_format(&r.v[0], text);
	}
	if (bound && !a->refused && !xos_addr_parse(text, 0, &addr) && resolve_is_v4(&addr) != v4)
		args_refuse_option(a, field, "%s is IPv%d, but this node has the IPv%d address %s",
				   text, v4 ? 6 : 4, v4 ? 4 : 6, listen);
}

void conf_resolve_peers(struct args *a, struct config_list *list, const char *listen,
			const char *data_dir)
{
	char path[SECURE_PATH_MAX];
	bool member = !access(secure_path(path, data_dir, "identity"), F_OK);
	struct config_list out = { .n = 0 };
	struct xos_addr self;
	bool v4 = xos_addr_parse(listen, 0, &self) || resolve_is_v4(&self);

	for (uint32_t i = 0; i < list->n && !a->refused; i++) {
		uint32_t later = list->n - i - 1;
		struct resolved r;
		const char *wrong = resolve(list->v[i], 0, &r);

		if (wrong && (out.n || later || member)) {
			args_warn_option(a, list, UNRESOLVED, list->v[i], wrong);
		} else if (wrong) {
			args_refuse_option(a, list, UNRESOLVED, list->v[i], wrong);
		} else {
			resolve_prefer(&r, v4);
			for (uint32_t j = 0; j < r.n && out.n + later < CONFIG_LIST_MAX; j++)
				xos_addr_format(&r.v[j], out.v[out.n++]);
		}
	}
	*list = out;
}
