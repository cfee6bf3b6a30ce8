// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A wide-area network in user space, which needs no netem in the kernel. lib.sh drives it.
 *
 *	xos-relay SOCKET serve MACHINES
 *	xos-relay SOCKET set FROM TO DELAY-MS LOSS-PERCENT MBIT
 *	xos-relay SOCKET bytes FROM TO
 *
 * "serve" creates the TUN devices wan1, wan2, ... and forwards each IPv4 packet to the device that
 * the last byte of its destination names. Each ordered pair of machines has its own link. FROM and
 * TO are sets of machines, as masks in which bit 0 is machine 1. A rate of 0 is unlimited.
 */
#include <err.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <netinet/ip.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/queue.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#include <common/base/minmax.h>
#include <common/base/rng.h>

#define MACHINES_MAX 16
#define READ_BURST   64
#define SECOND_NS    UINT64_C(1000000000)
/* A link with a rate queues one round trip of data, but at least this much time. */
#define QUEUE_MIN_NS (SECOND_NS / 20)

struct shape {
	uint64_t delay_ns;
	uint64_t loss_ppm;
	uint64_t bits_per_s;
};

/* The response is the number of bytes that the selected links have delivered. */
struct request {
	uint32_t from, to;
	bool set;
	struct shape shape;
};

struct packet {
	STAILQ_ENTRY(packet) entry;
	uint64_t arrival_ns;
	size_t len;
	uint8_t data[];
};

struct link {
	struct shape shape;
	STAILQ_HEAD(, packet) in_flight;
	uint64_t busy_until_ns;
	uint64_t delivered;
};

struct relay {
	int machines;
	struct pollfd fds[MACHINES_MAX + 1]; /* the devices, then the control socket */
	struct link links[MACHINES_MAX][MACHINES_MAX];
	struct rng rng;
};

static uint64_t clock_ns(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return (uint64_t)t.tv_sec * SECOND_NS + (uint64_t)t.tv_nsec;
}

static void link_transmit(struct link *link, const uint8_t *data, size_t len)
{
	uint64_t now = clock_ns(), sent = now;
	struct packet *packet;

	if (link->shape.bits_per_s) {
		sent = max_u64(now, link->busy_until_ns);
		if (sent - now > max_u64(2 * link->shape.delay_ns, QUEUE_MIN_NS))
			return;
		sent += len * 8 * SECOND_NS / link->shape.bits_per_s;
	}
	link->busy_until_ns = sent;
	packet = malloc(sizeof(*packet) + len);
	if (!packet)
		err(1, "cannot queue a packet");
	packet->arrival_ns = sent + link->shape.delay_ns;
	packet->len = len;
	memcpy(packet->data, data, len);
	STAILQ_INSERT_TAIL(&link->in_flight, packet, entry);
}

/* Return: the time until the next packet arrives, or a second if there is none. */
static uint64_t link_deliver(struct link *link, int device, uint64_t now)
{
	struct packet *packet;

	while ((packet = STAILQ_FIRST(&link->in_flight))) {
		if (packet->arrival_ns > now)
			return packet->arrival_ns - now;
		if (write(device, packet->data, packet->len) > 0)
			link->delivered += packet->len;
		STAILQ_REMOVE_HEAD(&link->in_flight, entry);
		free(packet);
	}
	return SECOND_NS;
}

static void device_read(struct relay *r, int from)
{
	static union {
		struct iphdr ip;
		uint8_t data[IP_MAXPACKET];
	} in;

	for (int n = 0; n < READ_BURST; n++) {
		ssize_t len = read(r->fds[from].fd, &in, sizeof(in));
		int to = (int)(ntohl(in.ip.daddr) & 0xff) - 1;

		if (len < (ssize_t)sizeof(in.ip))
			return;
		if (in.ip.version == IPVERSION && to >= 0 && to < r->machines &&
		    rng_below(&r->rng, 1000000) >= r->links[from][to].shape.loss_ppm)
			link_transmit(&r->links[from][to], in.data, (size_t)len);
	}
}

static int device_create(int machine)
{
	struct ifreq ifr = { .ifr_flags = IFF_TUN | IFF_NO_PI };
	int fd = open("/dev/net/tun", O_RDWR | O_NONBLOCK);

	snprintf(ifr.ifr_name, sizeof(ifr.ifr_name), "wan%d", machine + 1);
	if (fd < 0 || ioctl(fd, TUNSETIFF, &ifr))
		err(1, "cannot create the TUN device %s", ifr.ifr_name);
	return fd;
}

/* The socket of a client is in the same network namespace and has an abstract address. */
static void control_read(struct relay *r, int fd)
{
	struct sockaddr_un client;
	socklen_t len = sizeof(client);
	struct request req;
	uint64_t bytes = 0;

	if (recvfrom(fd, &req, sizeof(req), 0, (struct sockaddr *)&client, &len) != sizeof(req))
		return;
	for (int from = 0; from < r->machines; from++) {
		for (int to = 0; to < r->machines; to++) {
			if (!(req.from >> from & req.to >> to & 1))
				continue;
			if (req.set)
				r->links[from][to].shape = req.shape;
			bytes += r->links[from][to].delivered;
		}
	}
	sendto(fd, &bytes, sizeof(bytes), MSG_DONTWAIT, (struct sockaddr *)&client, len);
}

static void relay_poll(struct relay *r)
{
	uint64_t now = clock_ns(), wait = SECOND_NS / 2;

	for (int from = 0; from < r->machines; from++) {
		for (int to = 0; to < r->machines; to++) {
			uint64_t next = link_deliver(&r->links[from][to], r->fds[to].fd, now);

			wait = min_u64(wait, next);
		}
	}
	if (ppoll(r->fds, r->machines + 1, &(struct timespec){ .tv_nsec = wait }, NULL) <= 0)
		return;
	for (int i = 0; i < r->machines; i++) {
		if (r->fds[i].revents & POLLERR)
			errx(1, "the device wan%d was removed", i + 1);
		if (r->fds[i].revents)
			device_read(r, i);
	}
	if (r->fds[r->machines].revents)
		control_read(r, r->fds[r->machines].fd);
}

static _Noreturn void serve(int control, const struct sockaddr_un *addr, int machines)
{
	static struct relay r;

	r.machines = machines;
	rng_seed(&r.rng, clock_ns());
	for (int i = 0; i < machines; i++) {
		r.fds[i] = (struct pollfd){ .fd = device_create(i), .events = POLLIN };
		for (int to = 0; to < machines; to++)
			STAILQ_INIT(&r.links[i][to].in_flight);
	}
	if (bind(control, (const struct sockaddr *)addr, sizeof(*addr)))
		err(1, "cannot listen on %s", addr->sun_path);
	r.fds[machines] = (struct pollfd){ .fd = control, .events = POLLIN };
	for (;;)
		relay_poll(&r);
}

static double number(const char *text, double max)
{
	char *end;
	double value = strtod(text, &end);

	if (end == text || *end || !(value >= 0 && value <= max))
		errx(2, "\"%s\" is not a number from 0 to %.0f", text, max);
	return value;
}

int main(int argc, char **argv)
{
	struct sockaddr_un addr = { .sun_family = AF_UNIX };
	struct request req = { .set = argc == 8 && !strcmp(argv[2], "set") };
	int fd = socket(AF_UNIX, SOCK_DGRAM, 0);
	uint64_t bytes;

	if (fd < 0)
		err(1, "cannot create a socket");
	snprintf(addr.sun_path, sizeof(addr.sun_path), "%s", argc > 1 ? argv[1] : "");
	if (argc == 4 && !strcmp(argv[2], "serve"))
		serve(fd, &addr, (int)number(argv[3], MACHINES_MAX));
	if (!req.set && (argc != 5 || strcmp(argv[2], "bytes")))
		errx(2, "usage: SOCKET serve N | set FROM TO DELAY LOSS MBIT | bytes FROM TO");
	req.from = (uint32_t)number(argv[3], (1 << MACHINES_MAX) - 1);
	req.to = (uint32_t)number(argv[4], (1 << MACHINES_MAX) - 1);
	if (req.set) {
		req.shape.delay_ns = (uint64_t)(number(argv[5], 60000) * 1e6);
		req.shape.loss_ppm = (uint64_t)(number(argv[6], 100) * 1e4);
		req.shape.bits_per_s = (uint64_t)(number(argv[7], 100000) * 1e6);
	}
	if (bind(fd, (struct sockaddr *)&addr, sizeof(addr.sun_family)) ||
	    connect(fd, (struct sockaddr *)&addr, sizeof(addr)) ||
	    write(fd, &req, sizeof(req)) < 0 || read(fd, &bytes, sizeof(bytes)) != sizeof(bytes))
		err(1, "no response from the relay at %s", addr.sun_path);
	if (!req.set)
		printf("%llu\n", (unsigned long long)bytes);
	return 0;
}
