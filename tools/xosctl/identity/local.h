/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What this machine's xosd trusts. Functions that return int report errors and return an exit status. */
#ifndef _XOS_XOSCTL_LOCAL_H
#define _XOS_XOSCTL_LOCAL_H

#include <grid/users/entries.h>
#include <common/secure/pki/bundle.h>

#include "xosctl.h"

/* By identity: a rotated authority, signed by itself, as TLS clients need it. */
#define DESIRED_AUTHORITY "authority"

/**
 * struct local_node - zeroed at first, and given to local_close() in any case
 * @running: xosd has responded
 * @status: its last response
 * @dir: its credentials directory; empty in insecure mode, and then the rest is empty too
 * @own: its certificates
 * @who: the node
 * @records: its trust records
 * @trust: its authorities and revocation lists, with @records
 */
struct local_node {
	bool running;
	struct wire_identity_status status;
	char dir[SECURE_PATH_MAX];
	struct bundle own;
	struct cert_who who;
	struct records records;
	struct trust trust;
};

/* Does an xosd of this release run, and accept this user as an administrator? Reports nothing. */
bool local_reachable(void);

/* Query xosd, and read its credentials directory. */
int local_open(struct local_node *l);
/* The same without a report. @l stays zeroed if that fails. */
void local_peek(struct local_node *l);
/* Read a credentials directory without xosd. */
int local_load(struct local_node *l, const char *dir);
/*
 * Read this machine's credentials, if it has any, although xosd is stopped or hung. Reports nothing,
 * and leaves @l->dir empty so that nothing is written there.
 */
void local_peek_stopped(struct local_node *l);
void local_close(struct local_node *l);

/* Send @m, and update @l->status. */
int local_update(struct local_node *l, struct wire_identity_update m);

/* The same after xosd has queried all members, which may have just joined or failed. */
int local_update_members(struct local_node *l, struct wire_identity_update m);

/* Give an authority, which may come from an old backup, the revocations that the node knows. */
int local_inform(const struct local_node *l, struct authority *a);

/* Give the node, and through it the grid, the certificates and revocation lists of the authority. */
int local_publish(struct local_node *l, const struct authority *a);

/* Write the missing entries of kind DESIRED_AUTHORITY. */
[[nodiscard]] int local_store_roots(const struct authority *a);

#endif
