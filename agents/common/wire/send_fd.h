/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Passing a descriptor with a message on a local socket. */
#ifndef _XOS_WIRE_SEND_FD_H
#define _XOS_WIRE_SEND_FD_H

#include <errno.h>
#include <string.h>
#include <sys/socket.h>

#include <common/base/bytes.h>

/* Send @msg as one packet, with @fd unless that is negative. Return: 0 or a negative errno of sendmsg(2). */
static inline int wire_send_fd(int sock, struct bytes msg, int fd, int flags)
{
	union {
		char mem[CMSG_SPACE(sizeof(int))];
		struct cmsghdr head;
	} control = { { 0 } };
	struct iovec iov = { .iov_base = (void *)msg.data, .iov_len = msg.len };
	struct msghdr m = { .msg_iov = &iov, .msg_iovlen = 1 };

	if (fd >= 0) {
		m.msg_control = control.mem;
		m.msg_controllen = sizeof(control.mem);
		control.head.cmsg_level = SOL_SOCKET;
		control.head.cmsg_type = SCM_RIGHTS;
		control.head.cmsg_len = CMSG_LEN(sizeof(int));
		memcpy(CMSG_DATA(&control.head), &fd, sizeof(fd));
	}
	return sendmsg(sock, &m, flags | MSG_NOSIGNAL) < 0 ? -errno : 0;
}

#endif
