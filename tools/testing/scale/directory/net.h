/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Thousands of directories with backend kad, in virtual time, over a network without loss. */
#ifndef _XOS_SCALE_DIRECTORY_NET_H
#define _XOS_SCALE_DIRECTORY_NET_H

#include <common/tests/test_env.h>
#include <directory/dir_priv.h>

/**
 * struct machine - a node; when it fails, another with a new identity takes its slot
 * @env: its environment
 * @test: the implementation of @env
 * @self: identity and address
 * @d: its directory
 * @mem: memory of @d
 */
struct machine {
	union {
		struct env env;
		struct test_env test;
	};
	struct env_peer self;
	struct directory *d;
	void *mem;
};

/**
 * struct net - everything
 * @timers: timers and messages in flight
 * @machine: nodes
 * @n: how many have been started
 * @spaces: text of the namespaces
 * @rng: all chance
 * @now_ns: virtual time
 * @messages: sent so far
 * @bytes: their bytes
 */
struct net {
	struct timers timers;
	struct machine *machine;
	uint32_t n;
	const char *spaces;
	struct rng rng;
	uint64_t now_ns;
	uint64_t messages;
	uint64_t bytes;
};

extern struct net net;

/* Start the nodes one after the other, and let their tables fill. */
void net_start(uint32_t nodes, const char *spaces, uint64_t seed);
void net_exit(void);
void net_pass(uint64_t ns);
/* A node fails without notice, and a new one joins. */
void net_replace(uint32_t i);
/* Run an operation to its end. Return: its status. */
int net_run(uint32_t at, struct directory_op *op);

#endif
