/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Check that a backup contains whole objects. Backup, verify, restore and salvage all use this. */
#ifndef _XOS_XOSCTL_BACKUP_CHECK_H
#define _XOS_XOSCTL_BACKUP_CHECK_H

#include <common/wire/generated/pubsub.h>

#include "index.h"

/**
 * struct backup_report - what a backup contains
 * @items: keys, elements and directory records
 * @rules: permissions and quotas
 * @namespaces: of the directory
 * @topics: topics
 * @messages: in them
 * @subscriptions: named subscribers
 * @desired: entries of the desired state
 * @incomplete: collections and topics that lack data
 * @gaps: key ranges without data
 */
struct backup_report {
	uint64_t items;
	uint64_t rules;
	uint64_t namespaces;
	uint64_t topics;
	uint64_t messages;
	uint64_t subscriptions;
	uint64_t desired;
	uint64_t incomplete;
	uint64_t gaps;
};

/*
 * Check the objects in @range, and the topics if @system is set. Name the gaps and the incomplete
 * objects on standard error. Fill IDS_IN_BACKUP.
 */
void backup_check(struct backup_index *ix, const struct backup_range *range, bool system,
		  struct backup_report *report);

/**
 * struct elements_found - the elements of a collection that are in a backup
 * @whole: they are exactly those that its header counts
 * @count: how many
 * @key_bytes: length of their keys
 * @bytes: length of their keys and values
 */
struct elements_found {
	bool whole;
	uint64_t count;
	size_t key_bytes;
	size_t bytes;
};

struct elements_found check_collection(struct backup_index *ix, const struct redis_value *v);

/*
 * Decode the topic in @item into @head, reduced to its newest messages that are all in the
 * backup and not deleted. Return: 0; -ENODATA if messages other than the oldest are missing; -EBADMSG.
 */
int check_topic(struct backup_index *ix, const struct backup_item *item,
		struct wire_pubsub_topic *head);

/* The desired state in the backup, for free(). NULL if there is none, or after an error. */
struct desired_state *check_desired(struct backup_index *ix);

/* verify.c: the words after "xosctl backup verify". Return: an enum xosctl_exit. */
int backup_verify(struct args *args);

/* Print "xosctl: ..." to standard error. */
__attribute__((format(printf, 1, 2))) void backup_notice(const char *fmt, ...);

#endif
