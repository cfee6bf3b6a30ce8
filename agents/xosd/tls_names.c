// SPDX-License-Identifier: GPL-2.0-or-later
#include "tls_names.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include <common/daemon/conf/names.h>
#include <common/secure/pki/sign.h>

const char *tls_name_check(const char *value)
{
	return sign_server_name_good(value) ?
		       NULL :
		       "one host name or IP address is expected, without a port";
}

static bool add_name(struct xosd_config *c, const char *name)
{
	char *names = c->agent.tls.names;
	size_t len = strlen(names), name_len = strlen(name);

	if (!sign_server_name_good(name))
		return true;
	for (const char *at = names; *at; at += strspn(at, " ")) {
		size_t word = strcspn(at, " ");

		if (word == name_len && !strncasecmp(at, name, word))
			return true;
		at += word;
	}
	if (len + 1 + name_len >= SECURE_NAMES_MAX)
		return false;
	snprintf(names + len, SECURE_NAMES_MAX - len, "%s%s", len ? " " : "", name);
	return true;
}

static bool add_address(struct xosd_config *c, const struct xos_addr *addr)
{
	static const uint8_t mapped[12] = { [10] = 0xff, [11] = 0xff };
	bool v4 = !memcmp(addr->ip, mapped, sizeof(mapped));
	char text[INET6_ADDRSTRLEN];

	inet_ntop(v4 ? AF_INET : AF_INET6, addr->ip + (v4 ? sizeof(mapped) : 0), text,
		  sizeof(text));
	return !strcmp(text, "::") || !strcmp(text, "0.0.0.0") || add_name(c, text);
}

bool tls_names_add(struct xosd_config *c, const char *text)
{
	char host[CONFIG_TEXT_MAX];
	struct xos_addr addr;

	if (!strcmp(text, SETTING_SELF))
		return true;
	if (!xos_addr_parse(text, 0, &addr))
		return add_address(c, &addr);
	snprintf(host, sizeof(host), "%.*s", (int)strcspn(text, ":"), text);
	return add_name(c, host);
}

void tls_names_add_listeners(struct xosd_config *c)
{
	tls_names_add(c, c->agent.listen);
	tls_names_add(c, c->agent.advertise);
	tls_names_add(c, c->redis_tls_listen);
	if (c->agent.http.tls_port)
		tls_names_add(c, c->agent.http.tls_listen);
}

void tls_names_add_machine(struct xosd_config *c, const struct credentials *credentials)
{
	struct xos_addr addrs[SIGN_ADDRS_MAX];
	char host[CONFIG_TEXT_MAX] = "";
	uint32_t n;

	if (!credentials->chain_n)
		return;
	tls_names_add_listeners(c);
	add_name(c, credentials->who.name);
	add_name(c, c->machine);
	if (!gethostname(host, sizeof(host) - 1))
		add_name(c, host);
	n = cert_addrs(credentials->chain[0], addrs, SIGN_ADDRS_MAX);
	for (uint32_t i = 0; i < n; i++)
		add_address(c, &addrs[i]);
}
