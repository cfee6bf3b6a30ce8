/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The mocks of test_grid.h that have no state. */
#ifndef _XOS_REDIS_TEST_STUBS_H
#define _XOS_REDIS_TEST_STUBS_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <cmocka.h>

#include <frontends/redis/redis_priv.h>
#include <kv/gc/gc.h>
#include <kv/api/check.h>
#include <kv/api/snapshot.h>
#include <kv/api/watch.h>
#include <kv/runner/forward/forward.h>
#include <pubsub/staged.h>
#include <kv/api/fallback.h>

/* Each engine starts with an empty table. */
struct contention *txns_contention(struct txns *txns)
{
	static struct contention contention;

	return memset(&contention, 0, sizeof(contention));
}

uint64_t txns_distance_ns(const struct txns *t)
{
	return 0;
}

/* There is no other node to forward to. */
struct forwarder *txns_forwarder(struct txns *txns)
{
	return NULL;
}

void forward_register(struct forwarder *f, enum forward_kind kind, forward_serve_fn serve,
		      void *ctx)
{
}

void forward_contended(struct forwarder *f, enum forward_kind kind, struct bytes key)
{
}

bool forward_active(struct forwarder *f)
{
	return false;
}

bool dht_key_lost(struct dht *dht, struct bytes key)
{
	return false;
}

bool dht_outage_recent(const struct dht *dht)
{
	return false;
}

bool dht_fallback_valid(struct dht *dht, struct bytes key, const struct dht_version *version)
{
	return false;
}

void dht_fallback_changed(struct dht *dht, struct bytes key)
{
}

/* The rest of the forwarder only satisfies the linker. */
#define NEVER_CALLED(declaration) \
	declaration               \
	{                         \
		abort();          \
	}

NEVER_CALLED(bool forward_routed(struct forwarder *f, enum forward_kind kind, struct bytes key))
NEVER_CALLED(uint64_t forward_epoch(struct forwarder *f, enum forward_kind kind, struct bytes key))
NEVER_CALLED(bool forward_list_decode(struct bytes list, size_t *at, const struct wire_set *set,
				      void *element))
NEVER_CALLED(bool forward_wanted(struct forwarder *f, enum forward_kind kind, struct bytes key))
NEVER_CALLED(uint64_t forward_linger_ns(struct forwarder *f, enum forward_kind kind,
					struct bytes key))
NEVER_CALLED(struct forward_call *forward_send(struct forwarder *f, enum forward_kind kind,
					       struct bytes key, struct bytes operations,
					       struct txn_retry *retry, uint64_t end_ns,
					       forward_result_fn done))
NEVER_CALLED(void forward_abandon(struct forward_call *call))
NEVER_CALLED(void forward_respond(struct forwarder *f, struct forward_job *job,
				  struct bytes results, struct dht_version version))
NEVER_CALLED(bool forward_list_add(struct buf *list, struct bytes element))
NEVER_CALLED(bool forward_list_encode(struct buf *list, const struct wire_set *set,
				      const void *element))
NEVER_CALLED(int txn_list_next(struct bytes list, size_t *pos, struct bytes *elem))

uint64_t dht_check_start(struct dht *dht, struct dht_check *check, const struct dht_check_key *keys,
			 uint32_t n)
{
	return 0;
}

void dht_check_stop(struct dht_check *check)
{
}

uint32_t dht_grouped(const struct dht *dht)
{
	return 0;
}

void dht_changes_open(struct dht *dht, struct dht_changes *changes)
{
}

void dht_changes_close(struct dht_changes *changes)
{
}

void dht_watch_set(struct dht *dht, dht_changed_fn changed, void *ctx)
{
}

void dht_watch(struct dht *dht, struct bytes key, const struct dht_version *version, bool absent)
{
}

bool dht_guard_lost(struct dht *dht, struct dht_guard **guard, const struct dht_loser *loser)
{
	return false;
}

void dht_guard_key(struct dht_guard_list *list, struct bytes key)
{
}

void dht_guard_range(struct dht_guard_list *list, struct bytes from, struct bytes to)
{
}

void dht_guard_end(struct dht_guard **guard)
{
}

void dht_prefix_pin(struct dht *dht, uint64_t number, struct bytes prefix, uint64_t at)
{
	fail();
}

int dht_snapshot_start(struct dht *dht, struct dht_snapshot *s)
{
	return -ENOBUFS;
}

void dht_snapshot_stop(struct dht_snapshot *s)
{
	fail();
}

uint64_t gc_recent_us(struct gc *gc)
{
	return UINT64_MAX;
}

int txn_time_status(const struct txns *txns)
{
	return 0;
}

uint64_t txn_age(struct txns *txns)
{
	return txn_now(txns) + 1;
}

void txn_clock_learn(struct txns *t, uint64_t counter)
{
}

uint64_t txn_age_of(const struct txn *txn)
{
	return txn_age(NULL);
}

int txn_own_begin(struct txns *txns, const struct txn_options *options, struct txn **out)
{
	return txn_begin(txns, options, out);
}

uint64_t gc_expired(struct gc *gc, gc_take_fn take, void *ctx)
{
	fail();
	return 0;
}

struct gc_load gc_load(struct gc *gc)
{
	return (struct gc_load){ 0 };
}

bool gc_data_bytes(struct gc *gc, uint64_t *bytes)
{
	return false;
}

void gc_count_start(struct gc *gc, struct gc_count *count)
{
	fail();
}

void gc_count_stop(struct gc *gc, struct gc_count *count)
{
	fail();
}

enum acl_state acl_state(struct acl *a)
{
	return ACL_READY;
}

bool acl_lacks_rules(const struct acl *a, const char *who)
{
	return false;
}

bool acl_allows_range(const struct acl *a, const char *who, struct bytes from, struct bytes to)
{
	return true;
}

struct bytes pubsub_key(uint8_t *mem, char letter, struct bytes topic, struct bytes more)
{
	struct buf b = buf_of(mem, PUBSUB_KEY_MAX);

	buf_append(&b, PUBSUB_PREFIX, PUBSUB_PREFIX_LEN);
	buf_append(&b, &letter, 1);
	buf_append(&b, topic.data, topic.len);
	buf_append(&b, more.data, more.len);
	return buf_bytes(&b);
}

uint32_t pubsub_merge(const struct pubsub_staged *const *s, uint32_t n, struct buf *out)
{
	return 1;
}

uint32_t pubsub_subscribers(struct pubsub *p, struct bytes topic, struct bytes name,
			    struct bytes members, struct bytes patterns)
{
	return 0;
}

uint32_t pubsub_pattern_next(struct pubsub *p, struct bytes patterns, size_t *pos,
			     struct bytes *pattern)
{
	return 0;
}

#endif
