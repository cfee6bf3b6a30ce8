// SPDX-License-Identifier: GPL-2.0-or-later
#include <errno.h>
#include <linux/io_uring.h>
#include <pthread.h>
#include <sched.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>
#include <cmocka.h>

#include <common/daemon/sandbox.h>

/* Linux 6.10; the libseccomp of Debian 12 does not know it. */
#define CALL_MSEAL  462
#define CALL_FUTURE 1000
#define NO_FILTER   255

enum stage { STARTING, AGENT, HOST, STAGES };

static char reason[SANDBOX_REASON_MAX];

/* As fork(2), with the child behind the filters of @stage. */
static pid_t fork_at(enum stage stage)
{
	pid_t pid = fork();

	assert_true(pid >= 0);
	if (!pid && (stage == STARTING ?
			     sandbox_prepare(reason) :
			     sandbox_enter(stage == AGENT ? SANDBOX_AGENT : SANDBOX_HOSTS, reason)))
		_exit(NO_FILTER);
	return pid;
}

static int status_of(pid_t pid)
{
	int status;

	assert_int_equal(waitpid(pid, &status, 0), pid);
	assert_true(WIFEXITED(status));
	return WEXITSTATUS(status);
}

static int errno_of(enum stage stage, long nr, long arg)
{
	pid_t pid = fork_at(stage);

	if (!pid)
		_exit(syscall(nr, arg, 0L, 0L, 0L, 0L, 0L) < 0 ? errno : 0);
	return status_of(pid);
}

static void test_optional_calls_are_absent_from_the_start(void **state)
{
	static const long calls[] = { SYS_io_uring_setup, SYS_io_uring_enter, SYS_io_uring_register,
				      SYS_clone3,	  SYS_openat2,	      CALL_MSEAL,
				      CALL_FUTURE };

	for (enum stage s = 0; s < STAGES; s++) {
		for (size_t i = 0; i < sizeof(calls) / sizeof(*calls); i++)
			assert_int_equal(errno_of(s, calls[i], -1), ENOSYS);
	}
}

static void test_each_kind_keeps_only_its_calls(void **state)
{
	assert_int_equal(errno_of(AGENT, SYS_listen, -1), EBADF);
	assert_int_equal(errno_of(HOST, SYS_listen, -1), EPERM);
	assert_int_equal(errno_of(AGENT, SYS_execve, 0), EPERM);
	assert_int_equal(errno_of(HOST, SYS_execve, 0), EFAULT);
	assert_int_equal(errno_of(AGENT, SYS_fchdir, -1), ENOSYS);
	assert_int_equal(errno_of(HOST, SYS_fchdir, -1), EPERM);
	for (enum stage s = AGENT; s < STAGES; s++) {
		assert_int_equal(errno_of(s, SYS_setresuid, -1), EPERM);
		assert_int_equal(errno_of(s, SYS_landlock_add_rule, -1), EPERM);
		assert_int_equal(errno_of(s, SYS_prlimit64, getpid()), EPERM);
		assert_int_equal(errno_of(s, SYS_prlimit64, 0), 0);
	}
}

static void *idle(void *arg)
{
	return arg;
}

static void test_clone_makes_threads_but_no_namespaces(void **state)
{
	for (enum stage s = 0; s < STAGES; s++) {
		pid_t pid = fork_at(s);
		pthread_t thread;

		if (!pid)
			_exit(pthread_create(&thread, NULL, idle, NULL) ?:
									  pthread_join(thread, NULL));
		assert_int_equal(status_of(pid), 0);
		/* The kernel itself would answer this combination with EINVAL. */
		assert_int_equal(errno_of(s, SYS_clone, CLONE_NEWUSER | CLONE_FS), ENOSYS);
	}
}

static void test_open_ring_is_an_error(void **state)
{
	struct io_uring_params params = { 0 };
	int ring = (int)syscall(SYS_io_uring_setup, 1, &params);

	if (ring < 0)
		skip();
	assert_int_equal(errno_of(AGENT, SYS_getpid, 0), NO_FILTER);
	close(ring);
	assert_int_equal(errno_of(AGENT, SYS_getpid, 0), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_optional_calls_are_absent_from_the_start),
		cmocka_unit_test(test_each_kind_keeps_only_its_calls),
		cmocka_unit_test(test_clone_makes_threads_but_no_namespaces),
		cmocka_unit_test(test_open_ring_is_an_error),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
