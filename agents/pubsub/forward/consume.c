// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Forwarded fetches and acknowledgements. At the delegate they are calls that do not wait, and that
 * share one round. The receipt has the fetched messages, so none is delayed by a lost response.
 */
#include <pubsub/forward/forward.h>

#include <common/env/level.h>
#include <common/wire/codec.h>

/* Calls of one job; further ones wait for the next. Bytes of the outcome of one. */
#define CALLS_MAX    64
#define OUTCOME_COST 80

/**
 * struct group_remote - the calls of another node; on the node's heap
 * @p: topics
 * @job: the job
 * @refused: it takes no part in the round
 * @wrote: a call has taken or acknowledged a message
 * @version: of its commit; zero until then
 * @n: entries of @call
 * @pending: those that have not ended
 * @results: in @results_mem
 * @call: the first has memory only while it leads
 * @numbers: of the acknowledgements
 * @deliveries: of those
 * @operations: copy of the request
 */
struct group_remote {
	struct pubsub *p;
	struct forward_job *job;
	bool refused;
	bool wrote;
	struct dht_version version;
	uint32_t n;
	uint32_t pending;
	struct buf results;
	struct group_call call[CALLS_MAX];
	uint64_t numbers[WIRE_FORWARD_LIST_LEN / sizeof(uint64_t)];
	uint32_t deliveries[WIRE_FORWARD_LIST_LEN / sizeof(uint64_t)];
	uint8_t results_mem[WIRE_FORWARD_LIST_LEN];
	uint8_t operations[];
};

static struct group_call *first_call(struct group_round *r)
{
	return cds_list_first_entry(&r->calls, struct group_call, priv.node);
}

/* --- the origin ----------------------------------------------------------------- */

static bool call_encode(struct buf *list, const struct group_call *c)
{
	const struct wire_forward_consume m = {
		.user = c->user.name,
		.shares = c->user.shares,
		.count = c->count,
		.ack_ns = c->ack_ns,
		.numbers = { .v = c->numbers, .n = c->numbers ? c->count : 0 },
		.deliveries = { .v = c->deliveries, .n = c->deliveries ? c->count : 0 },
		.retry = c->retry,
		.latest = c->latest,
	};

	return forward_list_encode(list, &wire_forward_consume_set, &m);
}

bool group_forward(struct group_round *r, struct bytes key, forward_result_fn done)
{
	struct group_call *c = first_call(r);
	struct buf list = buf_of(c->mem->item, WIRE_FORWARD_LIST_LEN);
	struct forwarder *f = forwarder_of(r->p);
	uint8_t n = 0;

	if (c->priv.remote || !forward_wanted(f, FORWARD_GROUP, key))
		return false;
	forward_list_add(&list, c->topic);
	forward_list_add(&list, c->name);
	cds_list_for_each_entry(c, &r->calls, priv.node) {
		c->priv.position = n;
		if (n == CALLS_MAX)
			continue;
		/* A delegate of 0.4.0 would not check the deliveries. */
		if (c->retry && !feature_level_reached(r->p->home.env, FEATURE_LEVEL_0_5))
			return false;
		/* A local round ends the fetch of a consumer that has gone. */
		if (c->priv.remote || c->priv.stays || (c->wanted && !c->wanted(c)) ||
		    !call_encode(&list, c))
			return false;
		n++;
	}
	if (!r->retry.lost)
		txn_retry_start(&r->retry, CHANGE_NS);
	r->forwarded = forward_send(f, FORWARD_GROUP, key, buf_bytes(&list), &r->retry,
				    r->retry.deadline_ns, done);
	if (!r->forwarded)
		return false;
	cds_list_for_each_entry(c, &r->calls, priv.node)
		c->priv.in_round = c->priv.position < CALLS_MAX;
	return true;
}

int group_results_decode(struct group_round *r, struct bytes results)
{
	struct group_call *sent[CALLS_MAX] = { 0 }, *c;
	struct wire_forward_consumed m;

	cds_list_for_each_entry(c, &r->calls, priv.node) {
		if (c->priv.in_round)
			sent[c->priv.position] = c;
	}
	for (size_t at = 0; at < results.len;) {
		if (!forward_list_decode(results, &at, &wire_forward_consumed_set, &m) ||
		    m.position >= CALLS_MAX)
			return -ETIMEDOUT;
		c = sent[m.position];
		if (c && m.has_data) {
			group_take(c,
				   (struct group_message){ { c->topic, m.data, m.number, m.time },
							   m.deliveries });
		} else if (c && m.error == EFBIG && !m.lost) {
			/* The next message is too long for a receipt. */
			c->priv.stays = true;
			c->priv.in_round = false;
		} else if (c) {
			/* The delegate has committed a loss, so no later round would report it. */
			c->status = m.error == EFBIG ? 0 : -m.error;
			c->missing = m.number;
			c->lost = m.lost;
			c->unheld = m.unheld;
			r->delivers = m.more;
			c->priv.idle = !m.more;
		}
	}
	return 0;
}

/* --- the delegate --------------------------------------------------------------- */

static void call_done(struct group_call *c)
{
	struct group_remote *remote = c->priv.remote;
	struct heap *heap = dht_heap(remote->p->home.dht);

	remote->wrote |= c->n || (c->numbers && !c->status);
	if (--remote->pending)
		return;
	if (!remote->version.counter)
		remote->results.len = 0;
	remote->job->idle = remote->results.len && !remote->wrote;
	forward_respond(forwarder_of(remote->p), remote->job, buf_bytes(&remote->results),
			remote->version);
	heap_free(heap, remote->call->mem);
	heap_free(heap, remote);
}

static bool calls_decode(struct group_remote *remote, struct bytes list)
{
	uint32_t *delivery = remote->deliveries;
	uint64_t *number = remote->numbers;
	struct bytes topic, name;
	size_t at = 0;

	if (txn_list_next(list, &at, &topic) != 1 || txn_list_next(list, &at, &name) != 1)
		return false;
	for (remote->n = 0; at < list.len && remote->n < CALLS_MAX; remote->n++) {
		struct wire_forward_consume m;
		size_t pos = 0;

		if (!forward_list_decode(list, &at, &wire_forward_consume_set, &m) ||
		    (m.numbers.n && m.numbers.n != m.count) ||
		    (m.deliveries.n && m.deliveries.n != m.numbers.n) || !wire_string_ok(m.user))
			return false;
		remote->call[remote->n] = (struct group_call){
			.done = call_done,
			.topic = topic,
			.name = name,
			.user = { m.user, m.shares },
			.numbers = m.numbers.n ? number : NULL,
			.deliveries = m.deliveries.n ? delivery : NULL,
			.retry = m.retry,
			.latest = m.latest,
			.count = m.count,
			.ack_ns = m.ack_ns,
			.priv.remote = remote,
		};
		while (wire_u64_list_next(&m.numbers, &pos, number))
			number++;
		for (pos = 0; wire_u32_list_next(&m.deliveries, &pos, delivery);)
			delivery++;
	}
	return remote->n && at == list.len;
}

bool group_serve(void *ctx, struct forward_job *job, struct bytes key, struct bytes operations)
{
	struct pubsub *p = ctx;
	struct group_remote *remote =
		heap_alloc(dht_heap(p->home.dht), sizeof(*remote) + operations.len);

	if (!remote)
		return false;
	memset(remote, 0, offsetof(struct group_remote, call));
	remote->p = p;
	remote->job = job;
	operations.data = memcpy(remote->operations, operations.data, operations.len);
	/* Only a bad name fails, and all calls have the same. */
	if (!calls_decode(remote, operations) || group_call_start(p, remote->call)) {
		p->count.strange++;
		heap_free(dht_heap(p->home.dht), remote);
		return false;
	}
	for (remote->pending = 1; remote->pending < remote->n; remote->pending++)
		group_call_start(p, &remote->call[remote->pending]);
	return true;
}

/* Return: the job whose first call is @c, if it is in the round. */
static struct group_remote *job_at(const struct group_call *c)
{
	return c->priv.in_round && c->priv.remote && c == c->priv.remote->call ? c->priv.remote :
										 NULL;
}

bool group_remotes_begin(struct group_round *r)
{
	struct group_call *c;
	uint32_t jobs = 0;

	r->until = 0;
	cds_list_for_each_entry(c, &r->calls, priv.node) {
		struct group_remote *remote = c->priv.remote;

		if (!remote)
			continue;
		jobs += c == remote->call;
		c->priv.in_round = jobs <= FORWARD_JOBS_MAX;
		if (job_at(c)) {
			remote->refused =
				!forward_job_valid(forwarder_of(r->p), remote->job, &r->until);
			remote->results = buf_of(remote->results_mem,
						 sizeof(remote->results_mem) -
							 (size_t)remote->n * OUTCOME_COST);
		}
		if (remote->refused)
			c->status = -ECANCELED;
	}
	c = first_call(r);
	c->mem = c->mem ?: heap_alloc(dht_heap(r->p->home.dht), sizeof(*c->mem));
	return c->mem;
}

bool group_remote_take(struct group_call *c, const struct group_message *v)
{
	struct group_remote *remote = c->priv.remote;
	const struct wire_forward_consumed m = { .position = (uint8_t)(c - remote->call),
						 .number = v->m.number,
						 .time = v->m.time_us,
						 .deliveries = v->deliveries,
						 .data = v->m.data,
						 .has_data = true };
	size_t before = remote->results.len;

	if (forward_list_encode(&remote->results, &wire_forward_consumed_set, &m)) {
		c->n++;
		return true;
	}
	remote->results.len = before;
	if (!before)
		c->status = -EFBIG;
	return false;
}

uint32_t group_receipts(struct group_round *r, struct txn_step *step)
{
	const struct group_call *first;
	uint32_t n = 0;

	cds_list_for_each_entry(first, &r->calls, priv.node) {
		struct group_remote *remote = job_at(first);

		if (!remote || remote->refused)
			continue;
		remote->results.cap = sizeof(remote->results_mem);
		for (const struct group_call *c = first; c < first + remote->n; c++) {
			const struct wire_forward_consumed m = { .position = (uint8_t)(c - first),
								 .error = (uint8_t)-c->status,
								 .number = c->missing,
								 .lost = c->lost,
								 .unheld = c->unheld,
								 .more = r->delivers };
			bool fits = forward_list_encode(&remote->results,
							&wire_forward_consumed_set, &m);

			xassert(fits);
		}
		forward_receipt_steps(remote->job, buf_bytes(&remote->results), step + n);
		n += MUTANT(forward_group_unfenced) ? 0 : 2;
	}
	return n;
}

void group_remotes_committed(struct group_round *r)
{
	const struct group_call *c;

	cds_list_for_each_entry(c, &r->calls, priv.node) {
		if (!r->run.status && job_at(c) && !c->priv.remote->refused)
			c->priv.remote->version = r->run.version;
	}
}
