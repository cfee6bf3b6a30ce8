// SPDX-License-Identifier: GPL-2.0-or-later
/* The encoding of entries. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <cmocka.h>

#include <kv/rpc/rpc_priv.h>
#include <kv/rpc/tests/entry_fields.h>

#define TEXT(s)                                                    \
	{                                                          \
		.data = (const uint8_t *)(s), .len = sizeof(s) - 1 \
	}

static const struct wire_txn_ask ask = {
	.op = 1,
	.part = 2,
	.class = 3,
	.epoch = 4,
	.what = WIRE_TXN_WHAT_PREPARE,
	.counter = 5,
	.writer = 6,
	.key = TEXT("key"),
	.age = 7,
	.round = 8,
	.proposer = 9,
	.nonce = 10,
	.read = true,
	.want_counter = 11,
	.want_writer = 12,
	.write = true,
	.value = TEXT("value"),
	.has_value = true,
	.range = true,
	.end = TEXT("end"),
	.has_end = true,
	.digest = 13,
	.scope = TEXT("scope"),
	.has_scope = true,
	.clears = 14,
	.has_clears = true,
	.delta = TEXT("delta"),
	.has_delta = true,
	.delta_head = 15,
	.delta_tail = 16,
	.delta_sum = 17,
	.spared = TEXT("#"),
	.except = TEXT("##"),
	.has_spared = true,
	.lazy = true,
};

static const struct wire_dht_read get = {
	.key = TEXT("key"), .at = 1, .age = 2, .has_value_max = true
};

static const struct wire_txn_answer answer = { .what = WIRE_TXN_WHAT_PROMISE,
					       .epochs = TEXT("12345678"),
					       .has_hint = true,
					       .has_seen = true };

static const struct wire_dht_read_answer item = {
	.record = { .value = TEXT("value"), .has_value = true }, .has_record = true
};

static const struct wire_kv_check check = { .op = 1, .keys = TEXT("keys") };
static const struct wire_kv_check_answer check_answer = { .holds = 5, .epochs = TEXT("12345678") };

static const void *const samples[] = { NULL, &ask, &get, &answer, &item, &check, &check_answer };

static struct bytes as_message(struct wire_txn_ask q, struct buf out)
{
	entry_ask_complete(&q);
	assert_int_equal(wire_txn_ask_encode(&q, &out), 0);
	return buf_bytes(&out);
}

/* The second entry omits the transaction, and the third is of another one. */
static void test_requests_keep_all_fields(void **state)
{
	struct wire_txn_ask sent[] = { ask, ask, ask }, got;
	uint8_t mem[2048], a[1024], b[1024];
	struct buf out = buf_of(mem, sizeof(mem));
	struct entry_context last = { 0 };
	struct entry_reader in = { 0 };

	sent[1].key = bytes_str("next");
	sent[2].writer++;
	sent[2].scope = bytes_str("other");
	for (uint32_t i = 0; i < 3; i++)
		entry_put(&out, &last, ENTRY_ASK, &sent[i]);
	in.rest = buf_bytes(&out);
	for (uint32_t i = 0; i < 3; i++) {
		assert_true(entry_take(&in, &got));
		assert_true(bytes_eq(as_message(sent[i], buf_of(a, sizeof(a))),
				     as_message(got, buf_of(b, sizeof(b)))));
	}
	assert_int_equal(entry_next(&in), 0);
}

static void test_each_result_has_its_epochs(void **state)
{
	static const char *const epochs[] = { "11111111", "11111111", "22222222", "", "11111111" };
	uint8_t mem[2048];
	struct buf out = buf_of(mem, sizeof(mem));
	struct entry_context last = { 0 };
	struct wire_txn_answer a = answer;
	struct entry_reader in = { 0 };

	for (uint32_t i = 0; i < 5; i++) {
		a.epochs = bytes_str(epochs[i]);
		entry_put(&out, &last, ENTRY_ANSWER, &a);
	}
	in.rest = buf_bytes(&out);
	for (uint32_t i = 0; i < 5; i++)
		assert_true(entry_take(&in, &a) && bytes_eq(a.epochs, bytes_str(epochs[i])));
}

/* From memory of the exact length, so that a sanitizer sees any read beyond it. */
static bool decodes(const uint8_t *data, size_t len)
{
	uint8_t *copy = malloc(len);
	struct entry_reader in = { .rest = bytes_of(memcpy(copy, data, len), len) };
	union {
		struct wire_txn_ask ask;
		struct wire_txn_answer answer;
	} entry;
	bool ok = entry_take(&in, &entry);

	free(copy);
	return ok;
}

static void test_malformed_entries_are_refused(void **state)
{
	for (enum entry_kind kind = ENTRY_ASK; kind <= ENTRY_CHECK_ANSWER; kind++) {
		uint8_t mem[1024];
		struct buf out = buf_of(mem, entry_len(kind, samples[kind]));

		entry_put(&out, &(struct entry_context){ 0 }, kind, samples[kind]);
		for (size_t len = 1; len <= out.len; len++)
			assert_int_equal(decodes(mem, len), len == out.len);
		for (size_t at = 0; at < out.len; at++) {
			mem[at] ^= 0xff;
			/* The first two bytes are the kind and the class. */
			assert_true(!decodes(mem, out.len) || at > 1);
			mem[at] ^= 0xff;
		}
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_requests_keep_all_fields),
		cmocka_unit_test(test_each_result_has_its_epochs),
		cmocka_unit_test(test_malformed_entries_are_refused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
