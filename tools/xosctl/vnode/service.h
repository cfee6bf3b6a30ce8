/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The options of a service. Functions that return int return an exit status. */
#ifndef _XOS_XOSCTL_VNODE_SERVICE_H
#define _XOS_XOSCTL_VNODE_SERVICE_H

#include "deploy.h"
#include "words.h"

#define SERVICE_PLACEMENT_WORDS(X)                       \
	X(ONE, "replicas", "N", replicas_type, replicas, \
	  "number of replicas; 3 for a new service")     \
	X(ONE, "where", "QUERY", where_type, where, "selects their machines")
#define SERVICE_WORDS(X)                                                                         \
	X(ONE, "config", "TEXT", config_type, about.config,                                      \
	  "passed to the service at its start; fixed")                                           \
	X(ONE, "policy", "POLICY", policy_type, about.policy,                                    \
	  "active (the default), semi-active, hot, warm or cold")                                \
	X(ONE, "scheduler", "SCHEDULER", scheduler_type, about.scheduler,                        \
	  "seq, sat (the default), mat, lsa, pds or ord")                                        \
	X(ONE, "entropy", "fixed|fresh", entropy_type, about.fresh_entropy,                      \
	  "whether each start gets new random bytes; required if start draws any")               \
	X(ONE, "time-max", "MS", time_type, about.time_max_ms, "time limit of a request; fixed") \
	X(ONE, "memory-max", "MIB", memory_type, memory_mib, "memory limit of a request; fixed")

#define SERVICE_USAGE SERVICE_WORDS(WORD_USAGE) " [ nowait ]"

/* @memory_mib takes the place of @about.memory_max. */
struct service_options {
	struct wire_vn_about about;
	uint64_t memory_mib;
	uint32_t replicas;
	struct bytes where;
	bool untried;
};

extern const struct word service_words[];

struct service_options service_defaults(struct bytes name);
/* Without the placement. Borrows from @info. */
struct service_options service_options_of(const struct wire_deploy_info *info);
struct wire_vn_about service_about(const struct service_options *o);
int service_take_policy(struct args *args, uint32_t *out);
int service_take_scheduler(struct args *args, uint32_t *out);
int service_take_entropy(struct args *args, bool *fresh);

/* Do they agree in the options that are fixed when a service is created? */
bool service_can_become(const struct service_options *was, const struct service_options *is);
/* Give a running service the file and the options of @is. vnoded has that file. */
int service_redefine(const struct service_options *was, const struct service_options *is);

/* vnode.c: create the virtual node from the file at @path. With NULL, vnoded has the file of @o. */
int service_deploy(const struct service_options *o, const char *path, bool wait);

#endif
