// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/secure/secure_impl.h>

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include <common/base/minmax.h>
#include <common/base/mutant.h>
#include <common/env/level.h>

static struct release_peer peer_of(const struct wire_peer_hello *hello)
{
	struct release_peer p = { .peer = { hello->id, hello->addr } };
	size_t start = hello->program.len, n = 0;

	if (hello->machine.len)
		memcpy(p.machine, hello->machine.data, hello->machine.len);
	while (start && hello->program.data[start - 1] > ' ' &&
	       hello->program.data[start - 1] <= '~')
		start--;
	while (start < hello->program.len && n < sizeof(p.version) - 1)
		p.version[n++] = (char)hello->program.data[start++];
	/* Both report the same version. */
	if (!strcmp(p.version, "0.1.0"))
		strcpy(p.version, "0.1.0 or 0.2.0");
	return p;
}

static uint32_t refused_index(const struct peer_releases *r, const struct xos_id *id)
{
	uint32_t i = 0;

	while (i < r->refused_n && !xos_id_eq(&r->refused[i].peer.id, id))
		i++;
	return i;
}

static void refused_remove(struct peer_releases *r, uint32_t i)
{
	if (i >= r->refused_n)
		return;
	r->refused_n--;
	memmove(r->refused + i, r->refused + i + 1, (r->refused_n - i) * sizeof(*r->refused));
}

int release_greeted(struct secure *s, const struct wire_peer_hello *hello)
{
	uint8_t level = hello->has_level ? hello->level : feature_level_by_version(hello->program);
	struct release_peer peer = peer_of(hello);
	struct peer_releases *r = &s->releases;
	char why[64];

	refused_remove(r, refused_index(r, &hello->id));
	if (level >= feature_level(s->env) || MUTANT(secure_old_release_accepted)) {
		if (hello->checking)
			return r->checking ? -ECONNRESET : 0;
		r->supported = true;
		r->grid_level = (uint8_t)max_u64(r->grid_level, hello->grid_level);
		if (!hello->has_level)
			r->previous = peer;
		return r->checking && hello->has_level ? -ECONNRESET : 0;
	}
	if (r->refused_n == RELEASE_REFUSED_MAX) {
		s->counters.release_evicted++;
		refused_remove(r, 0);
	}
	peer.heard = r->hears_older && level >= FEATURE_LEVEL_MIN;
	r->refused[r->refused_n++] = peer;
	r->refused_ns = env_now(s->env);
	if (peer.heard)
		return 0;
	snprintf(why, sizeof(why), "the peer runs release %s", peer.version);
	secure_refuse(s, &s->counters.release_refused, "stream", why);
	return -EPROTONOSUPPORT;
}

bool release_is_refused(const struct secure *s, const struct xos_id *id)
{
	uint32_t i = refused_index(&s->releases, id);

	return i < s->releases.refused_n && !s->releases.refused[i].heard;
}

const struct peer_releases *secure_releases(const struct secure *s)
{
	return &s->releases;
}

void secure_hear_older(struct secure *s)
{
	s->releases.hears_older = true;
}

void secure_check_only(struct secure *s)
{
	s->releases.checking = true;
	secure_stop(s);
}
