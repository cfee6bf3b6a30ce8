/* SPDX-License-Identifier: GPL-2.0-or-later */
/* One request of vnoded. Each has processes of its own, which exit on any error. */
#ifndef _XOS_RUNNER_RUNNER_H
#define _XOS_RUNNER_RUNNER_H

#include <dirent.h>
#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/types.h>

#include <common/wire/generated/program.h>

#define JOB_GROUPS_MAX 256
#define JOB_NAME_MAX   65
/* ID n of an image is IMAGE_ID_BASE + n on every machine, and in stored images and volumes. */
#define IMAGE_ID_BASE  0x70000000U
#define IMAGE_IDS      65536U

/**
 * struct job - a program to run
 * @agent: connection to vnoded; -1 in a command of "vnode exec", whose errors go to its output
 * @agent_uid: account of the agents, which no program may use
 * @agent_gid: its group
 * @spec: the request
 * @files: its secret files, as in run-start
 * @image: it runs an image and not an installed command
 * @cgroup: directory of its cgroup, or -1 if the machine offers none
 * @data: the program's directory; "" if it has no volume
 * @workdir: its working directory; "" for the root
 * @home: its HOME
 * @user: its account
 * @uid: that account's user, as an ID of the machine
 * @gid: and group
 * @groups: supplementary groups, as the program sees them
 * @groups_n: their number
 */
struct job {
	int agent;
	uid_t agent_uid;
	gid_t agent_gid;
	struct wire_prog_spec spec;
	struct bytes files;
	bool image;
	int cgroup;
	char data[WIRE_PROG_TEXT_MAX + 1];
	char workdir[WIRE_PROG_TEXT_MAX + 1];
	char home[WIRE_PROG_TEXT_MAX + 1];
	char user[JOB_NAME_MAX];
	uid_t uid;
	gid_t gid;
	gid_t groups[JOB_GROUPS_MAX];
	int groups_n;
};

static inline uid_t job_id_base(const struct job *j)
{
	return j->image ? IMAGE_ID_BASE : 0;
}

/* job.c */
_Noreturn void job_serve(struct job *j);
void job_send(const struct job *j, const struct wire_msg *type, const void *m);
void job_count(const struct job *j, enum wire_run_bound reached);
/* Pass @fd to vnoded and close it. */
void job_pass(const struct job *j, enum wire_run_role role, int fd);
/* Report that the program has failed. */
__attribute__((format(printf, 2, 3))) void job_report(const struct job *j, const char *fmt, ...);
/* Report that it runs without a limit or a protection. */
__attribute__((format(printf, 2, 3))) void job_warn(const struct job *j, const char *fmt, ...);
/* Report that this machine cannot run it, and exit. */
__attribute__((format(printf, 2, 3))) _Noreturn void job_die(const struct job *j, const char *fmt,
							     ...);
pid_t job_fork(const struct job *j);

/* file.c; @at is as for openat(2). */
int open_directory(int at, const char *path);
/* Create a directory or an empty file, and its parents, unless they exist. */
bool make_path(const char *path, mode_t mode, uid_t owner);
bool file_get(int at, const char *path, char *text, size_t size);
__attribute__((format(printf, 3, 4))) bool file_put(int at, const char *path, const char *fmt, ...);

/* cgroup.c. It holds the program, its checks and the commands of "vnode exec". */
void cgroup_prepare(void);
void cgroup_create(struct job *j);
void cgroup_limit(const struct job *j);
void cgroup_enter(const struct job *j);
bool cgroup_out_of_memory(const struct job *j);
/* Does not wait. Return: false if the program has no cgroup. */
bool cgroup_freeze(const struct job *j, bool frozen);
void cgroup_kill(const struct job *j);
void cgroup_remove(const struct job *j);

/* lease.c. Return: a timer that becomes readable at the end of the lease. */
int lease_obtain(const struct job *j);
/* Freeze the program until the lease is renewed. Return: false if it must be killed. */
bool lease_suspend(const struct job *j, pid_t init, int timer);

/* dirty.c: before process 1 starts, in it, and after its end. */
void dirty_prepare(const struct job *j);
void dirty_limit(const struct job *j, int loop, const char *device, int mounted);
void dirty_reset(void);
/* Remove the limits that killed jobs have left on loop devices. */
void dirty_reset_unused(void);

/* account.c: resolve &job.user. For an image, the caller is in its root. */
void account_of_machine(struct job *j);
void account_of_image(struct job *j);

/* command.c */
/* Take the program's account and environment, irrevocably. */
void command_become_user(const struct job *j);
/* The same, in its cgroup, namespaces and working directory. Closes the runner's descriptors but @keep. */
void command_enter(const struct job *j, int keep);
/* Then find its file; @path has PATH_MAX bytes. */
void command_find_file(const struct job *j, char *path);
_Noreturn void command_exec(const struct job *j);

/* isolate.c: enter new namespaces. The current directory is then a private tmpfs, the scratch directory. */
void isolate(const struct job *j);
/* Create the program's mount namespace, with the mount at @dir as its root. */
void isolate_root(const struct job *j, const char *dir);
/* Change to that root, or back to the scratch directory. */
void isolate_switch(const struct job *j, bool inside);
void isolate_enter(const struct job *j);
/* Create the program's main process. */
pid_t isolate_fork(const struct job *j);

/* network.c */
void network_start(const struct job *j);
/* Called once a second. Has xos-uplink ended, or does it hang? */
bool network_failed(void);
/* Return: the socket on which xos-uplink requests a sync with one byte, and awaits one; or -1. */
int network_sync_channel(void);
/* Return: a TCP socket with which the gateway connects to the program, or -1. */
int network_socket(const struct job *j);
void network_resolv_conf(const struct job *j, FILE *out);

/* root.c */
void root_build(struct job *j);
/* Has the machine removed or moved the volume's mount point? Process 1 then gets SIGIO. */
bool root_lost_volume(const struct job *j);
/* Keep it up to date with the machine's files. */
_Noreturn void root_follow(const struct job *j);
/* Is this one of the machine's directories for temporary files? */
bool root_is_temporary(const struct stat *dir);
/* Return: a detached bind mount, or -1. */
int root_clone(int at, const char *path);
/* Mount the runner's @source at the program's @path. */
void root_bind(const struct job *j, const char *source, const char *path);
/* The same with a new file in memory. Return: its descriptor. */
int root_add_file(const struct job *j, const char *path, uid_t owner, mode_t mode);

/* mirror.c */
void mirror_begin(const struct job *j);
/* @path will be a mount point, or absent. Has no effect after the first update. */
void mirror_reserve(const struct job *j, const char *path, mode_t type);
/* The directory @path gets the permissions of the machine's, but none of its entries. */
void mirror_empty(const struct job *j, const char *path);
/* The machine's directory will be mounted at @path. Return: false if that is reserved. */
bool mirror_cover(const struct job *j, const char *path);
/* Make the directory @path a mount, which can be moved. Nothing below it may be reserved yet. */
void mirror_separate(const struct job *j, const char *path);
/* From now on, the first change after an update sends SIGIO. */
void mirror_watch(void);
/* Follow the directories that have changed, or @all. */
void mirror_update(const struct job *j, bool all);

/* names.c */
void name_files_create(const struct job *j);
void names_update(const struct job *j);

/* mount.c */
/* Return: a loop device, named in @path, on a file that vnoded serves. */
int mount_attach(const struct job *j, enum wire_run_role role, const char *label, char *path);
void mount_volume(const struct job *j);
void mount_sync(const struct job *j);
/* Report the free space, or exit if the file system has failed. */
void mount_report(const struct job *j);

/* stop.c */
void stop_begin(const struct job *j, pid_t program);
/* @exited: the main process has. Return: false when no process is left, or at the deadline. */
bool stop_continue(const struct job *j, bool exited, uint32_t seconds);

/* init.c: process 1 of the program's PID namespace. */
_Noreturn void init_run(struct job *j);

/* exec.c: run the command that arrives on @sock. */
_Noreturn void exec_serve(struct job j, int sock);

/* stop.c: the next process of the program. Return: 0 at the end, which closes @proc. */
pid_t next_process(DIR *proc);

/* check.c: report when the program is ready, and exit when it fails its check. */
_Noreturn void check_run(const struct job *j);

#endif
