/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Backups of virtual nodes, as files. */
#ifndef _XOS_XOSCTL_VNODE_BACKUP_H
#define _XOS_XOSCTL_VNODE_BACKUP_H

#include <stdio.h>

#include <common/base/bytes.h>
#include <grid/desired/vnode_spec.h>

#include "xosctl.h"

struct backup_file;
struct replacement;

/**
 * vnode_snapshot() - have the replica here make a snapshot, and print its place in the log
 * @name: of the virtual node
 *
 * Return: an enum xosctl_exit, when the snapshot is durable.
 */
int vnode_snapshot(struct bytes name);

/**
 * vnode_backup() - write a consistent snapshot of a virtual node into a file
 * @name: its name
 * @path: file; taken away again when it does not get complete
 * @rest: further words
 *
 * Return: an enum xosctl_exit.
 */
int vnode_backup(struct bytes name, const char *path, struct args *rest);

/* Write and verify the contents of that file. @path is for messages; for @lacks, see backup/lack.h. */
int vnode_backup_write(struct bytes name, struct backup_file *to, const char *path,
		       const char **lacks);

/* Is it a program whose creation is running or was interrupted? Prints nothing. */
bool vnode_is_unfinished(const char *name);

/**
 * vnode_restore() - make a virtual node of one replica from such a file
 * @name: its name, the one it had
 * @path: file; checked whole before anything is made
 * @rest: further words
 *
 * Return: an enum xosctl_exit.
 */
int vnode_restore(struct bytes name, const char *path, struct args *rest);

/* For "init from": restore it with its placement in @saved, unless that has been done. */
int vnode_rebuild(const struct desired_state *saved, const char *name, const char *path,
		  const char **lacks);

/* For "xosctl restore", which has asked the user. @saved may be NULL. */
int vnode_restore_with_keys(const struct desired_state *saved, const char *name, FILE *file,
			    const char *path, bool in_place, bool definition, const char **lacks);

/* The checks of such a restore in place, before "xosctl restore" has changed anything. */
int vnode_restore_check_early(const char *name, FILE *file, const char *path, bool definition,
			      bool partial);

enum vnode_restore_purpose { RESTORE_COPY, RESTORE_WITH_KEYS, RESTORE_REPLACE, RESTORE_GRID };

/**
 * struct vnode_restore - a restore of a service or a program
 * @name: of the virtual node
 * @path: of the backup, for messages
 * @file: the backup, decrypted
 * @placement: overrides that of the backup, unless it has no replicas
 * @options: override both
 * @hosts: the vnodeds of the virtual node that it replaces; a program stays on them
 * @hosts_n: their number
 * @exists: a virtual node of this name responds
 * @replicated: it has more than one replica
 * @origin: of the grid's desired state, or 0 if that was not read
 * @purpose: why it is restored
 * @definition: it gets the definition of the backup, although it replaces a virtual node
 * @partial: it may replace a virtual node by an incomplete backup
 * @early: it is only checked, and the secrets and vips of the backup are not restored yet
 * @replacement: of a restore in place, in the process that carries it out
 * @saved_file: the images or the service file of the definition that stays, if the backup may lack them
 * @size: about how many bytes a replica takes; set by the check
 * @present: the definition that stays, in the form of the service or the program; or NULL
 * @changes: the options that the restore changes, as text; or NULL
 * @kept: the same for those that only @definition would change
 * @replicas: of a restored service, as the grid is to place them; 0 if it does not
 * @where: their query
 * @lacks: see backup/lack.h
 */
struct vnode_restore {
	struct bytes name;
	const char *path;
	FILE *file;
	struct vnode_spec placement;
	struct args options;
	struct xos_addr hosts[WIRE_VN_MEMBERS_MAX];
	uint32_t hosts_n;
	bool exists;
	bool replicated;
	uint64_t origin;
	enum vnode_restore_purpose purpose;
	bool definition;
	bool partial;
	bool early;
	struct replacement *replacement;
	FILE *saved_file;
	uint64_t size;
	void *present;
	const char *changes;
	const char *kept;
	uint32_t replicas;
	const char *where;
	const char *lacks;
};

/**
 * enum vnode_restore_step - what to do after the file and the options have been checked
 * @RESTORE_CHECK: nothing
 * @RESTORE_PREPARE: get what is needed of the virtual node that is about to be deleted
 * @RESTORE_CREATE: create the virtual node
 */
enum vnode_restore_step { RESTORE_CHECK, RESTORE_PREPARE, RESTORE_CREATE };

/*
 * Do @needed machines match the query and take replicas? A drained one counts only if it has a
 * replica of @service now, a retiring one never. @service is NULL for a program, which is deployed
 * again. Without xosd, nothing is checked. Return: an enum xosctl_exit.
 */
int vnode_restore_check_machines(const struct vnode_restore *service, struct bytes where,
				 uint32_t needed);

/* How many such machines are there for a program? Waits briefly for @wanted. Without xosd, @wanted. */
uint32_t vnode_restore_count_machines(struct bytes where, uint32_t wanted);

/* Has the grid given the restored service all replicas for which it has machines? */
bool vnode_restore_has_replicas(const struct vnode_restore *r);
/* Wait for that. Return: false if the grid has reported a problem for some time, or the time is up. */
bool vnode_restore_await_copies(const struct vnode_restore *r);

/* In the worker: check the restore in place again, and make it. Return: an enum xosctl_exit. */
int vnode_restore_carry_out(struct vnode_restore *r);

/* Set @r->changes and @r->kept from three definitions, each as encoded fields of this @kind. */
void vnode_restore_compare(struct vnode_restore *r, const char *kind, struct bytes present,
			   struct bytes of_backup, struct bytes result);

int vnode_service_restore(struct vnode_restore *r, enum vnode_restore_step step);

/* Does the file begin as the backup of a virtual node? */
bool vnode_backup_is(FILE *f);

/* Check such a file without an agent. Return: an enum xosctl_exit. */
int vnode_backup_verify(FILE *f, const char *path);
/* The same from the start of @f, without a result line. */
int vnode_backup_check(FILE *f, const char *path);

/* Accept a replay that differs from the log. */
int vnode_resume(struct bytes name);

#define VNODE_BACKUP_ALONE \
	"it had no leader, so the backup may lack the latest acknowledged changes"

/* The backup of @r was made without a leader. Refuse it, or add that to its lacks. */
int vnode_restore_check_alone(struct vnode_restore *r, enum vnode_restore_step step);

#endif
