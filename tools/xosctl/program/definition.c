// SPDX-License-Identifier: GPL-2.0-or-later
/* The options and the command of "vnode run", "restart" and "restore". */
#include "program_impl.h"

#include <limits.h>
#include <stdlib.h>
#include <unistd.h>

#include <common/daemon/conf/units.h>
#include <runner/loop.h>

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
	unsigned long long mib = *(const uint64_t *)member >> 20;

	fields_add(out, w->name,
		   mib % 1024 ? scratch_printf("%lluM", mib) : scratch_printf("%lluG", mib / 1024));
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

static int take_listen(struct args *args, const struct word *w, void *member)
{
	struct definition *d = word_target(w, member);

	d->listen_on_port = false;
	d->spec.listen = 0;
	return args_match(args, "off") ? EXIT_OK : word_take_number(args, w, member);
}

static void show_listen(const void *member, const struct word *w, struct fields *out)
{
	uint16_t port = *(const uint16_t *)member;

	fields_add(out, w->name, port ? scratch_printf("%u", port) : "off");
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
	status = replace_pair(&d->spec.env, buf_of(d->env, sizeof(d->env)), word, !secret);
	return status ?:
			replace_pair(&d->spec.secrets, buf_of(d->secrets, sizeof(d->secrets)), word,
				     secret);
}

static void show_variables(const void *member, const struct word *w, struct fields *out)
{
	const char *suffix = strcmp(w->name, "secret") ? "" : FIELD_NEST "secret";
	const struct bytes *pairs = member;
	const char *text = scratch_text(*pairs);
	uint32_t first = out->n;

	for (const char *pair = text; pair < text + pairs->len; pair += strlen(pair) + 1) {
		int name = (int)strcspn(pair, "=");

		fields_add(out, scratch_printf("env" FIELD_NEST "%.*s%s", name, pair, suffix),
			   pair + name + !!pair[name]);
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

static void show_command(const void *member, const struct word *w, struct fields *out)
{
	const struct bytes *words = member;
	const char *text = scratch_text(*words);

	for (size_t at = 0; at < words->len; at += strlen(text + at) + 1)
		fields_add(out, "command" FIELD_LIST, text + at);
}

static const struct word_type command_type = { .take = take_command, .show = show_command };
static const struct word_type port_type = WORD_NUMBER(.min = 1, .max = UINT16_MAX);
static const struct word_type replicas_type = WORD_NUMBER(.min = 1, .max = WIRE_VN_MEMBERS_MAX);
static const struct word_type source_type = { .take = take_string };
static const struct word_type string_type = { .take = take_string, .show = show_string };
static const struct word_type size_type = { .take = take_size, .show = show_size };
static const struct word_type env_type = { .take = take_variable, .show = show_variables };
static const struct word_type vip_type = { .take = take_vip, .show = show_vip };
static const struct word_type listen_type = {
	.take = take_listen, .show = show_listen, .min = 1, .max = UINT16_MAX
};

#define WORD_TARGET struct definition

/* clang-format off */
const struct word program_words[] = {
	WORD_ROW(REST, "command", "WORD", command_type, spec.command,
		 "required; the program and its arguments")
	PROGRAM_REQUIRED_WORDS(WORD_ROW)
	PROGRAM_CREATION_WORDS(WORD_ROW)
	PROGRAM_WORDS(WORD_ROW)
	{ 0 },
};
/* clang-format on */

void definition_defaults(struct definition *d)
{
	d->spec.user = bytes_str("nobody");
	d->size = SIZE_DEFAULT;
}

static int take_option(struct args *args, struct definition *d)
{
	char path[PATH_MAX];

	if (!args_match(args, "--"))
		return words_take(program_words, args, d);
	if (!args->argc || !**args->argv)
		return fail(EXIT_SYNTAX, "a command is expected after --");
	return set_command(d, resolve_command(args_next(args), path), args);
}

int definition_parse(struct args *args, struct definition *d)
{
	int status = EXIT_OK;

	while (status == EXIT_OK && args->argc)
		status = take_option(args, d);
	return status;
}

int definition_encode(struct definition *d, struct wire_vol_config *out)
{
	struct buf b = buf_of(d->encoded, sizeof(d->encoded));
	struct wire_prog_spec *s = &d->spec;

	if (!s->data.len || !s->port || !s->command.len)
		return fail(EXIT_SYNTAX, "data DIRECTORY, port PORT and -- COMMAND are required");
	if (s->data.len < 2 || s->data.data[0] != '/')
		return fail(EXIT_SYNTAX, "data: an absolute path other than / is expected");
	if (bytes_eq(s->user, bytes_str("root")))
		return fail(EXIT_REFUSED, "a program cannot run as root; choose another user");
	if (d->listen_on_port)
		s->listen = s->port;
	s->has_secrets = s->secrets.len;
	if (wire_prog_spec_encode(s, &b))
		return fail(EXIT_SYNTAX, "data, user or check is empty, too long or not UTF-8");
	out->meta = buf_bytes(&b);
	out->size = d->size;
	return EXIT_OK;
}
