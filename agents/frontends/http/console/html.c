// SPDX-License-Identifier: GPL-2.0-or-later
#include "html.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdarg.h>
#include <time.h>

/* Longer than every value that the pages format. */
#define TEXT_MAX 8192

struct html_word html_size(uint64_t bytes)
{
	const char *prefix = "KMGTPE";
	uint64_t unit = 1024;
	struct html_word w;

	for (; bytes / unit >= 1024; prefix++)
		unit *= 1024;
	snprintf(w.text, sizeof(w.text), "%.1f %ciB", (double)bytes / (double)unit, *prefix);
	return w;
}

struct html_word html_duration(uint64_t seconds)
{
	static const struct {
		uint64_t seconds;
		const char *name;
	} units[] = { { 86400, "days" }, { 3600, "h" }, { 60, "min" }, { 1, "s" } };
	struct html_word w;
	size_t i = 0;

	while (units[i].seconds > 1 && seconds < 2 * units[i].seconds)
		i++;
	snprintf(w.text, sizeof(w.text), "%" PRIu64 " %s", seconds / units[i].seconds,
		 units[i].name);
	return w;
}

struct html_word html_time(uint64_t since_1970_s)
{
	const time_t t = (time_t)since_1970_s;
	struct html_word w = { "" };
	struct tm tm;

	if (t && gmtime_r(&t, &tm))
		strftime(w.text, sizeof(w.text), "%F %T UTC", &tm);
	return w;
}

void console_text(FILE *f, struct bytes text)
{
	for (size_t i = 0; i < text.len; i++) {
		uint8_t c = text.data[i];

		if (c == '<' || c == '>' || c == '&' || c == '"')
			fprintf(f, "&#%d;", c);
		else
			fputc(c ?: ' ', f);
	}
}

/* Return: the length of the sequence (ECMA-48) that the ESC at the start of @text begins. */
static size_t sequence_length(struct bytes text)
{
	const uint8_t kind = text.len > 1 ? text.data[1] : 0;
	size_t n = kind == '[' || kind == ']' ? 2 : 1;

	/* A title or a hyperlink ends with BEL, or before ESC and a backslash. */
	if (kind == ']') {
		while (n < text.len && text.data[n] >= ' ')
			n++;
		return n + (n < text.len && text.data[n] == '\a');
	}
	while (n < text.len && text.data[n] >= ' ' && text.data[n] < (kind == '[' ? '@' : '0'))
		n++;
	return n + (n < text.len && text.data[n] >= '0' && text.data[n] <= '~');
}

void html_output(FILE *f, struct bytes text)
{
	while (text.len) {
		const uint8_t *escape = memchr(text.data, '\033', text.len);
		size_t n = escape ? (size_t)(escape - text.data) : text.len;

		console_text(f, bytes_of(text.data, n));
		if (escape)
			n += sequence_length(bytes_of(escape, text.len - n));
		text = bytes_of(text.data + n, text.len - n);
	}
}

void html_link(FILE *f, const char *kind, struct bytes name, const char *class, const char *label)
{
	fprintf(f, "<a class=\"%s\" href=\"%s", class, kind);
	for (size_t i = 0; i < name.len; i++) {
		uint8_t c = name.data[i];

		fprintf(f, isalnum(c) || c == '.' || c == '-' || c == '_' ? "%c" : "%%%02X", c);
	}
	fputs("\">", f);
	console_text(f, label ? bytes_str(label) : name);
	fputs("</a>", f);
}

void html_link_cell(FILE *f, const char *kind, struct bytes name)
{
	fputs("<th scope=\"row\">", f);
	if (name.len)
		html_link(f, kind, name, "", NULL);
	else
		fputs("(unknown)", f);
	fputs("</th>", f);
}

void html_element(FILE *f, const char *tag, const char *class, const char *fmt, ...)
{
	char text[TEXT_MAX];
	va_list args;

	va_start(args, fmt);
	vsnprintf(text, sizeof(text), fmt, args);
	va_end(args);
	fprintf(f, "<%s class=\"%s\">", tag, class);
	console_text(f, bytes_str(text));
	fprintf(f, "</%s>", tag);
}

void html_table_begin(FILE *f, const char *id, const char *title, const char *const *heads)
{
	fprintf(f, "<section id=\"%s\"><h2>%s</h2><table><thead><tr>", id, title);
	for (; *heads; heads++)
		fprintf(f, "<th scope=\"col\">%s</th>", *heads);
	fputs("</tr></thead><tbody>\n", f);
}

void html_table_end(FILE *f, const char *note)
{
	fputs("</tbody></table>", f);
	if (note)
		html_element(f, "p", "dim", "%s", note);
	fputs("</section>\n", f);
}

void html_facts_begin(FILE *f, const char *id, const char *title)
{
	fprintf(f, "<section id=\"%s\"><h2>%s</h2><dl>", id, title);
}

void html_fact(FILE *f, const char *label, const char *class, const char *fmt, ...)
{
	char text[TEXT_MAX];
	va_list args;

	va_start(args, fmt);
	vsnprintf(text, sizeof(text), fmt, args);
	va_end(args);
	if (!*text)
		return;
	fprintf(f, "<div><dt>%s</dt>", label);
	html_element(f, "dd", class, "%s", text);
	fputs("</div>", f);
}

void html_link_fact(FILE *f, const char *label, const char *kind, struct bytes name)
{
	if (!name.len)
		return;
	fprintf(f, "<div><dt>%s</dt><dd>", label);
	html_link(f, kind, name, "", NULL);
	fputs("</dd></div>", f);
}

void html_facts_end(FILE *f)
{
	fputs("</dl></section>\n", f);
}
