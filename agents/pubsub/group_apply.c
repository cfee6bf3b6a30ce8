// SPDX-License-Identifier: GPL-2.0-or-later
/* What fetches and acknowledgements do to a decoded consumer group. */
#include <pubsub/group.h>

#include <errno.h>
#include <string.h>

#include <pubsub/forward/forward.h>

static bool repeats(const uint64_t *numbers, uint32_t at)
{
	for (uint32_t i = 0; i < at; i++) {
		if (numbers[i] == numbers[at])
			return true;
	}
	return false;
}

/* Any consumer may finish a message, but only that of its latest delivery may move its redelivery. */
static int number_check(struct group *g, const struct group_call *c, uint32_t i)
{
	const struct group_pending *p = group_lookup(g, c->numbers[i]);

	if (!p || (!c->retry && repeats(c->numbers, i)))
		return -EALREADY;
	if (c->retry && p->deliveries != (c->deliveries ? c->deliveries[i] : 1))
		return -ESTALE;
	return 0;
}

bool group_acknowledge(struct group *g, struct group_call *c, uint64_t now_us)
{
	for (uint32_t i = 0; i < c->count; i++) {
		c->status = number_check(g, c, i);
		if (c->status) {
			c->missing = c->numbers[i];
			return false;
		}
	}
	for (uint32_t i = 0; i < c->count; i++) {
		struct group_pending *p = group_lookup(g, c->numbers[i]);

		if (!c->retry) {
			group_remove(g, p);
			continue;
		}
		p->until_us = now_us + c->ack_ns / 1000;
		p->postponed = c->ack_ns > 0;
	}
	return true;
}

/* The messages from @from to before @first are gone. One that a consumer still has may yet be acknowledged. */
bool group_skip_lost(struct group *g, uint64_t from, uint64_t first, uint64_t now_us)
{
	bool lost = g->next < first;
	uint32_t kept = 0;

	if (lost)
		g->next = first;
	for (uint32_t i = 0; i < g->n; i++) {
		const struct group_pending *p = &g->pending[i];

		if (p->number < from || p->number >= first || p->until_us > now_us)
			g->pending[kept++] = *p;
	}
	lost |= kept < g->n;
	g->n = kept;
	g->losses += lost;
	return lost;
}

/* Return: memory for a further message of @c, or NULL. */
static uint8_t *room_for(struct group_call *c, size_t len)
{
	if (!c->n && len > GROUP_FETCH_BYTES) {
		void *large = c->buffer ? c->buffer(c, len) : NULL;

		if (!large) {
			c->status = -ENOMEM;
			return NULL;
		}
		c->priv.data = buf_of(large, len);
	} else if (!c->n) {
		c->priv.data = buf_of(c->mem->data, sizeof(c->mem->data));
	}
	return buf_reserve(&c->priv.data, len);
}

bool group_take(struct group_call *c, struct group_message v)
{
	uint8_t *copy;

	if (c->n == c->count)
		return false;
	if (c->priv.remote)
		return group_remote_take(c, &v);
	copy = room_for(c, v.m.data.len);
	if (!copy)
		return false;
	if (v.m.data.len)
		memcpy(copy, v.m.data.data, v.m.data.len);
	v.m.data.data = copy;
	v.m.topic = c->topic;
	c->mem->v[c->n++] = v;
	return true;
}

bool group_is_full(const struct group *g)
{
	return g->n >= GROUP_PENDING_MAX;
}

/* Of a message that is due again. */
static uint8_t failures_of(const struct group_pending *p)
{
	return (uint8_t)min_u64(p->failures + !p->postponed, GROUP_ATTEMPTS_MAX);
}

struct group_pending *group_exhausted(struct group *g, uint64_t number, uint64_t now_us)
{
	struct group_pending *p = g->attempts && number < g->next ? group_lookup(g, number) : NULL;

	return p && p->until_us <= now_us && failures_of(p) >= g->attempts ? p : NULL;
}

bool group_offer(struct group *g, struct group_call *c, struct pubsub_message m, uint64_t now_us)
{
	struct group_pending *p = m.number < g->next ? group_lookup(g, m.number) : NULL;
	bool due = p ? p->until_us <= now_us : m.number == g->next && !group_is_full(g);

	if (!due || !group_take(c, (struct group_message){ m, p ? p->deliveries + 1 : 1 }))
		return !due;
	if (p) {
		p->failures = failures_of(p);
		p->postponed = false;
	} else {
		p = &g->pending[g->n++];
		*p = (struct group_pending){ .number = g->next++ };
	}
	p->until_us = now_us + c->ack_ns / 1000;
	p->deliveries++;
	g->new_first = p->deliveries > 2;
	return true;
}
