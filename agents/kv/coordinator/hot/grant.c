// SPDX-License-Identifier: GPL-2.0-or-later
/* A replica grants sessions with its kernel to the nodes that it has authenticated. */
#include <kv/coordinator/hot/hot_priv.h>

#include <common/base/be.h>

/* A node has at most two sessions: it uses one while it renews the other. Return: NULL if full. */
static struct hot_grant *grant_slot(struct hot *hot, const struct xos_id *holder, uint64_t now)
{
	struct hot_grant *unused = NULL, *held = NULL;

	for (struct hot_grant *g = hot->grant; g < hot->grant + XOS_LOOKUP_SESSIONS_MAX; g++) {
		if (g->end_ns <= now)
			unused = unused ?: g;
		else if (xos_id_eq(&g->holder, holder) && held)
			return held->end_ns <= g->end_ns ? held : g;
		else if (xos_id_eq(&g->holder, holder))
			held = g;
	}
	hot->count.sessions_full += !unused && !held;
	return unused ?: held;
}

void hot_grant(struct hot *hot, const struct env_peer *from, const struct wire_hot_open *q)
{
	uint8_t secret[XOS_LOOKUP_AEAD_KEY_LEN], id_key[WIRE_HOT_ID_KEY_LEN];
	struct wire_hot_open_answer a = { .op = q->op };
	struct env *env = hot->dht->env;
	uint64_t now = env_now(env);
	struct hot_grant *g = NULL;

	if (hot->host.table && q->grid == ring_grid(hot->dht->ring))
		g = grant_slot(hot, &from->id, now);
	if (g) {
		for (size_t i = 0; i < sizeof(secret); i += 8)
			be64_store(secret + i, env_random(env));
		for (size_t i = 0; i < 4; i++)
			be64_store(id_key + 8 * i, hot->id_key.half[i / 2][i % 2]);
		a.aead_session = (struct wire_hot_session){
			.number = (uint16_t)(g - hot->grant),
			.secret = bytes_of(secret, sizeof(secret)),
			.id_key = bytes_of(id_key, sizeof(id_key)),
			.lifetime_ms = HOT_SESSION_NS / ENV_MS,
		};
		a.has_aead_session = !hot->host.session_set(hot->host.ctx, a.aead_session.number,
							    secret, a.aead_session.lifetime_ms);
	}
	if (a.has_aead_session) {
		*g = (struct hot_grant){ from->id, now + HOT_SESSION_NS };
		hot->count.sessions++;
	}
	ring_link_send(hot->dht->link, &wire_hot_open_answer_msg, &a, from, true);
}
