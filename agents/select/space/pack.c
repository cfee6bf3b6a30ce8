// SPDX-License-Identifier: GPL-2.0-or-later
#include <select/space/pack.h>

#include <errno.h>

#include <common/base/be.h>
#include <select/space/space.h>

/* The first byte of a node. */
#define AGE_MASK      0x3f
#define ADDR_IPV4     0x80
#define KEY_BYTES     12
#define VERSION_BYTES 6

static const uint8_t mapped[12] = { [10] = 0xff, [11] = 0xff };

/* Address and port; the rest of IPv4 ones is known. */
static int pack_peer(const struct env_peer *p, bool ipv4, struct buf *out)
{
	uint8_t port[2];
	int ret;

	be16_store(port, p->addr.port);
	ret = buf_append(out, p->id.b, sizeof(p->id.b));
	if (!ret)
		ret = ipv4 ? buf_append(out, p->addr.ip + sizeof(mapped), 4) :
			     buf_append(out, p->addr.ip, sizeof(p->addr.ip));
	return ret ? ret : buf_append(out, port, sizeof(port));
}

static int pack_one(const struct contact *c, bool sender, struct buf *out)
{
	bool ipv4 = !memcmp(c->peer.addr.ip, mapped, sizeof(mapped));
	uint8_t first = c->age < AGE_MASK ? (uint8_t)c->age : AGE_MASK, rest[24];
	int ret;

	if (ipv4 && !sender)
		first |= ADDR_IPV4;
	ret = buf_append(out, &first, 1);
	if (!ret && !sender)
		ret = pack_peer(&c->peer, ipv4, out);
	be64_store(rest, c->key.w[0]);
	be32_store(rest + 8, (uint32_t)(c->key.w[1] >> 32));
	be64_store(rest + KEY_BYTES, c->version << 16);
	return ret ? ret : buf_append(out, rest, KEY_BYTES + VERSION_BYTES);
}

int pack_contacts(const struct gossip_msg *msg, struct buf *out)
{
	int ret = 0;

	for (uint32_t i = 0; i < msg->n && !ret; i++)
		ret = pack_one(&msg->v[i], !i, out);
	return ret;
}

/* The next bytes; NULL when there are not so many. */
static const uint8_t *take(struct bytes *in, size_t len)
{
	const uint8_t *p = in->data;

	if (in->len < len)
		return NULL;
	*in = bytes_of(p + len, in->len - len);
	return p;
}

static bool unpack_peer(struct bytes *in, bool ipv4, struct env_peer *out)
{
	const uint8_t *p = take(in, sizeof(out->id.b) + (ipv4 ? 4 : sizeof(out->addr.ip)) + 2);

	if (!p)
		return false;
	memcpy(out->id.b, p, sizeof(out->id.b));
	p += sizeof(out->id.b);
	if (ipv4) {
		memcpy(out->addr.ip, mapped, sizeof(mapped));
		memcpy(out->addr.ip + sizeof(mapped), p, 4);
		p += 4;
	} else {
		memcpy(out->addr.ip, p, sizeof(out->addr.ip));
		p += sizeof(out->addr.ip);
	}
	out->addr.port = be16_load(p);
	return true;
}

static bool unpack_one(struct bytes *in, const struct env_peer *sender, struct contact *out)
{
	const uint8_t *first = take(in, 1), *p;

	if (!first)
		return false;
	*out = (struct contact){ .age = *first & AGE_MASK };
	if (sender)
		out->peer = *sender;
	else if (!unpack_peer(in, *first & ADDR_IPV4, &out->peer))
		return false;
	p = take(in, KEY_BYTES + VERSION_BYTES);
	if (!p)
		return false;
	out->key.w[0] = be64_load(p);
	out->key.w[1] = (uint64_t)be32_load(p + 8) << 32;
	space_key_end(&out->key, &out->peer.id);
	p += KEY_BYTES;
	out->version = (uint64_t)be16_load(p) << 32 | be32_load(p + 2);
	return true;
}

int unpack_contacts(struct bytes in, const struct env_peer *from, struct gossip_msg *msg)
{
	for (msg->n = 0; in.len; msg->n++) {
		if (msg->n == GOSSIP_MSG_MAX ||
		    !unpack_one(&in, msg->n ? NULL : from, &msg->v[msg->n]))
			return -EBADMSG;
	}
	return msg->n ? 0 : -EBADMSG;
}
