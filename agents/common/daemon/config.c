// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/daemon/config.h>

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/mman.h>

#include <common/base/assert.h>
#include <common/base/suggest.h>
#include <common/base/textfile.h>
#include <common/daemon/conf/syntax.h>
#include <common/daemon/conf/text.h>
#include <common/daemon/conf/units.h>
#include <common/env/socket.h>
#include <common/net/resolve.h>

#define SEPARATORS ", \t"

/**
 * struct load - a file being read
 * @table: options
 * @out: their struct
 * @line: number of the current line
 * @section: the current section; NULL before the first
 * @list: the previous option, if an indented line can add a value to it
 * @sources: one for each row of @table
 * @reason: what is wrong with the current line
 * @raw: the file
 * @text: the file, decoded
 */
struct load {
	const struct config_option *table;
	void *out;
	unsigned int line;
	const char *section;
	const struct config_option *list;
	struct config_source sources[CONFIG_OPTIONS_MAX];
	char reason[CONFIG_REASON_MAX];
	uint8_t raw[CONFIG_FILE_MAX + 1];
	char text[TEXTFILE_SIZE(CONFIG_FILE_MAX)];
};

const char *config_check_address(const char *value)
{
	return resolve_syntax_ok(value) ? NULL : "not an IP address or a host name";
}

static int set_string(const struct config_option *o, const char *value, char *field, char *reason)
{
	size_t max = o->max ? (size_t)o->max : CONFIG_TEXT_MAX - 1, len = strlen(value);

	if (len < o->min || len > max) {
		snprintf(reason, CONFIG_REASON_MAX,
			 "%s: %" PRIu64 " to %zu characters are expected, not %zu", o->name, o->min,
			 max, len);
		return -EINVAL;
	}
	memcpy(field, value, len + 1);
	return 0;
}

static int set_bool(const struct config_option *o, const char *value, bool *field, char *reason)
{
	static const char *const yes[] = { "yes", "true", "on", "1" };
	static const char *const no[] = { "no", "false", "off", "0" };

	for (int i = 0; i < 4; i++) {
		if (!strcasecmp(value, yes[i])) {
			*field = true;
			return 0;
		}
		if (!strcasecmp(value, no[i])) {
			*field = false;
			return 0;
		}
	}
	snprintf(reason, CONFIG_REASON_MAX, "%s: yes or no is expected, not '%s'", o->name, value);
	return -EINVAL;
}

static int add_list(const struct config_option *o, const char *value, struct config_list *field,
		    char *reason)
{
	if (field->n == CONFIG_LIST_MAX) {
		snprintf(reason, CONFIG_REASON_MAX, "%s: given more than %d times", o->name,
			 CONFIG_LIST_MAX);
		return -EINVAL;
	}
	if (set_string(o, value, field->v[field->n], reason))
		return -EINVAL;
	field->n++;
	return 0;
}

static int add_pair(const char *name, const char *value, struct config_pairs *field, char *reason)
{
	if (strlen(name) >= CONFIG_NAME_MAX || strlen(value) >= CONFIG_TEXT_MAX) {
		snprintf(reason, CONFIG_REASON_MAX, "%s: name or value is too long", name);
		return -EINVAL;
	}
	for (uint32_t i = 0; i < field->n; i++) {
		if (!strcmp(field->v[i].name, name)) {
			snprintf(reason, CONFIG_REASON_MAX, "%s: given twice", name);
			return -EINVAL;
		}
	}
	if (field->n == CONFIG_PAIRS_MAX) {
		snprintf(reason, CONFIG_REASON_MAX, "%s: more than %d in this section", name,
			 CONFIG_PAIRS_MAX);
		return -EINVAL;
	}
	strcpy(field->v[field->n].name, name);
	strcpy(field->v[field->n].value, value);
	field->n++;
	return 0;
}

int config_set(const struct config_option *o, const char *name, const char *value, void *out,
	       char *reason)
{
	void *field = (char *)out + o->offset;
	const char *wrong = o->check && *value ? o->check(value) : NULL;

	if (wrong) {
		snprintf(reason, CONFIG_REASON_MAX, "%.64s: '%.120s' is %s", name, value, wrong);
		return -EINVAL;
	}
	switch (o->type) {
	case CONFIG_STRING:
		return set_string(o, value, field, reason);
	case CONFIG_BOOL:
		return set_bool(o, value, field, reason);
	case CONFIG_LIST:
		return add_list(o, value, field, reason);
	case CONFIG_PAIRS:
		return add_pair(name, value, field, reason);
	default:
		return conf_number_parse(o, value, field, reason);
	}
}

const struct config_option *config_find(const struct config_option *table, const char *section,
					const char *name)
{
	for (const struct config_option *o = table; section && o->section; o++) {
		if (conf_name_eq(o->section, section) &&
		    (!name || !o->name || conf_name_eq(o->name, name)))
			return o;
	}
	return NULL;
}

static int refuse_unknown(struct load *l, const char *name)
{
	bool has_section = config_find(l->table, l->section, NULL);
	struct suggestion s = { .typed = has_section || !l->section ? name : l->section };
	const char *home = NULL;
	char hint[96] = "";

	for (const struct config_option *o = l->table; o->section; o++) {
		if (o->scope & CONFIG_REMOVED)
			continue;
		if (!home && o->name && conf_name_eq(o->name, name))
			home = o->section;
		if (l->section && !has_section)
			suggest_offer(&s, o->section);
		else if (has_section && o->name && conf_name_eq(o->section, l->section))
			suggest_offer(&s, o->name);
	}
	if (*s.best)
		snprintf(hint, sizeof(hint), "; did you mean '%s'?", s.best);
	else if (home)
		snprintf(hint, sizeof(hint), "; '%s' belongs in [%s]", name, home);
	if (!l->section)
		snprintf(l->reason, sizeof(l->reason), "'%.64s' comes before the first [section]%s",
			 name, hint);
	else if (has_section)
		snprintf(l->reason, sizeof(l->reason), "section [%s] has no option '%.64s'%s",
			 l->section, name, hint);
	else
		snprintf(l->reason, sizeof(l->reason), "there is no section [%.64s]%s", l->section,
			 hint);
	return -EINVAL;
}

const char *config_default(const struct config_option *o)
{
	return o->def && !strcmp(o->def, "::1") ? socket_loopback() : o->def;
}

void config_defaults(const struct config_option *table, void *out)
{
	char reason[CONFIG_REASON_MAX];

	for (const struct config_option *o = table; o->section; o++) {
		xassert(o - table < CONFIG_OPTIONS_MAX);
		if (o->def)
			xassert(!config_set(o, o->name, config_default(o), out, reason));
	}
}

static int load_option(struct load *l, const struct config_option *o, struct conf_line *line)
{
	struct config_source *source = &l->sources[o - l->table];
	const char *name = o->name ? o->name : line->name;
	char *rest;

	if (o->type != CONFIG_LIST && o->type != CONFIG_PAIRS && source->line) {
		snprintf(l->reason, sizeof(l->reason), "%s: given twice, first on line %u", name,
			 source->line);
		return -EINVAL;
	}
	source->line = l->line;
	l->list = o->type == CONFIG_LIST ? o : NULL;
	if (o->scope & CONFIG_REMOVED)
		return 0;
	if (!l->list || o->check != config_check_address)
		return config_set(o, name, line->value, l->out, l->reason);
	for (char *word = strtok_r(line->value, SEPARATORS, &rest); word;
	     word = strtok_r(NULL, SEPARATORS, &rest)) {
		if (config_set(o, name, word, l->out, l->reason))
			return -EINVAL;
	}
	return 0;
}

/* An indented line after a list is one more value, unless it is an option or a section header. */
static bool continues_list(const struct load *l, const char *text)
{
	struct conf_line line;
	char copy[CONFIG_TEXT_MAX];

	if (!l->list || (*text != ' ' && *text != '\t'))
		return false;
	snprintf(copy, sizeof(copy), "%s", text + strspn(text, " \t"));
	if (copy[strcspn(copy, "=#;")] == '=')
		return false;
	if (conf_line_parse(copy, &line))
		return true;
	if (line.section)
		return strchr(line.section, ':') || strchr(line.section, '.');
	return line.name && !config_find(l->table, l->section, line.name);
}

static int load_line(struct load *l, char *text)
{
	const struct config_option *o = continues_list(l, text) ? l->list : NULL;
	struct conf_line line = { .name = NULL };
	const char *wrong = o ? conf_value_parse(text, &line) : conf_line_parse(text, &line);

	if (wrong) {
		snprintf(l->reason, sizeof(l->reason), "%.64s%s%s", line.name ? line.name : "",
			 line.name ? ": " : "", wrong);
		return -EINVAL;
	}
	if (line.section) {
		l->section = line.section;
		l->list = NULL;
	}
	if (line.name) {
		o = config_find(l->table, l->section, line.name);
		if (!o)
			return refuse_unknown(l, line.name);
	}
	return o ? load_option(l, o, &line) : 0;
}

static int load_text(struct load *l, size_t len)
{
	const char *wrong = textfile_decode(bytes_of(l->raw, len), l->text, &l->line);
	char *rest = l->text;

	if (wrong) {
		snprintf(l->reason, sizeof(l->reason), "%s", wrong);
		return -EINVAL;
	}
	for (l->line = 1; rest; l->line++) {
		if (load_line(l, strsep(&rest, "\n")))
			return -EINVAL;
	}
	return 0;
}

static int read_file(const char *path, uint8_t *out, size_t *len)
{
	FILE *f = fopen(path, "re");
	int err;

	if (!f)
		return -errno;
	*len = fread(out, 1, CONFIG_FILE_MAX + 1, f);
	err = ferror(f) ? -errno : 0;
	fclose(f);
	return *len > CONFIG_FILE_MAX ? -EFBIG : err;
}

/* Not malloc(3): freeing a block this large would raise its M_MMAP_THRESHOLD. */
static struct load *load_map(void)
{
	return mmap(NULL, sizeof(struct load), PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS,
		    -1, 0);
}

int config_load_section(const struct config_option *table, const char *section, struct bytes lines,
			void *out, char reason[CONFIG_REASON_MAX])
{
	struct load *l = lines.len > CONFIG_FILE_MAX ? MAP_FAILED : load_map();
	int err;

	if (l == MAP_FAILED) {
		snprintf(reason, CONFIG_REASON_MAX, "%s", strerror(ENOMEM));
		return -ENOMEM;
	}
	memcpy(l->raw, lines.data, lines.len);
	l->table = table;
	l->section = section;
	l->out = out;
	err = load_text(l, lines.len);
	snprintf(reason, CONFIG_REASON_MAX, "%.295s", l->reason);
	munmap(l, sizeof(*l));
	return err;
}

int config_load(const struct config_option *table, const char *path, void *out,
		struct config_source *sources, char *reason)
{
	struct load *l = load_map();
	size_t len = 0;
	int err = l == MAP_FAILED ? -ENOMEM : read_file(path, l->raw, &len);

	if (err) {
		snprintf(reason, CONFIG_REASON_MAX, "%s: %s", path, strerror(-err));
	} else {
		l->table = table;
		l->out = out;
		err = load_text(l, len);
		if (err)
			snprintf(reason, CONFIG_REASON_MAX, "%.200s:%u: %.295s", path, l->line,
				 l->reason);
		else if (sources)
			memcpy(sources, l->sources, sizeof(l->sources));
	}
	if (l != MAP_FAILED)
		munmap(l, sizeof(*l));
	return err;
}

void config_print(const struct config_option *table, FILE *to)
{
	const char *section = "";

	for (const struct config_option *o = table; o->section; o++) {
		if (o->scope & CONFIG_REMOVED)
			continue;
		if (strcmp(section, o->section))
			fprintf(to, "%s[%s]\n", *section ? "\n" : "", o->section);
		section = o->section;
		fprintf(to, "# %s\n", o->doc);
		if (o->type == CONFIG_PAIRS)
			fprintf(to, "# NAME = VALUE\n");
		else
			fprintf(to, "# %s = %s\n", o->name, o->def ? o->def : "");
	}
}
