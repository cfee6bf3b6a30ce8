// SPDX-License-Identifier: GPL-2.0-or-later
#include "client.h"

#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#include <common/base/be.h>
#include <common/base/bounds.h>
#include <common/wire/fragment.h>
#include <common/wire/generated/control.h>

/* The agent may be silent for one millisecond longer for each of this many bytes of a large request. */
#define LARGE_BYTES_PER_MS 128
/* Times within the timeout that the deadlines of queued requests are renewed. */
#define RENEWALS	   64
/* Silence after which client.alive is called. */
#define ALIVE_MS	   5000

struct packet {
	struct cds_list_head node;
	size_t len;
	uint8_t data[] counted_by(len);
};

static uint64_t now_ms(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return (uint64_t)t.tv_sec * 1000 + (uint64_t)t.tv_nsec / 1000000;
}

static int connect_to(struct client *c, const struct sockaddr_un *to)
{
	struct timeval t = { .tv_sec = c->timeout_ms / 1000,
			     .tv_usec = c->timeout_ms % 1000 * 1000 };

	c->fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
	/* An agent that is stopped reads nothing. */
	if (c->fd < 0 || setsockopt(c->fd, SOL_SOCKET, SO_SNDTIMEO, &t, sizeof(t)) ||
	    connect(c->fd, (const struct sockaddr *)to, sizeof(*to)))
		return -errno;
	return 0;
}

/* An agent that does not know this refuses a request that nobody made here: that is not looked at. */
static int say_packs(struct client *c)
{
	uint8_t room[128];
	struct buf b = buf_of(room, sizeof(room));
	int err = wire_ctl_packs_encode(&(struct wire_ctl_packs){ 0 }, &b);

	return err || send(c->fd, b.data, b.len, MSG_NOSIGNAL) == (ssize_t)b.len ? err : -errno;
}

int client_open(struct client *c, const char *path, unsigned int timeout_ms)
{
	struct sockaddr_un sun = { .sun_family = AF_UNIX };
	int err;

	*c = (struct client){ .fd = -1, .reply_fd = -1, .timeout_ms = timeout_ms };
	CDS_INIT_LIST_HEAD(&c->calls);
	CDS_INIT_LIST_HEAD(&c->unread);
	if (strlen(path) >= sizeof(sun.sun_path))
		return -ENAMETOOLONG;
	strcpy(sun.sun_path, path);
	c->buf = malloc(2 * (size_t)CLIENT_MSG_MAX);
	if (!c->buf)
		return -ENOMEM;
	err = connect_to(c, &sun);
	c->reply_fd = c->fd;
	if (!err)
		err = say_packs(c);
	if (err)
		client_close(c);
	return err;
}

static void request_over(struct client *c, struct client_request *req, int err)
{
	cds_list_del(&req->node);
	c->under_way--;
	c->older -= c->older && (int32_t)(req->seq - c->before) <= 0;
	c->inside = true;
	req->done(req, err);
	c->inside = false;
}

/* The connection is of no use any more. */
static void client_fail(struct client *c, int err)
{
	c->error = err;
	c->text[0] = 0;
	while (!cds_list_empty(&c->calls))
		request_over(c, cds_list_first_entry(&c->calls, struct client_request, node), err);
}

/* Receive a packet, or the next bytes of the pipe. Return: as recv(2). */
static ssize_t packet_read(const struct client *c, uint8_t *into, size_t len)
{
	if (c->reply_fd != c->fd)
		return read(c->reply_fd, into, len);
	return recv(c->fd, into, len, MSG_DONTWAIT);
}

/* Return: the bytes that packet_read() would give, or -1. */
static ssize_t packet_len(const struct client *c)
{
	int len;

	if (c->reply_fd == c->fd)
		return recv(c->fd, NULL, 0, MSG_DONTWAIT | MSG_PEEK | MSG_TRUNC);
	if (ioctl(c->reply_fd, FIONREAD, &len))
		return -1;
	return len < CLIENT_MSG_MAX ? len : CLIENT_MSG_MAX;
}

/* Append the next packet to what @c->buf has. Return: as recv(2). */
static ssize_t packet_take(struct client *c)
{
	struct packet *p;
	size_t len;

	if (cds_list_empty(&c->unread))
		return packet_read(c, c->buf + c->partial, CLIENT_MSG_MAX);
	p = cds_list_first_entry(&c->unread, struct packet, node);
	len = p->len;
	memcpy(c->buf + c->partial, p->data, len);
	cds_list_del(&p->node);
	free(p);
	return (ssize_t)len;
}

/* Receive a packet for a later client_take(). */
static int packet_keep(struct client *c)
{
	ssize_t n = packet_len(c);
	struct packet *p;

	if (n <= 0 || n > CLIENT_MSG_MAX)
		return n > 0 ? -EPROTO : -ECONNRESET;
	p = malloc(sizeof(*p) + (size_t)n);
	if (!p)
		return -ENOMEM;
	p->len = (size_t)n;
	if (packet_read(c, p->data, p->len) != n) {
		free(p);
		return -ECONNRESET;
	}
	cds_list_add_tail(&p->node, &c->unread);
	return 0;
}

void client_close(struct client *c)
{
	if (c->fd < 0 && !c->buf)
		return;
	client_fail(c, -ECANCELED);
	client_pipe_close(&c->pipe);
	if (c->reply_fd != c->fd)
		close(c->reply_fd);
	if (c->fd >= 0)
		close(c->fd);
	while (!cds_list_empty(&c->unread))
		packet_take(c);
	free(c->buf);
	fragments_drop(&c->arriving);
	c->fd = c->reply_fd = -1;
	c->buf = NULL;
}

/* The request is heard of. The list stays in the order of the deadlines. */
static void renew(struct client *c, struct client_request *req, uint64_t extra_ms)
{
	struct cds_list_head *after = c->calls.prev;

	req->until_ms = now_ms() + c->timeout_ms + extra_ms;
	while (after != &c->calls &&
	       cds_list_entry(after, struct client_request, node)->until_ms > req->until_ms)
		after = after->prev;
	cds_list_add(&req->node, after);
}

/* The agent starts requests in order, so those after @seq may only have been waiting for their turn. */
static void renew_later(struct client *c, uint32_t seq)
{
	struct client_request *req, *next;
	uint64_t now = now_ms();

	if (now < c->renew_ms)
		return;
	c->renew_ms = now + c->timeout_ms / RENEWALS;
	cds_list_for_each_entry_safe(req, next, &c->calls, node) {
		if (req->until_ms >= now + c->timeout_ms)
			return;
		if ((int32_t)(req->seq - seq) > 0) {
			cds_list_del(&req->node);
			renew(c, req, 0);
		}
	}
}

/* As poll(2), but it may return early. Return: false if the agent hangs, which fails @c. */
static bool await_agent(struct client *c, struct pollfd *p, nfds_t n, int timeout_ms)
{
	bool check = c->alive && timeout_ms > ALIVE_MS;

	if (poll(p, n, check ? ALIVE_MS : timeout_ms) || !check || c->alive(c))
		return true;
	client_fail(c, -ETIMEDOUT);
	return false;
}

/*
 * @wait_ms: how long the agent may be silent; 0 returns -EAGAIN instead of waiting. The agent stops
 * reading while many replies wait for the client, so these are received meanwhile.
 */
static int send_packet(struct client *c, struct bytes packet, uint64_t wait_ms)
{
	uint64_t until_ms = 0;
	int err = 0;

	while (!err && send(c->fd, packet.data, packet.len, MSG_NOSIGNAL | MSG_DONTWAIT) < 0) {
		struct pollfd p[] = { { .fd = c->reply_fd, .events = POLLIN },
				      { .fd = c->fd, .events = POLLOUT } };
		uint64_t now;

		if (errno != EAGAIN || !wait_ms)
			return -errno;
		now = now_ms();
		until_ms = until_ms ?: now + wait_ms;
		if (now >= until_ms ||
		    !await_agent(c, p, 2,
				 until_ms - now < INT_MAX ? (int)(until_ms - now) : INT_MAX))
			return -ETIMEDOUT;
		if (p->revents & POLLIN) {
			err = packet_keep(c);
			until_ms = 0;
		}
	}
	return err;
}

/* Once the first fragment has gone, the others are waited for. */
static int send_fragments(struct client *c, struct bytes msg, uint64_t wait_ms)
{
	uint8_t *mem = malloc(FRAGMENT_LEN_MAX);
	int err = mem ? 0 : -ENOMEM;

	for (size_t at = 0; !err && at < msg.len;) {
		err = send_packet(c, fragment_encode(msg, &at, mem), wait_ms);
		wait_ms = c->timeout_ms + msg.len / LARGE_BYTES_PER_MS;
	}
	free(mem);
	return err;
}

static int send_request(struct client *c, struct bytes msg, uint64_t wait_ms)
{
	if (client_pipe_send(&c->pipe, c->fd, c->seq, msg, now_ms()))
		return 0;
	if (msg.len > CLIENT_MSG_MAX)
		return send_fragments(c, msg, wait_ms);
	return send_packet(c, msg, wait_ms);
}

static void request_await(struct client *c, struct client_request *req, uint64_t extra_ms)
{
	req->seq = c->seq;
	c->under_way++;
	renew(c, req, extra_ms);
}

int client_begin(struct client *c, struct client_request *req, struct bytes msg, bool wait)
{
	int err = c->error ?: send_request(c, msg, wait ? c->timeout_ms : 0);

	if (!err)
		request_await(c, req, msg.len > CLIENT_MSG_MAX ? msg.len / LARGE_BYTES_PER_MS : 0);
	return err;
}

static int take_done(struct client *c, struct bytes msg)
{
	struct wire_ctl_done done;

	if (wire_ctl_done_decode(msg, &done))
		return -EPROTO;
	if (done.text.len)
		snprintf(c->text, sizeof(c->text), "%.*s", (int)done.text.len,
			 (const char *)done.text.data);
	return -(int)done.error;
}

static struct client_request *request_of(struct client *c, uint32_t seq)
{
	struct client_request *req;

	cds_list_for_each_entry(req, &c->calls, node) {
		if (req->seq == seq)
			return req;
	}
	return NULL;
}

static void hand_on(struct client *c, struct bytes msg)
{
	struct client_request *req;
	struct wire_header h;
	uint32_t seq;
	int err = 0;

	if (wire_header_decode(msg, &h)) {
		client_fail(c, -EPROTO);
		return;
	}
	seq = wire_seq(h.body);
	client_pipe_answered(&c->pipe, seq, msg);
	req = request_of(c, seq);
	/* Whoever asked for this did not wait for it. */
	if (!req)
		return;
	c->text[0] = 0;
	if (h.type == WIRE_CTL_DONE) {
		if (c->under_way > 1)
			renew_later(c, req->seq);
		request_over(c, req, take_done(c, msg));
		return;
	}
	cds_list_del(&req->node);
	renew(c, req, 0);
	c->inside = true;
	if (req->item)
		err = req->item(req->ctx, h.type, msg);
	c->inside = false;
	if (err)
		request_over(c, req, err);
}

static void take_fragment(struct client *c, struct bytes msg)
{
	struct wire_ctl_fragment m;
	int res = wire_ctl_fragment_decode(msg, &m) ? -EBADMSG : fragment_add(&c->arriving, &m);

	if (res < 0)
		client_fail(c, res == -ENOMEM ? res : -EPROTO);
	if (res > 0)
		hand_on(c, buf_bytes(&c->arriving));
	if (res)
		fragments_drop(&c->arriving);
}

/* One packet may hold several messages. A read of the pipe may end inside one. */
static void hand_all_on(struct client *c, size_t have)
{
	size_t at = 0, len;

	while (at < have && !c->error) {
		int err = wire_frame_len(bytes_of(c->buf + at, have - at), &len);

		if (!err && len > have - at)
			err = len > CLIENT_MSG_MAX ? -EMSGSIZE : -EAGAIN;
		if (err == -EAGAIN && c->reply_fd != c->fd)
			break;
		if (err) {
			client_fail(c, -EPROTO);
			return;
		}
		if (be16_load(c->buf + at + WIRE_OFF_TYPE) == WIRE_CTL_FRAGMENT)
			take_fragment(c, bytes_of(c->buf + at, len));
		else
			hand_on(c, bytes_of(c->buf + at, len));
		at += len;
	}
	c->partial = c->error ? 0 : have - at;
	if (c->partial && at)
		memmove(c->buf, c->buf + at, c->partial);
}

static void expire(struct client *c)
{
	struct client_request *req;

	while (!cds_list_empty(&c->calls)) {
		req = cds_list_first_entry(&c->calls, struct client_request, node);
		if (req->until_ms > now_ms())
			return;
		c->text[0] = 0;
		request_over(c, req, -ETIMEDOUT);
	}
}

int client_left_ms(const struct client *c)
{
	const struct client_request *req;
	uint64_t now = now_ms();

	if (c->unread.next != &c->unread && !c->error)
		return 0;
	if (c->calls.next == &c->calls)
		return -1;
	req = cds_list_first_entry(&c->calls, struct client_request, node);
	return req->until_ms > now ? (int)(req->until_ms - now) : 0;
}

bool client_take(struct client *c, bool wait)
{
	struct pollfd p = { .fd = c->reply_fd, .events = POLLIN };
	ssize_t n;

	if (c->error || c->inside)
		return false;
	if (wait && !await_agent(c, &p, 1, client_left_ms(c)))
		return false;
	n = packet_take(c);
	if (n > 0)
		hand_all_on(c, c->partial + (size_t)n);
	else if (n < 0 && (errno == EAGAIN || errno == EINTR))
		expire(c);
	else
		client_fail(c, n ? -errno : -ECONNRESET);
	return n > 0;
}

/* A request that somebody waits for. */
struct waited {
	struct client_request req;
	bool over;
	int err;
};

static void waited_done(struct client_request *req, int err)
{
	struct waited *w = (struct waited *)req;

	w->over = true;
	w->err = err;
}

int client_call(struct client *c, struct bytes msg, client_item_fn item, void *ctx)
{
	struct waited w = { .req = { .item = item, .ctx = ctx, .done = waited_done } };

	if (c->inside)
		return -EDEADLK;
	c->text[0] = 0;
	w.err = client_begin(c, &w.req, msg, true);
	w.over = w.err != 0;
	while (!w.over)
		client_take(c, true);
	return w.err;
}

void client_reply_pipe(struct client *c)
{
	struct waited w = { .req.done = waited_done };
	int fd;

	if (c->error || c->inside || c->under_way)
		return;
	fd = client_reply_pipe_offer(c->fd, client_next_seq(c));
	if (fd < 0)
		return;
	request_await(c, &w.req, 0);
	while (!w.over)
		client_take(c, true);
	c->text[0] = 0;
	/* The agent may still change to the pipe, so the socket is of no use either. */
	if (w.err == -ETIMEDOUT)
		client_fail(c, -ECONNRESET);
	if (w.err)
		close(fd);
	else
		c->reply_fd = fd;
}
