/* SPDX-License-Identifier: GPL-2.0-or-later */
/* How a restore in place gets from the command to the worker. Functions report their error and return an exit status. */
#ifndef _XOS_XOSCTL_VNODE_RESTORE_REQUEST_H
#define _XOS_XOSCTL_VNODE_RESTORE_REQUEST_H

#include <common/wire/generated/operation.h>

#include "vnode_backup.h"

/* In the command: submit @r with the inputs that its check has recorded, and wait. This sets its lacks. */
int restore_request_submit(struct vnode_restore *r);

/* In the worker, after inputs_adopt(): fill @out, and direct the standard output to the command. */
int restore_request_adopt(const struct wire_operation_submit *m, struct vnode_restore *out);
/* Set the file of @r. */
int restore_request_open_backup(struct vnode_restore *r);
/* Pass the lacks of @r to the command. */
int restore_request_reply(const struct vnode_restore *r);

#endif
