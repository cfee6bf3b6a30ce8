// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/secure/renewal/grace.h>

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <common/secure/file_batch.h>
#include <common/secure/pki/lifetime.h>

#define LINE_LEN 24

/* Days after @day were recorded while the clock was ahead. */
static void append(struct grace *g, int64_t day)
{
	while (g->n && g->days[g->n - 1] >= day)
		g->n--;
	if (g->n == GRACE_DAYS_MAX)
		memmove(g->days, g->days + 1, --g->n * sizeof(*g->days));
	g->days[g->n++] = day;
}

void grace_load(struct grace *g, const char *dir)
{
	char path[SECURE_PATH_MAX], reason[SECURE_REASON_MAX], *end;
	struct secure_blob text;

	g->n = 0;
	if (!*dir || secure_file_read(secure_path(path, dir, GRACE_FILE), false, &text, reason))
		return;
	for (char *at = (char *)text.data;; at = end) {
		int64_t day = strtoll(at, &end, 10);

		if (end == at)
			break;
		append(g, day);
	}
	secure_blob_wipe(&text);
}

void grace_record(struct grace *g, const char *dir, int64_t now_s)
{
	char path[SECURE_PATH_MAX], text[GRACE_DAYS_MAX * LINE_LEN];
	int64_t day = now_s / LIFETIME_DAY_S;
	size_t len = 0;

	if (g->n && g->days[g->n - 1] == day)
		return;
	append(g, day);
	for (uint32_t i = 0; i < g->n; i++)
		len += (size_t)snprintf(text + len, sizeof(text) - len, "%" PRId64 "\n",
					g->days[i]);
	/* Only xosd may be able to write here. A failed write is repeated the next day. */
	if (*dir)
		file_write_later(secure_path(path, dir, GRACE_FILE), 0644, bytes_of(text, len),
				 NULL, NULL);
}

uint32_t grace_used(const struct grace *g, int64_t expired_s, int64_t now_s)
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < g->n; i++)
		n += g->days[i] > expired_s / LIFETIME_DAY_S &&
		     g->days[i] <= now_s / LIFETIME_DAY_S;
	return n;
}
