// SPDX-License-Identifier: GPL-2.0-or-later
#include "format1.h"

#include <errno.h>

#include "backup/keys.h"

int format1_read_header(struct backup_file *f, struct backup_header *h)
{
	struct bytes msg;
	uint16_t type;

	h->version = 1;
	if (fseek(f->f, 0, SEEK_SET))
		return -errno;
	msg = backup_next(f, &type);
	if (!format_decode_range(msg, &h->range))
		return -EBADMSG;
	/* The only version number in the file is that of its messages. */
	if (msg.data[WIRE_OFF_VERSION] != 1)
		return -EPROTONOSUPPORT;
	if (!range_is_all(&h->range))
		h->omits = "a prefix backup of format 1 has no elements";
	return 0;
}
