// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/daemon/control_priv.h>

#include <errno.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <common/base/assert.h>
#include <common/base/bounds.h>
#include <common/base/list.h>
#include <common/daemon/health_table.h>
#include <common/env/level.h>
#include <common/wire/fragment.h>
#include <common/wire/generated/control.h>
#include <common/wire/send_fd.h>

/* Messages of one turn of the loop that go to a client together: bytes. */
#define PACK_MAX  4096
/* Requests that are read from a client before the others get their turn. */
#define READS_MAX 32

/* A message that waits for its client. A pipe may have taken its first @sent bytes. */
struct queued {
	struct cds_list_head node;
	size_t len;
	size_t sent;
	uint8_t data[] counted_by(len);
};

struct control_client *control_client_get(struct control_client *c)
{
	c->refs++;
	return c;
}

void control_client_put(struct control_client *c)
{
	xassert(c->refs);
	if (--c->refs)
		return;
	free(c->pack);
	free(c);
}

void *control_client_state(struct control_client *c)
{
	return c->state;
}

bool control_client_open(const struct control_client *c)
{
	return c->fd >= 0 || c->sink;
}

void control_wait_stop(struct control_wait *w)
{
	if (w->node.next)
		cds_list_del(&w->node);
	w->node.next = NULL;
}

/* Those who wait by now; each may end others, wait again, or close the client. */
static void client_drained(struct control_client *c)
{
	CDS_LIST_HEAD(now);

	cds_list_splice(&c->waits, &now);
	CDS_INIT_LIST_HEAD(&c->waits);
	while (!cds_list_empty(&now)) {
		struct control_wait *w = cds_list_first_entry(&now, struct control_wait, node);

		control_wait_stop(w);
		w->drained(w->ctx);
	}
}

static void client_charge(struct control_client *c)
{
	size_t request = c->memory.budget && !c->memory.waits ? c->memory.amount : 0;

	account_set(&c->account, c->queued + request);
}

static void arriving_drop(struct control_client *c)
{
	fragments_drop(&c->arriving);
	budget_return(&c->memory);
	client_charge(c);
}

static void client_remove(struct control_client *c)
{
	cds_list_del(&c->node);
	cds_list_splice(&c->holds, &c->waits);
	CDS_INIT_LIST_HEAD(&c->holds);
	client_drained(c);
}

/* Return: the bytes taken, or a negative errno. Only a pipe takes a part of @msg. */
static ssize_t client_write(struct control_client *c, struct bytes msg)
{
	ssize_t n = c->replies.poll ? write(c->replies.fd, msg.data, msg.len) :
				      send(c->fd, msg.data, msg.len, MSG_NOSIGNAL | MSG_DONTWAIT);

	return n >= 0 ? n : errno == EAGAIN || errno == EINTR ? 0 : -errno;
}

void control_client_close(struct control_client *c)
{
	struct queued *q, *next;

	if (c->fd < 0)
		return;
	env_timer_cancel(env_uv_env(c->server->env), &c->turn);
	if (c->packed && !c->queued)
		client_write(c, bytes_of(c->pack, c->packed));
	control_pipe_close(c, &c->requests);
	control_pipe_close(c, &c->replies);
	env_uv_poll_del(c->poll);
	close(c->fd);
	c->fd = -1;
	cds_list_for_each_entry_safe(q, next, &c->queue, node) {
		cds_list_del(&q->node);
		free(q);
	}
	c->queued = 0;
	arriving_drop(c);
	account_close(&c->account);
	env_timer_cancel(env_uv_env(c->server->env), &c->closing);
	slot_release(&c->slot);
	client_remove(c);
	if (c->server->config.closed)
		c->server->config.closed(c->server->config.ctx, c);
	control_client_put(c);
}

static void close_fire(void *ctx)
{
	control_client_close(ctx);
}

/* Closing runs callbacks that free the client's requests, and the caller may be using one. */
static void client_close_later(void *ctx)
{
	struct control_client *c = ctx;

	if (!env_timer_armed(&c->closing))
		env_timer_set(env_uv_env(c->server->env), &c->closing, 0);
}

static bool client_usable(const struct control_client *c)
{
	return c->fd >= 0 && !env_timer_armed(&c->closing);
}

bool control_client_behind(const struct control_client *c)
{
	return c->queued && (c->queued > CONTROL_QUEUE_MAX || account_is_tight(&c->account));
}

bool control_client_admits(struct control_client *c, size_t bytes)
{
	return account_admits(c->sink ? c->local_account : &c->account, bytes);
}

static bool client_may_read(struct control_client *c)
{
	return client_usable(c) && cds_list_empty(&c->holds) && !c->memory.waits &&
	       !control_client_behind(c);
}

static void client_watch(void *ctx)
{
	struct control_client *c = ctx;
	int in = client_may_read(c) ? ENV_UV_READ : 0, out = c->queued ? ENV_UV_WRITE : 0;

	if (c->fd < 0)
		return;
	client_charge(c);
	account_output(&c->account, c->queued, false);
	env_uv_poll_events(c->poll, c->replies.poll ? in : in | out);
	if (c->requests.poll)
		env_uv_poll_events(c->requests.poll, in);
	if (c->replies.poll)
		env_uv_poll_events(c->replies.poll, out);
}

/* Most clients send nothing meanwhile, so the socket stays in the poll set until this one does. */
void control_hold(struct control_client *c, struct control_wait *w)
{
	xassert(!w->node.next && control_client_open(c));
	cds_list_add_tail(&w->node, &c->holds);
}

/* A large request that is held has been copied, so it still needs its memory. */
static void memory_release(struct control_client *c)
{
	if (!c->arriving.data && cds_list_empty(&c->holds))
		budget_return(&c->memory);
	client_charge(c);
}

void control_release(struct control_client *c, struct control_wait *w)
{
	control_wait_stop(w);
	memory_release(c);
	client_watch(c);
}

/* Send what is queued as far as it goes. */
static void client_flush(struct control_client *c)
{
	struct queued *q, *next;

	cds_list_for_each_entry_safe(q, next, &c->queue, node) {
		ssize_t n = client_write(c, bytes_of(q->data + q->sent, q->len - q->sent));

		if (n < 0) {
			control_client_close(c);
			return;
		}
		q->sent += (size_t)n;
		account_output(&c->account, true, n > 0);
		if (q->sent < q->len)
			return;
		c->queued -= q->len;
		client_charge(c);
		cds_list_del(&q->node);
		free(q);
	}
	client_watch(c);
	client_drained(c);
}

static int client_enqueue(struct control_client *c, struct bytes msg)
{
	struct queued *q = NULL;

	if (c->account.user &&
	    c->queued + msg.len <= (c->large ? CONTROL_LARGE_MAX : CONTROL_QUEUE_MAX))
		q = malloc(sizeof(*q) + msg.len);
	if (!q) {
		c->server->counters.overflow++;
		client_close_later(c);
		return -ECONNRESET;
	}
	q->len = msg.len;
	q->sent = 0;
	memcpy(q->data, msg.data, msg.len);
	cds_list_add_tail(&q->node, &c->queue);
	c->queued += msg.len;
	client_watch(c);
	return 0;
}

struct buf control_room(void)
{
	static uint8_t room[CONTROL_MSG_MAX + WIRE_CTL_LARGE_MAX];

	return buf_of(room, sizeof(room));
}

static int client_send(struct control_client *c, struct bytes msg)
{
	ssize_t n = c->queued ? 0 : client_write(c, msg);

	if (n < 0) {
		client_close_later(c);
		return -ECONNRESET;
	}
	if ((size_t)n == msg.len)
		return 0;
	return client_enqueue(c, bytes_of(msg.data + n, msg.len - (size_t)n));
}

static int pack_send(struct control_client *c)
{
	struct bytes all = bytes_of(c->pack, c->packed);

	if (!c->packed)
		return 0;
	c->packed = 0;
	return client_send(c, all);
}

static void pack_turn(void *ctx)
{
	pack_send(ctx);
}

_Static_assert(PACK_MAX <= PIPE_BUF, "a pipe takes a pack whole or not at all");

/* Send the pack now if that works. An error is left to the timer. */
static void pack_try(struct control_client *c)
{
	if (!c->packed || c->queued || client_write(c, bytes_of(c->pack, c->packed)) <= 0)
		return;
	c->packed = 0;
	env_timer_cancel(env_uv_env(c->server->env), &c->turn);
}

void control_large_answer(struct control_client *c)
{
	c->large = true;
}

static int send_fragments(struct control_client *c, struct bytes msg)
{
	static uint8_t mem[FRAGMENT_LEN_MAX];
	int err = 0;

	control_large_answer(c);
	for (size_t at = 0; !err && at < msg.len;)
		err = client_send(c, fragment_encode(msg, &at, mem));
	return err;
}

int control_send(struct control_client *c, struct bytes msg)
{
	int err = 0;

	if (c->sink) {
		c->sink(c->sink_ctx, msg);
		return 0;
	}
	if (!client_usable(c))
		return -ECONNRESET;
	if (c->packed + msg.len > PACK_MAX)
		err = pack_send(c);
	if (!err && msg.len > CONTROL_MSG_MAX)
		return send_fragments(c, msg);
	if (err || !c->packs || msg.len > PACK_MAX)
		return err ? err : client_send(c, msg);
	memcpy(c->pack + c->packed, msg.data, msg.len);
	c->packed += msg.len;
	if (!env_timer_armed(&c->turn))
		env_timer_set(env_uv_env(c->server->env), &c->turn, 0);
	return 0;
}

int control_send_fd(struct control_client *c, struct bytes msg, int fd)
{
	int err;

	if (!client_usable(c) || c->replies.poll || pack_send(c))
		return -ECONNRESET;
	if (c->queued)
		return -EAGAIN;
	err = wire_send_fd(c->fd, msg, fd, MSG_DONTWAIT);
	if (!err)
		return 0;
	return err == -EAGAIN || err == -EINTR ? -EAGAIN : -ECONNRESET;
}

void control_done(struct control_client *c, uint32_t seq, int error, const char *fmt, ...)
{
	uint8_t room[WIRE_HEADER_LEN + 64 + CONTROL_TEXT_MAX];
	struct wire_ctl_done m = { .seq = seq, .error = (uint32_t)-error };
	struct buf b = buf_of(room, sizeof(room));
	char text[CONTROL_TEXT_MAX];
	va_list args;

	if (fmt) {
		va_start(args, fmt);
		vsnprintf(text, sizeof(text), fmt, args);
		va_end(args);
		m.text = bytes_str(text);
		m.has_text = true;
	} else if (error) {
		m.text = bytes_str(strerror(-error));
		m.has_text = true;
	}
	xassert(!wire_ctl_done_encode(&m, &b));
	/* No further reply can share the packet, so the client need not wait for the agent's other work. */
	if (!control_send(c, buf_bytes(&b)) && c->unanswered && !--c->unanswered)
		pack_try(c);
}

uint32_t control_number(struct bytes msg)
{
	struct wire_header h;

	return wire_header_decode(msg, &h) ? 0 : wire_seq(h.body);
}

void control_undecoded(struct control_client *c, struct bytes msg)
{
	control_done(c, control_number(msg), -EBADMSG, "the request cannot be decoded");
}

/* Who waits for a client that has nothing queued is called from the loop, too. */
void control_wake_drained(void *ctx)
{
	struct control_server *s = ctx;
	struct control_client *c;
	bool again;

	/* A waiter may close clients, so the list is read anew after each. */
	do {
		again = false;
		cds_list_for_each_entry(c, &s->clients, node) {
			if (!cds_list_empty(&c->waits) && !c->queued &&
			    !env_timer_armed(&c->closing)) {
				client_drained(c);
				again = true;
				break;
			}
		}
	} while (again);
}

void control_on_drain(struct control_client *c, struct control_wait *w)
{
	xassert(!w->node.next);
	cds_list_add_tail(&w->node, &c->waits);
	if (!control_client_open(c))
		client_drained(c);
	else if (!c->queued)
		env_uv_async_send(c->server->wake);
}

/* Receive one packet and the descriptor that came with it. */
static ssize_t client_recv(struct control_client *c, int *fd)
{
	union {
		char room[CMSG_SPACE(sizeof(int))];
		struct cmsghdr align;
	} control;
	struct iovec iov = { .iov_base = c->server->room, .iov_len = sizeof(c->server->room) };
	struct msghdr m = { .msg_iov = &iov,
			    .msg_iovlen = 1,
			    .msg_control = control.room,
			    /* Without the padding, which would take a second descriptor in. */
			    .msg_controllen = CMSG_LEN(sizeof(int)) };
	struct cmsghdr *cm;
	ssize_t n;

	*fd = -1;
	n = recvmsg(c->fd, &m, MSG_DONTWAIT | MSG_CMSG_CLOEXEC);
	if (n < 0)
		return -errno;
	cm = CMSG_FIRSTHDR(&m);
	if (cm && cm->cmsg_level == SOL_SOCKET && cm->cmsg_type == SCM_RIGHTS)
		memcpy(fd, CMSG_DATA(cm), sizeof(*fd));
	return m.msg_flags & (MSG_TRUNC | MSG_CTRUNC) ? -EMSGSIZE : n;
}

/* Without memory its messages go one by one, as to clients that know of nothing else. */
static void client_packs(struct control_client *c)
{
	if (!c->pack)
		c->pack = malloc(PACK_MAX);
	c->packs = c->pack != NULL;
}

/* Every agent reports its problems in the same way, so the server replies itself. */
static void send_problems(struct control_client *c, struct bytes msg)
{
	uint32_t seq = control_number(msg);

	for (int id = 0; id < HEALTH_COUNT; id++) {
		struct problem p;

		if (!health_describe(health_of_process(), id, "", &p))
			continue;
		if (c->mapped)
			problem_redact(&p);
		CONTROL_SAY(c, seq, ctl_problem, .name = p.name, .text = p.text,
			    .critical = p.critical);
	}
	control_done(c, seq, 0, NULL);
}

static void send_release(struct control_client *c, struct bytes msg)
{
	uint32_t seq = control_number(msg);

	CONTROL_SAY(c, seq, ctl_release_item, .version = bytes_str(XOS_VERSION),
		    .level = FEATURE_LEVEL_MAX);
	control_done(c, seq, 0, NULL);
}

/* Return: 1 if @c->arriving is now a whole request, 0 if not, or -EBADMSG. */
static int fragment_take(struct control_client *c, struct bytes msg)
{
	struct control_server *s = c->server;
	struct wire_ctl_fragment m;
	int res;

	if (wire_ctl_fragment_decode(msg, &m))
		return -EBADMSG;
	/* The rest of a request that was refused. */
	if (m.offset && !c->arriving.data)
		return 0;
	if (!m.offset)
		arriving_drop(c);
	res = fragment_add(&c->arriving, &m);
	/* The rest of the buffer is not touched until the claim is granted. */
	if (!res && !m.offset)
		s->counters.large_waits += !account_claim(&c->account, &c->memory, m.total);
	client_charge(c);
	if (res != -ENOMEM)
		return res;
	control_done(c, m.seq, -ENOBUFS, "the agent has no memory for this request");
	return 0;
}

static void fragment_read(struct control_client *c, struct bytes msg)
{
	struct control_server *s = c->server;
	int res = fragment_take(c, msg);
	struct buf whole = c->arriving;
	struct wire_header h;

	if (!res)
		return;
	if (res < 0 || wire_header_decode(buf_bytes(&whole), &h)) {
		s->counters.malformed++;
		control_client_close(c);
		return;
	}
	/* The handler may close the client. */
	c->arriving = (struct buf){ 0 };
	s->counters.requests++;
	c->unanswered++;
	s->config.request(s->config.ctx, c, h.type, buf_bytes(&whole), -1);
	fragments_drop(&whole);
	memory_release(c);
}

static void requests_ready(void *ctx, int events);

static void replies_ready(void *ctx, int events)
{
	struct control_client *c = control_client_get(ctx);

	client_flush(c);
	control_client_put(c);
}

static void request_pipe_take(struct control_client *c, struct bytes msg, int fd)
{
	int err = control_pipe_open(c, &c->requests, fd, ENV_UV_READ, requests_ready);

	client_watch(c);
	control_done(c, control_number(msg), err, NULL);
}

/* The response is the last message on the socket, so nothing may be queued before or with it. */
static void reply_pipe_take(struct control_client *c, struct bytes msg, int fd)
{
	struct control_pipe pipe = c->replies;
	int err = control_pipe_open(c, &pipe, fd, ENV_UV_WRITE, replies_ready);
	bool opened = !err;

	if (opened && (pack_send(c) || c->queued))
		err = -EBUSY;
	control_done(c, control_number(msg), err, NULL);
	if (!err && (pack_send(c) || c->queued))
		control_client_close(c);
	if (!err && c->fd >= 0)
		c->replies = pipe;
	else if (opened)
		control_pipe_close(c, &pipe);
}

/* @n: the result of reading a packet into the server's buffer. @fd came with it, or is -1. */
static void packet_handle(struct control_client *c, ssize_t n, int fd)
{
	struct control_server *s = c->server;
	struct bytes msg = bytes_of(s->room, n > 0 ? (size_t)n : 0);
	struct wire_header h;

	if (n <= 0 || wire_header_decode(msg, &h)) {
		s->counters.malformed += n != 0;
		if (fd >= 0)
			close(fd);
		control_client_close(c);
		return;
	}
	if (h.type == WIRE_CTL_PACKS && fd < 0) {
		client_packs(c);
		return;
	}
	if (h.type == WIRE_CTL_FRAGMENT && fd < 0) {
		fragment_read(c, msg);
		return;
	}
	/* The sender has given up any large request that it had begun. */
	arriving_drop(c);
	s->counters.requests++;
	c->unanswered++;
	if (h.type == WIRE_CTL_PROBLEMS && fd < 0)
		send_problems(c, msg);
	else if (h.type == WIRE_CTL_RELEASE && fd < 0)
		send_release(c, msg);
	else if (h.type == WIRE_CTL_REQUEST_PIPE)
		request_pipe_take(c, msg, fd);
	else if (h.type == WIRE_CTL_REPLY_PIPE)
		reply_pipe_take(c, msg, fd);
	else
		s->config.request(s->config.ctx, c, h.type, msg, fd);
}

/* Return: false if the pipe has no request. Only the socket ends a connection. */
static bool requests_read(struct control_client *c)
{
	ssize_t n = read(c->requests.fd, c->server->room, sizeof(c->server->room));

	if (n > 0)
		packet_handle(c, n, -1);
	else if (!n || errno != EAGAIN)
		control_pipe_close(c, &c->requests);
	return n > 0;
}

static void requests_ready(void *ctx, int events)
{
	struct control_client *c = control_client_get(ctx);
	uint32_t turn = 0;

	if (!client_may_read(c))
		client_watch(c);
	/* A client with several requests in flight has probably sent more, and they can share their work. */
	while (client_may_read(c) && c->requests.poll && requests_read(c) && c->unanswered > 1 &&
	       ++turn < READS_MAX)
		;
	control_client_put(c);
}

static void client_read(struct control_client *c)
{
	ssize_t n;
	int fd;

	/* The requests in the pipe were sent before those in the socket. */
	if (c->requests.poll && requests_read(c))
		return;
	n = client_recv(c, &fd);
	if (n != -EAGAIN && n != -EINTR)
		packet_handle(c, n, fd);
}

static void client_ready(void *ctx, int events)
{
	struct control_client *c = control_client_get(ctx);

	if (events & ENV_UV_WRITE && c->queued)
		client_flush(c);
	if (events & ENV_UV_READ && client_may_read(c))
		client_read(c);
	else
		client_watch(c);
	control_client_put(c);
}

/* Count the client against the limits of its user. Return: 0 or -ENOMEM. */
static int client_register(struct control_client *c)
{
	char user[16];

	snprintf(user, sizeof(user), "@%u", (unsigned int)c->cred.uid);
	c->account = (struct account){ .evict = client_close_later, .ctx = c };
	c->slot.ctx = c;
	if (!slots_add(&c->server->slots, &c->slot, bytes_of(&c->cred.uid, sizeof(c->cred.uid))))
		return -ENOMEM;
	return account_open(&c->account, env_uv_client_memory(c->server->env), user) ? 0 : -ENOMEM;
}

int control_client_create(struct control_server *s, int fd, const struct ucred *cred,
			  const char *user)
{
	struct control_client *c = calloc(1, sizeof(*c));
	int err;

	if (!c)
		return -ENOMEM;
	c->server = s;
	c->fd = fd;
	c->cred = *cred;
	c->mapped = *user;
	control_local_set_user(c, user, false);
	c->refs = 1;
	c->turn = (struct env_timer){ .fire = pack_turn, .ctx = c };
	c->closing = (struct env_timer){ .fire = close_fire, .ctx = c };
	CDS_INIT_LIST_HEAD(&c->queue);
	CDS_INIT_LIST_HEAD(&c->waits);
	CDS_INIT_LIST_HEAD(&c->holds);
	c->memory = (struct budget_claim){ .granted = client_watch, .ctx = c };
	err = client_register(c) ?:
		      env_uv_poll_add(s->env, fd, ENV_UV_READ, client_ready, c, &c->poll);
	if (err) {
		account_close(&c->account);
		slot_release(&c->slot);
		free(c);
		return err;
	}
	cds_list_add_tail(&c->node, &s->clients);
	s->counters.accepted++;
	return 0;
}

struct control_client *control_local_open(struct control_server *s, struct account *account,
					  void (*sink)(void *ctx, struct bytes msg), void *ctx)
{
	struct control_client *c = malloc(sizeof(*c));

	if (!c)
		return NULL;
	*c = (struct control_client){ .server = s,
				      .refs = 1,
				      .cred = { .pid = getpid(), .uid = geteuid() },
				      .fd = -1,
				      .local = true,
				      .local_account = account,
				      .sink = sink,
				      .sink_ctx = ctx };
	CDS_INIT_LIST_HEAD(&c->queue);
	CDS_INIT_LIST_HEAD(&c->waits);
	CDS_INIT_LIST_HEAD(&c->holds);
	cds_list_add_tail(&c->node, &s->clients);
	return c;
}

bool control_client_local(const struct control_client *c)
{
	return c->local;
}

void control_local_pause(struct control_client *c, bool paused)
{
	c->queued = paused;
	if (!paused && !cds_list_empty(&c->waits))
		env_uv_async_send(c->server->wake);
}

void control_claim_return(struct control_client *c, struct budget_claim *claim)
{
	if (c->sink && !c->memory.budget && !claim->waits)
		budget_move(&c->memory, claim);
	budget_return(claim);
}

void control_local_shut(struct control_client *c)
{
	c->sink = NULL;
}

void control_local_close(struct control_client *c)
{
	budget_return(&c->memory);
	c->sink = NULL;
	client_remove(c);
	control_client_put(c);
}
