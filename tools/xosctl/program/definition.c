// SPDX-License-Identifier: GPL-2.0-or-later
/* The options and the command of "vnode run", "restart" and "restore". */
#include "program_impl.h"

#include <ctype.h>
#include <limits.h>
#include <stdlib.h>
#include <unistd.h>

#include <common/daemon/conf/units.h>
#include <vnode/program/spec_rules.h>
#include <vnode/runner/loop.h>

#include "cmd/select_where.h"
#include "gridfile/inputs.h"
#include "oci/oci.h"
#include "variables.h"
#include "vip/site.h"

/* ext4 would leave a smaller last block group unused. */
#define SIZE_UNIT    (16ULL << 20)
#define SIZE_MIN     (2 * SIZE_UNIT)
#define SIZE_DEFAULT (10ULL << 30)

int definition_size(struct args *args, uint64_t *size)
{
	const struct config_option option = {
		.name = "size", .type = CONFIG_BYTES, .min = SIZE_MIN, .max = VOLUME_SIZE_MAX
	};
	char reason[CONFIG_REASON_MAX];

	if (conf_number_parse(&option, args_next(args) ?: "", size, reason))
		return fail(EXIT_SYNTAX, "size: 32M to 4T is expected, such as 500M or 20G");
	*size = (*size + SIZE_UNIT - 1) / SIZE_UNIT * SIZE_UNIT;
	return EXIT_OK;
}

static int take_size(struct args *args, const struct word *w, void *member)
{
	return definition_size(args, member);
}

static void show_size(const void *member, const struct word *w, struct fields *out)
{
	const struct definition *d = word_target(w, (void *)member);

	if (d->spec.data.len)
		show_mebibytes(member, w, out);
}

static int take_string(struct args *args, const struct word *w, void *member)
{
	struct bytes text = { 0 };
	int status = word_take_text(args, w, &text);

	*(const char **)member = (const char *)text.data;
	return status;
}

static void show_string(const void *member, const struct word *w, struct fields *out)
{
	const char *text = *(const char *const *)member;

	if (text && *text)
		fields_add(out, w->name, text);
}

/* An unset shell variable must not create a program without a volume. */
static int take_data(struct args *args, const struct word *w, void *member)
{
	struct definition *d = word_target(w, member);

	d->data_given = true;
	d->spec.data.len = 0;
	if (args_match(args, "off"))
		return EXIT_OK;
	if (args->argc && (**args->argv != '/' || !(*args->argv)[1]))
		return fail(EXIT_SYNTAX, "data: an absolute path other than / is expected");
	return word_take_text(args, w, member);
}

static int take_check(struct args *args, const struct word *w, void *member)
{
	if (args->argc && !strncmp(*args->argv + strspn(*args->argv, "htps"), "://", 3))
		return fail(EXIT_SYNTAX, "check: give only the path of the URL, such as /health");
	return word_take_text(args, w, member);
}

static int take_vip(struct args *args, const struct word *w, void *member)
{
	struct wire_prog_spec *s = member;

	s->has_vip = !args_match(args, "off");
	return s->has_vip ? args_address(args, w->name, 0, true, &s->vip) : EXIT_OK;
}

static void show_vip(const void *member, const struct word *w, struct fields *out)
{
	const struct wire_prog_spec *s = member;

	if (s->has_vip)
		fields_add(out, w->name, xos_addr_format(&s->vip, scratch_alloc(XOS_ADDR_STR_MAX)));
}

static int append_word(struct buf *b, const char *word)
{
	if (!buf_append(b, word, strlen(word) + 1))
		return EXIT_OK;
	return fail(EXIT_SYNTAX, "the command or the environment exceeds %zu bytes", b->cap);
}

/* Move @pairs to @to, without the variable that @word sets. With @add, @word comes first. */
static int replace_pair(struct bytes *pairs, struct buf to, const char *word, bool add)
{
	const char *old = (const char *)pairs->data;
	uint8_t memory[WIRE_PROG_WORDS_MAX];
	struct buf b = buf_of(memory, to.cap);
	int status = add ? append_word(&b, word) : EXIT_OK;

	for (size_t at = 0; status == EXIT_OK && at < pairs->len; at += strlen(old + at) + 1) {
		if (strncmp(old + at, word, strcspn(word, "=") + 1))
			status = append_word(&b, old + at);
	}
	*pairs = bytes_of(memcpy(to.data, memory, b.len), b.len);
	return status;
}

/* A variable replaces an earlier one of its name, whether or not that is a secret. */
static int take_variable(struct args *args, const struct word *w, void *member)
{
	struct definition *d = word_target(w, member);
	const char *word = args_next(args) ?: "";
	bool secret = member == &d->spec.secrets;
	size_t name = strcspn(word, "=" FIELD_NEST FIELD_LIST FIELD_EMPTY);
	int status;

	if (!name || word[name] != '=')
		return fail(EXIT_SYNTAX, "%s: %s is expected", w->name, w->operand);
	status = secret ? EXIT_OK : variables_unescape(word, &word);
	status = status ?:
			  replace_pair(&d->spec.env, buf_of(d->env, sizeof(d->env)), word, !secret);
	return status ?:
			replace_pair(&d->spec.secrets, buf_of(d->secrets, sizeof(d->secrets)), word,
				     secret);
}

/* "PATH=" removes the file. */
static int take_file(struct args *args, const struct word *w, void *member)
{
	struct definition *d = word_target(w, member);
	const char *word = args_next(args) ?: "";
	size_t path = strcspn(word, "=" FIELD_NEST FIELD_LIST FIELD_EMPTY);

	if (*word != '/' || word[path] != '=' || word[path - 1] == '/')
		return fail(EXIT_SYNTAX, "%s: %s with an absolute path is expected", w->name,
			    w->operand);
	return replace_pair(member, buf_of(d->secret_files, sizeof(d->secret_files)), word,
			    word[path + 1]);
}

static void show_variables(const void *member, const struct word *w, struct fields *out)
{
	const char *suffix = strcmp(w->name, "secret") ? "" : FIELD_NEST "secret";
	const struct bytes *pairs = member;
	const char *text = scratch_text(*pairs);
	uint32_t first = out->n;

	for (const char *pair = text; pair < text + pairs->len; pair += strlen(pair) + 1) {
		int name = (int)strcspn(pair, "=");
		const char *value = pair + name + !!pair[name];

		fields_add(out,
			   scratch_printf("%s" FIELD_NEST "%.*s%s", *suffix ? "env" : w->name, name,
					  pair, suffix),
			   strcmp(w->name, "env") ? value : variables_escape(value));
	}
	fields_sort(out, first);
}

/* A command from a directory that only the caller's PATH has, such as a virtualenv, gets its path. */
static const char *resolve_command(const char *name, char *path)
{
	for (const char *dir = getenv("PATH"); dir && *dir && !strchr(name, '/');) {
		int len = (int)strcspn(dir, ":");
		bool standard;

		snprintf(path, PATH_MAX, ":%.*s:", len, dir);
		standard = strstr(":" LOOP_SEARCH_PATH ":", path);
		snprintf(path, PATH_MAX, "%.*s/%s", len, dir, name);
		if (*dir == '/' && !access(path, X_OK))
			return standard ? name : path;
		dir += len + (dir[len] == ':');
	}
	return name;
}

/* The worker has another PATH. */
static const char *find_command(const char *name, char *path)
{
	const struct bytes *submitted = input_find(&inputs.resolved, "command");
	const char *found = submitted ? scratch_text(*submitted) : resolve_command(name, path);

	input_record(&inputs.resolved, "command", bytes_str(found));
	return found;
}

static int set_command(struct definition *d, const char *first, struct args *args)
{
	struct buf b = buf_of(d->command, sizeof(d->command));
	int status = append_word(&b, first);

	while (status == EXIT_OK && args->argc)
		status = append_word(&b, args_next(args));
	d->spec.command = buf_bytes(&b);
	return status;
}

/* A file means the same for every caller, so PATH is not searched. */
static int take_command(struct args *args, const struct word *w, void *member)
{
	if (!args->argc || !**args->argv)
		return fail(EXIT_SYNTAX, "the command is empty");
	return set_command(word_target(w, member), args_next(args), args);
}

static int take_where(struct args *args, const struct word *w, void *member)
{
	return take_string(args, w, member) ?:
		       select_check_placement(bytes_str(*(const char **)member));
}

static void show_command(const void *member, const struct word *w, struct fields *out)
{
	const struct bytes *words = member;
	const char *text = scratch_text(*words);

	for (size_t at = 0; at < words->len; at += strlen(text + at) + 1)
		fields_add(out, "command" FIELD_LIST, text + at);
}

static const struct word_type command_type = { .take = take_command, .show = show_command };
static const struct word_type check_type = { .take = take_check, .show = word_show_text };
static const struct word_type data_type = { .take = take_data, .show = word_show_text };
static const struct word_type replicas_type = WORD_NUMBER(.min = 1, .max = WIRE_VN_MEMBERS_MAX);
static const struct word_type source_type = { .take = take_string };
static const struct word_type where_type = { .take = take_where, .show = show_string };
static const struct word_type size_type = { .take = take_size, .show = show_size };
static const struct word_type env_type = { .take = take_variable, .show = show_variables };
static const struct word_type vip_type = { .take = take_vip, .show = show_vip };
static const struct word_type files_type = { .take = take_file, .show = show_variables };

#define WORD_TARGET struct definition

/* clang-format off */
const struct word program_words[] = {
	WORD_ROW(REST, "command", "WORD", command_type, spec.command,
		 "the program and its arguments; required without an image")
	PROGRAM_MAIN_WORDS(WORD_ROW)
	PROGRAM_CREATION_WORDS(WORD_ROW)
	PROGRAM_WORDS(WORD_ROW)
	{ 0 },
};
/* clang-format on */

static struct bytes default_hostname(struct bytes name)
{
	char *text = scratch_text(name);

	for (char *c = text; *c; c++) {
		if (!isalnum((unsigned char)*c))
			*c = c == text || !c[1] ? 'x' : '-';
	}
	return bytes_of(text, strnlen(text, HOST_NAME_MAX - 1));
}

/* The user and the size depend on other options, so definition_encode() fills them in. */
void definition_init(struct definition *d, struct bytes name)
{
	*d = (struct definition){ .spec = { .format = SPEC_FORMAT,
					    .has_format = true,
					    .source = WIRE_PROG_SOURCE_CLIENT,
					    .hostname = default_hostname(name) } };
}

int definition_check_change(const struct definition *d, const struct wire_prog_spec *old)
{
	const char *why = spec_incompatible(&d->spec, old);

	return why ? fail(EXIT_REFUSED, "%s", why) : EXIT_OK;
}

static int take_option(struct args *args, struct definition *d)
{
	char path[PATH_MAX];

	if (!args_match(args, "--"))
		return words_take(program_words, args, d);
	d->spec.command.len = 0;
	if (d->spec.image.len)
		return args->argc ? set_command(d, args_next(args), args) : EXIT_OK;
	if (!args->argc || !**args->argv)
		return fail(EXIT_SYNTAX, "a command is expected after --");
	return set_command(d, find_command(args_next(args), path), args);
}

int definition_parse(struct args *args, struct definition *d)
{
	const struct wire_prog_spec old = d->spec;
	int status = EXIT_OK;

	while (status == EXIT_OK && args->argc)
		status = take_option(args, d);
	return status ?:
			oci_pin(d, old.command.len || old.image.len ? &old : NULL, NULL,
				DEFINITION_IMAGE);
}

static int check_options(const struct definition *d)
{
	const char *why = spec_malformed(&d->spec);

	if (why)
		return fail(EXIT_SYNTAX, "%s", why);
	if (!d->spec.data.len && (d->from || d->size > SIZE_MIN))
		return fail(EXIT_SYNTAX, "'from' and 'size' need a volume, which 'data' creates");
	why = spec_forbidden(&d->spec);
	return why ? fail(EXIT_REFUSED, "%s", why) : EXIT_OK;
}

static void mark_present(struct wire_prog_spec *s)
{
	s->has_secrets = s->secrets.len;
	s->has_secret_files = s->secret_files.len;
	s->has_source = s->source;
	s->has_hostname = s->hostname.len;
	s->has_stop_signal = s->stop_signal;
	s->has_stop_timeout = s->stop_timeout;
	s->has_start_timeout = s->start_timeout;
	s->has_image = s->image.len;
	s->has_image_digest = s->image_digest.len;
	s->has_memory = s->memory;
	s->has_cpu = s->cpu;
	s->has_https = s->https.len;
	s->has_local_ports = s->local_ports.len;
	s->migrated &= spec_migrated_options(s);
	s->has_migrated = s->migrated;
	/* These describe one change, and do not carry over to the next or to a restored copy. */
	s->has_fallback = s->has_confirms = s->has_undone = s->has_tried = false;
	s->fallback.len = 0;
}

int definition_encode(struct definition *d, struct wire_vol_config *out)
{
	struct buf b = buf_of(d->encoded, sizeof(d->encoded));
	struct wire_prog_spec *s = &d->spec;
	int status = ports_merge(d) ?: check_options(d);

	if (status != EXIT_OK)
		return status;
	if (!d->size)
		d->size = s->data.len ? SIZE_DEFAULT : SIZE_MIN;
	if (!s->user.len && !s->image.len)
		s->user = bytes_str("nobody");
	s->shares_ports = d->shares_ports;
	mark_present(s);
	if (wire_prog_spec_encode(s, &b))
		return fail(EXIT_SYNTAX, "image, data, user or check is too long or not UTF-8");
	out->meta = buf_bytes(&b);
	out->size = d->size;
	return EXIT_OK;
}
