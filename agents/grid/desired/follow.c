// SPDX-License-Identifier: GPL-2.0-or-later
/* Follows and updates the desired state through the control socket of xosd. */
#include "source.h"

#include <stdlib.h>

#include <common/base/minmax.h>
#include <common/daemon/control.h>
#include <common/env/level.h>

#include "messages.h"

#define RETRY_NS ENV_SEC
/* Usually enough to save a version, so that the next request reports it. */
#define PAUSE_NS (50 * ENV_MS)

struct desired_follower {
	struct desired *desired;
	struct grid_host *host;
	struct bytes agent;
	struct xos_addr addr;
	struct env_timer timer;
	struct desired_response response;
	int err;
	bool responding;
	struct ask ask;
};

static void request_next(void *ctx)
{
	struct desired_follower *f = ctx;
	const struct desired_state *s = desired_current(f->desired);
	uint8_t mem[WIRE_DESIRED_FOLLOW_SIZE_MAX];
	struct buf b = buf_of(mem, sizeof(mem));
	char why[DESIRED_BUSY_MAX];
	const struct wire_desired_follow m = {
		.seq = 1,
		.agent = f->agent,
		.addr = f->addr,
		.origin = s->origin,
		.version = s->version,
		.saved = desired_saved(f->desired),
		.busy = bytes_str(desired_busy(f->desired, why)),
		.level = FEATURE_LEVEL_MAX,
		.has_level = true,
		.at_once = !f->responding,
	};

	if (wire_desired_follow_encode(&m, &b) || host_ask_begin(f->host, &f->ask, buf_bytes(&b)))
		env_timer_set(f->host->env, &f->timer, RETRY_NS);
}

static void response_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct desired_follower *f = ctx;

	f->err = f->err ?: desired_response_add(&f->response, type, msg);
}

/* An xosd that has lost its data reports no level until it has joined again. */
static void level_follow(struct grid_host *host, uint8_t reported)
{
	uint8_t level = (uint8_t)min_u64(reported, FEATURE_LEVEL_MAX);

	if (!level || level == host->env->feature_level)
		return;
	host->env->feature_level = level;
	host->ops->save_level(host);
}

static int apply(struct desired *d, const struct desired_response *r)
{
	const struct desired_state *current = desired_current(d);
	struct desired_state *s;
	int err;

	desired_set_machine(d, r->machine);
	level_follow(desired_host(d), r->head.level);
	if (!r->len) {
		if (r->head.fresh && r->head.origin == current->origin &&
		    r->head.version == current->version)
			desired_confirm(d);
		return 0;
	}
	err = desired_state_decode(bytes_of(r->data, r->len), &s);
	if (err)
		desired_counters(d)->malformed++;
	else if (desired_state_supersedes(s, r->head.fresh, current->origin, current->version))
		desired_adopt(d, s, r->head.fresh);
	else
		free(s);
	return err;
}

static void response_done(void *ctx, int err, struct bytes text)
{
	struct desired_follower *f = ctx;

	err = err ?: f->err ?: apply(f->desired, &f->response);
	f->responding = !err;
	if (!err && f->response.head.informed)
		desired_renew(f->desired);
	free(f->response.data);
	f->response = (struct desired_response){ .len = 0 };
	f->err = 0;
	env_timer_set(f->host->env, &f->timer, err ? RETRY_NS : PAUSE_NS);
}

struct desired_follower *desired_follow(struct desired *d, const char *program,
					const struct xos_addr *addr)
{
	struct desired_follower *f = calloc(1, sizeof(*f));

	if (!f)
		return NULL;
	f->desired = d;
	f->timer = (struct env_timer){ .fire = request_next, .ctx = f };
	f->host = desired_host(d);
	f->agent = bytes_of(program, strcspn(program, " "));
	f->addr = *addr;
	f->ask.item = response_item;
	f->ask.done = response_done;
	f->ask.ctx = f;
	request_next(f);
	return f;
}

void desired_unfollow(struct desired_follower *f)
{
	if (!f)
		return;
	host_ask_end(f->host, &f->ask);
	env_timer_cancel(f->host->env, &f->timer);
	free(f->response.data);
	free(f);
}

static void update_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct desired_update *u = ctx;
	struct wire_desired_head head;

	if (type == WIRE_DESIRED_HEAD && !wire_desired_head_decode(msg, &head))
		u->version = head.version;
}

static void update_done(void *ctx, int err, struct bytes text)
{
	struct desired_update *u = ctx;

	u->done(u->ctx, err == -ECONNRESET || err == -ESHUTDOWN ? -ETIMEDOUT : err, text);
}

int desired_update(struct desired *d, struct desired_update *u,
		   const struct desired_change *changes, uint32_t n)
{
	struct buf b = buf_of(malloc(CONTROL_MSG_MAX), CONTROL_MSG_MAX);
	int err = b.data ? desired_update_encode(1, changes, n, &b) : -ENOMEM;

	u->host = desired_host(d);
	u->ask.item = update_item;
	u->ask.done = update_done;
	u->ask.ctx = u;
	if (!err)
		err = host_ask_begin(u->host, &u->ask, buf_bytes(&b));
	free(b.data);
	return err;
}

void desired_update_cancel(struct desired_update *u)
{
	if (u->host)
		host_ask_end(u->host, &u->ask);
}
