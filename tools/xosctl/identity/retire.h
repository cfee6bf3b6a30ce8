/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What "vo retire" checks first: who would be refused if only the newest authority were trusted? */
#ifndef _XOS_XOSCTL_RETIRE_H
#define _XOS_XOSCTL_RETIRE_H

#include "local.h"

/* Reports or asks, and returns an exit status. With @force, lagging machines are no refusal. */
int retire_check(const struct local_node *l, const struct authority *a, bool force);

/*
 * Report, and with @revoke retire, the @n authorities that the grid trusts but @a does not know.
 * They were made with another copy of its directory. Returns an exit status.
 */
int retire_foreign(const struct local_node *l, struct authority *a, bool revoke, uint32_t *n);

#endif
