/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What topics retain. */
#ifndef _XOS_PUBSUB_RETAIN_H
#define _XOS_PUBSUB_RETAIN_H

#include <common/base/minmax.h>
#include <common/wire/generated/pubsub.h>
#include <pubsub/pubsub.h>

/* Return: the number of the oldest message that is not being deleted. */
static inline uint64_t topic_oldest(const struct wire_pubsub_topic *head)
{
	return max_u64(head->first, min_u64(head->deleted, head->next));
}

/**
 * struct pubsub_user_removal - the deletion of a topic by a user who is no administrator
 * @removal: as for pubsub_delete() and pubsub_delete_stop(). It ends with PUBSUB_FOREIGN
 *	if a holding reader of another owner awaits a message
 * @user: not empty; borrowed until @removal is done
 */
struct pubsub_user_removal {
	struct pubsub_removal removal;
	struct bytes user;
};

/* Return: as pubsub_delete(). */
int pubsub_delete_as(struct pubsub *p, struct pubsub_user_removal *r);

/* Take the limits of retention from @cfg; with @keep_all there are none. */
void pubsub_retention_set(struct pubsub *p, const struct pubsub_config *cfg, bool keep_all);

/**
 * struct pubsub_limits - the limits beyond the retention of one topic
 * @backlog_bytes: a larger topic refuses messages while a holding reader awaits its oldest one
 * @total_bytes: of all topics; 0: derived from @maxmemory and the disks
 * @user_bytes: of the topics that are charged to one user; 0: none
 * @maxmemory: the limit on the grid's keys; 0: none
 * @abandon_ns: a holding reader that leaves a message untouched for this time is reported
 */
struct pubsub_limits {
	uint64_t backlog_bytes;
	uint64_t total_bytes;
	uint64_t user_bytes;
	uint64_t maxmemory;
	uint64_t abandon_ns;
};

/* A @backlog_bytes or @abandon_ns of 0 means none. */
void pubsub_limits_set(struct pubsub *p, const struct pubsub_limits *limits);

/* Is the hybrid time @time_us at least struct pubsub_limits.abandon_ns ago? */
bool pubsub_long_ago(const struct pubsub *p, uint64_t time_us);

enum pubsub_alert {
	PUBSUB_ALERT_FULL,
	PUBSUB_ALERT_ABANDONED,
	PUBSUB_ALERT_DEAD_LETTERS,
	PUBSUB_ALERT_LOSING,
	PUBSUB_ALERTS
};

/* The topics that a node reports with one problem. Further ones are found when these are resolved. */
constexpr uint32_t PUBSUB_ALERT_TOPICS = 8;

/* Return: a topic with this problem, or nothing. Any @slot below PUBSUB_ALERT_TOPICS may have one. */
struct bytes pubsub_alert(const struct pubsub *p, enum pubsub_alert which, uint32_t slot);
/* Return: the stored name (reader.h) of the reader that causes it; empty if that is not known yet. */
struct bytes pubsub_alert_reader(const struct pubsub *p, enum pubsub_alert which, uint32_t slot);

/**
 * struct pubsub_refusal - why a topic of PUBSUB_ALERT_FULL refuses messages; sizes are in bytes
 * @setting: the limit; NULL if only the node that adds up all topics knows it and the sizes
 * @value: of @setting
 * @used: the backlog of the topic, or all backlogs of @user
 * @allowed: the part of @value that applies to @used
 * @user: from fair_user(): to whom the topic is charged
 */
struct pubsub_refusal {
	const char *setting;
	uint64_t value;
	uint64_t used;
	uint64_t allowed;
	uint32_t user;
};

struct pubsub_refusal pubsub_refusal(const struct pubsub *p, uint32_t slot);

#endif
