// SPDX-License-Identifier: GPL-2.0-or-later
/* One command of "xosctl vnode exec". This process relays its input and output, as the program's user. */
#include "runner.h"

#include <fcntl.h>
#include <poll.h>
#include <pty.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

/* More than a pipe holds. A background process that keeps writing must not delay the exit status. */
#define LAST_READS_MAX 32

struct exec {
	int sock;
	pid_t pid;
	/* The other ends of its standard descriptors; -1 when closed. */
	int ends[3];
	/* Its data is the part that is still to be written. */
	struct wire_run_input input;
};

static _Noreturn void abandon(const struct exec *e)
{
	if (e->pid > 0) {
		kill(e->pid, SIGKILL);
		kill(-e->pid, SIGKILL);
	}
	_exit(1);
}

static void send_output(const struct exec *e, const struct wire_run_output *m)
{
	static uint8_t memory[WIRE_RUN_OUTPUT_SIZE_MAX];
	struct buf b = buf_of(memory, sizeof(memory));

	if (wire_run_output_encode(m, &b) || send(e->sock, b.data, b.len, MSG_NOSIGNAL) < 0)
		abandon(e);
}

static struct winsize window(const struct exec *e)
{
	return (struct winsize){ .ws_row = e->input.rows, .ws_col = e->input.columns };
}

static void receive_input(struct exec *e)
{
	static uint8_t memory[WIRE_RUN_INPUT_SIZE_MAX];
	ssize_t len = recv(e->sock, memory, sizeof(memory), 0);
	struct winsize size;

	if (len <= 0 || wire_run_input_decode(bytes_of(memory, (size_t)len), &e->input))
		abandon(e);
	size = window(e);
	ioctl(e->ends[STDOUT_FILENO], TIOCSWINSZ, &size);
}

static void close_end(struct exec *e, int which)
{
	close(e->ends[which]);
	e->ends[which] = -1;
}

static void write_input(struct exec *e)
{
	struct bytes *data = &e->input.data;
	ssize_t len = data->len ? write(e->ends[STDIN_FILENO], data->data, data->len) : 0;

	if (len > 0)
		*data = bytes_of(data->data + len, data->len - (size_t)len);
	else if (len && errno != EAGAIN)
		data->len = 0;
	if (e->input.end && !data->len)
		close_end(e, STDIN_FILENO);
}

static void read_output(struct exec *e)
{
	static uint8_t data[WIRE_RUN_DATA_MAX];

	for (int i = STDOUT_FILENO; i <= STDERR_FILENO; i++) {
		ssize_t len = read(e->ends[i], data, sizeof(data));

		if (len > 0)
			send_output(e,
				    &(struct wire_run_output){ .data = bytes_of(data, (size_t)len),
							       .error = i == STDERR_FILENO });
		else if (!len || errno != EAGAIN)
			close_end(e, i);
	}
}

static pid_t fork_with_pipes(struct exec *e)
{
	int pipes[3][2];
	pid_t pid;

	for (int i = 0; i < 3; i++) {
		/* The command may open /dev/stdout as another user. */
		if (pipe2(pipes[i], O_CLOEXEC) || fchmod(pipes[i][0], 0666))
			return -1;
	}
	pid = fork();
	for (int i = 0; i < 3; i++) {
		e->ends[i] = pipes[i][i == STDIN_FILENO];
		if (!pid)
			dup2(pipes[i][i != STDIN_FILENO], i);
		close(pipes[i][i != STDIN_FILENO]);
	}
	if (!pid)
		setsid();
	return pid;
}

static pid_t fork_with_terminal(struct exec *e)
{
	char term[WIRE_RUN_INPUT_TERMINAL_LEN_MAX + 1] = "";
	struct winsize size = window(e);
	pid_t pid;

	setenv("TERM", memcpy(term, e->input.terminal.data, e->input.terminal.len), 1);
	pid = forkpty(&e->ends[STDOUT_FILENO], NULL, NULL, &size);
	if (pid > 0)
		e->ends[STDIN_FILENO] = dup(e->ends[STDOUT_FILENO]);
	return pid;
}

static void relay(struct exec *e)
{
	int ended = (int)syscall(SYS_pidfd_open, e->pid, 0);

	for (int i = 0; i < 3; i++)
		fcntl(e->ends[i], F_SETFL, O_NONBLOCK);
	for (;;) {
		bool pending = e->input.data.len;
		struct pollfd ready[] = { { ended, POLLIN, 0 },
					  { e->sock, pending ? 0 : POLLIN, 0 },
					  { pending ? e->ends[STDIN_FILENO] : -1, POLLOUT, 0 },
					  { e->ends[STDOUT_FILENO], POLLIN, 0 },
					  { e->ends[STDERR_FILENO], POLLIN, 0 } };

		poll(ready, 5, -1);
		if (ready[0].revents)
			break;
		if (ended < 0 || ready[1].revents & POLLHUP)
			abandon(e);
		if (ready[1].revents)
			receive_input(e);
		write_input(e);
		read_output(e);
	}
	for (int i = 0; i < LAST_READS_MAX; i++)
		read_output(e);
}

void exec_serve(struct job j, int sock)
{
	struct exec e = { .sock = sock, .ends = { -1, -1, -1 } };
	struct wire_run_output last = { .has_status = true };
	struct bytes *words = &e.input.data;
	int status, volume;

	j.agent = -1;
	/* The administrator may just have created a file for this command. */
	if (!j.image)
		mirror_update(&j, false);
	command_enter(&j, sock);
	volume = open(j.data, O_RDONLY | O_CLOEXEC);
	receive_input(&e);
	if (!words->len || words->len > WIRE_PROG_WORDS_MAX || words->data[words->len - 1])
		abandon(&e);
	j.spec.command = *words;
	words->len = 0;
	e.pid = e.input.has_terminal ? fork_with_terminal(&e) : fork_with_pipes(&e);
	if (e.pid < 0)
		job_die(&j, "xos-runner: cannot start a command of 'vnode exec': %m");
	if (!e.pid)
		command_exec(&j);
	signal(SIGPIPE, SIG_IGN);
	write_input(&e);
	relay(&e);
	/* The exit status acknowledges what the command has written. */
	if (waitpid(e.pid, &status, 0) < 0 || (volume >= 0 && syncfs(volume)))
		_exit(1);
	e.pid = 0;
	last.status = (uint32_t)(WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status));
	send_output(&e, &last);
	/* Closing a socket with unread input would reset it. */
	for (;;)
		receive_input(&e);
}
