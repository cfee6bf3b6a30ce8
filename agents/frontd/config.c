// SPDX-License-Identifier: GPL-2.0-or-later
#include "frontd.h"

#include <common/daemon/args.h>
#include <common/daemon/conf/addresses.h>
#include <common/daemon/conf/prefixes.h>
#include <common/daemon/conf/rows.h>
#include <common/secure/file.h>

static const char *check_server(const char *value)
{
	struct xos_addr a;

	if (!strcmp(value, "none"))
		return NULL;
	return xos_addr_parse(value, 0, &a) || !a.port ? "not 'ADDRESS:PORT'" : NULL;
}

#define CONFIG_STRUCT struct frontd_config

const struct config_option frontd_options[] = {
	O("front", "vip", CONFIG_STRING, vip, "::1", 1, 0, config_check_address,
	  "address of the distributed server"),
	O("front", "port", CONFIG_UINT, port, "80", 0, 65535, NULL,
	  "port for HTTP at that address; 0 disables the listener"),
	O("front", "tls-port", CONFIG_UINT, tls_port, "0", 0, 65535, NULL,
	  "port for HTTPS at that address; 0 disables the listener"),
	O("front", "server", CONFIG_STRING, server, "127.0.0.1:8080", 1, 0, check_server,
	  "ADDRESS:PORT of the local HTTP server that gets the requests of no site, or none"),
	O("front", "server-keep-alive", CONFIG_UINT, server_keep_alive, "1024", 0, 20000, NULL,
	  "idle connections to that server that are kept for a second; 0 opens one per request"),
	O("front", "clients", CONFIG_UINT, clients, "65536", 1, 250000, NULL,
	  "connections above which a new client replaces an idle one"),
	O("front", "timeout", CONFIG_SECONDS, timeout_s, "60", 1, 86400, NULL,
	  "time after which a connection that is idle or makes no progress is closed"),
	O("front", "move-downloads", CONFIG_BOOL, move_downloads, "yes", 0, 0, NULL,
	  "move connections during responses that have a strong ETag, if the new member's"
	  " server has the same one"),
	O("front", "stop-timeout", CONFIG_SECONDS, stop_timeout_s, "300", 0, 86400, NULL,
	  "time after SIGTERM at which connections that have neither moved nor ended are reset"),
	O("front", "http2", CONFIG_BOOL, http2, "yes", 0, 0, NULL,
	  "accept HTTP/2; its connections do not move, but end gracefully in a drain"),
	O("front", "trusted-proxy", CONFIG_LIST, trusted, NULL, 0, 0, conf_check_prefixes,
	  "addresses or prefixes of proxies whose X-Forwarded-For and similar fields are kept"),
	O("front", "access-log", CONFIG_STRING, access_log, NULL, 0, 0, NULL,
	  "file that gets a line per request, or - for standard output; SIGHUP reopens it"),
	O("front", "access-log-size", CONFIG_BYTES, access_log_size, "100M", 0, 1ULL << 40, NULL,
	  "size at which that file is renamed to FILE.1; 0 leaves the rotation to another program"),
	O("front", "access-log-keep", CONFIG_UINT, access_log_keep, "9", 1, 1000, NULL,
	  "rotated files that are kept"),
	O("tls", "certificate", CONFIG_STRING, certificate, NULL, 0, 0, NULL,
	  "PEM file with the certificate chain for HTTPS; SIGHUP reloads it"),
	O("tls", "key", CONFIG_STRING, key, NULL, 0, 0, NULL,
	  "PEM file with its private key; if empty, the certificate file"),
	O("tls", "certificate-dir", CONFIG_STRING, certificate_dir, NULL, 0, 0, NULL,
	  "directory with further chains, selected by server name: NAME.pem or NAME.crt, with the"
	  " key in NAME.key or in the same file; SIGHUP reloads it"),
	O("node", "run-dir", CONFIG_STRING, run_dir, "/run/xos", 1, 0, NULL,
	  "directory of handoffd's sockets"),
	O("node", "user", CONFIG_STRING, user, "xos", 0, 0, NULL,
	  "user to switch to when started as root; empty to stay root"),
	{ 0 },
};

/* handoffd keeps the configuration beside the certificates, in every release. */
static void find_site_dir(struct frontd_config *c)
{
	char top[SECURE_PATH_MAX];

	secure_path(top, c->run_dir, "sites/");
	if (!strncmp(c->certificate_dir, top, strlen(top)))
		memcpy(c->site_dir, c->certificate_dir, sizeof(c->site_dir));
}

int frontd_config_read(const char *dir, struct frontd_config *c, char *reason)
{
	char path[SECURE_PATH_MAX];

	memset(c, 0, sizeof(*c));
	config_defaults(frontd_options, c);
	snprintf(c->site_dir, sizeof(c->site_dir), "%s", dir);
	return config_load(frontd_options, secure_path(path, dir, "frontd.conf"), c, NULL, reason);
}

int frontd_config_args(int argc, char **argv, struct frontd_config *c)
{
	static const struct args_program program = {
		.name = "frontd",
		.path = "/etc/xos/frontd.conf",
		.options = frontd_options,
		.standalone = true,
		.more_usage =
			"      --sites DIR      run the proxies of the grid's vips; takes no other option\n"
	};
	char reason[CONFIG_REASON_MAX] = "";
	struct args a;
	int status = args_load(argc, argv, &program, c, &a);

	if (status >= 0)
		return status;
	find_site_dir(c);
	conf_resolve_address(&a, c->vip, c->vip, NULL);
	if (c->port == c->tls_port)
		args_refuse_option(&a, &c->port, "port and tls-port must differ");
	if (c->tls_port && !*c->certificate && !*c->certificate_dir)
		args_refuse_option(&a, &c->tls_port, "HTTPS needs [tls] certificate");
	else if (c->tls_port)
		front_keys_put(front_keys_load(c, reason));
	if (*reason)
		args_refuse_option(&a, c->certificate, "%s", reason);
	return args_finish(&a);
}
