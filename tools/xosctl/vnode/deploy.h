/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Files and placement of virtual nodes. Unless noted, functions report errors and return an exit status. */
#ifndef _XOS_XOSCTL_VNODE_DEPLOY_H
#define _XOS_XOSCTL_VNODE_DEPLOY_H

#include <common/wire/generated/deploy.h>
#include <common/wire/generated/vctl.h>
#include <vnoded/service/file_name.h>

#include "agent.h"

/* The timeout of vnode_open_patient(). */
#define PATIENT_MS 600000

/* @m points into @message, which has @len bytes. */
struct vnode_info {
	struct wire_deploy_info m;
	size_t len;
	uint8_t message[WIRE_DEPLOY_INFO_SIZE_MAX];
};

/* The replica that is backed up, and the @records that precede its snapshot; free() @prologue. */
struct vnode_source {
	struct bytes name;
	struct vnode_info info;
	struct buf prologue;
	uint32_t records;
};

void pause_ms(long ms);

int vnode_show(struct args *args);
int vnode_show_one(struct bytes name);

/* A client_item_fn that fills a struct vnode_info. */
int vnode_info_item(void *ctx, uint16_t type, struct bytes msg);
/* @item gets a deploy-info, and also a vctl-item unless it is vnode_info_item(). Return: an errno. */
int vnode_describe_call(struct client *c, struct bytes name, client_item_fn item,
			struct vnode_info *out);
int vnode_describe(struct bytes name, struct vnode_info *out);
/* Set *@group if the virtual node responds. Return: a negative errno. */
int vnode_query_group(struct bytes name, uint64_t *group);

/* Connect for a command that copies files or state, with a longer default timeout. */
int vnode_open_patient(struct client **out);
/* After a creation has ended with @status: warn if the connection was lost. */
void vnode_report_unknown(struct bytes name, int status);
/* Fails only if the service is known not to start. */
int vnode_await_start(struct bytes name);
/* Succeeds only if it is seen to start, for which it gets PATIENT_MS. */
int vnode_require_start(struct bytes name);

/* Record which group has @name now. Prints nothing. */
void vnode_identify(const char *name);
/* Delete the local replica or all. After vnode_identify(), refuse if another group has taken the name. */
int vnode_delete(struct bytes name, struct args *args);
int vnode_deleted_cmd(struct args *args);
int vnode_undelete(struct bytes name, struct args *args);
int vnode_purge(struct bytes name, struct args *args);
/* Erase all its replicas, also without a majority. With @only_group, refuse if its group is not @group. */
int vnode_discard(struct bytes name, bool only_group, uint64_t group);
/* The same for @group, but keep the replicas on their disks. *@err, unless that is NULL, gets vnoded's errno. */
int vnode_set_aside(struct bytes name, uint64_t group, int *err);
int vnode_request_undeletion(struct wire_deploy_undelete m, int *err);
/* After that: wait until it has started. */
int vnode_await_return(struct bytes name);

/* Return: false if the next word is neither "replicas" nor "where". */
bool vnode_take_placement(struct args *args, struct wire_deploy_place *out, int *status);
int vnode_place(struct bytes name, struct args *args);

/* Get the name with the hash for a file that vnoded has. */
int vnode_import(struct bytes name, const char *installed, char file[FILE_NAME_SIZE]);
/* Report the result of file_load(). */
int vnode_file_verdict(const char *path, int err);
/* Give vnoded the file at @path, or else the installed one of that name, as @file. */
int vnode_stage(struct bytes name, const char *path, char file[FILE_NAME_SIZE]);
/* The same, and point *@path to @file, unless the virtual node stays with installed files. */
int vnode_stage_upgrade(struct bytes name, const char **path, char file[FILE_NAME_SIZE]);

/* Switch to a @file that vnoded has. */
int vnode_upgrade(struct bytes name, struct bytes file, bool untried);

/* @with_log: the backup begins with an older snapshot, which may need an older file. */
int vnode_prologue_read(struct vnode_source *from, bool with_log);
/* Fails if the service was upgraded during the backup. */
int vnode_prologue_check(const struct vnode_source *from);
/* Give a record of a prologue to vnoded, or store it in @info. */
int vnode_prologue_apply(struct bytes record, struct vnode_info *info);

#endif
