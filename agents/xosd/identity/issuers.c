// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Any holder may appoint another, without a quorum: the first machine can be lost before the
 * store has ever been available. Holders wait in the order of their identities, so that usually
 * only one acts. A retired machine deletes its key but stays on record as a holder, because a copy
 * cannot be proven deleted.
 */
#include "issuers.h"

#include <common/daemon/health.h>
#include <common/daemon/log.h>
#include <grid/desired/maintenance.h>
#include <grid/machines/command.h>
#include <grid/users/users.h>
#include <common/secure/grid/grid.h>

#define POLL_NS	   ENV_SEC
#define STAGGER_NS (3 * ENV_SEC)
/* A holder may be down for this long before it is reported, and before it is replaced. */
#define REPORT_NS  (5 * ENV_SEC)
#define REPLACE_NS (15 * ENV_SEC)

/**
 * struct survey - the holders as this node sees them
 * @issuers: owner
 * @records: the trust records
 * @recorded: holders that are neither revoked nor removed
 * @running: those of them that run
 * @retiring: those of these whose machines are being retired
 * @successor: a member that stays has reported on a stream that it has a key
 * @before: running ones whose identity is lower than this node's
 * @other: one of these that responded last time, except this node; port 0 if there is none
 * @seeds: addresses of other holders, the running ones first
 * @seeds_n: their number
 * @best: the best peer to appoint
 * @score: how good it is; 0 if there is none
 */
struct survey {
	struct issuers *issuers;
	struct records *records;
	uint32_t recorded;
	uint32_t running;
	uint32_t retiring;
	bool successor;
	uint32_t before;
	struct xos_addr other;
	struct xos_addr seeds[SECURE_SEEDS_MAX];
	uint32_t seeds_n;
	struct xos_id best;
	int score;
};

static void find_peer(void *ctx, const struct secure_peer *peer)
{
	struct secure_peer *wanted = ctx;

	if (xos_id_eq(&peer->id, &wanted->id))
		*wanted = *peer;
}

/* A stream shows whether the key has arrived, and exists before the roster lists a new node. */
static bool holder_runs(const struct issuers *i, const struct xos_id *id,
			const struct roster_member *m)
{
	struct secure_peer peer = { .id = *id, .issuer = m };

	if (xos_id_eq(id, &i->agent->id))
		return secure_is_issuer(i->agent->secure);
	secure_peers_visit(i->agent->secure, find_peer, &peer);
	return peer.issuer && (!m || m->state < PRESENCE_DOWN);
}

static bool is_retiring(const struct issuers *i, const struct roster_member *m)
{
	return m && machine_retiring(desired_current(i->agent->desired), m->ring.machine);
}

static void count_holders(struct survey *v, bool running)
{
	struct issuers *i = v->issuers;

	records_for_each(at, v->records, RECORD_HOLDER) {
		const struct xos_id *id = &v->records->v[at].id;
		const struct roster_member *m = roster_find(i->roster, id);
		int order = xos_id_cmp(id, &i->agent->id);

		if (records_has(v->records, RECORD_REVOKED, id) ||
		    (m && m->state == PRESENCE_RETIRED) || holder_runs(i, id, m) != running)
			continue;
		v->recorded++;
		v->running += running;
		v->retiring += running && is_retiring(i, m);
		v->before += running && order < 0;
		if (m && order && v->seeds_n < SECURE_SEEDS_MAX)
			v->seeds[v->seeds_n++] = m->ring.addr;
		if (m && order && running && m->state < PRESENCE_SUSPECT)
			v->other = m->ring.addr;
	}
}

/* A node whose certificate has expired sees all others as down, and must try each of them. */
static void survey_holders(struct survey *v)
{
	struct agent *a = v->issuers->agent;

	count_holders(v, true);
	count_holders(v, false);
	for (uint32_t k = 0; k < a->renewal.seeds_n && v->seeds_n < SECURE_SEEDS_MAX; k++)
		v->seeds[v->seeds_n++] = a->renewal.seeds[k];
	if (v->other.port)
		secure_set_seeds(a->secure, &v->other, 1);
	else
		secure_set_seeds(a->secure, v->seeds, v->seeds_n);
}

struct xos_addr issuers_other(struct issuers *i)
{
	struct survey v = { .issuers = i, .records = secure_records(i->agent->secure) };

	count_holders(&v, true);
	return v.other;
}

static bool rack_has_holder(const struct survey *v, const char *rack)
{
	records_for_each(at, v->records, RECORD_HOLDER) {
		const struct roster_member *m =
			roster_find(v->issuers->roster, &v->records->v[at].id);

		if (m && m->state < PRESENCE_DOWN && !strcmp(m->ring.rack, rack))
			return true;
	}
	return false;
}

static void rate_peer(void *ctx, const struct secure_peer *peer)
{
	struct survey *v = ctx;
	const struct roster_member *m = roster_find(v->issuers->roster, &peer->id);
	int score = !m ? 1 : rack_has_holder(v, m->ring.rack) ? 2 : 3;

	if (!peer->accepts || records_has(v->records, RECORD_HOLDER, &peer->id) ||
	    (m && m->state >= PRESENCE_SUSPECT) || is_retiring(v->issuers, m))
		return;
	if (score > v->score || (score == v->score && xos_id_cmp(&peer->id, &v->best) < 0)) {
		v->best = peer->id;
		v->score = score;
	}
}

static void appoint(struct survey *v, uint32_t wanted, uint64_t now)
{
	struct issuers *i = v->issuers;
	struct secure *secure = i->agent->secure;

	if (secure_shares_issuer(secure) && (v->recorded - v->retiring < wanted ||
					     (i->short_ns && now - i->short_ns >= REPLACE_NS)))
		secure_peers_visit(secure, rate_peer, v);
	i->able_ns = v->score ? i->able_ns ?: now : 0;
	if (!v->score || now - i->able_ns < v->before * STAGGER_NS)
		return;
	records_add(v->records, RECORD_HOLDER, &v->best);
	secure_records_changed(secure);
	i->able_ns = 0;
	i->short_ns = 0;
}

/* Only a holder that may copy the key expects more holders than there have been. */
static uint32_t holders_expected(const struct survey *v, uint32_t wanted)
{
	const struct roster *roster = v->issuers->roster;
	uint32_t possible = v->recorded;

	if (secure_shares_issuer(v->issuers->agent->secure))
		possible = roster->n - roster_count(roster, PRESENCE_RETIRED);
	else if (!possible)
		possible = records_first(v->records, RECORD_HOLDER) <
			   records_first(v->records, RECORD_HOLDER + 1);
	return possible < wanted ? possible : wanted;
}

/* After appoint(). A holder that is down does not delay a retirement for ever. */
static const char *handover_obstacle(const struct survey *v, uint32_t wanted, uint64_t now)
{
	struct issuers *i = v->issuers;
	uint32_t staying = v->running - v->retiring;

	if (!secure_is_issuer(i->agent->secure) || staying >= wanted)
		return NULL;
	if (v->score || (v->running < v->recorded && now < i->appointed_ns + REPLACE_NS))
		return "the issuer key is being copied";
	return staying ? NULL : "no other machine has an issuer key (see 'xosctl issuer share')";
}

static bool is_marked(const struct agent *a)
{
	return retirement_names(desired_find(desired_current(a->desired), DESIRED_RETIRE,
					     desired_machine(a->desired)),
				&a->id);
}

static void find_successor(void *ctx, const struct secure_peer *peer)
{
	struct survey *v = ctx;
	const struct roster_member *m = roster_find(v->issuers->roster, &peer->id);

	v->successor |= peer->issuer && m && m->state == PRESENCE_UP && !is_retiring(v->issuers, m);
}

static void key_dropped(void *ctx, int err, const char *reason)
{
	struct issuers *i = ctx;

	i->dropping = false;
	if (err)
		log_say(ENV_WARN, "cannot delete the issuer key: %s; erase this machine's disk",
			reason);
	else
		log_say(ENV_INFO, "audit: deleted the issuer key of this retired machine");
}

/* A key that is not shared has no copy, so it stays. */
static void drop_key(struct survey *v)
{
	struct issuers *i = v->issuers;

	if (i->dropped || !secure_shares_issuer(i->agent->secure) || !is_marked(i->agent))
		return;
	secure_peers_visit(i->agent->secure, find_successor, v);
	if (!v->successor || !desired_fresh(i->agent->desired))
		return;
	i->dropped = i->dropping = true;
	secure_drop_issuer(i->agent->secure, key_dropped, i);
}

static bool handover_busy(void *ctx, char why[DESIRED_BUSY_MAX])
{
	const struct issuers *i = ctx;
	bool unchecked = !i->left && node_has_left(i->roster->config.node);

	snprintf(why, DESIRED_BUSY_MAX, "%s", i->obstacle ?: "the issuer key is being deleted");
	return (i->obstacle || unchecked || i->dropping) && desired_retiring(i->agent->desired);
}

static void poll_issuers(void *ctx)
{
	struct issuers *i = ctx;
	struct survey v = { .issuers = i, .records = secure_records(i->agent->secure) };
	uint32_t expected, wanted = issuers_wanted(desired_current(i->agent->desired));
	struct env *env = env_uv_env(i->agent->env);
	uint64_t now = env_now(env);

	env_timer_set(env, &i->timer, POLL_NS);
	survey_holders(&v);
	expected = holders_expected(&v, wanted);
	i->short_ns = v.running < expected ? i->short_ns ?: now : 0;
	if (!i->short_ns)
		health_clear(HEALTH_issuers, "enough machines hold an issuer key");
	else if (now - i->short_ns >= REPORT_NS)
		health_report(
			HEALTH_issuers, HEALTH_WARNING,
			"an issuer key is on %u running machines instead of %u; without one, no "
			"machine can join and no certificate is renewed. %s",
			v.running, expected,
			v.running ? "Start, upgrade or add machines; see 'xosctl issuer show'" :
				    "Start a machine that 'xosctl issuer show' lists, or run "
				    "'xosctl vo issue issuer' with the authority");
	appoint(&v, wanted, now);
	if (v.score)
		i->appointed_ns = now;
	i->obstacle = desired_retiring(i->agent->desired) ? handover_obstacle(&v, wanted, now) :
							    "the issuer key is not checked yet";
	i->left = node_has_left(i->roster->config.node);
	if (i->left && !i->obstacle)
		drop_key(&v);
}

void issuers_start(struct issuers *i, struct agent *agent, const struct roster *roster,
		   bool accepts)
{
	*i = (struct issuers){ .agent = agent,
			       .roster = roster,
			       .watch = { .busy = handover_busy, .ctx = i },
			       .timer = { .fire = poll_issuers, .ctx = i } };
	secure_hold_issuer(agent->secure,
			   &(struct secure_holding){ accepts && !is_marked(agent), &i->timer });
	desired_watch(agent->desired, &i->watch);
	poll_issuers(i);
}

void issuers_stop(struct issuers *i)
{
	desired_unwatch(&i->watch);
	if (i->agent)
		env_timer_cancel(env_uv_env(i->agent->env), &i->timer);
}
