/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The HTTP listeners that every agent has: their options, their checks and their set-up. */
#ifndef _XOS_DAEMON_CONF_HTTP_H
#define _XOS_DAEMON_CONF_HTTP_H

#include <common/daemon/agent.h>
#include <common/daemon/conf/names.h>
#include <common/daemon/conf/preflight.h>
#include <common/net/pages.h>

/* Rows for an option table (rows.h); @what names what is served. */
/* clang-format off */
#define CONF_HTTP_OPTIONS(what) \
	LIVE("http", "listen", CONFIG_STRING, agent.http.listen, "::1", 1, 0, setting_check_listen, \
	  "loopback address for " what " without TLS"), \
	LIVE("http", "port", CONFIG_UINT, agent.http.port, "0", 0, 65535, NULL, \
	  "port for HTTP without TLS; 0 disables the listener"), \
	LIVE("http", "tls-listen", CONFIG_STRING, agent.http.tls_listen, "::1", 1, 0, \
	  setting_check_listen, \
	  "address for " what " with TLS; clients need a certificate (role client or admin)"), \
	LIVE("http", "tls-port", CONFIG_UINT, agent.http.tls_port, "0", 0, 65535, NULL, \
	  "port for HTTP with TLS; 0 disables the listener")

#define CONF_TLS_OPTIONS \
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

#endif
