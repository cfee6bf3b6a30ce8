// SPDX-License-Identifier: GPL-2.0-or-later
/* The rules as one agent knows them. */
#include <kv/acl/acl_priv.h>

#include <errno.h>

#include <common/env/level.h>
#include <kv/acl/expire.h>
#include <kv/api/outage.h>

size_t acl_arena_size(void)
{
	return sizeof(struct acl) + 2 * sizeof(struct acl_rules) + 3 * 64;
}

static void pause_over(void *ctx)
{
	((struct acl *)ctx)->pausing = false;
}

struct acl *acl_init(struct arena *arena, const struct acl_config *config)
{
	struct acl *a = arena_alloc(arena, sizeof(*a));

	a->now = arena_alloc(arena, sizeof(*a->now));
	a->fresh = arena_alloc(arena, sizeof(*a->fresh));
	a->config = *config;
	a->timer = (struct env_timer){ .fire = pause_over, .ctx = a };
	return a;
}

void acl_deleted_set(struct acl *a, bool (*deleted)(void *ctx, const char *who), void *ctx)
{
	a->deleted = deleted;
	a->deleted_ctx = ctx;
}

void acl_stop(struct acl *a)
{
	if (a->reading)
		dht_op_stop(a->config.dht, &a->op);
	a->reading = false;
	env_timer_cancel(a->config.env, &a->timer);
}

static void read_failed(struct acl *a)
{
	a->failed = true;
	a->counters.failed++;
	a->pausing = true;
	env_timer_set(a->config.env, &a->timer, ACL_RETRY_NS);
}

static void rules_confirm(struct acl *a)
{
	a->known = true;
	a->failed = false;
	a->read_ns = env_now(a->config.env);
	if (!a->op.copied)
		a->stale_ns = a->read_ns + ACL_STALE_NS;
}

static void take_rules(struct acl *a, struct bytes text)
{
	struct acl_rules *rules = a->fresh;
	uint32_t line;

	if (acl_parse(rules, text, &line)) {
		a->counters.bad++;
		env_log(a->config.env, ENV_ERR, ENV_SUB_DHT,
			"permissions: line %u is invalid; the previous rules stay in force", line);
		read_failed(a);
		return;
	}
	a->fresh = a->now;
	a->now = rules;
	a->version = a->op.version;
	rules_confirm(a);
}

static void read_start(struct acl *a, bool whole);

static void read_done(struct dht_op *op)
{
	struct acl *a = op->ctx;

	a->reading = false;
	if (!op->status && a->known && !dht_version_cmp(&op->version, &a->version))
		rules_confirm(a);
	else if (!op->status && op->value.len < op->len)
		read_start(a, true);
	else if (!op->status)
		take_rules(a, op->value);
	else if (op->status == -ENOENT)
		take_rules(a, bytes_of(NULL, 0));
	else
		read_failed(a);
	if (!a->reading)
		a->config.ready(a->config.ctx);
}

/* Long rules are read @whole only after their version has changed. */
static void read_start(struct acl *a, bool whole)
{
	a->op = (struct dht_op){
		.done = read_done, .ctx = a, .kind = DHT_GET, .key = bytes_of(ACL_KEY, ACL_KEY_LEN)
	};
	/* The clients that wait for the rules must not keep them from being read. */
	a->op.own = true;
	a->op.fallback = true;
	a->op.brief = !whole;
	/* A refresh ends before the cached rules get old, so that no client waits for it. */
	if (a->known)
		a->op.timeout_ns = ACL_OLD_NS - ACL_FRESH_NS;
	a->counters.reads++;
	if (dht_op_start(a->config.dht, &a->op))
		read_failed(a);
	else
		a->reading = true;
}

enum acl_state acl_state(struct acl *a)
{
	uint64_t now = env_now(a->config.env), age_ns = now - a->read_ns;

	if ((!a->known || age_ns >= ACL_FRESH_NS) && !a->reading && !a->pausing)
		read_start(a, false);
	/* After a pause of everybody the rules are read first, when they can be. */
	if (a->known && (age_ns < ACL_OLD_NS || (a->failed && now < a->stale_ns)))
		return ACL_READY;
	return a->reading ? ACL_WAIT : ACL_FAILED;
}

void acl_expire(struct acl *a)
{
	uint64_t now = env_now(a->config.env);

	if (now - a->read_ns < ACL_OLD_NS)
		a->read_ns = now - ACL_OLD_NS;
	if (!a->reading)
		return;
	dht_op_stop(a->config.dht, &a->op);
	a->reading = false;
	read_start(a, false);
	if (!a->reading)
		a->config.ready(a->config.ctx);
}

void acl_confirm(struct acl *a, const struct dht_version *version)
{
	if (a->known && !dht_version_cmp(version, &a->version))
		a->stale_ns = env_now(a->config.env) + ACL_STALE_NS;
}

void acl_outdate(struct acl *a)
{
	dht_fallback_changed(a->config.dht, bytes_of(ACL_KEY, ACL_KEY_LEN));
	acl_expire(a);
}

uint64_t acl_version(const struct acl *a)
{
	return a->version.counter ^ a->version.writer;
}

/* A certificate that the authority has issued for the name may still be valid. */
static bool locked_out(const struct acl *a, const char *who)
{
	return a->deleted && !acl_rules_restrict(a->now, bytes_str(who)) &&
	       a->deleted(a->deleted_ctx, who);
}

bool acl_lacks_rules(const struct acl *a, const char *who)
{
	return !acl_rules_restrict(a->now, bytes_str(who)) &&
	       !acl_rules_restrict(a->now, bytes_str(ACL_EVERYBODY));
}

/* A grid of 0.4.0 keeps its level until migrate/open_default.h has turned this into rules. */
static bool unrestricted(const struct acl *a, const char *who)
{
	return (a->config.insecure || a->config.env->feature_level == FEATURE_LEVEL_0_4) &&
	       *who != '@' && acl_lacks_rules(a, who);
}

bool acl_allows(const struct acl *a, const char *who, enum acl_right right, struct bytes key)
{
	return (acl_rules_allow(a->now, who, right, key) || unrestricted(a, who)) &&
	       !locked_out(a, who);
}

bool acl_read_only(const struct acl *a, const char *who)
{
	return (acl_rules_read_only(a->now, who) && !unrestricted(a, who)) || locked_out(a, who);
}

bool acl_allows_range(const struct acl *a, const char *who, struct bytes from, struct bytes to)
{
	return (acl_rules_allow_range(a->now, who, from, to) || unrestricted(a, who)) &&
	       !locked_out(a, who);
}

const struct acl_rule *acl_quota(const struct acl *a, const char *who, struct bytes key,
				 uint32_t *at)
{
	return acl_rules_quota(a->now, who, key, at);
}

const struct acl_counters *acl_counters(const struct acl *a)
{
	return &a->counters;
}
