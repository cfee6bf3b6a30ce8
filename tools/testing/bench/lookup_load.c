// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Load for tools/testing/bench/lookup.sh: one request at a time, over IPv4 loopback, for values of
 * VALUE_LEN bytes. All results are nanoseconds.
 *
 *   lookup_load kernel value|version COUNT   time for a read, less the requester's own share
 *   lookup_load memcached PORT COUNT PID     CPU time of memcached for a get over UDP
 *   lookup_load get ADDRESS PORT COUNT PAUSE-US PID
 *                                            mean and p99 of GET, and CPU time of PID for each
 */
#include <time.h>

#include "../selftests/xos/lookup_rig.h"
#include "row.h"

#define VALUE_LEN 100
/* The keys that redis-benchmark -r 100 writes. */
#define KEYS	  100

static uint64_t clock_ns(clockid_t clock)
{
	struct timespec t;

	xassert(!clock_gettime(clock, &t));
	return (uint64_t)t.tv_sec * ENV_SEC + (uint64_t)t.tv_nsec;
}

static clockid_t cpu_clock(const char *pid)
{
	clockid_t clock;

	xassert(!clock_getcpuclockid((pid_t)strtol(pid, NULL, 10), &clock));
	return clock;
}

static size_t exchange(int fd, const void *out, size_t len, void *in, size_t size)
{
	ssize_t got;

	xassert(send(fd, out, len, 0) == (ssize_t)len);
	got = recv(fd, in, size, 0);
	xassert(got > 0);
	return (size_t)got;
}

/*
 * The module runs within the requester's send(). The requester's own share, one datagram sent and one
 * received, is measured with a socket that is connected to itself. That datagram is as short as the
 * reply, so all costs of the padding count for the module.
 */
static void kernel(uint16_t kind, uint32_t count)
{
	int expected = RIG_HEAD_LEN + (kind == XOS_READ_VALUE ? VALUE_LEN : 0);
	uint8_t out[HOT_DGRAM_MAX], in[HOT_DGRAM_MAX];
	int self = rig_socket("::ffff:127.0.0.1");
	uint64_t both = 0, own = 0;
	struct rig r;

	rig_init(&r, "::ffff:127.0.0.1", VALUE_LEN);
	xassert(!rig_start(&r));
	rig_connect(self, self);
	for (uint32_t i = 0; i < count; i++) {
		struct bytes request = rig_request(&r, kind, out);
		uint64_t start = clock_ns(CLOCK_MONOTONIC), middle;
		size_t len = exchange(r.client, request.data, request.len, in, sizeof(in));

		middle = clock_ns(CLOCK_MONOTONIC);
		exchange(self, in, len, out, sizeof(out));
		own += clock_ns(CLOCK_MONOTONIC) - middle;
		both += middle - start;
		xassert(rig_result(&r, bytes_of(in, len)) == expected);
	}
	printf("%llu\n", (unsigned long long)((both - own) / count));
	rig_exit(&r);
}

static int connect_to(int type, const char *address, const char *port)
{
	struct sockaddr_in sa = { .sin_family = AF_INET,
				  .sin_port = htons((uint16_t)strtoul(port, NULL, 10)) };
	const struct timeval patience = { .tv_sec = 30 };
	int fd = socket(AF_INET, type, 0);

	xassert(fd >= 0 && inet_pton(AF_INET, address, &sa.sin_addr) == 1);
	xassert(!setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience)));
	xassert(!connect(fd, (struct sockaddr *)&sa, sizeof(sa)));
	return fd;
}

static void memcached(const char *port, uint32_t count, clockid_t cpu)
{
	/* The frame header: request 0, datagram 0 of 1. */
	char out[256] = { 0, 0, 0, 0, 0, 1, 0, 0 }, in[512];
	int fd = connect_to(SOCK_DGRAM, "127.0.0.1", port);
	size_t len;
	uint64_t start;

	len = (size_t)snprintf(out + 8, sizeof(out) - 8, "set key:000000000000 0 0 %d\r\n%0*d\r\n",
			       VALUE_LEN, VALUE_LEN, 0);
	exchange(fd, out, 8 + len, in, sizeof(in));
	len = (size_t)snprintf(out + 8, sizeof(out) - 8, "get key:000000000000\r\n");
	start = clock_ns(cpu);
	for (uint32_t i = 0; i < count; i++)
		xassert(exchange(fd, out, 8 + len, in, sizeof(in)) > VALUE_LEN);
	printf("%llu\n", (unsigned long long)((clock_ns(cpu) - start) / count));
}

static void get(int fd, uint32_t count, uint32_t pause_us, clockid_t cpu)
{
	uint32_t *took = calloc(count, sizeof(*took));
	uint64_t sum = 0, cpu_start = clock_ns(cpu);
	char out[64], in[512];

	xassert(took);
	for (uint32_t i = 0; i < count; i++) {
		int len = snprintf(out, sizeof(out), "*2\r\n$3\r\nGET\r\n$16\r\nkey:%012u\r\n",
				   i % KEYS);
		uint64_t start = clock_ns(CLOCK_MONOTONIC);

		xassert(exchange(fd, out, (size_t)len, in, sizeof(in)) == VALUE_LEN + 8);
		took[i] = (uint32_t)(clock_ns(CLOCK_MONOTONIC) - start);
		sum += took[i];
		if (pause_us)
			usleep(pause_us);
	}
	qsort(took, count, sizeof(*took), row_by_size);
	printf("%llu %u %llu\n", (unsigned long long)(sum / count), took[(size_t)count * 99 / 100],
	       (unsigned long long)((clock_ns(cpu) - cpu_start) / count));
	free(took);
}

static uint32_t number(const char *text)
{
	return (uint32_t)strtoul(text, NULL, 10);
}

int main(int argc, char **argv)
{
	uint32_t count = argc < 4 ? 0 : number(argv[argc == 7 ? 4 : 3]);

	if (!count)
		return 2;
	if (argc == 4 && !strcmp(argv[1], "kernel"))
		kernel(strcmp(argv[2], "value") ? XOS_READ_VERSION : XOS_READ_VALUE, count);
	else if (argc == 5 && !strcmp(argv[1], "memcached"))
		memcached(argv[2], count, cpu_clock(argv[4]));
	else if (argc == 7 && !strcmp(argv[1], "get"))
		get(connect_to(SOCK_STREAM, argv[2], argv[3]), count, number(argv[5]),
		    cpu_clock(argv[6]));
	else
		return 2;
	return 0;
}
