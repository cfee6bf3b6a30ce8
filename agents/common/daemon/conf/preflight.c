// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/daemon/conf/preflight.h>

#include <errno.h>
#include <libgen.h>
#include <linux/capability.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#include <common/base/assert.h>
#include <common/daemon/conf/addresses.h>
#include <common/daemon/datadir.h>
#include <common/daemon/conf/names.h>
#include <common/env/socket.h>
#include <common/net/resolve.h>

#define WILDCARD                                                                      \
	"other agents cannot reach a wildcard; set 'advertise' to an address or the " \
	"host name of this machine"

void preflight_advertised(struct args *a, struct agent_config *c, bool v6)
{
	struct xos_addr addr;

	conf_resolve_advertised(a, c->advertise, c->listen, v6);
	if (!xos_addr_parse(c->advertise, 0, &addr) && socket_unusable(&addr))
		args_refuse_option(a, c->advertise, SOCKET_NO_IPV6);
	if (xos_addr_parse(*c->advertise ? c->advertise : c->listen, 0, &addr) ||
	    !socket_is_wildcard(&addr))
		return;
	if (*c->advertise)
		args_refuse_option(a, c->advertise, WILDCARD);
	else if (a->check)
		args_refuse_option(a, c->listen, WILDCARD);
	else
		args_warn_option(a, c->listen, WILDCARD);
}

/* The directory has to be writable, or else the nearest parent that exists. */
static void check_directory(struct args *a, const char *field)
{
	char copy[CONFIG_TEXT_MAX], *path = copy;
	struct stat st = { 0 };
	int err;

	snprintf(copy, sizeof(copy), "%s", field);
	while ((err = stat(path, &st) ? errno : 0) == ENOENT && strcmp(path, ".") != 0)
		path = dirname(path);
	if (!err && !S_ISDIR(st.st_mode))
		err = ENOTDIR;
	if (!err && access(path, W_OK | X_OK))
		err = errno;
	if (err)
		args_refuse_option(a, field, "cannot write to %s: %s", path, strerror(err));
}

static void check_socket(struct preflight *p)
{
	struct sockaddr_un sa = { .sun_family = AF_UNIX };
	const char *dir = p->config->run_dir;
	int fd;

	if (snprintf(sa.sun_path, sizeof(sa.sun_path), "%s/%s.sock", dir, p->args->program->name) >=
	    (int)sizeof(sa.sun_path)) {
		args_refuse_option(p->args, dir, "the path is too long for a Unix socket");
		return;
	}
	fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return;
	p->running = !connect(fd, (struct sockaddr *)&sa, sizeof(sa)) ||
		     (errno != ENOENT && errno != ECONNREFUSED);
	close(fd);
}

/* At startup the agent gives such a directory to its user. */
static bool is_roots(const char *dir)
{
	struct stat st;

	return !lstat(dir, &st) && S_ISDIR(st.st_mode) && !st.st_uid;
}

static void check_as_user(struct preflight *p, const struct privs *privs)
{
	const struct agent_config *c = p->config;
	bool given = privs->change && is_roots(c->data_dir);
	bool data = !access(c->data_dir, F_OK) && !given;
	bool run = !access(c->run_dir, F_OK) && !(privs->change && is_roots(c->run_dir));
	/* The second capability stands in for owning the data directory. */
	int caps[3] = { -1, -1, -1 }, n = 0;
	char reason[PRIVS_REASON_MAX];

	if (p->low_ports)
		caps[n++] = CAP_NET_BIND_SERVICE;
	if (given)
		caps[n] = CAP_DAC_OVERRIDE;
	if (privs_become(privs, caps, reason))
		args_refuse_option(p->args, c->user, "%s", reason);
	if (data)
		check_directory(p->args, c->data_dir);
	if (run)
		check_directory(p->args, c->run_dir);
}

void preflight_secret(struct preflight *p, const char *field, const char *path)
{
	struct stat st;

	if (!stat(path, &st) && st.st_uid != geteuid())
		args_refuse_option(
			p->args, field,
			"%s belongs to user %u, but the agent reads it as user %u; use chown", path,
			(unsigned int)st.st_uid, (unsigned int)geteuid());
}

static void check_identity(struct preflight *p)
{
	const struct agent_config *c = p->config;
	struct credentials credentials = { 0 };
	const struct cert_who *who = &credentials.who;
	char reason[SECURE_REASON_MAX], key[SECURE_PATH_MAX];

	if (!c->insecure)
		preflight_secret(p, c->credentials,
				 secure_path(key, c->credentials, CREDENTIALS_KEY));
	if (!c->insecure &&
	    credentials_load_node(c->credentials, time(NULL), &credentials, reason)) {
		args_refuse_option(p->args, c->credentials, "%s", reason);
		return;
	}
	if (!c->insecure && *c->grid && strcmp(c->grid, who->vo) != 0)
		args_refuse_option(p->args, c->grid, "the credentials belong to '%s'", who->vo);
	if (datadir_check(c->data_dir, c->insecure ? c->grid : who->vo, &who->id, reason))
		args_refuse_option(p->args, c->data_dir, "%s", reason);
	credentials_exit(&credentials);
}

void preflight_agent(struct preflight *p)
{
	const struct agent_config *c = p->config;
	char reason[SECURE_REASON_MAX];
	struct secure_key key;
	struct privs privs;

	if (c->insecure && secure_key_load(c->group_key, &key, reason))
		args_refuse_option(p->args, c->group_key, "%s", reason);
	secure_key_wipe(&key);
	if (!c->insecure && secure_server_check(&c->tls, reason))
		args_refuse_option(p->args, c->tls.certificate, "%s", reason);
	if (privs_find(c->user, &privs, reason))
		args_refuse_option(p->args, c->user, "%s", reason);
	check_directory(p->args, c->data_dir);
	check_directory(p->args, c->run_dir);
	check_socket(p);
	if (!p->args->refused)
		check_as_user(p, &privs);
	if (!p->args->refused && !p->joins)
		check_identity(p);
	preflight_listener(p, c->listen, &c->port, PREFLIGHT_ANY);
}

static bool covers(const struct xos_addr *a, const struct xos_addr *b)
{
	return socket_is_wildcard(a) && (!resolve_is_v4(a) || resolve_is_v4(b));
}

static bool is_taken(const struct preflight *p, const struct xos_addr *a)
{
	for (const struct xos_addr *b = p->bound; b < p->bound + p->bound_n; b++) {
		if (a->port && a->port == b->port &&
		    (xos_addr_eq(a, b) || covers(a, b) || covers(b, a)))
			return true;
	}
	return false;
}

void preflight_listener(struct preflight *p, const char *listen, const uint64_t *port,
			enum preflight_port kind)
{
	char text[XOS_ADDR_STR_MAX];
	struct xos_addr addr;
	bool self = !strcmp(listen, SETTING_SELF);
	int err;

	if (p->args->refused ||
	    xos_addr_parse(self ? p->config->listen : listen, (uint16_t)*port, &addr))
		return;
	if (self)
		addr.port = (uint16_t)*port;
	xos_addr_format(&addr, text);
	if (kind == PREFLIGHT_LOOPBACK && !xos_addr_is_loopback(&addr))
		args_refuse_option(p->args, listen,
				   "%s is not a loopback address; use tls-listen and tls-port for "
				   "clients on other machines",
				   text);
	if (kind == PREFLIGHT_TLS && p->config->insecure)
		args_refuse_option(p->args, port, "TLS needs certificates; remove 'insecure'");
	if (is_taken(p, &addr))
		args_refuse_option(p->args, port, "another listener in this file uses %s", text);
	err = conf_bind_error(&addr);
	if (err && !(err == -EADDRINUSE && p->running))
		args_refuse_option(
			p->args,
			err == -EADDRNOTAVAIL || err == -EAFNOSUPPORT ? (const void *)listen : port,
			"cannot listen on %s: %s", text, socket_strerror(&addr, err));
	xassert(p->bound_n < sizeof(p->bound) / sizeof(p->bound[0]));
	p->bound[p->bound_n++] = addr;
}
