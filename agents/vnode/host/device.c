// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * /dev/urandom, /dev/random and the kernel's UUID file as a service sees them.
 *
 * The service gets a real descriptor, but reads are served from the generator
 * of the calling thread (random.c). The descriptor therefore has no position
 * that a snapshot would miss: start() may open it and all requests share it.
 */
#undef _FORTIFY_SOURCE /* its inline wrappers have the names that are defined here */
#include "runtime.h"

#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/uio.h>
#include <unistd.h>

#define URANDOM	       "/dev/urandom"
#define UUID_FILE      "/proc/sys/kernel/random/uuid"
#define RANDOM_DEVICE  makedev(1, 8)
#define URANDOM_DEVICE makedev(1, 9)
/* Under revision 1 the device is a file of this length, recognised by its seals. */
#define OLD_LEN	       4096
#define OLD_SEALS      (F_SEAL_SEAL | F_SEAL_SHRINK | F_SEAL_GROW)

/* What programs built with _FORTIFY_SOURCE call. */
int checked_open(const char *path, int flags) __asm__("__open_2");
int checked_open64(const char *path, int flags) __asm__("__open64_2");
ssize_t checked_read(int fd, void *out, size_t len, size_t size) __asm__("__read_chk");

static bool is_device_path(const char *path)
{
	return !strcmp(path, URANDOM) || !strcmp(path, "/dev/random");
}

static bool is_device(int fd)
{
	struct stat st;

	if (!vn_self || fstat(fd, &st))
		return false;
	if (S_ISCHR(st.st_mode))
		return st.st_rdev == RANDOM_DEVICE || st.st_rdev == URANDOM_DEVICE;
	return S_ISREG(st.st_mode) && st.st_size == OLD_LEN && fcntl(fd, F_GET_SEALS) == OLD_SEALS;
}

static bool generated(int fd)
{
	return vn_self && request_keyed(vn_self->request) && is_device(fd);
}

/* --- opening --------------------------------------------------------------------------- */

static int memory_file(const void *data, size_t len, int seals)
{
	int fd = memfd_create("random", MFD_CLOEXEC | MFD_ALLOW_SEALING);

	if (fd < 0)
		return -1;
	if (write(fd, data, len) != (ssize_t)len || lseek(fd, 0, SEEK_SET) ||
	    fcntl(fd, F_ADD_SEALS, seals))
		runtime_die("cannot create a file for random numbers");
	return fd;
}

static int open_uuid(void)
{
	char text[40];
	uint8_t u[16];

	random_fill(stream_source(NULL, VN_UUID, 0), u, sizeof(u));
	/* version 4, variant 1 (RFC 9562, section 5.4) */
	u[6] = (uint8_t)((u[6] & 0x0f) | 0x40);
	u[8] = (uint8_t)((u[8] & 0x3f) | 0x80);
	snprintf(text, sizeof(text),
		 "%02x%02x%02x%02x-%02x%02x-%02x%02x-%02x%02x-%02x%02x%02x%02x%02x%02x\n", u[0],
		 u[1], u[2], u[3], u[4], u[5], u[6], u[7], u[8], u[9], u[10], u[11], u[12], u[13],
		 u[14], u[15]);
	return memory_file(text, strlen(text), F_SEAL_SEAL);
}

/* Return: a descriptor, or -1 if @path is not replaced. */
static int open_replaced(const char *path)
{
	uint8_t bytes[OLD_LEN];

	if (!vn_self)
		return -1;
	if (!strcmp(path, UUID_FILE))
		return open_uuid();
	if (!is_device_path(path))
		return -1;
	if (request_keyed(vn_self->request))
		return REAL(open, NULL)(URANDOM, O_RDONLY | O_CLOEXEC);
	random_fill(stream_source(NULL, VN_DEVICE, 0), bytes, sizeof(bytes));
	return memory_file(bytes, sizeof(bytes), OLD_SEALS);
}

static int open_file(int dir, const char *path, int flags, va_list args)
{
	bool creates = flags & O_CREAT || (flags & O_TMPFILE) == O_TMPFILE;
	int fd = open_replaced(path);

	if (fd >= 0 || machine_hides(path))
		return fd;
	return REAL(openat64, NULL)(dir, path, flags, creates ? va_arg(args, mode_t) : 0);
}

int open(const char *path, int flags, ...)
{
	va_list args;
	int fd;

	va_start(args, flags);
	fd = open_file(AT_FDCWD, path, flags, args);
	va_end(args);
	return fd;
}

int openat(int dir, const char *path, int flags, ...)
{
	va_list args;
	int fd;

	va_start(args, flags);
	fd = open_file(dir, path, flags, args);
	va_end(args);
	return fd;
}

int checked_open(const char *path, int flags)
{
	return open(path, flags, 0);
}

int open64(const char *path, int flags, ...) __attribute__((alias("open")));
int openat64(int dir, const char *path, int flags, ...) __attribute__((alias("openat")));
int checked_open64(const char *path, int flags) __attribute__((alias("__open_2")));

/* --- reading --------------------------------------------------------------------------- */

static ssize_t generate(const void *caller, void *out, size_t len)
{
	random_fill(stream_source(caller, VN_DEVICE, len), out, len);
	return (ssize_t)len;
}

static ssize_t read_for(const void *caller, int fd, void *out, size_t len)
{
	if (generated(fd))
		return generate(caller, out, len);
	blocking_check_read(fd);
	return REAL(read, NULL)(fd, out, len);
}

ssize_t read(int fd, void *out, size_t len)
{
	return read_for(CALLER, fd, out, len);
}

ssize_t checked_read(int fd, void *out, size_t len, size_t size)
{
	if (len > size)
		runtime_die("read() of %zu bytes into a buffer of %zu", len, size);
	return read_for(CALLER, fd, out, len);
}

ssize_t pread(int fd, void *out, size_t len, off_t offset)
{
	return generated(fd) ? generate(CALLER, out, len) : REAL(pread, NULL)(fd, out, len, offset);
}

ssize_t pread64(int fd, void *out, size_t len, off64_t offset)
{
	return generated(fd) ? generate(CALLER, out, len) :
			       REAL(pread64, NULL)(fd, out, len, offset);
}

ssize_t readv(int fd, const struct iovec *v, int n)
{
	ssize_t total = 0;

	if (!generated(fd))
		return REAL(readv, NULL)(fd, v, n);
	for (int i = 0; i < n; i++)
		total += generate(CALLER, v[i].iov_base, v[i].iov_len);
	return total;
}

/* --- stdio, whose own calls of read() cannot be replaced -------------------------------- */

/* The C library chooses the lengths of its reads, so the source is only who opened the file. */
struct device_file {
	int fd;
	struct vn_source source;
};

static ssize_t file_read(void *cookie, char *out, size_t len)
{
	const struct device_file *file = cookie;

	if (!vn_self || !request_keyed(vn_self->request))
		return REAL(read, NULL)(file->fd, out, len);
	random_fill(file->source, out, len);
	return (ssize_t)len;
}

static int file_close(void *cookie)
{
	int fd = ((struct device_file *)cookie)->fd;

	free(cookie);
	return close(fd);
}

static FILE *stream_open(const void *caller, int fd, const char *mode)
{
	const cookie_io_functions_t io = { .read = file_read, .close = file_close };
	struct device_file *file;
	FILE *f;

	if (!is_device(fd))
		return REAL(fdopen, NULL)(fd, mode);
	file = malloc(sizeof(*file));
	f = file ? fopencookie(file, mode, io) : NULL;
	if (!f) {
		free(file);
		return NULL;
	}
	*file = (struct device_file){ .fd = fd, .source = stream_source(caller, VN_STDIO, 0) };
	/* std::ifstream reads from fileno(). */
	f->_fileno = fd;
	/* A buffer would carry bytes from one request to the next. */
	setvbuf(f, NULL, _IONBF, 0);
	return f;
}

FILE *fdopen(int fd, const char *mode)
{
	return generated(fd) ? stream_open(CALLER, fd, mode) : REAL(fdopen, NULL)(fd, mode);
}

FILE *fopen(const char *restrict path, const char *restrict mode)
{
	int fd = open_replaced(path);

	if (fd < 0 && machine_hides(path))
		return NULL;
	return fd >= 0 ? stream_open(CALLER, fd, mode) : REAL(fopen, NULL)(path, mode);
}

FILE *fopen64(const char *restrict path, const char *restrict mode)
{
	int fd = open_replaced(path);

	if (fd < 0 && machine_hides(path))
		return NULL;
	return fd >= 0 ? stream_open(CALLER, fd, mode) : REAL(fopen64, NULL)(path, mode);
}
