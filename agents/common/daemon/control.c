// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/daemon/control.h>

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <common/base/escape.h>
#include <common/base/assert.h>
#include <common/base/list.h>
#include <common/daemon/health.h>
#include <common/env/ratelimit.h>
#include <common/wire/fragment.h>
#include <common/wire/generated/control.h>

#define GROUPS_MAX 256
/* Messages of one turn of the loop that go to a client together: bytes. */
#define PACK_MAX   4096

/* A message that waits for its client. */
struct queued {
	struct cds_list_head node;
	size_t len;
	uint8_t data[];
};

struct control_client {
	struct cds_list_head node;
	struct control_server *server;
	struct env_uv_poll *poll;
	struct cds_list_head queue;
	size_t queued;
	struct cds_list_head waits;
	struct cds_list_head holds;
	unsigned int refs;
	struct ucred cred;
	int fd;
	bool packs;
	struct env_timer turn;
	size_t packed;
	uint8_t *pack;
	bool large;
	struct buf arriving;
	struct budget_claim memory;
	void (*sink)(void *ctx, struct bytes msg);
	void *sink_ctx;
	_Alignas(uint64_t) uint8_t state[CONTROL_STATE_BYTES];
};

struct control_server {
	struct env_uv *env;
	struct control_config config;
	struct env_uv_poll *poll;
	struct env_uv_async *wake;
	struct env_timer again;
	struct cds_list_head clients;
	struct control_counters counters;
	struct ratelimit limit;
	unsigned int count;
	struct budget memory;
	int fd;
	uint8_t room[CONTROL_MSG_MAX];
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

static void arriving_drop(struct control_client *c)
{
	fragments_drop(&c->arriving);
	budget_return(&c->memory);
}

static void client_remove(struct control_client *c)
{
	cds_list_del(&c->node);
	cds_list_splice(&c->holds, &c->waits);
	CDS_INIT_LIST_HEAD(&c->holds);
	client_drained(c);
}

static void client_close(struct control_client *c)
{
	struct queued *q, *next;

	if (c->fd < 0)
		return;
	env_timer_cancel(env_uv_env(c->server->env), &c->turn);
	if (c->packed && !c->queued)
		send(c->fd, c->pack, c->packed, MSG_NOSIGNAL | MSG_DONTWAIT);
	env_uv_poll_del(c->poll);
	close(c->fd);
	c->fd = -1;
	cds_list_for_each_entry_safe(q, next, &c->queue, node) {
		cds_list_del(&q->node);
		free(q);
	}
	c->queued = 0;
	arriving_drop(c);
	c->server->count--;
	client_remove(c);
	if (c->server->config.closed)
		c->server->config.closed(c->server->config.ctx, c);
	control_client_put(c);
}

bool control_client_behind(const struct control_client *c)
{
	return c->queued > CONTROL_QUEUE_MAX;
}

static bool client_may_read(struct control_client *c)
{
	return cds_list_empty(&c->holds) && !c->memory.waits && !control_client_behind(c);
}

static void client_watch(void *ctx)
{
	struct control_client *c = ctx;

	if (c->fd >= 0)
		env_uv_poll_events(c->poll, (client_may_read(c) ? ENV_UV_READ : 0) |
						    (c->queued ? ENV_UV_WRITE : 0));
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
		if (send(c->fd, q->data, q->len, MSG_NOSIGNAL | MSG_DONTWAIT) < 0) {
			if (errno == EAGAIN || errno == EINTR)
				return;
			client_close(c);
			return;
		}
		c->queued -= q->len;
		cds_list_del(&q->node);
		free(q);
	}
	client_watch(c);
	client_drained(c);
}

static int client_enqueue(struct control_client *c, struct bytes msg)
{
	struct queued *q = NULL;

	if (c->queued + msg.len <= (c->large ? CONTROL_LARGE_MAX : CONTROL_QUEUE_MAX))
		q = malloc(sizeof(*q) + msg.len);
	if (!q) {
		c->server->counters.overflow++;
		client_close(c);
		return -ECONNRESET;
	}
	q->len = msg.len;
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
	if (c->queued)
		return client_enqueue(c, msg);
	if (send(c->fd, msg.data, msg.len, MSG_NOSIGNAL | MSG_DONTWAIT) >= 0)
		return 0;
	if (errno == EAGAIN || errno == EINTR)
		return client_enqueue(c, msg);
	client_close(c);
	return -ECONNRESET;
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
	if (c->fd < 0)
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
	union {
		char room[CMSG_SPACE(sizeof(int))];
		struct cmsghdr align;
	} control = { { 0 } };
	struct iovec iov = { .iov_base = (void *)(uintptr_t)msg.data, .iov_len = msg.len };
	struct msghdr m = { .msg_iov = &iov,
			    .msg_iovlen = 1,
			    .msg_control = control.room,
			    .msg_controllen = sizeof(control.room) };

	if (c->fd < 0 || pack_send(c))
		return -ECONNRESET;
	if (c->queued)
		return -EAGAIN;
	control.align.cmsg_level = SOL_SOCKET;
	control.align.cmsg_type = SCM_RIGHTS;
	control.align.cmsg_len = CMSG_LEN(sizeof(int));
	memcpy(CMSG_DATA(&control.align), &fd, sizeof(int));
	if (sendmsg(c->fd, &m, MSG_NOSIGNAL | MSG_DONTWAIT) >= 0)
		return 0;
	return errno == EAGAIN || errno == EINTR ? -EAGAIN : -ECONNRESET;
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
	control_send(c, buf_bytes(&b));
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
static void wake_drained(void *ctx)
{
	struct control_server *s = ctx;
	struct control_client *c;
	bool again;

	/* A waiter may close clients, so the list is read anew after each. */
	do {
		again = false;
		cds_list_for_each_entry(c, &s->clients, node) {
			if (!cds_list_empty(&c->waits) && !c->queued) {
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
		const struct health_problem *p = health_get(id);

		if (p->level != HEALTH_OK)
			CONTROL_SAY(c, seq, ctl_problem, .name = bytes_str(p->name),
				    .text = bytes_str(p->text),
				    .critical = p->level == HEALTH_CRITICAL);
	}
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
		budget_take(&s->memory, &c->memory, m.total);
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
		client_close(c);
		return;
	}
	/* The handler may close the client. */
	c->arriving = (struct buf){ 0 };
	s->counters.requests++;
	s->config.request(s->config.ctx, c, h.type, buf_bytes(&whole), -1);
	fragments_drop(&whole);
	memory_release(c);
}

static void client_read(struct control_client *c)
{
	struct control_server *s = c->server;
	struct wire_header h;
	struct bytes msg;
	ssize_t n;
	int fd;

	n = client_recv(c, &fd);
	if (n == -EAGAIN || n == -EINTR)
		return;
	msg = bytes_of(s->room, n > 0 ? (size_t)n : 0);
	if (n <= 0 || wire_header_decode(msg, &h)) {
		s->counters.malformed += n != 0;
		if (fd >= 0)
			close(fd);
		client_close(c);
		return;
	}
	if (h.type == WIRE_CTL_PACKS) {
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
	if (h.type == WIRE_CTL_PROBLEMS && fd < 0)
		send_problems(c, msg);
	else
		s->config.request(s->config.ctx, c, h.type, msg, fd);
}

static void client_ready(void *ctx, int events)
{
	struct control_client *c = control_client_get(ctx);

	if (events & ENV_UV_WRITE && c->queued)
		client_flush(c);
	if (events & ENV_UV_READ && c->fd >= 0 && client_may_read(c))
		client_read(c);
	else
		client_watch(c);
	control_client_put(c);
}

static bool in_group(int fd, const struct ucred *cred, gid_t gid)
{
	gid_t groups[GROUPS_MAX];
	socklen_t len = sizeof(groups);

	if (gid == (gid_t)-1)
		return false;
	if (cred->gid == gid)
		return true;
	if (getsockopt(fd, SOL_SOCKET, SO_PEERGROUPS, groups, &len))
		return false;
	for (size_t i = 0; i < len / sizeof(gid_t); i++) {
		if (groups[i] == gid)
			return true;
	}
	return false;
}

static bool is_admin(const struct ucred *cred)
{
	return !cred->uid || cred->uid == geteuid();
}

static bool may_connect(const struct control_server *s, int fd, struct ucred *cred)
{
	socklen_t len = sizeof(*cred);

	if (getsockopt(fd, SOL_SOCKET, SO_PEERCRED, cred, &len))
		return false;
	return is_admin(cred) || in_group(fd, cred, s->config.gid);
}

static void say_refused(struct control_server *s, const struct ucred *cred, const char *why)
{
	char who[64];

	snprintf(who, sizeof(who), "user %u, process %d", (unsigned int)cred->uid, (int)cred->pid);
	ratelimit_refused(&s->limit, env_uv_env(s->env), who, why);
}

bool control_client_admin(const struct control_client *c)
{
	return is_admin(&c->cred);
}

void control_client_who(const struct control_client *c, uid_t *uid, pid_t *pid)
{
	*uid = c->cred.uid;
	*pid = c->cred.pid;
}

#define AUDIT_NAME_MAX 128

void control_audit(struct env *env, const struct control_client *c, const char *what,
		   struct bytes name, bool done)
{
	uint8_t text[4 * AUDIT_NAME_MAX];
	struct buf out = buf_of(text, sizeof(text));

	if (name.len > AUDIT_NAME_MAX)
		name.len = AUDIT_NAME_MAX;
	xassert(!escape_put(name, &out));
	env_log(env, done ? ENV_INFO : ENV_WARN, ENV_SUB_CONTROL,
		"audit: user %u, process %d: %s%s%.*s%s", (unsigned int)c->cred.uid,
		(int)c->cred.pid, what, name.len ? " " : "", (int)out.len, text,
		done ? "" : ", refused");
}

static int client_create(struct control_server *s, int fd, const struct ucred *cred)
{
	struct control_client *c = calloc(1, sizeof(*c));
	int err;

	if (!c)
		return -ENOMEM;
	c->server = s;
	c->fd = fd;
	c->cred = *cred;
	c->refs = 1;
	c->turn = (struct env_timer){ .fire = pack_turn, .ctx = c };
	CDS_INIT_LIST_HEAD(&c->queue);
	CDS_INIT_LIST_HEAD(&c->waits);
	CDS_INIT_LIST_HEAD(&c->holds);
	c->memory = (struct budget_claim){ .granted = client_watch, .ctx = c };
	err = env_uv_poll_add(s->env, fd, ENV_UV_READ, client_ready, c, &c->poll);
	if (err) {
		free(c);
		return err;
	}
	cds_list_add_tail(&c->node, &s->clients);
	s->count++;
	s->counters.accepted++;
	return 0;
}

struct control_client *control_local_open(struct control_server *s,
					  void (*sink)(void *ctx, struct bytes msg), void *ctx)
{
	struct control_client *c = malloc(sizeof(*c));

	if (!c)
		return NULL;
	*c = (struct control_client){ .server = s,
				      .refs = 1,
				      .cred = { .pid = getpid(), .uid = geteuid() },
				      .fd = -1,
				      .sink = sink,
				      .sink_ctx = ctx };
	CDS_INIT_LIST_HEAD(&c->queue);
	CDS_INIT_LIST_HEAD(&c->waits);
	CDS_INIT_LIST_HEAD(&c->holds);
	cds_list_add_tail(&c->node, &s->clients);
	return c;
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

void control_local_close(struct control_client *c)
{
	budget_return(&c->memory);
	c->sink = NULL;
	client_remove(c);
	control_client_put(c);
}

static void listen_again(void *ctx)
{
	struct control_server *s = ctx;

	env_uv_poll_events(s->poll, ENV_UV_READ);
}

static void server_ready(void *ctx, int events)
{
	struct control_server *s = ctx;
	struct ucred cred;
	int fd = accept4(s->fd, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);

	if (fd < 0) {
		if (errno == EAGAIN || errno == EINTR || errno == ECONNABORTED)
			return;
		/* The one that waits would keep the loop busy. */
		s->counters.accept_failed++;
		env_uv_poll_events(s->poll, 0);
		env_timer_set(env_uv_env(s->env), &s->again, CONTROL_PAUSE_NS);
		return;
	}
	if (!may_connect(s, fd, &cred)) {
		s->counters.refused_credentials++;
		say_refused(s, &cred, "the user is not in the socket's group");
	} else if (s->count == CONTROL_CLIENTS_MAX) {
		s->counters.refused_limit++;
		say_refused(s, &cred, "there are too many clients");
	} else if (!client_create(s, fd, &cred)) {
		return;
	}
	close(fd);
}

/* Bind, with the group that may connect; nobody can until the mode is right. */
static int server_bind(struct control_server *s)
{
	struct sockaddr_un sun = { .sun_family = AF_UNIX };
	const char *path = s->config.path;
	struct stat st;
	mode_t mask;
	int err = 0;

	if (strlen(path) >= sizeof(sun.sun_path))
		return -ENAMETOOLONG;
	strcpy(sun.sun_path, path);
	if (!lstat(path, &st) && S_ISSOCK(st.st_mode))
		unlink(path);
	s->fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (s->fd < 0)
		return -errno;
	mask = umask(0177);
	if (bind(s->fd, (struct sockaddr *)&sun, sizeof(sun)))
		err = -errno;
	umask(mask);
	if (err)
		return err;
	if (s->config.gid != (gid_t)-1 &&
	    (chown(path, (uid_t)-1, s->config.gid) || chmod(path, 0660)))
		return -errno;
	return listen(s->fd, CONTROL_CLIENTS_MAX) ? -errno : 0;
}

int control_server_create(struct env_uv *env, const struct control_config *config,
			  struct control_server **out)
{
	struct control_server *s = calloc(1, sizeof(*s));
	int err;

	if (!s)
		return -ENOMEM;
	s->env = env;
	s->config = *config;
	s->fd = -1;
	s->again = (struct env_timer){ .fire = listen_again, .ctx = s };
	CDS_INIT_LIST_HEAD(&s->clients);
	budget_init(&s->memory, env_uv_env(env), CONTROL_LARGE_MAX, &s->counters.large_waits);
	err = server_bind(s);
	if (!err)
		err = env_uv_async_add(env, wake_drained, s, &s->wake);
	if (!err)
		err = env_uv_poll_add(env, s->fd, ENV_UV_READ, server_ready, s, &s->poll);
	if (err) {
		control_server_destroy(s);
		return err;
	}
	*out = s;
	return 0;
}

void control_server_destroy(struct control_server *s)
{
	struct control_client *c, *next;

	if (!s)
		return;
	cds_list_for_each_entry_safe(c, next, &s->clients, node)
		client_close(c);
	env_timer_cancel(env_uv_env(s->env), &s->again);
	env_uv_poll_del(s->poll);
	env_uv_async_del(s->wake);
	if (s->fd >= 0) {
		close(s->fd);
		unlink(s->config.path);
	}
	free(s);
}

const struct control_counters *control_counters(const struct control_server *s)
{
	return &s->counters;
}
