// SPDX-License-Identifier: GPL-2.0-or-later
/* Format 4 has the tables of format 5 but no patches in its journal, so only the number changes. */
#include <common/store/migrate/migrate.h>

#include <common/store/sqlite/long_values.h>

int64_t migrate_sqlite4(int64_t format)
{
	return format == 4 ? LONG_VALUES_FORMAT : format;
}
