// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/daemon/migrate/syntax1.h>

#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include <common/base/textfile.h>
#include <common/daemon/conf/syntax.h>
#include <common/daemon/datadir.h>

#define MARKER "config-syntax-2"

/* Too large for the stack. Pages beyond the length of the file are never touched. */
static uint8_t raw[CONFIG_FILE_MAX];
static char decoded[TEXTFILE_SIZE(CONFIG_FILE_MAX)], copy[sizeof(decoded)];

/* The parser changes its input. */
static char *copy_of(const char *text)
{
	snprintf(copy, sizeof(copy), "%s", text);
	return copy;
}

/* Return: the text of the file, or NULL. A pipe cannot be read a second time. */
static char *file_read(const char *path)
{
	struct stat st;
	FILE *f = !stat(path, &st) && S_ISREG(st.st_mode) ? fopen(path, "re") : NULL;
	unsigned int line;
	size_t len;

	if (!f)
		return NULL;
	len = fread(raw, 1, sizeof(raw), f);
	fclose(f);
	return textfile_decode(bytes_of(raw, len), decoded, &line) ? NULL : decoded;
}

/* Read a value as version 1 did. Return: false if it was too long. */
static bool value_read(const char *text, char *out)
{
	size_t len = 0;

	while (text[len] && !(isspace((unsigned char)text[len]) && text[len + 1] == ';'))
		len++;
	while (len && isspace((unsigned char)text[len - 1]))
		len--;
	for (; len && isspace((unsigned char)*text); len--)
		text++;
	if (len >= CONFIG_TEXT_MAX)
		return false;
	memcpy(out, text, len);
	out[len] = 0;
	return true;
}

/* Did version 1 read another valid value, @old, from @text? */
static bool value_differs(const struct config_option *o, const char *text, char *old)
{
	char bare[CONFIG_TEXT_MAX];
	struct conf_line now, again;

	if ((o->type != CONFIG_STRING && o->type != CONFIG_LIST && o->type != CONFIG_PAIRS) ||
	    !value_read(text, old) || (o->check && o->check(old)) ||
	    conf_value_parse(copy_of(text), &now) || !strcmp(now.value, old))
		return false;
	if (*old != '"' && *old != '\'')
		return true;
	/* Quotes that the current syntax requires were written for that syntax. */
	snprintf(bare, sizeof(bare), "%s", now.value);
	return !conf_value_parse(bare, &again) && !strcmp(again.value, now.value);
}

static int refuse(struct args *a, unsigned int line, const char *old)
{
	const char *quote = strchr(old, '"') ? "'" : "\"";

	return args_refuse(
		a, line,
		"this node last ran with a version that read quotes and comments as "
		"part of this value. To keep that value, write %s%s%s; to change it, write "
		"the new value without quotes or a comment for one start",
		quote, old, quote);
}

int migrate_syntax1_check(struct args *a, const char *data_dir)
{
	bool unmigrated = datadir_has(data_dir, "identity") && !datadir_has(data_dir, MARKER);
	char section[CONFIG_TEXT_MAX] = "", old[CONFIG_TEXT_MAX], *rest = file_read(a->path);
	const struct config_option *o = NULL, *named;

	/* The file is known to be valid, so a line without an option continues a list. */
	for (unsigned int number = 1; rest; number++) {
		const char *text = strsep(&rest, "\n");
		struct conf_line line;
		bool parsed = !conf_line_parse(copy_of(text), &line);

		if (parsed && line.section && !strpbrk(line.section, ":."))
			snprintf(section, sizeof(section), "%s", line.section);
		if (parsed && !line.name && !(line.section && strpbrk(line.section, ":.")))
			continue;
		named = parsed && line.name ? config_find(a->program->options, section, line.name) :
					      NULL;
		if (named) {
			o = named;
			text = strpbrk(text, "=:") + 1;
		}
		if (!o || o->scope & CONFIG_REMOVED || !value_differs(o, text, old))
			continue;
		/* Another reading of data-dir matters only if there is data under that name. */
		if ((const char *)a->config + o->offset == data_dir ? datadir_has(old, "identity") :
								      unmigrated)
			return refuse(a, number, old);
	}
	return 0;
}

void migrate_syntax1_end(const char *data_dir)
{
	/* Without the file, the next start is only stricter than it needs to be. */
	datadir_mark(data_dir, MARKER);
}
