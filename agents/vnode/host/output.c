// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The standard output and error of a service. vnoded logs both. A request is executed by every
 * replica, and again on replay, so all executions but one are quiet.
 */
#include "runtime.h"

#include <stdio.h>
#include <sys/uio.h>
#include <unistd.h>

static bool discarded(int fd)
{
	return (fd == STDOUT_FILENO || fd == STDERR_FILENO) && vn_self && vn_self->request->quiet;
}

ssize_t write(int fd, const void *data, size_t len)
{
	return discarded(fd) ? (ssize_t)len : REAL(write, NULL)(fd, data, len);
}

ssize_t writev(int fd, const struct iovec *v, int n)
{
	size_t len = 0;

	if (!discarded(fd))
		return REAL(writev, NULL)(fd, v, n);
	for (int i = 0; i < n; i++)
		len += v[i].iov_len;
	return (ssize_t)len;
}

/* A service sees no errors of its log, which differ between machines. */
static ssize_t stream_write(void *cookie, const char *data, size_t len)
{
	ssize_t n = write(*(const int *)cookie, data, len);

	return n > 0 ? n : (ssize_t)len;
}

/* The calls of write() inside stdio cannot be replaced. A buffer would mix requests. */
static FILE *stream_open(int *fd, FILE *otherwise)
{
	FILE *f = fopencookie(fd, "w", (cookie_io_functions_t){ .write = stream_write });

	if (!f)
		return otherwise;
	f->_fileno = *fd;
	setvbuf(f, NULL, _IONBF, 0);
	return f;
}

void output_filter(void)
{
	static int out = STDOUT_FILENO, err = STDERR_FILENO;

	stdout = stream_open(&out, stdout);
	stderr = stream_open(&err, stderr);
}
