/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Heartbeats are short, so they pass a path that drops large packets. A probe that follows
 * padding on its stream needs a full-size packet to arrive in each direction.
 */
#ifndef _XOS_PROBE_PADDING_H
#define _XOS_PROBE_PADDING_H

#include <common/env/env.h>
#include <common/wire/wire.h>

/* Interval between padded probes while they succeed. */
#define PADDING_PERIOD_NS (8 * ENV_SEC)

void padding_send(struct env *env, const struct env_peer *to);

/* Return: false if the message is no padding. */
bool padding_recv(struct env *env, const struct env_peer *from, const struct wire_header *h);

#endif
