// SPDX-License-Identifier: GPL-2.0-or-later
#include "identity.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <common/base/hex.h>
#include <common/daemon/datadir.h>
#include <common/daemon/log.h>
#include <common/daemon/recovery.h>
#include <grid/settings/settings.h>
#include <common/secure/grid/grid.h>

static void audit(struct identity *x, struct control_client *client, const char *what,
		  const char *name)
{
	control_audit(env_uv_env(x->agent->env), client, what, bytes_str(name), true);
}

static int add_records(struct identity *x, struct control_client *client,
		       const struct wire_identity_update *m, struct wire_identity_status *status,
		       char *reason)
{
	struct records *records = secure_records(x->agent->secure);
	uint64_t refused = records->refused;
	char name[ID_TEXT_MAX];
	struct xos_id id;
	size_t pos = 0;

	while (wire_id_list_next(&m->revoke, &pos, &id)) {
		audit(x, client, "revoke", hex_format(id.b, XOS_ID_LEN, name));
		records_add(records, RECORD_REVOKED, &id);
	}
	if (m->has_invite) {
		audit(x, client, "make a join line", "");
		records_add(records, RECORD_INVITED, &m->invite);
	}
	/* A full or slow disk must not prevent a revocation. The client polls, and waits for the store. */
	status->save_error = (uint32_t)-secure_records_commit(x->agent->secure);
	status->has_save_error = status->save_error;
	snprintf(reason, SECURE_REASON_MAX, "the grid's table of trust records is full");
	return records->refused == refused ? 0 : -ENOSPC;
}

static int apply(struct identity *x, struct control_client *client,
		 const struct wire_identity_update *m, struct wire_identity_status *status,
		 char *reason)
{
	int err;

	if (m->reload)
		secure_reload(x->agent->secure);
	err = add_records(x, client, m, status, reason);
	if (m->reload || m->revoke.n || desired_fresh(x->agent->desired))
		mirror_flush(&x->mirror);
	return err;
}

/*
 * Of several nodes with this name, report one that runs rather than one that is down or retired, and
 * a revoked one only if there is no other.
 */
static void find_node(const struct identity *x, struct bytes machine,
		      struct wire_identity_status *s)
{
	const struct roster *roster = x->issuers.roster;
	enum presence best = PRESENCE_RETIRED;
	const struct xos_id *revoked = NULL;

	for (uint32_t i = 0; machine.len && i < roster->n; i++) {
		const struct ring_member *m = &roster->members[i]->ring;

		if (!bytes_eq(machine, bytes_str(m->machine)))
			continue;
		if (user_view_revoked(users_view(x->agent->users), &m->id)) {
			revoked = &m->id;
			continue;
		}
		s->several = s->has_node;
		s->has_node = true;
		if (roster->members[i]->state <= best) {
			best = roster->members[i]->state;
			s->node = m->id;
		}
	}
	if (!s->has_node && revoked) {
		s->has_node = true;
		s->node = *revoked;
	}
}

static void respond(struct identity *x, struct control_client *client,
		    const struct wire_identity_update *m)
{
	struct wire_identity_status s = { .seq = m->seq,
					  .address = env_uv_self(x->agent->env)->addr };
	const struct xosd_config *c = x->config;
	char reason[SECURE_REASON_MAX];
	int err = c->agent.insecure ? 0 : apply(x, client, m, &s, reason);
	struct buf b = control_room();

	if (err) {
		control_done(client, m->seq, err, "%s", reason);
		return;
	}
	if (!c->agent.insecure) {
		find_node(x, m->machine, &s);
		s.credentials = bytes_str(c->agent.credentials);
		s.shares = secure_shares_issuer(x->agent->secure);
		s.issuer = issuers_other(&x->issuers);
		s.has_issuer = s.issuer.port;
		s.stored = desired_current(x->agent->desired)->version;
		s.has_stored = mirror_complete(&x->mirror);
		s.has_redis = settings_address(x->agent->settings, &c->redis_tls_port, &s.redis);
		s.has_https =
			settings_address(x->agent->settings, &c->agent.http.tls_port, &s.https);
	}
	err = wire_identity_status_encode(&s, &b) ?: control_send(client, buf_bytes(&b));
	control_done(client, m->seq, err, NULL);
}

/* An update whose response waits until the issuer's sharing is durable. */
struct sharing {
	struct identity *x;
	struct control_client *client;
	struct wire_identity_update m;
};

static void sharing_saved(void *ctx, int err, const char *reason)
{
	struct sharing *s = ctx;

	if (err)
		control_done(s->client, s->m.seq, err, "%s", reason);
	else
		respond(s->x, s->client, &s->m);
	control_client_put(s->client);
	free(s);
}

static void update(struct identity *x, struct control_client *client,
		   const struct wire_identity_update *m)
{
	struct sharing *s;

	if (!m->has_share || x->config->agent.insecure) {
		respond(x, client, m);
		return;
	}
	if (m->revoke.n || m->has_invite || m->machine.len) {
		control_done(client, m->seq, -EINVAL, "change the sharing in a request of its own");
		return;
	}
	audit(x, client, m->share ? "share the issuer key" : "keep the issuer key", "");
	s = malloc(sizeof(*s));
	xassert(s);
	*s = (struct sharing){ x,
			       control_client_get(client),
			       { .seq = m->seq, .reload = m->reload } };
	secure_share_issuer(x->agent->secure, m->share, sharing_saved, s);
}

static void sign(struct identity *x, struct control_client *client,
		 const struct wire_identity_sign *m)
{
	const struct wire_peer_user_request request = { .name = m->name,
							.key = m->key,
							.days = m->days };
	struct bytes chain;

	if (x->config->agent.insecure) {
		control_done(client, m->seq, -ENOKEY, "an insecure grid has no certificates");
		return;
	}
	chain = secure_sign_user(x->agent->secure, &request);
	if (chain.len)
		CONTROL_SAY(client, m->seq, identity_signed, .chain = chain);
	control_done(client, m->seq, 0, NULL);
}

/* clang-format off */
#define REQUESTS(ROW, RAW)                                                                         \
	ROW(identity_update, ALLOW_ADMINS, 0, update)                                              \
	ROW(identity_sign, ALLOW_ADMINS, 0, sign)
/* clang-format on */

DISPATCH_ROWS(rows, REQUESTS);

static const struct dispatch_table table = { .agent = "xosd", .rows = rows, .ebadmsg = true };

void identity_request(void *ctx, struct control_client *client, uint16_t type, struct bytes msg,
		      int fd)
{
	struct identity *x = ctx;

	dispatch_request(dispatch_find(&table, type) ? &x->dispatcher : x->others, client, type,
			 msg, fd);
}

int identity_start(struct identity *x, struct agent *agent, const struct xosd_config *config,
		   struct requests *requests)
{
	char reason[DATADIR_REASON_MAX];

	x->agent = agent;
	x->config = config;
	x->others = &requests->dispatcher;
	dispatcher_init(&x->dispatcher, &table, agent->env, NULL, x);
	if (!config->agent.insecure) {
		issuers_start(&x->issuers, agent, requests->roster, !config->client);
		mirror_start(&x->mirror, agent, requests->hub, config->client);
		if (!config->client)
			retirements_start(&x->retirements, agent, requests->roster);
		if (datadir_write(config->agent.run_dir, XOSD_CREDENTIALS_HINT,
				  config->agent.credentials, reason))
			log_say(ENV_WARN, "%s", reason);
	}
	return access_init(&x->access, requests, agent->users);
}

/* Each revocation is inserted before these records, and moves them. */
static int revoke_recorded(struct agent *a, enum record_kind kind)
{
	const struct records *records = secure_records(a->secure);
	uint32_t n = records_first(records, kind + 1) - records_first(records, kind);
	int err = 0;

	for (uint32_t i = 0; i < n && !err; i++) {
		const struct xos_id id = records->v[records_first(records, kind) + i].id;

		err = recovery_revoke(a, &id);
	}
	return err;
}

int identity_revoke_others(struct agent *a, const struct roster *roster)
{
	const struct user_view view = { desired_current(a->desired), secure_records(a->secure) };
	int err = 0;

	/* Removed members too: one that is started again would otherwise be accepted. */
	for (uint32_t i = 0; i < roster->n; i++)
		err = err ?: recovery_revoke(a, &roster->members[i]->ring.id);
	client_node_for_each(c, view)
		err = err ?: recovery_revoke(a, &c.id);
	/* A machine gets its certificate and the issuer key before it is a member. */
	return err ?: revoke_recorded(a, RECORD_JOINED) ?: revoke_recorded(a, RECORD_HOLDER);
}

void identity_stop(struct identity *x)
{
	retirements_stop(&x->retirements);
	mirror_stop(&x->mirror);
	issuers_stop(&x->issuers);
	access_exit(&x->access);
}
