// SPDX-License-Identifier: GPL-2.0-or-later
/* The account, environment and executable file of a program. */
#include "runner.h"

#include <glob.h>
#include <grp.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "loop.h"

void command_become_user(const struct job *j)
{
	char *env = (char *)j->spec.env.data, host[HOST_NAME_MAX + 1];
	sigset_t none;

	if (setsid() < 0 || setgroups((size_t)j->groups_n, j->groups) ||
	    setgid(j->gid - job_id_base(j)) || setuid(j->uid - job_id_base(j)) ||
	    prctl(PR_SET_DUMPABLE, 0) || prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) ||
	    close_range(STDERR_FILENO + 1, ~0U, CLOSE_RANGE_CLOEXEC))
		job_die(j, "cannot become user '%s': %m", j->user);
	for (int signo = 1; signo < NSIG; signo++)
		signal(signo, SIG_DFL);
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	clearenv();
	setenv("PATH", LOOP_SEARCH_PATH, 1);
	setenv("HOME", j->home, 1);
	if (!j->image) {
		setenv("LANG", "C.UTF-8", 1);
		setenv("USER", j->user, 1);
		setenv("LOGNAME", j->user, 1);
	} else if (!gethostname(host, sizeof(host))) {
		setenv("HOSTNAME", host, 1);
	}
	for (size_t at = 0; at < j->spec.env.len; at += strlen(env + at) + 1)
		putenv(env + at);
}

void command_enter(const struct job *j, int keep)
{
	isolate_enter(j);
	/* A working directory or a command in /proc/self/fd would lead out of the root. */
	close_range(STDERR_FILENO + 1, (unsigned int)keep - 1, 0);
	close_range((unsigned int)keep + 1, ~0U, 0);
	command_become_user(j);
	if (*j->workdir && chdir(j->workdir))
		job_die(j, "user '%s' cannot reach %s: %m; check the directories above it", j->user,
			j->workdir);
}

static bool executable(const char *path)
{
	struct stat st;

	errno = EISDIR;
	return !stat(path, &st) && S_ISREG(st.st_mode) && !access(path, X_OK);
}

/* Debian keeps servers of which several versions can be installed in /usr/lib/NAME/VERSION/bin. */
static bool find_versioned(const char *name, char *path)
{
	glob_t found = { 0 };
	bool unique;

	snprintf(path, PATH_MAX, "/usr/lib/*/*/bin/%s", name);
	unique = !glob(path, 0, NULL, &found) && found.gl_pathc == 1;
	if (unique)
		snprintf(path, PATH_MAX, "%s", found.gl_pathv[0]);
	globfree(&found);
	return unique;
}

void command_find_file(const struct job *j, char *path)
{
	const char *name = (const char *)j->spec.command.data, *dir = getenv("PATH");
	const char *advice = j->image ? "add it to the image" : "install it on every machine";

	if (strchr(name, '/')) {
		if (!executable(name))
			job_die(j, "user '%s' cannot execute %s: %m; %s", j->user, name, advice);
		snprintf(path, PATH_MAX, "%s", name);
		return;
	}
	while (dir && *dir) {
		int len = (int)strcspn(dir, ":");

		snprintf(path, PATH_MAX, "%.*s/%s", len, dir, name);
		if (executable(path))
			return;
		dir += len + (dir[len] == ':');
	}
	if (!find_versioned(name, path))
		job_die(j, "%s: command not found; %s, or give its full path", name, advice);
}

void command_exec(const struct job *j)
{
	static char *argv[WIRE_PROG_WORDS_MAX + 1], path[PATH_MAX];
	char *words = (char *)j->spec.command.data;
	size_t argc = 0;

	command_find_file(j, path);
	for (size_t at = 0; at < j->spec.command.len; at += strlen(words + at) + 1)
		argv[argc++] = words + at;
	if (!j->image)
		argv[0] = path;
	execvp(path, argv);
	job_die(j, "cannot execute %s: %m%s", path,
		errno == ENOENT ? "; its interpreter is missing, or its #! line ends with CR LF" :
				  "");
}
