// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/daemon/conf/legacy.h>

#include <string.h>

#include <common/daemon/datadir.h>

#define MARKER "config-syntax-2"

static int refuse(struct args *a, const struct config_source *s)
{
	const char *quote = strchr(s->legacy, '"') ? "'" : "\"";

	return args_refuse(
		a, s->legacy_line,
		"this node last ran with a version that read quotes and comments as "
		"part of this value. To keep that value, write %s%s%s; to change it, write "
		"the new value without quotes or a comment for one start",
		quote, s->legacy, quote);
}

int conf_legacy_check(struct args *a, const char *data_dir)
{
	const struct config_source *dir = args_source(a, data_dir);

	if (dir->legacy_line && datadir_has(dir->legacy, "identity"))
		return refuse(a, dir);
	if (!datadir_has(data_dir, "identity") || datadir_has(data_dir, MARKER))
		return 0;
	/* The data was found at the new reading of data-dir, so that one is settled. */
	for (const struct config_source *s = a->sources; s < a->sources + CONFIG_OPTIONS_MAX; s++) {
		if (s->legacy_line && s != dir)
			return refuse(a, s);
	}
	return 0;
}

void conf_legacy_end(const char *data_dir)
{
	/* Without the file, the next start is only stricter than it needs to be. */
	datadir_mark(data_dir, MARKER);
}
