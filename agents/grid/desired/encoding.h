/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What supplements need of the encoding in state.c. */
#ifndef _XOS_DESIRED_ENCODING_H
#define _XOS_DESIRED_ENCODING_H

#include <grid/desired/state.h>

/* A state without entries, but with space for @capacity. Return: NULL without memory. */
struct desired_state *desired_draft_new(uint64_t origin, uint64_t version, uint32_t capacity);

/* Make a state from the entries of @draft, which may point anywhere, and free @draft. */
int desired_draft_finish(struct desired_state *draft, struct desired_state **out);

/* The version of an encoded state or of a digest, unchecked; 0 if it is too short. */
uint64_t desired_encoded_version(struct bytes encoded);

#endif
