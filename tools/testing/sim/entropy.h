/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Random numbers for code that does not use struct env: GnuTLS and the hash tables of the store. */
#ifndef _XOS_SIM_ENTROPY_H
#define _XOS_SIM_ENTROPY_H

#include <stdint.h>

/* From now on getrandom() depends only on @seed. */
void entropy_seed(uint64_t seed);

#endif
