// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The read path of xos_lookup: any datagram, any authentic request, and an item table of any
 * content. What comes back is decoded as a coordinator does.
 */
#include <common/base/be.h>
#include <kv/coordinator/hot/hot_priv.h>

#include <lookup_reads.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static const uint8_t secret[XOS_LOOKUP_AEAD_KEY_LEN] = { 1 };
static struct xosl_reads reads;
static struct xosl_table *arcs;
static struct hot_keys keys;

u64 ktime_get_boottime_ns(void)
{
	return 1;
}

static void setup(void)
{
	const struct xosl_items items = { calloc(1, hot_table_size(XOS_LOOKUP_WAYS)), 1, 0 };
	const struct xosl_owner owner = { .port = 1 };

	arcs = xosl_table_alloc(1, 1);
	xassert(items.table && arcs && !xosl_table_add(arcs, 0, secret, 0, &owner) &&
		!xosl_table_add(arcs, 0, secret, sizeof(secret), &owner) &&
		!xosl_table_finish(arcs));
	items.table->lease_end_ns = UINT64_MAX;
	xosl_reads_init(&reads, &items);
	hot_keys_set(&keys, 0, secret);
}

/* The copy has the exact length, so that the sanitizer sees any access beyond it. */
static void answer(struct bytes request, bool authentic)
{
	uint8_t *dgram = malloc(request.len);
	u32 len = (u32)request.len;
	struct hot_copy copy;

	xassert(dgram);
	memcpy(dgram, request.data, len);
	xosl_session_set(&reads.session[0], secret, 1000);
	if (xosl_read_is_request(dgram, len))
		xosl_read_answer(&reads, arcs, dgram, &len);
	xassert(len <= request.len);
	if (authentic) {
		struct bytes reply = bytes_of(dgram, len);
		struct hot_reply plain;
		bool opened = hot_reply_plausible(reply) && hot_reply_open(&keys, reply, &plain);

		xassert(opened);
		/* Any result is valid for arbitrary input. */
		(void)hot_copy_decode(plain.result, true, &copy);
	}
	free(dgram);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct hot_request q = { .counter = 1 };
	struct xos_lookup_set *set;
	uint8_t out[HOT_DGRAM_MAX];

	if (size < 4 || size > XOS_LOOKUP_DATA_MAX)
		return 0;
	if (!arcs)
		setup();
	answer(bytes_of(data, size), false);

	set = reads.items.table->set;
	memset(set, 0, sizeof(*set));
	memcpy(set->item[0].data, data + 3, size - 3);
	set->item[0].len = be16_load(data + size - 2);
	set->item[0].head_len = data[size - 3];
	q.kind = data[0] & 3;
	q.result_max = be16_load(data + 1) % XOS_READ_BODY_MAX;
	q.body = bytes_of(data + 3, size - 3);
	if (q.kind != XOS_READ_OWNER && data[0] & 4)
		q.body = bytes_of(set->item[0].id, XOS_READ_ID_LEN);
	answer(hot_request_seal(&keys, &q, out), true);
	return 0;
}
