// SPDX-License-Identifier: GPL-2.0-or-later
/* The listening control socket: who may connect, and the audit of what they do. */
#include <common/daemon/control_priv.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <common/base/assert.h>
#include <common/base/escape.h>
#include <common/env/descriptors.h>

#define GROUPS_MAX 256

static bool in_group(int fd, const struct ucred *cred, gid_t gid)
{
	gid_t groups[GROUPS_MAX];
	socklen_t len = sizeof(groups);

	if (gid == (gid_t)-1)
		return false;
	if (cred->gid == gid)
		return true;
	if (getsockopt(fd, SOL_SOCKET, SO_PEERGROUPS, groups, &len))
		return false;
	for (size_t i = 0; i < len / sizeof(gid_t); i++) {
		if (groups[i] == gid)
			return true;
	}
	return false;
}

static bool is_admin(const struct ucred *cred)
{
	return !cred->uid || cred->uid == geteuid();
}

static struct account_mapping mapping_of(const struct control_server *s, const struct ucred *cred)
{
	const struct control_accounts *a = s->config.accounts;

	return a && !is_admin(cred) ? a->find(a->ctx, cred->uid) : (struct account_mapping){ 0 };
}

/* A mapping overrides the group, so that an account gains nothing when its user is deleted. */
static bool may_connect(const struct control_server *s, int fd, struct ucred *cred,
			struct account_mapping *mapping)
{
	socklen_t len = sizeof(*cred);

	if (getsockopt(fd, SOL_SOCKET, SO_PEERCRED, cred, &len))
		return false;
	*mapping = mapping_of(s, cred);
	if (*mapping->user)
		return !mapping->revoked;
	return is_admin(cred) || in_group(fd, cred, s->config.gid);
}

void control_accounts_changed(const struct control_accounts *accounts)
{
	struct control_server *s = accounts->server;
	mode_t mode = s->config.gid == (gid_t)-1 ? 0600 : 0660;
	struct control_client *c, *next;

	if (accounts->any(accounts->ctx))
		mode = 0666;
	if (chmod(s->config.path, mode))
		env_log(env_uv_env(s->env), ENV_WARN, ENV_SUB_CONTROL,
			"cannot set the mode of %s: %s", s->config.path, strerror(errno));
	cds_list_for_each_entry_safe(c, next, &s->clients, node) {
		const struct account_mapping now = mapping_of(s, &c->cred);

		if (now.revoked || strcmp(now.user, c->mapped ? c->user.name : "") != 0)
			control_client_close(c);
	}
}

const struct control_accounts *control_client_mapped(const struct control_client *c)
{
	return c->mapped ? c->server->config.accounts : NULL;
}

static void say_refused(struct control_server *s, const struct ucred *cred, const char *why)
{
	char who[64];

	snprintf(who, sizeof(who), "user %u, process %d", (unsigned int)cred->uid, (int)cred->pid);
	ratelimit_refused(&s->limit, env_uv_env(s->env), who, why);
}

bool control_client_admin(const struct control_client *c)
{
	return is_admin(&c->cred);
}

void control_client_who(const struct control_client *c, uid_t *uid, pid_t *pid)
{
	*uid = c->cred.uid;
	*pid = c->cred.pid;
}

void control_local_set_user(struct control_client *c, const char *name, bool admin)
{
	snprintf(c->user.name, sizeof(c->user.name), "%s", name);
	c->user.admin = admin;
}

const struct xos_user *control_client_user(struct control_client *c)
{
	if (!*c->user.name) {
		c->user.admin = is_admin(&c->cred);
		snprintf(c->user.name, sizeof(c->user.name), "@%u",
			 c->user.admin ? 0 : c->cred.uid);
	}
	return &c->user;
}

#define AUDIT_NAME_MAX 128

void control_audit(struct env *env, const struct control_client *c, const char *what,
		   struct bytes name, bool done)
{
	uint8_t text[4 * AUDIT_NAME_MAX];
	struct buf out = buf_of(text, sizeof(text));

	if (name.len > AUDIT_NAME_MAX)
		name.len = AUDIT_NAME_MAX;
	xassert(!escape_put(name, &out));
	env_log(env, done ? ENV_INFO : ENV_WARN, ENV_SUB_CONTROL,
		"audit: user %u, process %d: %s%s%.*s%s", (unsigned int)c->cred.uid,
		(int)c->cred.pid, what, name.len ? " " : "", (int)out.len, text,
		done ? "" : ", refused");
}

/* A client without a request in progress is closed first. */
static uint64_t client_idle_ns(void *ctx)
{
	const struct control_client *c = ctx;

	return !c->unanswered;
}

static void client_displaced(void *ctx)
{
	struct control_client *c = ctx;

	c->server->counters.refused_limit++;
	say_refused(c->server, &c->cred, "there are too many clients, and this user has the most");
	control_client_close(c);
}

static void listen_again(void *ctx)
{
	struct control_server *s = ctx;

	env_uv_poll_events(s->poll, ENV_UV_READ);
}

static void server_ready(void *ctx, int events)
{
	struct control_server *s = ctx;
	struct account_mapping mapping = { 0 };
	struct ucred cred;
	int fd = -1;

	if (descriptors_admit(s->fd, DESCRIPTORS_CONTROL))
		fd = accept4(s->fd, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);
	if (fd < 0) {
		if (errno == EAGAIN || errno == EINTR || errno == ECONNABORTED)
			return;
		/* The one that waits would keep the loop busy. */
		s->counters.accept_failed++;
		env_uv_poll_events(s->poll, 0);
		env_timer_set(env_uv_env(s->env), &s->again, CONTROL_PAUSE_NS);
		return;
	}
	if (!may_connect(s, fd, &cred, &mapping)) {
		s->counters.refused_credentials++;
		say_refused(s, &cred,
			    mapping.revoked ? "the account is mapped to a user that was deleted" :
					      "the user is not in the socket's group");
	} else if (!slots_reclaim(&s->slots, bytes_of(&cred.uid, sizeof(cred.uid)))) {
		s->counters.refused_limit++;
		say_refused(s, &cred, "there are too many clients");
	} else if (!control_client_create(s, fd, &cred, mapping.user)) {
		return;
	}
	close(fd);
}

/* Bind, with the group that may connect; nobody can until the mode is right. */
static int server_bind(struct control_server *s)
{
	struct sockaddr_un sun = { .sun_family = AF_UNIX };
	const char *path = s->config.path;
	struct stat st;
	mode_t mask;
	int err = 0;

	if (strlen(path) >= sizeof(sun.sun_path))
		return -ENAMETOOLONG;
	memcpy(sun.sun_path, path, strlen(path) + 1);
	if (!lstat(path, &st) && S_ISSOCK(st.st_mode))
		unlink(path);
	s->fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (s->fd < 0)
		return -errno;
	mask = umask(0177);
	if (bind(s->fd, (struct sockaddr *)&sun, sizeof(sun)))
		err = -errno;
	umask(mask);
	if (err)
		return err;
	if (s->config.gid != (gid_t)-1 &&
	    (chown(path, (uid_t)-1, s->config.gid) || chmod(path, 0660)))
		return -errno;
	return listen(s->fd, CONTROL_CLIENTS_MAX) ? -errno : 0;
}

int control_server_create(struct env_uv *env, const struct control_config *config,
			  struct control_server **out)
{
	struct control_server *s = calloc(1, sizeof(*s));
	int err;

	if (!s)
		return -ENOMEM;
	s->env = env;
	s->config = *config;
	s->fd = -1;
	s->again = (struct env_timer){ .fire = listen_again, .ctx = s };
	CDS_INIT_LIST_HEAD(&s->clients);
	slots_init(&s->slots, CONTROL_CLIENTS_MAX,
		   &(struct slots_policy){ client_idle_ns, SLOTS_NEVER, client_displaced });
	err = server_bind(s);
	if (!err)
		err = env_uv_async_add(env, control_wake_drained, s, &s->wake);
	if (!err)
		err = env_uv_poll_add(env, s->fd, ENV_UV_READ, server_ready, s, &s->poll);
	if (err) {
		control_server_destroy(s);
		return err;
	}
	if (config->accounts) {
		xassert(!config->accounts->server);
		config->accounts->server = s;
		control_accounts_changed(config->accounts);
	}
	*out = s;
	return 0;
}

void control_server_destroy(struct control_server *s)
{
	struct control_client *c, *next;

	if (!s)
		return;
	cds_list_for_each_entry_safe(c, next, &s->clients, node)
		control_client_close(c);
	if (s->config.accounts)
		s->config.accounts->server = NULL;
	env_timer_cancel(env_uv_env(s->env), &s->again);
	env_uv_poll_del(s->poll);
	env_uv_async_del(s->wake);
	if (s->fd >= 0) {
		close(s->fd);
		unlink(s->config.path);
	}
	free(s);
}

const struct control_counters *control_counters(const struct control_server *s)
{
	return &s->counters;
}
