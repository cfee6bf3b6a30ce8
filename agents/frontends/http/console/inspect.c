// SPDX-License-Identifier: GPL-2.0-or-later
#include "inspect.h"

#include <common/base/minmax.h>
#include <common/wire/generated/deploy.h>
#include <vnode/container/vnode.h>

#include "html.h"

_Static_assert(WIRE_PROG_PIECE_MAX <= INSPECT_LOG_SIZE, "one reply must fit");

void inspection_cancel(struct inspection *x)
{
	ask_end(&x->ask);
	if (env_timer_armed(&x->timer))
		env_timer_cancel(env_uv_env(x->ask.env), &x->timer);
}

static void set_error(struct inspection *x, struct bytes text)
{
	snprintf(x->error, sizeof(x->error), "%.*s", BYTES_ARG(text));
}

static void finish(void *ctx)
{
	struct inspection *x = ctx;

	if (x->ask.poll && x->log_len)
		set_error(
			x,
			bytes_str(
				"later output has not arrived in time; see \"xosctl vnode logs\""));
	else if (x->ask.poll)
		set_error(x, bytes_str("its leader or this machine's vnoded does not respond"));
	inspection_cancel(x);
	x->done(x->ctx);
}

static void send_request(struct inspection *x, const struct wire_msg *type, const void *m)
{
	uint8_t memory[512];
	struct buf b = buf_of(memory, sizeof(memory));

	x->more = false;
	if (!wire_encode(type, m, &b) && !ask_begin(&x->ask, x->run_dir, buf_bytes(&b)))
		return;
	set_error(x, bytes_str("vnoded does not run on this machine; start it, or open the "
			       "console of another machine"));
	env_timer_set(env_uv_env(x->ask.env), &x->timer, 0);
}

static void append_log(struct inspection *x, struct bytes text)
{
	size_t kept = min_u64(x->log_len, sizeof(x->log) - text.len);

	memmove(x->log, x->log + x->log_len - kept, kept);
	memcpy(x->log + kept, text.data, text.len);
	x->log_len = kept + text.len;
}

static void take_reply(struct inspection *x, const struct wire_vctl_reply *m)
{
	if (m->result != WIRE_VN_RESULT_OK || !m->data.len) {
		set_error(x, bytes_str("no leader responds"));
	} else if (m->error) {
		set_error(x, m->data);
	} else if (!x->logs) {
		memcpy(x->status_memory, m->data.data, m->data.len);
		x->has_status = !wire_prog_status_decode(bytes_of(x->status_memory, m->data.len),
							 &x->status);
	} else if (!wire_prog_logs_decode(m->data, &x->cursor) && x->cursor.text.len) {
		append_log(x, x->cursor.text);
		x->cursor.text.len = 0;
		x->more = true;
	}
}

static void take_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct inspection *x = ctx;
	struct wire_vctl_reply reply;

	if (type == WIRE_VCTL_ITEM) {
		memcpy(x->item_memory, msg.data, msg.len);
		x->has_item = !wire_vctl_item_decode(bytes_of(x->item_memory, msg.len), &x->item);
		x->more = x->has_item &&
			  (x->logs || bytes_eq(x->item.service, bytes_str(VNODE_PROGRAM_FILE)));
	} else if (type == WIRE_VCTL_REPLY && !wire_vctl_reply_decode(msg, &reply)) {
		take_reply(x, &reply);
	}
}

static void answered(void *ctx, int err, struct bytes text)
{
	struct inspection *x = ctx;
	struct wire_prog_request m = { .seq = 1, .name = x->name, .here = !x->item.leader };
	uint8_t memory[128];
	struct buf body = buf_of(memory, sizeof(memory));

	if (err == -ECONNRESET)
		set_error(x, bytes_str("vnoded closed the connection"));
	else if (err)
		set_error(x, text.len ? text : bytes_str(strerror(-err)));
	if (err || !x->more ||
	    (x->logs ? wire_prog_logs_encode(&x->cursor, &body) :
		       wire_prog_query_encode(&(struct wire_prog_query){ 0 }, &body))) {
		finish(x);
		return;
	}
	m.body = buf_bytes(&body);
	send_request(x, &wire_prog_request_msg, &m);
}

void inspection_start(struct inspection *x, struct env_uv *env)
{
	x->ask.env = env;
	x->ask.agent = "vnoded";
	x->ask.item = take_item;
	x->ask.done = answered;
	x->ask.ctx = x;
	x->timer = (struct env_timer){ .fire = finish, .ctx = x };
	env_timer_set(env_uv_env(env), &x->timer, INSPECT_WAIT_NS);
	send_request(x, &wire_deploy_describe_msg,
		     &(struct wire_deploy_describe){ .seq = 1, .name = x->name, .item = true });
}
