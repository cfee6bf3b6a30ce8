// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Keys that have expired and that nobody asks for: each node goes through the keys of its arc in
 * small steps, one transaction each, and removes some of them. Seldom it goes through all keys,
 * for nodes of release 0.1.0 without a listener. With a zone map, keyspace/expire.c covers the arc.
 */
#include <frontends/redis/call.h>

#include <overlay/ring/members/members.h>

/* Narrow a step to the node's arc. Return: false when nothing is left. */
static bool reap_own(const struct redis *r, struct bytes *from, struct bytes *to)
{
	const struct ring_arc *arc = dht_arc(r->config.dht);

	if (!arc || r->config.gc)
		return false;
	if (bytes_cmp(*from, ring_key_bytes(&arc->start)) < 0)
		*from = ring_key_bytes(&arc->start);
	if (!arc->open && bytes_cmp(ring_key_bytes(&arc->end), *to) < 0)
		*to = ring_key_bytes(&arc->end);
	return bytes_cmp(*from, *to) < 0;
}

/*
 * One step. Each key is read once more by key_stat(), so that what somebody has set
 * again meanwhile stays.
 */
enum call_result cmd_reap(struct call *c)
{
	static const uint8_t end[] = { REDIS_HIDDEN };
	struct redis *r = c->r;
	struct bytes from = bytes_of(r->reap_from, r->reap_len), to = bytes_of(end, 1);
	enum call_result res = CALL_DONE;
	struct cmd *cmd = c->cmd;
	uint32_t n = 0, at;
	struct span *s;

	if (!r->reap_all && !reap_own(r, &from, &to))
		return CALL_DONE;
	if (work_list(c->work, from, to, REAP_LOOK, &s))
		return CALL_WAIT;
	for (at = 0; at < s->n && n < REAP_KEYS; at++) {
		struct redis_value v;

		redis_value_decode(s->items[at].value, &v);
		if (!v.expire_ms || v.expire_ms > c->work->now_ms)
			continue;
		n++;
		if (stored_key_stat(c, s->items[at].key, &v) == CALL_WAIT)
			res = CALL_WAIT;
	}
	if (res)
		return res;
	from = at < s->n ? s->items[at].key : s->more ? s->resume : bytes_of(NULL, 0);
	if (from.len)
		memcpy(cmd->resume_room, from.data, from.len);
	cmd->resume = bytes_of(cmd->resume_room, from.len);
	resp_int(c->reply, n);
	return CALL_DONE;
}

/* A pass through all keys queries every node, so it runs only while one may need it. */
static bool others_need_pass(const struct redis *r)
{
	for (uint32_t i = 0; r->config.gc && i < members_count(r->config.ring); i++) {
		const struct member *m = members_at(r->config.ring, i);

		if (m->state == MEMBER_OWNER && m->level < REDIS_LEVEL)
			return true;
	}
	return !r->config.gc;
}

/* A step has ended. After one that failed the search begins anew. */
void reap_done(struct cmd *cmd)
{
	struct redis *r = cmd->r;

	r->reap_len = cmd->resume.len;
	if (cmd->resume.len)
		memcpy(r->reap_from, cmd->resume.data, cmd->resume.len);
	else
		r->reap_all = !env_random_below(r->config.env, REAP_ALL_EVERY) &&
			      others_need_pass(r);
	reap_start(r, r->reap_len ? REAP_STEP_NS : REAP_PAUSE_NS);
}

static void reap_step(void *ctx)
{
	static const struct redis_id none;
	struct redis *r = ctx;

	if (!own_command(r, &command_reap, &none))
		reap_start(r, REAP_PAUSE_NS);
}

void reap_start(struct redis *r, uint64_t ns)
{
	struct env *env = r->config.env;

	r->reap_timer = (struct env_timer){ .fire = reap_step, .ctx = r };
	env_timer_set(env, &r->reap_timer, ns + env_random_below(env, ns));
}
