/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The objects, one file each. */
#ifndef _XOS_XOSCTL_CMD_H
#define _XOS_XOSCTL_CMD_H

#include "xosctl.h"

extern const struct object object_status;
extern const struct object object_node;
extern const struct object object_ring;
extern const struct object object_key;
extern const struct object object_txn;
extern const struct object object_topic;
extern const struct object object_backup;
extern const struct object object_restore;
extern const struct object object_salvage;
extern const struct object object_recover;
extern const struct object object_import;
extern const struct object object_select;
extern const struct object object_claim;
extern const struct object object_attr;
extern const struct object object_dir;
extern const struct object object_lookup;
extern const struct object object_vip;
extern const struct object object_site;
extern const struct object object_member;
extern const struct object object_conn;
extern const struct object object_vnode;
extern const struct object object_config;
extern const struct object object_apply;
extern const struct object object_diff;
extern const struct object object_export;
extern const struct object object_history;
extern const struct object object_operation;
extern const struct object object_secret;
extern const struct object object_log;
extern const struct object object_monitor;
extern const struct object object_vo;
extern const struct object object_acl;
extern const struct object object_user;
extern const struct object object_issuer;
extern const struct object object_init;
extern const struct object object_join;
extern const struct object object_invite;
extern const struct object object_doctor;
extern const struct object object_top;

/**
 * monitor_agent() - print the events of an agent until the program is interrupted
 * @agent: AGENT_XOSD or AGENT_VNODED
 * @args: rest of the command line, which has to be empty
 *
 * Return: an enum xosctl_exit.
 */
int monitor_agent(const char *agent, struct args *args);

struct update;

/* In @u, remove a name from the readers and writers of all namespaces. Return: an enum xosctl_exit. */
int dir_stage_removal(struct update *u, const char *user);
/* The same in a text. If that changes, @text then points to scratch memory. */
int dir_text_remove_user(struct bytes *text, const char *user);

/* "vnode check" */
int vnode_check_cmd(struct args *args);

#endif
