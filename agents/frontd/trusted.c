// SPDX-License-Identifier: GPL-2.0-or-later
#include "trusted.h"

#include <common/daemon/conf/prefixes.h>

static bool address_parse(struct bytes text, struct xos_addr *out)
{
	char copy[XOS_ADDR_STR_MAX];

	if (!text.len || text.len >= sizeof(copy))
		return false;
	memcpy(copy, text.data, text.len);
	copy[text.len] = 0;
	return !xos_addr_parse(copy, 0, out);
}

void front_origin(const struct config_list *trusted, const struct head *request,
		  struct xos_addr *client)
{
	const struct xos_addr proxy = *client;
	struct bytes rest = { NULL, 0 };
	struct xos_addr hop;
	bool found = false;

	for (uint32_t i = 0; i < request->n; i++) {
		if (head_is(head_get(request, request->field[i].name), "x-forwarded-for"))
			rest = head_get(request, request->field[i].value);
		while (rest.len) {
			/* Nothing before an entry that is no address can be believed. */
			bool valid = address_parse(head_next_part(&rest, ','), &hop);

			if (!valid || !found || !conf_prefixes_contain(trusted, &hop))
				*client = valid ? hop : proxy;
			found = valid;
		}
	}
}
