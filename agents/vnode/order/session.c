// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Sessions of clients, part of the replicated state: everything here follows
 * from the applied entries alone, so all replicas decide alike. In the order
 * of their numbers: those that were opened, whose numbers rise, then the keys
 * without a lifetime. Those with one are in keytab.c.
 */
#include <vnode/order/order_priv.h>

/* First session with a number of at least @id. */
static uint32_t lower(const struct order_group *g, uint64_t id)
{
	uint32_t lo = 0, hi = g->sessions.n;

	while (lo < hi) {
		uint32_t mid = (lo + hi) / 2;

		if (g->sessions.v[mid].id < id)
			lo = mid + 1;
		else
			hi = mid;
	}
	return lo;
}

struct osession *session_find(const struct order_group *g, uint64_t id)
{
	uint32_t at = lower(g, id);

	return at < g->sessions.n && g->sessions.v[at].id == id ? &g->sessions.v[at] : NULL;
}

static struct orequest request_of(const struct osession *s)
{
	return (struct orequest){ s->seq, s->state, bytes_of(s->reply, s->reply_len) };
}

bool session_request(struct order_group *g, uint64_t id, uint64_t time_ns, struct orequest *out)
{
	const struct osession *s;

	if (id & ORDER_KEY && keytab_find(&g->keytab, id, time_ns, out))
		return true;
	s = session_find(g, id);
	if (s)
		*out = request_of(s);
	return s != NULL;
}

/* How many have been opened; the others are keys. */
static uint32_t opened(const struct order_group *g)
{
	return lower(g, ORDER_KEY);
}

/* Forget the one of @from to @to that was used longest ago; its memory for replies moves to the end. */
static void evict(struct order_group *g, uint32_t from, uint32_t to)
{
	uint32_t oldest = from;
	struct osession gone;

	xassert(from < to && to <= g->sessions.n);
	for (uint32_t i = from + 1; i < to; i++) {
		if (g->sessions.v[i].used < g->sessions.v[oldest].used)
			oldest = i;
	}
	if (MUTANT(order_evict_locally))
		oldest = from + (uint32_t)env_random_below(g->o->env, to - from);
	gone = g->sessions.v[oldest];
	g->sessions.n--;
	memmove(&g->sessions.v[oldest], &g->sessions.v[oldest + 1],
		(g->sessions.n - oldest) * sizeof(gone));
	g->sessions.v[g->sessions.n] = (struct osession){ .reply = gone.reply };
	g->o->stats.evicted++;
	if (g->service->evicted)
		g->service->evicted(g->ctx, gone.id);
}

static struct osession *insert(struct order_group *g, uint64_t id, uint64_t used)
{
	uint32_t at = lower(g, id);
	struct osession *s = &g->sessions.v[at];
	uint8_t *reply;

	xassert(g->sessions.n < session_room(&g->o->cfg));
	xassert(at == g->sessions.n || s->id > id);
	reply = g->sessions.v[g->sessions.n].reply;
	memmove(s + 1, s, (g->sessions.n - at) * sizeof(*s));
	g->sessions.n++;
	*s = (struct osession){ .id = id, .used = used, .reply = reply };
	return s;
}

void session_open(struct order_group *g, uint64_t id, uint64_t owner)
{
	uint32_t n = opened(g);

	xassert(!(id & ORDER_KEY) && n <= g->o->cfg.sessions_max);
	xassert(!n || g->sessions.v[n - 1].id < id);
	if (n == g->o->cfg.sessions_max)
		evict(g, 0, n);
	insert(g, id, id)->ident.owner = owner;
}

static bool conflicts(uint64_t a, uint64_t b)
{
	return a && b && a != b;
}

enum order_status session_check(const struct osession *s, uint64_t seq, struct order_ident ident)
{
	if (s && conflicts(s->ident.owner, ident.owner))
		return ORDER_NOT_OWNER;
	if (s && s->seq == seq && conflicts(s->ident.print, ident.print))
		return ORDER_REUSED;
	return ORDER_OK;
}

struct osession *session_open_key(struct order_group *g, uint64_t key, uint64_t used)
{
	uint32_t n = opened(g);

	xassert(key & ORDER_KEY && g->sessions.n - n <= g->o->cfg.keys_max);
	if (g->sessions.n - n == g->o->cfg.keys_max)
		evict(g, n, g->sessions.n);
	return insert(g, key, used);
}

void session_move_keys(struct order_group *g, const struct order_keep *keep, uint64_t time_ns)
{
	uint32_t n = opened(g);

	keytab_start(&g->keytab, env_random(g->o->env));
	for (uint32_t i = n; i < g->sessions.n; i++) {
		const struct osession *s = &g->sessions.v[i];
		struct orequest r = request_of(s);

		if (s->state != OSESSION_NEW)
			keytab_add(&g->keytab, s->id, &r, keep, time_ns);
	}
	g->sessions.n = n;
}

void session_clear(struct order_group *g)
{
	g->sessions.n = 0;
	keytab_clear(&g->keytab);
}

uint32_t session_save(const struct order_group *g, uint32_t at, uint32_t bytes,
		      struct wire_order_session *v)
{
	uint32_t n = 0, used = 0;

	for (; at + n < g->sessions.n; n++) {
		const struct osession *s = &g->sessions.v[at + n];

		/* Numbers and headers of attributes take less than 112 bytes. */
		used += 112 + s->reply_len;
		if (n && used > bytes)
			break;
		v[n] = (struct wire_order_session){
			.id = s->id,
			.seq = s->seq,
			.used = s->used,
			.state = s->state,
			.reply = bytes_of(s->reply, s->reply_len),
			.owner = s->ident.owner,
			.has_owner = s->ident.owner != 0,
			.print = s->ident.print,
			.has_print = s->ident.print != 0,
		};
	}
	return n;
}

int session_load(struct order_group *g, const struct wire_order_session_list *list)
{
	struct wire_order_session in;
	size_t pos = 0;

	while (wire_order_session_list_next(list, &pos, &in)) {
		struct osession *s = &g->sessions.v[g->sessions.n];

		if (in.id & ORDER_KEY && MUTANT(order_key_not_saved))
			continue;
		if (g->sessions.n == session_room(&g->o->cfg) ||
		    in.reply.len > g->o->cfg.reply_max || in.state > OSESSION_FORGOTTEN)
			return -EPROTO;
		if (g->sessions.n && s[-1].id >= in.id)
			return -EPROTO;
		*s = (struct osession){ .id = in.id, .seq = in.seq, .reply = s->reply };
		s->used = in.used;
		s->ident = (struct order_ident){ in.owner, in.print };
		s->state = in.state;
		s->reply_len = (uint32_t)in.reply.len;
		if (in.reply.len)
			memcpy(s->reply, in.reply.data, in.reply.len);
		g->sessions.n++;
	}
	if (opened(g) > g->o->cfg.sessions_max || g->sessions.n - opened(g) > g->o->cfg.keys_max)
		return -EPROTO;
	return 0;
}
