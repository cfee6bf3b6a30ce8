/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Take a live TCP connection out of this kernel and put one into it, by the
 * TCP_REPAIR socket option (needs CAP_NET_ADMIN). Nothing here gates packets:
 * repair mode stops neither reception nor retransmission, so whoever moves a
 * connection has closed its gates before repair_dump(), and keeps them
 * closed until the socket is closed here or thawed there.
 */
#ifndef _XOS_HANDOFFD_REPAIR_H
#define _XOS_HANDOFFD_REPAIR_H

#include <common/base/buf.h>
#include <common/wire/generated/dserver.h>

/* Space that repair_dump() needs for both queues, in bytes. */
#define REPAIR_SCRATCH_LEN (2 * WIRE_DS_QUEUE_MAX)
#define REPAIR_WHY_MAX	   128

/**
 * struct repair_why - why a connection cannot be dumped or restored, for people
 * @text: a clause without a full stop; empty on success
 */
struct repair_why {
	char text[REPAIR_WHY_MAX];
};

/**
 * repair_check() - can this connection move?
 * @fd: TCP socket
 * @why: reason of a refusal
 *
 * Return: 0; -EOPNOTSUPP for what TCP_REPAIR cannot carry (not TCP,
 * MPTCP, kernel TLS or another upper layer protocol); -EAGAIN for what may pass
 * (urgent data waiting); -ENOTCONN when both ends have closed, or it
 * was never open.
 */
int repair_check(int fd, struct repair_why *why);

/**
 * repair_dump() - put a socket into repair mode and write down its state
 * @fd: TCP socket for which repair_check() said 0; stays open and in repair
 *	mode when this succeeds: closing its last descriptor is silent then
 * @scratch: REPAIR_SCRATCH_LEN bytes of the caller
 * @out: a whole ds-tcp message is appended
 * @why: reason of a refusal
 *
 * What is written down is the state of one moment, also when the client sends
 * meanwhile; the program must not use the socket.
 *
 * Return: 0; -EMSGSIZE when a queue is longer than WIRE_DS_QUEUE_MAX or @out is
 * full; -EAGAIN when the client does not stop sending; as repair_check(); a negative
 * errno of a system call. After a failure the socket is out of repair mode again.
 */
int repair_dump(int fd, uint8_t *scratch, struct buf *out, struct repair_why *why);

/**
 * repair_undo() - take a socket out of repair mode where it was dumped
 * @fd: socket of repair_dump()
 *
 * Sends nothing. Return: 0 or a negative errno.
 */
int repair_undo(int fd);

/**
 * repair_age() - let the connection's clock go on (RFC 7323, section 5)
 * @record: state of the connection, which is changed
 * @age_ns: nanoseconds since it was written down
 */
void repair_age(struct wire_ds_tcp *record, uint64_t age_ns);

/**
 * repair_restore() - make a socket from a record
 * @record: state of the connection
 * @fd: the socket, in repair mode, not blocking, close-on-exec; of the caller
 * @why: reason of a refusal
 *
 * The local address must be an address of this network namespace, and there
 * must be a route to the client. What was never sent is not in the socket yet:
 * repair_thaw() adds it.
 *
 * Return: 0; -EADDRINUSE when the connection is here already; a negative errno.
 */
int repair_restore(const struct wire_ds_tcp *record, int *fd, struct repair_why *why);

/**
 * repair_thaw() - let a restored socket go
 * @fd: socket of repair_restore(), or a duplicate that another process held
 * @record: the record it was made from
 * @why: reason of a failure
 *
 * Leaves repair mode, queues what was never sent, with the server's FIN behind it if there was one, and,
 * for CLOSE_WAIT, replays the client's FIN. The gates must let packets pass, or hold them, by now.
 * A second call on the same socket changes nothing.
 *
 * Return: 0 or a negative errno; the connection was reset when what was never sent did not fit.
 */
int repair_thaw(int fd, const struct wire_ds_tcp *record, struct repair_why *why);

/**
 * struct repair_client - what a socket knows of where its client is
 * @rcv_next: next byte that is expected from it
 * @said: number of the segment that it last told its window with
 * @gap: bytes came that are behind ones that are missing
 */
struct repair_client {
	uint32_t rcv_next;
	uint32_t said;
	bool gap;
};

/**
 * repair_ask() - leave repair mode and make the client say where it is
 * @fd: TCP socket
 *
 * Sends a segment that is behind the client's window, which it answers (RFC 9293, 3.10.7.4). Before
 * it does, @said of repair_client() is one less than @rcv_next. From now on closing it resets the client,
 * unless it is in repair mode again.
 *
 * Return: 0 or a negative errno.
 */
int repair_ask(int fd);

/**
 * repair_client() - look where the client is
 * @fd: TCP socket, not in repair mode
 * @out: result
 *
 * Return: 0 or a negative errno.
 */
int repair_client(int fd, struct repair_client *out);

/**
 * repair_remake() - make a socket anew, with what repair_client() has said
 * @fd: TCP socket; the new one, in repair mode, in its place; -1 after a failure
 * @missing: bytes behind all that came from the client that count as received
 * @closed: the client will send no more
 * @scratch: REPAIR_SCRATCH_LEN bytes of the caller
 * @out: the record of the new socket is appended, for repair_thaw()
 * @why: reason of a failure
 *
 * What the client has not got is sent as soon as the socket thaws. The gates of the connection
 * are closed.
 *
 * Return: 0 or a negative errno.
 */
int repair_remake(int *fd, uint32_t missing, bool closed, uint8_t *scratch, struct buf *out,
		  struct repair_why *why);

/**
 * repair_sending() - is the connection open in the direction of the client?
 * @fd: TCP socket
 *
 * Return: whether it is.
 */
bool repair_sending(int fd);

/**
 * repair_discard() - end a connection without sending anything
 * @fd: TCP socket; it is disconnected for every process that has it, and still to be closed
 */
void repair_discard(int fd);

/**
 * repair_mode() - is a socket in repair mode?
 * @fd: TCP socket
 *
 * Return: 1, 0 or a negative errno.
 */
int repair_mode(int fd);

#endif
