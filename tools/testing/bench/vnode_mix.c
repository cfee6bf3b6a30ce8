// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Schedulers of virtual nodes on the processors of this machine: the requests of
 * tools/samples/vnode/vn-mix.c, in bursts, in the host of a service that leads,
 * under each scheduler, and with plain threads in this process. Prints rows for
 * tools/testing/bench/run: requests a second beside those of seq, each the median of some turns,
 * which alternate, so that what else the machine does hits all alike. The last row of a kind has
 * the scheduler that vnode/advise.h names after requests under seq, beside the one that was fastest.
 *
 *	vnode_mix HOST SERVICE TURNS
 */
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include <common/base/assert.h>
#include <vnode/container/advise.h>
#include <vnoded/process.h>
#include <common/wire/generated/vnhost.h>

/* The same requests with plain threads. */
#include "../../samples/vnode/vn-mix.c"

#define REQUESTS  96
#define PLAIN	  VSCHED_COUNT
#define WAITS	  256
#define MSG_MAX	  (256 * 1024)
/*
 * Bursts of REQUESTS that are timed, after one that is not: in that the threads are made, and a
 * kernel that keeps an idle machine's work on one processor spreads it.
 */
#define BURSTS	  4
#define TURNS_MAX 100

int xos_vnode_reply(const void *data, size_t len)
{
	return 0;
}

void xos_vnode_no_more_locks(void)
{
}

static uint64_t now_us(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return (uint64_t)t.tv_sec * 1000000 + (uint64_t)t.tv_nsec / 1000;
}

/* --- plain threads ------------------------------------------------------------------------ */

static const char *plain_operation;
static pthread_barrier_t burst_over;

static void *plain_one(void *arg)
{
	struct xos_vnode_request r = { .operation = plain_operation, .args = arg };

	r.len = strlen(arg);
	for (int i = 0; i <= BURSTS; i++) {
		xassert(!xos_vnode_service.invoke(NULL, &r));
		pthread_barrier_wait(&burst_over);
	}
	return NULL;
}

static uint64_t run_plain(const char *operation)
{
	static char args[REQUESTS][16];
	pthread_t thread[REQUESTS];
	uint64_t took;

	xos_vnode_service.start(NULL, "");
	plain_operation = operation;
	xassert(!pthread_barrier_init(&burst_over, NULL, REQUESTS + 1));
	for (int i = 0; i < REQUESTS; i++) {
		snprintf(args[i], sizeof(args[i]), "%d", i);
		xassert(!pthread_create(&thread[i], NULL, plain_one, args[i]));
	}
	pthread_barrier_wait(&burst_over);
	took = now_us();
	for (int i = 0; i < BURSTS; i++)
		pthread_barrier_wait(&burst_over);
	took = now_us() - took;
	for (int i = 0; i < REQUESTS; i++)
		pthread_join(thread[i], NULL);
	pthread_barrier_destroy(&burst_over);
	return took;
}

/* --- a host ------------------------------------------------------------------------------- */

/* The end of a wait, which a leader would order. */
struct due {
	uint64_t at_us;
	struct wire_vh_wake wake;
};

struct host {
	struct process p;
	bool ready;
	uint32_t answers;
	uint64_t decisions;
	struct due due[WAITS];
	uint32_t dues;
	size_t have;
	uint8_t room[2 * MSG_MAX];
};

#define SEND(h, msg, ...)                                                      \
	do {                                                                   \
		uint8_t _room[1024];                                           \
		struct buf _b = buf_of(_room, sizeof(_room));                  \
		struct wire_##msg _m = { __VA_ARGS__ };                        \
                                                                               \
		xassert(!wire_##msg##_encode(&_m, &_b));                       \
		xassert(write((h)->p.fd, _b.data, _b.len) == (ssize_t)_b.len); \
	} while (0)

static void take(struct host *h, struct bytes msg)
{
	union {
		struct wire_vh_wait wait;
		struct wire_vh_decisions decisions;
		struct wire_vh_starved starved;
	} m;
	struct wire_header d;

	xassert(!wire_header_decode(msg, &d) && d.type != WIRE_VH_FAILED);
	h->ready = h->ready || d.type == WIRE_VH_READY;
	h->answers += d.type == WIRE_VH_REPLY;
	if (d.type == WIRE_VH_WAIT && !wire_vh_wait_body_decode(&d, &m.wait)) {
		xassert(h->dues < WAITS);
		h->due[h->dues++] = (struct due){ .at_us = now_us() + m.wait.delay_ns / 1000,
						  .wake = { .index = m.wait.index,
							    .thread = m.wait.thread,
							    .wait = m.wait.wait } };
	} else if (d.type == WIRE_VH_DECISIONS) {
		SEND(h, vh_stable, .count = ++h->decisions);
	} else if (d.type == WIRE_VH_STARVED && !wire_vh_starved_body_decode(&d, &m.starved)) {
		SEND(h, vh_noop, .count = m.starved.missing);
	}
}

/* End the waits whose time is up. Return: milliseconds to the next one. */
static int wake(struct host *h)
{
	uint64_t now = now_us(), next = now + 1000000;

	for (uint32_t i = 0; i < h->dues;) {
		if (h->due[i].at_us > now) {
			next = h->due[i].at_us < next ? h->due[i].at_us : next;
			i++;
			continue;
		}
		SEND(h, vh_wake, .index = h->due[i].wake.index, .thread = h->due[i].wake.thread,
		     .wait = h->due[i].wake.wait);
		h->due[i] = h->due[--h->dues];
	}
	return (int)((next - now) / 1000 + 1);
}

static void pump(struct host *h)
{
	struct pollfd p = { .fd = h->p.fd, .events = POLLIN };
	size_t len;
	ssize_t n;

	if (!poll(&p, 1, wake(h)))
		return;
	n = read(h->p.fd, h->room + h->have, sizeof(h->room) - h->have);
	xassert(n > 0);
	h->have += (size_t)n;
	while (!wire_frame_len(bytes_of(h->room, h->have), &len) && len <= h->have) {
		take(h, bytes_of(h->room, len));
		h->have -= len;
		memmove(h->room, h->room + len, h->have);
	}
}

static void burst(struct host *h, const char *operation)
{
	uint32_t before = h->answers;
	char args[16];

	for (uint32_t i = 0; i < REQUESTS; i++) {
		snprintf(args, sizeof(args), "%u", i);
		SEND(h, vh_request, .index = before + i + 1, .operation = bytes_str(operation),
		     .args = bytes_str(args));
	}
	while (h->answers < before + REQUESTS)
		pump(h);
}

/* What requests did under seq. */
static struct profile profile;

static uint64_t run_host(char **argv, const char *operation, uint32_t kind)
{
	struct host *h = calloc(1, sizeof(*h));
	struct process_ends ends;
	uint64_t took;

	xassert(h && !process_start(argv[1], false, &ends) && !process_attach(&h->p, &ends));
	SEND(h, vh_begin, .path = bytes_str(argv[2]), .scheduler = kind, .leader = true);
	while (!h->ready)
		pump(h);
	burst(h, operation);
	took = now_us();
	for (int i = 0; i < BURSTS; i++)
		burst(h, operation);
	took = now_us() - took;
	process_stop(h->p.pid);
	if (kind == VSCHED_SEQ)
		memcpy(&profile, &h->p.progress->profile, sizeof(profile));
	process_detach(&h->p);
	free(h);
	return took;
}

/* --- all of them -------------------------------------------------------------------------- */

static int by_size(const void *a, const void *b)
{
	uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;

	return x < y ? -1 : x > y;
}

static double rate(uint64_t took_us)
{
	return BURSTS * REQUESTS * 1e6 / (double)took_us;
}

/* Is the advice any good? @took: medians */
static void print_advised(const char *operation, const uint64_t *took)
{
	void *mem = aligned_alloc(16, advise_size());
	struct advice a[VSCHED_COUNT];
	uint32_t advised, best = 0;

	xassert(mem && advise(&profile, (uint32_t)sysconf(_SC_NPROCESSORS_ONLN), mem, a));
	advised = advise_best(a, VSCHED_SEQ);
	for (uint32_t kind = 0; kind < VSCHED_COUNT; kind++) {
		fprintf(stderr, "%s %s: %llu foretold, %.0f measured\n", operation,
			vsched_name(kind), (unsigned long long)(a[kind].able ? a[kind].rate : 0),
			rate(took[kind]));
		if (took[kind] < took[best])
			best = kind;
	}
	printf("{\"name\": \"%s advised: %s\", \"value\": %.0f, \"unit\": \"1/s\", "
	       "\"peer\": \"%s\", \"peer_value\": %.0f}\n",
	       operation, vsched_name(advised), rate(took[advised]), vsched_name(best),
	       rate(took[best]));
	free(mem);
}

static void run_mix(char **argv, const char *operation)
{
	uint64_t took[PLAIN + 1][TURNS_MAX], median[PLAIN + 1];
	int turns = atoi(argv[3]);

	for (int turn = 0; turn < turns; turn++) {
		for (uint32_t kind = 0; kind <= PLAIN; kind++) {
			took[kind][turn] = kind == PLAIN ? run_plain(operation) :
							   run_host(argv, operation, kind);
		}
	}
	for (uint32_t kind = 0; kind <= PLAIN; kind++) {
		qsort(took[kind], (size_t)turns, sizeof(took[0][0]), by_size);
		median[kind] = took[kind][turns / 2];
		printf("{\"name\": \"%s %s\", \"value\": %.0f, \"unit\": \"1/s\", \"peer\": \"seq\", "
		       "\"peer_value\": %.0f}\n",
		       operation, kind == PLAIN ? "threads" : vsched_name(kind), rate(median[kind]),
		       rate(median[VSCHED_SEQ]));
	}
	print_advised(operation, median);
	fflush(stdout);
}

int main(int argc, char **argv)
{
	if (argc != 4 || atoi(argv[3]) < 1 || atoi(argv[3]) > TURNS_MAX) {
		fprintf(stderr, "usage: vnode_mix HOST SERVICE TURNS\n");
		return 2;
	}
	for (size_t i = 0; i < MIXES; i++)
		run_mix(argv, mixes[i].name);
	return 0;
}
