/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * frontd: accepts HTTP and HTTPS at the address of a distributed server and forwards the requests to
 * a local server. Its connections move to other members between requests and during downloads.
 */
#ifndef _XOS_FRONTD_H
#define _XOS_FRONTD_H

#include <common/base/list.h>
#include <common/daemon/config.h>
#include <common/env/ratelimit.h>
#include <common/env/slots.h>
#include <common/net/listener.h>
#include <common/net/proxy/proxy.h>
#include <common/wire/generated/service.h>
#include <common/wire/generated/vip.h>
#include <grid/desired/site_route.h>
#include <libxos/xos_service.h>

#include "access_log.h"
#include "request.h"
#include "trusted.h"

/* What the configuration file says; see frontd_options. */
struct frontd_config {
	char vip[CONFIG_TEXT_MAX];
	uint64_t port;
	uint64_t tls_port;
	char server[CONFIG_TEXT_MAX];
	uint64_t server_keep_alive;
	uint64_t clients;
	uint64_t timeout_s;
	bool move_downloads;
	uint64_t stop_timeout_s;
	bool http2;
	struct config_list trusted;
	char access_log[CONFIG_TEXT_MAX];
	uint64_t access_log_size;
	uint64_t access_log_keep;
	char certificate[CONFIG_TEXT_MAX];
	char key[CONFIG_TEXT_MAX];
	char certificate_dir[CONFIG_TEXT_MAX];
	char run_dir[CONFIG_TEXT_MAX];
	char site_dir[CONFIG_TEXT_MAX];
	char user[CONFIG_TEXT_MAX];
};

extern const struct config_option frontd_options[];

/* Read command line and file. Return: -1 to go on, otherwise the exit status. */
int frontd_config_args(int argc, char **argv, struct frontd_config *c);
/* Read the frontd.conf that handoffd has written in @dir. Return: as config_load(). */
int frontd_config_read(const char *dir, struct frontd_config *c, char *reason);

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
 * struct route - a site at this port
 * @site: its options
 * @m: its state at this member
 * @turn: the number of the server that is next
 * @keys: its certificates from its first handshake on, so a reload parses none
 * @loaded: they have been parsed
 */
struct route {
	const struct site *site;
	struct site_route m;
	uint32_t turn;
	struct front_keys *keys;
	bool loaded;
};

/**
 * struct frontd - the daemon
 * @config: configuration
 * @env: event loop
 * @routes: the sites, or NULL
 * @configured: the site of [front] server, for requests that match none of @routes
 * @configured_route: its route
 * @upstreams: the connections to servers
 * @relays: those to vnoded, which each carry one request
 * @keys: the current certificates; NULL without TLS
 * @proxy: forwards the requests
 * @log: access log
 * @port: without and with TLS
 * @clients: all connections
 * @parked: those whose move is undecided
 * @slots: their limit, shared by address
 * @limit: of log lines about clients
 * @stopping: SIGTERM has arrived
 * @accept_failed: times that no client could be accepted
 * @clients_full: connections closed at the limit of clients
 */
struct frontd {
	struct frontd_config config;
	struct env_uv *env;
	struct routes *routes;
	struct site configured;
	struct route configured_route;
	struct upstream_pool upstreams;
	struct upstream_pool relays;
	struct front_keys *keys;
	struct proxy proxy;
	struct access_log log;
	struct front_port port[2];
	struct cds_list_head clients;
	struct cds_list_head parked;
	struct slots slots;
	struct ratelimit limit;
	bool stopping;
	uint64_t accept_failed;
	uint64_t clients_full;
};

/**
 * struct client_move - the part of a client that belongs to move.c
 * @parked: in struct frontd while libxos owns the socket
 * @keep: armed while handoffd waits for the connection to be released
 * @arriving: the connection is offered, and has not been adopted yet
 * @backoff_ns: the delay after the last move that was refused
 * @retry_ns: a download is not released before this time
 */
struct client_move {
	struct cds_list_head parked;
	struct env_timer keep;
	bool arriving;
	uint64_t backoff_ns;
	uint64_t retry_ns;
};

/**
 * struct client - a connection at the vip
 * @http: buffers, TLS and requests
 * @node: in struct frontd
 * @port: where it came
 * @fd: its socket
 * @from: the client's address
 * @since_ns: when it came
 * @tls: for its handshake
 * @keys: the port's certificates at that time, or NULL
 * @site_keys: those of the site that it has named, or NULL
 * @slot: in struct frontd
 * @move: see there
 */
struct client {
	struct proxy_client http;
	struct cds_list_head node;
	struct front_port *port;
	int fd;
	struct xos_addr from;
	uint64_t since_ns;
	struct guest_site tls;
	struct front_keys *keys;
	struct front_keys *site_keys;
	struct slot slot;
	struct client_move move;
};

static inline struct client *client_of(struct proxy_client *http)
{
	return caa_container_of(http, struct client, http);
}

static inline struct env *client_env(const struct client *c)
{
	return env_uv_env(c->port->f->env);
}

/* keys.c. Return: the certificates; or NULL, and a @reason of up to CONFIG_REASON_MAX bytes. */
struct front_keys *front_keys_load(const struct frontd_config *c, char *reason);
struct front_keys *front_keys_parse(struct bytes chains, char *reason);
gnutls_certificate_credentials_t front_keys_choose(const struct front_keys *k, const char *name);
const struct guest_site *front_keys_get(struct front_keys *k);
void front_keys_put(struct front_keys *k);

/* routes.c. What they find is valid until routes_load(), which changes nothing if it returns false. */
bool routes_load(struct routes **current, const char *dir);
/* As site_match(). @route becomes that of @m->backend, or NULL. */
bool routes_match(struct frontd *f, struct bytes host, struct bytes path, struct site_match *m,
		  struct route **route);
/* Is there a route other than that of the port's own server? */
bool routes_have_sites(const struct routes *all);
struct front_keys *routes_keys(struct routes *all, const char *host);
void routes_free(struct routes *all);

/* challenge.c. Return: whether it has answered the request. */
bool front_challenge(struct exchange *x);

/* forward.c */
void front_forward(struct exchange *x);
void front_responds(struct exchange *x);
void front_failed(struct exchange *x);

/* client.c */
void frontd_init(struct frontd *f);
/* Apply f->config to further connections and requests. */
void frontd_configure(struct frontd *f);
void frontd_exit(struct frontd *f);
struct client *front_new(struct front_port *port, int fd, const struct xos_addr *from);
int front_serve(struct client *c);
void front_accepted(void *ctx, int fd, const struct xos_addr *from, bool tls);
void front_free(struct client *c);
void front_log(struct client *c, const char *what);

/* download.c */
bool download_save(const struct exchange *x, struct wire_svc_front *m, struct buf *request);
int download_continue(struct client *c, const struct wire_svc_front *m);
bool download_matches(const struct exchange *x);

/* move.c */
extern const struct xos_service_ops move_ops;
extern const struct xos_service_move_ops move_checks;
void move_if_wanted(struct proxy_client *http);
void move_continued(struct exchange *x, const char *error);

/* stop.c: drain until no connection is left, or a second signal. Return: the exit status. */
int frontd_stop(struct frontd *f);

#endif
