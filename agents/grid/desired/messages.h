/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The client side of Documentation/wire/desired.yaml, for the agents and xosctl. */
#ifndef _XOS_DESIRED_MESSAGES_H
#define _XOS_DESIRED_MESSAGES_H

#include <grid/desired/state.h>
#include <common/wire/generated/desired.h>

/* A response of xosd. Zeroed at first; @data is the encoded state or archive, for free(). */
struct desired_response {
	struct wire_desired_head head;
	char machine[WIRE_DESIRED_HEAD_MACHINE_LEN_MAX + 1];
	uint8_t *data;
	size_t len;
};

/* Add an item to the struct desired_response @ctx. Return: 0, -EPROTO or -ENOMEM. */
int desired_response_add(void *ctx, uint16_t type, struct bytes msg);

_Static_assert(DESIRED_UPDATE_MAX == WIRE_DESIRED_UPDATE_CHANGES_COUNT_MAX, "one message");

/* @m has the attributes other than the changes. Return: 0, -EMSGSIZE or -ENOMEM. */
[[nodiscard]] int desired_update_encode_as(struct wire_desired_update m,
					   const struct desired_change *changes, uint32_t n,
					   struct buf *out);
/* The same for an agent. */
[[nodiscard]] int desired_update_encode(uint32_t seq, const struct desired_change *changes,
					uint32_t n, struct buf *out);

#endif
