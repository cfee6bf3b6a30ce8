// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Tests of the item table and the sessions of xos_lookup, on loopback. Prints "ok" and "not ok".
 *
 *   lookup_items_tool memory | memlock | reads ADDRESS | lease | faults | flood COUNT
 */
#include <cap-ng.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <time.h>

#include "lookup_rig.h"

#define VALUE_LEN  1000
#define HIT	   (RIG_HEAD_LEN + VALUE_LEN)
#define FAULTS_MAX 400
#define UNUSED_UID 7401

static bool failed;

static void check(bool ok, const char *what)
{
	printf("%s %s\n", ok ? "ok" : "not ok", what);
	failed |= !ok;
}

static void transmit(const struct rig *r, struct bytes request)
{
	xassert(send(r->client, request.data, request.len, 0) == (ssize_t)request.len);
}

static int receive(const struct rig *r)
{
	uint8_t in[HOT_DGRAM_MAX];
	ssize_t len = recv(r->client, in, sizeof(in), 0);

	return len < 0 ? -1 : rig_result(r, bytes_of(in, (size_t)len));
}

static int ask(struct rig *r, uint16_t kind)
{
	uint8_t out[HOT_DGRAM_MAX];

	transmit(r, rig_request(r, kind, out));
	return receive(r);
}

/* Loopback keeps the order, so a reply to @request would arrive before that to the next one. */
static bool is_dropped(struct rig *r, struct bytes request)
{
	transmit(r, request);
	return ask(r, XOS_READ_VALUE) == HIT;
}

static void *map_items(uint32_t capacity, int prot)
{
	void *mem = mmap(NULL, hot_table_size(capacity), prot, MAP_SHARED | MAP_ANONYMOUS, -1, 0);

	xassert(mem != MAP_FAILED);
	return mem;
}

static void test_memory(void)
{
	uint8_t *cut = map_items(RIG_ITEMS, PROT_READ | PROT_WRITE);
	struct rig r, other;

	rig_init(&r, "::1", VALUE_LEN);
	check(rig_share(&r, r.table, RIG_ITEMS) == -ENOENT, "a table needs a responder");
	xassert(!rig_attach(&r));
	check(rig_session(&r, 0, 1000) == -ENOENT, "a session needs a table");
	check(rig_share(&r, r.table->set, RIG_ITEMS) == -EINVAL, "an unaligned table is refused");
	check(rig_share(&r, r.table, 48) == -EINVAL, "so is a capacity that is no power of two");
	check(rig_share(&r, NULL, RIG_ITEMS) == -EFAULT, "so is unmapped memory");
	check(rig_share(&r, map_items(RIG_ITEMS, PROT_READ), RIG_ITEMS) == -EFAULT,
	      "so is read-only memory");
	xassert(!mprotect(cut + 65536, 1, PROT_NONE));
	check(rig_share(&r, cut, RIG_ITEMS) == -EFAULT, "so is memory with a hole");
	check(!rig_share(&r, r.table, RIG_ITEMS), "a table is accepted");
	check(rig_share(&r, r.table, RIG_ITEMS) == -EBUSY, "a second one is not");
	check(rig_session(&r, XOS_LOOKUP_SESSIONS_MAX, 1000) < 0, "session numbers are bounded");
	check(!rig_session(&r, XOS_LOOKUP_SESSIONS_MAX - 1, 60000), "the last one can be used");

	rig_init(&other, "::1", VALUE_LEN);
	xassert(!rig_attach(&other));
	check(rig_share(&other, other.table, XOS_LOOKUP_ITEMS_MAX) == -ENOSPC,
	      "the tables of a namespace share one limit");
	munmap(r.table, hot_table_size(RIG_ITEMS));
	r.table = NULL;
	check(ask(&r, XOS_READ_VALUE) == HIT, "the module survives that the table is unmapped");
	rig_exit(&r);
	check(rig_share(&other, NULL, XOS_LOOKUP_ITEMS_MAX) == -EFAULT,
	      "a responder that ends returns its share of the limit");
	rig_exit(&other);
}

static size_t pinned_bytes(void)
{
	FILE *status = fopen("/proc/self/status", "re");
	size_t kib = 0;
	char line[256];

	xassert(status);
	while (fgets(line, sizeof(line), status)) {
		if (!strncmp(line, "VmPin:", 6))
			kib = strtoul(line + 6, NULL, 10);
	}
	fclose(status);
	return kib * 1024;
}

/* Become a user without pinned memory who may attach, and pin @limit bytes. */
static bool limit_memlock(rlim_t limit)
{
	capng_clear(CAPNG_SELECT_BOTH);
	capng_update(CAPNG_ADD, CAPNG_EFFECTIVE | CAPNG_PERMITTED, CAP_NET_ADMIN);
	return !setrlimit(RLIMIT_MEMLOCK, &(struct rlimit){ limit, limit }) &&
	       !capng_change_id(UNUSED_UID, UNUSED_UID, CAPNG_NO_FLAG);
}

static void test_memlock(void)
{
	const size_t size = hot_table_size(RIG_ITEMS);
	uint8_t *cut = map_items(RIG_ITEMS, PROT_READ | PROT_WRITE);
	struct rig first, second;

	check(limit_memlock(size * 3 / 2), "RLIMIT_MEMLOCK allows one table");
	rig_init(&first, "::1", VALUE_LEN);
	rig_init(&second, "::1", VALUE_LEN);
	check(!rig_attach(&second) && !mprotect(cut + 65536, 1, PROT_NONE) &&
		      rig_share(&second, cut, RIG_ITEMS) == -EFAULT && !pinned_bytes(),
	      "a table with a hole leaves nothing pinned");
	check(!rig_start(&first), "and nothing charged");
	check(pinned_bytes() / size == 1, "VmPin includes a table");
	check(rig_share(&second, second.table, RIG_ITEMS) == -ENOMEM &&
		      strstr(xnl_error_text(second.nl), "RLIMIT_MEMLOCK"),
	      "a second table of the user exceeds the limit");
	rig_exit(&first);
	check(!pinned_bytes(), "a responder that ends unpins its table");
	check(!rig_share(&second, second.table, RIG_ITEMS), "and returns its charge");
	rig_exit(&second);
}

static void test_items(struct rig *r)
{
	struct xos_lookup_item *item = rig_item(r), valid = *item;

	check(ask(r, XOS_READ_VALUE) == HIT, "a value is returned");
	check(ask(r, XOS_READ_VERSION) == RIG_HEAD_LEN, "a version is returned");
	item->seq++;
	check(ask(r, XOS_READ_VALUE) == 0, "an item that is being updated is a miss");
	*item = valid;
	item->id[1]++;
	check(ask(r, XOS_READ_VALUE) == 0, "so is one with another id");
	*item = valid;
	item->generation++;
	check(ask(r, XOS_READ_VALUE) == 0, "so is one of another generation");
	*item = valid;
	item->len = UINT16_MAX;
	check(ask(r, XOS_READ_VALUE) == 0, "so is one with an impossible length");
	*item = valid;
	item->head_len++;
	check(ask(r, XOS_READ_VERSION) == 0, "a reply is never longer than its request");
	*item = valid;
}

static void test_reads(const char *address)
{
	uint8_t first[HOT_DGRAM_MAX], out[HOT_DGRAM_MAX];
	struct bytes request;
	struct rig r;

	rig_init(&r, address, VALUE_LEN);
	xassert(!rig_start(&r));
	test_items(&r);
	request = rig_request(&r, XOS_READ_VALUE, first);
	transmit(&r, request);
	check(receive(&r) == HIT && is_dropped(&r, request), "a replay is dropped");
	request = rig_request(&r, XOS_READ_VALUE, out);
	out[XOS_READ_OFF_BODY] ^= 1;
	check(is_dropped(&r, request), "an altered request is dropped");
	request = rig_request(&r, XOS_READ_VALUE, out);
	check(is_dropped(&r, bytes_of(out, XOS_READ_OVERHEAD + 1)), "so is a truncated one");
	xassert(!rig_session(&r, 0, 60000));
	check(is_dropped(&r, request), "so is one of a session that was replaced");
	xassert(!rig_session(&r, 1, 1));
	request = rig_request(&r, XOS_READ_VALUE, out);
	usleep(20 * 1000);
	xassert(!rig_session(&r, 0, 60000));
	check(is_dropped(&r, request), "so is one of a session that has expired");
	check(recv(r.server, out, sizeof(out), MSG_DONTWAIT) < 0, "nothing reached the socket");
	rig_exit(&r);
}

static void test_lease(void)
{
	struct timespec now;
	struct rig r;

	rig_init(&r, "::1", VALUE_LEN);
	xassert(!rig_start(&r) && !clock_gettime(CLOCK_BOOTTIME, &now));
	r.table->lease_end_ns = (uint64_t)now.tv_sec * ENV_SEC + (uint64_t)now.tv_nsec;
	check(ask(&r, XOS_READ_VALUE) == 0, "after the lease an item is a miss");
	r.table->lease_end_ns += 600 * ENV_SEC;
	check(ask(&r, XOS_READ_VALUE) == HIT, "within the lease it is a hit");
	rig_exit(&r);
}

/* Make the nth allocation of this thread fail. Return: whether the previous one has happened. */
static bool fail_nth(int fd, int n)
{
	char text[16] = { 0 };
	bool happened = pread(fd, text, sizeof(text) - 1, 0) > 0 && text[0] == '0';

	xassert(pwrite(fd, text, (size_t)snprintf(text, sizeof(text), "%d", n), 0) > 0);
	return happened;
}

static void test_faults(void)
{
	int fd = open("/proc/thread-self/fail-nth", O_RDWR), refused = 0, n;
	bool injected = true, recovered = true;

	xassert(fd >= 0);
	for (n = 1; n < FAULTS_MAX && injected; n++) {
		struct rig r;
		int err;

		rig_init(&r, "::1", VALUE_LEN);
		xassert(!rig_attach(&r));
		fail_nth(fd, n);
		err = rig_share(&r, r.table, RIG_ITEMS);
		injected = fail_nth(fd, 0);
		refused += err == -ENOMEM;
		/* If it was the acknowledgement that failed, the table is there. */
		if (err)
			err = rig_share(&r, r.table, RIG_ITEMS);
		recovered &= (!err || err == -EBUSY) && !rig_session(&r, 0, 60000) &&
			     ask(&r, XOS_READ_VALUE) == HIT;
		rig_exit(&r);
	}
	printf("# %d allocations, %d refusals\n", n - 2, refused);
	check(!injected && refused, "each allocation of items-set has failed once");
	check(recovered, "after each failure the table can be set and read");
	close(fd);
}

/* Keep the module busy, and survive that it is removed. */
static void flood(long count)
{
	uint8_t out[HOT_DGRAM_MAX];
	struct rig r;

	rig_init(&r, "::1", VALUE_LEN);
	xassert(!rig_start(&r));
	while (count-- > 0) {
		transmit(&r, rig_request(&r, XOS_READ_VALUE, out));
		recv(r.client, out, sizeof(out), MSG_DONTWAIT);
	}
	rig_exit(&r);
}

int main(int argc, char **argv)
{
	setvbuf(stdout, NULL, _IOLBF, 0);
	if (argc == 2 && !strcmp(argv[1], "memory"))
		test_memory();
	else if (argc == 2 && !strcmp(argv[1], "memlock"))
		test_memlock();
	else if (argc == 3 && !strcmp(argv[1], "reads"))
		test_reads(argv[2]);
	else if (argc == 2 && !strcmp(argv[1], "lease"))
		test_lease();
	else if (argc == 2 && !strcmp(argv[1], "faults"))
		test_faults();
	else if (argc == 3 && !strcmp(argv[1], "flood"))
		flood(strtol(argv[2], NULL, 10));
	else
		return 2;
	return failed;
}
