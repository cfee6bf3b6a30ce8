// SPDX-License-Identifier: GPL-2.0-or-later
/* A forwarded job at its origin and at the delegate. The receipt alone decides its outcome. */
#include <kv/runner/forward/forward_priv.h>

#include <kv/api/outage.h>
#include <kv/api/receipt.h>

/* A request is valid for at most this time. It expires earlier by this share, in case the clock is slewed. */
#define VALID_NS	 (10 * ENV_SEC)
#define SLEW_SHARE	 8
/*
 * A receipt has a version within this time of the request's expiry, in either direction. It is kept for
 * at least a minute, so none is deleted while another could still be created.
 */
#define RECEIPT_US	 (20 * ENV_SEC / 1000)
/* The origin waits this long for the response, and these round trips to the delegate and its majority. */
#define WAIT_NS		 (250 * ENV_MS)
#define WAIT_ROUND_TRIPS 4
/* It waits up to this long for a delegate that still sends other messages. */
#define WAIT_MAX_NS	 (4 * ENV_SEC)
/* Calls may take this share of the transaction slots, so that two delegates cannot block each other. */
#define CALLS_SHARE	 4

_Static_assert(WIRE_FORWARD_KEY_LEN == DHT_KEY_MAX, "any key can be forwarded");

bool forward_list_add(struct buf *list, struct bytes element)
{
	uint8_t *len = buf_reserve(list, 4);

	if (!len)
		return false;
	be32_store(len, (uint32_t)element.len);
	return !element.len || !buf_append(list, element.data, element.len);
}

bool forward_list_encode(struct buf *list, const struct wire_set *set, const void *element)
{
	uint8_t *len = buf_reserve(list, 4);
	size_t start = list->len;

	if (!len || wire_set_encode(set, element, list))
		return false;
	be32_store(len, (uint32_t)(list->len - start));
	return true;
}

bool forward_list_decode(struct bytes list, size_t *at, const struct wire_set *set, void *element)
{
	struct bytes next;

	return txn_list_next(list, at, &next) == 1 && !wire_set_decode(set, next, element);
}

void forward_receipt_steps(const struct forward_job *job, struct bytes results,
			   struct txn_step step[static 2])
{
	struct bytes key = forward_receipt(job);

	step[0] = (struct txn_step){ .kind = TXN_EXPECT, .key = key, .version = job->expected };
	step[1] = (struct txn_step){ .kind = TXN_WRITE, .key = key, .value = results };
}

static void job_init(struct forward_job *job, const struct wire_forward_request *m,
		     struct cds_list_head *list)
{
	size_t at = min_u64(m->key.len, DHT_KEY_MAX - RECEIPT_SUFFIX_LEN);
	uint8_t key[DHT_KEY_MAX];

	job->kind = m->kind;
	job->hash = forward_hash(m->kind, m->key);
	job->nonce = m->nonce;
	job->until = m->until;
	job->expected = (struct dht_version){ m->counter, m->writer };
	memcpy(key, m->key.data, at);
	key[at] = 0;
	be64_store(key + at + 1, m->receipt);
	memcpy(key + at + 1 + 8, RECEIPT_MARK, RECEIPT_MARK_LEN);
	ring_key_set(&job->receipt, bytes_of(key, at + RECEIPT_SUFFIX_LEN));
	cds_list_add_tail(&job->node, list);
}

static struct forward_job *job_find(struct cds_list_head *list, uint64_t nonce)
{
	struct forward_job *job;

	cds_list_for_each_entry(job, list, node) {
		if (job->nonce == nonce)
			return job;
	}
	return NULL;
}

/* --- the origin ----------------------------------------------------------------- */

void forward_abandon(struct forward_call *call)
{
	struct forwarder *f = call->f;

	env_timer_cancel(f->home.env, &call->timer);
	txn_run_stop(f->txns, &call->revoke);
	cds_list_del(&call->job.node);
	pool_put(&f->call_pool, call);
}

static void call_end(struct forward_call *call, int status, struct bytes results,
		     struct dht_version version)
{
	void *ctx = call->retry->timer.ctx;
	forward_result_fn done = call->done;
	struct forwarder *f = call->f;
	struct forward_route *r = forward_route_find(f, call->job.hash);

	/* Copies of the request expect an older version, so the next job can use the same receipt. */
	if (r && !status) {
		r->spare = (struct forward_spare){ call->receipt_id, version };
		r->call_ns = env_now(f->home.env) - call->sent_ns;
	}
	txn_clock_learn(f->txns, version.counter);
	forward_abandon(call);
	done(ctx, status, results, version);
}

static void call_fail(struct forward_call *call, int status)
{
	call_end(call, status, bytes_of(NULL, 0), (struct dht_version){ 0 });
}

/* The outcome is unknown. While the request is valid, it could overwrite the client's next write. */
static void call_expire(void *ctx)
{
	struct forward_call *call = ctx;
	struct env *env = call->f->home.env;
	uint64_t now = env_now(env);

	call->timer.fire = call_expire;
	if (now < call->expired_ns && !MUTANT(forward_fails_early))
		env_timer_set(env, &call->timer, call->expired_ns - now);
	else
		call_fail(call, -ETIMEDOUT);
}

static void revoke_done(struct txn_run *run)
{
	struct forward_call *call = run->ctx;
	struct forwarder *f = call->f;
	const struct txn_step *read = &call->step[0], *expect = &call->step[1];

	if (run->status == -ECANCELED && expect->status == -ECANCELED && !read->status &&
	    dht_version_cmp(&read->version, &call->job.expected) > 0) {
		f->count.recovered++;
		call_end(call, 0, read->result, read->version);
	} else if (run->status || (run->version.counter >= call->job.until + RECEIPT_US &&
				   !MUTANT(forward_revoked_late))) {
		/* Long after the request has expired, a missing receipt may have been collected. */
		call_expire(call);
	} else {
		f->count.revoked++;
		if (call->refused)
			forward_route_pause(f, call->job.hash, true);
		call_fail(call, -ECANCELED);
	}
}

static void call_revoke(struct forward_call *call)
{
	struct forwarder *f = call->f;
	uint64_t now = env_now(f->home.env), end;

	if (!call->retry->exact && call->retry->timeout_ns)
		call->retry->deadline_ns += now - call->sent_ns;
	end = call->retry->timeout_ns ? call->retry->deadline_ns : call->expired_ns;
	env_timer_cancel(f->home.env, &call->timer);
	if (!call->refused)
		forward_route_pause(f, call->job.hash, false);
	call->step[0] = (struct txn_step){ .kind = TXN_READ, .key = forward_receipt(&call->job) };
	forward_receipt_steps(&call->job, bytes_str(TXN_ID_NEVER), &call->step[1]);
	call->revoke = (struct txn_run){
		.done = revoke_done, .ctx = call, .steps = call->step, .steps_n = 3, .strict = true
	};
	call->revoke.options.timeout_ns = end > now ? end - now : 1;
	if (MUTANT(forward_not_revoked))
		call_fail(call, -ECANCELED);
	else if (txn_own_start(f->txns, &call->revoke))
		call_expire(call);
}

/* Revoking the job of a delegate that is only slow would make the two compete for the key again. */
static void call_overdue(void *ctx)
{
	struct forward_call *call = ctx;
	const struct txn_home *home = &call->f->home;

	if (env_now(home->env) + WAIT_NS < call->revoke_ns &&
	    ring_link_accepts(home->link, &call->delegate))
		env_timer_set(home->env, &call->timer, WAIT_NS);
	else
		call_revoke(call);
}

/* One receipt serves the successive jobs of a route. An old one may be collected soon. */
static void receipt_take(struct forwarder *f, struct wire_forward_request *m)
{
	struct forward_route *r = forward_route_find(f, forward_hash(m->kind, m->key));

	m->now = txn_now(f->txns);
	m->receipt = env_random(f->home.env);
	m->has_receipt = m->has_counter = m->has_writer = m->has_now = true;
	if (!r || !r->spare.id || m->now >= r->spare.version.counter + RECEIPT_US)
		return;
	m->receipt = r->spare.id;
	m->counter = r->spare.version.counter;
	m->writer = r->spare.version.writer;
	if (!MUTANT(forward_receipt_reused))
		r->spare.id = 0;
}

struct forward_call *forward_send(struct forwarder *f, enum forward_kind kind, struct bytes key,
				  struct bytes operations, struct txn_retry *retry, uint64_t end_ns,
				  forward_result_fn done)
{
	uint64_t now = env_now(f->home.env), left_ns = end_ns > now ? end_ns - now : 0;
	uint64_t valid_ns = MUTANT(forward_outlives_client) ? VALID_NS : min_u64(left_ns, VALID_NS);
	uint64_t until = ring_time_us(f->home.ring) + (valid_ns - valid_ns / SLEW_SHARE) / 1000;
	const struct forward_offer *to = forward_delegate(f, forward_hash(kind, key));
	struct wire_forward_request m = { .grid = ring_grid(f->home.ring),
					  .kind = kind,
					  .key = key,
					  .nonce = env_random(f->home.env),
					  .until = until,
					  .operations = operations };
	struct forward_call *call;
	uint64_t wait_ns;

	/* If another node's clock has pushed the versions past the expiry, the job could only fail. */
	if (!to || !left_ns || txn_time_status(f->txns) || txn_now(f->txns) >= until)
		return NULL;
	wait_ns = rpc_distance_ns(f->home.dht->rpc, &to->owner) + to->distance_ns;
	wait_ns = WAIT_NS + WAIT_ROUND_TRIPS * wait_ns;
	/* A client's own timeout is never extended. Half of it is kept to revoke the job and run it here. */
	if (retry->exact || end_ns < retry->deadline_ns) {
		left_ns /= 2;
		if (left_ns < wait_ns)
			return NULL;
	}
	call = pool_get(&f->call_pool);
	if (!call) {
		f->count.full++;
		return NULL;
	}
	*call = (struct forward_call){ .f = f, .retry = retry, .done = done, .sent_ns = now };
	call->timer = (struct env_timer){ .fire = call_overdue, .ctx = call };
	call->delegate = to->owner.id;
	call->revoke_ns = now + min_u64(left_ns, WAIT_MAX_NS);
	call->expired_ns = min_u64(now + valid_ns, end_ns);
	receipt_take(f, &m);
	call->receipt_id = m.receipt;
	job_init(&call->job, &m, &f->calls);
	if (dht_key_lost(f->home.dht, forward_receipt(&call->job)) ||
	    ring_link_send(f->home.link, &wire_forward_request_msg, &m, &to->owner, true)) {
		forward_abandon(call);
		return NULL;
	}
	f->count.sent++;
	env_timer_set(f->home.env, &call->timer, min_u64(wait_ns, left_ns));
	return call;
}

static void response_recv(struct forwarder *f, const struct wire_forward_response *m)
{
	struct forward_job *job = job_find(&f->calls, m->nonce);
	struct forward_call *call;

	if (!job)
		return;
	call = caa_container_of(job, struct forward_call, job);
	if (m->shared)
		forward_route_renew(f, job->hash);
	call->refused = !m->results.len;
	if (m->results.len)
		call_end(call, 0, m->results, (struct dht_version){ m->counter, m->writer });
	else if (!call->revoke.done)
		call_revoke(call);
}

/* --- the delegate --------------------------------------------------------------- */

static void job_free(struct forwarder *f, struct forward_job *job)
{
	if (job->check.state)
		dht_op_stop(f->home.dht, &job->check);
	cds_list_del(&job->node);
	pool_put(&f->job_pool, job);
}

static void receipt_checked(struct dht_op *op)
{
	struct forward_job *job = op->ctx;

	if (op->status != -EBUSY && ((op->status && op->status != -ENOENT) ||
				     dht_version_cmp(&op->version, &job->expected)))
		job->until = 0;
}

/* The votes validate the receipt, but do not name it as the cause of a conflict. A read finds that out. */
bool forward_job_valid(struct forwarder *f, struct forward_job *job, uint64_t *until)
{
	if (txn_now(f->txns) >= job->until || dht_key_lost(f->home.dht, forward_receipt(job)))
		return false;
	if (job->attempted && !job->check.state) {
		job->check = (struct dht_op){ .done = receipt_checked,
					      .ctx = job,
					      .kind = DHT_GET,
					      .key = forward_receipt(job),
					      .brief = true };
		dht_op_start(f->home.dht, &job->check);
	}
	job->attempted = true;
	if (!*until || job->until < *until)
		*until = job->until;
	return true;
}

void forward_respond(struct forwarder *f, struct forward_job *job, struct bytes results,
		     struct dht_version version)
{
	bool shared = !job->idle && forward_route_written(f, job->hash, &job->origin.id);
	const struct wire_forward_response m = { .nonce = job->nonce,
						 .results = results,
						 .counter = version.counter,
						 .writer = version.writer,
						 .shared = shared };

	f->count.served += results.len != 0;
	ring_link_send(f->home.link, &wire_forward_response_msg, &m, &job->origin, true);
	job_free(f, job);
}

static bool request_accept(struct forwarder *f, const struct env_peer *from,
			   const struct wire_forward_request *m)
{
	struct forward_job *job;

	if (!f->serve[m->kind] || !m->key.len || !m->has_receipt || !m->until ||
	    m->until > txn_now(f->txns) + RECEIPT_US)
		return false;
	job = pool_get(&f->job_pool);
	if (!job) {
		f->count.full++;
		return false;
	}
	txn_clock_learn(f->txns, m->now);
	job->origin = *from;
	job_init(job, m, &f->jobs);
	if (MUTANT(forward_never_expires))
		job->until = UINT64_MAX;
	forward_route_serve(f, job->hash, m->key);
	if (!dht_key_lost(f->home.dht, forward_receipt(job)) &&
	    f->serve[m->kind](f->serve_ctx[m->kind], job, m->key, m->operations))
		return true;
	job_free(f, job);
	return false;
}

static void request_recv(struct forwarder *f, const struct env_peer *from,
			 const struct wire_forward_request *m)
{
	const struct wire_forward_response refusal = { .nonce = m->nonce };

	/* Two copies in one transaction would share their receipt. */
	if (m->grid == ring_grid(f->home.ring) && !job_find(&f->jobs, m->nonce) &&
	    !request_accept(f, from, m))
		ring_link_send(f->home.link, &wire_forward_response_msg, &refusal, from, true);
}

void forward_register(struct forwarder *f, enum forward_kind kind, forward_serve_fn serve,
		      void *ctx)
{
	struct forward_job *job, *next;

	f->serve[kind] = serve;
	f->serve_ctx[kind] = ctx;
	cds_list_for_each_entry_safe(job, next, &f->jobs, node) {
		if (job->kind == kind)
			job_free(f, job);
	}
}

bool forwarder_recv(struct forwarder *f, const struct env_peer *from, const struct wire_header *h)
{
	struct wire_forward_response response;
	struct wire_forward_request request;
	struct wire_forward_probe probe;
	struct wire_forward_offer offer;

	if (h->type < WIRE_FORWARD_PROBE || h->type > WIRE_FORWARD_RESPONSE)
		return false;
	if (!wire_forward_request_body_decode(h, &request))
		request_recv(f, from, &request);
	else if (!wire_forward_response_body_decode(h, &response))
		response_recv(f, &response);
	else if (!wire_forward_probe_body_decode(h, &probe))
		forward_probe_recv(f, from, &probe);
	else if (!wire_forward_offer_body_decode(h, &offer))
		forward_offer_recv(f, from, &offer);
	else
		f->count.malformed++;
	return true;
}

const struct forwarder_counters *forward_counters(const struct forwarder *f)
{
	return &f->count;
}

size_t forwarder_size(const struct txn_config *cfg)
{
	/* The arena and the pools round each piece up. */
	const size_t padding = 64;

	return sizeof(struct forwarder) + padding +
	       cfg->txns_max * (sizeof(struct forward_route) + sizeof(struct forward_job) +
				sizeof(struct forward_call) / CALLS_SHARE + padding);
}

struct forwarder *forwarder_init(struct arena *arena, const struct txn_home *home,
				 const struct txn_config *cfg, struct txns *txns)
{
	struct forwarder *f = arena_alloc(arena, sizeof(*f));

	f->home = *home;
	f->txns = txns;
	/* With a multiple of FORWARD_KINDS, the keys of one kind would use only a part of the table. */
	f->route_n = cfg->txns_max - !(cfg->txns_max % FORWARD_KINDS);
	f->route = arena_alloc(arena, f->route_n * sizeof(*f->route));
	pool_init(&f->call_pool, arena, sizeof(struct forward_call), cfg->txns_max / CALLS_SHARE);
	pool_init(&f->job_pool, arena, sizeof(struct forward_job), cfg->txns_max);
	CDS_INIT_LIST_HEAD(&f->calls);
	CDS_INIT_LIST_HEAD(&f->jobs);
	return f;
}
