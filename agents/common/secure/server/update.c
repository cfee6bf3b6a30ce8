// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/secure/server/update.h>

#include <common/secure/secure_impl.h>

void secure_serve_update(struct secure *s, const struct secure_server_config *config)
{
	struct server *server;

	if (!s->member)
		return;
	server = &s->member->server;
	server->config.in_use = config->in_use;
	if (!strcmp(server->config.names, config->names))
		return;
	memcpy(server->config.names, config->names, sizeof(config->names));
	server->ask_at = 0;
	server->dial_at = 0;
	server_request(s);
}

void secure_lifetimes_set(struct secure *s, uint32_t node_days, uint32_t grace_days)
{
	if (!s->member)
		return;
	s->member->renewal.config.node_days = node_days;
	s->member->renewal.config.grace_days = grace_days;
}
