/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What xos_handoff.ko has, and has counted, in this network namespace. */
#ifndef _XOS_XOSCTL_VIP_KERNEL_H
#define _XOS_XOSCTL_VIP_KERNEL_H

#include <xosctl.h>

/* xosctl vip kernel */
int vip_kernel(struct args *args);

#endif
