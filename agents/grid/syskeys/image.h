/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Reading the result of syskeys_image(), also without a node. */
#ifndef _XOS_SYSKEYS_IMAGE_H
#define _XOS_SYSKEYS_IMAGE_H

#include <common/base/be.h>
#include <common/wire/generated/syskeys.h>

/* In the data directory of xosd. */
#define SYSKEYS_FILE "system-keys"

/* Take the first part off @image. Return: false at the end, and at a part whose checksum is wrong. */
static inline bool syskeys_image_next(struct bytes *image, struct wire_syskeys_part *part)
{
	const size_t head = sizeof(uint32_t);
	size_t len;

	if (image->len < head)
		return false;
	len = be32_load(image->data);
	if (len > image->len - head ||
	    wire_syskeys_part_decode(bytes_of(image->data + head, len), part))
		return false;
	*image = bytes_of(image->data + head + len, image->len - head - len);
	return true;
}

#endif
