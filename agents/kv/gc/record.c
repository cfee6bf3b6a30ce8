// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Summaries of stored records. Every read and write of a record passes through here, so the few
 * attributes that matter are picked out directly; the full decoder costs several times as much.
 * tests/gc_record_test.c compares the two.
 */
#include <kv/gc/gc_priv.h>

#include <common/base/be.h>
#include <common/base/crc32c.h>
#include <common/base/minmax.h>
#include <kv/api/chunk.h>
#include <kv/base/votes.h>
#include <kv/api/receipt.h>

/* Delay between the replicas of a key in reporting that it has expired. */
#define EXPIRY_STAGGER_US (5 * 1000000ULL)

/* Only the node that has forwarded a job reads its receipt, so that need not last as long as an outcome. */
constexpr uint64_t RECEIPT_KEPT_NS = 600 * ENV_SEC;

/* Attribute numbers of dht-stored and dht-vote, which never change. */
enum {
	S_COUNTER = 1,
	S_WRITER,
	S_TOMBSTONE,
	S_VALUE,
	S_FLOOR,
	S_LOST,
	S_VOTES,
	S_ABORTED,
	S_GIVEN_UP
};
enum { V_STATE = 3, V_PROPOSER = 6, V_WRITE = 10, V_TOMBSTONE, V_VALUE };

/* The header of an attribute with a 64-bit number, and the length of two such attributes. */
#define NUMBER_HEAD(attr) ((uint64_t)(attr) << 32 | 8)
#define VERSION_LEN	  28
/* A vote begins with six attributes of fixed lengths: where these two start, and where they end. */
#define STATE_AT	  28
#define PROPOSER_AT	  63
#define FIXED_LEN	  77

/* Return: the number of the next attribute; 0 at the end, or if it is malformed. */
static inline __attribute__((always_inline)) uint16_t attr_next(struct bytes *in,
								struct bytes *value)
{
	const uint8_t *at = in->data;

	if (in->len < 6 || be32_load(at + 2) > in->len - 6 || !be16_load(at))
		return 0;
	*value = bytes_of(at + 6, be32_load(at + 2));
	*in = bytes_of(value->data + value->len, in->len - 6 - value->len);
	return be16_load(at);
}

/* @changes: gets bit 0 if the vote may still delete the key, bit 1 if it may set it. */
static inline __attribute__((always_inline)) void vote_parse(struct bytes in, struct gc_record *r,
							     uint32_t *changes)
{
	bool holds = false, write = false, tombstone = false;
	struct bytes v;
	uint16_t attr;

	if (in.len >= FIXED_LEN && be16_load(in.data + STATE_AT) == V_STATE &&
	    be16_load(in.data + PROPOSER_AT) == V_PROPOSER) {
		holds = dht_vote_holds(in.data[STATE_AT + 6]);
		in = bytes_of(in.data + FIXED_LEN, in.len - FIXED_LEN);
	}
	while ((attr = attr_next(&in, &v))) {
		if (attr < V_WRITE) {
			if (attr == V_STATE)
				holds = v.len && dht_vote_holds(v.data[0]);
		} else if (attr == V_WRITE) {
			write = true;
		} else if (attr == V_TOMBSTONE) {
			tombstone = true;
		} else if (attr == V_VALUE && v.len >= r->size) {
			r->size = (uint32_t)v.len + 1;
		}
	}
	r->votes = true;
	if (holds && write)
		*changes |= tombstone ? 1 : 2;
}

static uint64_t counter_note(struct gc_record *r, struct bytes v)
{
	uint64_t counter = v.len >= 8 ? be64_load(v.data) : 0;

	if (counter > r->latest)
		r->latest = counter;
	return counter;
}

static inline __attribute__((always_inline)) bool record_parse(struct bytes in, struct gc_record *r)
{
	uint64_t given_up = 0;
	bool tombstone = false;
	uint32_t changes = 0;
	struct bytes v;
	uint16_t attr;

	*r = (struct gc_record){ 0 };
	/* The usual start: both parts of the version. */
	if (in.len >= VERSION_LEN && be64_load(in.data) >> 16 == NUMBER_HEAD(S_COUNTER) &&
	    be64_load(in.data + 14) >> 16 == NUMBER_HEAD(S_WRITER)) {
		r->latest = r->version.counter = be64_load(in.data + 6);
		r->version.writer = be64_load(in.data + 20);
		in = bytes_of(in.data + VERSION_LEN, in.len - VERSION_LEN);
	}
	while ((attr = attr_next(&in, &v))) {
		switch (attr) {
		case S_COUNTER:
			r->version.counter = counter_note(r, v);
			break;
		case S_WRITER:
			r->version.writer = v.len == 8 ? be64_load(v.data) : 0;
			break;
		case S_TOMBSTONE:
			tombstone = true;
			break;
		case S_VALUE:
			r->value = v;
			break;
		case S_FLOOR:
		case S_LOST:
			counter_note(r, v);
			break;
		case S_VOTES:
			vote_parse(v, r, &changes);
			break;
		case S_ABORTED:
			for (size_t at = 0; at < v.len; at += 16)
				counter_note(r, bytes_of(v.data + at, v.len - at));
			break;
		case S_GIVEN_UP:
			given_up = counter_note(r, v);
			break;
		default:
			break;
		}
	}
	r->live = r->version.counter && !tombstone;
	r->doubt = changes & (r->live ? 1 : 2);
	r->given_up = given_up > r->version.counter;
	if (r->live && r->value.len >= r->size)
		r->size = (uint32_t)r->value.len + 1;
	return !in.len;
}

/* Return: false if the record is malformed. */
bool gc_record_parse(struct bytes in, struct gc_record *r)
{
	return record_parse(in, r);
}

static uint64_t later(uint64_t us, uint64_t by_us)
{
	return us < ZONE_NEVER - by_us ? us + by_us : ZONE_NEVER;
}

static uint64_t expiry_due(const struct gc *gc, struct bytes stored, const struct gc_record *r)
{
	struct bytes key = gc_item_key(stored);
	struct bytes value = dht_head_len(r->value) ? dht_head_brief(r->value) : r->value;
	uint64_t us = gc->expiry ? gc->expiry(key, value, r->version.counter) : 0;
	uint32_t replicas;

	if (!us)
		return ZONE_NEVER;
	/* The zone map is loaded before the ring. A sweep corrects a time that is too early. */
	replicas = gc->home.ring ? ring_replicas(gc->home.ring) : 0;
	if (!replicas)
		return us;
	return later(us, (crc32c(0, key.data, key.len) % replicas + stored.data[1]) % replicas *
				 EXPIRY_STAGGER_US);
}

static void expiry_classify(const struct gc *gc, struct bytes stored, const struct gc_record *r,
			    struct zone_facts *out)
{
	out->due_us[ZONE_EXPIRE] = expiry_due(gc, stored, r);
	/* The kinds of a record must not change with gc_expiry_set(). */
	if (out->due_us[ZONE_EXPIRE] != ZONE_NEVER && gc->cfg.expiry)
		out->kinds |= 1U << ZONE_EXPIRING;
}

/* A key of a client, or an element of a Redis collection. Chunks count with their head. */
static bool is_data(struct bytes key)
{
	if (key.len > 1 && key.data[0] == 0xff)
		return key.data[1] == 'e';
	return !dht_key_reserved(key);
}

static void item_classify(struct bytes key, const struct gc_record *r, struct zone_facts *out)
{
	out->kinds |= (uint32_t)r->live << ZONE_LIVE | (uint32_t)r->doubt << ZONE_DOUBT;
	/* Deleting a collection creates such a marker, which a full disk must accept. */
	out->size = key.len > 3 && key.data[2] == 0xff && key.data[3] == 'g' ? 0 : r->size;
	/* Likewise, deleting many keys at once writes an anchor. */
	if (bytes_has_prefix(gc_item_key(key), bytes_of(DHT_ANCHOR, sizeof(DHT_ANCHOR) - 1)))
		out->size = 0;
	/* Its client may have the result before this owner has the decision, so a vote counts. */
	if (!is_data(gc_item_key(key)))
		out->essential = gc_key_essential(gc_item_key(key));
	else if (r->live != r->doubt)
		out->data = dht_head_len(r->value) ? 1 + dht_head_len(r->value) : r->size;
}

static bool is_id_record(struct bytes key)
{
	return dht_key_outcome(key) ||
	       bytes_has_prefix(key, bytes_of(TXN_ID_USAGE, sizeof(TXN_ID_USAGE) - 1));
}

/* The owner in class 0 acts first. The others find work only if it has missed a record. */
void gc_classify(void *ctx, struct bytes key, struct bytes record, struct zone_facts *out)
{
	const struct gc *gc = ctx;
	bool receipt = dht_key_receipt(gc_item_key(key));
	uint64_t kept_ns = receipt ? min_u64(gc->cfg.ids_ns, RECEIPT_KEPT_NS) : gc->cfg.ids_ns;
	uint64_t class = key.data[1];
	struct gc_record r;

	/* Whoever reads a damaged record must notice it. */
	if (!record_parse(record, &r)) {
		out->kinds |= 1U << ZONE_VISIBLE | 1U << ZONE_VOTES;
		return;
	}
	out->kinds |= (uint32_t)(r.live || r.votes || r.given_up) << ZONE_VISIBLE |
		      (uint32_t)r.votes << ZONE_VOTES;
	/* A receipt does not count as a key, and a full disk accepts it. */
	if (!receipt)
		item_classify(key, &r, out);
	if (r.votes)
		return;
	if (!r.live)
		out->due_us[ZONE_COLLECT] =
			later(r.latest, (class + 1) * (gc->cfg.grace_ns / 1000));
	else if (receipt || is_id_record(gc_item_key(key)))
		out->due_us[ZONE_FORGET] = later(
			r.version.counter, kept_ns / 1000 + class * (gc->cfg.grace_ns / 1000));
	else
		expiry_classify(gc, key, &r, out);
}
