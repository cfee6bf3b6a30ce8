/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The virtual nodes in the backup of a grid. Each has the format of "vnode backup". A scheduled set
 * has a file for each. A single file has them as items with reserved keys:
 *
 *	backup/vnodes/FILE		enum saved_state (1), and the name
 *	backup/vnodes:FILE/NUMBER (8)	the pieces of the file that a set would have
 *
 * Functions that return int print their error and return an exit status.
 */
#ifndef _XOS_XOSCTL_BACKUP_VNODES_H
#define _XOS_XOSCTL_BACKUP_VNODES_H

#include <grid/desired/state.h>

#include "index.h"

enum saved_state : uint8_t {
	SAVED_WHOLE = 1,
	/* Its backup has failed, or its file is gone. */
	SAVED_MISSING,
	/* A program that was still being created. It has no data, and is not restored. */
	SAVED_UNFINISHED,
};

struct saved_vnode {
	const char *name;
	enum saved_state state;
};

/**
 * struct saved_vnodes - what a backup was meant to contain; in scratch memory
 * @given: the file or the set that the user has named
 * @keys: its open backup of the keys
 * @identity: for the files of a set, or NULL
 * @v: the virtual nodes
 * @n: their number
 */
struct saved_vnodes {
	const char *given;
	struct backup_index *keys;
	FILE *identity;
	struct saved_vnode *v;
	uint32_t n;
};

/*
 * Append the virtual nodes of @s to a backup of the keys, and count them in *@saved. One that fails
 * does not end the backup; it is named with lack_add().
 */
int vnodes_write(struct backup_file *f, const struct desired_state *s, uint32_t *saved,
		 const char **lacks);

struct saved_vnodes vnodes_list(const char *given, struct backup_index *keys, FILE *identity);
const struct saved_vnode *vnodes_find(const struct saved_vnodes *all, const char *name);
/* Open the backup of one. @path is its name for messages. */
int vnodes_open(const struct saved_vnodes *all, const char *name, FILE **out,
		char path[static PATH_MAX]);

/* If *@f is a backup of the keys, replace it by that of the virtual node @name in it. */
int vnodes_select(FILE **f, const char *path, const char *name);

/* Is this one of the items above? */
bool vnodes_own_key(struct bytes key);

#endif
