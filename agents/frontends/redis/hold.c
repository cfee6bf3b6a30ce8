// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * How many items there are below the prefixes for which some user has a quota of items. A
 * key is one item, and so is each element of a collection.
 *
 * They are counted, by reading the prefix, when somebody wants to add one and the last
 * count is old; what this agent has added since is added. What others have added meanwhile is
 * not known before the next count. A transaction reserves the items that it adds before it commits.
 */
#include <frontends/redis/redis_priv.h>

#include <common/base/minmax.h>

/* Prefixes that are remembered. */
#define HOLDS_MAX	256
/* A count that is older is made again, while the old one serves. */
#define HOLD_FRESH_NS	(5 * ENV_SEC)
/* One that is older does not serve any more. */
#define HOLD_OLD_NS	(15 * ENV_SEC)
/* Between two counts of one prefix. */
#define HOLD_AGAIN_NS	ENV_SEC
/* A worker adds locks, results and events, so it may reach this multiple of what producers can. */
#define CONSUMER_FACTOR 2

/**
 * struct hold - what is known of a prefix
 * @node: in struct redis.holds, the last one used first
 * @r: all
 * @known: it was counted, at @at_ns
 * @failed: the last count was in vain, at @tried_ns
 * @reading: it is being counted
 * @at_ns: when
 * @tried_ns: when the last count ended
 * @items: items there were then
 * @added: items that this agent has added since, or while they were counted
 * @added_before: of these before the count that is under way began
 * @found: of that count, so far
 * @op: its next page
 * @from_len: bytes of @from
 * @from: where that page begins
 * @to_len: bytes of @to
 * @to: behind the last key with the prefix
 * @len: bytes of @prefix
 * @prefix: prefix
 */
struct hold {
	struct cds_list_head node;
	struct redis *r;
	bool known;
	bool failed;
	bool reading;
	uint64_t at_ns;
	uint64_t tried_ns;
	uint64_t items;
	uint64_t added;
	uint64_t added_before;
	uint64_t found;
	struct dht_op op;
	size_t from_len;
	uint8_t from[DHT_KEY_MAX];
	size_t to_len;
	uint8_t to[DHT_KEY_MAX];
	size_t len;
	uint8_t prefix[DHT_KEY_MAX];
};

/**
 * struct work_quota - a quota that applies to a pass
 * @next: the next one
 * @rule: its prefix and limit
 * @reserved: the items that the pass has reserved
 * @adds: a command of CMD_ADDS writes under the prefix
 * @produces: it neither moves data nor follows a command that has consumed some
 */
struct work_quota {
	struct work_quota *next;
	struct acl_rule rule;
	uint64_t reserved;
	bool adds;
	bool produces;
};

static struct hold *hold_find(struct redis *r, struct bytes prefix)
{
	struct hold *h;

	cds_list_for_each_entry(h, &r->holds, node) {
		if (bytes_eq(bytes_of(h->prefix, h->len), prefix))
			return h;
	}
	return NULL;
}

static void hold_free(struct hold *h)
{
	if (h->reading)
		dht_op_stop(h->r->config.dht, &h->op);
	cds_list_del(&h->node);
	h->r->holds_n--;
	free(h);
}

/* The first key behind all with the prefix: it with its last byte one higher. */
static void hold_end(struct hold *h)
{
	h->to_len = h->len;
	memcpy(h->to, h->prefix, h->len);
	while (h->to_len && h->to[h->to_len - 1] == 0xff)
		h->to_len--;
	if (h->to_len) {
		h->to[h->to_len - 1]++;
	} else {
		/* All keys of clients. */
		h->to[0] = REDIS_HIDDEN;
		h->to_len = 1;
	}
}

static struct hold *hold_get(struct redis *r, struct bytes prefix)
{
	struct hold *h = hold_find(r, prefix);

	if (h) {
		cds_list_del(&h->node);
		cds_list_add(&h->node, &r->holds);
		return h;
	}
	if (r->holds_n == HOLDS_MAX)
		hold_free(cds_list_entry(r->holds.prev, struct hold, node));
	h = calloc(1, sizeof(*h));
	if (!h)
		return NULL;
	h->r = r;
	h->len = prefix.len;
	if (prefix.len)
		memcpy(h->prefix, prefix.data, prefix.len);
	hold_end(h);
	cds_list_add(&h->node, &r->holds);
	r->holds_n++;
	return h;
}

void holds_free(struct redis *r)
{
	struct hold *h, *next;

	cds_list_for_each_entry_safe(h, next, &r->holds, node)
		hold_free(h);
}

/* --- counting ---------------------------------------------------------------------- */

/* A key and its elements. */
static uint64_t items_of(struct bytes stored)
{
	struct redis_value v;

	redis_value_decode(stored, &v);
	return 1 + v.count;
}

static void hold_page(struct hold *h);

static void hold_counted(struct hold *h, int status)
{
	h->reading = false;
	h->tried_ns = env_now(h->r->config.env);
	h->failed = status != 0;
	if (status) {
		h->r->counters.count_failed++;
	} else {
		h->known = true;
		h->at_ns = h->tried_ns;
		h->items = h->found;
		h->added -= h->added_before;
	}
	redis_rights_ready(h->r);
}

static void hold_read(struct dht_op *op)
{
	struct hold *h = op->ctx;
	struct dht_item item;
	size_t pos = 0;

	if (op->status) {
		hold_counted(h, op->status);
		return;
	}
	while (dht_op_item(op, &pos, &item))
		h->found += items_of(item.value);
	if (!op->more) {
		hold_counted(h, 0);
		return;
	}
	h->from_len = op->resume.len;
	memcpy(h->from, op->resume.data, op->resume.len);
	hold_page(h);
}

static void hold_page(struct hold *h)
{
	h->op = (struct dht_op){ .done = hold_read,
				 .ctx = h,
				 .kind = DHT_RANGE,
				 .listing = true,
				 .key = bytes_of(h->from, h->from_len),
				 .to = bytes_of(h->to, h->to_len) };
	if (dht_op_start(h->r->config.dht, &h->op)) {
		h->reading = false;
		h->failed = true;
		h->tried_ns = env_now(h->r->config.env);
		h->r->counters.count_failed++;
	}
}

static void hold_count(struct hold *h)
{
	h->r->counters.counts++;
	h->reading = true;
	h->added_before = h->added;
	h->found = 0;
	h->from_len = h->len;
	memcpy(h->from, h->prefix, h->len);
	hold_page(h);
}

/* --- what follows from it -------------------------------------------------------------- */

static bool hold_serves(const struct hold *h, uint64_t now_ns)
{
	return h->known && now_ns - h->at_ns < HOLD_OLD_NS;
}

static enum hold_state hold_ask(struct redis *r, const struct acl_rule *rule, uint64_t more)
{
	uint64_t now_ns = env_now(r->config.env);
	struct hold *h = hold_get(r, rule->prefix);
	bool full;

	if (!h)
		return HOLD_FAILED;
	full = h->known && h->items + h->added + more > rule->items;
	if (!h->reading && (!h->known || full || h->failed || now_ns - h->at_ns >= HOLD_FRESH_NS) &&
	    (!h->tried_ns || now_ns - h->tried_ns >= HOLD_AGAIN_NS))
		hold_count(h);
	if (hold_serves(h, now_ns))
		return full ? HOLD_FULL : HOLD_ROOM;
	return h->reading ? HOLD_WAIT : HOLD_FAILED;
}

enum hold_state holds_state(struct redis *r, const char *user, struct bytes key)
{
	enum hold_state worst = HOLD_ROOM, s;
	const struct acl_rule *rule;
	uint32_t at = 0;

	while ((rule = acl_quota(r->config.acl, user, key, &at))) {
		s = hold_ask(r, rule, 1);
		/* The command may add nothing; holds_reserve() decides. */
		if (s != HOLD_FULL && s > worst)
			worst = s;
	}
	return worst;
}

/* Items that the pass adds to some keys of a prefix, and removes from others. */
struct item_change {
	uint64_t added;
	uint64_t removed;
};

static struct item_change items_changed(const struct work *w, struct bytes prefix)
{
	struct item_change sum = { 0 };

	for (uint32_t i = 0; i < w->items_n; i++) {
		const struct item *item = w->item[i];
		uint64_t before, after;

		if (!item->dirty || item->receipt || !redis_is_key(item->key) ||
		    !bytes_has_prefix(item->key, prefix))
			continue;
		before = item->found ? items_of(item->old) : 0;
		after = item->exists ? items_of(item->now) : 0;
		sum.added += after - min_u64(before, after);
		sum.removed += before - min_u64(before, after);
	}
	return sum;
}

static struct work_quota *quota_find(const struct work *w, struct bytes prefix)
{
	struct work_quota *q = w->effects.quotas;

	while (q && !bytes_eq(q->rule.prefix, prefix))
		q = q->next;
	return q;
}

bool holds_note(const struct call *c, const struct acl_rule *rule)
{
	struct work *w = c->work;
	struct work_quota *q = quota_find(w, rule->prefix);

	if (!q) {
		q = work_mem(w, &w->pass, sizeof(*q));
		if (!q)
			return false;
		*q = (struct work_quota){ .next = w->effects.quotas, .rule.items = UINT64_MAX };
		/* The rules may be replaced while the transaction runs. */
		if (!work_copy(w, &w->pass, rule->prefix, &q->rule.prefix))
			return false;
		w->effects.quotas = q;
	}
	q->rule.items = min_u64(q->rule.items, rule->items);
	q->adds |= !!(c->cmd->def->flags & CMD_ADDS);
	q->produces |= !c->consumed && !cmd_consumes(c->cmd);
	return true;
}

static uint64_t items_reserved(struct redis *r, struct bytes prefix)
{
	const struct work *w;
	uint64_t sum = 0;

	cds_list_for_each_entry(w, &r->works, node) {
		const struct work_quota *q = quota_find(w, prefix);

		sum += q ? q->reserved : 0;
	}
	return sum;
}

/* Between two counts, producers can use the whole quota at each node. */
static uint64_t consumer_limit(const struct redis *r, uint64_t quota)
{
	uint64_t peers = peers_list(r, NULL);
	uint64_t factor = CONSUMER_FACTOR * (peers + 1);

	return min_u64(quota, UINT64_MAX / factor) * factor;
}

enum hold_state holds_reserve(struct work *w)
{
	enum hold_state state = HOLD_ROOM;

	for (struct work_quota *q = w->effects.quotas; q && state == HOLD_ROOM; q = q->next) {
		struct item_change change = items_changed(w, q->rule.prefix);
		struct acl_rule rule = q->rule;

		if (!q->produces && (change.removed || !q->adds))
			rule.items = consumer_limit(w->r, rule.items);
		q->reserved = change.added - min_u64(change.added, change.removed);
		if (q->reserved)
			state = hold_ask(w->r, &rule, items_reserved(w->r, q->rule.prefix));
	}
	if (state != HOLD_ROOM)
		w->effects.quotas = NULL;
	return state;
}

void holds_added(struct work *w)
{
	struct hold *h;

	w->effects.quotas = NULL;
	cds_list_for_each_entry(h, &w->r->holds, node) {
		struct item_change change = items_changed(w, bytes_of(h->prefix, h->len));

		if (change.added >= change.removed) {
			h->added += change.added - change.removed;
		} else if (!h->reading) {
			/* A count in flight may have seen the removal already. */
			h->items += h->added;
			h->added = 0;
			h->items -= min_u64(h->items, change.removed - change.added);
		}
	}
}
