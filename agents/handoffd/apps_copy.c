// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Copies of connections, so that another member can go on with them when this machine dies; and
 * connections of dead members that go on here.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "apps_impl.h"
#include "repair.h"

/* States as in tcp_info. */
#define ESTABLISHED    1
#define CLOSE_WAIT     8
/* Of a copy besides the bytes in both queues. */
#define COPY_HEAD      1024
/*
 * Clocks of two machines differ, and the copy took its time on the way: a client must never see the
 * connection's own clock go back (RFC 7323, section 5).
 */
#define CLOCK_SLACK_NS ENV_SEC

static void say_copied(struct app *app, const struct xos_addr *client, uint64_t number, int err,
		       const struct dserver_kept *kept)
{
	bool where = !err || kept->exclusive;
	struct wire_svc_copied m = { .client = *client,
				     .number = number,
				     .error = (uint32_t)-err,
				     .has_error = err != 0,
				     .keeper = kept->keeper,
				     .has_keeper = where,
				     .term = kept->term,
				     .has_term = where,
				     .next_epoch = kept->next_epoch,
				     .has_next_epoch = where,
				     .version = kept->version,
				     .has_version = kept->exclusive,
				     .authority = kept->authority,
				     .has_authority = kept->exclusive };

	app_tell(app, &wire_svc_copied_msg, &m, -1);
}

/* One behind the other, in memory of the caller. */
static struct bytes join(uint8_t *room, struct bytes a, struct bytes b)
{
	if (a.len)
		memcpy(room, a.data, a.len);
	if (b.len)
		memcpy(room + a.len, b.data, b.len);
	return bytes_of(room, a.len + b.len);
}

/* As another member should go on: what was read comes again, what will be written is under way. */
static int copy_record(struct apps *a, int fd, const struct wire_svc_copy *m, struct buf *out)
{
	static uint8_t in[WIRE_DS_COPY_MAX], sent[WIRE_DS_COPY_MAX];
	struct buf dump = buf_of(a->record, WIRE_DS_RECORD_MAX);
	struct repair_why why;
	struct wire_ds_tcp tcp;
	int err;

	err = repair_check(fd, &why);
	if (!err)
		err = repair_dump(fd, a->scratch, &dump, &why);
	/* To copy again at once would not help: urgent data waits until the program reads on. */
	if (err)
		return err == -EAGAIN ? -EBUSY : err;
	repair_undo(fd);
	err = wire_ds_tcp_decode(buf_bytes(&dump), &tcp);
	if (err)
		return err;
	/* Behind its FIN nothing more can be said. */
	if (tcp.state != ESTABLISHED && tcp.state != CLOSE_WAIT)
		return -ENOTCONN;
	if (m->in.len + tcp.rcv_queue.len + tcp.snd_queue.len + m->out.len >
	    WIRE_DS_COPY_MAX - COPY_HEAD)
		return -EMSGSIZE;
	tcp.rcv_seq -= (uint32_t)m->in.len;
	tcp.rcv_queue = join(in, m->in, tcp.rcv_queue);
	tcp.snd_queue = join(sent, tcp.snd_queue, m->out);
	tcp.unsent = 0;
	return wire_ds_tcp_encode(&tcp, out);
}

void app_copy(struct app *app, const struct wire_svc_copy *m, int fd)
{
	static uint8_t room[WIRE_DS_COPY_MAX];
	const struct group *g = dserver_vip_find(app->all->core, &app->server);
	struct dserver_conn conn = { .server = app->server, .client = m->client };
	const struct dserver_kept last = { .keeper = m->keeper,
					   .term = m->term,
					   .next_epoch = m->next_epoch,
					   .version = m->version,
					   .authority = m->authority,
					   .exclusive = app->exclusive };
	struct buf record = buf_of(room, sizeof(room));
	int err = g && fd >= 0 ? copy_record(app->all, fd, m, &record) : -ENOENT;

	if (g)
		conn.vip = g->vip;
	if (!err)
		err = dserver_copy(app->all->core, &conn, m->number, buf_bytes(&record), m->app,
				   &last);
	else if (g && last.exclusive && last.keeper)
		err = dserver_copy(app->all->core, &conn, m->number, bytes_of(NULL, 0), m->app,
				   &last);
	else if (g)
		dserver_uncopy(app->all->core, &conn);
	if (err)
		say_copied(app, &m->client, m->number, err, &last);
	if (err)
		guard_del(app->all, &conn);
	else if (fd >= 0)
		guard_add(app, &conn, fd);
}

void app_uncopy(struct app *app, const struct wire_svc_uncopy *m)
{
	const struct group *g = dserver_vip_find(app->all->core, &app->server);
	struct dserver_conn conn = { .server = app->server, .client = m->client };

	guard_del(app->all, &conn);
	if (!g)
		return;
	conn.vip = g->vip;
	dserver_uncopy(app->all->core, &conn);
}

void apps_copied(struct apps *a, const struct dserver_conn *conn, uint64_t number, int err,
		 const struct dserver_kept *kept)
{
	if (err == -ESTALE)
		guard_del(a, conn);
	say_copied(app_serving(a, &conn->server), &conn->client, number, err, kept);
}

bool apps_rescues(struct apps *a, const struct xos_addr *server)
{
	const struct app *app = app_serving(a, server);

	return app && app->rescues;
}

bool apps_exclusive(struct apps *a, const struct xos_addr *server)
{
	const struct app *app = app_serving(a, server);

	return app && app->exclusive;
}

/* --- connections of dead members --------------------------------------------------------- */

int apps_revive(struct apps *a, const struct xos_id *tx, struct bytes record, uint64_t age_ns,
		struct dserver_why *why)
{
	struct app_sock *s = app_sock_get(a, tx);
	struct repair_why reason = { "" };
	struct wire_ds_tcp tcp;
	int err;

	if (!s)
		return -ENOMEM;
	err = wire_ds_tcp_decode(record, &tcp);
	if (!err) {
		repair_age(&tcp, age_ns + CLOCK_SLACK_NS);
		s->half_closed = tcp.state == CLOSE_WAIT;
		err = repair_restore(&tcp, &s->fd, &reason);
	}
	snprintf(why->text, sizeof(why->text), "%s", reason.text);
	if (err) {
		s->fd = -1;
		app_sock_forget(s);
	}
	return err;
}

int apps_where(struct apps *a, const struct xos_id *tx, bool ask, struct dserver_where *out)
{
	struct app_sock *s = app_sock_find(a, tx);
	struct repair_client at;
	int err = s && s->fd >= 0 ? 0 : -EBADF;
	int32_t ahead;

	if (!err && ask && !s->answered)
		err = repair_ask(s->fd);
	if (!err)
		err = repair_client(s->fd, &at);
	if (err)
		return err;
	if ((int32_t)(at.said - at.rcv_next) >= 0) {
		s->answered = true;
		s->client_seq = at.said;
	}
	/* A FIN has a number of its own. */
	ahead = (int32_t)(s->client_seq - at.rcv_next) - s->half_closed;
	out->answered = s->answered;
	out->ahead = s->answered && ahead > 0 ? (uint32_t)ahead : 0;
	out->gap = at.gap;
	return 0;
}

int apps_remake(struct apps *a, const struct xos_id *tx, uint32_t missing, struct buf *out,
		struct dserver_why *why)
{
	struct app_sock *s = app_sock_find(a, tx);
	struct repair_why reason = { "" };
	int err = -EBADF;

	if (s && s->fd >= 0)
		err = repair_remake(&s->fd, missing, s->half_closed, a->scratch, out, &reason);
	snprintf(why->text, sizeof(why->text), "%s", reason.text);
	return err;
}

int apps_rescue(struct apps *a, const struct xos_id *tx, const struct dserver_conn *conn,
		const struct xos_addr *peer, struct bytes app, uint32_t missing)
{
	struct wire_svc_park m = { .tx = *tx,
				   .client = conn->client,
				   .peer = *peer,
				   .app = app,
				   .has_app = app.len > 0,
				   .rescued = true,
				   .missing = missing,
				   .has_missing = missing > 0 };
	struct app_sock *s = app_sock_find(a, tx);

	if (!s || s->fd < 0)
		return -EBADF;
	s->app = app_serving(a, &conn->server);
	s->waits = true;
	s->arriving = true;
	return app_tell(s->app, &wire_svc_park_msg, &m, s->fd);
}
