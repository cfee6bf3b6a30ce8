// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * frontd --sites: one proxy process for each directory that handoffd has written. A change of the
 * directory makes it reload. The proxies do not depend on handoffd, so they outlive its restarts.
 */
#include "sites.h"

#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <common/base/list.h>
#include <common/daemon/log.h>
#include <common/daemon/notify.h>
#include <common/secure/file.h>
#include <grid/desired/site_files.h>

#include "frontd.h"

#define SCAN_NS	      (250L * 1000 * 1000)
#define BACKOFF_SCANS 8
#define PARENT_ENV    "FRONTD_SUPERVISOR"

/**
 * struct port_proxy - one proxy
 * @node: in the list
 * @dir: its directory
 * @config: its configuration file
 * @stamp: of the files at the last load
 * @tls_port: with which it was started
 * @retired: its port is gone or has another protocol; it only finishes its requests
 * @pid: 0 if it does not run
 * @stopping: it has been sent SIGTERM; a second one would cut its drain short
 * @backoff: scans until it may be started again
 */
struct port_proxy {
	struct cds_list_head node;
	char dir[SECURE_PATH_MAX];
	char config[SECURE_PATH_MAX];
	uint64_t stamp;
	int tls_port;
	bool retired;
	pid_t pid;
	bool stopping;
	unsigned int backoff;
};

static void site_add(struct cds_list_head *sites, const char *dir)
{
	struct port_proxy *s;

	cds_list_for_each_entry(s, sites, node) {
		if (!s->retired && !strcmp(s->dir, dir))
			return;
	}
	s = calloc(1, sizeof(*s));
	if (!s)
		return;
	memcpy(s->dir, dir, strlen(dir));
	secure_path(s->config, dir, "frontd.conf");
	cds_list_add_tail(&s->node, sites);
}

static void scan(struct cds_list_head *sites, const char *top)
{
	char dir[SECURE_PATH_MAX];
	const struct dirent *e;
	DIR *d = opendir(top);

	if (!d)
		return;
	while ((e = readdir(d))) {
		if (*e->d_name != '.')
			site_add(sites, secure_path(dir, top, e->d_name));
	}
	closedir(d);
}

static void site_start(struct port_proxy *s, char *program)
{
	char *const argv[] = { program, "--config", s->config, NULL };
	posix_spawnattr_t attr;
	sigset_t blocked;
	int err;

	s->tls_port = sites_tls_port(s->dir);
	sigemptyset(&blocked);
	sigaddset(&blocked, SIGHUP);
	posix_spawnattr_init(&attr);
	posix_spawnattr_setsigmask(&attr, &blocked);
	posix_spawnattr_setflags(&attr, POSIX_SPAWN_SETSIGMASK);
	err = posix_spawn(&s->pid, program, NULL, &attr, argv, environ);
	posix_spawnattr_destroy(&attr);
	if (err) {
		log_say(ENV_ERR, "cannot run %s: %s", program, strerror(err));
		s->pid = 0;
	}
	s->stopping = false;
	s->backoff = BACKOFF_SCANS;
}

int sites_tls_port(const char *dir)
{
	char reason[CONFIG_REASON_MAX];
	struct frontd_config c;

	return frontd_config_read(dir, &c, reason) == -ENOENT ? -1 : (int)c.tls_port;
}

/* Two changes may give the directory the same time. */
static bool modified(struct port_proxy *s)
{
	char path[SECURE_PATH_MAX];
	uint64_t last = s->stamp;

	s->stamp = secure_file_stamp(s->dir) + secure_file_stamp(s->config) +
		   secure_file_stamp(secure_path(path, s->dir, SITE_ROUTES_FILE));
	return s->stamp != last;
}

/* Return: false if the site has ended. */
static bool site_tend(struct port_proxy *s, char *program, bool exiting, bool reload)
{
	bool wanted = !exiting && !s->retired && !access(s->config, R_OK);

	reload |= modified(s);
	s->backoff -= s->backoff > 0;
	if (s->pid && waitpid(s->pid, NULL, WNOHANG) == s->pid) {
		if (wanted)
			log_say(ENV_WARN, "the proxy of %s has exited; starting it again", s->dir);
		s->pid = 0;
	}
	if (!s->pid) {
		if (wanted && !s->backoff)
			site_start(s, program);
	} else if (exiting && !s->stopping) {
		s->stopping = true;
		kill(s->pid, SIGTERM);
	} else if (reload && !s->retired) {
		s->retired = !exiting && sites_tls_port(s->dir) != s->tls_port;
		kill(s->pid, s->retired ? SIGTERM : SIGHUP);
	}
	return wanted || s->pid;
}

/* An orphan would keep its port and miss all changes, even while it drains. */
void sites_end_with_supervisor(void)
{
	const char *parent = getenv(PARENT_ENV);

	if (parent && !prctl(PR_SET_PDEATHSIG, SIGKILL) && getppid() != strtol(parent, NULL, 10))
		raise(SIGKILL);
}

int sites_supervise(const char *dir)
{
	static const int caught[] = { SIGTERM, SIGINT, SIGHUP, SIGCHLD };
	char program[PATH_MAX] = "", self[16];
	struct port_proxy *s, *next;
	bool exiting = false;
	CDS_LIST_HEAD(sites);
	sigset_t signals;

	if (readlink("/proc/self/exe", program, sizeof(program) - 1) < 0) {
		log_say(ENV_ERR, "cannot read /proc/self/exe; mount /proc");
		return 1;
	}
	sigemptyset(&signals);
	for (size_t i = 0; i < sizeof(caught) / sizeof(*caught); i++)
		sigaddset(&signals, caught[i]);
	sigprocmask(SIG_BLOCK, &signals, NULL);
	notify_send("READY=1");
	unsetenv("NOTIFY_SOCKET");
	snprintf(self, sizeof(self), "%d", getpid());
	setenv(PARENT_ENV, self, 1);
	while (!exiting || !cds_list_empty(&sites)) {
		int signo = sigtimedwait(&signals, NULL, &(struct timespec){ .tv_nsec = SCAN_NS });

		exiting |= signo == SIGTERM || signo == SIGINT;
		scan(&sites, dir);
		cds_list_for_each_entry_safe(s, next, &sites, node) {
			if (site_tend(s, program, exiting, signo == SIGHUP))
				continue;
			cds_list_del(&s->node);
			free(s);
		}
	}
	return 0;
}
