/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What a node records about its commands, for INFO and SLOWLOG. */
#ifndef _XOS_REDIS_ADMIN_STATS_H
#define _XOS_REDIS_ADMIN_STATS_H

#include <frontends/redis/work.h>

/* Slots of the index of commands by name: a power of two, and at least twice their number. */
#define COMMAND_SLOTS	1024
/* Different codes in INFO errorstats. */
#define ERROR_CODES_MAX 128
/* Highest value of slowlog-max-len. */
#define SLOWLOG_LEN_MAX 100000

struct call;

/* Calls of one command and their time from start to reply; error replies by their first word. */
struct redis_stats {
	struct command_stat {
		uint64_t calls;
		uint64_t ns;
		uint64_t rejected;
		uint64_t failed;
	} command[COMMAND_SLOTS];
	uint64_t input_bytes;
	uint64_t output_bytes;
	uint64_t error_replies;
	uint32_t errors_n;
	struct error_stat {
		char code[32];
		uint64_t count;
	} error[ERROR_CODES_MAX];
};

/* @entries has the newest first. A negative @slower_than_us turns the log off. */
struct slowlog {
	struct cds_list_head entries;
	uint64_t n;
	uint64_t max_len;
	int64_t slower_than_us;
	int64_t next_id;
};

/* A command has its result. */
void stats_stop_clock(struct cmd *cmd);
/* A command has replied. */
void stats_count(const struct cmd *cmd);
/* A command has looked up @key, which is @item. It counts if the pass is the last one. */
void stats_lookup(struct call *c, struct bytes key, struct item *item);

void slowlog_init(struct redis *r);
void slowlog_add(const struct cmd *cmd);
void slowlog_trim(struct redis *r, uint64_t keep);

#endif
