// SPDX-License-Identifier: GPL-2.0-or-later
/* Apart from place.c, because pure cores use it. */
#include <common/daemon/place.h>

#include <stdio.h>

const char *place_text(const char *machine, const struct xos_addr *addr, char *out)
{
	char text[XOS_ADDR_STR_MAX];

	xos_addr_format(addr, text);
	if (*machine)
		snprintf(out, PLACE_TEXT_MAX, "machine %.63s (%s)", machine, text);
	else
		snprintf(out, PLACE_TEXT_MAX, "the node at %s", text);
	for (char *c = out; *c; c++)
		*c = (unsigned char)*c < ' ' || *c == 0x7f ? '?' : *c;
	return out;
}
