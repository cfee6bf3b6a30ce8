/* SPDX-License-Identifier: GPL-2.0-or-later */
/* For the owner of the node's copy of the namespaces. */
#ifndef _XOS_DIRECTORY_EXPIRE_H
#define _XOS_DIRECTORY_EXPIRE_H

struct directory;

/* The copy has changed. As directory_changed(), but the copy may serve the read. */
void directory_expire(struct directory *d);

#endif
