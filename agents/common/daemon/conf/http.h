/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The HTTP listeners that every agent has: their options, their checks and their set-up. */
#ifndef _XOS_DAEMON_CONF_HTTP_H
#define _XOS_DAEMON_CONF_HTTP_H

#include <common/daemon/conf/preflight.h>
#include <common/net/pages.h>

/* Rows for an option table. O is the table's macro for one row, and what names what is served. */
/* clang-format off */
#define CONF_HTTP_OPTIONS(O, what) \
	O("http", "listen", CONFIG_STRING, agent.http.listen, "::1", 1, 0, config_check_address, \
	  "loopback address for " what " without TLS"), \
	O("http", "port", CONFIG_UINT, agent.http.port, "0", 0, 65535, NULL, \
	  "port for HTTP without TLS; 0 disables the listener"), \
	O("http", "tls-listen", CONFIG_STRING, agent.http.tls_listen, "::1", 1, 0, \
	  config_check_address, \
	  "address for " what " with TLS; clients need a certificate (role client or admin)"), \
	O("http", "tls-port", CONFIG_UINT, agent.http.tls_port, "0", 0, 65535, NULL, \
	  "port for HTTP with TLS; 0 disables the listener")

#define CONF_TLS_OPTIONS(O) \
	O("tls", "certificate", CONFIG_STRING, agent.tls.certificate, NULL, 0, 0, NULL, \
	  "PEM file with your own certificate chain for the client ports, read again when it" \
	  " changes; if empty, an issuer of the grid signs one"), \
	O("tls", "key", CONFIG_STRING, agent.tls.key, NULL, 0, 0, NULL, \
	  "PEM file with the private key of that certificate; if empty, the key is in the same file")
/* clang-format on */

/* Replace host names by addresses, and record whether TLS is in use. */
void conf_http_resolve(struct args *a, struct agent_config *c);

/* For --check-config, after preflight_agent(). */
void conf_http_preflight(struct preflight *p);

/**
 * conf_http_addresses() - get and log the addresses to listen on
 * @c: configuration, after conf_http_resolve()
 * @plain: zeroed; set if there is a listener without TLS
 * @tls: the same with TLS
 *
 * Return: whether there is a listener.
 */
bool conf_http_addresses(const struct agent_config *c, struct xos_addr *plain,
			 struct xos_addr *tls);

/**
 * conf_http_serve() - serve pages on the configured listeners
 * @a: agent, after agent_network()
 * @handlers: only the callbacks and their arguments are used
 * @out: result; unchanged if no listener is configured
 *
 * Return: 0, or -1 after logging the reason.
 */
int conf_http_serve(struct agent *a, const struct pages_config *handlers, struct pages **out);

#endif
