// SPDX-License-Identifier: GPL-2.0-or-later
#include "repair.h"

#include <errno.h>
#include <limits.h>
#include <linux/sockios.h>
#include <linux/tcp.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <common/env/env.h>
#include <common/env/socket.h>
#include <common/net/resolve.h>
#include <handoffd/fin.h>

#define RECORD_FORMAT  1
#define CONGESTION_MAX 16
/* tcp_send_rcvq() takes one allocation a call. */
#define CHUNK_LEN      (32 * 1024)
/* Of what is to be read at one moment; the client may send meanwhile. */
#define DUMP_TRIES     64
/* States as in tcp_info. */
#define ESTABLISHED    1
#define FIN_WAIT1      4
#define FIN_WAIT2      5
#define CLOSE_WAIT     8
#define SOCK_BUF_LOCK  72 /* SO_BUF_LOCK, Linux 5.14 */
#define OPT_USEC_TS    64 /* TCPI_OPT_USEC_TS, Linux 6.7 */
/* Option kinds (RFC 9293, 7323, 2018), which TCP_REPAIR_OPTIONS uses as names. */
#define KIND_MSS       2
#define KIND_WSCALE    3
#define KIND_SACK_PERM 4
#define KIND_TIMESTAMP 8

static int fail(struct repair_why *why, int err, const char *what)
{
	if (err)
		snprintf(why->text, sizeof(why->text), "%s: %s", what, strerror(-err));
	return err;
}

static int refuse(struct repair_why *why, int err, const char *text)
{
	snprintf(why->text, sizeof(why->text), "%s", text);
	return err;
}

static int set_int(int fd, int level, int name, int value)
{
	return setsockopt(fd, level, name, &value, sizeof(value)) ? -errno : 0;
}

static int get_int(int fd, int level, int name, uint32_t *value)
{
	socklen_t len = sizeof(*value);

	return getsockopt(fd, level, name, value, &len) ? -errno : 0;
}

static int get_info(int fd, struct tcp_info *info)
{
	socklen_t len = sizeof(*info);

	memset(info, 0, sizeof(*info));
	return getsockopt(fd, IPPROTO_TCP, TCP_INFO, info, &len) ? -errno : 0;
}

int repair_mode(int fd)
{
	uint32_t on = 0;
	int err;

	err = get_int(fd, IPPROTO_TCP, TCP_REPAIR, &on);
	return err ? err : !!on;
}

int repair_undo(int fd)
{
	int err;

	err = set_int(fd, IPPROTO_TCP, TCP_REPAIR, TCP_REPAIR_OFF_NO_WP);
	/* Leaving repair mode clears it, and a listener could not be restarted. */
	return err ? err : set_int(fd, SOL_SOCKET, SO_REUSEADDR, 1);
}

static bool movable(uint32_t state)
{
	return state == ESTABLISHED || state == FIN_WAIT1 || state == FIN_WAIT2 ||
	       state == CLOSE_WAIT;
}

/* The server has said that it ends. */
static bool ended(uint32_t state)
{
	return state == FIN_WAIT1 || state == FIN_WAIT2;
}

int repair_check(int fd, struct repair_why *why)
{
	struct pollfd p = { .fd = fd, .events = POLLPRI };
	uint32_t domain = 0, proto = 0;
	struct tcp_info info;
	socklen_t len = 16;
	char ulp[16] = "";
	int err;

	why->text[0] = 0;
	err = get_int(fd, SOL_SOCKET, SO_DOMAIN, &domain);
	if (!err)
		err = get_int(fd, SOL_SOCKET, SO_PROTOCOL, &proto);
	if (err)
		return fail(why, err, "not a socket");
	if (domain != AF_INET6 && domain != AF_INET)
		return refuse(why, -EOPNOTSUPP, "not an IP socket");
	if (proto == IPPROTO_MPTCP)
		return refuse(why, -EOPNOTSUPP, "multipath TCP cannot move");
	if (proto != IPPROTO_TCP)
		return refuse(why, -EOPNOTSUPP, "not a TCP socket");
	if (!getsockopt(fd, IPPROTO_TCP, TCP_ULP, ulp, &len) && len && ulp[0])
		return refuse(why, -EOPNOTSUPP, "kernel TLS or another upper layer cannot move");
	err = get_info(fd, &info);
	if (err)
		return fail(why, err, "TCP_INFO");
	if (!movable(info.tcpi_state))
		return refuse(why, -ENOTCONN, "the connection is closed in both directions");
	if (poll(&p, 1, 0) > 0 && (p.revents & POLLPRI))
		return refuse(why, -EAGAIN, "urgent data is waiting");
	return 0;
}

static int get_addr(int fd, bool peer, struct xos_addr *out)
{
	return (peer ? socket_peer(fd, out) : socket_local(fd, out)) ? -errno : 0;
}

/* The options that an application may have set and would miss. */
static int dump_options(int fd, struct wire_ds_tcp *r)
{
	uint32_t v = 0;
	int err;

	err = get_int(fd, IPPROTO_TCP, TCP_NODELAY, &v);
	r->nodelay = v;
	if (!err)
		err = get_int(fd, SOL_SOCKET, SO_KEEPALIVE, &v);
	r->keepalive = v;
	if (!err)
		err = get_int(fd, IPPROTO_TCP, TCP_KEEPIDLE, &r->keepidle_s);
	if (!err)
		err = get_int(fd, IPPROTO_TCP, TCP_KEEPINTVL, &r->keepintvl_s);
	if (!err)
		err = get_int(fd, IPPROTO_TCP, TCP_KEEPCNT, &r->keepcnt);
	if (!err)
		err = get_int(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &r->user_timeout_ms);
	if (!err)
		err = resolve_is_v4(&r->server) ?
			      get_int(fd, IPPROTO_IP, IP_TOS, &r->tclass) :
			      get_int(fd, IPPROTO_IPV6, IPV6_TCLASS, &r->tclass);
	r->has_keepidle_s = r->has_keepintvl_s = r->has_keepcnt = true;
	r->has_user_timeout_ms = r->has_tclass = true;
	return err;
}

/* Read a whole queue without taking anything from it; @want is what an ioctl counted. */
static int dump_queue(int fd, int queue, int want, uint8_t *to, struct bytes *out)
{
	ssize_t n = 0;
	int err;

	if (want > (int)WIRE_DS_QUEUE_MAX)
		return -EMSGSIZE;
	err = set_int(fd, IPPROTO_TCP, TCP_REPAIR_QUEUE, queue);
	if (err)
		return err;
	if (want)
		n = recv(fd, to, (size_t)want, MSG_PEEK | MSG_DONTWAIT);
	if (n < 0)
		return -errno;
	/* The client has acknowledged some meanwhile. */
	if (n != want)
		return -EAGAIN;
	*out = bytes_of(to, (size_t)n);
	return 0;
}

/*
 * What is received and not read, the number behind it, and whether the client has ended, all at one
 * moment: while a connection is copied it goes on.
 */
static int dump_moment(int fd, struct wire_ds_tcp *r, int *inq)
{
	uint32_t before = 0, after = 1;
	struct tcp_info info;
	int err;

	err = set_int(fd, IPPROTO_TCP, TCP_REPAIR_QUEUE, TCP_RECV_QUEUE);
	for (int i = 0; !err && i < DUMP_TRIES; i++) {
		err = get_int(fd, IPPROTO_TCP, TCP_QUEUE_SEQ, &before);
		if (!err && ioctl(fd, SIOCINQ, inq))
			err = -errno;
		if (!err)
			err = get_int(fd, IPPROTO_TCP, TCP_QUEUE_SEQ, &after);
		if (!err)
			err = get_info(fd, &info);
		if (!err && before == after && info.tcpi_state == r->state) {
			r->rcv_seq = after;
			return 0;
		}
		r->state = info.tcpi_state;
	}
	return err ? err : -EAGAIN;
}

static int dump_sent(int fd, uint8_t *to, struct wire_ds_tcp *r)
{
	int outq = 0, unsent = 0, err;

	if (ioctl(fd, SIOCOUTQ, &outq) || ioctl(fd, SIOCOUTQNSD, &unsent))
		return -errno;
	/* A FIN that is not acknowledged counts as a byte, the last one. */
	outq -= r->state == FIN_WAIT1;
	unsent -= r->state == FIN_WAIT1 && unsent;
	err = dump_queue(fd, TCP_SEND_QUEUE, outq, to, &r->snd_queue);
	if (!err)
		err = get_int(fd, IPPROTO_TCP, TCP_QUEUE_SEQ, &r->snd_seq);
	/* The kernel names the ends; a FIN has a number of its own. */
	r->snd_seq -= (uint32_t)outq + ended(r->state);
	r->unsent = (uint32_t)unsent;
	return err;
}

static int dump_queues(int fd, uint8_t *scratch, struct wire_ds_tcp *r)
{
	int inq = 0, err;

	err = dump_moment(fd, r, &inq);
	if (!err && !movable(r->state))
		err = -ENOTCONN;
	if (!err)
		err = dump_queue(fd, TCP_RECV_QUEUE, inq, scratch, &r->rcv_queue);
	if (err)
		return err;
	r->rcv_seq -= (uint32_t)inq + (r->state == CLOSE_WAIT);
	err = -EAGAIN;
	for (int i = 0; err == -EAGAIN && i < DUMP_TRIES; i++)
		err = dump_sent(fd, scratch + WIRE_DS_QUEUE_MAX, r);
	return err ? err : set_int(fd, IPPROTO_TCP, TCP_REPAIR_QUEUE, TCP_NO_QUEUE);
}

/*
 * A receiver of FIN has told a window from behind it; the restored socket
 * meets that FIN again.
 */
static void window_before_fin(struct wire_ds_tcp *r)
{
	uint32_t next = r->rcv_seq + (uint32_t)r->rcv_queue.len;

	if ((int32_t)(r->rcv_wup - next) > 0) {
		r->rcv_wnd += r->rcv_wup - next;
		r->rcv_wup = next;
	}
}

static int dump_state(int fd, struct wire_ds_tcp *r)
{
	struct tcp_repair_window win;
	socklen_t len = sizeof(win);
	struct tcp_info info;
	uint32_t mss = 0;
	int err;

	err = get_info(fd, &info);
	if (err)
		return err;
	r->state = info.tcpi_state;
	r->options = info.tcpi_options;
	r->snd_wscale = info.tcpi_snd_wscale;
	r->rcv_wscale = info.tcpi_rcv_wscale;
	r->cwnd = info.tcpi_snd_cwnd;
	r->ssthresh = info.tcpi_snd_ssthresh;
	err = get_int(fd, IPPROTO_TCP, TCP_MAXSEG, &mss);
	if (!err)
		err = get_int(fd, IPPROTO_TCP, TCP_TIMESTAMP, &r->timestamp);
	if (err)
		return err;
	r->mss = (uint16_t)mss;
	if (getsockopt(fd, IPPROTO_TCP, TCP_REPAIR_WINDOW, &win, &len))
		return -errno;
	r->snd_wl1 = win.snd_wl1;
	r->snd_wnd = win.snd_wnd;
	r->max_window = win.max_window;
	r->rcv_wnd = win.rcv_wnd;
	r->rcv_wup = win.rcv_wup;
	return 0;
}

int repair_dump(int fd, uint8_t *scratch, struct buf *out, struct repair_why *why)
{
	struct wire_ds_tcp r = { .format = RECORD_FORMAT };
	socklen_t cc_len = CONGESTION_MAX;
	char cc[CONGESTION_MAX] = "";
	int err;

	err = repair_check(fd, why);
	if (err)
		return err;
	err = set_int(fd, IPPROTO_TCP, TCP_REPAIR, TCP_REPAIR_ON);
	if (err)
		return fail(why, err, "TCP_REPAIR");
	err = get_addr(fd, false, &r.server);
	if (!err)
		err = get_addr(fd, true, &r.client);
	if (!err)
		err = dump_state(fd, &r);
	if (!err)
		err = dump_queues(fd, scratch, &r);
	if (!err)
		err = dump_options(fd, &r);
	if (!getsockopt(fd, IPPROTO_TCP, TCP_CONGESTION, cc, &cc_len)) {
		r.congestion = bytes_of(cc, strnlen(cc, sizeof(cc)));
		r.has_congestion = true;
	}
	if (r.state == CLOSE_WAIT)
		window_before_fin(&r);
	if (!err)
		err = wire_ds_tcp_encode(&r, out);
	if (err) {
		repair_undo(fd);
		return fail(why, err, err == -EMSGSIZE ? "too much is queued" : "dump");
	}
	return 0;
}

/*
 * From Linux 6.7 on the lowest bit of what TCP_TIMESTAMP takes says that the clock counts
 * microseconds. Otherwise it has to be 0, and the clock must not go back.
 */
static uint32_t clock_of(const struct wire_ds_tcp *r)
{
	return r->options & OPT_USEC_TS ? r->timestamp | 1 : r->timestamp + (r->timestamp & 1);
}

void repair_age(struct wire_ds_tcp *r, uint64_t age_ns)
{
	r->timestamp += (uint32_t)(age_ns / (r->options & OPT_USEC_TS ? 1000 : ENV_MS));
}

/* Sequence numbers and clock go in before the connection exists, the addresses make it. */
static int restore_identity(int fd, const struct wire_ds_tcp *r)
{
	int err;

	err = set_int(fd, IPPROTO_TCP, TCP_REPAIR, TCP_REPAIR_ON);
	if (!err)
		err = set_int(fd, IPPROTO_TCP, TCP_REPAIR_QUEUE, TCP_SEND_QUEUE);
	if (!err)
		err = set_int(fd, IPPROTO_TCP, TCP_QUEUE_SEQ, (int)r->snd_seq);
	if (!err)
		err = set_int(fd, IPPROTO_TCP, TCP_REPAIR_QUEUE, TCP_RECV_QUEUE);
	if (!err)
		err = set_int(fd, IPPROTO_TCP, TCP_QUEUE_SEQ, (int)r->rcv_seq);
	if (!err)
		err = set_int(fd, IPPROTO_TCP, TCP_TIMESTAMP, (int)clock_of(r));
	if (!err && socket_bind(fd, &r->server))
		err = -errno;
	if (!err && socket_connect(fd, &r->client))
		err = errno == EADDRNOTAVAIL ? -EADDRINUSE : -errno;
	return err;
}

/* What both ends agreed on in their SYN segments. */
static int restore_negotiated(int fd, const struct wire_ds_tcp *r)
{
	struct tcp_repair_opt opt[4];
	int n = 0;

	/* Also without scaling: connect() has chosen a shift, which 0 must replace. */
	opt[n++] = (struct tcp_repair_opt){ KIND_WSCALE,
					    r->options & TCPI_OPT_WSCALE ?
						    r->snd_wscale | (uint32_t)r->rcv_wscale << 16 :
						    0 };
	if (r->options & TCPI_OPT_SACK)
		opt[n++] = (struct tcp_repair_opt){ KIND_SACK_PERM, 0 };
	if (r->options & TCPI_OPT_TIMESTAMPS)
		opt[n++] = (struct tcp_repair_opt){ KIND_TIMESTAMP, 0 };
	opt[n++] = (struct tcp_repair_opt){ KIND_MSS, r->mss };
	if (setsockopt(fd, IPPROTO_TCP, TCP_REPAIR_OPTIONS, opt, (socklen_t)n * sizeof(*opt)))
		return -errno;
	return 0;
}

static int restore_queue(int fd, int queue, const uint8_t *data, size_t len)
{
	ssize_t n;
	int err;

	err = set_int(fd, IPPROTO_TCP, TCP_REPAIR_QUEUE, queue);
	while (!err && len) {
		n = send(fd, data, len < CHUNK_LEN ? len : CHUNK_LEN, MSG_DONTWAIT | MSG_NOSIGNAL);
		if (n <= 0)
			return n ? -errno : -EIO;
		data += n;
		len -= (size_t)n;
	}
	return err;
}

/*
 * What was sent, the server's FIN included: packets of the client may acknowledge it before the thaw. A
 * client that has done so already does it again when the FIN is repeated.
 */
static int restore_sent(int fd, const struct wire_ds_tcp *r)
{
	int err =
		restore_queue(fd, TCP_SEND_QUEUE, r->snd_queue.data, r->snd_queue.len - r->unsent);

	if (!err && ended(r->state) && !r->unsent && shutdown(fd, SHUT_WR))
		err = -errno;
	return err;
}

/* Room for the queues; not locking the sizes leaves them to the kernel afterwards. */
static int make_room(int fd, const struct wire_ds_tcp *r)
{
	int err = 0;

	if (r->rcv_queue.len > CHUNK_LEN)
		err = set_int(fd, SOL_SOCKET, SO_RCVBUFFORCE, (int)r->rcv_queue.len * 2);
	if (!err && r->snd_queue.len > CHUNK_LEN / 4)
		err = set_int(fd, SOL_SOCKET, SO_SNDBUFFORCE, (int)r->snd_queue.len * 2);
	if (!err)
		set_int(fd, SOL_SOCKET, SOCK_BUF_LOCK, 0);
	return err;
}

static int restore_window(int fd, const struct wire_ds_tcp *r)
{
	struct tcp_repair_window win = {
		.snd_wl1 = r->snd_wl1,
		.snd_wnd = r->snd_wnd,
		.max_window = r->max_window,
		.rcv_wnd = r->rcv_wnd,
		.rcv_wup = r->rcv_wup,
	};

	return setsockopt(fd, IPPROTO_TCP, TCP_REPAIR_WINDOW, &win, sizeof(win)) ? -errno : 0;
}

static int restore_options(int fd, const struct wire_ds_tcp *r)
{
	int err = 0;

	if (r->nodelay)
		err = set_int(fd, IPPROTO_TCP, TCP_NODELAY, 1);
	if (!err && r->has_keepidle_s)
		err = set_int(fd, IPPROTO_TCP, TCP_KEEPIDLE, (int)r->keepidle_s);
	if (!err && r->has_keepintvl_s)
		err = set_int(fd, IPPROTO_TCP, TCP_KEEPINTVL, (int)r->keepintvl_s);
	if (!err && r->has_keepcnt)
		err = set_int(fd, IPPROTO_TCP, TCP_KEEPCNT, (int)r->keepcnt);
	if (!err && r->has_user_timeout_ms)
		err = set_int(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, (int)r->user_timeout_ms);
	if (!err && r->has_tclass)
		err = resolve_is_v4(&r->server) ?
			      set_int(fd, IPPROTO_IP, IP_TOS, (int)r->tclass) :
			      set_int(fd, IPPROTO_IPV6, IPV6_TCLASS, (int)r->tclass);
	if (!err && r->keepalive)
		err = set_int(fd, SOL_SOCKET, SO_KEEPALIVE, 1);
	/* A congestion control that is not there is no reason to lose a connection. */
	if (r->congestion.len)
		setsockopt(fd, IPPROTO_TCP, TCP_CONGESTION, r->congestion.data,
			   (socklen_t)r->congestion.len);
	return err;
}

int repair_restore(const struct wire_ds_tcp *r, int *out, struct repair_why *why)
{
	int fd, err;

	why->text[0] = 0;
	if (r->format != RECORD_FORMAT)
		return refuse(why, -EPROTONOSUPPORT, "record of a newer version");
	if (!movable(r->state) || r->unsent > r->snd_queue.len)
		return refuse(why, -EBADMSG, "invalid record");
	fd = socket_dual_stack(SOCK_STREAM | SOCK_NONBLOCK);
	if (fd < 0)
		return fail(why, -errno, "socket");
	err = fail(why, restore_identity(fd, r), "address or sequence numbers");
	if (!err)
		err = fail(why, restore_negotiated(fd, r), "TCP options");
	if (!err)
		err = fail(why, make_room(fd, r), "buffer size");
	if (!err)
		err = fail(why,
			   restore_queue(fd, TCP_RECV_QUEUE, r->rcv_queue.data, r->rcv_queue.len),
			   "receive queue");
	if (!err)
		err = fail(why, restore_sent(fd, r), "send queue");
	if (!err)
		err = fail(why, set_int(fd, IPPROTO_TCP, TCP_REPAIR_QUEUE, TCP_NO_QUEUE), "queue");
	if (!err)
		err = fail(why, restore_window(fd, r), "window");
	if (!err)
		err = fail(why, restore_options(fd, r), "socket options");
	if (err) {
		close(fd); /* in repair mode: silent */
		return err;
	}
	*out = fd;
	return 0;
}

/* Programs can wait until less than net.ipv4.tcp_notsent_lowat is not sent yet; this may not. */
static int queue_unsent(int fd, const struct wire_ds_tcp *r)
{
	const uint8_t *tail = r->snd_queue.data + r->snd_queue.len - r->unsent;
	int err = set_int(fd, IPPROTO_TCP, TCP_NOTSENT_LOWAT, INT_MAX);
	size_t left = r->unsent;

	while (!err && left) {
		ssize_t n = send(fd, tail, left, MSG_DONTWAIT | MSG_NOSIGNAL);

		if (n <= 0) {
			err = n ? -errno : -EIO;
			break;
		}
		tail += n;
		left -= (size_t)n;
	}
	set_int(fd, IPPROTO_TCP, TCP_NOTSENT_LOWAT, 0);
	return err;
}

/* For the client, and for the program that has the socket as well. */
static void reset(int fd)
{
	const struct sockaddr nobody = { .sa_family = AF_UNSPEC };

	connect(fd, &nobody, sizeof(nobody));
}

bool repair_sending(int fd)
{
	struct tcp_info info;

	return !get_info(fd, &info) &&
	       (info.tcpi_state == ESTABLISHED || info.tcpi_state == CLOSE_WAIT);
}

void repair_discard(int fd)
{
	if (!set_int(fd, IPPROTO_TCP, TCP_REPAIR, TCP_REPAIR_ON))
		reset(fd);
}

int repair_thaw(int fd, const struct wire_ds_tcp *r, struct repair_why *why)
{
	int err;

	why->text[0] = 0;
	err = repair_mode(fd);
	if (err <= 0)
		return fail(why, err, "TCP_REPAIR");
	err = repair_undo(fd);
	if (err)
		return fail(why, err, "leave repair mode");
	err = queue_unsent(fd, r);
	if (err) {
		/* What the program writes next would follow on a gap. */
		reset(fd);
		return fail(why, err, "queue what was not sent");
	}
	if (ended(r->state) && r->unsent && shutdown(fd, SHUT_WR))
		return fail(why, -errno, "send FIN");
	if (r->state == CLOSE_WAIT)
		return fail(why, fin_replay(r), "replay FIN");
	return 0;
}

int repair_ask(int fd)
{
	/* Should nobody go on with it the client must not take that for the end of the stream. */
	const struct linger at_once = { .l_onoff = 1 };
	int err = set_int(fd, IPPROTO_TCP, TCP_REPAIR, TCP_REPAIR_ON);

	if (!err && setsockopt(fd, SOL_SOCKET, SO_LINGER, &at_once, sizeof(at_once)))
		err = -errno;
	if (!err)
		err = set_int(fd, IPPROTO_TCP, TCP_REPAIR, TCP_REPAIR_OFF);
	return err ? err : set_int(fd, SOL_SOCKET, SO_REUSEADDR, 1);
}

int repair_client(int fd, struct repair_client *out)
{
	struct tcp_repair_window win = { .snd_wl1 = 0 };
	socklen_t len = sizeof(win);
	struct tcp_info info;
	int err = get_info(fd, &info), undone;

	if (!err)
		err = set_int(fd, IPPROTO_TCP, TCP_REPAIR, TCP_REPAIR_ON);
	if (err)
		return err;
	if (getsockopt(fd, IPPROTO_TCP, TCP_REPAIR_WINDOW, &win, &len))
		err = -errno;
	if (!err)
		err = set_int(fd, IPPROTO_TCP, TCP_REPAIR_QUEUE, TCP_RECV_QUEUE);
	if (!err)
		err = get_int(fd, IPPROTO_TCP, TCP_QUEUE_SEQ, &out->rcv_next);
	out->said = win.snd_wl1;
	out->gap = info.tcpi_rcv_ooopack > 0;
	undone = repair_undo(fd);
	return err ? err : undone;
}

int repair_remake(int *fd, uint32_t missing, bool closed, uint8_t *scratch, struct buf *out,
		  struct repair_why *why)
{
	uint8_t *room = out->data + out->len;
	char congestion[CONGESTION_MAX];
	struct wire_ds_tcp r;
	size_t len = out->len;
	int err;

	err = repair_dump(*fd, scratch, out, why);
	if (!err)
		err = wire_ds_tcp_decode(bytes_of(room, out->len - len), &r);
	close(*fd); /* in repair mode: silent */
	*fd = -1;
	if (err)
		return fail(why, err, "dump");
	/* The queues lie in @scratch as well, where a new record does not overwrite them. */
	r.rcv_queue.data = scratch;
	r.snd_queue.data = scratch + WIRE_DS_QUEUE_MAX;
	if (r.congestion.len)
		memcpy(congestion, r.congestion.data, r.congestion.len);
	r.congestion.data = (uint8_t *)congestion;
	r.unsent = (uint32_t)r.snd_queue.len;
	if (closed)
		r.state = CLOSE_WAIT;
	if (missing) {
		r.rcv_seq += (uint32_t)r.rcv_queue.len + missing;
		r.rcv_queue.len = 0;
		r.rcv_wup = r.rcv_seq;
	}
	out->len = len;
	err = wire_ds_tcp_encode(&r, out);
	return err ? fail(why, err, "record") : repair_restore(&r, fd, why);
}
