// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/daemon/conf/http.h>

#include <common/base/assert.h>
#include <common/daemon/conf/addresses.h>
#include <common/daemon/log.h>

void conf_http_resolve(struct args *a, struct agent_config *c)
{
	conf_resolve_listen(a, c->http.listen, false);
	conf_resolve_listen(a, c->http.tls_listen, false);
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

static void get_address(const char *listen, uint64_t port, const char *how, struct xos_addr *out)
{
	char text[XOS_ADDR_STR_MAX];

	if (!port)
		return;
	xassert(!xos_addr_parse(listen, (uint16_t)port, out));
	log_say(ENV_INFO, "serving HTTP at %s%s", xos_addr_format(out, text), how);
}

bool conf_http_addresses(const struct agent_config *c, struct xos_addr *plain, struct xos_addr *tls)
{
	get_address(c->http.listen, c->http.port, "", plain);
	get_address(c->http.tls_listen, c->http.tls_port, " with TLS", tls);
	return plain->port || tls->port;
}

int conf_http_serve(struct agent *a, const struct pages_config *handlers, struct pages **out)
{
	struct pages_config c = *handlers;
	char reason[PAGES_REASON_MAX];

	c.env = a->env;
	c.secure = a->secure;
	if (!conf_http_addresses(a->config, &c.addr, &c.tls_addr))
		return 0;
	return pages_create(&c, out, reason) ? agent_fail("http", reason) : 0;
}
