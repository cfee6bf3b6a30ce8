// SPDX-License-Identifier: GPL-2.0-or-later
#include "messages.h"

#include <stdio.h>
#include <stdlib.h>

#include <common/base/size.h>

#include "retention.h"

int desired_response_add(void *ctx, uint16_t type, struct bytes msg)
{
	struct desired_response *r = ctx;
	struct wire_desired_part part;
	uint8_t *data;

	if (type == WIRE_DESIRED_HEAD) {
		if (wire_desired_head_decode(msg, &r->head))
			return -EPROTO;
		snprintf(r->machine, sizeof(r->machine), "%.*s", (int)r->head.machine.len,
			 r->head.machine.data);
		r->head.machine = bytes_str(r->machine);
		return 0;
	}
	if (type != WIRE_DESIRED_PART)
		return 0;
	if (wire_desired_part_decode(msg, &part) || !part.data.len ||
	    r->len + part.data.len > HISTORY_ARCHIVE_MAX)
		return -EPROTO;
	data = realloc(r->data, size_add(r->len, part.data.len));
	if (!data)
		return -ENOMEM;
	memcpy(data + r->len, part.data.data, part.data.len);
	r->data = data;
	r->len += part.data.len;
	return 0;
}

int desired_update_encode_as(struct wire_desired_update m, const struct desired_change *changes,
			     uint32_t n, struct buf *out)
{
	struct wire_desired_change *v = calloc(n + 1, sizeof(*v));
	int err;

	if (!v)
		return -ENOMEM;
	for (uint32_t i = 0; i < n; i++)
		v[i] = (struct wire_desired_change){ .kind = bytes_str(changes[i].kind),
						     .name = bytes_str(changes[i].name),
						     .value = changes[i].value,
						     .has_value = !changes[i].remove,
						     .expected = changes[i].expected,
						     .has_expected = changes[i].conditional,
						     .touch = changes[i].touch };
	m.changes = (struct wire_desired_change_list){ .v = v, .n = n };
	err = wire_desired_update_encode(&m, out) ? -EMSGSIZE : 0;
	free(v);
	return err;
}

int desired_update_encode(uint32_t seq, const struct desired_change *changes, uint32_t n,
			  struct buf *out)
{
	return desired_update_encode_as((struct wire_desired_update){ .seq = seq }, changes, n,
					out);
}
