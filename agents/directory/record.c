// SPDX-License-Identifier: GPL-2.0-or-later
#include <directory/record.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/base/digest.h>
#include <common/base/siphash.h>

/* What a hash is of; so that no two kinds of things share one by intent. */
enum { HASH_NODE, HASH_PART, HASH_KEY, HASH_RECORD, HASH_OWNER };

struct hash {
	struct sha1_ctx sha;
	uint8_t digest[SHA1_DIGEST_SIZE];
};

static void hash_init(struct hash *h, uint8_t what)
{
	sha1_init(&h->sha);
	sha1_update(&h->sha, 1, &what);
}

/* Each part with its length, so that it is clear where the next one begins. */
static void hash_add(struct hash *h, struct bytes part)
{
	uint8_t len[2];

	be16_store(len, (uint16_t)part.len);
	sha1_update(&h->sha, sizeof(len), len);
	if (part.len)
		sha1_update(&h->sha, part.len, part.data);
}

static void hash_end(struct hash *h)
{
	sha1_finish(&h->sha, h->digest, sizeof(h->digest));
}

static void hash_place(struct hash *h, struct trie_key *out)
{
	hash_end(h);
	dir_place_load(bytes_of(h->digest, WIRE_DIR_PLACE_LEN), out);
}

void dir_place_store(const struct trie_key *place, uint8_t out[WIRE_DIR_PLACE_LEN])
{
	be64_store(out, place->w[0]);
	be64_store(out + 8, place->w[1]);
}

void dir_place_load(struct bytes in, struct trie_key *place)
{
	xassert(in.len >= WIRE_DIR_PLACE_LEN);
	place->w[0] = be64_load(in.data);
	place->w[1] = be64_load(in.data + 8);
}

void dir_place_of(const struct xos_id *id, struct trie_key *out)
{
	struct hash h;

	hash_init(&h, HASH_NODE);
	hash_add(&h, bytes_of(id->b, sizeof(id->b)));
	hash_place(&h, out);
}

void dir_place(struct bytes space, uint8_t part, struct trie_key *out)
{
	struct hash h;

	hash_init(&h, HASH_PART);
	hash_add(&h, space);
	hash_add(&h, bytes_of(&part, 1));
	hash_place(&h, out);
}

uint32_t dir_key_hash(struct bytes key)
{
	struct hash h;

	hash_init(&h, HASH_KEY);
	hash_add(&h, key);
	hash_end(&h);
	return be32_load(h.digest);
}

uint64_t dir_record_id(const struct wire_dir_record *m)
{
	struct hash h;

	hash_init(&h, HASH_RECORD);
	hash_add(&h, m->space);
	hash_add(&h, m->key);
	hash_add(&h, bytes_of(m->provider.b, sizeof(m->provider.b)));
	hash_end(&h);
	return be64_load(h.digest);
}

uint64_t dir_space_hash(struct bytes space)
{
	static const uint64_t key[2];

	return siphash(key, space.data, space.len);
}

struct xos_id dir_owner_id(struct bytes user)
{
	struct xos_id id;
	struct hash h;

	hash_init(&h, HASH_OWNER);
	hash_add(&h, user);
	hash_end(&h);
	memcpy(id.b, h.digest, sizeof(id.b));
	return id;
}

/* Would the value read back the same without its spelling? */
static bool is_canonical(struct attr a)
{
	struct bytes spelling = a.text;
	char text[32];

	a.text.len = 0;
	return (a.type == ATTR_INT || a.type == ATTR_BOOL) &&
	       bytes_eq(spelling, bytes_of(text, attr_format(&a, text, sizeof(text))));
}

static int encode(struct wire_dir_record *m, const struct attr_set *set, bool compact,
		  struct buf *out)
{
	struct wire_dir_attr v[ATTR_SET_MAX];
	size_t start = out->len;
	struct attr a;
	int err;

	for (uint32_t i = 0; i < set->n; i++) {
		attr_set_at(set, i, &a);
		if (compact && is_canonical(a))
			a.text.len = 0;
		v[i] = (struct wire_dir_attr){ .name = a.name,
					       .type = (uint8_t)a.type,
					       .unit = (uint8_t)a.unit,
					       .has_unit = a.unit != ATTR_COUNT,
					       .num = (uint64_t)a.num,
					       .has_num = a.num != 0,
					       .text = a.text,
					       .has_text = a.text.len != 0 };
	}
	m->attrs = (struct wire_dir_attr_list){ .v = v, .n = set->n };
	err = wire_dir_record_encode(m, out);
	m->attrs = (struct wire_dir_attr_list){ .n = 0 };
	if (!err && out->len - start <= DIR_RECORD_MAX)
		return 0;
	out->len = start;
	return -EMSGSIZE;
}

int dir_record_encode(struct wire_dir_record *m, const struct attr_set *set, struct buf *out)
{
	return encode(m, set, false, out) ? encode(m, set, true, out) : 0;
}

void dir_record_attrs(const struct wire_dir_record *m, struct attr_set *set)
{
	struct wire_dir_attr in;
	size_t pos = 0;

	attr_set_init(set);
	while (wire_dir_attr_list_next(&m->attrs, &pos, &in)) {
		struct attr a = { .name = in.name,
				  .type = (enum attr_type)in.type,
				  .unit = (enum attr_unit)in.unit,
				  .num = (int64_t)in.num,
				  .text = in.text };

		/* What does not fit is counted in the set. */
		(void)attr_set_put(set, &a);
	}
}

int dir_attr_parse(struct bytes name, struct bytes text, struct attr *out)
{
	int err = attr_parse(name, text, out);
	struct number n;

	/* Who says that it is a text has a text. */
	if (err || out->type != ATTR_STRING || out->text.data != text.data ||
	    number_parse(text, &n) || n.unit != ATTR_COUNT)
		return err;
	if (__builtin_mul_overflow(n.value, 1000, &n.value))
		return 0;
	*out = (struct attr){ .name = name,
			      .type = ATTR_INT,
			      .unit = ATTR_MILLI,
			      .num = n.value + n.milli,
			      .text = text };
	return 0;
}
