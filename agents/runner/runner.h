/* SPDX-License-Identifier: GPL-2.0-or-later */
/* One request of vnoded. Each has processes of its own, which exit on any error. */
#ifndef _XOS_RUNNER_RUNNER_H
#define _XOS_RUNNER_RUNNER_H

#include <limits.h>
#include <sys/types.h>

#include <common/wire/generated/program.h>

#define JOB_GROUPS_MAX 256
#define JOB_NAME_MAX   65

/**
 * struct job - a program to run
 * @agent: connection to vnoded
 * @agent_uid: account of the agents, which no program may use
 * @agent_gid: its group
 * @spec: the request
 * @data: the program's directory
 * @user: its account
 * @uid: that account's user
 * @gid: and group
 * @groups: supplementary groups
 * @groups_n: their number
 */
struct job {
	int agent;
	uid_t agent_uid;
	gid_t agent_gid;
	struct wire_prog_spec spec;
	char data[WIRE_PROG_TEXT_MAX + 1];
	char user[JOB_NAME_MAX];
	uid_t uid;
	gid_t gid;
	gid_t groups[JOB_GROUPS_MAX];
	int groups_n;
};

/* job.c */
_Noreturn void job_serve(struct job *j);
void job_send(const struct job *j, const struct wire_msg *type, const void *m);
/* Pass @fd to vnoded and close it. */
void job_pass(const struct job *j, enum wire_run_role role, int fd);
/* Report that the program has failed. */
__attribute__((format(printf, 2, 3))) void job_report(const struct job *j, const char *fmt, ...);
/* Report that this machine cannot run it, and exit. */
__attribute__((format(printf, 2, 3))) _Noreturn void job_die(const struct job *j, const char *fmt,
							     ...);
pid_t job_fork(const struct job *j);

/* command.c */
void command_find_user(struct job *j);
/* Take the program's account and environment, irrevocably. */
void command_become_user(const struct job *j);
/* Then find its file; @path has PATH_MAX bytes. */
void command_find_file(const struct job *j, char *path);
_Noreturn void command_exec(const struct job *j);

/* isolate.c: enter new namespaces. */
void isolate(const struct job *j);

/* mount.c. Return: a descriptor of the program's directory, which is now the current one. */
int mount_volume(const struct job *j);

/* init.c: process 1 of the program's PID namespace. */
_Noreturn void init_run(const struct job *j);

/* check.c: report when the program is ready, and exit when it fails its check. */
_Noreturn void check_run(const struct job *j);

#endif
