// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/secure/secure_impl.h>

#include <errno.h>
#include <string.h>

#include <common/base/mutant.h>

/* Release 0.2.0 reports this version too. */
#define OLD_VERSION " 0.1.0"

static bool is_too_old(struct bytes program)
{
	size_t len = strlen(OLD_VERSION);

	return program.len >= len && !memcmp(program.data + program.len - len, OLD_VERSION, len);
}

static uint32_t refused_index(const struct peer_releases *r, const struct xos_id *id)
{
	uint32_t i = 0;

	while (i < r->refused_n && !xos_id_eq(&r->refused[i].id, id))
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
	struct peer_releases *r = &s->releases;

	refused_remove(r, refused_index(r, &hello->id));
	if (!is_too_old(hello->program) || MUTANT(secure_old_release_accepted)) {
		r->supported |= !hello->checking;
		return r->checking ? -ECONNRESET : 0;
	}
	if (r->refused_n == RELEASE_REFUSED_MAX) {
		s->counters.release_evicted++;
		refused_remove(r, 0);
	}
	r->refused[r->refused_n++] = (struct env_peer){ hello->id, hello->addr };
	r->refused_ns = env_now(s->env);
	secure_refuse(s, &s->counters.release_refused, "stream",
		      "the peer runs release 0.1.0 or 0.2.0");
	return -EPROTONOSUPPORT;
}

bool release_is_refused(const struct secure *s, const struct xos_id *id)
{
	return refused_index(&s->releases, id) < s->releases.refused_n;
}

const struct peer_releases *secure_releases(const struct secure *s)
{
	return &s->releases;
}

void secure_check_only(struct secure *s)
{
	s->releases.checking = true;
	secure_stop(s);
}
