// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/daemon/fatal.h>

#include <execinfo.h>
#include <fcntl.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define FRAMES	     48
#define REPORT_BYTES 96
#define STACK_BYTES  (64 * 1024)

static const char *name;
static const char *failure_log;
/* 0 unless the process is an agent. The exit status of a forked child is its parent's business. */
static pid_t agent_pid;

static bool write_text(int fd, const char *text)
{
	return write(fd, text, strlen(text)) > 0;
}

static void record(const char *line)
{
	int fd = failure_log ? open(failure_log, O_WRONLY | O_APPEND | O_CLOEXEC) : -1;

	if (fd < 0)
		return;
	write_text(fd, line);
	close(fd);
}

static void report(const char *line)
{
	void *frames[FRAMES];

	record(line);
	if (write_text(STDERR_FILENO, line) && agent_pid)
		backtrace_symbols_fd(frames, backtrace(frames, FRAMES), STDERR_FILENO);
}

/* With these conversions, snprintf() takes no lock and allocates nothing. */
static void crashed(int signo)
{
	char line[REPORT_BYTES];

	snprintf(line, sizeof(line), "%s[%d]: fatal signal SIG%s\n", name, (int)getpid(),
		 sigabbrev_np(signo));
	report(line);
	raise(signo);
}

void fatal_report_bug(const char *what)
{
	char line[REPORT_BYTES];

	snprintf(line, sizeof(line), "%s[%d]: %s\n", name, (int)getpid(), what);
	report(line);
}

static void exited(int status, void *arg)
{
	char line[REPORT_BYTES];

	if (!status || getpid() != agent_pid)
		return;
	snprintf(line, sizeof(line), "%s[%d]: exit status %d\n", name, (int)agent_pid, status);
	record(line);
}

/* A sanitizer keeps its own handlers and signal stack. */
void fatal_watch_signals(const char *program)
{
	static const int signos[] = { SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGTRAP, SIGSYS };
	static char memory[STACK_BYTES];
	const struct sigaction action = { .sa_handler = crashed,
					  .sa_flags = SA_RESETHAND | SA_NODEFER | SA_ONSTACK };
	struct sigaction old;
	stack_t stack;

	name = program;
	failure_log = secure_getenv("XOS_FAILURE_LOG");
	if (!sigaltstack(NULL, &stack) && (stack.ss_flags & SS_DISABLE))
		sigaltstack(&(stack_t){ .ss_sp = memory, .ss_size = sizeof(memory) }, NULL);
	for (size_t i = 0; i < sizeof(signos) / sizeof(*signos); i++) {
		if (!sigaction(signos[i], NULL, &old) && old.sa_handler == SIG_DFL)
			sigaction(signos[i], &action, NULL);
	}
}

void fatal_watch_agent(const char *program)
{
	void *frame;

	/* The first call loads the unwinder, which a signal handler must not do. */
	backtrace(&frame, 1);
	agent_pid = getpid();
	fatal_watch_signals(program);
	on_exit(exited, NULL);
}

void fatal_ignore_exit(void)
{
	agent_pid = 0;
}
