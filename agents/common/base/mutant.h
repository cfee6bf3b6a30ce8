/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Planted bugs, one at a time and chosen at run time, that the simulator has
 * to find: they test the tests. They exist only in a build with -DXOS_MUTANTS
 * (make sim-mutants); everywhere else MUTANT() is the constant false and the
 * bug is not in the binary.
 */
#ifndef _XOS_BASE_MUTANT_H
#define _XOS_BASE_MUTANT_H

#include <stdbool.h>

#ifdef XOS_MUTANTS
/* The linker checks the name, so a new line in mutants.def recompiles no user of this macro. */
#define MUTANT(name)                          \
	({                                    \
		extern bool mutant_on_##name; \
		mutant_on_##name;             \
	})
#else
/**
 * MUTANT() - is this planted bug switched on?
 * @name: a name from mutants.def
 *
 * Return: true to misbehave as the list says.
 */
#define MUTANT(name) ((void)#name, false)
#endif

#endif
