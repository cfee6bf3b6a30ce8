// SPDX-License-Identifier: GPL-2.0-or-later
#include "pubwork.h"

#include <errno.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <pubsub/pubsub_priv.h>

#include "chance.h"
#include "machine.h"
#include "sharework.h"
#include "publog.h"

#define PERCENT	  (CHANCE_CERTAIN / 100)
#define STAY_NS	  (60 * ENV_SEC)
#define RETRY_NS  (500 * ENV_MS)
#define WAIT_NS	  ENV_SEC
/* Larger grids have no such clients: a run must not take minutes. */
#define NODES_MAX 20

static struct bytes topic_name(uint32_t topic)
{
	static const char *const names[PUBWORK_TOPICS] = { "a", "ab", "b" };

	return bytes_str(names[topic]);
}

static uint32_t topic_of(struct bytes name)
{
	for (uint32_t i = 0; i < PUBWORK_TOPICS; i++) {
		if (bytes_eq(topic_name(i), name))
			return i;
	}
	return PUBWORK_TOPICS;
}

static struct machine *pick(struct sim *s, struct rng *rng)
{
	struct machine *m = &s->machines[rng_below(rng, s->plan.nodes)];

	return m->node && m->paused_until_ns <= s->now_ns && machine_has_joined(m) ? m : NULL;
}

static void got_add(struct pubwork_client *c, const struct pubsub_message *m)
{
	struct pubwork_session *session = c->session;
	uint32_t topic = topic_of(m->topic);
	struct pubwork_got *got;

	if (session->n == session->cap) {
		session->cap = session->cap ? session->cap * 2 : 64;
		session->got = realloc(session->got, session->cap * sizeof(*session->got));
		xassert(session->got);
	}
	got = &session->got[session->n++];
	*got = (struct pubwork_got){ .topic = topic, .number = m->number, .msg = SIZE_MAX };
	if (m->data.len == 8)
		got->msg = be64_load(m->data.data);
	if (got->msg < PUBWORK_MSGS_MAX)
		c->sim->pubwork->msg[got->msg].time_us = m->time_us;
}

static struct pubwork_session *session_new(struct pubwork *w, struct machine *m, uint32_t topic)
{
	struct pubwork_session *session = calloc(1, sizeof(*session));

	xassert(session);
	session->machine = m->index;
	session->topic = topic;
	session->next = w->sessions;
	w->sessions = session;
	return session;
}

bool pubwork_is_tight(const struct sim *s)
{
	return !s->plan.steady && s->plan.seed % 7 < 3;
}

void pubwork_limit(struct machine *m)
{
	const struct pubsub_config retention = { .keep = 2,
						 .keep_bytes = PUBSUB_KEEP_BYTES,
						 .keep_ns = PUBSUB_KEEP_NS };
	const struct pubsub_limits limits = { .backlog_bytes = 6 * STORED_COST,
					      .total_bytes = m->sim->plan.seed % 7 ? 0 : 4096 };

	if (!pubwork_is_tight(m->sim))
		return;
	pubsub_retention_set(node_pubsub(m->node), &retention, false);
	pubsub_limits_set(node_pubsub(m->node), &limits);
}

/* --- publishers --------------------------------------------------------------------------- */

static void publisher_work(void *ctx, uint64_t arg);

static void publisher_think(struct pubwork_client *c)
{
	sim_after(c->sim, chance_exp(&c->rng, c->think_ns) + 1, publisher_work, c, c->calls);
}

/* A publication may be forwarded, so any node may set its time. */
static uint64_t earliest_time(const struct sim *s)
{
	uint64_t us = UINT64_MAX;

	for (const struct machine *m = s->machines; m < s->machines + s->plan.nodes; m++) {
		if (m->node)
			us = min_u64(us, txn_now(node_txns(m->node)));
	}
	return us;
}

static void publisher_end(struct pubwork_client *c, int status)
{
	struct pubwork_msg *m = &c->sim->pubwork->msg[c->msg];

	c->busy = false;
	c->calls++;
	m->returned_ns = c->sim->now_ns;
	m->number = c->post.number;
	m->outcome = HISTORY_UNKNOWN;
	if (!status)
		m->outcome = HISTORY_OK;
	else if (status == -EAGAIN || status == -EHOSTUNREACH || status == -ENOBUFS ||
		 status == -ECANCELED || status == -ETIME || status == PUBSUB_FULL)
		m->outcome = HISTORY_FAILED;
	sim_fold(c->sim, m->outcome * 31 + m->number);
	publisher_think(c);
}

static void published(struct pubsub_post *post)
{
	struct pubwork_client *c = post->ctx;
	struct pubwork_msg *m = &c->sim->pubwork->msg[c->msg];

	m->earliest_us = min_u64(m->earliest_us, earliest_time(c->sim));
	publisher_end(c, post->status);
}

static void publisher_work(void *ctx, uint64_t calls)
{
	struct pubwork_client *c = ctx;
	struct pubwork *w = c->sim->pubwork;
	struct pubwork_msg *m;
	int err;

	if (c->busy || calls != c->calls || !c->sim->working || w->msg_n == PUBWORK_MSGS_MAX)
		return;
	c->machine = pick(c->sim, &c->rng);
	if (!c->machine) {
		publisher_think(c);
		return;
	}
	c->msg = w->msg_n++;
	m = &w->msg[c->msg];
	*m = (struct pubwork_msg){ .topic = (uint32_t)rng_below(&c->rng, PUBWORK_TOPICS),
				   .outcome = HISTORY_PENDING,
				   .earliest_us = earliest_time(c->sim),
				   .invoked_ns = c->sim->now_ns };
	be64_store(c->data, c->msg);
	c->post = (struct pubsub_post){ .done = published,
					.ctx = c,
					.topic = topic_name(m->topic),
					.data = bytes_of(c->data, 8) };
	c->busy = true;
	machine_enter(c->machine);
	sharework_contend(c->machine, FORWARD_PUBLISH, c->post.topic);
	err = pubsub_publish(node_pubsub(c->machine->node), &c->post);
	machine_leave(c->machine);
	if (err && c->busy)
		publisher_end(c, err);
}

/* --- listeners ----------------------------------------------------------------------------- */

static void listener_work(void *ctx, uint64_t arg);

static void listener_end(struct pubwork_client *c, uint64_t pause_ns)
{
	c->busy = false;
	c->calls++;
	if (c->session && c->session->begun_ns)
		c->session->ended_ns = c->sim->now_ns;
	c->session = NULL;
	sim_after(c->sim, pause_ns, listener_work, c, c->calls);
}

static void listener_ready(struct pubsub_sub *sub, int status)
{
	struct pubwork_client *c = sub->ctx;

	sim_fold(c->sim, (uint32_t)status);
	if (sub->pattern)
		c->session->begun_us = txn_now(node_txns(c->machine->node));
	if (status)
		listener_end(c, RETRY_NS);
	else
		c->session->begun_ns = c->sim->now_ns;
}

static void listener_message(struct pubsub_sub *sub, const struct pubsub_message *m)
{
	struct pubwork_client *c = sub->ctx;

	sim_fold(c->sim, m->number);
	got_add(c, m);
}

static void listener_lost(struct pubsub_sub *sub)
{
	((struct pubwork_client *)sub->ctx)->session->lost = true;
}

static void listener_leave(void *ctx, uint64_t calls)
{
	struct pubwork_client *c = ctx;

	if (!c->busy || calls != c->calls || !c->sim->working)
		return;
	if (!machine_ready(c->sim, c->machine->index, listener_leave, c, calls))
		return;
	machine_enter(c->machine);
	pubsub_leave(node_pubsub(c->machine->node), &c->sub);
	machine_leave(c->machine);
	if (c->busy)
		listener_end(c, RETRY_NS);
}

static void listener_work(void *ctx, uint64_t calls)
{
	struct pubwork_client *c = ctx;
	/* In these runs all listen to one topic, whose list has space for one node. */
	bool relays = c->sim->plan.seed % 5 == 3;
	uint32_t topic = relays ? 0 : (uint32_t)rng_below(&c->rng, PUBWORK_TOPICS);
	int err;

	if (c->busy || calls != c->calls || !c->sim->working)
		return;
	c->machine = pick(c->sim, &c->rng);
	if (!c->machine) {
		sim_after(c->sim, RETRY_NS, listener_work, c, calls);
		return;
	}
	c->session = session_new(c->sim->pubwork, c->machine, topic);
	if (relays)
		node_pubsub(c->machine->node)->listed_max = 1;
	c->sub = (struct pubsub_sub){ .ready = listener_ready,
				      .message = listener_message,
				      .lost = listener_lost,
				      .pattern = chance_hit(&c->rng, 30 * PERCENT),
				      .ctx = c,
				      .topic = topic_name(topic) };
	c->busy = true;
	machine_enter(c->machine);
	err = pubsub_follow(node_pubsub(c->machine->node), &c->sub);
	machine_leave(c->machine);
	if (err && c->busy)
		listener_end(c, RETRY_NS);
	else if (c->busy)
		sim_after(c->sim, chance_exp(&c->rng, STAY_NS) + 1, listener_leave, c, c->calls);
}

/* --- readers -------------------------------------------------------------------------------- */

static void reader_work(void *ctx, uint64_t arg);

static void reader_done(struct pubsub_read *read)
{
	struct pubwork_client *c = read->ctx;
	struct pubsub_read_pos pos = { 0 };
	struct pubsub_message m;

	c->busy = false;
	c->calls++;
	sim_fold(c->sim, (uint32_t)read->status);
	if (!read->status && !c->session->begun_ns)
		c->session->begun_ns = c->sim->now_ns;
	while (pubsub_read_next(read, &pos, &m)) {
		/* It may get again what it has not confirmed. It holds, so it never misses a message. */
		if (c->session->n && m.number > c->next)
			sim_fail(c->sim, "topics", "reader %u: %llu comes where %llu is next",
				 c->index, (unsigned long long)m.number,
				 (unsigned long long)c->next);
		if (m.number < c->next)
			continue;
		c->next = m.number + 1;
		got_add(c, &m);
	}
	sim_after(c->sim, chance_exp(&c->rng, c->think_ns) + 1, reader_work, c, c->calls);
}

static void reader_work(void *ctx, uint64_t calls)
{
	struct pubwork_client *c = ctx;
	int err;

	if (c->busy || calls != c->calls)
		return;
	c->machine = pick(c->sim, &c->rng);
	if (!c->machine) {
		sim_after(c->sim, RETRY_NS, reader_work, c, calls);
		return;
	}
	c->read = (struct pubsub_read){ .done = reader_done,
					.ctx = c,
					.topic = topic_name(c->session->topic),
					.name = bytes_str("reader"),
					.may_hold = true,
					.oldest = pubwork_is_tight(c->sim),
					.wait_ns = WAIT_NS };
	/* Sometimes it forgets to confirm, as who crashes does. */
	if (!chance_hit(&c->rng, 20 * PERCENT))
		c->read.confirm = c->next;
	c->busy = true;
	machine_enter(c->machine);
	err = pubsub_read(node_pubsub(c->machine->node), &c->read);
	machine_leave(c->machine);
	if (!err || !c->busy)
		return;
	c->busy = false;
	sim_after(c->sim, RETRY_NS, reader_work, c, ++c->calls);
}

/* --- all ------------------------------------------------------------------------------------- */

static void client_init(struct sim *s, struct pubwork_client *c, uint32_t index)
{
	struct pubwork *w = s->pubwork;

	c->sim = s;
	c->index = index;
	rng_seed(&c->rng, s->plan.seed * 8221 + index);
	c->kind = index < PUBWORK_PUBLISHERS			 ? PUBWORK_PUBLISHER :
		  index < PUBWORK_PUBLISHERS + PUBWORK_LISTENERS ? PUBWORK_LISTENER :
								   PUBWORK_READER;
	c->think_ns = chance_between(&c->rng, 20, 1000) * ENV_MS;
	if (c->kind == PUBWORK_READER)
		c->session = session_new(w, &s->machines[0], index % PUBWORK_TOPICS);
}

void pubwork_init(struct sim *s)
{
	struct rng r;

	s->pubwork = NULL;
	rng_seed(&r, s->plan.seed ^ 0x746f706963ULL);
	if (!s->plan.steady && (s->plan.nodes > NODES_MAX || !chance_hit(&r, 60 * PERCENT)))
		return;
	s->pubwork = calloc(1, sizeof(*s->pubwork));
	xassert(s->pubwork);
	for (uint32_t i = 0; i < PUBWORK_CLIENTS; i++)
		client_init(s, &s->pubwork->client[i], i);
}

void pubwork_exit(struct sim *s)
{
	struct pubwork_session *session, *next;

	for (session = s->pubwork ? s->pubwork->sessions : NULL; session; session = next) {
		next = session->next;
		free(session->got);
		free(session);
	}
	free(s->pubwork);
}

void pubwork_start(struct sim *s)
{
	static const event_fn work[] = { publisher_work, listener_work, reader_work };

	for (uint32_t i = 0; i < PUBWORK_CLIENTS && s->pubwork; i++) {
		struct pubwork_client *c = &s->pubwork->client[i];
		/* A late reader is created while its topic is being trimmed. */
		uint64_t mean_ns =
			(c->kind == PUBWORK_READER && pubwork_is_tight(s) ? 10 : 2) * ENV_SEC;

		sim_after(s, chance_exp(&c->rng, mean_ns) + 1, work[c->kind], c, c->calls);
	}
}

void pubwork_machine_died(struct sim *s, uint32_t machine)
{
	for (uint32_t i = 0; i < PUBWORK_CLIENTS && s->pubwork; i++) {
		struct pubwork_client *c = &s->pubwork->client[i];

		if (!c->busy || c->machine->index != machine)
			continue;
		if (c->kind == PUBWORK_PUBLISHER) {
			publisher_end(c, -ECONNRESET);
		} else if (c->kind == PUBWORK_LISTENER) {
			listener_end(c, RETRY_NS);
		} else {
			c->busy = false;
			sim_after(s, RETRY_NS, reader_work, c, ++c->calls);
		}
	}
}
