// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The requests that other members relay to this one's servers have no socket at the vip, so a drain
 * queries vnoded for them. vnoded accepts no more from the first query on, so the count only falls.
 */
#include "local.h"

#include <stdlib.h>

#include <common/base/assert.h>
#include <grid/desired/site_files.h>

/* After this silence, the other members have reset what they relayed through a hung vnoded. */
#define SILENCE_NS (15 * ENV_SEC)

/*
 * The connection @fd has a query in flight since @sent_ns. @left is from the previous response.
 * @fd is -1 if vnoded does not run or does not know the query, as in release 0.4.0.
 */
struct relayed {
	int fd;
	uint64_t sent_ns;
	uint32_t left;
};

static void disconnect(struct relayed *r)
{
	if (r->fd >= 0)
		close(r->fd);
	*r = (struct relayed){ .fd = -1 };
}

void relayed_close(struct local_vip *v)
{
	if (v->relayed)
		disconnect(v->relayed);
	free(v->relayed);
	v->relayed = nullptr;
}

static bool query(struct local_vip *v, bool close)
{
	const struct wire_vip_relay_drain m = { .vip = v->addr, .close = close };
	uint8_t memory[WIRE_VIP_RELAY_DRAIN_SIZE_MAX];
	struct buf b = buf_of(memory, sizeof(memory));

	v->relayed->sent_ns = env_now(v->all->env);
	return !wire_vip_relay_drain_encode(&m, &b) &&
	       site_relay_send(v->relayed->fd, buf_bytes(&b));
}

/* Until its first response, vnoded counts as one connection. */
static bool begin(struct local_vip *v, bool close)
{
	v->relayed = malloc(sizeof(*v->relayed));
	xassert(v->relayed);
	*v->relayed = (struct relayed){ .fd = site_relay_connect(v->all->agent->config->run_dir),
					.left = 1 };
	return v->relayed->fd >= 0 && query(v, close);
}

/* Return: false if the connection has ended. */
static bool follow(struct local_vip *v, bool close, struct dserver_drain *drain)
{
	uint8_t memory[WIRE_VIP_RELAY_LEFT_SIZE_MAX];
	struct buf b = buf_of(memory, sizeof(memory));
	int err = site_relay_recv(v->relayed->fd, &b);
	struct wire_vip_relay_left m;

	if (err == -EAGAIN && env_now(v->all->env) - v->relayed->sent_ns > SILENCE_NS)
		v->relayed->left = 0;
	if (err || wire_vip_relay_left_decode(buf_bytes(&b), &m))
		return err == -EAGAIN;
	v->relayed->left = m.left;
	drain->closed += m.closed;
	return query(v, close);
}

/* A vnoded that starts later gets no requests, because the other members know of the drain by then. */
void relayed_count(struct local_vip *v, bool close, struct dserver_drain *drain)
{
	if (v->relayed && v->relayed->fd < 0)
		return;
	if (!(v->relayed ? follow(v, close, drain) : begin(v, close)))
		disconnect(v->relayed);
	drain->left += v->relayed->left;
}
