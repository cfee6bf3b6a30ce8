/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The numbers of the mutants, for the programs that select one. */
#ifndef _XOS_BASE_MUTANT_ID_H
#define _XOS_BASE_MUTANT_ID_H

#include <common/base/mutant.h>

/* MUTANT_NONE is the correct code. The others are the lines of mutants.def. */
enum mutant_id {
	MUTANT_NONE,
#define MUTANT_DEF(name, what) MUTANT_##name,
#include <common/base/mutants.def>
#undef MUTANT_DEF
	MUTANT_COUNT
};

/* Enable one mutant and disable the others. Exists only with XOS_MUTANTS. */
void mutant_select(enum mutant_id id);

#endif
