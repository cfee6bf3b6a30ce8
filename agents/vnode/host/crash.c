// SPDX-License-Identifier: GPL-2.0-or-later
/* Record which request ended the process, by a signal or by exit(), for vnoded to read. */
#include "runtime.h"

#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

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

static void crashed(int signo)
{
	blame(signo);
	signal(signo, SIG_DFL);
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
	struct sigaction action = { .sa_handler = crashed, .sa_flags = SA_NODEFER | SA_ONSTACK };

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
