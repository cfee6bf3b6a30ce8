/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The gateway's HTTP mode. The proxy runs on the client's machine, and each attempt of a request has
 * a stream of its own. The request is sent only after a primary has connected that stream, so the
 * gateway knows which requests no program has seen.
 */
#ifndef _XOS_VNODE_PROGRAM_WEB_H
#define _XOS_VNODE_PROGRAM_WEB_H

#include <common/env/slots.h>
#include <common/net/proxy/proxy.h>

#include "stream.h"

#define WEB_UNKNOWN "the server failed during this request, which may or may not have taken effect"

struct web {
	struct gateway *gateway;
	struct proxy proxy;
	struct upstream_pool upstreams;
	struct slots slots;
	struct cds_list_head clients;
};

/**
 * struct web_backup - what another member of the vip knows about a connection
 * @copy: makes the copies; NULL if the client did not connect to the vip
 * @stage: in the last copy
 * @position: progress of the exchange at the last copy
 * @outdated: a copy is due even if both are unchanged
 */
struct web_backup {
	struct http_copy *copy;
	enum wire_gw_stage stage;
	uint64_t position;
	bool outdated;
};

/**
 * struct web_client - an HTTP connection
 * @http: its proxy state
 * @web: owner
 * @node: in &web.clients
 * @slot: in &web.slots
 * @from: the client's address
 * @to: address to which it has connected
 * @destination: of its requests
 * @stream: of the current attempt, or NULL
 * @stream_fd: the proxy's end of that stream's socket pair until it is connected; otherwise -1
 * @replayed: a machine that has failed may have forwarded the current or next request
 * @backup: see there
 */
struct web_client {
	struct proxy_client http;
	struct web *web;
	struct cds_list_head node;
	struct slot slot;
	struct xos_addr from;
	struct xos_addr to;
	struct destination destination;
	struct stream *stream;
	int stream_fd;
	bool replayed;
	struct web_backup backup;
};

static inline struct web_client *web_client_of(struct proxy_client *http)
{
	return caa_container_of(http, struct web_client, http);
}

/* web.c */
struct web *web_create(struct gateway *g);
void web_destroy(struct web *w);
/* Takes @fd, also when it returns NULL. The client is first served from the event loop. */
struct web_client *web_accept(struct web *w, int fd, const struct xos_addr *from);
/* The socket stays open. */
void web_client_free(struct web_client *c);
/* Is it between two requests, with empty buffers? */
bool web_client_idle(const struct web_client *c);
/* Have each connection to this program end after its response. Return: true if no request is left. */
bool web_drained(struct web *w);
void web_stream_connected(struct web_client *c);
void web_stream_closed(struct web_client *c);

/* rescue.c. If rescue_open() fails, connections are served without copies until a later call. */
void rescue_open(struct gateway *g);
/* Connections at the vip continue on other members. */
void rescue_close(struct gateway *g);
/* Have new clients sent to other members. Return: true until that is in effect. */
bool rescue_drain(struct gateway *g);
void rescue_add(struct web_client *c);
void rescue_remove(struct web_client *c);
/* Pause the client for a new copy, if one is due. */
void rescue_update(struct web_client *c);
void rescue_consumed(struct proxy_client *http, struct bytes data);
void rescue_request_ended(struct web_client *c);

#endif
