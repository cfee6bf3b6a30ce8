// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A connection is not read while one of its requests waits in a queue of the runner (kv/runner/queues.h).
 * Users take turns, and so do their clients, and each one's requests start in the order sent, except
 * that a write may first wait for earlier ones (write_order.c).
 */
#include "requests_impl.h"

#include <errno.h>

#include <common/base/bounds.h>

/* The read of a large value waits for memory at most this long, and checks at this interval. */
#define MEMORY_WAIT_NS	  (30 * ENV_SEC)
#define MEMORY_RETRY_NS	  (50 * ENV_MS)
#define DIRECTORY_QUERIES (DIRECTORY_OPS_MAX - WATCH_OPS_MAX)

_Static_assert(QUEUE_SELECTIONS + QUEUE_RENEWALS + DIRECTORY_QUERIES <= SELECT_CLAIMS_MAX,
	       "each may claim");

/* A request that its handler has not seen yet. */
struct queued_request {
	struct request req;
	const struct dispatch_row *row;
	size_t len;
	uint8_t msg[] counted_by(len);
};

void admission_init(struct requests *all)
{
	request_queues_init(all->queue, env_uv_env(all->env), all->config->ops_max,
			    DIRECTORY_QUERIES, &all->queued);
}

/* Nothing is in progress for a request that waits. */
static void cancel_waiting(struct request *req)
{
}

static void client_gone(void *ctx)
{
	struct request *req = ctx;

	req->cancel(req);
	request_end(req, -ECONNRESET, NULL);
}

static uint32_t user_of(struct control_client *client)
{
	return fair_user(control_client_user(client)->name);
}

static void enqueue(struct request *req, struct budget *queue, size_t amount,
		    void (*admitted)(void *ctx))
{
	req->claim = (struct budget_claim){ .granted = admitted, .ctx = req };
	req->claim.place.user = user_of(req->client);
	req->wait = (struct control_wait){ .drained = client_gone, .ctx = req };
	/* A write that was received outlives its client, unless it would have to wait here. */
	if (!control_client_open(req->client) && !(req->ordered && budget_available(queue, amount)))
		client_gone(req);
	else if (budget_take(queue, &req->claim, amount))
		admitted(req);
	else
		control_hold(req->client, &req->wait);
}

/* The handler's request_start() takes over @all->admitted. */
static void dispatch(struct requests *all, struct control_client *client,
		     const struct dispatch_row *row, struct bytes msg)
{
	control_large_answer(client);
	dispatch_run(&all->dispatcher, client, row, msg);
	budget_return(&all->admitted);
}

void request_dispatch(struct request *req, const struct dispatch_row *row, struct bytes msg)
{
	budget_move(&req->all->admitted, &req->claim);
	dispatch(req->all, req->client, row, msg);
	request_free(req);
}

static void queued_admitted(void *ctx)
{
	struct queued_request *q = ctx;
	struct request *req = &q->req;

	control_release(req->client, &req->wait);
	request_dispatch(req, q->row, bytes_of(q->msg, q->len));
}

void request_admit(struct requests *all, struct control_client *client, enum request_queue queue,
		   const struct dispatch_row *row, struct bytes msg)
{
	struct queued_request *q;

	queue = request_queue_of(queue, msg.len);
	if (budget_available(&all->queue[queue], 1)) {
		all->admitted.place.user = user_of(client);
		budget_take(&all->queue[queue], &all->admitted, 1);
		dispatch(all, client, row, msg);
		return;
	}
	q = request_new(all, client, control_number(msg), sizeof(*q) + msg.len, cancel_waiting,
			false);
	if (!q)
		return;
	q->row = row;
	q->len = msg.len;
	memcpy(q->msg, msg.data, msg.len);
	enqueue(&q->req, &all->queue[queue], 1, queued_admitted);
}

static void next_enqueue(void *ctx);

/* A client that does not read its replies must not keep others out of a queue. */
static void next_after_drain(struct request *req)
{
	budget_return(&req->claim);
	req->wait = (struct control_wait){ .drained = next_enqueue, .ctx = req };
	control_on_drain(req->client, &req->wait);
}

static void next_retry(void *ctx)
{
	struct request *req = ctx;

	control_release(req->client, &req->wait);
	next_enqueue(req);
}

/* The read waits outside of its queue, where it does not delay other users. */
static bool next_waits_for_memory(struct request *req)
{
	struct env *env = env_uv_env(req->all->env);
	struct request_next *next = &req->next;

	if (next->queue != QUEUE_READ_LONG || control_client_admits(req->client, next->amount))
		return false;
	if (!next->memory_until_ns) {
		next->memory_until_ns = env_now(env) + MEMORY_WAIT_NS;
		env_uv_client_memory(req->all->env)->reply_waits++;
	}
	if (env_now(env) >= next->memory_until_ns)
		return false;
	budget_return(&req->claim);
	control_hold(req->client, &req->wait);
	next->memory_retry = (struct env_timer){ .fire = next_retry, .ctx = req };
	env_timer_set(env, &next->memory_retry, MEMORY_RETRY_NS);
	return true;
}

static void next_admitted(void *ctx)
{
	struct request *req = ctx;

	control_release(req->client, &req->wait);
	if (control_client_behind(req->client))
		next_after_drain(req);
	else if (!next_waits_for_memory(req))
		req->next.run(req);
}

static void next_enqueue(void *ctx)
{
	struct request *req = ctx;

	enqueue(req, &req->all->queue[req->next.queue], req->next.amount, next_admitted);
}

void request_next_page(struct request *req, enum request_queue queue, void (*run)(void *req))
{
	req->next = (struct request_next){ .run = run, .queue = queue, .amount = 1 };
	next_after_drain(req);
}

void request_move(struct request *req, enum request_queue queue, size_t amount,
		  void (*run)(void *req))
{
	req->next = (struct request_next){ .run = run, .queue = queue, .amount = amount };
	budget_return(&req->claim);
	next_enqueue(req);
}

void request_read_long(struct request *req, size_t bytes, void (*run)(void *req))
{
	request_move(req, QUEUE_READ_LONG, request_read_cost(bytes), run);
}

bool request_is_in(const struct request *req, enum request_queue queue)
{
	return req->claim.budget == &req->all->queue[queue];
}
