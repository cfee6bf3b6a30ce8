/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The two steps of a rotation, checked against the grid of @l, which may be zeroed. The functions
 * report or ask, and return an exit status.
 */
#ifndef _XOS_XOSCTL_ROTATION_H
#define _XOS_XOSCTL_ROTATION_H

#include "local.h"

/* Make a successor with a higher sequence number than any authority that the grid knows. */
int rotation_begin(const struct local_node *l, struct authority *a, const char *passphrase);

/* Retire all other authorities. Without @force, refuse if that would cut off a running machine. */
int rotation_end(const struct local_node *l, struct authority *a, bool force);

/* After either step: give the result to the grid, or say how to. */
int rotation_publish(struct local_node *l, const struct authority *a);

/* Before any other command that signs: ask if it would bring an unchecked retirement to the grid. */
int rotation_confirm_pending(const struct local_node *l, const struct authority *a);

/* Return: how the directory and the grid disagree about what is trusted, and what to do; or NULL. */
const char *rotation_mismatch(const struct local_node *l, const struct authority *a);

#endif
