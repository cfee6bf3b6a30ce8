// SPDX-License-Identifier: GPL-2.0-or-later
/* Record and report which request ended the process, by a signal or by exit(). */
#include "runtime.h"

#include <execinfo.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define FRAMES_MAX 32

static pid_t host_pid;

/* A child that the service forked shares the memory, and may end as it likes. */
static bool in_request(void)
{
	return vn_self && vn_self->request->call.index && REAL(getpid, NULL)() == host_pid;
}

static void blame(int signo)
{
	if (!runtime.progress || !in_request())
		return;
	atomic_store(&runtime.progress->culprit, vn_self->request->call.index);
	atomic_store(&runtime.progress->signo, (uint32_t)signo);
}

void crash_report(const char *text)
{
	void *frames[FRAMES_MAX];
	char line[320];

	/* The unwinder's locks are not the service's, and the report is never discarded. */
	vn_self = NULL;
	snprintf(line, sizeof(line), PROGRESS_FATAL "%s\n", text);
	if (write(STDERR_FILENO, line, strlen(line)) > 0)
		backtrace_symbols_fd(frames, backtrace(frames, FRAMES_MAX), STDERR_FILENO);
}

static void crashed(int signo, siginfo_t *info, void *context)
{
	char who[128] = "the service", where[48] = "", text[256];

	if (cpu_trapped(signo, info, context))
		return;
	signal(signo, SIG_DFL);
	blame(signo);
	if (in_request() && vn_self->request->read)
		snprintf(who, sizeof(who), "a read (%s)", vn_self->request->operation);
	else if (in_request())
		snprintf(who, sizeof(who), "request %llu (%s)",
			 (unsigned long long)vn_self->request->call.index,
			 vn_self->request->operation);
	if (info->si_code > 0)
		snprintf(where, sizeof(where), " at address 0x%zx", (size_t)info->si_addr);
	snprintf(text, sizeof(text), "%s received SIG%s%s", who, sigabbrev_np(signo), where);
	crash_report(text);
	raise(signo);
}

void _exit(int status)
{
	blame(0);
	REAL(_exit, NULL)(status);
	abort();
}

void _Exit(int status)
{
	_exit(status);
}

/* Exit handlers must not run: they would destroy state that other requests still reply from. */
static void request_exits(int status, void *arg)
{
	if (in_request())
		runtime_die("request %llu (%s) called exit(%d)",
			    (unsigned long long)vn_self->request->call.index,
			    vn_self->request->operation, status);
}

void exit(int status)
{
	request_exits(status, NULL);
	REAL(exit, NULL)(status);
	abort();
}

void quick_exit(int status)
{
	request_exits(status, NULL);
	_exit(status);
}

void crash_catch(void)
{
	static const int signos[] = { SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGTRAP, SIGSYS };
	struct sigaction action = { .sa_sigaction = crashed,
				    .sa_flags = SA_NODEFER | SA_ONSTACK | SA_SIGINFO };
	void *frame;

	/* The first call loads the unwinder. */
	backtrace(&frame, 1);
	/* This also resolves the symbol, which a signal handler cannot do. */
	host_pid = REAL(getpid, NULL)();
	for (size_t i = 0; i < sizeof(signos) / sizeof(*signos); i++)
		sigaction(signos[i], &action, NULL);
	/* err() and error() call the C library's exit() directly. */
	on_exit(request_exits, NULL);
}

void crash_stack(void *memory, size_t size)
{
	stack_t stack = { .ss_sp = memory, .ss_size = size }, old;

	/* A sanitizer has installed its own, and frees it when the thread ends. */
	if (!sigaltstack(NULL, &old) && old.ss_flags & SS_DISABLE)
		sigaltstack(&stack, NULL);
}

void crash_stack_end(const void *memory)
{
	stack_t none = { .ss_flags = SS_DISABLE }, old;

	if (!sigaltstack(NULL, &old) && old.ss_sp == memory)
		sigaltstack(&none, NULL);
}
