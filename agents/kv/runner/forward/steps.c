// SPDX-License-Identifier: GPL-2.0-or-later
/* Forwarding of runs of one step. At the delegate, the steps of a forwarded job are one run. */
#include <kv/runner/run.h>

#include <common/base/heap.h>
#include <common/base/mutant.h>
#include <kv/api/outage.h>

_Static_assert(TXN_WRITE == 1 && TXN_REMOVE == 6, "the kinds of forward-step");

/**
 * struct run_remote - the run of a forwarded job; on the node's heap
 * @runner: where it belongs
 * @job: the job
 * @run: its last step expects the version of the receipt
 * @receipt: writes the receipt, once all other steps of the attempt have ended
 * @steps: of @run
 * @key: memory of the key
 * @operations: memory of the request
 * @results: memory of the receipt's value
 */
struct run_remote {
	struct runner *runner;
	struct forward_job *job;
	struct txn_run run;
	struct txn_step receipt;
	struct txn_step steps[JOB_RUNS_MAX + 1];
	uint8_t key[DHT_KEY_MAX];
	uint8_t operations[WIRE_FORWARD_LIST_LEN];
	uint8_t results[WIRE_FORWARD_LIST_LEN];
};

/* --- the origin ----------------------------------------------------------------- */

/* Runs that were stopped in the meantime have left gaps in the positions. */
static bool results_decode(struct run_job *j, struct bytes results)
{
	struct bytes element = { 0 };
	uint32_t position = 0;
	struct run_request *r;
	size_t at = 0;

	cds_list_for_each_entry(r, &j->members, request.node) {
		struct txn_step *s = r->run->steps;
		struct wire_forward_result m;

		for (; position < r->superseded; position++) {
			if (txn_list_next(results, &at, &element) != 1)
				return false;
		}
		if (wire_set_decode(&wire_forward_result_set, element, &m))
			return false;
		s->status = -m.error;
		s->number = (int64_t)m.number;
		s->version = (struct dht_version){ m.counter, m.writer };
		s->result = m.has_value ? m.value : bytes_of(NULL, 0);
		r->superseded = m.superseded;
	}
	return true;
}

static void forwarded(void *ctx, int status, struct bytes results, struct dht_version version)
{
	struct run_job *j = ctx;

	j->attempt.call = NULL;
	j->attempt.commit.version = version;
	if (status == -ECANCELED)
		txn_retry_after(&j->job.retry, 0, run_attempt_begin);
	else
		run_job_end(j, !status && results_decode(j, results) ? 0 : -ETIMEDOUT);
}

static bool steps_encode(struct run_job *j, struct buf *list)
{
	uint32_t position = 0;
	struct run_request *r;

	cds_list_for_each_entry(r, &j->members, request.node) {
		const struct txn_step *s = r->run->steps;
		const struct wire_forward_step m = { .kind = s->kind,
						     .value = s->value,
						     .expect = s->expect,
						     .number = (uint64_t)s->delta,
						     .absent = s->absent,
						     .decode = s->codec };

		if (r->remote || s->spared || (s->codec && s->codec != j->runner->codec) ||
		    !forward_list_encode(list, &wire_forward_step_set, &m))
			return false;
		r->superseded = ++position;
	}
	return true;
}

/* A run with a shorter timeout than its job has a timer of its own. */
static uint64_t first_deadline_ns(struct run_job *j)
{
	uint64_t ns = j->job.retry.deadline_ns;
	struct run_request *r;

	cds_list_for_each_entry(r, &j->members, request.node) {
		if (env_timer_armed(&r->timer))
			ns = min_u64(ns, r->deadline_ns);
	}
	return ns;
}

bool run_forward(struct run_job *j)
{
	struct buf list = buf_of(j->runner->operations, sizeof(j->runner->operations));
	struct bytes key = run_first(j)->run->steps->key;
	struct forwarder *f = j->runner->forwarder;

	if (j->remotes < j->job.requests && forward_wanted(f, FORWARD_STEPS, key) &&
	    steps_encode(j, &list))
		j->attempt.call = forward_send(f, FORWARD_STEPS, key, buf_bytes(&list),
					       &j->job.retry, first_deadline_ns(j), forwarded);
	return j->attempt.call;
}

/* --- the delegate --------------------------------------------------------------- */

static void remote_done(struct txn_run *run)
{
	struct run_remote *remote = run->ctx;
	struct forwarder *f = remote->runner->forwarder;
	bool idle = !run->status;

	for (uint32_t i = 0; i + 1 < run->steps_n; i++)
		idle &= run->steps[i].status != 0;
	remote->job->idle = idle;
	forward_respond(f, remote->job, run->status ? bytes_of(NULL, 0) : remote->receipt.value,
			run->version);
	heap_free(dht_heap(remote->runner->dht), remote);
}

static bool steps_decode(struct run_remote *remote, struct bytes key, struct bytes list)
{
	const struct txn_codec *codec = remote->runner->codec;
	struct txn_run *run = &remote->run;

	for (size_t at = 0; at < list.len;) {
		struct wire_forward_step m;

		if (run->steps_n == JOB_RUNS_MAX ||
		    !forward_list_decode(list, &at, &wire_forward_step_set, &m) ||
		    (m.decode && !codec))
			return false;
		run->steps[run->steps_n++] = (struct txn_step){ .kind = m.kind,
								.key = key,
								.value = m.value,
								.expect = m.expect,
								.number = (int64_t)m.number,
								.absent = m.absent,
								.codec = m.decode ? codec : NULL };
	}
	run->steps[run->steps_n++] = (struct txn_step){ .kind = MUTANT(forward_receipt_replaced) ?
									TXN_DELETE :
									TXN_EXPECT,
							.key = forward_receipt(remote->job),
							.version = remote->job->expected };
	return list.len && !dht_key_reserved(key);
}

bool run_remote_serve(void *ctx, struct forward_job *job, struct bytes key, struct bytes operations)
{
	struct runner *runner = ctx;
	struct run_remote *remote = heap_alloc(dht_heap(runner->dht), sizeof(*remote));
	struct run_request *r;

	if (!remote)
		return false;
	remote->runner = runner;
	remote->job = job;
	remote->run =
		(struct txn_run){ .done = remote_done, .ctx = remote, .steps = remote->steps };
	key.data = memcpy(remote->key, key.data, key.len);
	operations.data = memcpy(remote->operations, operations.data, operations.len);
	r = steps_decode(remote, key, operations) ? run_new(runner) : NULL;
	if (!r) {
		heap_free(dht_heap(runner->dht), remote);
		return false;
	}
	r->remote = remote;
	run_submit(r, &remote->run);
	return true;
}

struct run_request *run_remote_invalid(struct run_job *j, uint64_t *until)
{
	struct run_request *r;

	cds_list_for_each_entry(r, &j->members, request.node) {
		if (r->remote && !forward_job_valid(j->runner->forwarder, r->remote->job, until))
			return r;
	}
	return NULL;
}

struct txn_step *run_remote_receipt(struct run_request *r, const struct txn_step *stored)
{
	struct run_remote *remote = r->remote;
	struct buf list = buf_of(remote->results, sizeof(remote->results));

	for (uint32_t i = 0; i < run_key_steps(r); i++) {
		const struct txn_step *s = &remote->steps[i];
		const struct wire_forward_result m = {
			.error = (uint8_t)-s->status,
			.number = (uint64_t)s->number,
			.counter = s->version.counter,
			.writer = s->version.writer,
			.superseded = s == stored ? 0 : r->superseded + i,
			.value = s->result,
			.has_value = s->result.data,
		};

		if (!forward_list_encode(&list, &wire_forward_result_set, &m))
			return NULL;
	}
	remote->receipt = (struct txn_step){ .kind = TXN_WRITE,
					     .key = forward_receipt(remote->job),
					     .value = buf_bytes(&list) };
	return &remote->receipt;
}
