/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A connection has two streams: one with the client's socket, and one at the primary with the
 * program's. They exchange gw-segment messages, by a function call if both are on one machine.
 */
#ifndef _XOS_VNODE_PROGRAM_STREAM_H
#define _XOS_VNODE_PROGRAM_STREAM_H

#include <common/base/index.h>
#include <common/net/listener.h>
#include <vnode/program/program_impl.h>

#include "gateway.h"

/* The leader of a program's @group, as last seen at @seen_ns; that is 0 if none was. */
struct primary {
	uint64_t group;
	uint64_t term;
	struct env_peer peer;
	uint64_t seen_ns;
};

/* What a client connects to. Without @target, the gateway's own program; without @port, its first. */
struct destination {
	struct target *target;
	uint16_t port;
	/* In the relay: the checksum of the site's name, and the next member. */
	uint32_t site, cursor;
	/* At both ends in the relay: the vip, or zero if release 0.4.0 has sent the request. */
	struct xos_addr vip;
	/* Times that a member could not connect to its server. */
	uint32_t refusals;
	/* The last version of the desired state that is known to have the site. */
	uint64_t version;
};

/**
 * struct stream - one end of a connection
 * @node: in &gateway.streams
 * @work: in &gateway.pending or &gateway.closed; empty while it needs no ticks
 * @in_trunk: in &trunk.streams
 * @trunk: NULL unless it is connected and open
 * @by_id: in &gateway.by_id, while it is open and @id is not 0
 * @gateway: owner
 * @id: even for a client's socket; the other end has this number with the lowest bit inverted
 * @peer: vnoded of the other end
 * @group: program whose gateway has the other end
 * @to: for a client's socket
 * @term: of the log when the other end was requested
 * @client: address of the client
 * @server: address to which it has connected
 * @owner: the HTTP client whose request it carries, at that client's gateway; or NULL
 * @request: as in gw-segment
 * @syncs: the program's output waits for syncfs(2)
 * @created_ns: when it was created
 * @connected: the other end exists
 * @unconfirmed: it has sent no segment yet, or none since a gap in the trunk
 * @blocked: the network has not taken the last segment
 * @heard_ns: when the other end last sent a segment; at first, when the stream was created
 * @sent_ns: when a segment was last sent
 * @fd: the socket; -1 after the stream was closed
 * @poll: watches it
 * @events: for these
 * @broken: it takes no more bytes
 * @out: direction from the socket
 * @in: direction to the socket
 */
struct stream {
	struct cds_list_head node;
	struct cds_list_head work;
	struct cds_list_head in_trunk;
	struct trunk *trunk;
	struct index_node by_id;
	struct gateway *gateway;
	uint64_t id;
	struct env_peer peer;
	uint64_t group;
	struct destination to;
	uint64_t term;
	struct xos_addr client;
	struct xos_addr server;
	struct web_client *owner;
	bool request;
	bool syncs;
	uint64_t created_ns;
	bool connected;
	bool unconfirmed;
	bool blocked;
	uint64_t heard_ns;
	uint64_t sent_ns;
	int fd;
	struct env_uv_poll *poll;
	int events;
	bool broken;
	struct {
		/* Read, and waiting for the barrier or the network. */
		struct buf queue;
		struct barrier_wait barrier;
		uint32_t gathered;
		bool end_read;
		bool end_sent;
		uint64_t sent;
		uint64_t consumed;
	} out;
	struct {
		struct buf queue;
		bool end_received;
		bool end_written;
		uint64_t received;
		uint64_t reported;
	} in;
};

/**
 * struct gateway_vip - the program's vip on this machine
 * @addr: with its port; zero without a vip
 * @listener: open unless the gateway's own listener covers @addr
 * @service: moves and rescues HTTP connections, or NULL
 * @poll: watches it
 */
struct gateway_vip {
	struct xos_addr addr;
	struct listener listener;
	struct xos_service *service;
	struct env_uv_poll *poll;
};

/**
 * struct gateway_port - a port of the program
 * @gateway: owner
 * @number: in the program's network; 0 if this entry is unused
 * @accepts: the last connection succeeded, indexed by [is loopback][is IPv4]
 * @addr: where it is published, or zero
 * @listener: listens there
 * @error: why it does not
 */
struct gateway_port {
	struct gateway *gateway;
	uint16_t number;
	bool accepts[2][2];
	struct xos_addr addr;
	struct listener listener;
	int error;
};

struct gateway {
	struct program *program;
	struct gateway_port ports[WIRE_PROG_PORTS_MAX];
	struct names *names;
	struct web *web;
	struct gateway_vip vip;
	/* A planned stop waits for a request, so new ones need not wait yet. */
	bool admitting;
	struct primary primary;
	/* When bytes last passed to or from the program here. */
	uint64_t active_ns;
	uint32_t stream_count;
	struct cds_list_head streams;
	struct cds_list_head pending, closed, trunks;
	struct index by_id;
};

static inline bool stream_of_program(const struct stream *s)
{
	return s->id & 1;
}

/* In the relay: its socket is still connecting to the server of a site. */
static inline bool stream_connecting(const struct stream *s)
{
	return stream_of_program(s) && !s->connected && !s->in.end_received;
}

static inline void stream_schedule(struct stream *s)
{
	if (cds_list_empty(&s->work))
		cds_list_add_tail(&s->work, &s->gateway->pending);
}

/* gateway.c. Return: false if the network does not take it now. */
bool gateway_send(struct gateway *g, const struct env_peer *to, struct wire_gw_segment *m);
/* Takes the socket of a client. */
void gateway_accept(struct gateway *g, int fd, const struct xos_addr *from,
		    const struct xos_addr *server, const struct destination *to, bool http);
/* Update @p from a replica on this machine. Return: false if that knows no leader. */
bool primary_follow(struct primary *p, const struct replica *r);
/* Ask the primary to connect a client's stream. Nothing is read from its socket until it has. */
void gateway_connect(struct stream *s);
/* The local or the remote address of a socket; zero if it has none. */
struct xos_addr gateway_address(int fd, bool remote);

/* ports.c */
void ports_init(struct gateway *g);
void ports_close(struct gateway *g);
/* @number 0 is the first. Return: NULL if the program has no such port. */
struct gateway_port *ports_find(struct gateway *g, uint16_t number);

/* source.c. With @own, a client on the machine's loopback gets the machine's address. */
struct xos_addr source_of(const struct xos_addr *client, bool own);
/* Return: a non-blocking socket that is connecting to the program, or -1: try again later. */
int source_connect(struct gateway_port *port, const struct xos_addr *client);

/* names.c */
struct names *names_create(struct gateway *g);
void names_destroy(struct names *n);
/* Close the sockets of the program's network namespace. */
void names_close(struct names *n);
/* Add to the counters of vnoded. */
void names_count(struct names *n);
/* The result stays current while this is called on each tick. @waiting: a client is not connected yet. */
const struct primary *names_locate(struct names *n, struct target *t, bool waiting);

/* stream.c. Takes @fd, also when it returns NULL. */
struct stream *stream_create(struct gateway *g, int fd, uint64_t id);
struct stream *stream_find(struct gateway *g, uint64_t id);
void stream_set_id(struct stream *s, uint64_t id);
void stream_recv(struct stream *s, const struct wire_gw_segment *m);
/* Write @text to the socket before the other end's bytes. */
void stream_prepend(struct stream *s, const char *text);
/* Send what is due; with @always, at least an empty segment. */
void stream_flush(struct stream *s, bool always);
/* Reset both ends. The memory stays valid until the next tick calls stream_free(). */
void stream_reset(struct stream *s);
/* Close both ends in order, without waiting for further bytes from either socket. */
void stream_finish(struct stream *s);
/* The other end is gone. If all its bytes have arrived, they are still delivered. */
void stream_orphan(struct stream *s);
void stream_free(struct stream *s);

#endif
