// SPDX-License-Identifier: GPL-2.0-or-later
#include "mirror.h"

#include <common/base/hex.h>
#include <grid/desired/kinds.h>

/* Every node polls, at a random time in this range, so that one writes and the others follow. */
#define POLL_MIN_NS	 (2 * ENV_SEC)
#define POLL_SPREAD_NS	 (4 * ENV_SEC)
#define CLIENT_NODE_SIZE 128

struct missing {
	uint32_t n;
	struct desired_change changes[DESIRED_CHANGES_MAX];
	char names[DESIRED_CHANGES_MAX][ID_TEXT_MAX];
};

static void collect_kind(struct missing *out, struct user_view v, enum record_kind of,
			 const char *kind)
{
	records_for_each(i, v.records, of) {
		const char *name;

		if (out->n == DESIRED_CHANGES_MAX)
			return;
		name = hex_format(v.records->v[i].id.b, XOS_ID_LEN, out->names[out->n]);
		if (!desired_find(v.state, kind, name))
			out->changes[out->n++] = (struct desired_change){ .kind = kind,
									  .name = name,
									  .conditional = true };
	}
}

static uint32_t collect(const struct mirror *m, struct missing *out)
{
	struct user_view v = users_view(m->agent->users);

	out->n = 0;
	collect_kind(out, v, RECORD_REVOKED, DESIRED_REVOKED);
	/* A grid that has no desired state yet gets none just for its issuers. */
	if (out->n || v.state->version)
		collect_kind(out, v, RECORD_HOLDER, DESIRED_ISSUER);
	return out->n;
}

bool mirror_complete(const struct mirror *m)
{
	struct missing missing;

	return !collect(m, &missing);
}

static void written(void *ctx, int err, struct bytes why)
{
	struct mirror *m = ctx;

	m->busy = false;
}

void mirror_flush(struct mirror *m)
{
	struct missing missing;

	if (!m->busy && collect(m, &missing))
		m->busy =
			!desired_update(m->agent->desired, &m->update, missing.changes, missing.n);
}

static void update_client_entry(struct mirror *m)
{
	struct agent *a = m->agent;
	const struct wire_identity_client_node self = {
		.machine = bytes_str(desired_machine(a->desired)),
		.address = env_uv_self(a->env)->addr,
	};
	uint8_t mem[CLIENT_NODE_SIZE];
	struct buf value = buf_of(mem, sizeof(mem));
	bool listed = m->client && !m->hub->retired;
	char name[ID_TEXT_MAX];
	struct desired_change change = { .kind = DESIRED_CLIENT_NODE,
					 .name = hex_format(a->id.b, XOS_ID_LEN, name),
					 .remove = !listed };
	const struct desired_entry *e =
		desired_find(desired_current(a->desired), change.kind, name);

	if (listed && wire_set_encode(&wire_identity_client_node_set, &self, &value))
		return;
	change.value = buf_bytes(&value);
	if (e ? !bytes_eq(e->value, change.value) : listed)
		m->busy = !desired_update(a->desired, &m->update, &change, 1);
}

static void poll_missing(void *ctx)
{
	struct mirror *m = ctx;
	struct env *env = env_uv_env(m->agent->env);

	if (desired_fresh(m->agent->desired)) {
		mirror_flush(m);
		if (!m->busy)
			update_client_entry(m);
	}
	env_timer_set(env, &m->timer, POLL_MIN_NS + env_random_below(env, POLL_SPREAD_NS));
}

void mirror_start(struct mirror *m, struct agent *agent, const struct desired_hub *hub, bool client)
{
	m->agent = agent;
	m->hub = hub;
	m->client = client;
	m->timer = (struct env_timer){ .fire = poll_missing, .ctx = m };
	m->update.done = written;
	m->update.ctx = m;
	env_timer_set(env_uv_env(agent->env), &m->timer, POLL_MIN_NS);
}

void mirror_stop(struct mirror *m)
{
	if (m->agent)
		env_timer_cancel(env_uv_env(m->agent->env), &m->timer);
	desired_update_cancel(&m->update);
}
