/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Gives the worker the jobs that no command submits. They keep their state in entries and files of their own. */
#ifndef _XOS_XOSD_DUTIES_H
#define _XOS_XOSD_DUTIES_H

#include <frontends/control/worker/duty.h>
#include <grid/desired/desired.h>

/* The caller zeroes it and sets the first four fields. */
struct duties {
	struct env *env;
	struct desired *desired;
	struct operations *operations;
	const char *data_dir;
	uint64_t backup_period_ns;
	struct env_timer backup_timer;
	struct duty backup;
	struct env_timer rebuild_timer;
	struct duty rebuild;
};

void duties_start(struct duties *d);
/* Kills the jobs. Harmless for a zeroed @d. */
void duties_stop(struct duties *d);

#endif
