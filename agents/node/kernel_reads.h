/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Connects kv/coordinator/hot to the machine: the datagram socket, and xos_lookup if it is attached. */
#ifndef _XOS_NODE_KERNEL_READS_H
#define _XOS_NODE_KERNEL_READS_H

#include <common/env/env_uv.h>
#include <node/kernel_lookup.h>

/**
 * struct kernel_reads - the machine's side of reads that kernels answer
 * @env: event loop
 * @kernel: attachment to the module
 * @host: for struct node_config
 * @warned: the log says that the module is too old
 */
struct kernel_reads {
	struct env_uv *env;
	struct kernel_lookup *kernel;
	struct hot_host host;
	bool warned;
};

/*
 * Share a table of at most @items with the module. Without the module the node can still query the
 * kernels of others. With no @items it does neither.
 */
void kernel_reads_init(struct kernel_reads *r, struct env_uv *env, struct kernel_lookup *kernel,
		       uint32_t items);

/* Deliver the replies of kernels to a node that was made with @r->host. */
void kernel_reads_start(struct kernel_reads *r, struct node *node);

/* Free the table, once the node has stopped and the module is detached. Harmless when zeroed. */
void kernel_reads_exit(struct kernel_reads *r);

#endif
