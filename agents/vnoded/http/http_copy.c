// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * What another machine has to know to go on with a client's connection. At any moment that is: the
 * request under way, as it came; what is read behind it; what will be said next; and the number of the
 * request, which is its key in the log, so that it takes effect once however often it is begun.
 */
#include "http.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

/* Who waits for a copy looks this often whether the agent is still there. */
#define LOOK_NS (200 * ENV_MS)

static void copy_go_on(struct http_copy *c)
{
	void (*then)(void *ctx) = c->then;

	env_timer_cancel(c->env, &c->look);
	c->then = NULL;
	if (then)
		then(c->ctx);
}

/*
 * Without the agent a plain connection continues uncopied. With TLS the backup could resume the
 * last copy and use the same nonces, so the connection waits for the agent or is reset.
 */
static void copy_look(void *ctx)
{
	struct http_copy *c = ctx;

	if (c->guest ? env_now(c->env) < c->until_ns : xos_service_connected(c->vip)) {
		env_timer_set(c->env, &c->look, LOOK_NS);
		return;
	}
	if (c->guest) {
		c->counters->copy_timeouts++;
		c->gone = true;
	} else {
		c->counters->uncopied++;
	}
	copy_go_on(c);
}

struct http_copy *http_copy_create(struct http_server *s, struct xos_service *vip, int fd)
{
	struct http_copy *c = calloc(1, sizeof(*c));

	if (!c)
		return NULL;
	c->env = env_uv_env(s->env);
	c->vip = vip;
	c->counters = &s->counters;
	c->fd = fd;
	c->look = (struct env_timer){ .fire = copy_look, .ctx = c };
	return c;
}

struct http_copy *http_copy_new(struct http_server *s, int fd, struct bytes state,
				struct bytes *tls)
{
	struct http_copy *c = http_copy_create(s, s->vip, fd);
	struct wire_vn_http m;

	if (!c)
		return NULL;
	c->number = 1;
	for (size_t i = 0; i < sizeof(c->id.b); i += 8) {
		uint64_t r = env_random(c->env);

		memcpy(c->id.b + i, &r, sizeof(r));
	}
	if (!state.len)
		return c;
	if (wire_vn_http_decode(state, &m)) {
		free(c);
		return NULL;
	}
	c->id = m.id;
	c->number = m.number;
	*tls = m.tls;
	c->index = m.index;
	c->form = m.form <= WEB_SOAP ? m.form : WEB_RAW;
	return c;
}

void http_copy_free(struct http_copy *c)
{
	if (!c)
		return;
	env_timer_cancel(c->env, &c->look);
	free(c->raw);
	free(c);
}

void http_copy_input(struct http_copy *c, struct bytes data)
{
	size_t cap = c->raw_cap ? c->raw_cap : 1024;
	uint8_t *raw;

	/* One that is too long for a copy is counted, no more. */
	if (c->raw_len + data.len > XOS_SERVICE_COPY_MAX) {
		c->raw_len = XOS_SERVICE_COPY_MAX + 1;
		return;
	}
	while (cap < c->raw_len + data.len)
		cap *= 2;
	if (cap != c->raw_cap) {
		raw = realloc(c->raw, cap);
		if (!raw) {
			c->raw_len = XOS_SERVICE_COPY_MAX + 1;
			return;
		}
		c->raw = raw;
		c->raw_cap = cap;
	}
	memcpy(c->raw + c->raw_len, data.data, data.len);
	c->raw_len += data.len;
}

void http_copy_answered(struct http_copy *c)
{
	c->number++;
	c->index = 0;
	c->raw_len = 0;
}

ssize_t http_copy_state(const struct http_copy *c, size_t clear, void *state, size_t max)
{
	uint8_t secrets[XOS_SERVICE_COPY_STATE_MAX];
	struct buf tls = buf_of(secrets, sizeof(secrets));
	struct wire_vn_http m = { .id = c->id,
				  .number = c->number,
				  .index = c->index,
				  .has_index = c->index != 0,
				  .form = c->form,
				  .has_form = true };
	struct buf b = buf_of(state, max);
	int err = c->guest ? guest_export(c->guest, clear, &tls) : 0;

	m.tls = buf_bytes(&tls);
	m.has_tls = c->guest != NULL;
	if (!err)
		err = wire_vn_http_encode(&m, &b);
	explicit_bzero(secrets, tls.len);
	return err ? err : (ssize_t)b.len;
}

/* With TLS the input is copied as it was decrypted, followed by the record that is incomplete. */
void http_copy_send(struct http_copy *c, struct bytes state, struct bytes ahead, struct bytes out,
		    void (*then)(void *ctx))
{
	static uint8_t in[XOS_SERVICE_COPY_MAX];
	const struct bytes parts[] = { bytes_of(c->raw, c->raw_len), ahead,
				       c->guest ? guest_partial(c->guest) : bytes_of(NULL, 0) };
	struct xos_service_copy m = { .number = ++c->at,
				      .in = in,
				      .in_len = c->raw_len + ahead.len + parts[2].len,
				      .out = out.data,
				      .out_len = out.len,
				      .state = state.data,
				      .state_len = state.len };
	int err;

	if (!c->then) {
		c->until_ns = env_now(c->env) + HTTP_COPY_NS;
		env_timer_set(c->env, &c->look, LOOK_NS);
	}
	c->then = then;
	for (size_t i = 0, at = 0; i < 3 && m.in_len <= sizeof(in); at += parts[i++].len) {
		if (parts[i].len)
			memcpy(in + at, parts[i].data, parts[i].len);
	}
	err = xos_service_copy(c->vip, c->fd, &m);
	if (!err)
		return;
	c->counters->uncopied++;
	copy_go_on(c);
}

void http_copy_make(struct http_copy *c, struct bytes ahead, struct bytes out,
		    void (*then)(void *ctx))
{
	uint8_t state[XOS_SERVICE_COPY_STATE_MAX];
	ssize_t len = http_copy_state(c, c->raw_len + ahead.len, state, sizeof(state));

	/* libxos refuses what is too long, and voids the previous copy. */
	http_copy_send(c, bytes_of(state, len < 0 ? sizeof(state) + 1 : (size_t)len), ahead, out,
		       then);
}

bool http_copy_made(struct http_copy *c, uint64_t number, int err)
{
	if (err == -ESTALE || c->gone) {
		c->gone = true;
		return true;
	}
	if (number != c->at)
		return true;
	if (err == -EAGAIN)
		return false;
	c->counters->copies += !err;
	c->counters->uncopied += err != 0;
	copy_go_on(c);
	return true;
}
