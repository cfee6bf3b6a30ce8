/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Feature levels, and the function that a protocol change waits for (Documentation/design/level.rst). */
#ifndef _XOS_ENV_LEVEL_H
#define _XOS_ENV_LEVEL_H

#include <common/env/env.h>

/* Releases 0.1.0 to 0.3.0 had the levels 0 to 2. */
enum feature_level {
	FEATURE_LEVEL_0_4 = 3,
	FEATURE_LEVEL_0_5 = 4,
};

/* The oldest release that this one accepts as a peer, and its level. */
#define FEATURE_RELEASE_MIN "0.4.0"
#define FEATURE_LEVEL_MIN   FEATURE_LEVEL_0_4
/* The level of this release. */
#define FEATURE_LEVEL_MAX   FEATURE_LEVEL_0_5

/*
 * The level of the grid, as far as this agent knows. &env.feature_level is 0 until a new agent has
 * learnt it.
 */
static inline uint8_t feature_level(const struct env *env)
{
	return env->feature_level > FEATURE_LEVEL_MIN ? env->feature_level : FEATURE_LEVEL_MIN;
}

/*
 * The level of a release that reports only its version: FEATURE_LEVEL_MIN, or 0 for an older one.
 * @text ends with the version.
 */
static inline uint8_t feature_level_by_version(struct bytes text)
{
	struct bytes version = bytes_str(FEATURE_RELEASE_MIN);

	if (text.len < version.len)
		return 0;
	text = bytes_of(text.data + text.len - version.len, version.len);
	return bytes_eq(text, version) ? FEATURE_LEVEL_MIN : 0;
}

/*
 * May this agent send or store what @level introduced? Agents learn of a new level at different
 * times, so a receiver must accept both the old and the new form.
 */
static inline bool feature_level_reached(const struct env *env, enum feature_level level)
{
	return feature_level(env) >= level;
}

#endif
