// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/net/prefixes.h>

#include <ctype.h>
#include <stdlib.h>

#include <common/env/socket.h>

constexpr unsigned int MAPPED_BITS = 96;

/* IPv4 prefixes are IPv4-mapped. */
struct prefix {
	struct xos_addr addr;
	unsigned int bits;
};

/* Remove and return the next entry; empty at the end. */
static struct bytes next_entry(struct bytes *rest)
{
	size_t first = 0, end;

	while (first < rest->len && (rest->data[first] == ',' || isblank(rest->data[first])))
		first++;
	for (end = first; end < rest->len && rest->data[end] != ',' && !isblank(rest->data[end]);)
		end++;
	if (first == end)
		return bytes_str("");
	*rest = bytes_of(rest->data + end, rest->len - end);
	return bytes_of(rest->data - (end - first), end - first);
}

static bool prefix_parse(struct bytes entry, struct prefix *out)
{
	char text[XOS_ADDR_STR_MAX + sizeof("/128")] = "", *length = text, *end;
	unsigned long max, bits;

	if (entry.len >= sizeof(text))
		return false;
	memcpy(text, entry.data, entry.len);
	strsep(&length, "/");
	if (xos_addr_parse(text, 0, &out->addr) || out->addr.port)
		return false;
	bits = max = strchr(text, ':') ? 128 : 32;
	if (length) {
		bits = strtoul(length, &end, 10);
		if (*end || !isdigit((unsigned char)*length) || bits > max)
			return false;
	}
	out->bits = (unsigned int)(128 - max + bits);
	return true;
}

bool prefixes_valid(struct bytes list)
{
	struct prefix p;

	for (struct bytes entry; (entry = next_entry(&list)).len;) {
		if (!prefix_parse(entry, &p))
			return false;
	}
	return true;
}

static bool prefix_contains(const struct prefix *p, const struct xos_addr *addr)
{
	unsigned int whole = p->bits / 8, rest = p->bits % 8;

	/* "::/0" has the IPv4-mapped addresses too, but does not mean them. */
	if (socket_is_v4(addr) && p->bits < MAPPED_BITS)
		return false;
	return !memcmp(p->addr.ip, addr->ip, whole) &&
	       (!rest || !((p->addr.ip[whole] ^ addr->ip[whole]) >> (8 - rest)));
}

bool prefixes_contain(struct bytes list, const struct xos_addr *addr)
{
	struct prefix p;

	for (struct bytes entry; (entry = next_entry(&list)).len;) {
		if (prefix_parse(entry, &p) && prefix_contains(&p, addr))
			return true;
	}
	return false;
}
