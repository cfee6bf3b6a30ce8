// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/secure/pki/lifetime.h>

#include <string.h>
#include <time.h>

#include <common/base/siphash.h>

#define STAGGER_DIVISOR	   50
#define CAP_SPREAD_DIVISOR 100

/* A number in [0, @range) that depends on the identity only. */
static int64_t share_of(const struct xos_id *id, int64_t range)
{
	static const uint64_t key[2] = { 0, 0 };

	return range > 0 ? (int64_t)(siphash(key, id->b, XOS_ID_LEN) % (uint64_t)range) : 0;
}

int64_t lifetime_staggered(const struct xos_id *id, uint32_t days)
{
	int64_t life_s = days * LIFETIME_DAY_S;

	return life_s - share_of(id, life_s / STAGGER_DIVISOR);
}

int64_t lifetime_end(const struct xos_id *id, int64_t life_s, const struct cert_who *signer,
		     int64_t now_s)
{
	int64_t spread_s = (signer->not_after - signer->not_before) / CAP_SPREAD_DIVISOR;
	int64_t cap_s;

	if (spread_s > LIFETIME_CAP_SPREAD_S)
		spread_s = LIFETIME_CAP_SPREAD_S;
	cap_s = signer->not_after - share_of(id, spread_s);
	return now_s + life_s < cap_s ? now_s + life_s : cap_s;
}

int64_t lifetime_renew_at(const struct cert_who *who)
{
	return who->not_before + (who->not_after - who->not_before) / 3;
}

const char *lifetime_date(int64_t at_s, char out[LIFETIME_DATE_MAX])
{
	time_t at = (time_t)at_s;
	struct tm tm;

	if (!gmtime_r(&at, &tm) || !strftime(out, LIFETIME_DATE_MAX, "%Y-%m-%d %H:%M:%S UTC", &tm))
		memcpy(out, "?", 2);
	return out;
}
