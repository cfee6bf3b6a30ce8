/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Up to release 0.4.0, a user to whom no rule applied had all keys and topics. */
#ifndef _XOS_ACL_MIGRATE_OPEN_DEFAULT_H
#define _XOS_ACL_MIGRATE_OPEN_DEFAULT_H

#include <kv/acl/acl.h>

/**
 * acl_migrate_open_default() - state that default as rules for @client, which 0.4.0 reads too
 * @text: rules of such a release; they are extended in place
 * @rules: memory for parsing them
 *
 * Return: 1 if @text has changed, 0 if @client has rules, or an error of acl_parse().
 */
int acl_migrate_open_default(struct buf *text, struct acl_rules *rules);

#endif
