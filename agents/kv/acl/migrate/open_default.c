// SPDX-License-Identifier: GPL-2.0-or-later
#include "open_default.h"

#include <errno.h>

int acl_migrate_open_default(struct buf *text, struct acl_rules *rules)
{
	static const char grants[] = ACL_EVERYBODY " write\n" ACL_EVERYBODY
						   " publish\n" ACL_EVERYBODY " subscribe\n";
	uint32_t line;
	int err = acl_parse(rules, buf_bytes(text), &line);

	if (err || acl_rules_restrict(rules, bytes_str(ACL_EVERYBODY)))
		return err;
	if ((text->len && text->data[text->len - 1] != '\n' && buf_append(text, "\n", 1)) ||
	    buf_append(text, grants, sizeof(grants) - 1))
		return -E2BIG;
	return acl_parse(rules, buf_bytes(text), &line) ?: 1;
}
