/* SPDX-License-Identifier: GPL-2.0-or-later */
/* xosd --check-config. */
#ifndef _XOS_XOSD_PREFLIGHT_H
#define _XOS_XOSD_PREFLIGHT_H

#include <common/daemon/conf/preflight.h>

#include "config.h"

/**
 * xosd_preflight() - test whether xosd can start on this machine
 * @a: arguments; the first problem is reported with args_refuse_option()
 * @c: the configuration, with host names resolved; an empty listen address is filled in
 */
void xosd_preflight(struct args *a, struct xosd_config *c);

#endif
