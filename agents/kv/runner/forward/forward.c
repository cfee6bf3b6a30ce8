// SPDX-License-Identifier: GPL-2.0-or-later
/* A forwarded job at its origin and at the delegate. The receipt alone decides its outcome. */
#include <kv/runner/forward/forward_priv.h>

#include <kv/api/outage.h>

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

/**
 * struct forward_call - a job at its origin
 * @job: as the delegate has it; in &forwarder.calls
 * @f: where it belongs
 * @retry: deadline of the job, and the context of @done
 * @done: gets the outcome
 * @delegate: where the request went
 * @sent_ns: when the request was sent
 * @revoke_ns: when the revocation starts at the latest
 * @expired_ns: from then on, this node's transactions have higher versions than the job can get
 * @timer: ends the wait for the response, or for @expired_ns
 * @revoke: creates the receipt unless it exists
 * @step: of @revoke
 */
struct forward_call {
	struct forward_job job;
	struct forwarder *f;
	struct txn_retry *retry;
	forward_done_fn done;
	struct xos_id delegate;
	uint64_t sent_ns;
	uint64_t revoke_ns;
	uint64_t expired_ns;
	struct env_timer timer;
	struct txn_run revoke;
	struct txn_step step;
};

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

static void job_init(struct forward_job *job, const struct wire_forward_request *m,
		     struct cds_list_head *list)
{
	const size_t at = sizeof(TXN_OWN_ID) - 1;

	job->kind = m->kind;
	job->hash = forward_hash(m->kind, m->key);
	job->nonce = m->nonce;
	job->until = m->until;
	memcpy(job->receipt, TXN_OWN_ID, at);
	be64_store(job->receipt + at, m->until);
	be64_store(job->receipt + at + 8, m->nonce);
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
	forward_done_fn done = call->done;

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

	if (run->status == -EEXIST) {
		f->count.recovered++;
		call_end(call, 0, call->step.result, call->step.version);
	} else if (run->status || (run->version.counter >= call->job.until + RECEIPT_US &&
				   !MUTANT(forward_revoked_late))) {
		/* Long after the request has expired, a missing receipt may have been collected. */
		call_expire(call);
	} else {
		f->count.revoked++;
		call_fail(call, -ECANCELED);
	}
}

static void call_revoke(struct forward_call *call)
{
	struct forwarder *f = call->f;
	uint64_t now = env_now(f->home.env), end;

	if (!call->retry->exact)
		call->retry->deadline_ns += now - call->sent_ns;
	end = call->retry->deadline_ns;
	env_timer_cancel(f->home.env, &call->timer);
	forward_route_pause(f, call->job.hash);
	call->step = (struct txn_step){ .kind = TXN_TEST_SET,
					.absent = true,
					.key = forward_receipt(&call->job),
					.value = bytes_str(TXN_ID_NEVER) };
	call->revoke = (struct txn_run){
		.done = revoke_done, .ctx = call, .steps = &call->step, .steps_n = 1, .strict = true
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

struct forward_call *forward_send(struct forwarder *f, enum forward_kind kind, struct bytes key,
				  struct bytes operations, struct txn_retry *retry, uint64_t end_ns,
				  forward_done_fn done)
{
	uint64_t now = env_now(f->home.env), left_ns = end_ns > now ? end_ns - now : 0;
	uint64_t valid_ns = MUTANT(forward_outlives_client) ? VALID_NS : min_u64(left_ns, VALID_NS);
	uint64_t until = ring_time_us(f->home.ring) + (valid_ns - valid_ns / SLEW_SHARE) / 1000;
	const struct forward_offer *to = forward_delegate(f, forward_hash(kind, key));
	const struct wire_forward_request m = { .grid = ring_grid(f->home.ring),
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
	if (m->results.len)
		call_end(call, 0, m->results, (struct dht_version){ m->counter, m->writer });
	else if (!call->revoke.done)
		call_revoke(call);
}

/* --- the delegate --------------------------------------------------------------- */

static void job_free(struct forwarder *f, struct forward_job *job)
{
	cds_list_del(&job->node);
	pool_put(&f->job_pool, job);
}

void forward_respond(struct forwarder *f, struct forward_job *job, struct bytes results,
		     struct dht_version version)
{
	const struct wire_forward_response m = { .nonce = job->nonce,
						 .results = results,
						 .counter = version.counter,
						 .writer = version.writer,
						 .shared = forward_route_shared(f, job->hash) };

	f->count.served += results.len != 0;
	ring_link_send(f->home.link, &wire_forward_response_msg, &m, &job->origin, true);
	job_free(f, job);
}

static bool request_accept(struct forwarder *f, const struct env_peer *from,
			   const struct wire_forward_request *m)
{
	struct forward_job *job;

	if (!f->serve[m->kind] || !m->key.len || dht_key_reserved(m->key) || !m->until ||
	    m->until > txn_now(f->txns) + RECEIPT_US)
		return false;
	job = pool_get(&f->job_pool);
	if (!job) {
		f->count.full++;
		return false;
	}
	job->origin = *from;
	job_init(job, m, &f->jobs);
	if (MUTANT(forward_never_expires))
		job->until = UINT64_MAX;
	forward_route_serve(f, job->hash, m->key, &from->id);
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
	/* With an even size, the keys of one kind would use half of the table. */
	f->route_n = (cfg->txns_max - 1) | 1;
	f->route = arena_alloc(arena, f->route_n * sizeof(*f->route));
	pool_init(&f->call_pool, arena, sizeof(struct forward_call), cfg->txns_max / CALLS_SHARE);
	pool_init(&f->job_pool, arena, sizeof(struct forward_job), cfg->txns_max);
	CDS_INIT_LIST_HEAD(&f->calls);
	CDS_INIT_LIST_HEAD(&f->jobs);
	return f;
}
