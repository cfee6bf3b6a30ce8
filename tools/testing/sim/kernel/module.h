/* SPDX-License-Identifier: GPL-2.0-or-later */
/* xos_lookup on a simulated machine: the module's own code for items, sessions and arcs. */
#ifndef _XOS_SIM_KERNEL_MODULE_H
#define _XOS_SIM_KERNEL_MODULE_H

#include <kv/api/hot.h>

struct machine;

/* The node starts. The seed decides whether the machine has the module. */
struct hot_host module_attach(struct machine *m);

/* The node has ended; harmless without the module. */
void module_detach(struct machine *m);

bool module_is_request(struct bytes dgram);

/* A request arrives from machine @from; @data is overwritten. Also checks the item table. */
void module_answer(struct machine *m, uint32_t from, uint8_t *data, size_t len);

/* A reply arrives. */
void module_deliver(struct machine *m, struct bytes dgram);

#endif
