/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Inside of the libuv environment, shared by env_uv.c, env_dgram.c and env_stream.c. */
#ifndef _XOS_ENV_ENV_UV_IMPL_H
#define _XOS_ENV_ENV_UV_IMPL_H

#include <uv.h>

#include <common/base/index.h>
#include <common/base/list.h>
#include <common/env/client_memory.h>
#include <common/env/env_uv.h>
#include <common/env/queue.h>
#include <common/env/ratelimit.h>
#include <common/env/slots.h>
#include <common/env/timers.h>

#define ENV_UV_READ_BUF	  (64 * 1024)
#define ENV_UV_RANDOM_BUF 1024
/*
 * One iteration of libuv reads up to 2 MiB from each ready stream, which takes seconds if the requests
 * wait for a disk. Datagrams and timers keep the leases, so they are served after each such slice.
 */
#define ENV_UV_SLICE_NS	  (10 * ENV_MS)

struct net_conn;

/**
 * struct net_peer - an address that streams are sent to
 * @hash: in its bucket
 * @addr: key
 * @conn: connection that messages to it go to; NULL: none
 * @retry_ns: no attempt to connect before this time
 * @heard_ns: when its last datagram came
 * @failures: attempts that failed in a row
 */
struct net_peer {
	struct index_node hash;
	struct xos_addr addr;
	struct net_conn *conn;
	uint64_t retry_ns;
	uint64_t heard_ns;
	uint32_t failures;
};

/**
 * struct env_uv - the environment
 * @env: interface for cores
 * @config: limits with defaults filled in
 * @guard: authentication
 * @self: what peers are told
 * @loop: event loop
 * @timer_poll: watches @timer_fd
 * @prepare: runs before the loop waits: fires timers, flushes streams, arms @timer_fd
 * @timer_fd: timerfd on CLOCK_BOOTTIME for the earliest timer
 * @armed_ns: what @timer_fd is set to; UINT64_MAX: nothing
 * @postponed: how often @timer_fd was set to a later time since it last expired
 * @timers: heap
 * @random: random bytes not yet used
 * @random_left: how many
 * @in_event: a message, a timer or a wakeup is being handled
 * @event_now: env_now() of it; 0: nobody has asked yet
 * @event_wall: env_wall() of it, in the same way
 * @unflushed: descriptor events since timers last ran
 * @timers_yield: timers wait until all ready descriptors have been served, or a slice has ended
 * @slice_ns: uv_hrtime() at the end of the last slice
 * @source: local address to send from; a wildcard lets the kernel choose
 * @udp: datagram socket
 * @udp_family: its address family
 * @tcp: listener
 * @listening: @udp and @tcp are open
 * @conns: all connections
 * @flush: connections with output to write
 * @conns_n: those of @conns that are not closed
 * @io: I/O threads, or NULL
 * @spare: memory for what connections have to send
 * @handshakes: incoming ones that are not authenticated
 * @client_memory: see env_uv_client_memory()
 * @by_addr: finds @peers
 * @peers: table
 * @peers_n: used from the front
 * @hash_key: random key of the buckets
 * @meet_ns: env_stream_meet() does nothing before
 * @limit: for log lines that peers can provoke
 * @limit_meant: for those about messages that were for another node, which strangers cause:
 *	peers that are only gone must not hide them
 * @limit_refused: for those about connections over the limit: what else strangers do must not
 *	hide them
 * @recv: who gets messages
 * @recv_ctx: argument of @recv
 * @raw: who gets datagrams that bypass the guard
 * @counters: counters
 * @status: result of env_uv_run()
 * @read_buf: memory that sockets read into, one at a time
 */
struct env_uv {
	struct env env;
	struct env_uv_config config;
	struct env_guard *guard;
	struct env_peer self;
	uv_loop_t loop;
	uv_poll_t timer_poll;
	uv_prepare_t prepare;
	int timer_fd;
	uint64_t armed_ns;
	uint32_t postponed;
	struct timers timers;
	uint8_t random[ENV_UV_RANDOM_BUF];
	uint32_t random_left;
	bool in_event;
	uint64_t event_now;
	uint64_t event_wall;
	uint32_t unflushed;
	bool timers_yield;
	uint64_t slice_ns;
	struct xos_addr source;
	uv_udp_t udp;
	int udp_family;
	uv_tcp_t tcp;
	bool listening;
	struct cds_list_head conns;
	struct cds_list_head flush;
	uint32_t conns_n;
	struct io_threads *io;
	struct queue_spares spare;
	struct slots handshakes;
	struct client_memory client_memory;
	struct index by_addr;
	struct net_peer *peers;
	uint32_t peers_n;
	uint64_t hash_key[2];
	uint64_t meet_ns;
	struct ratelimit limit;
	struct ratelimit limit_meant;
	struct ratelimit limit_refused;
	env_uv_recv_fn recv;
	void *recv_ctx;
	struct env_uv_raw raw;
	struct env_uv_counters counters;
	int status;
	uint8_t read_buf[ENV_UV_READ_BUF];
};

/**
 * env_uv_event() - a message, a timer or a wakeup is handed to those it is for, or they have returned
 * @e: environment
 * @begins: it begins
 *
 * Meanwhile time stands still for them, as it does in the simulator; and they ask for it very often.
 */
static inline void env_uv_event(struct env_uv *e, bool begins)
{
	e->in_event = begins;
	e->event_now = e->event_wall = 0;
}

/* Between two events: serve datagrams and timers if ENV_UV_SLICE_NS have passed. */
void env_uv_slice_check(struct env_uv *e);

/* End the event of a socket, check the slice, and flush after every ENV_UV_FLUSH_EVENTS of them. */
void env_uv_socket_served(struct env_uv *e);

/**
 * env_uv_deliver() - hand a message to whom env_uv_recv() has named
 * @e: environment
 * @from: sender
 * @channel: how it came
 * @msg: message
 */
void env_uv_deliver(struct env_uv *e, const struct env_peer *from, enum env_channel channel,
		    struct bytes msg);

/**
 * env_tcp_open() - give a handle a socket of socket_dual_stack()
 * @tcp: initialised, without a socket
 *
 * Return: the descriptor, which @tcp owns, or a negative errno.
 */
int env_tcp_open(uv_tcp_t *tcp);

/**
 * env_dgram_open() - bind the datagram socket
 * @e: environment
 * @addr: where
 *
 * Return: 0 or a negative errno; nothing is left open then.
 */
int env_dgram_open(struct env_uv *e, const struct xos_addr *addr);

/* Deliver the datagrams that have arrived. @e->read_buf must be unused. */
void env_dgram_drain(struct env_uv *e);

/**
 * env_dgram_send() - send a message as a datagram
 * @e: environment
 * @to: receiver; a zero identity: whoever is there
 * @msg: message
 *
 * Return: as env_send_peer().
 */
int env_dgram_send(struct env_uv *e, const struct env_peer *to, struct bytes msg);

/* Allocate the table of peers. Return: 0 or -ENOMEM. */
int env_peers_setup(struct env_uv *e);
/* Return: NULL if @addr is unknown. */
struct net_peer *env_peer_find(struct env_uv *e, const struct xos_addr *addr);
/* Return: NULL if the table is full. */
struct net_peer *env_peer_add(struct env_uv *e, const struct xos_addr *addr);
/* An attempt to connect has failed: delay the next one. */
void env_peer_failed(struct env_uv *e, struct net_peer *p);

/**
 * env_stream_setup() - tables of peers and connections
 * @e: environment
 *
 * Return: 0 or -ENOMEM.
 */
int env_stream_setup(struct env_uv *e);

/**
 * env_stream_teardown() - close all connections; their memory goes in the loop
 * @e: environment
 */
void env_stream_teardown(struct env_uv *e);

/**
 * env_stream_accept() - callback of the listener
 * @listener: listener
 * @status: of libuv
 */
void env_stream_accept(uv_stream_t *listener, int status);

/**
 * env_stream_send() - queue a message to a peer, connecting when needed
 * @e: environment
 * @to: receiver; a zero identity: whoever is there
 * @msg: message
 *
 * Return: as env_send_peer().
 */
int env_stream_send(struct env_uv *e, const struct env_peer *to, struct bytes msg);

/**
 * env_stream_meet() - open a stream to a peer, for nothing but what guards tell each other
 * @e: environment
 * @to: peer; one with a stream, or just after another one, is left alone
 */
void env_stream_meet(struct env_uv *e, const struct xos_addr *to);

/**
 * env_stream_heard() - end the backoff for a peer that is back
 * @e: environment
 * @from: source of an authenticated datagram
 */
void env_stream_heard(struct env_uv *e, const struct xos_addr *from);

/**
 * env_stream_flush() - write what was queued since the loop last waited
 * @e: environment
 */
void env_stream_flush(struct env_uv *e);

/**
 * env_net_log() - log something that a peer provoked, at a bounded rate
 * @e: environment
 * @level: importance
 * @addr: the peer
 * @what: what happened
 * @err: negative errno of it, or 0
 */
void env_net_log(struct env_uv *e, enum env_level level, const struct xos_addr *addr,
		 const char *what, int err);
/* The same with another limit. Return: true if the line was written. */
bool env_net_log_by(struct ratelimit *limit, struct env_uv *e, enum env_level level,
		    const struct xos_addr *addr, const char *what, int err);

#endif
