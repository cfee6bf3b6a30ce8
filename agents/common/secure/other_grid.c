// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/secure/secure_impl.h>

#include <errno.h>
#include <string.h>

/* Another peer replaces the recorded one only after this time, so that the report is stable. */
#define KEEP_NS (30 * ENV_SEC)

const struct other_grid *secure_other_grid(const struct secure *s)
{
	return &s->other_grid;
}

int other_grid_refuse(struct env_session *session, enum trust_verdict verdict)
{
	struct secure *s = session->secure;
	struct other_grid *o = &s->other_grid;
	uint64_t now = env_now(s->env);

	/* Any client can state an ID, so only a verified node is reported to the administrator. */
	if (verdict == TRUST_GOOD &&
	    (!o->seen_ns || now - o->seen_ns >= KEEP_NS || !strcmp(o->name, session->who.name))) {
		*o = (struct other_grid){ now, "", session->addr, session->rebuild };
		o->addr.port = 0;
		memcpy(o->name, session->who.name, sizeof(o->name));
	}
	secure_refuse(
		s, &s->counters.stream_rebuild, "stream",
		"the peer is of another grid, because one of the two was rebuilt from a backup");
	member_alert(session->io.tls, TRUST_VO);
	return -EACCES;
}
