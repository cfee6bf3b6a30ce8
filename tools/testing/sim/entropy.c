// SPDX-License-Identifier: GPL-2.0-or-later
#include "entropy.h"

#include <stdbool.h>
#include <sys/random.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <gnutls/crypto.h>

#include <common/base/rng.h>

static struct rng entropy;
static bool seeded;

/* Replaces the C library's function, also for shared libraries. */
__attribute__((visibility("default"))) ssize_t getrandom(void *buffer, size_t length,
							 unsigned int flags)
{
	if (!seeded)
		return syscall(SYS_getrandom, buffer, length, flags);
	for (size_t i = 0; i < length; i++)
		((uint8_t *)buffer)[i] = (uint8_t)rng_next(&entropy);
	return (ssize_t)length;
}

/* Replaces the generator of GnuTLS, whose output does not depend on getrandom() alone. */
__attribute__((visibility("default"))) int gnutls_rnd(gnutls_rnd_level_t level, void *data,
						      size_t len)
{
	return getrandom(data, len, 0) == (ssize_t)len ? 0 : GNUTLS_E_RANDOM_FAILED;
}

void entropy_seed(uint64_t seed)
{
	rng_seed(&entropy, seed);
	seeded = true;
}
