/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The release log: releases that may have missed a machine. It is kept in the key store, in a
 * fixed number of buckets (select-releases) by the hash of the job's name. A claim is stamped with
 * the highest number in its bucket, and a machine applies the entries above that stamp.
 */
#ifndef _XOS_SELECT_RELEASES_H
#define _XOS_SELECT_RELEASES_H

#include <common/base/buf.h>
#include <common/wire/generated/select.h>

#define RELEASES_BUCKETS   4096
/* Days that an entry is kept; in a full bucket only one, the longest lifetime of a claim. */
#define RELEASES_KEEP_DAYS 30

uint64_t releases_hash(struct bytes job);

/* Append the entries of @job to @out, which is as large as a bucket. Return: 0 or -EBADMSG. */
int releases_of_job(struct bytes bucket, struct bytes job, struct buf *out, uint64_t *highest);

/*
 * Write @bucket with one more entry to @out. The number of @entry is the current time; it is raised
 * above those of the bucket if necessary. Return: 0, -EBADMSG, or -EMSGSIZE if the bucket is full.
 */
int releases_append(struct bytes bucket, struct wire_select_release entry, struct buf *out);

#endif
