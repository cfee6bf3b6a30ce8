// SPDX-License-Identifier: GPL-2.0-or-later
/* The life of a tracked client, and of the node's change stream. */
#include <frontends/redis/push/tracking.h>

/* The stream stays open for this many ticks after the last tracked client. */
#define LINGER_TICKS 20

static void tick(void *ctx)
{
	struct redis *r = ctx;
	struct tracking *all = r->tracking;
	const struct tracker *t;

	all->idle_ticks++;
	cds_list_for_each_entry(t, &all->trackers, node) {
		if (t->flags)
			all->idle_ticks = 0;
	}
	if (all->idle_ticks > LINGER_TICKS)
		dht_changes_close(&all->changes);
	/* Keeps the permissions fresh that broadcasts are checked against. */
	if (!cds_list_empty(&all->bcast))
		acl_state(r->config.acl);
	redirects_tick(r);
	if (all->changes.state || !cds_list_empty(&all->trackers))
		env_timer_set(r->config.env, &all->tick, DHT_CHANGES_TICK_NS);
}

static void reports_lost(void *r)
{
	keys_lost(r, false);
}

static struct tracking *tracking_new(struct redis *r)
{
	struct tracking *all = calloc(1, sizeof(*all));

	if (all)
		all->table = key_table_new();
	if (!all || !all->table) {
		free(all);
		return NULL;
	}
	CDS_INIT_LIST_HEAD(&all->trackers);
	CDS_INIT_LIST_HEAD(&all->bcast);
	CDS_INIT_LIST_HEAD(&all->unsent);
	CDS_INIT_LIST_HEAD(&all->sources);
	all->changes = key_changes(r, key_reported, reports_lost);
	all->tick = (struct env_timer){ .fire = tick, .ctx = r };
	all->send = (struct env_timer){ .fire = invalidations_send, .ctx = r };
	all->start = (struct env_timer){ .fire = trackers_start, .ctx = r };
	return all;
}

void tracking_exit(struct redis *r)
{
	struct tracking *all = r->tracking;

	if (!all)
		return;
	dht_changes_close(&all->changes);
	env_timer_cancel(r->config.env, &all->tick);
	env_timer_cancel(r->config.env, &all->send);
	env_timer_cancel(r->config.env, &all->start);
	key_table_free(all->table);
	free(all);
	r->tracking = NULL;
}

struct tracker *tracker_get(struct redis_client *c)
{
	struct redis *r = c->r;
	struct tracker *t;

	if (!r->tracking)
		r->tracking = tracking_new(r);
	if (c->tracker || !r->tracking)
		return c->tracker;
	t = c->tracker = calloc(1, sizeof(*t));
	if (!t)
		return NULL;
	t->client = c;
	CDS_INIT_LIST_HEAD(&t->bcast);
	CDS_INIT_LIST_HEAD(&t->unsent);
	CDS_INIT_LIST_HEAD(&t->keys);
	cds_list_add_tail(&t->node, &r->tracking->trackers);
	if (!env_timer_armed(&r->tracking->tick))
		env_timer_set(r->config.env, &r->tracking->tick, DHT_CHANGES_TICK_NS);
	return t;
}

void tracking_stop(struct redis_client *c)
{
	struct tracker *t = c->tracker;

	if (!t)
		return;
	redirect_end(t);
	keys_forget(t);
	cds_list_del_init(&t->bcast);
	c->registered -= t->prefixes.len;
	free(t->prefixes.data);
	t->prefixes = (struct resp_reply){ 0 };
	t->prefixes_n = 0;
	t->flags = 0;
	t->caching = false;
}

void tracking_client_free(struct redis_client *c)
{
	struct tracker *t = c->tracker;

	if (!t)
		return;
	if (t->starting)
		t->starting->state = CMD_READY;
	tracking_stop(c);
	redirects_drop(t);
	cds_list_del(&t->unsent);
	cds_list_del(&t->node);
	free(t->names.data);
	free(t);
	c->tracker = NULL;
}

/*
 * A flush invalidates all caches when it starts, which spares the clients one message for each key.
 * It does so again when it replies, since it may delete the keys only later.
 */
static void flush_announce(struct redis_client *c, const struct cmd *cmd, bool ended)
{
	if (!cmd->ran || !(cmd->def->flags & CMD_WRITE) || cmd->def->first ||
	    strncmp(cmd->def->name, "flush", strlen("flush")) ||
	    !client_may(c, ACL_WRITE, bytes_str("")))
		return;
	keys_lost(c->r, !ended);
	peers_send(c->r, &wire_changes_flush_msg, &(struct wire_changes_flush){ .ended = ended });
}

void tracking_start(struct redis_client *c, struct cmd *cmd)
{
	struct tracker *t = c->tracker;

	flush_announce(c, cmd, false);
	if (!t || !t->flags || t->flags & TRACK_BCAST)
		return;
	cmd->tracked = t->flags & TRACK_OPTIN ? t->caching : !t->caching;
	if (cmd->def->exec != cmd_multi && strcmp(cmd->def->name, "client"))
		t->caching = false;
}

void tracking_replied(struct redis_client *c, const struct cmd *cmd)
{
	flush_announce(c, cmd, true);
	if (cmd->tracked && c->tracker->flags)
		keys_track(c->tracker, cmd);
}

bool tracking_recv(struct redis *r, const struct env_peer *from, const struct wire_header *h)
{
	struct wire_changes_flush flush;

	if (h->type != WIRE_CHANGES_FLUSH || wire_changes_flush_body_decode(h, &flush))
		return redirect_recv(r, from, h);
	keys_lost(r, !flush.ended);
	return true;
}
