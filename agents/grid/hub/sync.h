/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Keeps xosd's copy of the desired state equal to that in the store, and commits updates. */
#ifndef _XOS_DESIRED_SYNC_H
#define _XOS_DESIRED_SYNC_H

#include <grid/desired/source.h>
#include <grid/syskeys/syskeys.h>

/* The encoded state, and its digest, on which updates are conditional. */
#define DESIRED_KEY	   DHT_RESERVED "desired"
#define DESIRED_KEY_LEN	   (sizeof(DESIRED_KEY) - 1)
#define DESIRED_DIGEST_KEY DHT_RESERVED "desired-digest"
/* The supplement of a later version (grid/desired/observed.h), if there is one. */
#define DESIRED_OBSERVED_KEY	DHT_RESERVED "desired-observed"
/* With the name of its entry: an archive of the history. */
#define DESIRED_ARCHIVE_PREFIX	DHT_RESERVED "desired-history/"
#define DESIRED_ARCHIVE_KEY_MAX 48

struct bytes desired_archive_key(struct bytes name, uint8_t out[DESIRED_ARCHIVE_KEY_MAX]);

/* Return: 0, or an error with its message in @why. See validate/update.h. */
typedef int desired_validate_fn(const struct desired_state *before,
				const struct desired_state *after,
				const struct desired_change *changes, uint32_t n, char *why,
				size_t size);

/**
 * struct desired_job - a read or an update
 * @changes: borrowed until @done
 * @n: their number; with 0 and no @author, the job only brings the copy up to date
 * @texts: change in the same transaction; borrowed until @done
 * @author: see history_apply(); borrowed until @done
 * @validate: checks the update against the version that it changes; may be NULL
 * @why: the message of @validate, if that has refused the update; otherwise empty
 * @done: called once, later; desired_current() then has the result. @err is an error of
 *	desired_state_apply() or of a transaction, or -ESTALE if a key lacks its old text
 * @ctx: its argument
 * @node: private
 * @deadline_ns: private
 * @round: private: the first comparison with the store that is recent enough for it
 */
struct desired_job {
	const struct desired_change *changes;
	uint32_t n;
	struct desired_text texts[DESIRED_TEXTS];
	const struct wire_history_record *author;
	desired_validate_fn *validate;
	char why[512];
	void (*done)(void *ctx, int err);
	void *ctx;
	struct cds_list_head node;
	uint64_t deadline_ns;
	uint64_t round;
};

struct desired_sync;

/* Return: NULL without memory. */
struct desired_sync *desired_sync_create(struct desired *d, struct node *node,
					 struct syskeys *syskeys);
/* All jobs must have ended. NULL is ignored. */
void desired_sync_destroy(struct desired_sync *s);

/* Once the node may send: compare the copy with the store. */
void desired_sync_start(struct desired_sync *s);
/* Compare them again. */
void desired_sync_poke(struct desired_sync *s);

/* Would the copy have received a change, from the store or from the other nodes? */
bool desired_sync_informed(const struct desired_sync *s);

void desired_sync_submit(struct desired_sync *s, struct desired_job *job);
/* An update may still commit. */
void desired_sync_cancel(struct desired_sync *s, struct desired_job *job);

const struct history_counters *desired_sync_history(const struct desired_sync *s);

#endif
