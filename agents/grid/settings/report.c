// SPDX-License-Identifier: GPL-2.0-or-later
#include <grid/settings/report.h>

bool report_add(struct buf *report, const char *keyword, const char *name, const char *value)
{
	size_t left = report->cap - report->len;
	int n = snprintf((char *)report->data + report->len, left, "%s %s %.*s\n", keyword, name,
			 CONFIG_REASON_MAX - 1, value);

	if ((size_t)n >= left)
		return false;
	report->len += (size_t)n;
	return true;
}

/* Take the bytes up to @separator, and drop the separator. */
static struct bytes split(struct bytes *rest, char separator)
{
	const uint8_t *end = memchr(rest->data, separator, rest->len);
	struct bytes head = bytes_of(rest->data, end ? (size_t)(end - rest->data) : rest->len);
	size_t used = head.len + (end != NULL);

	*rest = bytes_of(rest->data + used, rest->len - used);
	return head;
}

/* Take the next line with @keyword, and with @name unless that is NULL. */
static bool take(struct bytes *rest, const char *keyword, const char *name, struct report_line *out)
{
	while (rest->len) {
		struct bytes line = split(rest, '\n'), found;

		if (!bytes_eq(split(&line, ' '), bytes_str(keyword)))
			continue;
		found = split(&line, ' ');
		if (name && !bytes_eq(found, bytes_str(name)))
			continue;
		snprintf(out->name, sizeof(out->name), "%.*s", (int)found.len, found.data);
		snprintf(out->value, sizeof(out->value), "%.*s", (int)line.len,
			 line.len ? (const char *)line.data : "");
		return true;
	}
	return false;
}

bool report_next(struct bytes *rest, const char *keyword, struct report_line *out)
{
	return take(rest, keyword, NULL, out);
}

bool report_find(struct bytes report, const char *keyword, const char *name,
		 struct report_line *out)
{
	return take(&report, keyword, name, out);
}

bool report_differs(struct bytes a, struct bytes b, struct report_line *in_a,
		    struct report_line *in_b)
{
	while (report_next(&a, REPORT_SHARED, in_a)) {
		if (report_find(b, REPORT_SHARED, in_a->name, in_b) &&
		    strcmp(in_a->value, in_b->value) != 0)
			return true;
	}
	return false;
}

bool report_address(struct bytes report, const char *keyword, const char *name,
		    struct xos_addr *out)
{
	struct report_line line;

	return report_find(report, keyword, name, &line) && !xos_addr_parse(line.value, 0, out);
}
