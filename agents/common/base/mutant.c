// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/base/mutant_id.h>

#ifdef XOS_MUTANTS
#define MUTANT_DEF(name, what) bool mutant_on_##name;
#include <common/base/mutants.def>
#undef MUTANT_DEF

void mutant_select(enum mutant_id id)
{
#define MUTANT_DEF(name, what) mutant_on_##name = id == MUTANT_##name;
#include <common/base/mutants.def>
#undef MUTANT_DEF
}
#endif
