// SPDX-License-Identifier: GPL-2.0-or-later
#include "trusted.h"

#include <stdlib.h>

static bool address_parse(struct bytes text, struct xos_addr *out)
{
	char copy[XOS_ADDR_STR_MAX];

	if (!text.len || text.len >= sizeof(copy))
		return false;
	memcpy(copy, text.data, text.len);
	copy[text.len] = 0;
	return !xos_addr_parse(copy, 0, out);
}

static bool prefix_parse(const char *text, struct front_prefix *out)
{
	const char *slash = strchrnul(text, '/');
	unsigned long max = strchr(text, ':') ? 128 : 32, bits = max;
	char *end;

	if (!address_parse(bytes_of(text, (size_t)(slash - text)), &out->addr) || out->addr.port)
		return false;
	if (*slash) {
		bits = strtoul(slash + 1, &end, 10);
		if (*end || end == slash + 1 || bits > max)
			return false;
	}
	out->bits = (unsigned int)(128 - max + bits);
	return true;
}

bool front_trusted_add(struct front_trusted *t, const char *list)
{
	char copy[CONFIG_TEXT_MAX], *rest = copy, *word;

	snprintf(copy, sizeof(copy), "%s", list);
	while ((word = strsep(&rest, ", \t"))) {
		if (*word && (t->n == FRONT_TRUSTED_MAX || !prefix_parse(word, &t->prefix[t->n])))
			return false;
		t->n += *word != 0;
	}
	return true;
}

bool front_trusts(const struct front_trusted *t, const struct xos_addr *addr)
{
	for (uint32_t i = 0; i < t->n; i++) {
		const uint8_t *ip = t->prefix[i].addr.ip;
		unsigned int whole = t->prefix[i].bits / 8, rest = t->prefix[i].bits % 8;

		if (!memcmp(ip, addr->ip, whole) &&
		    (!rest || !((ip[whole] ^ addr->ip[whole]) >> (8 - rest))))
			return true;
	}
	return false;
}

void front_origin(const struct front_trusted *t, const struct head *request,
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

			if (!valid || !found || !front_trusts(t, &hop))
				*client = valid ? hop : proxy;
			found = valid;
		}
	}
}
