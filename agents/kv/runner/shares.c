// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A counter in every transaction would make all transactions of a user conflict. Each node therefore counts
 * in memory, and adds its count to the user's stored record every second or two, which also tells it the
 * counts of the other nodes. The slots of a record expire with the outcomes, so no error accumulates.
 */
#include <kv/runner/run.h>

#include <kv/runner/runner.h>

constexpr uint64_t PASS_NS = ENV_SEC;
/* The first attempt often only learns what other nodes have added. */
constexpr uint32_t TRIES_MAX = 3;

static struct id_usage *usage_find(const struct id_shares *s, uint64_t user)
{
	for (uint32_t i = 0; i < s->users_n; i++) {
		if (s->users[i].user == user)
			return &s->users[i];
	}
	return NULL;
}

/* Return: NULL if all entries have counts that are not stored yet. */
static struct id_usage *usage_add(struct id_shares *s, uint64_t user)
{
	struct id_usage *oldest = NULL;

	if (s->users_n < s->users_max) {
		oldest = &s->users[s->users_n++];
	} else {
		for (struct id_usage *u = s->users; u < s->users + s->users_n; u++) {
			if (!u->pending && (!oldest || u->charged_ns < oldest->charged_ns))
				oldest = u;
		}
	}
	if (oldest)
		*oldest = (struct id_usage){ .user = user };
	return oldest;
}

static bool slot_counts(const struct id_shares *s, const uint8_t *slot, uint64_t now_us)
{
	return be64_load(slot) + s->retention_us > now_us;
}

bool shares_used(const struct runner *runner, uint64_t user, uint32_t shares)
{
	const struct id_shares *s = &runner->shares;
	const struct id_usage *u = user ? usage_find(s, user) : NULL;
	uint64_t now_us, count;

	if (!u)
		return false;
	now_us = txn_now(runner->txns);
	count = u->pending;
	for (size_t at = 0; at + USAGE_SLOT_LEN <= u->len; at += USAGE_SLOT_LEN) {
		if (slot_counts(s, u->record + at, now_us))
			count += be64_load(u->record + at + sizeof(uint64_t));
	}
	return count >= shares * s->share;
}

/* The record of @u without its expired slots, and with @s->adding more IDs. */
static struct bytes record_next(struct id_shares *s, const struct id_usage *u, uint64_t now_us)
{
	uint64_t part_us = s->retention_us / USAGE_PARTS + 1, count = s->adding;
	size_t len = 0;

	for (size_t at = 0; at + USAGE_SLOT_LEN <= u->len; at += USAGE_SLOT_LEN) {
		const uint8_t *slot = u->record + at;

		if (!slot_counts(s, slot, now_us))
			continue;
		if (be64_load(slot) / part_us >= now_us / part_us ||
		    len + USAGE_SLOT_LEN == sizeof(s->value)) {
			count += be64_load(slot + sizeof(uint64_t));
			continue;
		}
		memcpy(s->value + len, slot, USAGE_SLOT_LEN);
		len += USAGE_SLOT_LEN;
	}
	xassert(len + USAGE_SLOT_LEN <= sizeof(s->value));
	be64_store(s->value + len, now_us);
	be64_store(s->value + len + sizeof(uint64_t), count);
	return bytes_of(s->value, len + USAGE_SLOT_LEN);
}

static void pass_schedule(struct runner *runner)
{
	if (!env_timer_armed(&runner->shares.timer))
		env_timer_set(runner->env, &runner->shares.timer,
			      PASS_NS + env_random_below(runner->env, PASS_NS));
}

static void pass_continue(struct runner *runner);

static void stored(struct txn_run *run)
{
	struct runner *runner = run->ctx;
	struct id_shares *s = &runner->shares;
	struct id_usage *u = &s->users[s->at];
	struct bytes record = s->step.status ? s->step.result : s->step.value;

	xassert(u->pending >= s->adding);
	if (!run->status && record.len <= sizeof(u->record)) {
		u->len = record.len;
		if (record.len)
			memcpy(u->record, record.data, record.len);
	}
	/* After a timeout the IDs may have been added. Counting them twice would refuse the user early. */
	if ((!run->status || run->status == -ETIMEDOUT) && !s->step.status)
		u->pending -= s->adding;
	else
		pass_schedule(runner);
	if (run->status || !s->step.status || ++s->tries == TRIES_MAX) {
		s->at++;
		s->tries = 0;
	}
	pass_continue(runner);
}

static void pass_continue(struct runner *runner)
{
	struct id_shares *s = &runner->shares;
	const struct id_usage *u;

	while (s->at < s->users_n && !s->users[s->at].pending)
		s->at++;
	if (s->at == s->users_n)
		return;
	u = &s->users[s->at];
	s->adding = u->pending;
	be64_store(s->key + sizeof(s->key) - sizeof(u->user), u->user);
	s->step = (struct txn_step){ .kind = TXN_TEST_SET,
				     .key = bytes_of(s->key, sizeof(s->key)),
				     .absent = !u->len,
				     .expect = bytes_of(u->record, u->len),
				     .value = record_next(s, u, txn_now(runner->txns)) };
	s->run = (struct txn_run){ .done = stored, .ctx = runner, .steps = &s->step, .steps_n = 1 };
	if (txn_own_start(runner->txns, &s->run))
		pass_schedule(runner);
}

static void pass_start(void *ctx)
{
	struct runner *runner = ctx;
	struct id_shares *s = &runner->shares;

	if (s->run.state) {
		pass_schedule(runner);
		return;
	}
	s->at = s->tries = 0;
	period_record(runner);
	pass_continue(runner);
}

void shares_charge(struct runner *runner, uint64_t user)
{
	struct id_usage *u;

	if (!user)
		return;
	u = usage_find(&runner->shares, user) ?: usage_add(&runner->shares, user);
	if (!u) {
		runner->count->ids_uncounted++;
		return;
	}
	u->pending++;
	u->charged_ns = env_now(runner->env);
	pass_schedule(runner);
}

void runner_ids_set(struct txns *txns, uint64_t share, uint64_t retention_ns)
{
	struct id_shares *s = &txns_runner(txns)->shares;

	xassert(share && retention_ns);
	s->share = share;
	s->retention_us = retention_ns / 1000;
}

void shares_init(struct runner *runner, struct arena *arena, uint32_t users_max)
{
	struct id_shares *s = &runner->shares;

	s->users = arena_alloc(arena, users_max * sizeof(*s->users));
	s->users_max = users_max;
	s->timer = (struct env_timer){ .fire = pass_start, .ctx = runner };
	memcpy(s->key, TXN_ID_USAGE, sizeof(TXN_ID_USAGE) - 1);
}
