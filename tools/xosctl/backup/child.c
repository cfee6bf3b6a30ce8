// SPDX-License-Identifier: GPL-2.0-or-later
#include "child.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <common/base/bytes.h>

#define NOT_STARTED 127
#define POLL_MS	    100
#define RELAY_BYTES (64 * 1024)

/* A socket stands in for a stream without a descriptor. Each end is -1 when it is not open. */
struct relay {
	int parent;
	int child;
};

static void read_error(struct child *c, int fd)
{
	char text[1024] = "", *rest;
	off_t from = lseek(fd, 0, SEEK_END) - (off_t)(sizeof(text) - 1);

	if (pread(fd, text, sizeof(text) - 1, from > 0 ? from : 0) < 0)
		return;
	for (char *line = strtok_r(text, "\r\n", &rest); line;
	     line = strtok_r(NULL, "\r\n", &rest)) {
		/* age ends each error with the address of its bug tracker. */
		if (bytes_has_prefix(bytes_str(line), bytes_str("age: report")))
			continue;
		if (bytes_has_prefix(bytes_str(line), bytes_str("Error: ")))
			line += strlen("Error: ");
		snprintf(c->error, sizeof(c->error), "%s", line);
	}
	for (char *p = c->error; *p; p++) {
		if (*p == '.' && !p[1])
			*p = '\0';
		else if (!isascii(*p) || !isprint(*p))
			*p = '?';
	}
}

static bool redirect(FILE *f, const struct relay *r, int to)
{
	int fd = r->child;

	if (fd < 0)
		fd = f ? fileno(f) : open("/dev/null", O_RDWR | O_CLOEXEC);
	return fd >= 0 && dup2(fd, to) == to;
}

static bool relay_open(FILE *f, struct relay *r)
{
	int ends[2];

	if (!f || fileno(f) >= 0)
		return true;
	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends))
		return false;
	*r = (struct relay){ ends[0], ends[1] };
	return true;
}

static void close_end(int *fd)
{
	if (*fd >= 0)
		close(*fd);
	*fd = -1;
}

/* Send some of @pending, which is refilled into @buffer. Return: 0, or the errno of @from. */
static int relay_input(FILE *from, int *to, uint8_t *buffer, struct bytes *pending)
{
	ssize_t sent = -1;

	if (!pending->len)
		*pending = bytes_of(buffer, fread(buffer, 1, RELAY_BYTES, from));
	if (ferror(from))
		return errno ?: EIO;
	if (pending->len)
		sent = send(*to, pending->data, pending->len, MSG_DONTWAIT | MSG_NOSIGNAL);
	if (sent >= 0)
		*pending = bytes_of(pending->data + sent, pending->len - (size_t)sent);
	else if (!pending->len || errno != EAGAIN)
		close_end(to);
	return 0;
}

static int relay_output(int *from, FILE *to)
{
	uint8_t buffer[RELAY_BYTES];
	ssize_t len = read(*from, buffer, sizeof(buffer));

	if (len > 0)
		return fwrite(buffer, 1, (size_t)len, to) == (size_t)len ? 0 : errno ?: EIO;
	close_end(from);
	return len < 0 || fflush(to) ? errno : 0;
}

/* Until the process has closed its ends. Return: 0, or the errno of a stream. */
static int relay_all(const struct child *c, int *in, int *out)
{
	uint8_t buffer[RELAY_BYTES];
	struct bytes pending = {};
	int err = 0;

	while (!err && (*in >= 0 || *out >= 0)) {
		struct pollfd fds[] = { { *in, POLLOUT, 0 }, { *out, POLLIN, 0 } };

		if (poll(fds, 2, -1) < 0 && errno != EINTR)
			return errno;
		if (fds[0].revents)
			err = relay_input(c->in, in, buffer, &pending);
		if (fds[1].revents && !err)
			err = relay_output(out, c->out);
	}
	return err;
}

static bool rewind_input(FILE *f)
{
	if (!f)
		return true;
	return !fflush(f) &&
	       (fileno(f) < 0 ? !fseek(f, 0, SEEK_SET) : !lseek(fileno(f), 0, SEEK_SET));
}

/* Return: false when the process has ended by itself. */
static bool kill_if_stalled(const struct child *c, pid_t pid)
{
	siginfo_t ended = { .si_signo = 0 };

	for (uint64_t idle_ms = 0, last = 0, now; idle_ms < c->stall_ms; last = now) {
		usleep(POLL_MS * 1000);
		if (waitid(P_PID, (id_t)pid, &ended, WEXITED | WNOHANG | WNOWAIT) || ended.si_signo)
			return false;
		now = c->progress();
		idle_ms = now == last ? idle_ms + POLL_MS : 0;
	}
	return !kill(pid, SIGKILL);
}

int child_call(struct child *c, int (*fn)(const void *arg), const void *arg)
{
	int status, messages = memfd_create("messages", MFD_CLOEXEC);
	struct relay in = { -1, -1 }, out = { -1, -1 };
	pid_t pid = -1;
	int err = 0;
	bool stalled;

	fflush(stdout);
	/* An ignored SIGCHLD is inherited, and would discard the exit status. */
	signal(SIGCHLD, SIG_DFL);
	if (messages >= 0 && rewind_input(c->in) && relay_open(c->in, &in) &&
	    relay_open(c->out, &out))
		pid = fork();
	if (!pid) {
		if (prctl(PR_SET_PDEATHSIG, SIGTERM) || !redirect(c->in, &in, STDIN_FILENO) ||
		    !redirect(c->out, &out, STDOUT_FILENO) || dup2(messages, STDERR_FILENO) < 0)
			_exit(NOT_STARTED);
		_exit(fn(arg));
	}
	close_end(&in.child);
	close_end(&out.child);
	if (pid > 0)
		err = relay_all(c, &in.parent, &out.parent);
	/* It must not take a part of its input for the whole. */
	if (err)
		kill(pid, SIGKILL);
	close_end(&in.parent);
	close_end(&out.parent);
	stalled = pid > 0 && c->progress && kill_if_stalled(c, pid);
	if (pid < 0 || waitpid(pid, &status, 0) < 0) {
		snprintf(c->error, sizeof(c->error), "cannot start a process: %s", strerror(errno));
		status = -1;
	} else if (err) {
		snprintf(c->error, sizeof(c->error), "a temporary file: %s; check TMPDIR",
			 strerror(err));
		status = -1;
	} else if (WIFEXITED(status)) {
		status = WEXITSTATUS(status);
		snprintf(c->error, sizeof(c->error), "exit status %d", status);
		read_error(c, messages);
	} else if (stalled) {
		snprintf(c->error, sizeof(c->error), "no progress in %u ms", c->stall_ms);
		status = -1;
	} else {
		snprintf(c->error, sizeof(c->error), "ended by signal %d", WTERMSIG(status));
		status = -1;
	}
	if (messages >= 0)
		close(messages);
	return status;
}

static int execute(const void *arg)
{
	char *const *argv = arg;

	execvp(*argv, argv);
	fprintf(stderr, "cannot run %s: %s%s\n", *argv, strerror(errno),
		errno == ENOENT ? "; install it" : "");
	return NOT_STARTED;
}

int child_run(struct child *c, const char *const *argv)
{
	return child_call(c, execute, argv);
}
