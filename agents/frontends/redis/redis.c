// SPDX-License-Identifier: GPL-2.0-or-later
#include <frontends/redis/redis_priv.h>

#include <frontends/redis/push/push.h>
#include <frontends/redis/sched/forward.h>

int redis_create(const struct redis_config *config, struct redis **out)
{
	struct redis *r = calloc(1, sizeof(*r));

	if (!r)
		return -ENOMEM;
	r->config = *config;
	if (cache_init(r)) {
		free(r);
		return -ENOMEM;
	}
	if (!config->limits.reply_max)
		r->config.limits.reply_max = WORK_MEM_MAX;
	if (!config->limits.slice_ns)
		r->config.limits.slice_ns = EFFORT_SLICE;
	CDS_INIT_LIST_HEAD(&r->clients);
	quota_init(&r->users, config->env, &config->quota, &r->denials,
		   &r->counters.quota_connections);
	CDS_INIT_LIST_HEAD(&r->holds);
	CDS_INIT_LIST_HEAD(&r->works);
	CDS_INIT_LIST_HEAD(&r->spare_works);
	CDS_INIT_LIST_HEAD(&r->spare);
	CDS_INIT_LIST_HEAD(&r->posts);
	CDS_INIT_LIST_HEAD(&r->remotes);
	CDS_INIT_LIST_HEAD(&r->bucket_maps);
	r->push.grow = reply_grow;
	r->busy_reply_ms = SCRIPT_TOTAL_MS;
	r->subs_timer = (struct env_timer){ .fire = subs_look, .ctx = r };
	classes_init(r);
	admit_queue_init(&r->read_queue, &r->admit, false);
	admit_queue_init(&r->range_queue, &r->admit, false);
	batches_init(r);
	forwarding_init(r);
	buffers_init(r);
	admission_limits_init(r);
	for (int i = 0; i < 2; i++) {
		r->hash_key[i] = env_random(config->env);
		r->run_id[i] = env_random(config->env);
	}
	if (config->peers)
		r->client_ids = r->run_id[0] % (1U << CLIENT_ID_NODE_BITS)
				<< CLIENT_ID_COUNTER_BITS;
	if (!config->sentinel_name)
		r->config.sentinel_name = REDIS_SENTINEL_NAME;
	cursors_init(r);
	sweeper_init(r);
	flush_init(r);
	r->started_ns = env_now(config->env);
	blocks_init(r);
	census_init(r);
	slowlog_init(r);
	throttle_init(r);
	garbage_start(r);
	expire_start(r);
	*out = r;
	return 0;
}

void redis_destroy(struct redis *r)
{
	struct cmd *cmd, *next_cmd;

	if (!r)
		return;
	xassert(cds_list_empty(&r->clients));
	quota_exit(&r->users);
	quota_exit(&r->admission.hosts);
	holds_free(r);
	env_timer_cancel(r->config.env, &r->garbage_timer);
	env_timer_cancel(r->config.env, &r->expire_timer);
	env_timer_cancel(r->config.env, &r->subs_timer);
	env_timer_cancel(r->config.env, &r->cursor_timer);
	works_free(r);
	throttle_exit(r);
	posts_free(r);
	index_clear(&r->subs);
	tracking_exit(r);
	remotes_free(r);
	census_exit(r);
	cache_exit(r);
	export_exit(r);
	slowlog_trim(r, 0);
	bucket_maps_free(r);
	sweeper_exit(r);
	flush_exit(r);
	scripts_free(r);
	free(r->push.data);
	batches_free(r);
	forwarding_exit(r);
	blocks_exit(r);
	admit_queue_exit(&r->read_queue);
	admit_queue_exit(&r->range_queue);
	admit_exit(&r->admit);
	buffers_exit(r);
	cds_list_for_each_entry_safe(cmd, next_cmd, &r->spare, node) {
		free(cmd->mem);
		free(cmd->reply.data);
		free(cmd);
	}
	explicit_bzero(r->config.password, sizeof(r->config.password));
	free(r);
}

size_t memory_used(const struct redis *r)
{
	size_t used = sizeof(*r) + r->held + r->multi_bytes;
	const struct work *w;

	cds_list_for_each_entry(w, &r->works, node)
		used += w->mem_used;
	return used;
}

const struct redis_counters *redis_counters(const struct redis *r)
{
	return &r->counters;
}

uint32_t peers_list(const struct redis *r, struct env_peer *out)
{
	return r->config.peers ? r->config.peers(r->config.peers_ctx, out) : 0;
}

uint32_t peers_send(struct redis *r, const struct wire_msg *type, const void *m)
{
	uint32_t n = peers_list(r, NULL), sent = 0;
	struct env_peer *peers = n ? calloc(n, sizeof(*peers)) : NULL;

	if (!peers)
		return 0;
	peers_list(r, peers);
	for (uint32_t i = 0; i < n; i++)
		sent += !ring_link_send(r->config.link, type, m, &peers[i], true);
	free(peers);
	return sent;
}
