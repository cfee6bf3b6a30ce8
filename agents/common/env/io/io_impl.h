/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Shared by the protocol thread's side of links (link.c, threads.c) and the I/O thread's (worker.c). */
#ifndef _XOS_ENV_IO_IO_IMPL_H
#define _XOS_ENV_IO_IO_IMPL_H

#include <pthread.h>

#include <common/base/bounds.h>
#include <common/base/list.h>
#include <common/env/io/link.h>
#include <common/env/io/mailbox.h>
#include <common/env/io/threads.h>
#include <common/env/queue.h>

/* Size of a read, and of a piece of output: two full TLS records. */
#define IO_PIECE (32UL * 1024)

/**
 * enum io_kind - types of messages. One with data returns to its sender, as an acknowledgement.
 * @IO_INPUT: plaintext for the owner; returns when it is consumed
 * @IO_OUTPUT: plaintext for the socket; returns when the socket has taken it
 * @IO_START: to the I/O thread, first for a link
 * @IO_CLOSE: to the I/O thread and back, last for a link in both directions
 * @IO_OPENED: sets struct io_status.opened
 * @IO_ENDED: sets struct io_status.ended and its causes
 * @IO_HANGUP: sets struct io_status.hangup
 * @IO_BROKEN: sets struct io_status.write_err
 * @IO_STOP: ends an I/O thread
 */
enum io_kind {
	IO_START,
	IO_CLOSE,
	IO_OPENED,
	IO_ENDED,
	IO_HANGUP,
	IO_BROKEN,
	IO_INPUT,
	IO_OUTPUT,
	IO_STOP
};

/* The kinds below this occur once per link and are part of it, so that sending them cannot fail. */
#define IO_SIGNALS IO_INPUT

struct io_message {
	struct cds_wfcq_node node;
	struct io_link *link;
	enum io_kind kind;
};

/**
 * struct io_data - a message with plaintext
 * @message: header
 * @queued: in the receiver's list
 * @len: bytes of @data
 * @wire: the corresponding bytes on the socket
 * @filled: this input has exhausted the link's limit
 * @data: plaintext
 */
struct io_data {
	struct io_message message;
	struct cds_list_head queued;
	uint32_t len;
	uint32_t wire;
	bool filled;
	uint8_t data[] counted_by(len);
};

/**
 * struct io_socket - the I/O thread's part of a link
 * @output: data that is not encoded yet
 * @sending: the data that @wire has, or NULL
 * @wire: bytes for the socket
 * @wire_at: those that it has taken
 * @ahead: memory of the input that has not returned
 * @deferred: memory of the output that was returned without urgency
 * @received: bytes from the socket that no input has reported yet
 * @events: registered with epoll
 * @signalled: a bit for each enum io_kind that was sent
 * @read_err: see struct io_status; constant once it is signalled, as are the next two
 * @codec_err: likewise
 * @write_err: likewise
 */
struct io_socket {
	struct cds_list_head output;
	struct io_data *sending;
	struct queue wire;
	size_t wire_at;
	size_t ahead;
	size_t deferred;
	uint32_t received;
	uint32_t events;
	uint32_t signalled;
	int read_err;
	int codec_err;
	int write_err;
};

/**
 * struct io_link - a connection
 * @status: the protocol thread's view; it alone uses the members down to @closed
 * @input: data that is not consumed
 * @input_at: bytes of the first that are
 * @deferred: memory of the input that was returned without urgency
 * @closed: io_link_close() was called
 * @thread: constant after io_link_start(), down to @fd
 * @owner: callbacks
 * @codec: TLS
 * @codec_ctx: its argument
 * @fd: socket
 * @signal: messages without data
 * @socket: the I/O thread's part
 */
struct io_link {
	struct io_status status;
	struct cds_list_head input;
	size_t input_at;
	size_t deferred;
	bool closed;
	struct io_thread *thread;
	struct io_owner owner;
	const struct io_codec *codec;
	void *codec_ctx;
	int fd;
	struct io_message signal[IO_SIGNALS];
	struct io_socket socket;
};

/**
 * struct io_thread - one thread
 * @requests: the protocol thread's next batch for it
 * @links: links that are not closed; also the protocol thread's
 * @stop: the message IO_STOP
 * @id: thread
 * @mailbox: its messages
 * @buffer: for a read; the I/O thread alone uses this and the members below
 * @pool: all threads
 * @epoll: watches @mailbox and the sockets
 * @reports: its next batch for the protocol thread
 * @plain: what the codec has delivered for the current read
 * @spare: memory for queues
 */
struct io_thread {
	struct mail_batch requests;
	uint32_t links;
	struct io_message stop;
	pthread_t id;
	struct mailbox mailbox;
	uint8_t buffer[IO_PIECE];
	struct io_threads *pool;
	int epoll;
	struct mail_batch reports;
	struct queue plain;
	struct queue_spares spare;
};

/* @poll watches @mailbox, that of the protocol thread. */
struct io_threads {
	struct mailbox mailbox;
	struct env_uv_poll *poll;
	uint32_t n;
	struct io_thread *thread[IO_THREADS_MAX];
};

static inline struct io_message *io_message_next(struct mail_batch *b)
{
	struct cds_wfcq_node *node = mail_batch_next(b);

	return node ? caa_container_of(node, struct io_message, node) : NULL;
}

static inline struct io_data *io_data_of(struct io_message *m)
{
	return caa_container_of(m, struct io_data, message);
}

/* Limits include the header, so that they also bound a stream of single bytes. */
static inline size_t io_data_size(const struct io_data *d)
{
	return sizeof(*d) + d->len;
}

static inline size_t io_input_max(const struct io_link *l)
{
	return l->owner.peer ? IO_PEER_INPUT_MAX : IO_CLIENT_INPUT_MAX;
}

/* These four run on either thread. Return: NULL without memory. */
struct io_data *io_data_new(struct io_link *l, enum io_kind kind, struct bytes data);
void io_data_free(struct io_data *d);
void io_data_free_all(struct cds_list_head *list);
/* Return @d to its sender. It waits in @b for other messages, until @deferred reaches IO_PIECE. */
void io_data_return(struct io_data *d, struct mail_batch *b, size_t *deferred);

/* On the protocol thread: apply a message of an I/O thread. */
void io_link_report(struct env_uv *e, struct io_message *m);

/* The main function of a struct io_thread. */
void *io_worker_run(void *thread);

#endif
