// SPDX-License-Identifier: GPL-2.0-or-later
#include "../pubwork.h"

#include "../machine.h"
#include "../publog.h"

/* Who looks every 2 s, and has to read what it was not told of, is done in this time. */
#define SETTLE_NS (30 * ENV_SEC)

typedef unsigned long long ull;

/* What a message's number is, from all who know it. */
static void number_is(struct sim *s, uint64_t *number, uint64_t msg, uint64_t is)
{
	if (number[msg] && number[msg] != is)
		sim_fail(s, "topics", "message %llu has the numbers %llu and %llu", (ull)msg,
			 (ull)number[msg], (ull)is);
	number[msg] = is;
}

static void check_session(struct sim *s, const struct pubwork_session *session, uint64_t *number)
{
	const struct pubwork *w = s->pubwork;
	uint64_t last = 0;

	for (size_t i = 0; i < session->n; i++) {
		const struct pubwork_got *got = &session->got[i];

		if (got->msg >= w->msg_n || w->msg[got->msg].topic != got->topic ||
		    got->topic != session->topic || w->msg[got->msg].outcome == HISTORY_FAILED) {
			sim_fail(s, "topics", "n%02u gets %llu, which nobody published there",
				 session->machine, (ull)got->number);
			return;
		}
		if (got->number <= last)
			sim_fail(s, "topics", "n%02u gets %llu after %llu", session->machine,
				 (ull)got->number, (ull)last);
		last = got->number;
		number_is(s, number, got->msg, got->number);
	}
}

static bool has_got(const struct pubwork_session *session, uint64_t number)
{
	size_t lo = 0, hi = session->n;

	while (lo < hi) {
		size_t mid = lo + (hi - lo) / 2;

		if (session->got[mid].number < number)
			lo = mid + 1;
		else
			hi = mid;
	}
	return lo < session->n && session->got[lo].number == number;
}

/* A message that a session must have, and has not; NULL: none. */
static const struct pubwork_msg *missing(const struct sim *s, const struct pubwork_session *session)
{
	uint64_t last = session->n ? session->got[session->n - 1].number : 0;

	if (!session->begun_ns || session->lost)
		return NULL;
	for (size_t i = 0; i < s->pubwork->msg_n; i++) {
		const struct pubwork_msg *m = &s->pubwork->msg[i];

		if (m->topic != session->topic || m->outcome != HISTORY_OK ||
		    !pubwork_is_due(session, m))
			continue;
		if ((!session->ended_ns || m->number < last) && !has_got(session, m->number))
			return m;
	}
	return NULL;
}

/* What was published after another message had been has a greater number. */
static void check_order(struct sim *s, const uint64_t *number)
{
	const struct pubwork *w = s->pubwork;

	for (size_t i = 0; i < w->msg_n; i++) {
		for (size_t j = 0; j < w->msg_n; j++) {
			const struct pubwork_msg *a = &w->msg[i], *b = &w->msg[j];

			if (a->topic == b->topic && a->outcome == HISTORY_OK && number[j] &&
			    a->returned_ns < b->invoked_ns && number[i] >= number[j]) {
				sim_fail(s, "topics", "message %zu is before %zu, which was first",
					 j, i);
				return;
			}
		}
	}
}

static const struct pubwork_session *unsettled(const struct sim *s)
{
	const struct pubwork_session *session = s->pubwork->sessions;

	while (session && !missing(s, session))
		session = session->next;
	return session;
}

static void leave_all(struct sim *s)
{
	for (uint32_t i = 0; i < PUBWORK_CLIENTS; i++) {
		struct pubwork_client *c = &s->pubwork->client[i];

		c->calls++;
		if (!c->busy || !c->machine->node)
			continue;
		c->busy = false;
		machine_enter(c->machine);
		if (c->kind == PUBWORK_LISTENER)
			pubsub_leave(node_pubsub(c->machine->node), &c->sub);
		else if (c->kind == PUBWORK_READER)
			pubsub_read_stop(node_pubsub(c->machine->node), &c->read);
		else
			pubsub_publish_stop(node_pubsub(c->machine->node), &c->post);
		machine_leave(c->machine);
	}
}

void check_topics(struct sim *s)
{
	static uint64_t number[PUBWORK_MSGS_MAX];
	uint64_t until = s->now_ns + SETTLE_NS;
	const struct pubwork_session *session;

	if (!s->pubwork || s->failed)
		return;
	while (!s->failed && (session = unsettled(s)) && s->now_ns < until) {
		size_t before = session->n;

		sim_run_until(s, s->now_ns + 250 * ENV_MS);
		/* A slow reader may need longer for the backlog of an outage. */
		if (session->n > before)
			until = s->now_ns + SETTLE_NS;
	}
	session = s->failed ? NULL : unsettled(s);
	if (session)
		sim_fail(s, "topics", "n%02u has not got %llu of topic %u, published at %llu ms",
			 session->machine, (ull)missing(s, session)->number, session->topic,
			 (ull)(missing(s, session)->invoked_ns / ENV_MS));
	memset(number, 0, sizeof(number));
	for (size_t i = 0; i < s->pubwork->msg_n; i++) {
		if (s->pubwork->msg[i].outcome == HISTORY_OK)
			number[i] = s->pubwork->msg[i].number;
	}
	for (session = s->pubwork->sessions; session && !s->failed; session = session->next)
		check_session(s, session, number);
	check_order(s, number);
	leave_all(s);
}
