// SPDX-License-Identifier: GPL-2.0-or-later
/* A coordinator's sessions. They are opened and renewed in the background; no read waits for one. */
#include <kv/coordinator/hot/hot_priv.h>

#include <common/base/be.h>

/* Pause between two requests for a session with one replica; after a refusal or no response. */
#define OPEN_PAUSE_NS	 ENV_SEC
#define REFUSED_PAUSE_NS (10 * ENV_SEC)
/* A session is renewed when less than this is left. */
#define RENEW_NS	 (HOT_SESSION_NS / 3)

static bool peer_usable(const struct hot_peer *p, uint64_t now)
{
	return now < p->end_ns && !p->overdue && p->counter < UINT32_MAX;
}

static void peer_refresh(struct hot *hot, struct hot_peer *p, uint64_t now)
{
	struct dht *dht = hot->dht;
	struct wire_hot_open m = { .grid = ring_grid(dht->ring), .aead = true };

	if (now < p->next_open_ns || peer_usable(p, now + RENEW_NS))
		return;
	m.op = env_random(dht->env) | 1;
	p->open_op = m.op;
	p->open_ns = now;
	p->next_open_ns = now + REFUSED_PAUSE_NS;
	ring_link_send(dht->link, &wire_hot_open_msg, &m, &p->peer, true);
}

static struct hot_peer *peer_find(struct hot *hot, const struct xos_id *id)
{
	for (uint32_t i = 0; i < hot->peers_n; i++) {
		if (xos_id_eq(&hot->peer[i].peer.id, id))
			return &hot->peer[i];
	}
	return NULL;
}

static struct hot_peer *peer_add(struct hot *hot, uint64_t now)
{
	for (struct hot_peer *p = hot->peer; p < hot->peer + HOT_PEERS_MAX; p++) {
		if (now < p->end_ns || now < p->next_open_ns)
			continue;
		hot->peers_n += p == hot->peer + hot->peers_n;
		memset(p, 0, sizeof(*p));
		return p;
	}
	hot->count.peers_full++;
	return NULL;
}

/* Return: the session with a replica, or NULL if its kernel cannot be queried now. */
struct hot_peer *hot_peer_get(struct hot *hot, const struct env_peer *owner, uint64_t now)
{
	struct hot_peer *p;

	if (xos_addr_eq(&owner->addr, &hot->dht->link->self.addr))
		return NULL;
	p = peer_find(hot, &owner->id) ?: peer_add(hot, now);
	if (!p)
		return NULL;
	p->peer = *owner;
	peer_refresh(hot, p, now);
	return peer_usable(p, now) ? p : NULL;
}

/* Return: a session with any node, or NULL. Without one, at most one is being opened. */
struct hot_peer *hot_peer_any(struct hot *hot, uint64_t now)
{
	bool opening = false;
	struct env_peer known;

	for (struct hot_peer *p = hot->peer; p < hot->peer + hot->peers_n; p++) {
		if (peer_usable(p, now)) {
			peer_refresh(hot, p, now);
			return p;
		}
		opening |= now < p->next_open_ns;
	}
	if (opening || !ring_known_pick(hot->dht->ring, &known) || xos_id_is_zero(&known.id))
		return NULL;
	return hot_peer_get(hot, &known, now);
}

void hot_peer_opened(struct hot *hot, const struct env_peer *from,
		     const struct wire_hot_open_answer *a)
{
	const struct wire_hot_session *s = &a->aead_session;
	struct hot_peer *p = peer_find(hot, &from->id);
	uint64_t now = env_now(hot->dht->env);

	/* To accept a session twice would reuse its counters. */
	if (!p || !p->open_op || p->open_op != a->op)
		return;
	p->open_op = 0;
	if (!a->has_aead_session)
		return;
	if (s->secret.len != XOS_LOOKUP_AEAD_KEY_LEN || s->id_key.len != WIRE_HOT_ID_KEY_LEN) {
		hot->count.malformed++;
		return;
	}
	hot_keys_set(&p->keys, s->number, s->secret.data);
	for (size_t i = 0; i < 4; i++)
		p->id_key.half[i / 2][i % 2] = be64_load(s->id_key.data + 8 * i);
	p->counter = 0;
	p->overdue = 0;
	p->end_ns = p->open_ns + s->lifetime_ms * ENV_MS;
	p->next_open_ns = now + OPEN_PAUSE_NS;
	if (!p->rtt.last_ns)
		rtt_add(&p->rtt, now - p->open_ns);
}
