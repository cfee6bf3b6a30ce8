// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/daemon/conf/http.h>

#include <common/daemon/conf/addresses.h>

void conf_http_resolve(struct args *a, struct agent_config *c)
{
	conf_resolve_listener(a, c->http.listen);
	conf_resolve_listener(a, c->http.tls_listen);
	if (c->http.tls_port)
		c->tls.in_use = true;
}

void conf_http_preflight(struct preflight *p)
{
	const struct agent_http_config *c = &p->config->http;

	if (c->port)
		preflight_listener(p, c->listen, &c->port, PREFLIGHT_LOOPBACK);
	if (c->tls_port)
		preflight_listener(p, c->tls_listen, &c->tls_port, PREFLIGHT_TLS);
}
