// SPDX-License-Identifier: GPL-2.0-or-later
#include "stream.h"

#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <linux/sockios.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <common/base/minmax.h>
#include <common/base/suggest.h>

#include "backup/reserve.h"
#include "backup/spool.h"
#include "confirm.h"

#define COPY_BYTES (64 * 1024)

/* No event says that a socket, or a pipe that holds more than a page, has become empty. */
static constexpr unsigned int DRAIN_POLL_US_MAX = 20'000;

static bool stdin_used;

int stream_reserve_standard(void)
{
	/* With these modes, reading the input and writing the output still fail with EBADF. */
	static const int modes[] = { O_WRONLY, O_RDONLY, O_WRONLY };

	for (int fd = 0; fd <= STDERR_FILENO; fd++) {
		if (fcntl(fd, F_GETFD) < 0 && open("/dev/null", modes[fd]) != fd)
			return fail(EXIT_REFUSED, "/dev/null: %s", strerror(errno));
	}
	return EXIT_OK;
}

int stream_flush_stdout(void)
{
	int status = EXIT_OK;

	if (fflush(stdout) || ferror(stdout))
		status = fail(EXIT_REFUSED, "writing the output: %s", strerror(errno));
	clearerr(stdout);
	return status;
}

/* Return: the ioctl that counts what the reader of @fd has not taken, or 0. */
static unsigned long unread_request(int fd)
{
	socklen_t len = sizeof(int);
	struct stat st;
	int domain;

	if (!getsockopt(fd, SOL_SOCKET, SO_DOMAIN, &domain, &len))
		return domain == AF_UNIX ? SIOCOUTQ : 0;
	return !fstat(fd, &st) && S_ISFIFO(st.st_mode) ? FIONREAD : 0;
}

static bool output_drains(int fd)
{
	struct pollfd p = { .fd = fd, .events = POLLOUT };
	unsigned long request = unread_request(fd);
	int queued = 0;

	for (unsigned int us = 1; request && !ioctl(fd, request, &queued) && queued;
	     us = min_u64(2UL * us, DRAIN_POLL_US_MAX)) {
		if (p.revents & POLLERR)
			return false;
		/* A pipe of one page has space only while it is empty, so poll() waits for exactly that. */
		if (fcntl(fd, F_SETPIPE_SZ, getpagesize()) < 0)
			usleep(us);
		poll(&p, 1, -1);
	}
	/* A socket that is closed with unread data drops it, and gives its peer an error. */
	return request != SIOCOUTQ || poll(&p, 1, 0) < 1 || !(p.revents & POLLERR);
}

int stream_drain_stdout(bool *unread)
{
	bool failed = fflush(stdout) || ferror(stdout);

	*unread = failed ? errno == EPIPE || errno == ECONNRESET : !output_drains(STDOUT_FILENO);
	if (*unread)
		clearerr(stdout);
	return stream_flush_stdout();
}

void stream_note_stdin(void)
{
	stdin_used = true;
}

int stream_claim_stdin(void)
{
	if (stdin_used)
		return fail(EXIT_SYNTAX,
			    "this batch already uses standard input; run the command by itself");
	stdin_used = true;
	return EXIT_OK;
}

static bool is_open_as(const struct stat *st, int fd)
{
	struct stat other;

	return !fstat(fd, &other) && other.st_dev == st->st_dev && other.st_ino == st->st_ino;
}

bool stream_is_stdout(const char *path)
{
	struct stat st;

	return !strcmp(path, "-") || (!stat(path, &st) && is_open_as(&st, STDOUT_FILENO));
}

bool stream_is_output(const char *path)
{
	static const char *const descriptors[] = { "/dev/fd/", "/dev/std", "/proc/self/fd/" };
	struct stat st;

	for (size_t i = 0; i < sizeof(descriptors) / sizeof(*descriptors); i++) {
		if (bytes_has_prefix(bytes_str(path), bytes_str(descriptors[i])))
			return true;
	}
	return stream_is_stdout(path) ||
	       (!stat(path, &st) && !S_ISREG(st.st_mode) && !S_ISDIR(st.st_mode));
}

int stream_check_binary(const char *path)
{
	struct stat st;

	if (!stream_is_stdout(path))
		return EXIT_OK;
	if (isatty(STDOUT_FILENO))
		return fail(EXIT_SYNTAX,
			    "standard output is a terminal; redirect it, or name a file");
	if (xosctl.batch)
		return fail(EXIT_SYNTAX,
			    "the commands of a batch share standard output; name a file");
	if (!fstat(STDOUT_FILENO, &st) && !S_ISCHR(st.st_mode) && is_open_as(&st, STDERR_FILENO))
		return fail(
			EXIT_SYNTAX,
			"messages would be mixed into the data; redirect standard error elsewhere");
	return EXIT_OK;
}

int stream_check_name(const char *path)
{
	static const char *const commands[] = {
		"list",	  "ls",	 "show",   "status", "info",  "history", "schedule", "verify",
		"check",  "run", "now",	   "due",    "off",   "create",	 "start",    "stop",
		"delete", "del", "remove", "rm",     "prune", "restore", "encrypt",  "strict",
	};
	struct suggestion s = { .typed = path };

	for (size_t i = 0; i < sizeof(commands) / sizeof(*commands); i++)
		suggest_offer(&s, commands[i]);
	/* Swapped or missing letters are a mistake. Other letters make a name: "last", "run1". */
	if (!*s.best || !access(path, F_OK) ||
	    (s.distance &&
	     (*path != *s.best || path[strspn(path, s.best)] || strlen(path) > strlen(s.best))))
		return EXIT_OK;
	return fail(EXIT_SYNTAX,
		    "'%s' looks like a command, but a file is expected here; see --help, "
		    "or write ./%s for a file of that name",
		    path, path);
}

int stream_target(const char *path, char out[PATH_MAX])
{
	struct stat link, target;

	if (!*path || snprintf(out, PATH_MAX, "%s", path) >= PATH_MAX)
		return fail(EXIT_REFUSED, "the name of the file is empty or too long");
	if (lstat(path, &link) || !S_ISLNK(link.st_mode))
		return EXIT_OK;
	/* A missing target may be on a file system that is not mounted. */
	if (stat(path, &target) || !realpath(path, out))
		return fail(EXIT_REFUSED,
			    "cannot follow the symbolic link %s: %s; name its target instead", path,
			    strerror(errno));
	if (link.st_uid && link.st_uid != geteuid() && link.st_uid != target.st_uid)
		return fail(EXIT_REFUSED,
			    "%s is another user's symbolic link to %s; name the file itself", path,
			    out);
	return EXIT_OK;
}

bool stream_read_at(FILE *f, void *to, size_t len, off_t at)
{
	if (fileno(f) >= 0)
		return pread(fileno(f), to, len, at) == (ssize_t)len;
	return !fseeko(f, at, SEEK_SET) && fread(to, 1, len, f) == len;
}

void stream_close(FILE **f)
{
	if (*f)
		fclose(*f);
	*f = NULL;
}

static int remove_entry(const char *path, const struct stat *st, int type, struct FTW *where)
{
	return remove(path);
}

int stream_remove_tree(const char *path)
{
	return nftw(path, remove_entry, 4, FTW_DEPTH | FTW_PHYS) && errno != ENOENT ? -1 : 0;
}

int stream_copy(FILE *from, FILE *to)
{
	char buffer[COPY_BYTES];
	size_t len;

	while ((len = fread(buffer, 1, sizeof(buffer), from))) {
		if (fwrite(buffer, 1, len, to) != len)
			return errno;
	}
	return ferror(from) || fflush(to) ? errno : 0;
}

int stream_deliver(FILE *from, const char *path)
{
	bool standard = stream_is_stdout(path);
	void (*on_pipe)(int);
	struct stat st;
	FILE *to;
	int err;

	if (!standard && !stat(path, &st) && S_ISBLK(st.st_mode) &&
	    confirm_or_warn("%s is a block device, whose contents are overwritten.", path))
		return EXIT_REFUSED;
	to = standard ? stdout : fopen(path, "we");
	if (!to)
		return fail(EXIT_REFUSED, "%s: %s", path, strerror(errno));
	on_pipe = signal(SIGPIPE, SIG_IGN);
	rewind(from);
	err = stream_copy(from, to);
	/* EINVAL: a pipe or a device has nothing to sync. */
	if (!err && fsync(fileno(to)) && errno != EINVAL)
		err = errno;
	if (standard)
		clearerr(stdout);
	else if (fclose(to) && !err)
		err = errno;
	signal(SIGPIPE, on_pipe);
	if (err)
		return fail(EXIT_REFUSED, "cannot write to %s: %s; the output is incomplete",
			    standard ? "standard output" : path, strerror(err));
	return EXIT_OK;
}

const char *stream_temp_dir(void)
{
	const char *dir = getenv("TMPDIR");

	return dir && *dir ? dir : "/var/tmp";
}

int stream_temp_failed(int err)
{
	return fail(EXIT_REFUSED,
		    STREAM_TEMP_UNWRITABLE " in %s: %s; set TMPDIR to a directory with space "
					   "for all of the data",
		    stream_temp_dir(), reserve_strerror(err));
}

FILE *stream_unnamed_file(const char *dir)
{
	char path[PATH_MAX];
	FILE *f;
	int fd;

	snprintf(path, sizeof(path), "%s/xosctl.XXXXXX", dir);
	fd = mkostemp(path, O_CLOEXEC);
	if (fd < 0)
		return NULL;
	unlink(path);
	f = fdopen(fd, "w+");
	if (!f)
		close(fd);
	return f;
}

int stream_temp_file(FILE **out)
{
	*out = stream_unnamed_file(stream_temp_dir());
	return *out ? EXIT_OK : stream_temp_failed(errno);
}

int stream_memory_file(FILE **out)
{
	int fd = memfd_create("xosctl", MFD_CLOEXEC);

	*out = fd < 0 ? NULL : fdopen(fd, "w+");
	if (fd >= 0 && !*out)
		close(fd);
	return *out ? EXIT_OK : fail(EXIT_REFUSED, "cannot create a file in memory: %m");
}

static int spool(FILE *from, const char *name, FILE **out)
{
	FILE *temp = NULL;
	int status, err;

	if (isatty(fileno(from)))
		return fail(EXIT_SYNTAX, "%s is a terminal; redirect it, or name a file", name);
	status = spool_open(&temp);
	if (!temp)
		return status;
	err = stream_copy(from, temp);
	if (err) {
		fclose(temp);
		return ferror(from) ? fail(EXIT_REFUSED, "%s: %s", name, strerror(err)) :
				      stream_temp_failed(err);
	}
	rewind(temp);
	*out = temp;
	return EXIT_OK;
}

int stream_open_input(const char *path, FILE **out)
{
	int status;
	FILE *f;

	*out = NULL;
	if (!strcmp(path, "-"))
		return stream_claim_stdin() ?: spool(stdin, "standard input", out);
	f = fopen(path, "re");
	if (!f)
		return fail(EXIT_REFUSED, "%s: %s", path, strerror(errno));
	if (!fseek(f, 0, SEEK_SET)) {
		*out = f;
		return EXIT_OK;
	}
	status = spool(f, path, out);
	fclose(f);
	return status;
}
