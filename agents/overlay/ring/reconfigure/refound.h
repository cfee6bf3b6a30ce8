/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The replica count of a grid that still waits for machines. It has no data, so its founder decides alone. */
#ifndef _XOS_RING_RECONFIGURE_REFOUND_H
#define _XOS_RING_RECONFIGURE_REFOUND_H

#include <overlay/ring/reconfigure/reconfigure.h>

/*
 * As reconfigure_start(). Return: 0; -EAGAIN if this node is not the founder of such a grid;
 * -EINPROGRESS while it stores another change; -EINVAL; -ENOSPC.
 */
int reconfigure_refound(struct ring *ring, uint8_t replicas);

#endif
