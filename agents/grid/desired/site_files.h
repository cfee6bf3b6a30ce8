/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The files and the socket by which the agents of one machine serve sites together. */
#ifndef _XOS_DESIRED_SITE_FILES_H
#define _XOS_DESIRED_SITE_FILES_H

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <common/base/be.h>
#include <common/base/buf.h>

/* In the run directory: where vnoded accepts the requests that frontd relays. */
#define SITE_RELAY_SOCKET "site-relay"

/* Beside frontd.conf: the number of routes, then each vip-route after its length; all 32 bits, big-endian. */
#define SITE_ROUTES_FILE "routes"

/* The file is only ever replaced. Return: its contents, for site_file_unmap(); empty after an error. */
static inline struct bytes site_file_map(const char *path)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	off_t len = fd < 0 ? 0 : lseek(fd, 0, SEEK_END);
	void *data = len > 0 ? mmap(NULL, (size_t)len, PROT_READ, MAP_PRIVATE, fd, 0) : MAP_FAILED;

	if (fd >= 0)
		close(fd);
	return data == MAP_FAILED ? bytes_str("") : bytes_of(data, (size_t)len);
}

static inline void site_file_unmap(struct bytes file)
{
	if (file.len)
		munmap((void *)file.data, file.len);
}

static inline struct sockaddr_un site_relay_address(const char *run_dir)
{
	struct sockaddr_un a = { .sun_family = AF_UNIX };

	snprintf(a.sun_path, sizeof(a.sun_path), "%.*s/" SITE_RELAY_SOCKET,
		 (int)(sizeof(a.sun_path) - sizeof("/" SITE_RELAY_SOCKET)), run_dir);
	return a;
}

/* Return: a non-blocking connection to vnoded, or -1. */
static inline int site_relay_connect(const char *run_dir)
{
	const struct sockaddr_un a = site_relay_address(run_dir);
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

	if (fd < 0 || !connect(fd, (const struct sockaddr *)&a, sizeof(a)))
		return fd;
	close(fd);
	return -1;
}

/* A message on that socket follows its length. Return: whether all of it was sent. */
static inline bool site_relay_send(int fd, struct bytes message)
{
	uint8_t length[2];
	struct iovec v[] = { { length, sizeof(length) }, { (void *)message.data, message.len } };

	be16_store(length, (uint16_t)message.len);
	return sendmsg(fd, &(struct msghdr){ .msg_iov = v, .msg_iovlen = 2 }, MSG_NOSIGNAL) ==
	       (ssize_t)(sizeof(length) + message.len);
}

/* It was sent at once. Return: 0, -EAGAIN if none has arrived, or -EPIPE. */
static inline int site_relay_recv(int fd, struct buf *out)
{
	uint8_t length[2];
	ssize_t n = recv(fd, length, sizeof(length), 0);

	if (n < 0 && errno == EAGAIN)
		return -EAGAIN;
	if (n != sizeof(length) || be16_load(length) > out->cap)
		return -EPIPE;
	out->len = be16_load(length);
	return recv(fd, out->data, out->len, 0) == (ssize_t)out->len ? 0 : -EPIPE;
}

#endif
