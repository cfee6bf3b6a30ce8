// SPDX-License-Identifier: GPL-2.0-or-later
#include "open_access.h"

#include <errno.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <common/env/level.h>
#include <grid/users/entries.h>
#include <kv/acl/migrate/open_default.h>
#include <overlay/ring/members/level.h>

constexpr uint64_t RETRY_NS = ENV_SEC / 2;
constexpr uint64_t STUCK_NS = 60 * ENV_SEC;

/* A member that was down may have missed the rise, and must not undo a later withdrawal. */
static bool is_due(const struct open_access *m)
{
	return level_of_grid(node_ring(m->node)) == FEATURE_LEVEL_0_4;
}

static void retry(struct open_access *m, uint64_t ns)
{
	free(m->texts);
	m->texts = nullptr;
	env_timer_set(m->env, &m->timer, ns);
}

static void calls_written(void *ctx, int err, struct bytes why)
{
	struct open_access *m = ctx;

	if (err)
		retry(m, RETRY_NS);
	else
		m->hub->migrating = false;
}

static void write_calls(struct open_access *m)
{
	const struct bytes any = bytes_str("");
	const struct wire_identity_user all = { .call = { .v = &any, .n = 1 } };
	struct desired_change c = { .kind = DESIRED_CALL,
				    .name = ACL_EVERYBODY,
				    .conditional = true };
	uint8_t memory[32];
	struct buf value = buf_of(memory, sizeof(memory));
	int err = wire_set_encode(&wire_identity_user_set, &all, &value);

	xassert(!err);
	if (desired_find(desired_current(m->hub->desired), c.kind, c.name)) {
		m->hub->migrating = false;
		return;
	}
	c.value = buf_bytes(&value);
	m->update = (struct desired_update){ .done = calls_written, .ctx = m };
	if (desired_update(m->hub->desired, &m->update, &c, 1))
		retry(m, RETRY_NS);
}

static void run_step(struct open_access *m, void (*done)(struct txn_run *run))
{
	m->step.key = bytes_of(ACL_KEY, ACL_KEY_LEN);
	m->run = (struct txn_run){
		.done = done, .ctx = m, .steps = &m->step, .steps_n = 1, .strict = true
	};
	if (txn_own_start(node_txns(m->node), &m->run))
		retry(m, RETRY_NS);
}

static void rules_written(struct txn_run *run)
{
	struct open_access *m = run->ctx;

	if (!run->status) {
		syskeys_written(m->hub->syskeys, SYSKEY_ACL, &run->version, m->step.value);
		env_log(m->env, ENV_WARN, ENV_SUB_MAIN,
			"audit: clients without rules keep all keys and topics, as permissions of "
			"@client; 'xosctl acl add @client none' withdraws them");
	}
	retry(m, run->status ? RETRY_NS : 0);
}

static void rules_read(struct txn_run *run)
{
	struct open_access *m = run->ctx;
	int status = run->status ?: m->step.status;
	struct bytes old = status ? bytes_str("") : m->step.result;
	struct acl_rules *rules = malloc(sizeof(*rules));
	struct buf text;
	int changed;

	m->texts = malloc(old.len + ACL_TEXT_MAX);
	if ((status && status != -ENOENT) || !rules || !m->texts || !is_due(m)) {
		free(rules);
		retry(m, RETRY_NS);
		return;
	}
	memcpy(m->texts, old.data, old.len);
	text = buf_of(m->texts + old.len, ACL_TEXT_MAX);
	changed = buf_append(&text, old.data, old.len) ?: acl_migrate_open_default(&text, rules);
	free(rules);
	if (changed < 0) {
		env_log(m->env, ENV_ERR, ENV_SUB_MAIN,
			"the upgrade cannot finish, because the access rules are invalid or too "
			"many; see 'xosctl acl show'");
		retry(m, STUCK_NS);
	} else if (changed) {
		m->step = (struct txn_step){ .kind = TXN_TEST_SET,
					     .absent = status,
					     .expect = bytes_of(m->texts, old.len),
					     .value = buf_bytes(&text) };
		run_step(m, rules_written);
	} else {
		free(m->texts);
		m->texts = nullptr;
		write_calls(m);
	}
}

static void attempt(void *ctx)
{
	struct open_access *m = ctx;

	if (level_of_grid(node_ring(m->node)) >= FEATURE_LEVEL_0_5) {
		m->hub->migrating = false;
	} else if (is_due(m)) {
		m->step = (struct txn_step){ .kind = TXN_READ };
		run_step(m, rules_read);
	} else {
		retry(m, RETRY_NS);
	}
}

void open_access_start(struct open_access *m, struct desired_hub *hub, struct node *node)
{
	*m = (struct open_access){ .hub = hub,
				   .node = node,
				   .env = desired_host(hub->desired)->env,
				   .timer = { .fire = attempt, .ctx = m } };
	hub->migrating = true;
	retry(m, RETRY_NS);
}

void open_access_stop(struct open_access *m)
{
	if (!m->hub)
		return;
	env_timer_cancel(m->env, &m->timer);
	txn_run_stop(node_txns(m->node), &m->run);
	desired_update_cancel(&m->update);
	free(m->texts);
}
