// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/net/conn.h>

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include <common/secure/tls_io.h>

#define READ_SIZE 4096

static void turn(void *ctx)
{
	struct conn *c = ctx;

	c->ready(c->ctx, 0);
}

void conn_init(struct conn *c, struct env_uv *env, int fd, size_t out_max,
	       void (*ready)(void *ctx, int events), void *ctx)
{
	int one = 1;

	c->env = env;
	c->fd = fd;
	c->out_max = out_max;
	c->ready = ready;
	c->ctx = ctx;
	c->turn = (struct env_timer){ .fire = turn, .ctx = c };
	setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &one, sizeof(one));
}

int conn_start(struct conn *c)
{
	return env_uv_poll_add(c->env, c->fd, ENV_UV_READ, c->ready, c->ctx, &c->poll);
}

void conn_exit(struct conn *c)
{
	env_timer_cancel(env_uv_env(c->env), &c->turn);
	env_uv_poll_del(c->poll);
	guest_free(c->guest);
	free(c->out);
}

void conn_wake(struct conn *c)
{
	if (!env_timer_armed(&c->turn))
		env_timer_set(env_uv_env(c->env), &c->turn, 0);
}

void conn_kill(struct conn *c)
{
	c->dead = true;
	conn_wake(c);
}

static int output_add(void *ctx, struct bytes data)
{
	struct conn *c = ctx;
	size_t cap = c->out_cap ? c->out_cap : 2048;

	if (data.len > c->out_max - c->out_len)
		return -ENOBUFS;
	while (cap < c->out_len + data.len)
		cap *= 2;
	if (cap != c->out_cap) {
		uint8_t *out = realloc(c->out, cap);

		if (!out)
			return -ENOMEM;
		c->out = out;
		c->out_cap = cap;
	}
	if (data.len)
		memcpy(c->out + c->out_len, data.data, data.len);
	c->out_len += data.len;
	return 0;
}

static int input_add(void *ctx, struct bytes data)
{
	struct conn *c = ctx;

	if (data.len > sizeof(c->in) - c->in_len)
		return -ENOBUFS;
	memcpy(c->in + c->in_len, data.data, data.len);
	c->in_len += data.len;
	return 0;
}

static void guest_ended(void *ctx)
{
	conn_kill(ctx);
}

int conn_tls(struct conn *c, struct secure *secure, const struct xos_addr *from)
{
	const struct guest_owner owner = { output_add, input_add, guest_ended, c };

	return guest_new(secure, from, &owner, &c->guest);
}

void conn_write(struct conn *c, struct bytes data)
{
	if (!c->dead && (c->guest ? guest_write(c->guest, data) : output_add(c, data)))
		conn_kill(c);
}

void conn_flush(struct conn *c)
{
	while (c->out_at < c->out_len) {
		ssize_t n = send(c->fd, c->out + c->out_at, c->out_len - c->out_at,
				 MSG_NOSIGNAL | MSG_DONTWAIT);

		if (n < 0 && errno == EINTR)
			continue;
		if (n < 0) {
			c->dead = c->dead || errno != EAGAIN;
			return;
		}
		c->out_at += (size_t)n;
	}
	c->out_at = 0;
	c->out_len = 0;
	/* An idle connection does not keep the buffer of a long response. */
	if (c->out_cap > READ_SIZE) {
		free(c->out);
		c->out = NULL;
		c->out_cap = 0;
	}
}

/* A read may complete a TLS record, which is not taken in parts. */
bool conn_can_read(const struct conn *c)
{
	size_t most = c->guest ? READ_SIZE + TLS_RECORD_MAX : READ_SIZE;

	return c->ended || (!c->dead && sizeof(c->in) - c->in_len >= most);
}

void conn_read(struct conn *c)
{
	uint8_t data[READ_SIZE];
	ssize_t n = recv(c->fd, data, sizeof(data), MSG_DONTWAIT);

	if ((n < 0 && (errno == EAGAIN || errno == EINTR)) || (n > 0 && c->ended))
		return;
	if (n <= 0) {
		c->dead = true;
	} else if (!c->guest) {
		input_add(c, bytes_of(data, (size_t)n));
	} else if (guest_feed(c->guest, bytes_of(data, (size_t)n))) {
		/* An alert may say why. */
		conn_flush(c);
		c->dead = true;
	}
}

void conn_consume(struct conn *c, size_t len)
{
	c->in_len -= len;
	memmove(c->in, c->in + len, c->in_len);
}

void conn_end(struct conn *c)
{
	c->ended = true;
	shutdown(c->fd, SHUT_WR);
}

void conn_watch(struct conn *c, bool read, bool write)
{
	env_timer_cancel(env_uv_env(c->env), &c->turn);
	env_uv_poll_events(c->poll, (read ? ENV_UV_READ : 0) | (write ? ENV_UV_WRITE : 0));
}
