/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The agents of the grid in the format of Prometheus's HTTP service discovery. */
#ifndef _XOS_DISCOVERY_TARGETS_H
#define _XOS_DISCOVERY_TARGETS_H

#include <common/net/pages.h>
#include <grid/roster/settings_reports.h>

#define TARGETS_PATH "/targets.json"

/* Agents that are down stay in the list, so that Prometheus alerts on them. */
void targets_show(const struct settings_reports *reports, struct page *page);

#endif
