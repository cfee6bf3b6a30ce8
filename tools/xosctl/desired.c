// SPDX-License-Identifier: GPL-2.0-or-later
#include "desired.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
#include <uv.h>

#include <common/env/level.h>
#include <grid/desired/messages.h>

#include "admin/members.h"
#include "agent.h"
#include "cmd/acl.h"
#include "gridfile/record.h"
#include "retry.h"
#include "vip/site.h"

#define AWAIT_NS     (5 * 1000000000ULL)
#define POLL_US	     100000
/* xosd gives up a read of the store sooner. */
#define PROBE_MS     4000

static char local_machine[WIRE_DESIRED_HEAD_MACHINE_LEN_MAX + 1];
static bool was_fresh;

bool desired_was_fresh(void)
{
	return was_fresh;
}

const char *desired_local_machine(void)
{
	return local_machine;
}

/* With @optional, a refusal because of the user's role leaves *@out alone. */
static int read_state(bool need_fresh, bool optional, struct desired_state **out)
{
	struct desired_response r = { .len = 0 };
	struct buf b = agent_buffer();
	struct client *c;
	int status = agent_open(AGENT_XOSD, &c), err;

	if (status != EXIT_OK)
		return status;
	err = wire_desired_read_encode(&(struct wire_desired_read){ .seq = client_next_seq(c) }, &b) ?:
		      client_call(c, buf_bytes(&b), desired_response_add, &r);
	if (optional && (err == -EPERM || err == -EACCES)) {
		free(r.data);
		return EXIT_OK;
	}
	status = agent_verdict(c, err);
	err = status == EXIT_OK ? desired_state_decode(bytes_of(r.data, r.len), out) : 0;
	was_fresh = r.head.fresh;
	memcpy(local_machine, r.machine, sizeof(local_machine));
	free(r.data);
	if (err)
		return fail(EXIT_UNREACHABLE, "cannot decode the desired state from xosd: %s",
			    strerror(-err));
	if (status == EXIT_OK && !r.head.fresh && need_fresh)
		return fail(EXIT_REFUSED, "the store is unavailable; see \"xosctl status\"");
	if (status == EXIT_OK && !r.head.fresh)
		fputs("Warning: the store is unavailable, so this machine's copy of the desired "
		      "state is used; it may be out of date.\n",
		      stderr);
	return status;
}

int desired_read(struct desired_state **out)
{
	return read_state(false, false, out);
}

int desired_read_if_allowed(struct desired_state **out)
{
	return read_state(false, true, out);
}

int desired_read_fresh(struct desired_state **out)
{
	return agent_need_admin() ?: read_state(true, false, out);
}

int desired_check_store(void)
{
	struct desired_state *s = NULL;
	int status = read_state(true, false, &s);

	free(s);
	return status;
}

bool desired_store_is_down(void)
{
	const struct agent_probe before = agent_probe_begin(PROBE_MS);
	struct desired_state *s = NULL;
	int status = read_state(true, true, &s);

	agent_probe_end(before);
	free(s);
	return status != EXIT_OK;
}

int desired_read_latest(const struct desired_state **out)
{
	struct desired_state *s = NULL;
	int status = desired_read_fresh(&s);

	*out = s ? scratch_adopt(s) : NULL;
	return status;
}

int desired_write(const struct desired_change *changes, uint32_t n, uint64_t *version)
{
	return desired_try_write(changes, n, version, NULL, NULL);
}

static void expect_as_in(const struct desired_state *seen, struct desired_change *c)
{
	const struct desired_entry *e = desired_find(seen, c->kind, c->name);

	c->conditional = true;
	c->expected = e ? e->version : 0;
}

int desired_replace(const struct desired_state *seen, struct desired_change *changes, uint32_t n,
		    uint64_t *version)
{
	for (uint32_t i = 0; i < n; i++)
		expect_as_in(seen, &changes[i]);
	return desired_write(changes, n, version);
}

void update_replace(struct update *u, const struct desired_state *seen, struct desired_change c)
{
	expect_as_in(seen, &c);
	*SCRATCH_PUSH(u) = c;
}

static struct wire_desired_text wire_text(const struct desired_text *t)
{
	return (struct wire_desired_text){ .old = t->old, .has_old = t->exists, .new = t->new };
}

/* The notes about the rules belong to this attempt only. */
static int encode_update(const struct update *u, uint32_t seq, struct buf *out)
{
	const struct desired_text *rules = &u->texts[DESIRED_RULES];
	struct wire_desired_update m = {
		.seq = seq,
		.restored = u->restored,
		.rules = wire_text(rules),
		.has_rules = desired_text_changes(rules),
		.namespaces = wire_text(&u->texts[DESIRED_NAMESPACES]),
		.has_namespaces = desired_text_changes(&u->texts[DESIRED_NAMESPACES]),
	};
	const uint32_t notes = record_count();

	/* That release would skip the texts, and store the rest. */
	if ((m.has_rules || m.has_namespaces) && agent_level(AGENT_XOSD) < FEATURE_LEVEL_0_5)
		return fail(
			EXIT_REFUSED,
			"xosd runs an earlier release; restart it before you change permissions");
	if (m.has_rules && !u->unrecorded)
		acl_note_changes(rules->old, rules->new);
	m.author = record_author();
	m.has_author = m.author.len;
	record_keep(notes);
	if (desired_update_encode_as(m, u->v, u->n, out))
		return fail(EXIT_SYNTAX, "a name or a value is too long, or there are too many");
	return EXIT_OK;
}

static int write_update(const struct update *u, uint64_t *version, bool *lost, bool *timed_out)
{
	struct desired_response r = { .len = 0 };
	struct client *c;
	int err, status = sites_check_level(u->v, u->n) ?: agent_open(AGENT_XOSD, &c);
	struct buf b = agent_buffer();
	bool overtaken;

	status = status ?: encode_update(u, client_next_seq(c), &b);
	if (status != EXIT_OK)
		return status;
	err = client_call(c, buf_bytes(&b), desired_response_add, &r);
	overtaken = err == -EEXIST || err == -ECANCELED;
	if (overtaken && lost) {
		*lost = true;
	} else if ((overtaken && !u->final) || err == -ESTALE) {
		status = conflict(c->text);
	} else if (timed_out && err == -ETIMEDOUT) {
		*timed_out = true;
		agent_disconnect_all();
	} else {
		status = agent_verdict(c, err);
	}
	if (!err && *c->text)
		fprintf(stderr, "Warning: %s.\n", c->text);
	free(r.data);
	if (status == EXIT_OK && !overtaken)
		record_keep(0);
	if (version)
		*version = r.head.version;
	return status;
}

int desired_commit(const struct update *u, uint64_t *version)
{
	return write_update(u, version, nullptr, nullptr);
}

int desired_try_write(const struct desired_change *changes, uint32_t n, uint64_t *version,
		      bool *lost, bool *timed_out)
{
	const struct update u = { .v = (struct desired_change *)changes, .n = n };

	return write_update(&u, version, lost, timed_out);
}

/* With @warn, name what lacks @version. Return: whether it is worth waiting for this member. */
static bool member_lags(const struct grid_member *m, uint64_t version, bool warn)
{
	struct wire_roster_agent a;
	bool lags = false;
	size_t pos = 0;

	if (m->node.level || !m->has_detail || !m->detail.agents.n) {
		if (warn)
			fprintf(stderr, "Warning: %s %s.\n", m->machine,
				m->node.level ?
					"is unreachable; it applies the change when it reconnects" :
					"has not confirmed the change; check \"xosctl status\" there");
		/* Just after a failure, a walk of the ring can miss members that are running. */
		return m->node.level == 1;
	}
	while (wire_roster_agent_list_next(&m->detail.agents, &pos, &a)) {
		if (a.saved >= version)
			continue;
		lags |= !a.silent;
		if (warn)
			fprintf(stderr, "Warning: %.*s on %s %s.\n", (int)a.name.len, a.name.data,
				m->machine,
				a.silent ?
					"does not respond; it applies the change when it reconnects" :
					"has not confirmed the change; check \"xosctl status\" there");
	}
	return lags;
}

static bool member_has(const struct grid_member *m, uint64_t version)
{
	return !m->node.level && m->has_detail && m->detail.agents.n &&
	       !member_lags(m, version, false);
}

static int await(uint64_t version, bool warn, bool *everywhere)
{
	useconds_t pause_us = POLL_US / 32;
	uint64_t deadline = uv_hrtime() + AWAIT_NS;
	struct grid_members members;
	bool waiting;
	int status;

	do {
		waiting = false;
		status = members_get(&members);
		for (uint32_t i = 0; i < members.n; i++)
			waiting |= member_lags(&members.v[i], version, false);
		waiting = waiting && status == EXIT_OK && uv_hrtime() < deadline;
		*everywhere = status == EXIT_OK;
		for (uint32_t i = 0; i < members.n && !waiting; i++) {
			member_lags(&members.v[i], version, warn);
			*everywhere &= member_has(&members.v[i], version);
		}
		pause_us *= pause_us < POLL_US ? 2 : 1;
		members_free(&members);
	} while (waiting && !usleep(pause_us));
	return status;
}

bool desired_everywhere(uint64_t version)
{
	bool everywhere;

	return !await(version, false, &everywhere) && everywhere;
}

int desired_await(uint64_t version)
{
	bool everywhere;
	int status = await(version, true, &everywhere);

	if (status != EXIT_OK)
		fputs("Warning: the change is stored, but it is unknown which machines have applied it.\n",
		      stderr);
	return status;
}
