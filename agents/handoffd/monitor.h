/* SPDX-License-Identifier: GPL-2.0-or-later */
/* /metrics and /healthz of handoffd. The metrics include those of the module xos_handoff. */
#ifndef _XOS_HANDOFFD_MONITOR_H
#define _XOS_HANDOFFD_MONITOR_H

#include <common/net/pages.h>

#include "config.h"
#include "hctl.h"

/**
 * struct monitor - the HTTP listeners
 * @agent: set by the caller
 * @hctl: set by the caller; gives access to the core and the kernel
 * @pages: NULL if no port is configured
 */
struct monitor {
	struct agent *agent;
	struct hctl *hctl;
	struct pages *pages;
};

/* Register its listeners, before settings_start(). */
void monitor_init(struct monitor *m);

#endif
