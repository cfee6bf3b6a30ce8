/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * "xosctl recover" (Documentation/design/recovery.rst). Functions that return int report their error
 * and return an exit status.
 */
#ifndef _XOS_XOSCTL_RECOVER_H
#define _XOS_XOSCTL_RECOVER_H

#include <common/daemon/recovery.h>
#include <vnoded/config.h>

#include "admin/members.h"
#include "admin/setup.h"

#define RECOVER_FROM_MAX 64
#define RECOVER_POLL_US	 100000
/* Among the originals: the replica count before the recovery, as text. */
#define REPLICAS_MARKER	 "replicas"

/**
 * struct recovery - one run of the command
 * @setup: the configuration of xosd
 * @vnoded_path: the configuration file of vnoded
 * @vnoded: its contents
 * @has_vnoded: vnoded has run on this machine
 * @from: data directories of other machines
 * @from_n: their number
 * @partial: missing keys are accepted
 * @replicas: the count that the survey found
 * @prefix: @kept without its number
 * @kept: directory of the originals; empty until the recovery is committed
 * @private_dir: run directory of the xosd that is being filled
 * @lock: excludes other runs, also while a child process outlives this one
 * @child: an xosd that this run has started, or 0
 * @child_log: its output
 */
struct recovery {
	struct setup setup;
	char vnoded_path[SECURE_PATH_MAX];
	struct vnoded_config vnoded;
	bool has_vnoded;
	char *from[RECOVER_FROM_MAX];
	int from_n;
	bool partial;
	uint8_t replicas;
	char prefix[SECURE_PATH_MAX - 64];
	char kept[SECURE_PATH_MAX];
	char private_dir[SECURE_PATH_MAX];
	int lock;
	pid_t child;
	FILE *child_log;
};

/* agents.c */
#define RUN(...) recover_run((const char *const[]){ __VA_ARGS__, NULL })
int recover_run(const char *const *argv);
bool agents_running(const char *name);
/* Start xosd as a child, with an @option or NULL, and wait for its socket in xosctl.run_dir. */
int agents_spawn(struct recovery *r, const char *option);
void agents_reap(struct recovery *r);
/* With systemd. A vnoded that cannot start is no error. */
int agents_start_units(void);
/* Stop xosd and vnoded. @locks: hold their data directories; -1, or descriptors to close. */
int agents_stop(struct recovery *r, int locks[2]);

/* survey.c: refuse unless this machine is alone, show what may be lost, and get the confirmation. */
int recover_survey(struct recovery *r);
/* List the members as soon as each is either up or down. @members is for members_free(). */
int survey_members(struct grid_members *members, uint8_t *replicas);
/* These two print a part of the question. */
void survey_show_age(const struct grid_member *survivor);
void survey_show_hung(const struct grid_members *all);

/* ranges.c */
int recover_ranges(struct args *args);

/* originals.c */
/* Set @r->kept if an earlier run has committed a recovery. */
int originals_find(struct recovery *r);
/* Copy the data directories, salvage the keys and commit. A failure changes nothing. */
[[nodiscard]] int originals_keep(struct recovery *r);
bool marker_exists(const char *dir, const char *name);
[[nodiscard]] int marker_write(const char *dir, const char *name, const char *text);

#endif
