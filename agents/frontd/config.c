// SPDX-License-Identifier: GPL-2.0-or-later
#include "frontd.h"

#include <stdlib.h>

#include <common/daemon/args.h>
#include <common/daemon/conf/addresses.h>
#include <common/daemon/conf/rows.h>

static const char *check_server(const char *value)
{
	struct xos_addr a;

	return xos_addr_parse(value, 0, &a) || !a.port ? "not 'ADDRESS:PORT'" : NULL;
}

#define CONFIG_STRUCT struct frontd_config

const struct config_option frontd_options[] = {
	O("front", "vip", CONFIG_STRING, vip, "::1", 1, 0, config_check_address,
	  "address of the distributed server"),
	O("front", "port", CONFIG_UINT, port, "80", 0, 65535, NULL,
	  "port for HTTP at that address; 0 disables the listener"),
	O("front", "tls-port", CONFIG_UINT, tls_port, "0", 0, 65535, NULL,
	  "port for HTTPS (TLS 1.3) at that address; 0 disables the listener"),
	O("front", "server", CONFIG_STRING, server, "127.0.0.1:8080", 1, 0, check_server,
	  "ADDRESS:PORT of the local HTTP server that gets the requests"),
	O("front", "clients", CONFIG_UINT, clients, "4096", 1, 20000, NULL,
	  "connections above which new clients are refused"),
	O("front", "timeout", CONFIG_SECONDS, timeout_s, "60", 1, 86400, NULL,
	  "time after which a connection that is idle or makes no progress is closed"),
	O("front", "move-downloads", CONFIG_BOOL, move_downloads, "yes", 0, 0, NULL,
	  "move connections during responses that have a strong ETag; the servers of all members"
	  " must then use the same ETag for a resource"),
	O("tls", "certificate", CONFIG_STRING, certificate, NULL, 0, 0, NULL,
	  "PEM file with the certificate chain for HTTPS; SIGHUP reloads it"),
	O("tls", "key", CONFIG_STRING, key, NULL, 0, 0, NULL,
	  "PEM file with its private key; if empty, the certificate file"),
	O("node", "run-dir", CONFIG_STRING, run_dir, "/run/xos", 1, 0, NULL,
	  "directory of handoffd's sockets"),
	O("node", "user", CONFIG_STRING, user, "xos", 0, 0, NULL,
	  "user to switch to when started as root; empty to stay root"),
	{ 0 },
};

struct front_keys *front_keys_load(const struct frontd_config *c, const char **reason)
{
	struct front_keys *k = calloc(1, sizeof(*k));
	int err = k ? gnutls_certificate_allocate_credentials(&k->tls) : GNUTLS_E_MEMORY_ERROR;

	if (!err) {
		k->users = 1;
		err = gnutls_certificate_set_x509_key_file(k->tls, c->certificate,
							   *c->key ? c->key : c->certificate,
							   GNUTLS_X509_FMT_PEM);
		if (err >= 0)
			return k;
		gnutls_certificate_free_credentials(k->tls);
	}
	free(k);
	*reason = gnutls_strerror(err);
	return NULL;
}

void front_keys_put(struct front_keys *k)
{
	if (!k || --k->users)
		return;
	gnutls_certificate_free_credentials(k->tls);
	free(k);
}

int frontd_config_args(int argc, char **argv, struct frontd_config *c)
{
	static const struct args_program program = { .name = "frontd",
						     .path = "/etc/xos/frontd.conf",
						     .options = frontd_options,
						     .more_usage = "" };
	const char *reason = NULL;
	struct args a;
	int status = args_load(argc, argv, &program, c, &a);

	if (status >= 0)
		return status;
	conf_resolve_v6(&a, c->vip, c->vip);
	if (c->port == c->tls_port)
		args_refuse_option(&a, &c->port, "port and tls-port must differ");
	if (c->tls_port && !*c->certificate)
		args_refuse_option(&a, &c->tls_port, "HTTPS needs [tls] certificate");
	else if (c->tls_port)
		front_keys_put(front_keys_load(c, &reason));
	if (reason)
		args_refuse_option(&a, c->certificate, "cannot load it or its key: %s", reason);
	return args_finish(&a);
}
