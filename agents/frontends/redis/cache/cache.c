// SPDX-License-Identifier: GPL-2.0-or-later
/* The settings maxmemory and maxmemory-policy, and what commits and messages mean for them. */
#include <frontends/redis/cache/cache_priv.h>

#include <common/base/siphash.h>

struct waiting_change {
	struct cds_list_head node;
	struct cmd *cmd;
	struct cache_change change;
};

uint64_t cache_hash(uint64_t seed, struct bytes key)
{
	return siphash((const uint64_t[2]){ seed, 0 }, key.data, key.len);
}

void redis_cache_set(struct redis *r, uint64_t maxmemory, const char *policy)
{
	const struct evict_policy *found = evict_policy_find(bytes_str(policy));

	xassert(found);
	if (maxmemory == r->maxmemory && found == r->policy)
		return;
	r->maxmemory = maxmemory;
	r->policy = found;
	if (found->order == EVICT_NEVER)
		uses_clear(r);
	evict_reset(r);
	election_restart(r);
}

static void change_reply(struct cmd *cmd, const char *error)
{
	if (error) {
		cmd->reply.len = 0;
		resp_error(&cmd->reply, "ERR %sCONFIG SET failed - %s",
			   cmd->def->exec == cmd_exec ? "the transaction is committed, but its " :
							"",
			   error);
	}
	client_cmd_ready(cmd);
}

static struct waiting_change *change_first(const struct redis *r)
{
	return cds_list_first_entry(&r->cache->changes, struct waiting_change, node);
}

static void change_start(struct redis *r)
{
	const struct cache_change *c = &change_first(r)->change;

	r->config.cache_store(r->config.peers_ctx, c->has_maxmemory ? &c->maxmemory : NULL,
			      c->policy ? c->policy->name : NULL);
}

void redis_cache_stored(struct redis *r, uint64_t version, const char *error)
{
	struct waiting_change *w = change_first(r);

	if (!error)
		peers_send(r, &wire_cache_changed_msg, &(struct wire_cache_changed){ version });
	cds_list_del(&w->node);
	if (!cds_list_empty(&r->cache->changes))
		change_start(r);
	change_reply(w->cmd, error);
	free(w);
}

void cache_change_store(struct cmd *cmd, const struct cache_change *change)
{
	struct redis *r = cmd->r;
	struct waiting_change *w = r->config.cache_store ? malloc(sizeof(*w)) : NULL;

	if (!w) {
		change_reply(cmd, "this node cannot store settings");
		return;
	}
	*w = (struct waiting_change){ .cmd = cmd, .change = *change };
	cds_list_add_tail(&w->node, &r->cache->changes);
	if (change_first(r) == w)
		change_start(r);
}

void cache_committed(struct work *w)
{
	struct redis *r = w->r;
	bool by_use = r->policy->order == EVICT_LRU || r->policy->order == EVICT_LFU, wrote = false;

	if (!r->maxmemory && !by_use)
		return;
	for (uint32_t i = 0; i < w->items_n; i++) {
		const struct item *item = w->item[i];

		if (!item->exists)
			continue;
		if (by_use && item->touched)
			uses_note_key(r, item->key);
		if (item->dirty)
			r->cache->usage.added += item->key.len + item->now.len;
		wrote |= item->dirty;
	}
	if (wrote && r->maxmemory && r->policy->order != EVICT_NEVER)
		uses_note_write(r);
}

bool cache_recv(struct redis *r, const struct env_peer *from, const struct wire_header *h)
{
	struct wire_cache_usage usage;
	struct wire_cache_uses uses;
	struct wire_cache_poll poll;

	if (h->type == WIRE_CACHE_POLL && !wire_cache_poll_body_decode(h, &poll)) {
		election_heard(r, from, poll.seniority, poll.exhausted);
		usage_serve(r, from, &poll);
	} else if (h->type == WIRE_CACHE_USAGE && !wire_cache_usage_body_decode(h, &usage)) {
		election_heard(r, from, usage.seniority, usage.exhausted);
		usage_take(r, &usage);
	} else if (h->type == WIRE_CACHE_USES && !wire_cache_uses_body_decode(h, &uses)) {
		uses_take(r, &uses);
	} else {
		return false;
	}
	return true;
}

int cache_init(struct redis *r)
{
	r->cache = calloc(1, sizeof(*r->cache));
	if (!r->cache)
		return -ENOMEM;
	r->policy = evict_policy_find(bytes_str("noeviction"));
	CDS_INIT_LIST_HEAD(&r->cache->changes);
	usage_init(r);
	election_init(r);
	uses_init(r);
	evict_init(r);
	return 0;
}

void cache_exit(struct redis *r)
{
	struct redis_cache *c = r->cache;
	struct waiting_change *w, *next;

	cds_list_for_each_entry_safe(w, next, &c->changes, node) {
		cmd_free(w->cmd);
		free(w);
	}
	evict_reset(r);
	uses_clear(r);
	env_timer_cancel(r->config.env, &c->evict.timer);
	env_timer_cancel(r->config.env, &c->usage.timer);
	env_timer_cancel(r->config.env, &c->election.timer);
	free(c);
}
