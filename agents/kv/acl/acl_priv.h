/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The state of acl.c. */
#ifndef _XOS_KV_ACL_ACL_PRIV_H
#define _XOS_KV_ACL_ACL_PRIV_H

#include <kv/acl/acl.h>

/**
 * struct acl - rules as this agent knows them
 * @config: what it stands on
 * @now: rules that count
 * @fresh: room for those that are being read
 * @op: the reading
 * @timer: a pause after a failure
 * @reading: @op is under way
 * @pausing: @timer is set
 * @known: @now was read, at @read_ns
 * @failed: the last attempt to read was in vain
 * @read_ns: when
 * @stale_ns: if reads fail, @now counts until then; the local copy does not extend that
 * @version: of the item that @now comes from
 * @deleted: see acl_deleted_set(); may be NULL
 * @deleted_ctx: its argument
 * @counters: counters
 */
struct acl {
	struct acl_config config;
	struct acl_rules *now;
	struct acl_rules *fresh;
	struct dht_op op;
	struct env_timer timer;
	bool reading;
	bool pausing;
	bool known;
	bool failed;
	uint64_t read_ns;
	uint64_t stale_ns;
	struct dht_version version;
	bool (*deleted)(void *ctx, const char *who);
	void *deleted_ctx;
	struct acl_counters counters;
};

#endif
