// SPDX-License-Identifier: GPL-2.0-or-later
#include "stream.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "xosctl.h"

#define COPY_BYTES (64 * 1024)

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

/* Return: 0 or an errno. */
static int copy(FILE *from, FILE *to)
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
	FILE *to = standard ? stdout : fopen(path, "we");
	void (*on_pipe)(int);
	int err;

	if (!to)
		return fail(EXIT_REFUSED, "%s: %s", path, strerror(errno));
	on_pipe = signal(SIGPIPE, SIG_IGN);
	rewind(from);
	err = copy(from, to);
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
		    "cannot write a temporary file in %s: %s; set TMPDIR to a directory with space "
		    "for all of the data",
		    stream_temp_dir(), strerror(err));
}

int stream_temp_file(FILE **out)
{
	char path[PATH_MAX];
	int fd;

	snprintf(path, sizeof(path), "%s/xosctl.XXXXXX", stream_temp_dir());
	fd = mkostemp(path, O_CLOEXEC);
	if (fd < 0)
		return stream_temp_failed(errno);
	unlink(path);
	*out = fdopen(fd, "w+");
	if (*out)
		return EXIT_OK;
	close(fd);
	return stream_temp_failed(ENOMEM);
}

static int spool(FILE *from, const char *name, FILE **out)
{
	FILE *temp = NULL;
	int status, err;

	if (isatty(fileno(from)))
		return fail(EXIT_SYNTAX, "%s is a terminal; redirect it, or name a file", name);
	status = stream_temp_file(&temp);
	if (!temp)
		return status;
	err = copy(from, temp);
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
