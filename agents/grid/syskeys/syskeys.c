// SPDX-License-Identifier: GPL-2.0-or-later
/* Reading the system keys from the store, and deciding when a copy may stand in for them. */
#include "syskeys_priv.h"

#include <common/base/assert.h>
#include <common/base/mutant.h>
#include <kv/acl/acl.h>
#include <kv/base/outage.h>

/* Each node polls an unused key this often. In a large grid, all together poll as often as &polled_max nodes do. */
#define POLL_NS	     (5 * ENV_SEC)
/* A key is polled on each tick for this long after a request, which is as long as any cache keeps it. */
#define USED_NS	     ACL_OLD_NS
/* Such a poll answers requests until the next one is overdue. */
#define POLLED_NS    (3 * SYSKEYS_TICK_NS / 2)
/* A copy replaces polling for this long after any node has read its version. */
#define CONFIRMED_NS (25 * ENV_SEC)
/* After a gap in the contact, the first peer that responds may be out of date too. */
#define SETTLE_NS    (1500 * ENV_MS)
/* The members beyond a partition are declared down one by one, within this time. */
#define JUST_DOWN_NS (30 * ENV_SEC)

static struct dht *dht_of(const struct syskeys *s)
{
	return node_dht(s->config.node);
}

static enum syskey key_of(const struct syskey_copy *c)
{
	return (enum syskey)(c - c->all->copy);
}

static void read_start(struct syskey_copy *c);

static void report_change(const struct syskey_copy *c)
{
	if (c->all->started)
		c->all->config.changed(c->all->config.ctx);
}

static void notify(const struct syskey_copy *c, enum syskey_event event)
{
	const struct syskey_subscriber *to = &c->all->subscriber[key_of(c)];

	if (c->all->started && to->notify)
		to->notify(to->ctx, event,
			   &(struct dht_version){ c->version.counter, c->version.writer });
}

void syskeys_subscribe(struct syskeys *s, enum syskey key, struct syskey_subscriber subscriber)
{
	xassert(!subscriber.notify || !s->subscriber[key].notify);
	s->subscriber[key] = subscriber;
}

void syskey_notice(struct syskey_copy *c, uint64_t ns)
{
	bool first = !c->notice_ns;

	c->notice_ns = max_u64(c->notice_ns, env_now(c->all->env) + ns);
	if (first)
		report_change(c);
}

static void notice_check(struct syskey_copy *c)
{
	if (c->confirmed_ns > c->notice_ns) {
		c->notice_ns = 0;
		report_change(c);
	} else if (env_now(c->all->env) > c->notice_ns) {
		read_start(c);
	}
}

void syskey_install(struct syskey_copy *c, const struct wire_syskeys_version *v, uint8_t *value,
		    bool from_peer)
{
	struct syskeys *s = c->all;

	/* A read in flight may return an earlier version. The next tick repeats it if necessary. */
	dht_op_stop(dht_of(s), &c->op);
	free(c->value);
	c->value = value;
	c->version = *v;
	c->version.key = (uint8_t)key_of(c);
	c->version.members &= ~SYSKEY_NOTICED;
	if (v->members & SYSKEY_NOTICED)
		syskey_notice(c, RING_NOTICE_NS);
	if (s->started)
		env_timer_set(s->env, &s->spread, 0);
	report_change(c);
	notify(c, from_peer ? SYSKEY_PULLED : SYSKEY_CHANGED);
}

/* Take a version that is the latest in the store. Return: 0 or a negative errno. */
static int take(struct syskey_copy *c, const struct dht_version *version, struct bytes value,
		bool absent)
{
	struct wire_syskeys_version v = { .counter = version->counter,
					  .writer = version->writer,
					  .order = max_u64(version->counter,
							   c->version.order + !!c->value),
					  .len = (uint32_t)value.len,
					  .members = c->version.members,
					  .absent = absent };
	uint8_t *mem;

	if (c->value && syskey_same(&v, &c->version))
		return 0;
	mem = malloc(value.len + 1);
	if (!mem)
		return -ENOMEM;
	if (value.len)
		memcpy(mem, value.data, value.len);
	syskey_install(c, &v, mem, false);
	return 0;
}

/* A minority must not lower its own threshold, even if a restart has emptied its member table. */
static uint32_t members_next(const struct syskeys *s, uint32_t before)
{
	if (s->running >= before)
		return s->running;
	if (2 * s->running <= before && dht_outage_possible(dht_of(s)))
		return before;
	return (uint32_t)min_u64(before, s->running + s->just_down);
}

/* Small changes of a large grid are not worth a write of the file. */
static void members_set(struct syskey_copy *c)
{
	uint32_t before = c->version.members, now = members_next(c->all, before);

	if (!members_ready(c->all->ring) ||
	    max_u64(now, before) - min_u64(now, before) <= before / 32)
		return;
	c->version.members = now;
	report_change(c);
}

static void read_done(struct dht_op *op)
{
	struct syskey_copy *c = op->ctx;

	c->failing = (op->status && op->status != -ENOENT) ||
		     take(c, &op->version, op->value, op->status);
	c->doubts -= c->doubts > 0;
	if (c->failing) {
		syskey_pull(c);
	} else {
		c->confirmed_ns = c->polled_ns = c->read_ns;
		/* Versions start again when a key is collected, or lost for good. */
		if (c->covered.order > c->version.order)
			c->version.order =
				c->covered.order + !syskey_same(&c->covered, &c->version);
		members_set(c);
	}
	if (c->doubts)
		read_start(c);
	else
		notify(c, c->failing ? SYSKEY_FAILED : SYSKEY_READ);
}

static void read_start(struct syskey_copy *c)
{
	struct syskeys *s = c->all;

	if (c->op.state || !s->started || !ring_complete(s->ring) || s->grid != ring_grid(s->ring))
		return;
	c->known = (struct dht_version){ c->version.counter, c->version.writer };
	c->op = (struct dht_op){ .done = read_done,
				 .ctx = c,
				 .kind = DHT_GET,
				 .key = s->config.keys[key_of(c)],
				 .known = &c->known,
				 .own = true };
	c->covered = c->heard;
	c->read_ns = env_now(s->env);
	dht_op_start(dht_of(s), &c->op);
}

void syskey_doubt(struct syskey_copy *c)
{
	c->doubts = c->op.state ? 2 : 1;
	read_start(c);
}

void syskeys_written(struct syskeys *s, enum syskey key, const struct dht_version *version,
		     struct bytes value)
{
	struct syskey_copy *c = &s->copy[key];

	if (version->counter > c->version.counter && s->grid == ring_grid(s->ring))
		take(c, version, value, false);
	syskey_doubt(c);
}

/* --- using the copies ---------------------------------------------------------------- */

struct bytes syskeys_key(const struct syskeys *s, enum syskey key)
{
	return s->config.keys[key];
}

struct bytes syskeys_value(const struct syskeys *s, enum syskey key)
{
	return bytes_of(s->copy[key].value, s->copy[key].version.len);
}

bool syskeys_replace_poll(const struct syskeys *s, enum syskey key)
{
	const struct syskey_copy *c = &s->copy[key];

	return s->running > s->config.polled_max && syskeys_in_contact(s) && !syskey_outdated(c) &&
	       !c->doubts && c->confirmed_ns && env_now(s->env) - c->confirmed_ns < CONFIRMED_NS;
}

static bool half_running(const struct syskeys *s, const struct syskey_copy *c)
{
	return 2 * s->running >= c->version.members;
}

/* A grid without rules has no permission that the other side could withdraw. */
static bool enough_members(const struct syskeys *s, const struct syskey_copy *c)
{
	const struct syskey_copy *rules = &s->copy[SYSKEY_ACL];

	return half_running(s, c) || (!syskey_outdated(rules) && !rules->version.len) ||
	       MUTANT(syskeys_minority_serves);
}

/* Would this node have heard of a change? Permissions also depend on the users in the desired state. */
static bool is_informed(const struct syskeys *s, const struct syskey_copy *c)
{
	if (MUTANT(syskeys_trusts_file))
		return c->value;
	return !syskey_outdated(c) && !syskey_outdated(&s->copy[SYSKEY_DESIRED]) &&
	       syskeys_in_contact(s) && env_now(s->env) - s->contact_since_ns >= SETTLE_NS &&
	       c->version.members && enough_members(s, c);
}

bool syskeys_informed(const struct syskeys *s, enum syskey key)
{
	return is_informed(s, &s->copy[key]) && half_running(s, &s->copy[key]);
}

bool syskeys_outnumbered(const struct syskeys *s)
{
	uint32_t down = 0;
	bool lost = false;

	for (uint32_t i = 0; i < members_count(s->ring); i++) {
		const struct member *m = members_at(s->ring, i);

		if (m->state != MEMBER_DOWN)
			continue;
		down++;
		lost = lost || dht_key_lost(dht_of(s), member_bytes(m, MEMBER_START));
	}
	return lost && down >= s->running;
}

static struct syskey_copy *copy_find(struct syskeys *s, struct bytes key)
{
	for (enum syskey i = 0; i < SYSKEYS; i++) {
		if (bytes_eq(key, s->config.keys[i]))
			return &s->copy[i];
	}
	return NULL;
}

/* The flush record must be exact. A notice precedes each flush, and no owner with a lease misses one. */
static bool no_flush_since(struct syskeys *s, const struct syskey_copy *c)
{
	return c->version.absent && c->confirmed_ns && !c->notice_ns && !syskey_outdated(c) &&
	       ring_notice_none(s->ring, c->confirmed_ns);
}

static bool is_polled(const struct syskey_copy *c)
{
	uint64_t now = env_now(c->all->env);

	return c->polling && now < c->polled_ns + POLLED_NS && !c->doubts && !c->failing &&
	       !syskey_outdated(c);
}

/* The flush record must be exact, and so must the lookup of a namespace that has just been created. */
static void note_use(struct syskey_copy *c)
{
	uint64_t now = env_now(c->all->env);

	c->polling &= now < c->used_until_ns;
	if (key_of(c) != SYSKEY_FLUSH && key_of(c) != SYSKEY_SPACES)
		c->used_until_ns = now + USED_NS;
}

static bool stands_in(struct syskeys *s, struct syskey_copy *c, bool late)
{
	/* No flush can begin while an owner cannot commit. */
	if (dht_key_lost(dht_of(s), s->config.keys[key_of(c)]))
		return !c->notice_ns && is_informed(s, c);
	if (late) {
		c->failing = true;
		read_start(c);
	}
	if (key_of(c) == SYSKEY_FLUSH)
		return c->failing && no_flush_since(s, c);
	return is_polled(c) || syskeys_replace_poll(s, key_of(c)) ||
	       (c->failing && !c->doubts && is_informed(s, c));
}

static int fallback_get(void *ctx, struct bytes key, bool late, struct dht_item *item)
{
	struct syskey_copy *c = copy_find(ctx, key);

	if (c)
		note_use(c);
	if (!c || !stands_in(ctx, c, late))
		return -EAGAIN;
	*item = (struct dht_item){ .key = key,
				   .value = bytes_of(c->value, c->version.len),
				   .version = { c->version.counter, c->version.writer },
				   .len = c->version.len };
	return c->version.absent ? -ENOENT : 0;
}

static void fallback_seen(void *ctx, struct bytes key, const struct dht_version *version)
{
	struct syskey_copy *c = copy_find(ctx, key);

	if (!c || (version && c->value && version->counter == c->version.counter))
		return;
	/* That reader must not get the older copy later. */
	if (version && version->counter > c->heard.order)
		c->heard = (struct wire_syskeys_version){ .counter = version->counter,
							  .writer = version->writer,
							  .order = version->counter };
	syskey_doubt(c);
}

static uint32_t fallback_reading(void *ctx)
{
	const struct syskeys *s = ctx;
	uint32_t n = 0;

	for (enum syskey i = 0; i < SYSKEYS; i++)
		n += s->copy[i].op.state != NULL;
	return n;
}

/* --- the tick ------------------------------------------------------------------------ */

static void copies_clear(struct syskeys *s)
{
	for (struct syskey_copy *c = s->copy; c < s->copy + SYSKEYS; c++) {
		dht_op_stop(dht_of(s), &c->op);
		free(c->value);
		free(c->pull.value.data);
		*c = (struct syskey_copy){ .all = s };
	}
}

static void members_tally(struct syskeys *s)
{
	s->running = s->just_down = 0;
	for (uint32_t i = 0; i < members_count(s->ring); i++) {
		const struct member *m = members_at(s->ring, i);

		s->running += m->state < MEMBER_DOWN;
		s->just_down += m->state == MEMBER_DOWN &&
				env_now(s->env) - m->since_ns < JUST_DOWN_NS;
	}
}

static bool poll_due(struct syskeys *s)
{
	uint64_t ns = max_u64(POLL_NS, POLL_NS * s->running / s->config.polled_max);

	if (env_now(s->env) < s->poll_ns)
		return false;
	s->poll_ns = env_now(s->env) + env_random_below(s->env, 2 * ns);
	return true;
}

static void refresh(struct syskey_copy *c)
{
	struct syskeys *s = c->all;

	c->polling = env_now(s->env) < c->used_until_ns;
	if (syskeys_replace_poll(s, key_of(c)))
		notify(c, SYSKEY_VOUCHED);
	else if (c->polling || s->subscriber[key_of(c)].eager)
		read_start(c);
}

static void tick(void *ctx)
{
	struct syskeys *s = ctx;
	bool poll;

	env_timer_set_aligned(s->env, &s->timer, SYSKEYS_TICK_NS);
	if (!ring_complete(s->ring))
		return;
	if (s->grid && s->grid != ring_grid(s->ring))
		copies_clear(s);
	s->grid = ring_grid(s->ring);
	members_tally(s);
	poll = poll_due(s);
	for (struct syskey_copy *c = s->copy; c < s->copy + SYSKEYS; c++) {
		if (c->value && s->running > c->version.members)
			members_set(c);
		/* The read has taken long enough to ask a peer too. */
		if (c->op.state && env_now(s->env) - c->read_ns >= SYSKEYS_TICK_NS / 2)
			syskey_pull(c);
		if (c->notice_ns)
			notice_check(c);
		if (poll || c->doubts || syskey_outdated(c))
			read_start(c);
		refresh(c);
	}
	syskeys_gossip(s,
		       !s->contact_ns || env_now(s->env) - s->contact_ns > 3 * SYSKEYS_TICK_NS / 2);
}

static void spread(void *ctx)
{
	syskeys_gossip(ctx, true);
}

struct syskeys *syskeys_create(const struct syskeys_config *config, struct bytes image)
{
	struct syskeys *s = calloc(1, sizeof(*s));

	if (!s)
		return NULL;
	s->config = *config;
	s->env = node_link(config->node)->env;
	s->ring = node_ring(config->node);
	s->timer = (struct env_timer){ .fire = tick, .ctx = s };
	s->spread = (struct env_timer){ .fire = spread, .ctx = s };
	s->fallback = (struct dht_fallback){ fallback_get, fallback_seen, fallback_reading, s };
	copies_clear(s);
	syskeys_load(s, image);
	dht_fallback_set(dht_of(s), &s->fallback);
	return s;
}

void syskeys_start(struct syskeys *s)
{
	s->started = true;
	tick(s);
}

void syskeys_destroy(struct syskeys *s)
{
	if (!s)
		return;
	dht_fallback_set(dht_of(s), NULL);
	env_timer_cancel(s->env, &s->timer);
	env_timer_cancel(s->env, &s->spread);
	copies_clear(s);
	free(s);
}
