/* SPDX-License-Identifier: GPL-2.0-or-later */
/* For the owner of the node's copy of the rules. */
#ifndef _XOS_KV_ACL_EXPIRE_H
#define _XOS_KV_ACL_EXPIRE_H

struct acl;
struct dht_version;

/* The copy has changed. As acl_outdate(), but the copy may serve the read. */
void acl_expire(struct acl *a);

/* The copy has just been read from the replicas, and has this version. */
void acl_confirm(struct acl *a, const struct dht_version *version);

#endif
