/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A responder of xos_lookup with one item, and a requester, in one process. */
#ifndef _XOS_SELFTESTS_LOOKUP_RIG_H
#define _XOS_SELFTESTS_LOOKUP_RIG_H

#include <arpa/inet.h>
#include <sys/mman.h>
#include <unistd.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/env/socket.h>
#include <common/nl/generated/xos_lookup_user.h>
#include <kv/coordinator/hot/hot_priv.h>

#define RIG_ITEMS    64
#define RIG_ID	     0x1234
/* The head of an item in a grid of three classes. */
#define RIG_HEAD_LEN (HOT_HEAD_EPOCHS + 3 * 8)

struct rig {
	int server;
	int client;
	struct xnl_sock *nl;
	struct xos_lookup_items *table;
	struct hot_keys keys;
	uint32_t counter;
};

/* A UDP socket on a free port of a local address. */
static inline int rig_socket(const char *address)
{
	struct sockaddr_in6 sa = { .sin6_family = AF_INET6 };
	const struct timeval patience = { .tv_sec = 30 };
	int fd = socket_dual_stack(SOCK_DGRAM);

	xassert(fd >= 0 && inet_pton(AF_INET6, address, &sa.sin6_addr) == 1);
	xassert(!bind(fd, (struct sockaddr *)&sa, sizeof(sa)));
	xassert(!setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience)));
	return fd;
}

static inline void rig_connect(int fd, int to)
{
	struct sockaddr_in6 sa;
	socklen_t len = sizeof(sa);

	xassert(!getsockname(to, (struct sockaddr *)&sa, &len));
	xassert(!connect(fd, (struct sockaddr *)&sa, len));
}

static inline struct xos_lookup_item *rig_item(const struct rig *r)
{
	return &r->table->set[RIG_ID % (RIG_ITEMS / XOS_LOOKUP_WAYS)].item[0];
}

/* Nothing is attached yet. The item's data is the bytes 0, 1, 2 and so on. */
static inline void rig_init(struct rig *r, const char *address, uint16_t value_len)
{
	*r = (struct rig){ .server = rig_socket(address), .client = rig_socket(address) };
	rig_connect(r->client, r->server);
	xassert(!xnl_open(&xos_lookup_family, NULL, &r->nl));
	r->table = mmap(NULL, hot_table_size(RIG_ITEMS), PROT_READ | PROT_WRITE,
			MAP_SHARED | MAP_ANONYMOUS | MAP_POPULATE, -1, 0);
	xassert(r->table != MAP_FAILED);
	r->table->generation = 1;
	r->table->lease_end_ns = UINT64_MAX;
	r->table->set[RIG_ID % (RIG_ITEMS / XOS_LOOKUP_WAYS)].tag[0] = RIG_ID;
	*rig_item(r) = (struct xos_lookup_item){ .head_len = RIG_HEAD_LEN,
						 .len = RIG_HEAD_LEN + value_len,
						 .generation = 1,
						 .id = { RIG_ID, RIG_ID } };
	for (int i = 0; i < XOS_LOOKUP_DATA_MAX; i++)
		rig_item(r)->data[i] = (uint8_t)i;
}

static inline void rig_exit(struct rig *r)
{
	xnl_close(r->nl);
	close(r->server);
	close(r->client);
	if (r->table)
		munmap(r->table, hot_table_size(RIG_ITEMS));
}

static inline int rig_attach(struct rig *r)
{
	static const uint8_t id[XOS_LOOKUP_ID_LEN] = { 1 };
	struct xos_lookup_responder m = { .socket_fd = 0 };

	xos_lookup_responder_put_socket_fd(&m, (uint32_t)r->server);
	xos_lookup_responder_put_node_id(&m, id);
	return xos_lookup_attach(r->nl, &m);
}

static inline int rig_share(struct rig *r, const void *table, uint32_t capacity)
{
	struct xos_lookup_share m = { .capacity = 0 };

	xos_lookup_share_put_address(&m, (uintptr_t)table);
	xos_lookup_share_put_capacity(&m, capacity);
	return xos_lookup_items_set(r->nl, &m);
}

static inline int rig_session(struct rig *r, uint16_t number, uint32_t lifetime_ms)
{
	static uint8_t sessions;
	struct xos_lookup_session m = { .number = 0 };
	uint8_t secret[XOS_LOOKUP_AEAD_KEY_LEN];

	sessions++;
	for (size_t i = 0; i < sizeof(secret); i++)
		secret[i] = (uint8_t)(7 * i + sessions);
	hot_keys_set(&r->keys, number, secret);
	r->counter = 0;
	xos_lookup_session_put_number(&m, number);
	xos_lookup_session_put_aead_key(&m, secret);
	xos_lookup_session_put_lifetime_ms(&m, lifetime_ms);
	return xos_lookup_session_set(r->nl, &m);
}

static inline int rig_start(struct rig *r)
{
	return rig_attach(r) ?: rig_share(r, r->table, RIG_ITEMS) ?: rig_session(r, 0, 60000);
}

/* The next request for the item, padded as a coordinator pads it, in @out of HOT_DGRAM_MAX bytes. */
static inline struct bytes rig_request(struct rig *r, uint16_t kind, uint8_t *out)
{
	uint8_t id[XOS_READ_ID_LEN];
	const struct hot_request q = {
		.kind = kind,
		.counter = ++r->counter,
		.body = bytes_of(id, sizeof(id)),
		.result_max = RIG_HEAD_LEN + (kind == XOS_READ_VALUE ? HOT_VALUE_MAX : 0),
	};

	be64_store(id, RIG_ID);
	be64_store(id + 8, RIG_ID);
	return hot_request_seal(&r->keys, &q, out);
}

/* Return: bytes of the result, 0 for a miss; -1 unless it answers the last request correctly. */
static inline int rig_result(const struct rig *r, struct bytes reply)
{
	struct hot_reply plain;

	if (!hot_reply_plausible(reply) || !hot_reply_open(&r->keys, reply, &plain) ||
	    be32_load(reply.data + XOS_READ_OFF_COUNTER) != r->counter)
		return -1;
	for (size_t i = 0; i < plain.result.len; i++) {
		if (plain.result.data[i] != (uint8_t)i)
			return -1;
	}
	return (int)plain.result.len;
}

#endif
