// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The calls of one group at a node are served in rounds, which the oldest call leads. A round reads
 * the group, applies the acknowledgements, shares the next messages of the log among the fetches,
 * and commits if the stored group is unchanged. Only then do the consumers get their messages, so
 * no two hold the same one. A call that arrives during a round waits for the next, because the
 * round may have read the group before a change that the caller knows of.
 *
 * The rounds of a contended group run at its delegate (forward/consume.c). Fetches that found nothing
 * there wait for messages in a local round, which is forwarded in place of its commit.
 */
#include <pubsub/group.h>

#include <common/base/minmax.h>
#include <kv/api/watch.h>
#include <pubsub/forward/forward.h>

/* Pause while the group has GROUP_PENDING_MAX messages and none is overdue. */
#define FULL_NS (250 * ENV_MS)

static void round_begin(void *ctx);
static void log_read(struct pubsub_read *read);

static struct group_call *leader_of(struct group_round *r)
{
	return cds_list_entry(r, struct group_call, priv.round);
}

static struct group *group_of(struct group_round *r)
{
	return &leader_of(r)->mem->group;
}

/* The first of @calls becomes their leader. */
static void lead(struct pubsub *p, struct cds_list_head *calls)
{
	struct group_call *c = cds_list_first_entry(calls, struct group_call, priv.node);
	struct group_round *r = &c->priv.round;

	*r = (struct group_round){ .p = p };
	txn_retry_init(&r->retry, p->home.env, r);
	CDS_INIT_LIST_HEAD(&r->calls);
	cds_list_splice(calls, &r->calls);
	cds_list_add(&r->node, &p->rounds[pubsub_bucket(p, c->topic)]);
	txn_retry_after(&r->retry, 0, round_begin);
}

/* The calls that are left get a new round, whether or not the leader is among them. */
static void hand_over(struct group_round *r)
{
	struct pubsub *p = r->p;
	CDS_LIST_HEAD(calls);

	cds_list_del(&r->node);
	cds_list_splice(&r->calls, &calls);
	r->p = NULL;
	if (!cds_list_empty(&calls))
		lead(p, &calls);
}

static bool is_transient(int status)
{
	return status == -ECANCELED || status == -ENOBUFS;
}

/* A fetch ends empty only after a round that delivered nothing; else the log may have more. */
static bool call_ends(const struct group_round *r, const struct group_call *c, int status)
{
	bool expired = env_now(r->p->home.env) >= c->priv.until_ns;

	if (!c->priv.in_round)
		return false;
	if (c->priv.remote)
		return true;
	if (status)
		return expired || !is_transient(status);
	return c->numbers || c->status || c->n || c->lost || (expired && !r->delivers);
}

static void result_reset(struct group_call *c, int status)
{
	c->status = status;
	c->n = 0;
	c->lost = false;
}

static void round_end(struct group_round *r, int status)
{
	struct group_call *c, *next;
	CDS_LIST_HEAD(ended);

	cds_list_for_each_entry_safe(c, next, &r->calls, priv.node) {
		if (!call_ends(r, c, status))
			continue;
		if (status)
			result_reset(c, status);
		cds_list_del(&c->priv.node);
		cds_list_add_tail(&c->priv.node, &ended);
	}
	hand_over(r);
	while (!cds_list_empty(&ended)) {
		c = cds_list_first_entry(&ended, struct group_call, priv.node);
		cds_list_del(&c->priv.node);
		c->done(c);
	}
}

/* Retry after a conflict with another node, or when this one is busy. */
static void failed(struct group_round *r, int status)
{
	if (!r->retry.lost)
		txn_retry_start(&r->retry, status == -ECANCELED ? CHANGE_CONTENDED_NS : CHANGE_NS);
	if (is_transient(status) && txn_retry_lost(&r->retry, round_begin))
		r->p->count.conflicts += status == -ECANCELED;
	else
		round_end(r, status);
}

static struct bytes key_of(struct group_round *r)
{
	struct group_call *leader = leader_of(r);

	return group_key(leader->mem->key, leader->topic, leader->name);
}

static struct group_linger *linger_of(struct group_round *r)
{
	const struct group_call *c = leader_of(r);

	return &r->p->linger[(pubsub_bucket(r->p, c->topic) + pubsub_bucket(r->p, c->name)) %
			     BUCKETS];
}

/* Consumers that just missed the next round would wait for two. */
static void linger_start(struct group_round *r, uint64_t ns)
{
	struct group_linger *linger = linger_of(r);
	const struct group_call *c;

	*linger = (struct group_linger){ .until_ns = env_now(r->p->home.env) + ns };
	cds_list_for_each_entry(c, &r->calls, priv.node)
		linger->calls++;
}

static void forwarded(void *ctx, int status, struct bytes results, struct dht_version version)
{
	struct group_round *r = ctx;
	struct group_call *c;

	r->forwarded = NULL;
	if (status == -ECANCELED) {
		failed(r, status);
		return;
	}
	linger_start(r, forward_linger_ns(forwarder_of(r->p), FORWARD_GROUP, key_of(r)));
	cds_list_for_each_entry(c, &r->calls, priv.node)
		result_reset(c, 0);
	round_end(r, status ?: group_results_decode(r, results));
}

static void run(struct group_round *r, uint32_t steps_n, void (*done)(struct txn_run *run))
{
	struct txn_step *step = leader_of(r)->mem->step;
	int err;

	r->run = (struct txn_run){
		.done = done, .ctx = r, .steps = step, .steps_n = steps_n, .strict = true
	};
	r->run.options.until = r->until;
	err = txn_own_start(r->p->home.txns, &r->run);
	if (err)
		failed(r, err);
}

static void committed(struct txn_run *t)
{
	struct group_round *r = t->ctx;

	if (t->status == -ECANCELED)
		forward_contended(forwarder_of(r->p), FORWARD_GROUP, key_of(r));
	group_remotes_committed(r);
	if (!t->status && r->until)
		linger_start(r, delegate_linger_ns(r->p, r->began_ns));
	if (t->status)
		failed(t->ctx, t->status);
	else
		round_end(t->ctx, 0);
}

static void commit(struct group_round *r)
{
	struct group_memory *mem = leader_of(r)->mem;
	struct buf item = buf_of(mem->item, sizeof(mem->item));
	uint32_t n = 0;

	if (r->changed && group_forward(r, key_of(r), forwarded))
		return;
	if (r->changed || r->until)
		mem->step[n++] = (struct txn_step){ .kind = TXN_EXPECT,
						    .key = key_of(r),
						    .version = r->version };
	if (r->changed)
		mem->step[n++] = change_step(key_of(r), group_serialize(&mem->group, &item));
	n += group_receipts(r, mem->step + n);
	if (n)
		run(r, n, committed);
	else
		round_end(r, 0);
}

/* The round's next fetch behind the list entry @after, or NULL. */
static struct group_call *next_fetch(struct group_round *r, const struct cds_list_head *after)
{
	for (struct cds_list_head *at = after->next; at != &r->calls; at = at->next) {
		struct group_call *c = cds_list_entry(at, struct group_call, priv.node);

		if (c->priv.in_round && !c->numbers && !c->status)
			return c;
	}
	return NULL;
}

/* Return: true if the message goes to the dead-letter topic instead of a consumer. */
static bool divert(struct group_round *r, const struct pubsub_message *m, uint64_t now_us)
{
	struct group_pending *p = group_exhausted(group_of(r), m->number, now_us);
	uint64_t pause_ns = p ? dead_letter_add(r->p, group_of(r), leader_of(r), m) : 0;

	if (!pause_ns)
		return false;
	p->until_us = now_us + pause_ns / 1000;
	r->delivers = true;
	return true;
}

/* @c is the first fetch. */
static void share(struct group_round *r, struct group_call *c)
{
	uint64_t now_us = txn_now(r->p->home.txns);
	struct pubsub_read_pos pos = { 0 };
	struct group *g = group_of(r);
	struct pubsub_message m;
	bool more = pubsub_read_next(&r->read, &pos, &m);
	uint64_t first = more ? m.number : r->read.next;
	/* The pending messages of a holding group before the one that was read may be pinned. */
	uint64_t from = group_holds(g, c->topic) ? r->read.confirm : 0;

	if (r->read.lost)
		c->lost = group_skip_lost(g, from, first, now_us);
	r->delivers = c->lost;
	while (c && more) {
		if (!divert(r, &m, now_us) && !group_offer(g, c, m, now_us)) {
			c = next_fetch(r, &c->priv.node);
			continue;
		}
		r->delivers |= c->n > 0;
		more = pubsub_read_next(&r->read, &pos, &m);
	}
	r->changed |= r->delivers;
}

static void read_start(struct group_round *r, struct pubsub_read read)
{
	int err;

	r->read = read;
	r->read.ctx = r;
	r->read.topic = leader_of(r)->topic;
	err = pubsub_read(r->p, &r->read);
	if (err)
		failed(r, err);
}

static void read_from(struct group_round *r, uint64_t from, uint64_t wait_ns)
{
	read_start(r, (struct pubsub_read){ .done = log_read,
					    .pending = from < group_of(r)->next,
					    .confirm = from,
					    .wait_ns = wait_ns });
}

static bool unless_it_exists(struct pubsub_read *read, struct wire_pubsub_cursor *cursor,
			     bool is_new)
{
	return is_new;
}

/* If another user has been first, the next round refuses the calls that may not share its group. */
static void created(struct pubsub_read *read)
{
	struct group_round *r = read->ctx;

	if (read->status && read->status != PUBSUB_FOREIGN)
		failed(r, read->status);
	else
		txn_retry_after(&r->retry, 0, round_begin);
}

/* @c may end meanwhile, so the name of the owner is in the memory of the leader. */
static void create(struct group_round *r, const struct group_call *c)
{
	group_init(group_of(r), c->user.name);
	read_start(r,
		   (struct pubsub_read){ .done = created,
					 .setup = unless_it_exists,
					 .name = reader_of_key(key_of(r), c->topic),
					 .user = { bytes_str(group_of(r)->owner), c->user.shares },
					 .may_hold = c->user.shares,
					 .oldest = !c->latest });
}

static void log_read(struct pubsub_read *read)
{
	struct group_round *r = read->ctx;
	int err = read->status ? read->status : txn_time_status(r->p->home.txns);
	uint64_t fallback = r->fallback;
	struct group_call *c;

	if (err) {
		failed(r, err);
		return;
	}
	cds_list_for_each_entry(c, &r->calls, priv.node) {
		if (c->wanted && !c->wanted(c))
			c->status = -ECONNRESET;
	}
	c = next_fetch(r, &r->calls);
	if (c)
		share(r, c);
	r->fallback = 0;
	if (c && fallback && !r->delivers)
		read_from(r, fallback, 0);
	else
		commit(r);
}

/* How long the round may wait for a message. It also has to notice changes by other nodes. */
static uint64_t patience_ns(struct group_round *r)
{
	uint64_t now = env_now(r->p->home.env), until_ns = now + POLL_NS;
	const struct group_call *c;

	cds_list_for_each_entry(c, &r->calls, priv.node) {
		if (!c->priv.in_round || c->status || c->priv.until_ns <= now)
			return 0;
		if (c->priv.until_ns < until_ns)
			until_ns = c->priv.until_ns;
	}
	return until_ns - now;
}

/*
 * Read from the message that has been overdue longest, or wait at most until one becomes overdue.
 * Messages that keep coming back alternate with new ones, so that neither kind starves.
 */
static void read_log(struct group_round *r)
{
	uint64_t now_us = txn_now(r->p->home.txns), wait_ns = patience_ns(r);
	const struct group_pending *due = NULL;
	const struct group *g = group_of(r);
	bool full = group_is_full(g);

	for (const struct group_pending *p = g->pending; p < g->pending + g->n; p++) {
		if (!due || p->until_us < due->until_us)
			due = p;
	}
	if (due && due->until_us > now_us) {
		if (due->until_us - now_us < wait_ns / 1000)
			wait_ns = (due->until_us - now_us) * 1000;
		due = NULL;
	}
	if (due && g->new_first && !full) {
		r->fallback = due->number;
		read_from(r, g->next, 0);
	} else if (due || !full) {
		read_from(r, due ? due->number : g->next, wait_ns);
	} else if (wait_ns) {
		r->paused = true;
		txn_retry_after(&r->retry, wait_ns < FULL_NS ? wait_ns : FULL_NS, round_begin);
	} else {
		commit(r);
	}
}

static void group_read(struct txn_run *t)
{
	struct group_round *r = t->ctx;
	struct group *g = group_of(r);
	int err = t->status ? t->status : txn_time_status(r->p->home.txns);
	struct group_call *c = next_fetch(r, &r->calls);
	bool exists = t->steps->status != -ENOENT, blocks;

	if (!err && !exists && c) {
		create(r, c);
		return;
	}
	r->version = t->steps->version;
	group_init(g, bytes_of(NULL, 0));
	if (!err && exists)
		err = group_decode(g, t->steps->result);
	if (err) {
		failed(r, err);
		return;
	}
	blocks = g->blocks;
	cds_list_for_each_entry(c, &r->calls, priv.node) {
		g->blocks |= c->user.shares &&
			     (!*g->owner || bytes_eq(c->user.name, bytes_str(g->owner)));
		if (!group_admits(g, c->topic, &c->user))
			c->status = PUBSUB_FOREIGN;
		else if (c->priv.in_round && c->numbers && !c->status)
			r->changed |= group_acknowledge(g, c, txn_now(r->p->home.txns));
	}
	cds_list_for_each_entry(c, &r->calls, priv.node)
		c->unheld =
			reader_unheld(c->topic, &(struct wire_pubsub_cursor){ .blocks = g->blocks,
									      .lossy = g->lossy });
	r->changed |= exists && g->blocks != blocks;
	if (next_fetch(r, &r->calls))
		read_log(r);
	else
		commit(r);
}

/* A round with receipts always commits, which validates the version in this node's replica. */
static bool group_guess(struct group_round *r)
{
	struct dht_item item;
	struct txn_step step;

	if (!r->until || r->retry.lost % 2 || dht_peek(r->p->home.dht, key_of(r), 0, &item))
		return false;
	step = (struct txn_step){ .version = item.version, .result = item.value };
	group_read(&(struct txn_run){ .ctx = r, .steps = &step });
	return true;
}

/* See group_call_stop(). */
static bool outcome_unknown(struct group_round *r)
{
	const struct group_call *c;

	cds_list_for_each_entry(c, &r->calls, priv.node) {
		if (c->priv.in_round && c->status == -ETIMEDOUT)
			return true;
	}
	return false;
}

static void round_begin(void *ctx)
{
	struct group_round *r = ctx;
	struct group_call *c;
	uint64_t now = env_now(r->p->home.env);
	uint32_t calls = 0;
	bool idle = true;

	if (outcome_unknown(r)) {
		round_end(r, -ETIMEDOUT);
		return;
	}
	cds_list_for_each_entry(c, &r->calls, priv.node) {
		c->priv.in_round = true;
		idle &= c->priv.idle;
		calls++;
		result_reset(c, 0);
	}
	r->paused = r->changed = r->delivers = false;
	r->fallback = 0;
	if (now < linger_of(r)->until_ns && calls < linger_of(r)->calls) {
		r->paused = true;
		txn_retry_after(&r->retry, linger_of(r)->until_ns - now, round_begin);
		return;
	}
	r->began_ns = now;
	if (!group_remotes_begin(r)) {
		round_end(r, -ENOBUFS);
		return;
	}
	if ((!idle && group_forward(r, key_of(r), forwarded)) || group_guess(r))
		return;
	*leader_of(r)->mem->step = (struct txn_step){ .kind = TXN_READ, .key = key_of(r) };
	run(r, 1, group_read);
}

/* The round stops waiting for messages, so that the next one begins soon. */
static void join(struct group_round *r, struct group_call *c)
{
	r->p->count.queued++;
	cds_list_add_tail(&c->priv.node, &r->calls);
	read_stop_waiting(&r->read);
	if (r->paused)
		txn_retry_after(&r->retry, 0, round_begin);
}

int group_call_start(struct pubsub *p, struct group_call *c)
{
	struct cds_list_head *rounds = &p->rounds[pubsub_bucket(p, c->topic)];
	struct group_round *r;
	CDS_LIST_HEAD(calls);

	if (!topic_is_valid(c->topic) || c->topic.len > PUBSUB_TOPIC_MAX || !c->name.len ||
	    name_is_marked(c->name) || c->name.len > GROUP_NAME_MAX || !c->count ||
	    c->count > GROUP_FETCH_MAX)
		return -EINVAL;
	c->priv.until_ns = env_now(p->home.env) + (c->numbers ? 0 : c->wait_ns);
	c->priv.in_round = false;
	c->priv.idle = c->priv.stays = false;
	c->priv.round.p = NULL;
	cds_list_for_each_entry(r, rounds, node) {
		if (bytes_eq(leader_of(r)->topic, c->topic) &&
		    bytes_eq(leader_of(r)->name, c->name)) {
			join(r, c);
			return 0;
		}
	}
	cds_list_add(&c->priv.node, &calls);
	lead(p, &calls);
	return 0;
}

void group_call_stop(struct group_call *c)
{
	struct group_round *r = &c->priv.round;

	cds_list_del(&c->priv.node);
	if (!r->p)
		return;
	/* The round may still commit, so the next leader ends its calls instead of repeating them. */
	if (r->forwarded || (r->run.state && r->run.done == committed)) {
		cds_list_for_each_entry(c, &r->calls, priv.node)
			c->status = -ETIMEDOUT;
	}
	if (r->forwarded)
		forward_abandon(r->forwarded);
	txn_retry_end(&r->retry);
	txn_run_stop(r->p->home.txns, &r->run);
	pubsub_read_stop(r->p, &r->read);
	hand_over(r);
}
