// SPDX-License-Identifier: GPL-2.0-or-later
#include "machine.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <ifaddrs.h>
#include <limits.h>
#include <net/if.h>
#include <netinet/in.h>
#include <spawn.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <common/daemon/conf/syntax.h>

#include "stream.h"
#include "xosctl.h"

static const char *find_program(const char *name, char path[PATH_MAX])
{
	ssize_t len = readlink("/proc/self/exe", path, PATH_MAX - NAME_MAX - 2);
	char *slash = len > 0 ? memrchr(path, '/', (size_t)len) : NULL;

	if (!slash)
		return name;
	snprintf(slash + 1, NAME_MAX + 1, "%s", name);
	return access(path, X_OK) ? name : path;
}

static void read_output(int fd, char *output, size_t size)
{
	size_t len = 0;
	char c;

	while (read(fd, &c, 1) == 1) {
		if (len + 1 < size)
			output[len++] = (char)(c == '\n' ? ' ' : c);
	}
	while (len && strchr(" .", output[len - 1]))
		len--;
	output[len] = 0;
}

int machine_run(const char *const *argv, char *output, size_t size)
{
	posix_spawn_file_actions_t actions;
	int fds[2], status, err;
	char path[PATH_MAX];
	pid_t pid;

	*output = 0;
	if (pipe2(fds, O_CLOEXEC))
		return -1;
	posix_spawn_file_actions_init(&actions);
	posix_spawn_file_actions_adddup2(&actions, fds[1], STDOUT_FILENO);
	posix_spawn_file_actions_adddup2(&actions, fds[1], STDERR_FILENO);
	err = posix_spawnp(&pid, find_program(argv[0], path), &actions, NULL, (char *const *)argv,
			   environ);
	posix_spawn_file_actions_destroy(&actions);
	close(fds[1]);
	if (err)
		snprintf(output, size, "cannot run %s: %s", argv[0], strerror(err));
	else
		read_output(fds[0], output, size);
	close(fds[0]);
	return err || waitpid(pid, &status, 0) < 0 || !WIFEXITED(status) ? -1 : WEXITSTATUS(status);
}

pid_t machine_spawn(const char *const *argv, int output, int hidden)
{
	char path[PATH_MAX];
	const char *program = find_program(argv[0], path);
	pid_t pid = fork();

	if (pid)
		return pid;
	prctl(PR_SET_PDEATHSIG, SIGTERM);
	close(hidden);
	if (dup2(output, STDOUT_FILENO) >= 0 && dup2(output, STDERR_FILENO) >= 0)
		execvp(program, (char *const *)argv);
	perror(program);
	_exit(1);
}

static void default_interface(char name[IF_NAMESIZE])
{
	FILE *f = fopen("/proc/net/route", "re");
	char line[256], destination[16];
	bool found = false;

	while (f && !found && fgets(line, sizeof(line), f))
		found = sscanf(line, "%15s %15s", name, destination) == 2 &&
			!strcmp(destination, "00000000");
	if (!found)
		*name = 0;
	if (f)
		fclose(f);
}

/* Return: 0 for an address that other machines cannot use; IPv4 ranks above IPv6. */
static int rank_address(const struct ifaddrs *i, struct xos_addr *out)
{
	struct sockaddr_in6 v6;
	struct sockaddr_in v4;

	if (!i->ifa_addr || !(i->ifa_flags & IFF_RUNNING) || i->ifa_flags & IFF_LOOPBACK)
		return 0;
	*out = (struct xos_addr){ .ip = { [10] = 0xff, [11] = 0xff } };
	if (i->ifa_addr->sa_family == AF_INET) {
		memcpy(&v4, i->ifa_addr, sizeof(v4));
		memcpy(out->ip + 12, &v4.sin_addr, 4);
		return 2;
	}
	if (i->ifa_addr->sa_family != AF_INET6)
		return 0;
	memcpy(&v6, i->ifa_addr, sizeof(v6));
	memcpy(out->ip, &v6.sin6_addr, sizeof(out->ip));
	return !IN6_IS_ADDR_LINKLOCAL(&v6.sin6_addr);
}

bool machine_address(struct xos_addr *out)
{
	char preferred[IF_NAMESIZE];
	struct xos_addr addr;
	struct ifaddrs *all;
	int best = 0;

	if (getifaddrs(&all))
		return false;
	default_interface(preferred);
	for (const struct ifaddrs *i = all; i; i = i->ifa_next) {
		int rank = rank_address(i, &addr);

		if (rank && !strcmp(i->ifa_name, preferred))
			rank += 2;
		if (rank > best) {
			best = rank;
			*out = addr;
		}
	}
	freeifaddrs(all);
	return best;
}

int machine_give(const char *dir, const struct privs *user)
{
	int fd, err = 0;
	struct dirent *e;
	DIR *d;

	if (!user->change)
		return EXIT_OK;
	fd = open(dir, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	d = fd < 0 ? NULL : fdopendir(fd);
	if (!d)
		return fail(EXIT_REFUSED, "%s: %s", dir, strerror(errno));
	while (!err && (e = readdir(d))) {
		if (strcmp(e->d_name, "..") != 0 &&
		    fchownat(fd, e->d_name, user->uid, user->gid, AT_SYMLINK_NOFOLLOW))
			err = errno;
	}
	closedir(d);
	return err ? fail(EXIT_REFUSED, "cannot change the owner of %s: %s", dir, strerror(err)) :
		     EXIT_OK;
}

/* Does the line set the option, or show it in a comment as the installed file does? */
static bool line_has(const char *line, const struct setting *s, bool *in_section, bool *comment)
{
	struct conf_line parsed;
	bool has = false;
	char *copy;

	*comment = !strncmp(line, "# ", 2);
	copy = strdup(line + (*comment ? 2 : 0));
	if (copy && !conf_line_parse(copy, &parsed)) {
		if (parsed.section && !*comment)
			*in_section = conf_name_eq(s->section, parsed.section);
		has = *in_section && parsed.name && conf_name_eq(s->name, parsed.name);
	}
	free(copy);
	return has;
}

/* Return: the text with the setting applied, or NULL. Frees @text. */
static char *apply(char *text, const struct setting *s)
{
	bool in_section = false, done = false, comment;
	char *out = NULL, *rest = text;
	size_t len = 0;
	FILE *f = open_memstream(&out, &len);

	while (f && rest && *rest) {
		const char *line = strsep(&rest, "\n");
		bool has = line_has(line, s, &in_section, &comment);

		if (has && !done)
			fprintf(f, "%s = %s\n", s->name, s->value);
		else if (!has || comment)
			fprintf(f, "%s\n", line);
		done |= has;
	}
	if (f && !done)
		fprintf(f, "%s%s%s%s = %s\n", in_section ? "" : "[", in_section ? "" : s->section,
			in_section ? "" : "]\n", s->name, s->value);
	free(text);
	if (f && !fclose(f))
		return out;
	free(out);
	return NULL;
}

int machine_configure(const char *path, const struct setting *settings)
{
	struct stat st = { .st_mode = 0644, .st_uid = geteuid(), .st_gid = getegid() };
	struct secure_blob old = { NULL, 0 };
	char reason[SECURE_REASON_MAX], target[PATH_MAX], *text;
	int err;

	if (stream_target(path, target))
		return EXIT_REFUSED;
	err = stat(path, &st) ? 0 : secure_text_read(path, false, &old, reason);
	if (err)
		return fail(EXIT_REFUSED, "%s", reason);
	text = strdup(old.data ? (const char *)old.data : "");
	secure_blob_wipe(&old);
	for (const struct setting *s = settings; text && s->section; s++) {
		if (s->value)
			text = apply(text, s);
	}
	if (!text)
		return fail(EXIT_REFUSED, "%s", strerror(ENOMEM));
	err = secure_file_write(target, st.st_mode & 0777, text, strlen(text), reason);
	free(text);
	if (err)
		return fail(EXIT_REFUSED, "%s", reason);
	if (!geteuid() && chown(path, st.st_uid, st.st_gid))
		return fail(EXIT_REFUSED, "%s: %s", path, strerror(errno));
	return EXIT_OK;
}
