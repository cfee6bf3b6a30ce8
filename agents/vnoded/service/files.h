/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Service files. An installed one is in the configured directory. A distributed one is named by its
 * hash, lives in the data directory, and is fetched from any vnoded that has it.
 */
#ifndef _XOS_VNODED_FILES_H
#define _XOS_VNODED_FILES_H

#include <vnode/lifecycle/lifecycle.h>

#include "file_name.h"

/* Files that are being received at once; further ones wait. */
#define FILES_TRANSFERS_MAX 16

/* Create &vnoded.files_dir, before the keeper confines itself. Return: 0, or -1 after logging. */
int files_make_directory(struct vnoded *d);

/* Discards damaged files, which are then fetched again. Return: 0 or -ENOMEM. */
int files_begin(struct vnoded *d);
void files_end(struct vnoded *d);
/* Fetch what the replicas lack, and delete what they have not used for a week. */
void files_poll(struct vnoded *d);
bool files_recv(struct vnoded *d, const struct env_peer *from, const struct wire_header *h);

const char *files_directory(const struct vnoded *d, struct bytes file);

/*
 * Make @file available, fetching it from @source unless that is NULL. The caller repeats this
 * until it has the result. Return: 0, -EINPROGRESS, or an error for files_explain().
 */
int files_prepare(struct vnoded *d, struct bytes file, const struct xos_addr *source);
/* The same, from another member of the group. */
void files_request(struct replica *r, const char *file);

/* Store the next part of a file. Return: -EINPROGRESS, or an error for files_explain(). */
[[nodiscard]] int files_write(struct vnoded *d, const struct wire_deploy_part *part);
/* Is @file complete, and being made durable in the background? */
bool files_committing(struct vnoded *d, struct bytes file);
/* How that has ended. Return: as files_prepare(). */
int files_result(struct vnoded *d, struct bytes file);
/* Fill in the size and the data of @part, which is valid until the next call. */
int files_read(struct vnoded *d, struct wire_deploy_part *part);

/* Copy an installed file to the distributed ones. Return: as files_prepare(). */
int files_import(struct vnoded *d, struct bytes file, char name[FILE_NAME_SIZE]);
/* The start of the hash of an installed file; 0 for any other. */
uint64_t files_digest(struct vnoded *d, struct bytes file);

/* Return: a message, valid until the next call. */
const char *files_explain(const struct vnoded *d, struct bytes file, int err);

#endif
