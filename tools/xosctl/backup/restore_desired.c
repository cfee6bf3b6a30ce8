// SPDX-License-Identifier: GPL-2.0-or-later
/* Merge the desired state of a backup into that of the grid. No entry is removed. */
#include "restore.h"

#include <stdlib.h>

#include <grid/hub/backups.h>

#include "desired.h"

struct batch {
	struct desired_change changes[DESIRED_CHANGES_MAX];
	uint32_t n;
	size_t bytes;
};

/* These describe the machines at the time of the backup, not what the administrator wants. */
static bool is_transient(const char *kind)
{
	static const char *const kinds[] = { DESIRED_DRAIN, BACKUP_RESULT_KIND };

	for (size_t i = 0; i < sizeof(kinds) / sizeof(*kinds); i++) {
		if (!strcmp(kind, kinds[i]))
			return true;
	}
	return false;
}

static void flush(struct restore *r, struct batch *b)
{
	if (b->n && !r->status) {
		r->grid.changed = true;
		r->status = desired_write(b->changes, b->n, NULL);
	}
	b->n = 0;
	b->bytes = 0;
}

static void merge(struct restore *r, struct batch *b, const struct desired_entry *saved,
		  const struct desired_state *current)
{
	const struct desired_entry *e = desired_find(current, saved->kind, saved->name);

	if (is_transient(saved->kind) ||
	    (e && (bytes_eq(e->value, saved->value) || !strcmp(e->kind, DESIRED_REVOKED))))
		return;
	if (e && !r->replace) {
		char text[KEY_TEXT_MAX];

		backup_notice("the grid's %s '%s' differs from the backup and stays; 'replace' "
			      "overwrites it",
			      e->kind, key_text(bytes_str(e->name), text));
		return;
	}
	if (b->n == DESIRED_CHANGES_MAX || b->bytes + saved->value.len > DESIRED_VALUE_MAX)
		flush(r, b);
	b->bytes += saved->value.len;
	b->changes[b->n++] = (struct desired_change){ .kind = saved->kind,
						      .name = saved->name,
						      .value = saved->value,
						      .conditional = true,
						      .expected = e ? e->version : 0 };
}

void restore_desired(struct restore *r)
{
	struct desired_state *saved, *current = NULL;
	struct batch b = { .n = 0 };

	if (r->status || !r->report.desired)
		return;
	saved = check_desired(&r->index);
	if (saved)
		r->status = desired_read(&current);
	if (current) {
		/* Revocations first, in case the restore is interrupted. */
		desired_for_each(e, saved, DESIRED_REVOKED)
			merge(r, &b, e, current);
		for (uint32_t i = 0; i < saved->n; i++) {
			if (strcmp(saved->entries[i].kind, DESIRED_REVOKED))
				merge(r, &b, &saved->entries[i], current);
		}
		flush(r, &b);
	}
	free(saved);
	free(current);
}
