/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef _XOS_RING_LEAVE_H
#define _XOS_RING_LEAVE_H

struct ring;

/*
 * End a ring_leave(). The node keeps what it has not handed over; if its last keys are just being
 * granted, it joins again. Return: 0, or -EALREADY if it has left.
 */
int ring_leave_cancel(struct ring *ring);

#endif
