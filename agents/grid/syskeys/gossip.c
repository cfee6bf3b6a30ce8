// SPDX-License-Identifier: GPL-2.0-or-later
/* Exchanging versions and values with the gossip peers of the member table. The image has the same encoding. */
#include "image.h"
#include "syskeys_priv.h"

#include <common/base/be.h>
#include <common/wire/generated/overlay.h>

#define PART_MAX      WIRE_SYSKEYS_PART_DATA_LEN_MAX
/* Bytes of an encoded part besides its data, with the length that precedes it in an image. */
#define PART_OVERHEAD 256
#define PULL_NS	      (3 * ENV_SEC)

static void send_to(struct syskeys *s, const struct wire_msg *type, const void *m,
		    const struct env_peer *to)
{
	ring_link_send(node_link(s->config.node), type, m, to, true);
}

static struct wire_syskeys_version version_of(const struct syskey_copy *c)
{
	struct wire_syskeys_version v = c->version;

	v.members |= c->notice_ns ? SYSKEY_NOTICED : 0;
	return v;
}

static void versions_send(struct syskeys *s, const struct env_peer *to, uint64_t sent_ns,
			  bool response)
{
	struct wire_syskeys_version versions[SYSKEYS];
	struct wire_syskeys_gossip m = { .grid = s->grid,
					 .sent = sent_ns,
					 .response = response,
					 .leased = ring_leased(s->ring),
					 .versions.v = versions };

	for (const struct syskey_copy *c = s->copy; c < s->copy + SYSKEYS; c++) {
		struct wire_syskeys_version *v = &versions[m.versions.n];

		*v = version_of(c);
		v->age = env_now(s->env) - c->confirmed_ns;
		v->has_age = response && c->confirmed_ns;
		m.versions.n += c->value != NULL;
	}
	send_to(s, &wire_syskeys_gossip_msg, &m, to);
}

static void contact(struct syskeys *s, uint64_t sent_ns)
{
	if (!syskeys_in_contact(s))
		s->contact_since_ns = env_now(s->env);
	s->contact_ns = max_u64(s->contact_ns, sent_ns);
}

void syskeys_gossip(struct syskeys *s, bool all_peers)
{
	struct env_peer peers[MEMBERS_PEERS_MAX];
	uint32_t n = members_peers(s->ring, peers);

	s->rounds++;
	for (uint32_t i = 0; i < n; i++) {
		if (all_peers || i == s->rounds % n)
			versions_send(s, &peers[i], env_now(s->env), false);
	}
	if (s->running == 1 && ring_leased(s->ring))
		contact(s, env_now(s->env));
}

static void pull_send(struct syskey_copy *c, const struct env_peer *to)
{
	struct syskeys *s = c->all;
	struct wire_syskeys_pull m = { .grid = s->grid,
				       .key = (uint8_t)(c - s->copy),
				       .offset = (uint32_t)c->pull.value.len };

	c->pull.until_ns = env_now(s->env) + PULL_NS;
	send_to(s, &wire_syskeys_pull_msg, &m, to);
}

void syskey_pull(struct syskey_copy *c)
{
	if (syskey_outdated(c) && c->source.addr.port && env_now(c->all->env) >= c->pull.until_ns)
		pull_send(c, &c->source);
}

static void version_heard(struct syskey_copy *c, const struct env_peer *from,
			  const struct wire_syskeys_version *v)
{
	bool news = v->order > c->heard.order;

	if (c->value && syskey_same(v, &c->version)) {
		c->version.order = max_u64(c->version.order, v->order);
		return;
	}
	if (v->order < c->heard.order || (c->value && v->order <= c->version.order))
		return;
	c->heard = *v;
	c->source = *from;
	if (news && !c->failing)
		syskey_doubt(c);
	if (c->failing)
		syskey_pull(c);
}

static void gossip_recv(struct syskeys *s, const struct env_peer *from,
			const struct wire_syskeys_gossip *m)
{
	bool timely = m->response && env_now(s->env) - m->sent < SYSKEYS_CONTACT_NS;
	struct wire_syskeys_version v;
	size_t pos = 0;

	while (wire_syskeys_version_list_next(&m->versions, &pos, &v)) {
		struct syskey_copy *c = v.key < SYSKEYS ? &s->copy[v.key] : NULL;

		if (!c)
			continue;
		version_heard(c, from, &v);
		/* Notices reach only the owners. */
		if ((v.members & SYSKEY_NOTICED) && m->leased && !ring_leased(s->ring) &&
		    syskey_same(&v, &c->version))
			syskey_notice(c, 0);
		if (timely && v.has_age && v.age < m->sent && syskey_same(&v, &c->version))
			c->confirmed_ns = max_u64(c->confirmed_ns, m->sent - v.age);
	}
	/* Only nodes with a lease declare members down, so only they notice that they are a minority. */
	if (timely && (m->leased || ring_leased(s->ring)))
		contact(s, m->sent);
	if (!m->response)
		versions_send(s, from, m->sent, true);
}

static struct wire_syskeys_part part_at(const struct syskey_copy *c, uint32_t offset)
{
	offset = offset < c->version.len ? offset : 0;
	return (struct wire_syskeys_part){
		.grid = c->all->grid,
		.version = version_of(c),
		.offset = offset,
		.data = bytes_of(c->value + offset, min_u64(c->version.len - offset, PART_MAX)),
	};
}

/* Return: whether the next part should be requested. */
static bool part_take(struct syskey_copy *c, const struct wire_syskeys_part *m)
{
	struct syskey_pull *p = &c->pull;
	uint8_t *value;

	if (c->value && m->version.order <= c->version.order)
		return false;
	if (!p->value.data || !syskey_same(&m->version, &p->version)) {
		free(p->value.data);
		p->value = buf_of(malloc(m->version.len + 1), m->version.len);
		p->version = m->version;
	}
	if (!p->value.data || m->offset != p->value.len ||
	    buf_append(&p->value, m->data.data, m->data.len))
		return false;
	if (p->value.len < p->version.len)
		return m->data.len;
	value = p->value.data;
	p->value = (struct buf){ 0 };
	p->until_ns = 0;
	syskey_install(c, &p->version, value, true);
	return false;
}

bool syskeys_recv(struct syskeys *s, const struct env_peer *from, const struct wire_header *h)
{
	bool ready = s->started && s->grid && s->grid == ring_grid(s->ring);
	struct wire_ring_describe describe;
	struct wire_syskeys_gossip gossip;
	struct wire_syskeys_pull pull;
	struct wire_syskeys_part part;

	if (!wire_syskeys_gossip_body_decode(h, &gossip)) {
		if (ready && gossip.grid == s->grid)
			gossip_recv(s, from, &gossip);
	} else if (!wire_syskeys_pull_body_decode(h, &pull)) {
		if (!ready || pull.grid != s->grid || pull.key >= SYSKEYS ||
		    !s->copy[pull.key].value)
			return true;
		part = part_at(&s->copy[pull.key], pull.offset);
		send_to(s, &wire_syskeys_part_msg, &part, from);
	} else if (!wire_syskeys_part_body_decode(h, &part)) {
		if (ready && part.grid == s->grid && part.version.key < SYSKEYS &&
		    s->copy[part.version.key].pull.until_ns &&
		    part_take(&s->copy[part.version.key], &part))
			pull_send(&s->copy[part.version.key], from);
	} else if (!wire_ring_describe_body_decode(h, &describe)) {
		if (describe.notice)
			syskey_notice(&s->copy[SYSKEY_FLUSH], RING_NOTICE_NS);
		/* The ring responds. */
		return false;
	} else {
		return false;
	}
	return true;
}

static void image_add(struct buf *image, const struct wire_syskeys_part *part)
{
	uint8_t *len = buf_reserve(image, sizeof(uint32_t));
	struct buf msg = buf_of(image->data + image->len, image->cap - image->len);

	if (wire_encode(&wire_syskeys_part_msg, part, &msg))
		msg.len = 0;
	be32_store(len, (uint32_t)msg.len);
	image->len += msg.len;
}

struct buf syskeys_image(const struct syskeys *s)
{
	const struct syskey_copy *c;
	struct buf image;
	size_t size = 0;

	for (c = s->copy; c < s->copy + SYSKEYS; c++)
		size += c->version.len + (c->version.len / PART_MAX + 1) * PART_OVERHEAD;
	image = buf_of(malloc(size), size);
	for (c = s->copy; image.data && c < s->copy + SYSKEYS; c++) {
		for (uint32_t at = 0; c->value && (!at || at < c->version.len); at += PART_MAX) {
			struct wire_syskeys_part part = part_at(c, at);

			image_add(&image, &part);
		}
	}
	return image;
}

/* Each message has a checksum. Loading ends at the first damaged one. */
void syskeys_load(struct syskeys *s, struct bytes image)
{
	struct wire_syskeys_part part;

	while (syskeys_image_next(&image, &part)) {
		s->grid = part.grid;
		if (part.version.key < SYSKEYS)
			part_take(&s->copy[part.version.key], &part);
	}
}
