/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The life cycle of an agent's copy, and what its source uses: follow.c, or xosd's sync.c. */
#ifndef _XOS_DESIRED_SOURCE_H
#define _XOS_DESIRED_SOURCE_H

#include <grid/desired/desired.h>

#define DESIRED_MACHINE_MAX 64

/* @image: an earlier desired_image(), or empty. Return: as desired_state_decode(). */
int desired_create(struct grid_host *host, struct bytes image, struct desired **out);
/* NULL is ignored. */
void desired_destroy(struct desired *d);

/* The copy, encoded for the disk. Its @data is for free(), and NULL without memory. */
struct buf desired_image(struct desired *d);
/* The last image is durable, unless there is a @failure. */
void desired_image_saved(struct desired *d, const char *failure);

/* Assert the invariants. */
void desired_check(const struct desired *d);

/* Make @s, which is then owned by @d, the current version. @fresh implies desired_confirm(). */
void desired_adopt(struct desired *d, struct desired_state *s, bool fresh);
/* The current version has just been found equal to that of the store. */
void desired_confirm(struct desired *d);
/* The machine's xosd has just reported that it would know of a later version. */
void desired_renew(struct desired *d);
/* Has the agent had an xosd, but no such report since its start or for ACL_STALE_NS? */
bool desired_expired(const struct desired *d);
void desired_set_machine(struct desired *d, const char *machine);

/* The version in the data directory. */
uint64_t desired_saved(const struct desired *d);
/* Why a drained agent cannot stop yet; empty if it can, or is not drained. */
const char *desired_busy(struct desired *d, char why[DESIRED_BUSY_MAX]);

struct desired_follower;

/* Follow the xosd of this machine, whenever it runs. Return: NULL without memory. */
struct desired_follower *desired_follow(struct desired *d, const char *program,
					const struct xos_addr *addr);
void desired_unfollow(struct desired_follower *f);

#endif
