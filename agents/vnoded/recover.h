/* SPDX-License-Identifier: GPL-2.0-or-later */
/* vnoded --recover: make each replica here the only member of its group. No service runs. */
#ifndef _XOS_VNODED_RECOVER_H
#define _XOS_VNODED_RECOVER_H

struct vnoded;

/* Call it before any replica is opened. Return: the exit status. */
int recover_groups(struct vnoded *d);

#endif
