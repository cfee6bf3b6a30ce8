/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The permissions that each control message needs: the rules of "xosctl acl", as for Redis
 * clients. They apply to users of the HTTP API and to mapped Unix accounts.
 */
#ifndef _XOS_CONTROL_PERMIT_H
#define _XOS_CONTROL_PERMIT_H

#include <common/wire/wire.h>
#include <kv/acl/acl.h>

/**
 * struct permit - a request of a user that is no administrator
 * @type: its message type
 * @m: the decoded message; the steps of a transaction are a writable array
 * @acl: the rules, in the state ACL_READY
 * @user: the user's name
 * @error: CONTROL_TEXT_MAX bytes for the reason of a refusal
 * @name: private: &dispatch_target.name
 * @id: memory for the user's own form of an idempotency id, which @m may then point to
 */
struct permit {
	const struct wire_msg *type;
	void *m;
	const struct acl *acl;
	const char *user;
	char *error;
	struct bytes name;
	uint8_t id[32];
};

/* Check @r->m and adapt it to the user. Unknown types are refused. Return: 0 or -EACCES. */
int permit_check(struct permit *r);

/* For &dispatch_target.check. */
int permit_key_get(struct permit *r);
int permit_key_put(struct permit *r);
int permit_key_del(struct permit *r);
int permit_key_range(struct permit *r);
int permit_txn(struct permit *r);
int permit_txn_outcome(struct permit *r);
int permit_select(struct permit *r);
int permit_select_from(struct permit *r);
int permit_all(struct permit *r);
int permit_job(struct permit *r);
int permit_directory(struct permit *r);
int permit_topic_list(struct permit *r);
int permit_topic_publish(struct permit *r);
int permit_subscribe(struct permit *r);
int permit_topic_delete(struct permit *r);

/* Is it a query for machines that changes nothing? */
bool permit_only_looks(const struct wire_msg *type, const void *m);

#endif
