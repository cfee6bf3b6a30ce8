// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/daemon/conf/units.h>

#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <strings.h>

#define DIGITS_MAX 19

/* A unit with its spellings, in milliseconds or bytes. */
struct unit {
	const char *names;
	uint64_t size;
};

static const struct unit times[] = {
	{ "ms msec millisecond milliseconds", 1 },
	{ "s sec secs second seconds", 1000 },
	{ "m min mins minute minutes", 60000 },
	{ "h hr hour hours", 3600000 },
	{ "d day days", 86400000 },
	{ NULL, 0 },
};

static const struct unit sizes[] = {
	{ "B byte bytes", 1 },	    { "K Ki KiB", 1ULL << 10 },
	{ "M Mi MiB", 1ULL << 20 }, { "G Gi GiB", 1ULL << 30 },
	{ "T Ti TiB", 1ULL << 40 }, { "kB", 1000 },
	{ "MB", 1000000 },	    { "GB", 1000000000 },
	{ "TB", 1000000000000 },    { NULL, 0 },
};

/* The unit in which each type of option is stored. */
static const struct base {
	const struct unit *units;
	const char *name;
	uint64_t size;
} bases[] = {
	[CONFIG_UINT] = { NULL, NULL, 1 },
	[CONFIG_MS] = { times, "milliseconds", 1 },
	[CONFIG_SECONDS] = { times, "seconds", 1000 },
	[CONFIG_MINUTES] = { times, "minutes", 60000 },
	[CONFIG_DAYS] = { times, "days", 86400000 },
	[CONFIG_BYTES] = { sizes, "bytes", 1 },
	[CONFIG_KIB] = { sizes, "KiB", 1ULL << 10 },
	[CONFIG_MIB] = { sizes, "MiB", 1ULL << 20 },
};

/* Return: the size of the unit, 0 if it is unknown. */
static uint64_t unit_size(const struct unit *units, const char *text)
{
	size_t len = strlen(text), n;

	/* Rates are sizes per second. */
	if (units == sizes && len > 2 && !strcmp(text + len - 2, "/s"))
		len -= 2;
	for (const struct unit *u = units; u && u->names; u++) {
		for (const char *name = u->names; *name; name += n + (name[n] == ' ')) {
			n = strcspn(name, " ");
			if (n == len && !strncasecmp(name, text, len))
				return u->size;
		}
	}
	return 0;
}

static bool convert(const struct base *base, const char *p, unsigned __int128 *out)
{
	unsigned __int128 value = 0, divisor = base->size;
	bool fraction = false;
	int digits = 0;
	uint64_t size;

	for (; isdigit((unsigned char)*p); p++) {
		value = value * 10 + (unsigned int)(*p - '0');
		divisor *= fraction ? 10 : 1;
		digits += value || fraction;
		if (digits > DIGITS_MAX)
			return false;
		if (!fraction && p[1] == '.' && isdigit((unsigned char)p[2])) {
			fraction = true;
			p++;
		}
	}
	p += strspn(p, " \t");
	/* Without a unit, "1.000" could be one or a thousand. */
	if (!*p && fraction)
		return false;
	size = *p ? unit_size(base->units, p) : base->size;
	*out = value * size / divisor;
	return size && value * size % divisor == 0;
}

bool conf_unit_ambiguous(const struct config_option *o, const char *text)
{
	return (size_t)o->type < sizeof(bases) / sizeof(*bases) && bases[o->type].units == times &&
	       !strcmp(text + strspn(text, "0123456789. \t"), "M");
}

int conf_number_parse(const struct config_option *o, const char *text, uint64_t *out, char *reason)
{
	const struct base *base = &bases[o->type];
	unsigned __int128 value;
	char hint[96] = "";

	if (isdigit((unsigned char)*text) && convert(base, text, &value) && value >= o->min &&
	    value <= o->max) {
		*out = (uint64_t)value;
		return 0;
	}
	if (base->units)
		snprintf(hint, sizeof(hint), " (whole %s; or add a unit: %s)", base->name,
			 base->units == times ? "ms, s, min, h, d" : "KiB, MiB, GiB");
	snprintf(reason, CONFIG_REASON_MAX,
		 "%s: a number from %" PRIu64 " to %" PRIu64 " is expected%s, not '%s'", o->name,
		 o->min, o->max, hint, text);
	return -EINVAL;
}
