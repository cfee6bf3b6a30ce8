/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Claims and releases the names of virtual nodes, so that each name means one group. */
#ifndef _XOS_VNODED_NAMES_H
#define _XOS_VNODED_NAMES_H

#include "registry.h"
#include "survey.h"

/**
 * struct name_claim - zeroed before the first use
 * @listing: set by the caller: name, group, members and placement
 * @recovery: set by the caller: the group has data already. It gets the name while the store is
 *	unavailable, and from a group whose reachable replicas have been deleted
 * @done: called once, later, with 0 or a negative errno and a message for the user
 * @ctx: its argument
 * @drained: the claim has failed because a machine was drained after the selection
 * @d: private; NULL unless the claim is active
 * @node: private
 * @survey: private
 * @update: private
 * @written: private: an entry may have been stored
 * @outdated: private: the store has rejected an update that was based on @basis
 * @basis: private: version of the local copy at the last update
 * @exclusive: private: competing claims are refused
 * @since_ns: private
 */
struct name_claim {
	struct listing listing;
	bool recovery;
	void (*done)(void *ctx, int err, const char *why);
	void *ctx;
	bool drained;
	struct vnoded *d;
	struct cds_list_head node;
	struct survey survey;
	struct desired_update update;
	bool written;
	bool outdated;
	uint64_t basis;
	bool exclusive;
	uint64_t since_ns;
};

/* The claim protects the name until name_claim_end(); by then the replicas must exist. */
void name_claim(struct vnoded *d, struct name_claim *c);
/* @abandon: the group was not created after all. Harmless for a claim that is not active. */
void name_claim_end(struct name_claim *c, bool abandon);

/* Return: the group for which this vnoded is claiming @name, or 0. */
uint64_t name_claimed_for(struct vnoded *d, struct bytes name);

/**
 * name_release() - free the name of a deleted group, whose remaining replicas then delete themselves
 * @d: daemon
 * @gone: the group; see listing_delete()
 * @client: gets the ctl-done; may be NULL
 * @seq: number of its request
 * @otherwise: the error if the deletion cannot be stored; NULL if no replica remains
 * @may_serve: a majority of the voters has not responded, so @client gets a warning
 */
void name_release(struct vnoded *d, const struct listing *gone, struct control_client *client,
		  uint32_t seq, const char *otherwise, bool may_serve);

#define NAME_NO_MAJORITY                                                                          \
	"no majority of its replicas responds, so nothing was deleted; start their machines, or " \
	"add 'force' if they are lost for good"

/* Return: how many voters of @holder have not responded to @s; 0 for an entry of another grid. */
uint32_t name_silent_voters(const struct survey *s, const struct listing *holder);

/* Active claims end with -ESHUTDOWN. */
void names_end(struct vnoded *d);

#endif
