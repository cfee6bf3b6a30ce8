// SPDX-License-Identifier: GPL-2.0-or-later
#include <frontends/redis/redis_priv.h>

void buffers_init(struct redis *r)
{
	budget_init(&r->buffers.requests, r->config.env, REQUESTS_BUDGET,
		    &r->counters.buffer_waits);
	work_queue_init(&r->buffers.replies, r);
	r->buffers.replies.patient = true;
}

void buffers_exit(struct redis *r)
{
	env_timer_cancel(r->config.env, &r->buffers.replies.timer);
}

static void upload_late(void *ctx)
{
	struct upload *u = ctx;

	budget_return(&u->claim);
}

static void upload_granted(void *ctx)
{
	struct redis_client *c = ctx;

	env_timer_set(c->r->config.env, &c->upload.timer, UPLOAD_NS);
	client_resume(c);
}

void upload_end(struct redis_client *c)
{
	env_timer_cancel(c->r->config.env, &c->upload.timer);
	budget_return(&c->upload.claim);
	c->upload = (struct upload){ 0 };
}

void upload_update(struct redis_client *c)
{
	size_t bytes = resp_expected(&c->parser);
	struct upload *u = &c->upload;

	if (u->cmd)
		upload_end(c);
	if (u->begun || bytes <= REQUEST_LONG)
		return;
	u->begun = true;
	u->claim = (struct budget_claim){ .granted = upload_granted, .ctx = c };
	u->timer = (struct env_timer){ .fire = upload_late, .ctx = u };
	if (budget_take(&c->r->buffers.requests, &u->claim, bytes))
		upload_granted(c);
}

static bool replies_resume(struct work *w)
{
	struct redis *r = w->r;

	if (r->held + w->replies <= HELD_ALL_MAX)
		work_commit(w);
	else if (env_now(r->config.env) >= r->buffers.sent_ns + WORK_NS)
		work_end(w, -ENOBUFS);
	else
		return false;
	return true;
}

void replies_await(struct work *w)
{
	w->r->counters.buffer_waits += w->r->held + w->replies > HELD_ALL_MAX;
	work_queue_enter(&w->r->buffers.replies, w, replies_resume);
}
