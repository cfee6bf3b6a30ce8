// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * recover ranges: give key ranges that have lost their majority new owners among the machines that
 * still run. Each round starts from the present arcs, so an interrupted command can be repeated.
 */
#include "recover.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include <common/base/escape.h>
#include <common/base/hex.h>
#include <overlay/ring/epochs.h>
#include <overlay/ring/quorum.h>

#include "admin/members.h"
#include "agent.h"
#include "confirm.h"
#include "identity/revoke.h"

#define ROUND_US    500000
/* Rounds without a new owner after which the command gives up. */
#define IDLE_ROUNDS 120

struct repair {
	struct grid_members members;
	struct machine_view view;
	struct ranges ranges;
	struct local_node local;
	struct id_list lost;
};

static void ranges_update(struct repair *r)
{
	r->view.members = r->members.v;
	r->view.n = r->members.n;
	r->ranges = (struct ranges){};
	view_ranges(&r->view, NULL, &r->ranges);
}

static bool lacks_majority(const struct repair *r, const struct range *range)
{
	return range->up < quorum_majority(r->view.replicas);
}

static bool any_lacks_majority(const struct repair *r)
{
	return r->ranges.n && lacks_majority(r, ranges_worst(&r->ranges));
}

static bool is_down(const struct grid_member *m)
{
	return m->node.level && !m->node.joining;
}

/* An interrupted repair has revoked the lost machines, but has not removed them. */
static bool is_begun(const struct repair *r)
{
	for (uint32_t i = 0; i < r->lost.n; i++) {
		if (!trust_revoked(&r->local.trust, &r->lost.v[i], CERT_SEQ_ALL))
			return false;
	}
	return r->lost.n;
}

static int check_repairable(const struct repair *r, bool partial)
{
	uint32_t classes = 0;

	view_for_each(m, &r->view)
		classes |= (uint32_t)!m->node.level << m->node.class;
	if (!any_lacks_majority(r) && is_begun(r))
		return EXIT_OK;
	if (!any_lacks_majority(r))
		return fail(
			EXIT_REFUSED,
			"a majority of every key's replicas responds, so nothing was changed; replace "
			"dead machines with \"xosctl node remove\", and see \"xosctl doctor\"");
	if (r->view.replicas < 3 ||
	    (uint32_t)__builtin_popcount(classes) < quorum_majority(r->view.replicas))
		return fail(
			EXIT_REFUSED,
			"this needs three or more replicas, and running machines in most replica "
			"classes; use \"xosctl recover\" instead");
	if (!ranges_worst(&r->ranges)->up && !partial)
		return fail(
			EXIT_REFUSED,
			"some keys have no replica left, so nothing was changed; add \"partial\" to "
			"continue without them, and then restore them from a backup");
	return EXIT_OK;
}

static int check_none_runs(const struct repair *r)
{
	view_for_each(m, &r->view) {
		const char *why = is_down(m) ? member_runs(m, &r->local) : NULL;

		if (why)
			return fail(EXIT_REFUSED,
				    "nothing was changed, because xosd runs on %s but is not in "
				    "contact: %s",
				    m->machine, why);
	}
	return EXIT_OK;
}

/* Sets @r->lost. */
static int survey(struct repair *r, bool partial)
{
	int status = survey_members(&r->members, &r->view.replicas);

	if (status != EXIT_OK)
		return status;
	ranges_update(r);
	r->lost.n = 0;
	view_for_each(m, &r->view) {
		if (is_down(m))
			status = status ?: id_list_add(&r->lost, &m->node.id);
	}
	return status ?: check_repairable(r, partial) ?: check_none_runs(r);
}

static void show_key(const struct ring_key *key)
{
	char text[4 * RING_KEY_MAX];
	struct buf b = buf_of(text, sizeof(text));

	escape_put(ring_key_bytes(key), &b);
	fprintf(stderr, "\"%.*s\"", (int)b.len, text);
}

static void show_range(const struct repair *r, const struct range *range)
{
	fputs("  keys from ", stderr);
	show_key(&range->keys.start);
	fputs(range->keys.open ? " on" : " up to ", stderr);
	if (!range->keys.open)
		show_key(&range->keys.end);
	fputs(range->up ?
		      ": acknowledged changes that reached only the lost machines; transactions may be partial\n" :
		      ": EVERYTHING\n",
	      stderr);
	view_for_each(m, &r->view) {
		struct ring_arc arc = view_arc(m), both;

		if (!m->node.level && ring_arc_cut(&arc, &range->keys, &both))
			survey_show_age(m);
	}
}

static void show_losses(const struct repair *r)
{
	fputs("These machines will be revoked and removed:", stderr);
	view_for_each(m, &r->view) {
		if (is_down(m))
			fprintf(stderr, " %s", m->machine);
	}
	fputs("\nWhat may be lost:\n", stderr);
	for (const struct range *range = r->ranges.v; range < r->ranges.v + r->ranges.n; range++) {
		if (lacks_majority(r, range))
			show_range(r, range);
	}
	if (r->ranges.truncated)
		fputs("  further ranges\n", stderr);
	fputs("  virtual nodes with most replicas on these machines; \"xosctl doctor\" names them\n",
	      stderr);
	survey_show_hung(&r->members);
}

/* Return: the running owner next to @gap, or NULL. @keys: what it needs of @gap to have @range. */
static const struct grid_member *neighbour(const struct repair *r, const struct ring_arc *gap,
					   const struct ring_arc *range, struct ring_arc *keys)
{
	if (!ring_arc_has(gap, ring_key_bytes(&range->start)) || !ring_arc_cut(gap, range, keys))
		return NULL;
	keys->class = gap->class;
	view_for_each(m, &r->view) {
		if (m->node.level || m->node.class != gap->class)
			continue;
		if (m->node.has_end && bytes_eq(m->node.end, ring_key_bytes(&gap->start))) {
			keys->start = gap->start;
			return m;
		}
		if (!gap->open && bytes_eq(m->node.start, ring_key_bytes(&gap->end))) {
			keys->open = false;
			keys->end = gap->end;
			return m;
		}
	}
	return NULL;
}

/* One more replica; with a majority, ordinary takeovers replace the others. */
static int request_owner(const struct repair *r, const struct range *range)
{
	for (uint32_t i = 0; i < r->ranges.gaps_n; i++) {
		struct ring_arc keys;
		const struct grid_member *m = neighbour(r, &r->ranges.gaps[i], &range->keys, &keys);

		if (m)
			return AGENT_REQUEST(AGENT_XOSD, ctl_ring_adopt, NULL, NULL,
					     .id = m->node.id, .addr = m->node.addr,
					     .class = keys.class,
					     .start = ring_key_bytes(&keys.start),
					     .end = ring_key_bytes(&keys.end),
					     .has_end = !keys.open);
	}
	return EXIT_OK;
}

static bool is_lost(const struct id_list *lost, const struct grid_member *m)
{
	for (uint32_t i = 0; i < lost->n; i++) {
		if (xos_id_eq(&lost->v[i], &m->node.id))
			return true;
	}
	return false;
}

/* The consent covers no further machine. Return: one that is down although it is not in @lost. */
static const struct grid_member *newly_down(const struct repair *r, const struct id_list *lost)
{
	view_for_each(m, &r->view) {
		if (is_down(m) && !is_lost(lost, m))
			return m;
	}
	return NULL;
}

/* A node that still copies its keys reports no lease. */
static const struct grid_member *not_serving(const struct repair *r)
{
	view_for_each(m, &r->view) {
		if (!m->node.level && m->node.no_lease)
			return m;
	}
	return NULL;
}

static int adopt_all(struct repair *r)
{
	const struct grid_member *waiting = NULL;
	uint64_t before = 0;

	for (unsigned int idle = 0; idle < IDLE_ROUNDS; idle++, usleep(ROUND_US)) {
		uint64_t progress = 0;
		int status;

		members_free(&r->members);
		status = members_get(&r->members);
		if (status != EXIT_OK)
			return status;
		ranges_update(r);
		waiting = newly_down(r, &r->lost);
		if (waiting)
			continue;
		waiting = not_serving(r);
		if (!waiting && !any_lacks_majority(r))
			return EXIT_OK;
		for (uint32_t i = 0; i < r->ranges.n && status == EXIT_OK; i++) {
			if (lacks_majority(r, &r->ranges.v[i]))
				status = request_owner(r, &r->ranges.v[i]);
		}
		if (status != EXIT_OK)
			return status;
		view_for_each(m, &r->view)
			progress += m->node.no_lease ? m->node.epoch + m->node.used : 0;
		idle = progress == before ? idle : 0;
		before = progress;
	}
	if (!any_lacks_majority(r))
		return fail(
			EXIT_TIMEOUT,
			"all keys have their new owners, but %s does not serve yet; see \"xosctl "
			"doctor\", and repeat the command",
			waiting->machine);
	return fail(EXIT_TIMEOUT,
		    "some keys have no new owner yet; check that all remaining machines run this "
		    "release (\"xosctl doctor\"), and repeat the command");
}

/* The lost machines must be excluded before any node takes their place. */
static int exclude(struct repair *r)
{
	const struct wire_identity_update m = { .revoke = { .v = r->lost.v, .n = r->lost.n } };
	int status = local_update(&r->local, m);

	for (int i = 0; i < IDLE_ROUNDS && status == EXIT_OK; i++) {
		if (r->local.status.save_error != EINPROGRESS)
			break;
		usleep(ROUND_US);
		status = local_update(&r->local, (struct wire_identity_update){});
	}
	if (status == EXIT_OK && r->local.status.has_save_error)
		return fail(
			EXIT_REFUSED,
			"xosd cannot save the revocations in %s: %s; correct that, and repeat the "
			"command",
			r->local.dir, strerror((int)r->local.status.save_error));
	return status;
}

static int remove_lost(const struct repair *r)
{
	char id[ID_TEXT_MAX];
	int status = EXIT_OK;

	view_for_each(m, &r->view) {
		hex_format(m->node.id.b, XOS_ID_LEN, id);
		if (status == EXIT_OK && is_lost(&r->lost, m))
			status = AGENT_REQUEST(AGENT_XOSD, ctl_node_remove, NULL, NULL,
					       .node = bytes_str(id));
	}
	return status;
}

static int repair(struct repair *r, bool partial)
{
	struct id_list confirmed;
	int status = local_open(&r->local);

	if (status == EXIT_OK && !*r->local.dir)
		return fail(
			EXIT_REFUSED,
			"an insecure grid cannot exclude the lost machines; see \"xosctl salvage\"");
	status = status ?: survey(r, partial);
	if (status != EXIT_OK)
		return status;
	show_losses(r);
	confirmed = r->lost;
	status = confirm_required(
		"These machines must be off, and stay off until their data is erased.");
	/* A machine may have returned or failed while the question was open. */
	status = status ?: survey(r, partial);
	if (status == EXIT_OK && newly_down(r, &confirmed))
		return fail(EXIT_REFUSED, "%s has failed meanwhile, so nothing was changed",
			    newly_down(r, &confirmed)->machine);
	return status ?: exclude(r) ?: adopt_all(r) ?: remove_lost(r) ?: revoke_await_stored();
}

int recover_ranges(struct args *args)
{
	bool partial = args_match(args, "partial");
	static struct repair r;
	int status;

	r = (struct repair){};
	status = args_end(args) ?: repair(&r, partial);
	members_free(&r.members);
	local_close(&r.local);
	if (status != EXIT_OK)
		return status;
	print_open_object(NULL);
	print_uint(
		PRINT_ANY, "removed",
		"All keys have a majority again, and %s machines were removed. Replace them with "
		"\"xosctl invite\".",
		r.lost.n);
	print_close_object();
	print_nl();
	return EXIT_OK;
}
