/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Forwarding of the commands of a contended key (kv/runner/forward/forward.h). */
#ifndef _XOS_REDIS_SCHED_FORWARD_H
#define _XOS_REDIS_SCHED_FORWARD_H

#include <frontends/redis/redis_priv.h>
#include <kv/runner/forward/forward.h>

void forwarding_init(struct redis *r);
void forwarding_exit(struct redis *r);

/* An attempt has lost a conflict. */
void forwarding_lost(struct work *w);
/* Return: true if the attempt was sent to another node. */
bool forwarding_start(struct work *w);
/* See forward_linger_ns(). */
uint64_t forwarding_linger_ns(struct work *w);
/* A command without a client has ended. */
void forwarding_done(struct cmd *cmd);

#endif
