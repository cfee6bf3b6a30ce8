/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * frontd: accepts HTTP and HTTPS at the address of a distributed server and forwards the requests to
 * a local server. Its connections move to other members between requests and during downloads.
 */
#ifndef _XOS_FRONTD_H
#define _XOS_FRONTD_H

#include <http_parser.h>

#include <common/base/list.h>
#include <common/daemon/config.h>
#include <common/env/ratelimit.h>
#include <common/env/slots.h>
#include <common/net/conn.h>
#include <common/net/listener.h>
#include <libxos/xos_service.h>

#include "head.h"

/* A body is forwarded in pieces of this size, each when the previous one has been sent. */
#define FRONT_PIECE    (16 * 1024)
/* A head with the fields that frontd adds. */
#define FRONT_HEAD_MAX (HEAD_MAX + 1024)
#define FRONT_ETAG_MAX 256

/* What the configuration file says; see frontd_options. */
struct frontd_config {
	char vip[CONFIG_TEXT_MAX];
	uint64_t port;
	uint64_t tls_port;
	char server[CONFIG_TEXT_MAX];
	uint64_t clients;
	uint64_t timeout_s;
	bool move_downloads;
	char certificate[CONFIG_TEXT_MAX];
	char key[CONFIG_TEXT_MAX];
	char run_dir[CONFIG_TEXT_MAX];
	char user[CONFIG_TEXT_MAX];
};

extern const struct config_option frontd_options[];

/* Read command line and file. Return: -1 to go on, otherwise the exit status. */
int frontd_config_args(int argc, char **argv, struct frontd_config *c);

/**
 * struct front_keys - a certificate and its key, shared by the handshakes that use them
 * @tls: for GnuTLS
 * @users: references
 */
struct front_keys {
	gnutls_certificate_credentials_t tls;
	uint32_t users;
};

/* Return: the keys, or NULL and the @reason. */
struct front_keys *front_keys_load(const struct frontd_config *c, const char **reason);
void front_keys_put(struct front_keys *k);

/**
 * struct front_port - a port at the vip
 * @f: daemon
 * @tls: its clients speak TLS
 * @service: libxos; NULL if the port is not configured
 * @poll: watches what handoffd says
 * @listener: accepts clients
 */
struct front_port {
	struct frontd *f;
	bool tls;
	struct xos_service *service;
	struct env_uv_poll *poll;
	struct listener listener;
};

/**
 * struct frontd - the daemon
 * @config: configuration
 * @env: event loop
 * @server: the local server
 * @keys: the current certificate; NULL without TLS
 * @priority: what TLS clients may negotiate
 * @pool: buffers of all connections
 * @port: without and with TLS
 * @clients: all connections
 * @slots: their limit, shared by address
 * @limit: of log lines about clients
 * @accept_failed: times that no client could be accepted
 */
struct frontd {
	struct frontd_config config;
	struct env_uv *env;
	struct xos_addr server;
	struct front_keys *keys;
	gnutls_priority_t priority;
	struct conn_pool pool;
	struct front_port port[2];
	struct cds_list_head clients;
	struct slots slots;
	struct ratelimit limit;
	uint64_t accept_failed;
};

/**
 * struct download - what another member needs to continue a response
 * @request: head of the GET request as it came; from the heap
 * @request_len: its bytes
 * @etag: strong validator of the response; empty if it cannot be continued
 * @etag_len: its bytes
 * @offset: position in the resource of the next byte for the client
 * @left: bytes that the client is still to get
 */
struct download {
	uint8_t *request;
	size_t request_len;
	uint8_t etag[FRONT_ETAG_MAX];
	size_t etag_len;
	uint64_t offset;
	uint64_t left;
};

/**
 * struct exchange - a request and its response
 * @server: connection to the local server, used for this request alone
 * @request: finds the end of the request
 * @response: finds the end of the response
 * @head: takes the fields while a head is parsed; else NULL
 * @request_done: the whole request has been read
 * @response_done: the whole response has been read
 * @chunk_request: the request's body goes to the server in chunks
 * @chunk_response: the response's body goes to the client in chunks
 * @head_only: the method is HEAD
 * @old_client: the client speaks HTTP/1.0
 * @upgrade: the client asks for another protocol
 * @tunnel: the server has agreed; bytes pass unchanged from now on
 * @responding: the client has the head of the final response
 * @in_body: the head of the server's final response has been read
 * @download: see there
 */
struct exchange {
	struct conn server;
	http_parser request;
	http_parser response;
	struct head *head;
	bool request_done;
	bool response_done;
	bool chunk_request;
	bool chunk_response;
	bool head_only;
	bool old_client;
	bool upgrade;
	bool tunnel;
	bool responding;
	bool in_body;
	struct download download;
};

/**
 * struct client - a connection at the vip
 * @node: in struct frontd
 * @port: where it came
 * @from: the client's address
 * @conn: socket, TLS and buffers
 * @keys: during the handshake: the certificate; else NULL
 * @timer: closes it when it makes no progress
 * @slot: in struct frontd
 * @progress_ns: when it last made progress
 * @x: the exchange in progress, or NULL
 * @last: no request follows the present one
 * @wanted: handoffd waits for it to be released ...
 * @keep: ... until this fires
 */
struct client {
	struct cds_list_head node;
	struct front_port *port;
	struct xos_addr from;
	struct conn conn;
	struct front_keys *keys;
	struct env_timer timer;
	struct slot slot;
	uint64_t progress_ns;
	struct exchange *x;
	bool last;
	bool wanted;
	struct env_timer keep;
};

/* client.c */
void front_slots_init(struct frontd *f);
struct client *front_new(struct front_port *port, int fd);
void front_accepted(void *ctx, int fd, const struct xos_addr *from, bool tls);
void front_free(struct client *c);
void front_close(struct client *c);
void front_run(struct client *c);
void front_log(struct client *c, const char *what);
void front_reset(struct client *c, const char *why);

/* proxy.c */
bool proxy_step(struct client *c);
void proxy_resume(struct client *c, const struct download *d);
void proxy_fail(struct client *c, int status, const char *why);
void proxy_end(struct client *c);

/* move.c */
extern const struct xos_service_ops move_ops;
bool move_if_wanted(struct client *c);

#endif
