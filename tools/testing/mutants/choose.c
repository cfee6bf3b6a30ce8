// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Linked into the unit tests of the mutants build. XOS_MUTANT names the mutant
 * to switch on, XOS_TEST the one test to run.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>

#include <common/base/mutant_id.h>

#ifdef XOS_MUTANTS
static const char *const names[MUTANT_COUNT] = {
	"none",
#define MUTANT_DEF(mutant, what) #mutant,
#include <common/base/mutants.def>
#undef MUTANT_DEF
};

__attribute__((constructor)) static void choose(void)
{
	const char *mutant = getenv("XOS_MUTANT");
	enum mutant_id id = MUTANT_NONE;
	const char *test = getenv("XOS_TEST");

	if (test)
		cmocka_set_test_filter(test);
	if (!mutant)
		return;
	while (id < MUTANT_COUNT && strcmp(names[id], mutant) != 0)
		id++;
	mutant_select(id);
	if (id == MUTANT_COUNT) {
		fprintf(stderr, "XOS_MUTANT: %s is not in mutants.def\n", mutant);
		_Exit(125);
	}
}
#endif
