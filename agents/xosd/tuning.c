// SPDX-License-Identifier: GPL-2.0-or-later
#include "tuning.h"

#include <stdio.h>

#include <common/base/escape.h>
#include <common/daemon/conf/units.h>
#include <grid/desired/desired.h>
#include <common/daemon/health.h>
#include <common/secure/server/update.h>
#include <common/env/fair.h>
#include <grid/users/entries.h>
#include <node/tune.h>
#include <overlay/ring/placement/placement.h>
#include <overlay/ring/stored.h>
#include <pubsub/reader.h>
#include <pubsub/retain.h>

#define POLL_NS	      ENV_SEC
#define POLL_FIRST_NS (100 * ENV_MS)
/* A change reaches the machines at different times. */
#define DIFFER_NS     (5 * ENV_SEC)
/* Characters of the name of a topic or a reader in a problem. */
#define TOPIC_SHOWN   80

void tuning_fill(const struct xosd_config *config, struct node_config *c)
{
	c->balance_min = (uint32_t)config->balance_items;
	c->balance_load = (uint32_t)config->balance_load;
	c->balance_off = !config->balance_items;
	c->move_rate = config->move_kib * 1024;
	c->repair_every_ns = config->repair_minutes * 60 * ENV_SEC;
	c->repair_rate = config->repair_kib * 1024;
	c->repair_off = !config->repair_kib;
	c->collect_ns = config->collect_seconds * ENV_SEC;
	c->fence_ns = config->fence_seconds * ENV_SEC;
	c->ids_share = config->idempotency_ids;
	c->collect_off = !config->collect_seconds;
}

/* A default gives way to a longer retention in another member's file. */
static uint64_t retention(const struct tuning *t, const uint64_t *field)
{
	const struct config_option *o =
		setting_at(xosd_options, (size_t)((const char *)field - (const char *)t->config));
	char name[SETTING_NAME_MAX], reason[CONFIG_REASON_MAX];
	uint64_t longest = *field, theirs;
	struct machine_report *m;
	struct report_line line;

	xassert(o->scope & CONFIG_SHARED);
	if (!settings_is_default(t->agent->settings, field))
		return longest;
	settings_name_of(t->agent->settings, field, name);
	cds_list_for_each_entry(m, &t->reports.machines, node) {
		if (m->overrides_shared && report_find(m->text, REPORT_OVERRIDE, name, &line) &&
		    !conf_number_parse(o, line.value, &theirs, reason) && theirs > longest)
			longest = theirs;
	}
	return longest;
}

static void topics_tune(const struct tuning *t, struct pubsub *p)
{
	const struct xosd_config *c = t->config;
	const struct pubsub_limits limits = {
		.backlog_bytes = c->topic_backlog_mib << 20,
		.total_bytes = c->topic_total_mib << 20,
		.user_bytes = c->topic_user_mib << 20,
		.maxmemory = c->maxmemory,
		.abandon_ns = c->topic_abandon_seconds * ENV_SEC,
	};

	pubsub_limits_set(p, &limits);
}

static void refusal_describe(const struct tuning *t, struct pubsub_refusal r, char *out,
			     size_t size)
{
	const char *user = "its main publisher";
	const double mib = 1 << 20;

	desired_for_each(e, desired_current(t->agent->desired), DESIRED_USER) {
		if (fair_user(e->name) == r.user)
			user = e->name;
	}
	if (r.setting)
		snprintf(out, size,
			 " (charged to %s: %.1f MiB used, %.1f MiB allowed by %s = %.0f)", user,
			 (double)r.used / mib, (double)r.allowed / mib, r.setting,
			 (double)r.value / mib);
	else
		snprintf(
			out, size,
			" (charged to %s: above topics.user-mib or topics.total-mib; another node reports the sizes)",
			user);
}

static void name_show(struct bytes name, char out[static TOPIC_SHOWN + 1])
{
	char text[4 * PUBSUB_TOPIC_MAX];
	struct buf b = buf_of(text, sizeof(text));

	if (escape_put(name, &b))
		b.len = 0;
	snprintf(out, TOPIC_SHOWN + 1, "%.*s", (int)b.len, text);
}

/* Describe the topic in @slot, with the remedy. @others names the further topics. */
static void topic_report(const struct tuning *t, const struct pubsub *p, enum pubsub_alert which,
			 uint32_t slot, const char *others)
{
	char topic[TOPIC_SHOWN + 1], name[TOPIC_SHOWN + 1], cause[HEALTH_TEXT_MAX / 2];
	struct bytes reader = pubsub_alert_reader(p, which, slot);
	bool group = reader_is_group(reader);
	const char *kind = group ? "consumer group" : "subscriber";
	const char *remove = group ? "ungroup" : "unsubscribe";
	const char *also = *others ? "; other topics with this problem: " : "";

	name_show(pubsub_alert(p, which, slot), topic);
	name_show(reader_name(reader), name);
	if (which == PUBSUB_ALERT_DEAD_LETTERS) {
		health_report(
			HEALTH_dead_letters, HEALTH_WARNING,
			"the consumer group %s has failed to process some messages; read them with \"xosctl topic fetch %s %s\", and acknowledge them%s%s",
			name, topic, name, also, others);
	} else if (which == PUBSUB_ALERT_ABANDONED) {
		health_report(
			HEALTH_group_abandoned, HEALTH_WARNING,
			"the topic %s keeps its messages for an abandoned %s; start that, or remove it with \"xosctl topic %s %s %s\"%s%s",
			topic, kind, remove, topic, name, also, others);
	} else if (which == PUBSUB_ALERT_LOSING) {
		health_report(
			HEALTH_reader_losing, HEALTH_WARNING,
			"the %s %s has lost messages, because its owner may not hold them; grant that user 'publish' on the topic or 'write' on group/TOPIC and run \"xosctl topic create %s %s %s\", or add 'lossy' to accept losses%s%s",
			kind, name, topic, group ? "group" : "subscriber", name, also, others);
	} else {
		refusal_describe(t, pubsub_refusal(p, slot), cause, sizeof(cause));
		health_report(
			HEALTH_topic_full, HEALTH_WARNING,
			"the topic %s refuses messages because its backlog is full%s; start its slowest %s, or remove that with \"xosctl topic %s %s %s\"%s%s",
			topic, cause, kind, remove, topic, name, also, others);
	}
}

/* Return: false if no topic has the problem. */
static bool alert_report(const struct tuning *t, const struct pubsub *p, enum pubsub_alert which)
{
	char others[HEALTH_TEXT_MAX / 2] = "", topic[TOPIC_SHOWN + 1];
	uint32_t first = PUBSUB_ALERT_TOPICS, n = 0;

	for (uint32_t i = 0; i < PUBSUB_ALERT_TOPICS; i++) {
		if (!pubsub_alert(p, which, i).len)
			continue;
		n++;
		name_show(pubsub_alert(p, which, i), topic);
		if (first > i && pubsub_alert_reader(p, which, i).len)
			first = i;
		else
			health_list_add(others, sizeof(others), topic);
	}
	if (n == PUBSUB_ALERT_TOPICS)
		health_list_add(others, sizeof(others), "and perhaps more");
	if (first < PUBSUB_ALERT_TOPICS)
		topic_report(t, p, which, first, others);
	return n;
}

static void topics_report(const struct tuning *t, const struct pubsub *p)
{
	static const struct {
		enum health_id problem;
		const char *recovery;
	} alerts[PUBSUB_ALERTS] = {
		[PUBSUB_ALERT_FULL] = { HEALTH_topic_full, "the topic accepts messages again" },
		[PUBSUB_ALERT_ABANDONED] = { HEALTH_group_abandoned,
					     "the abandoned group or subscriber is in use again, or was removed" },
		[PUBSUB_ALERT_DEAD_LETTERS] = { HEALTH_dead_letters,
						"the dead letters have been acknowledged" },
		[PUBSUB_ALERT_LOSING] = { HEALTH_reader_losing,
					  "the group or subscriber now holds its messages, is lossy, or was removed" },
	};

	for (enum pubsub_alert i = 0; i < PUBSUB_ALERTS; i++) {
		if (!alert_report(t, p, i))
			health_clear(alerts[i].problem, alerts[i].recovery);
	}
}

static void tune(struct tuning *t)
{
	const struct roster_config *own = &t->reports.roster->config;
	struct node_config c = *own->node_config;

	tuning_fill(t->config, &c);
	c.ids_ns = retention(t, &t->config->idempotency_minutes) * 60 * ENV_SEC;
	c.keep_messages = retention(t, &t->config->topic_messages);
	c.keep_bytes = retention(t, &t->config->topic_mib) << 20;
	c.keep_ns = retention(t, &t->config->topic_seconds) * ENV_SEC;
	placement_configure(node_ring(own->node), t->config->rebuild_seconds * ENV_SEC,
			    t->config->class_moves);
	t->reports.roster->rebuild_s = t->config->rebuild_seconds;
	topics_tune(t, node_pubsub(own->node));
	node_tune(own->node, &c, !t->informed || !desired_fresh(t->agent->desired));
}

static void report_difference(struct tuning *t, uint64_t now)
{
	struct report_line own, theirs;
	const struct machine_report *m = reports_difference(&t->reports, &own, &theirs);

	if (!m) {
		t->differ_ns = 0;
		health_clear(HEALTH_setting_differs, "the machines agree on their shared settings");
	} else if (!t->differ_ns) {
		t->differ_ns = now;
	} else if (now - t->differ_ns >= DIFFER_NS) {
		health_report(
			HEALTH_setting_differs, HEALTH_WARNING,
			"the setting %s differs: it is %s on %s and %s on %s, but must be the "
			"same on all machines; \"xosctl config show\" lists the files that set it",
			own.name, own.value, t->reports.own.machine, theirs.value, m->machine);
	}
}

static void poll_members(void *ctx)
{
	struct tuning *t = ctx;
	struct env *env = env_uv_env(t->agent->env);

	reports_poll(&t->reports);
	/* The roster has ranges once a walk of the ring has found the members. */
	t->informed |= t->reports.roster->ranges && desired_fresh(t->agent->desired) &&
		       reports_complete(&t->reports, t->reports.started_ns);
	tune(t);
	topics_report(t, node_pubsub(t->reports.roster->config.node));
	report_difference(t, env_now(env));
	env_timer_set_aligned(env, &t->timer, t->informed ? POLL_NS : POLL_FIRST_NS);
}

static void disk_polled(void *ctx, bool writable)
{
	const struct tuning *t = ctx;
	struct store_disk *disk = t->agent->disk;
	struct store_disk_usage usage = store_disk_usage(disk);

	ring_disk_set(node_ring(t->reports.roster->config.node),
		      &(struct ring_disk){ .capacity = usage.capacity,
					   .used = usage.used,
					   .full = store_disk_full(disk),
					   .stalled =
						   store_disk_blocked(disk) * DISK_WATCH_POLL_NS >=
						   DISK_WATCH_STALL_NS });
}

void tuning_init(struct tuning *t, struct agent *agent, const struct xosd_config *config,
		 struct roster *roster)
{
	t->agent = agent;
	t->config = config;
	t->timer = (struct env_timer){ .fire = poll_members, .ctx = t };
	reports_init(&t->reports, roster);
	agent->watch.polled = disk_polled;
	agent->watch.ctx = t;
	disk_polled(t, true);
	/* A node whose disk is full must be able to record that it has handed over its keys. */
	store_disk_exempt(agent->disk, bytes_str(RING_RECORD_KEY));
	tune(t);
}

void tuning_apply(struct tuning *t)
{
	secure_lifetimes_set(t->agent->secure, (uint32_t)t->config->certificate_days,
			     (uint32_t)t->config->renew_expired_days);
	/* The retention depends on this node's own report, which does not have the change yet. */
	env_timer_set(env_uv_env(t->agent->env), &t->timer, 0);
}

void tuning_exit(struct tuning *t)
{
	if (t->agent)
		env_timer_cancel(env_uv_env(t->agent->env), &t->timer);
	reports_exit(&t->reports);
}
