// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/wire/wire.h>

#include <errno.h>

#include <common/base/assert.h>
#include <common/base/crc32c.h>
#include <common/wire/codec.h>
#include <common/wire/generated/control.h>
#include <common/wire/generated/desired.h>

const struct wire_field wire_elem_u8 = { .kind = WIRE_K_U8, .max = UINT8_MAX };
const struct wire_field wire_elem_u16 = { .kind = WIRE_K_U16, .max = UINT16_MAX };
const struct wire_field wire_elem_u32 = { .kind = WIRE_K_U32, .max = UINT32_MAX };
const struct wire_field wire_elem_u64 = { .kind = WIRE_K_U64, .max = UINT64_MAX };
const struct wire_field wire_elem_addr = { .kind = WIRE_K_ADDR };
const struct wire_field wire_elem_id = { .kind = WIRE_K_ID };
const struct wire_field wire_elem_bytes = { .kind = WIRE_K_BYTES, .max = WIRE_CTL_MESSAGE_MAX };

/* Length of the UTF-8 sequence at @p, shortest form and no surrogates, or 0 (RFC 3629 section 4). */
static size_t utf8_seq(const uint8_t *p, size_t left)
{
	static const struct {
		uint8_t first, last, second_min, second_max, len;
	} rows[] = {
		{ 0x01, 0x7f, 0x00, 0xff, 1 }, { 0xc2, 0xdf, 0x80, 0xbf, 2 },
		{ 0xe0, 0xe0, 0xa0, 0xbf, 3 }, { 0xe1, 0xec, 0x80, 0xbf, 3 },
		{ 0xed, 0xed, 0x80, 0x9f, 3 }, { 0xee, 0xef, 0x80, 0xbf, 3 },
		{ 0xf0, 0xf0, 0x90, 0xbf, 4 }, { 0xf1, 0xf3, 0x80, 0xbf, 4 },
		{ 0xf4, 0xf4, 0x80, 0x8f, 4 },
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		if (*p < rows[i].first || *p > rows[i].last)
			continue;
		if (rows[i].len > left)
			return 0;
		if (rows[i].len > 1 && (p[1] < rows[i].second_min || p[1] > rows[i].second_max))
			return 0;
		for (size_t k = 2; k < rows[i].len; k++)
			if ((p[k] & 0xc0) != 0x80)
				return 0;
		return rows[i].len;
	}
	return 0;
}

bool wire_string_ok(struct bytes s)
{
	size_t pos = 0, len;

	while (pos < s.len) {
		len = utf8_seq(s.data + pos, s.len - pos);
		if (!len)
			return false;
		pos += len;
	}
	return true;
}

/* Bytes of an integer kind, 0 for the others. */
static size_t int_len(uint8_t kind)
{
	return kind >= WIRE_K_U8 && kind <= WIRE_K_U64 ? (size_t)1 << (kind - WIRE_K_U8) : 0;
}

static __attribute__((noinline)) int set_decode(const struct wire_set *set, struct bytes in,
						void *out, unsigned int depth)
{
	uint32_t count[WIRE_LIST_MAX] = { 0 };
	uint64_t seen = 0;
	size_t pos = 0;

	if (out)
		memset(out, 0, set->size);
	while (pos < in.len) {
		const uint8_t *start = in.data + pos;
		const struct wire_field *f;
		uint8_t *member;
		struct tlv t;
		uint32_t i;
		int err;

		if (tlv_read(in, &pos, &t))
			return -EBADMSG;
		/* Number 0, which nothing has, becomes the greatest one. */
		i = t.attr - 1u;
		if (i >= set->n)
			continue;
		f = &set->fields[i];
		if (!f->kind)
			continue;
		member = out ? (uint8_t *)out + f->offset : NULL;
		if (f->flags & WIRE_F_LIST) {
			if (count[f->list]++ >= f->count_max)
				return -EBADMSG;
			err = list_decode(f, start, &t, member, depth);
		} else {
			if (seen >> i & 1)
				return -EBADMSG;
			err = value_decode(f, t.value, member, depth);
			if (out && f->has != WIRE_HAS_NONE)
				*(bool *)((uint8_t *)out + f->has) = true;
		}
		if (err)
			return err;
		seen |= 1ULL << i;
	}
	return (seen & set->required) == set->required ? 0 : -EPROTO;
}

int wire_nested_decode(const struct wire_set *set, struct bytes in, void *out, unsigned int depth)
{
	if (depth > WIRE_DEPTH_MAX)
		return -EBADMSG;
	if (set->decode_ordered && set->decode_ordered(in, out, depth))
		return 0;
	return set_decode(set, in, out, depth);
}

/* Size of an element in memory. */
static size_t elem_size(const struct wire_field *f)
{
	switch (f->kind) {
	case WIRE_K_BYTES:
	case WIRE_K_STRING:
		return sizeof(struct bytes);
	case WIRE_K_ADDR:
		return sizeof(struct xos_addr);
	case WIRE_K_ID:
		return sizeof(struct xos_id);
	case WIRE_K_NEST:
		return f->set->size;
	default:
		return int_len(f->kind);
	}
}

/* Elements of a decoded list are copied as they came, what is unknown in them included. */
static int list_copy(const struct wire_list *l, uint16_t attr, struct buf *out)
{
	uint32_t n = 0;
	size_t pos = 0;
	struct tlv t;
	uint8_t *p;

	while (pos < l->raw.len) {
		if (tlv_read(l->raw, &pos, &t))
			return -EINVAL;
		if (t.attr != l->attr)
			continue;
		p = tlv_begin(out, attr, t.value.len);
		if (!p)
			return -EMSGSIZE;
		if (t.value.len)
			memcpy(p, t.value.data, t.value.len);
		n++;
	}
	return n == l->n ? 0 : -EINVAL;
}

int wire_list_encode(const struct wire_field *f, uint16_t attr, const void *in, struct buf *out,
		     unsigned int depth)
{
	struct wire_list l;
	int err = 0;

	memcpy(&l, in, sizeof(l));
	if (l.n > f->count_max)
		return -EMSGSIZE;
	if (!l.v)
		return list_copy(&l, attr, out);
	/* The usual list of a stored record needs neither the loop nor the dispatch on the kind. */
	if (l.n == 1 && f->kind == WIRE_K_NEST)
		return nest_encode(f, attr, l.v, out, depth);
	for (size_t i = 0, size = elem_size(f); i < l.n && !err; i++)
		err = value_encode(f, attr, (const uint8_t *)l.v + i * size, out, depth);
	return err;
}

int wire_nested_encode(const struct wire_set *set, const void *in, struct buf *out,
		       unsigned int depth)
{
	int err = 0;

	xassert(depth <= WIRE_DEPTH_MAX);
	if (set->encode)
		return set->encode(in, out, depth);
	for (uint16_t i = 0; i < set->n && !err; i++)
		err = field_encode(&set->fields[i], i + 1, in, out, depth);
	return err;
}

int wire_set_encode(const struct wire_set *set, const void *in, struct buf *out)
{
	size_t start = out->len;
	int err = wire_nested_encode(set, in, out, 0);

	if (err)
		out->len = start;
	return err;
}

int wire_set_decode(const struct wire_set *set, struct bytes in, void *out)
{
	return wire_nested_decode(set, in, out, 0);
}

/* The checksum covers the message with its own field as zero. */
static uint32_t msg_crc(const uint8_t *msg, size_t len)
{
	uint8_t header[WIRE_HEADER_LEN];

	memcpy(header, msg, sizeof(header));
	memset(header + WIRE_OFF_CRC, 0, sizeof(uint32_t));
	return crc32c(crc32c(0, header, sizeof(header)), msg + sizeof(header),
		      len - sizeof(header));
}

static size_t len_max(uint16_t type)
{
	bool fragments = type >> 8 == WIRE_CTL_FRAGMENT >> 8 || type == WIRE_SCTL_GROUP_MESSAGE ||
			 type == WIRE_DESIRED_UPDATE || type >> 8 == WIRE_OPERATION_SUBMIT >> 8;

	return fragments ? WIRE_CTL_MESSAGE_MAX : WIRE_MSG_LEN_MAX;
}

void wire_header_encode(uint16_t type, uint8_t flags, uint8_t *msg, size_t len)
{
	memset(msg, 0, WIRE_HEADER_LEN);
	be16_store(msg + WIRE_OFF_MAGIC, WIRE_MAGIC);
	msg[WIRE_OFF_VERSION] = WIRE_VERSION;
	msg[WIRE_OFF_FLAGS] = flags;
	be16_store(msg + WIRE_OFF_TYPE, type);
	be32_store(msg + WIRE_OFF_LEN, (uint32_t)len);
	/* Its own field is still zero, as it has to be. */
	be32_store(msg + WIRE_OFF_CRC, crc32c(0, msg, len));
}

int wire_encode(const struct wire_msg *msg, const void *in, struct buf *out)
{
	size_t start = out->len, len;
	uint8_t *p;
	int err;

	p = buf_reserve(out, WIRE_HEADER_LEN);
	if (!p)
		return -EMSGSIZE;
	err = wire_nested_encode(msg->set, in, out, 0);
	len = out->len - start;
	if (!err && len > len_max(msg->type))
		err = -EMSGSIZE;
	if (err) {
		out->len = start;
		return err;
	}
	wire_header_encode(msg->type, 0, p, len);
	return 0;
}

int wire_local_frame_len(struct bytes in, size_t *len)
{
	uint32_t n;

	if (in.len < WIRE_HEADER_LEN)
		return -EAGAIN;
	n = be32_load(in.data + WIRE_OFF_LEN);
	if (be16_load(in.data + WIRE_OFF_MAGIC) != WIRE_MAGIC || !in.data[WIRE_OFF_VERSION] ||
	    n < WIRE_HEADER_LEN || n > len_max(be16_load(in.data + WIRE_OFF_TYPE)))
		return -EBADMSG;
	*len = n;
	return 0;
}

int wire_frame_len(struct bytes in, size_t *len)
{
	if (in.len >= WIRE_HEADER_LEN && be32_load(in.data + WIRE_OFF_LEN) > WIRE_MSG_LEN_MAX)
		return -EBADMSG;
	return wire_local_frame_len(in, len);
}

int wire_header_decode(struct bytes in, struct wire_header *h)
{
	size_t len;

	if (wire_local_frame_len(in, &len) || len != in.len)
		return -EBADMSG;
	if (be32_load(in.data + WIRE_OFF_CRC) != msg_crc(in.data, len))
		return -EBADMSG;
	h->type = be16_load(in.data + WIRE_OFF_TYPE);
	h->version = in.data[WIRE_OFF_VERSION];
	h->flags = in.data[WIRE_OFF_FLAGS];
	h->body = bytes_of(in.data + WIRE_HEADER_LEN, len - WIRE_HEADER_LEN);
	return 0;
}

uint32_t wire_seq(struct bytes body)
{
	struct tlv t = { .attr = 0 };
	size_t pos = 0;

	while (pos < body.len && t.attr != 1) {
		if (tlv_read(body, &pos, &t))
			return 0;
	}
	return t.attr == 1 && t.value.len == 4 ? be32_load(t.value.data) : 0;
}

int wire_body_decode(const struct wire_msg *msg, const struct wire_header *h, void *out)
{
	if (h->type != msg->type)
		return -EBADMSG;
	return wire_nested_decode(msg->set, h->body, out, 0);
}

int wire_decode(const struct wire_msg *msg, struct bytes in, void *out)
{
	struct wire_header h;

	if (wire_header_decode(in, &h))
		return -EBADMSG;
	return wire_body_decode(msg, &h, out);
}

const char *wire_type_name(uint16_t type)
{
	const struct wire_msg *msg = wire_msg_find(type);

	return msg ? msg->name : "unknown";
}

bool wire_list_next(const void *list, size_t *pos, const struct wire_field *elem, void *out)
{
	struct wire_list l;
	struct tlv t;

	memcpy(&l, list, sizeof(l));
	if (l.v) {
		size_t size = elem_size(elem);

		if (*pos >= l.n)
			return false;
		memcpy(out, (const uint8_t *)l.v + *pos * size, size);
		++*pos;
		return true;
	}
	while (*pos < l.raw.len) {
		if (tlv_read(l.raw, pos, &t))
			return false;
		if (t.attr == l.attr)
			return !value_decode(elem, t.value, out, 1);
	}
	return false;
}
