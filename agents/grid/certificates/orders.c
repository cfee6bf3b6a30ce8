// SPDX-License-Identifier: GPL-2.0-or-later
#include "orders.h"

#include <common/base/assert.h>
#include <common/base/crc32c.h>
#include <common/base/minmax.h>
#include <common/daemon/conf/names.h>
#include <grid/desired/sites.h>

static uint32_t checksum(const struct desired_state *s, const char *setting, uint32_t crc)
{
	const struct desired_entry *e = desired_find(s, SETTING_KIND, setting);

	return e ? crc32c(crc, e->value.data, e->value.len) : crc;
}

static uint32_t directory(const struct desired_state *s)
{
	return checksum(s, "acme.directory", 0);
}

uint64_t acme_record(const struct desired_state *s, const char *name, struct wire_acme_record *out)
{
	const struct desired_entry *e = desired_find(s, ACME_KIND, name);

	if (!e || wire_acme_record_decode(e->value, out))
		*out = (struct wire_acme_record){ .machine = bytes_str(""),
						  .error = bytes_str("") };
	/* The change of the directory was undone, so its failed orders need no retry. */
	if (out->switching && out->directory == directory(s)) {
		out->attempts = 0;
		out->attempted = out->running ? out->attempted : out->obtained;
		out->error = bytes_str("");
	}
	return e ? e->version : 0;
}

uint32_t acme_settings(const struct desired_state *s)
{
	return checksum(s, "acme.email", directory(s));
}

/* A time from a clock that was far ahead must not delay orders until the certificate expires. */
static uint64_t attempted(const struct wire_acme_record *r, uint64_t now_s)
{
	return r->attempted > now_s + ACME_LEASE_S ? 0 : r->attempted;
}

bool acme_leased(const struct wire_acme_record *r, uint64_t now_s)
{
	return r->running && now_s < attempted(r, now_s) + ACME_LEASE_S;
}

/* An authority may delay a renewal, but not until its expiry is reported as a problem. */
static uint64_t renewal(const struct wire_acme_record *r)
{
	uint64_t lifetime_s = r->expires - r->obtained;

	if (r->has_advised)
		return min_u64(r->advised, r->expires - lifetime_s * 3 / 10);
	return r->expires - lifetime_s / (lifetime_s <= ACME_SHORT_S ? 2 : 3);
}

/* Has the current directory issued the certificate, and has no order been needed since? */
static bool is_current(const struct desired_state *s, const struct wire_acme_record *r)
{
	return !r->attempts && !r->requested && r->expires && r->directory == directory(s);
}

uint64_t acme_due(const struct desired_state *s, const struct wire_acme_record *r, uint64_t now_s)
{
	uint64_t wait_s = r->running ? ACME_LEASE_S : 0;

	if (is_current(s, r))
		return max_u64(renewal(r), wait_s ? attempted(r, now_s) + wait_s : 0);
	if (r->attempts && !r->requested && r->settings == acme_settings(s))
		wait_s = max_u64(wait_s, ACME_BACKOFF_S << min_u64(r->attempts - 1, 16));
	return wait_s ? attempted(r, now_s) + min_u64(wait_s, ACME_BACKOFF_MAX_S) : 0;
}

static bool placement_of(const struct desired_state *s, const struct xos_addr *vip,
			 struct vip_placement *out)
{
	char name[XOS_ADDR_STR_MAX];
	const struct desired_entry *e =
		desired_find(s, VIP_PLACEMENT_KIND, vip_entry_name(vip, name));

	return e && !vip_placement_decode(e->value, out);
}

uint64_t acme_due_on(const struct desired_state *s, const struct wire_acme_record *r,
		     const struct xos_addr *vip, const char *machine, uint64_t now_s)
{
	uint32_t self = UINT32_MAX, first = 0;
	struct vip_placement p;

	/* The challenge would fail, and count against the authority's rate limit. */
	if (!placement_of(s, vip, &p) || !p.announced)
		return ACME_NEVER;
	for (uint32_t i = 0; i < p.n; i++) {
		if (bytes_eq(vip_member_machine(&p.members[i]), bytes_str(machine)))
			self = i;
		/* The cause of a failure may be local, so the next member tries next. */
		if (bytes_eq(vip_member_machine(&p.members[i]), r->machine))
			first = i + (r->attempts > 0);
	}
	if (self >= p.n || p.members[self].state == WIRE_VIP_STATE_STARTING ||
	    p.members[self].state == WIRE_VIP_STATE_DRAINED)
		return ACME_NEVER;
	return acme_due(s, r, now_s) + (self + p.n - first) % p.n * ACME_STAGGER_S;
}

bool acme_surveyed_on(const struct desired_state *s, const struct wire_acme_record *r,
		      const struct xos_addr *vip, const char *machine)
{
	struct vip_placement p;

	if (!is_current(s, r) || r->running || !placement_of(s, vip, &p))
		return false;
	for (const struct wire_vip_member *m = p.members; m < p.members + p.n; m++) {
		if (m->state == WIRE_VIP_STATE_SERVING || m->state == WIRE_VIP_STATE_UNHEALTHY)
			return bytes_eq(vip_member_machine(m), bytes_str(machine));
	}
	return false;
}

uint64_t acme_request_due(const struct desired_state *s, const struct wire_acme_record *r,
			  uint64_t now_s)
{
	uint64_t wait_s = r->attempts ? ACME_RETRY_S : ACME_RECENT_S;

	if (r->attempts && r->attempts <= ACME_FREE_RETRIES)
		return 0;
	return min_u64(acme_due(s, r, now_s), attempted(r, now_s) + wait_s);
}

void acme_begin(const struct desired_state *s, struct wire_acme_record *r, const char *machine,
		uint64_t now_s)
{
	xassert(!acme_leased(r, now_s));
	r->switching = r->expires && r->directory != directory(s) && !r->requested &&
		       (r->switching || !r->attempts);
	r->attempts = r->settings == acme_settings(s) ? r->attempts + 1 : 1;
	r->attempted = now_s;
	r->settings = acme_settings(s);
	r->machine = bytes_str(machine);
	r->running = true;
	r->requested = false;
}

void acme_extend(struct wire_acme_record *r, uint64_t now_s)
{
	xassert(r->running);
	r->attempted = now_s;
}

void acme_succeed(const struct desired_state *s, struct wire_acme_record *r, uint64_t expires_s,
		  uint64_t now_s)
{
	xassert(r->running && expires_s > now_s);
	r->obtained = now_s;
	r->expires = expires_s;
	r->directory = directory(s);
	r->attempts = 0;
	r->running = r->switching = r->has_advised = false;
	r->error = bytes_str("");
}

void acme_fail(struct wire_acme_record *r, const char *error)
{
	xassert(r->running && *error);
	r->running = false;
	r->error = bytes_of(error, strnlen(error, WIRE_ACME_RECORD_ERROR_LEN_MAX));
}

void acme_release(struct wire_acme_record *r)
{
	xassert(r->running && r->attempts);
	r->attempts--;
	r->running = false;
	r->requested = true;
}

/* The name spreads the renewals over the window. The same window always gives the same time. */
bool acme_advise(struct wire_acme_record *r, const char *name, uint64_t start_s, uint64_t end_s)
{
	uint64_t before = r->has_advised ? r->advised : ACME_NEVER;

	xassert(!r->running && start_s < end_s);
	r->advised = start_s + crc32c(0, name, strlen(name)) % (end_s - start_s);
	r->has_advised = true;
	return r->advised != before;
}

bool acme_restores(const struct desired_state *saved, const struct desired_state *current,
		   const struct desired_entry *e)
{
	return !strcmp(e->kind, ACME_KIND) && desired_find(saved, SITE_ACME_KIND, e->name) &&
	       !desired_find(current, SITE_ACME_KIND, e->name);
}

/* Until then, a site that is created again keeps its certificate and its backoff. */
bool acme_obsolete(const struct wire_acme_record *r, uint64_t now_s)
{
	return now_s > max_u64(r->expires, r->attempted + ACME_BACKOFF_MAX_S);
}
