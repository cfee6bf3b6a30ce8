// SPDX-License-Identifier: GPL-2.0-or-later
/* Opens, moves and closes an agent's client listeners. Established connections are not affected. */
#include "settings_priv.h"

#include <common/base/assert.h>
#include <common/daemon/log.h>
#include <common/env/socket.h>
#include <common/net/resolve.h>
#include <common/secure/server/update.h>

void settings_listen(struct settings *s, const struct settings_listener *l)
{
	xassert(s->listeners_n < SETTINGS_LISTENERS);
	s->listeners[s->listeners_n++].config = *l;
}

static bool from_grid(const struct settings *s, const void *field)
{
	return s->in_grid[settings_option(s, field) - s->origin->options];
}

/* A port in the grid's settings is enough to open a listener that has no address yet. */
static const char *host_of(const struct settings *s, const struct settings_listener *l)
{
	const char *preset = config_default(settings_option(s, l->listen));

	if (!l->no_implied_address && from_grid(s, l->port) && settings_is_default(s, l->listen) &&
	    !strcmp(l->listen, preset ? preset : ""))
		return SETTING_SELF;
	return l->listen;
}

/* Return: port 0 if the listener is disabled. */
static struct xos_addr address_of(const struct settings *s, const struct settings_listener *l)
{
	const char *host = host_of(s, l);
	bool self = !strcmp(host, SETTING_SELF);
	struct xos_addr addr;

	if (!*l->port || xos_addr_parse(self ? s->agent->config->listen : host, 0, &addr))
		return (struct xos_addr){ .port = 0 };
	if (self || !addr.port)
		addr.port = (uint16_t)*l->port;
	return addr;
}

bool settings_address(const struct settings *s, const uint64_t *port, struct xos_addr *out)
{
	*out = (struct xos_addr){ .port = 0 };
	for (uint32_t i = 0; i < s->listeners_n; i++) {
		if (s->listeners[i].config.port == port)
			*out = address_of(s, &s->listeners[i].config);
	}
	return out->port;
}

static void log_move(const struct settings *s, const struct listener_state *l, const char *what)
{
	char name[SETTING_NAME_MAX], text[XOS_ADDR_STR_MAX];

	log_say(ENV_INFO, "%s: %s on %s", settings_name_of(s, l->config.port, name), what,
		xos_addr_format(&l->bound, text));
}

static void close_one(const struct settings *s, struct listener_state *l)
{
	if (!l->bound.port)
		return;
	log_move(s, l, "no longer listening");
	l->bound.port = 0;
	l->config.move(l->config.ctx, l->config.kind == PREFLIGHT_TLS, &l->bound, l->error);
}

void settings_reopen(struct settings *s, const uint64_t *port)
{
	for (uint32_t i = 0; i < s->listeners_n; i++) {
		if (s->listeners[i].config.port == port)
			close_one(s, &s->listeners[i]);
	}
}

static bool refuse(struct listener_state *l, const char *why)
{
	snprintf(l->error, sizeof(l->error), "%s", why);
	return false;
}

static bool open_one(const struct settings *s, struct listener_state *l)
{
	struct xos_addr addr = address_of(s, &l->config);
	bool tls = l->config.kind == PREFLIGHT_TLS;
	char text[XOS_ADDR_STR_MAX];
	int err;

	*l->error = 0;
	if (!addr.port || l->bound.port)
		return true;
	if (l->config.kind == PREFLIGHT_LOOPBACK && !xos_addr_is_loopback(&addr))
		return refuse(l, "clients from other machines need TLS (tls-port)");
	if (tls && !secure_who(s->agent->secure))
		return refuse(l, "TLS needs credentials");
	err = l->config.move(l->config.ctx, tls, &addr, l->error);
	if (err && !*l->error)
		snprintf(l->error, sizeof(l->error), "cannot listen: %s (%s)",
			 socket_strerror(&addr, err), xos_addr_format(&addr, text));
	if (err)
		return false;
	l->bound = addr;
	log_move(s, l, "listening");
	return true;
}

/* These come first, so that no grid setting can take their ports and prevent the start. */
int settings_listeners_open_local(struct settings *s)
{
	for (struct listener_state *l = s->listeners; l < s->listeners + s->listeners_n; l++) {
		if (!from_grid(s, l->config.listen) && !from_grid(s, l->config.port) &&
		    !open_one(s, l))
			return agent_fail(settings_option(s, l->config.port)->section, l->error);
	}
	return 0;
}

/* All close before any opens, so that two listeners can exchange their ports. */
bool settings_listeners_move(struct settings *s)
{
	struct listener_state *l, *end = s->listeners + s->listeners_n;
	struct secure_server_config *tls = &s->agent->config->tls;
	bool good = true;

	for (l = s->listeners; l < end; l++) {
		struct xos_addr addr = address_of(s, &l->config);

		if (!xos_addr_eq(&addr, &l->bound))
			close_one(s, l);
	}
	for (l = s->listeners; l < end; l++) {
		good &= open_one(s, l);
		tls->in_use |= l->bound.port && l->config.kind == PREFLIGHT_TLS;
	}
	secure_serve_update(s->agent->secure, tls);
	return good;
}

void settings_listeners_report(const struct settings *s, struct buf *report, bool stopped)
{
	const struct xos_addr *self = &env_uv_self(s->agent->env)->addr;
	char name[SETTING_NAME_MAX], text[XOS_ADDR_STR_MAX];

	for (const struct listener_state *l = s->listeners; l < s->listeners + s->listeners_n;
	     l++) {
		struct xos_addr addr = address_of(s, &l->config);

		if (!addr.port)
			continue;
		if (!strcmp(host_of(s, &l->config), SETTING_SELF) ||
		    (socket_is_wildcard(&addr) && (!resolve_is_v4(&addr) || resolve_is_v4(self))))
			memcpy(addr.ip, self->ip, sizeof(addr.ip));
		settings_name_of(s, l->config.port, name);
		report_add(report, l->bound.port && !stopped ? REPORT_LISTENS : REPORT_CLOSED, name,
			   xos_addr_format(&addr, text));
		if (!l->bound.port && !stopped)
			report_add(report, REPORT_FAILED, name, l->error);
	}
}

void settings_listen_http(struct agent *a, settings_move_fn move, void *ctx)
{
	const struct agent_http_config *c = &a->config->http;

	settings_listen(a->settings,
			&(struct settings_listener){ c->listen, &c->port, PREFLIGHT_LOOPBACK, move,
						     ctx, true });
	settings_listen(a->settings,
			&(struct settings_listener){ c->tls_listen, &c->tls_port, PREFLIGHT_TLS,
						     move, ctx, false });
}
