// SPDX-License-Identifier: GPL-2.0-or-later
/* The options and the command of "vnode run", "restart" and "restore". */
#include "program_impl.h"

#include <limits.h>
#include <stdlib.h>
#include <unistd.h>

#include <common/daemon/conf/units.h>
#include <runner/loop.h>

/* ext4 would leave a smaller last block group unused. */
#define SIZE_UNIT (16ULL << 20)
#define SIZE_MIN  (2 * SIZE_UNIT)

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

static int take_word(struct args *args, const char *what, const char **out)
{
	*out = args_next(args) ?: "--";
	return strcmp(*out, "--") ? EXIT_OK : fail(EXIT_SYNTAX, "%s: a value is missing", what);
}

static int take_text(struct args *args, const char *what, struct bytes *out)
{
	const char *word;
	int status = take_word(args, what, &word);

	*out = bytes_str(word);
	return status;
}

static int take_positive(struct args *args, const char *what, unsigned long max, unsigned long *out)
{
	return args_uint(args, what, max, out) ?:
		       *out		       ? EXIT_OK :
						 fail(EXIT_SYNTAX, "%s: 0 is not allowed", what);
}

static int take_port(struct args *args, const char *what, uint16_t *out)
{
	unsigned long port = 0;
	int status = take_positive(args, what, UINT16_MAX, &port);

	*out = (uint16_t)port;
	return status;
}

static int append_word(struct buf *b, const char *word)
{
	if (!buf_append(b, word, strlen(word) + 1))
		return EXIT_OK;
	return fail(EXIT_SYNTAX, "the command or the environment exceeds %zu bytes", b->cap);
}

/* A variable replaces an earlier one of its name. */
static int take_env(struct args *args, struct definition *d)
{
	const char *word = args_next(args) ?: "", *old = (const char *)d->spec.env.data;
	uint8_t memory[sizeof(d->env)];
	struct buf b = buf_of(memory, sizeof(memory));
	size_t name = strcspn(word, "=");
	int status = append_word(&b, word);

	if (!name || !word[name])
		return fail(EXIT_SYNTAX, "env: NAME=VALUE is expected");
	for (size_t at = 0; status == EXIT_OK && at < d->spec.env.len; at += strlen(old + at) + 1) {
		if (strncmp(old + at, word, name + 1))
			status = append_word(&b, old + at);
	}
	d->spec.env = bytes_of(memcpy(d->env, memory, b.len), b.len);
	return status;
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

static int take_command(struct args *args, struct definition *d)
{
	struct buf b = buf_of(d->command, sizeof(d->command));
	char path[PATH_MAX];
	int status;

	if (!args->argc || !**args->argv)
		return fail(EXIT_SYNTAX, "a command is expected after --");
	status = append_word(&b, resolve_command(args_next(args), path));
	while (status == EXIT_OK && args->argc)
		status = append_word(&b, args_next(args));
	d->spec.command = buf_bytes(&b);
	return status;
}

static bool take_flag(struct args *args, const char *name, bool *flag)
{
	if (!args_match(args, name))
		return false;
	*flag = !args_match(args, "off");
	return true;
}

static int take_option(struct args *args, struct definition *d)
{
	struct wire_prog_spec *s = &d->spec;

	if (args_match(args, "--"))
		return take_command(args, d);
	if (args_match(args, "data"))
		return take_text(args, "data", &s->data);
	if (args_match(args, "from"))
		return take_word(args, "from", &d->from);
	if (args_match(args, "user"))
		return take_text(args, "user", &s->user);
	if (args_match(args, "port"))
		return take_port(args, "port", &s->port);
	if (args_match(args, "listen"))
		return take_port(args, "listen", &s->listen);
	if (args_match(args, "replicas"))
		return take_positive(args, "replicas", WIRE_VN_MEMBERS_MAX, &d->replicas);
	if (args_match(args, "where"))
		return take_word(args, "where", &d->where);
	if (args_match(args, "size"))
		return definition_size(args, &d->size);
	if (args_match(args, "env"))
		return take_env(args, d);
	if (args_match(args, "check"))
		return take_text(args, "check", &s->check);
	if (take_flag(args, "vip", &s->has_vip))
		return s->has_vip ? args_address(args, "vip", 0, true, &s->vip) : EXIT_OK;
	if (take_flag(args, "http", &s->http) || take_flag(args, "proxy", &s->proxy))
		return EXIT_OK;
	return args_end(args);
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
	s->listen = s->listen ?: s->port;
	if (wire_prog_spec_encode(s, &b))
		return fail(EXIT_SYNTAX, "data, user or check is empty, too long or not UTF-8");
	out->meta = buf_bytes(&b);
	out->size = d->size;
	return EXIT_OK;
}
