/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Encoding and decoding of single attributes. wire.c applies these functions to any table. For a
 * set that its specification lists as "unrolled", WIRE_UNROLLED() also applies them to that
 * constant table, which the compiler turns into straight-line code.
 */
#ifndef _XOS_WIRE_CODEC_H
#define _XOS_WIRE_CODEC_H

#include <common/base/be.h>
#include <common/wire/wire.h>

#define WIRE_ADDR_LEN 18

/* With a length that is known when it is compiled, an integer is a load and a store, and no call. */
#define WIRE_INLINE static inline __attribute__((always_inline))

bool wire_string_ok(struct bytes s);
[[nodiscard]] int wire_nested_decode(const struct wire_set *set, struct bytes in, void *out,
				     unsigned int depth);
[[nodiscard]] int wire_nested_encode(const struct wire_set *set, const void *in, struct buf *out,
				     unsigned int depth);
[[nodiscard]] int wire_list_encode(const struct wire_field *f, uint16_t attr, const void *in,
				   struct buf *out, unsigned int depth);

/** struct tlv - one attribute found in the input */
struct tlv {
	uint16_t attr;
	struct bytes value;
};

/* Take the attribute at *pos and move past it; the caller checked *pos < in.len. */
WIRE_INLINE int tlv_read(struct bytes in, size_t *pos, struct tlv *t)
{
	size_t left = in.len - *pos;
	uint32_t len;

	if (left < WIRE_TLV_LEN)
		return -EBADMSG;
	len = be32_load(in.data + *pos + 2);
	if (len > left - WIRE_TLV_LEN)
		return -EBADMSG;
	t->attr = be16_load(in.data + *pos);
	t->value = bytes_of(in.data + *pos + WIRE_TLV_LEN, len);
	*pos += WIRE_TLV_LEN + len;
	return 0;
}

WIRE_INLINE bool value_in_range(const struct wire_field *f, uint64_t v)
{
	return v >= f->min && v <= f->max;
}

WIRE_INLINE uint64_t int_load(const uint8_t *p, size_t len)
{
	switch (len) {
	case 1:
		return *p;
	case 2:
		return be16_load(p);
	case 4:
		return be32_load(p);
	default:
		return be64_load(p);
	}
}

WIRE_INLINE void int_store(uint8_t *p, size_t len, uint64_t v)
{
	switch (len) {
	case 1:
		*p = (uint8_t)v;
		break;
	case 2:
		be16_store(p, (uint16_t)v);
		break;
	case 4:
		be32_store(p, (uint32_t)v);
		break;
	default:
		be64_store(p, v);
	}
}

[[nodiscard]] WIRE_INLINE int int_decode(const struct wire_field *f, struct bytes in, void *out,
					 size_t len)
{
	uint64_t v;

	if (in.len != len)
		return -EBADMSG;
	v = int_load(in.data, len);
	if (!value_in_range(f, v))
		return -EBADMSG;
	if (!out)
		return 0;
	/* be.h asserts a little-endian host: the low bytes come first */
	memcpy(out, &v, len);
	return 0;
}

[[nodiscard]] WIRE_INLINE int addr_decode(struct bytes in, struct xos_addr *out)
{
	if (in.len != WIRE_ADDR_LEN)
		return -EBADMSG;
	if (out) {
		memcpy(out->ip, in.data, sizeof(out->ip));
		out->port = be16_load(in.data + sizeof(out->ip));
	}
	return 0;
}

[[nodiscard]] WIRE_INLINE int value_decode(const struct wire_field *f, struct bytes in, void *out,
					   unsigned int depth)
{
	switch (f->kind) {
	case WIRE_K_U8:
		return int_decode(f, in, out, 1);
	case WIRE_K_U16:
		return int_decode(f, in, out, 2);
	case WIRE_K_U32:
		return int_decode(f, in, out, 4);
	case WIRE_K_U64:
		return int_decode(f, in, out, 8);
	case WIRE_K_FLAG:
		if (in.len)
			return -EBADMSG;
		if (out)
			*(bool *)out = true;
		return 0;
	case WIRE_K_STRING:
		if (!wire_string_ok(in))
			return -EBADMSG;
		__attribute__((fallthrough));
	case WIRE_K_BYTES:
		if (!value_in_range(f, in.len))
			return -EBADMSG;
		if (out)
			*(struct bytes *)out = in;
		return 0;
	case WIRE_K_ADDR:
		return addr_decode(in, out);
	case WIRE_K_ID:
		if (in.len != XOS_ID_LEN)
			return -EBADMSG;
		if (out)
			memcpy(out, in.data, XOS_ID_LEN);
		return 0;
	case WIRE_K_NEST:
		return wire_nested_decode(f->set, in, out, depth + 1);
	default:
		return 0;
	}
}

/* One more element for the list at @out; @start is where its attribute begins. */
WIRE_INLINE void list_grow(void *out, const uint8_t *start, const struct tlv *t)
{
	const uint8_t *end = t->value.data + t->value.len;
	struct wire_list l;

	memcpy(&l, out, sizeof(l));
	if (!l.n)
		l.raw.data = start;
	l.raw.len = (size_t)(end - l.raw.data);
	l.attr = t->attr;
	l.n++;
	memcpy(out, &l, sizeof(l));
}

[[nodiscard]] WIRE_INLINE int list_decode(const struct wire_field *f, const uint8_t *start,
					  const struct tlv *t, void *out, unsigned int depth)
{
	/* Each element is checked here so that wire_list_next() cannot meet a bad one. */
	int err = value_decode(f, t->value, NULL, depth);

	if (!err && out)
		list_grow(out, start, t);
	return err;
}

WIRE_INLINE uint8_t *tlv_begin(struct buf *out, uint16_t attr, size_t len)
{
	uint8_t *p = out->data + out->len;

	if (WIRE_TLV_LEN + len > out->cap - out->len)
		return NULL;
	if (!p)
		__builtin_unreachable();
	out->len += WIRE_TLV_LEN + len;
	be16_store(p, attr);
	be32_store(p + 2, (uint32_t)len);
	return p + WIRE_TLV_LEN;
}

[[nodiscard]] WIRE_INLINE int int_encode(const struct wire_field *f, uint16_t attr, const void *in,
					 struct buf *out, size_t len)
{
	uint64_t v = 0;
	uint8_t *p;

	memcpy(&v, in, len);
	if (!value_in_range(f, v))
		return -EINVAL;
	p = tlv_begin(out, attr, len);
	if (!p)
		return -EMSGSIZE;
	int_store(p, len, v);
	return 0;
}

[[nodiscard]] WIRE_INLINE int bytes_encode(const struct wire_field *f, uint16_t attr,
					   struct bytes in, struct buf *out)
{
	uint8_t *p;

	if (in.len > f->max)
		return -EMSGSIZE;
	if (in.len < f->min || (f->kind == WIRE_K_STRING && !wire_string_ok(in)))
		return -EINVAL;
	p = tlv_begin(out, attr, in.len);
	if (!p)
		return -EMSGSIZE;
	if (in.len)
		memcpy(p, in.data, in.len);
	return 0;
}

[[nodiscard]] WIRE_INLINE int nest_encode(const struct wire_field *f, uint16_t attr, const void *in,
					  struct buf *out, unsigned int depth)
{
	uint8_t *p = tlv_begin(out, attr, 0);
	/* A copy, so that @out can stay in registers. */
	struct buf inner = *out;
	int err;

	if (!p)
		return -EMSGSIZE;
	err = wire_nested_encode(f->set, in, &inner, depth + 1);
	out->len = inner.len;
	if (!err)
		be32_store(p - 4, (uint32_t)(out->data + out->len - p));
	return err;
}

[[nodiscard]] WIRE_INLINE int value_encode(const struct wire_field *f, uint16_t attr,
					   const void *in, struct buf *out, unsigned int depth)
{
	const struct xos_addr *addr = in;
	uint8_t *p;

	switch (f->kind) {
	case WIRE_K_U8:
		return int_encode(f, attr, in, out, 1);
	case WIRE_K_U16:
		return int_encode(f, attr, in, out, 2);
	case WIRE_K_U32:
		return int_encode(f, attr, in, out, 4);
	case WIRE_K_U64:
		return int_encode(f, attr, in, out, 8);
	case WIRE_K_FLAG:
		return !*(const bool *)in || tlv_begin(out, attr, 0) ? 0 : -EMSGSIZE;
	case WIRE_K_BYTES:
	case WIRE_K_STRING:
		return bytes_encode(f, attr, *(const struct bytes *)in, out);
	case WIRE_K_ADDR:
		p = tlv_begin(out, attr, WIRE_ADDR_LEN);
		if (!p)
			return -EMSGSIZE;
		memcpy(p, addr->ip, sizeof(addr->ip));
		be16_store(p + sizeof(addr->ip), addr->port);
		return 0;
	case WIRE_K_ID:
		p = tlv_begin(out, attr, XOS_ID_LEN);
		if (!p)
			return -EMSGSIZE;
		memcpy(p, in, XOS_ID_LEN);
		return 0;
	case WIRE_K_NEST:
		return nest_encode(f, attr, in, out, depth);
	case WIRE_K_FIXED:
		p = tlv_begin(out, attr, 4);
		if (p)
			be32_store(p, (uint32_t)f->max);
		return p ? 0 : -EMSGSIZE;
	default:
		return 0;
	}
}

/* Encode attribute @attr of the struct at @in, if it is present. */
[[nodiscard]] WIRE_INLINE int field_encode(const struct wire_field *f, uint16_t attr,
					   const uint8_t *in, struct buf *out, unsigned int depth)
{
	struct buf inner = *out;
	uint32_t n;
	int err;

	if (!f->kind || (f->has != WIRE_HAS_NONE && !*(const bool *)(in + f->has)))
		return 0;
	if (!(f->flags & WIRE_F_LIST))
		return value_encode(f, attr, in + f->offset, out, depth);
	memcpy(&n, in + f->offset + offsetof(struct wire_list, n), sizeof(n));
	if (!n)
		return f->flags & WIRE_F_REQUIRED ? -EINVAL : 0;
	err = wire_list_encode(f, attr, in + f->offset, &inner, depth);
	out->len = inner.len;
	return err;
}

/* Return: the number of the attribute at @pos, or 0 if no whole header is left. */
WIRE_INLINE uint16_t attr_at(struct bytes in, size_t pos)
{
	return in.len - pos >= WIRE_TLV_LEN ? be16_load(in.data + pos) : 0;
}

/*
 * Decode attribute @attr if it is the next one. *@next is the number of the one at *@pos.
 * Return: false if it is malformed, or required and not the next one.
 */
[[nodiscard]] WIRE_INLINE bool field_decode(const struct wire_field *f, uint16_t attr,
					    struct bytes in, size_t *pos, uint16_t *next,
					    uint8_t *out, unsigned int depth)
{
	uint32_t n = 0;
	struct tlv t;

	if (!f->kind || *next != attr)
		return !(f->flags & WIRE_F_REQUIRED);
	do {
		const uint8_t *start = in.data + *pos;

		if (tlv_read(in, pos, &t))
			return false;
		if (f->flags & WIRE_F_LIST ?
			    n++ >= f->count_max ||
				    list_decode(f, start, &t, out + f->offset, depth) :
			    value_decode(f, t.value, out + f->offset, depth))
			return false;
		*next = attr_at(in, *pos);
	} while (f->flags & WIRE_F_LIST && *next == attr);
	if (f->has != WIRE_HAS_NONE)
		*(bool *)(out + f->has) = true;
	return true;
}

#define WIRE_FIELDS(name) (sizeof(name##_fields) / sizeof(name##_fields[0]))

/* Define struct wire_set's @encode and @decode_ordered for the table NAME_fields. */
#define WIRE_UNROLLED(name)                                                                       \
	static int name##_encode(const void *in, struct buf *out, unsigned int depth)             \
	{                                                                                         \
		struct buf b = *out;                                                              \
		_Pragma("GCC unroll 64") for (uint16_t i = 0; i < WIRE_FIELDS(name); i++)         \
		{                                                                                 \
			int err = field_encode(&name##_fields[i], i + 1, in, &b, depth);          \
			if (err)                                                                  \
				return err;                                                       \
		}                                                                                 \
		out->len = b.len;                                                                 \
		return 0;                                                                         \
	}                                                                                         \
	static bool name##_decode(struct bytes in, void *out, unsigned int depth)                 \
	{                                                                                         \
		struct wire_##name unused;                                                        \
		uint16_t next = attr_at(in, 0);                                                   \
		size_t pos = 0;                                                                   \
		out = memset(out ? out : &unused, 0, sizeof(unused));                             \
		_Pragma("GCC unroll 64") for (uint16_t i = 0; i < WIRE_FIELDS(name); i++)         \
		{                                                                                 \
			if (!field_decode(&name##_fields[i], i + 1, in, &pos, &next, out, depth)) \
				return false;                                                     \
		}                                                                                 \
		return pos == in.len;                                                             \
	}

#endif
