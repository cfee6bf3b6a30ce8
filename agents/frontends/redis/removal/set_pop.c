// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * SPOP of many members. It adds a rule to the header: the members up to some field whose hash under a
 * random seed is at most a threshold are stale. The newest rule comes first:
 *
 *   seed (8) threshold (8) length of the field (2) field
 *
 * A member that is added later has the newest seed as its value, which exempts it from that rule and from
 * the older ones.
 */
#include <frontends/redis/removal/removal.h>

#include <common/base/siphash.h>

#define SEED_LEN  8
#define RULE_HEAD 18
/* The choice is among this many members at the start of the set, or as many as are wanted. */
#define POOL_MAX  1000000

static uint64_t field_hash(const uint8_t *rule, struct bytes stored_field)
{
	const uint64_t key[2] = { be64_load(rule) };

	return siphash(key, stored_field.data, stored_field.len);
}

struct bytes set_stamp(const struct redis_value *v)
{
	return v->str.len < RULE_HEAD ? NO_BYTES : bytes_of(v->str.data, SEED_LEN);
}

bool set_member_stale(const struct redis_value *v, struct bytes stored_field, struct bytes stamp)
{
	for (struct bytes rest = v->str; rest.len >= RULE_HEAD;) {
		struct bytes last = bytes_of(rest.data + RULE_HEAD, be16_load(rest.data + 16));

		if (last.len > rest.len - RULE_HEAD ||
		    bytes_eq(stamp, bytes_of(rest.data, SEED_LEN)))
			break;
		if (bytes_cmp(stored_field, last) <= 0 &&
		    field_hash(rest.data, stored_field) <= be64_load(rest.data + SEED_LEN))
			return true;
		rest = bytes_from(rest, RULE_HEAD + last.len);
	}
	return false;
}

struct draw {
	uint64_t hash;
	const struct entry *member;
};

static int draw_order(const void *a, const void *b)
{
	const struct draw *x = a, *y = b;

	return (x->hash > y->hash) - (x->hash < y->hash);
}

enum call_result set_pop_deferred(struct coll *k, uint64_t n, struct entries *out)
{
	struct dice dice = dice_new(k->c);
	uint8_t buf[NAME_SHORT_LEN], *rule, *end;
	struct bytes field = NO_BYTES;
	struct entries pool = { 0 };
	struct draw *draws;
	enum call_result res = coll_range(k, NO_BYTES, NO_BYTES, max_u64(n, POOL_MAX), &pool);

	if (res || pool.n < n)
		return res ?: call_damaged(k->c);
	rule = call_alloc(k->c, 1, RULE_HEAD + REDIS_FIELD_MAX + k->v.str.len);
	draws = call_alloc(k->c, pool.n, sizeof(*draws));
	if (!rule || !draws)
		return CALL_WAIT;
	be64_store(rule, dice_below(&dice, UINT64_MAX));
	for (size_t i = 0; i < pool.n; i++) {
		if (!work_spend(k->c->work, EFFORT_ENTRY + pool.at[i].key.len))
			return CALL_WAIT;
		field = name_stored(pool.at[i].key, REDIS_FIELD_MAX, buf);
		draws[i] = (struct draw){ field_hash(rule, field), &pool.at[i] };
	}
	call_sort(k->c, draws, pool.n, sizeof(*draws), draw_order);
	/* No threshold separates equal hashes. The next attempt has another seed. */
	if (n < pool.n && draws[n].hash == draws[n - 1].hash) {
		k->c->work->status = -ECANCELED;
		return CALL_WAIT;
	}
	for (size_t i = 0; i < n && !res; i++)
		res = entries_add(k->c, out, draws[i].member->key, NO_BYTES);
	be64_store(rule + SEED_LEN, draws[n - 1].hash);
	be16_store(rule + 16, (uint16_t)field.len);
	end = bytes_put(bytes_put(rule + RULE_HEAD, field), k->v.str);
	k->v.str = bytes_of(rule, (size_t)(end - rule));
	removal_note(k);
	return res ?: coll_shrink(k, n);
}
