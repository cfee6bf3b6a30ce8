// SPDX-License-Identifier: GPL-2.0-or-later
#include "settings.h"

#include <errno.h>

#include <common/daemon/conf/http.h>
#include <grid/settings/settings.h>

#include <vnoded/http/http.h>

static int move_http(void *ctx, bool tls, const struct xos_addr *addr, char *reason)
{
	struct vnoded *d = ctx;

	if (!d->http)
		d->http = http_server_create(d);
	return d->http ? listener_move(&d->http->listener, tls, addr) : -ENOMEM;
}

static int move_vip(void *ctx, bool tls, const struct xos_addr *addr, char *reason)
{
	struct vnoded *d = ctx;

	if (addr->port && d->config.http_vip_tls && !secure_who(d->agent.secure)) {
		snprintf(reason, CONFIG_REASON_MAX, "TLS needs credentials");
		return -EPERM;
	}
	if (!d->http)
		d->http = http_server_create(d);
	return d->http ? http_server_move_vip(d->http, addr->port) : -ENOMEM;
}

static void apply(void *ctx)
{
	struct vnoded *d = ctx;

	d->config.agent.tls.in_use |= d->config.http_vip_tls;
	detector_configure(d);
	if (!d->http)
		return;
	http_server_configure(d->http);
	if (d->http->vip_tls != d->config.http_vip_tls)
		settings_reopen(d->agent.settings, &d->config.http_vip_port);
}

int vnoded_settings_start(struct vnoded *d)
{
	const struct settings_listener vip = { .listen = d->config.http_vip,
					       .port = &d->config.http_vip_port,
					       .kind = PREFLIGHT_ANY,
					       .move = move_vip,
					       .ctx = d,
					       .no_implied_address = true };

	settings_listen_http(&d->agent, move_http, d);
	settings_listen(d->agent.settings, &vip);
	return settings_start(d->agent.settings, apply, d);
}
