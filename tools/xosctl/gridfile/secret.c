// SPDX-License-Identifier: GPL-2.0-or-later
/* secret: values that programs get in their environment, and that no command prints. */
#include <unistd.h>

#include <common/base/textfile.h>
#include <common/secure/pki/authority.h>
#include <grid/desired/history.h>
#include <vnode/program/secrets.h>

#include "cmd/cmd.h"
#include "desired.h"
#include "failure.h"
#include "stream.h"
#include "vnodes.h"

/* Bytes of a value of "xosctl secret". */
#define SECRET_VALUE_MAX 8192

static int take_name(struct args *args, const char **out)
{
	*out = args_next(args) ?: "";
	/* The other words may be the secret, so they are not repeated. */
	if (args->argc || !cert_name_good(*out))
		return fail(
			EXIT_SYNTAX,
			"one name is expected, of letters, digits, '.', '-' and '_'; a value is read from standard input");
	return EXIT_OK;
}

/* The end of a single line is not part of the value. Several lines, as of a key, stay as they are. */
static int read_value(struct bytes *out)
{
	struct buf raw = scratch_buf(SECRET_VALUE_MAX + 1);
	char *text = scratch_alloc(TEXTFILE_SIZE(raw.cap));
	int status = stream_claim_stdin();
	unsigned int line;

	if (status != EXIT_OK)
		return status;
	if (isatty(STDIN_FILENO)) {
		const char *typed = getpass("Value: ") ?: "";

		buf_append(&raw, typed, strnlen(typed, raw.cap));
	} else {
		raw.len = fread(raw.data, 1, raw.cap, stdin);
	}
	if (ferror(stdin))
		return fail(EXIT_REFUSED, "standard input: %m");
	if (raw.len == raw.cap || textfile_decode(buf_bytes(&raw), text, &line))
		return fail(
			EXIT_SYNTAX,
			"a secret is a text of at most %d bytes; encode binary data with base64",
			SECRET_VALUE_MAX);
	*out = bytes_str(text);
	if (strcspn(text, "\n") + 1 == out->len)
		out->len--;
	return out->len ? EXIT_OK :
			  fail(EXIT_SYNTAX, "standard input is empty; the secret is unchanged");
}

static bool uses(const struct wire_prog_spec *spec, const char *secret)
{
	struct bytes variables = spec->secrets, files = spec->secret_files;
	struct secret_use use;

	while (secret_use_next(&variables, &use) || secret_use_next(&files, &use)) {
		if (!strcmp(use.secret, secret))
			return true;
	}
	return false;
}

/* Find the programs that use the secret, and check that they can start in the state @s. */
static int find_programs(const struct desired_state *s, const struct desired_change *c,
			 struct fields *out)
{
	struct wire_prog_spec fallback;
	struct deployed d;

	desired_for_each(e, s, VNODE_KIND) {
		int status;

		/* A virtual node that is down must not keep a leaked secret from being replaced. */
		failure_options = (struct failure_options){ e->name, !c->remove };
		status = deployed_read(s, e->name, &d);
		failure_options.quiet = false;
		if (status != EXIT_OK && c->remove)
			return status;
		if (!d.program)
			continue;
		if (!uses(&d.program->spec, c->name) &&
		    (!c->remove || wire_prog_spec_decode(d.program->spec.fallback, &fallback) ||
		     !uses(&fallback, c->name)))
			continue;
		if (c->remove)
			return fail(EXIT_REFUSED,
				    "the program uses this secret; change the program first");
		if (program_check_secrets(s, d.program))
			return EXIT_REFUSED;
		if (!d.program->spec.stopped)
			fields_add(out, d.kind, e->name);
	}
	failure_options.context = NULL;
	return EXIT_OK;
}

static int await_programs(const struct fields *programs)
{
	int status = EXIT_OK;

	failure_options.context = "the secret is stored";
	print_mute(true);
	for (uint32_t i = 0; i < programs->n; i++) {
		struct remote r = { .name = bytes_str(programs->v[i].value) };

		status = program_await(&r, 1) ?: status;
	}
	print_mute(false);
	return status;
}

static int change(struct args *args, bool remove)
{
	struct desired_change c = { .kind = DESIRED_SECRET_VALUE, .remove = remove };
	int status = take_name(args, &c.name) ?: (remove ? EXIT_OK : read_value(&c.value));
	struct fields programs = { .n = 0 };
	const struct desired_state *state;
	const struct desired_entry *e;
	uint64_t version;
	bool changes;

	status = status ?: desired_read_latest(&state);
	if (status != EXIT_OK)
		return status;
	e = desired_find(state, c.kind, c.name);
	if (remove && !e)
		return fail(EXIT_REFUSED, "there is no secret '%s'; see \"xosctl secret list\"",
			    c.name);
	changes = desired_change_alters(&c, e);
	if (e)
		status = changes_preview(state, (struct changes){ &c, 1 }, &state) ?:
				 find_programs(state, &c, &programs);
	status = status ?: desired_write(&c, 1, &version);
	status = status ?: desired_await(version) ?: await_programs(&programs);
	if (status != EXIT_OK)
		return status;
	print_open_object(NULL);
	print_string(PRINT_ANY, "secret", "secret %s", c.name);
	print_bool(PRINT_JSON, "changed", NULL, changes);
	print_text(" %s\n", changes ? history_verb(e, !remove) : "unchanged");
	print_open_array("restarted");
	for (uint32_t i = 0; changes && i < programs.n; i++)
		print_string(PRINT_ANY, NULL, "program %s restarted\n", programs.v[i].value);
	print_close_array();
	print_close_object();
	return EXIT_OK;
}

static int set(struct args *args)
{
	return change(args, false);
}

static int del(struct args *args)
{
	return change(args, true);
}

static int list(struct args *args)
{
	struct desired_state *state;
	int status = args_end(args) ?: agent_need_admin() ?: desired_read(&state);

	if (status != EXIT_OK)
		return status;
	scratch_adopt(state);
	print_open_array(NULL);
	desired_for_each(e, state, DESIRED_SECRET_VALUE) {
		print_open_object(NULL);
		print_string(PRINT_ANY, "secret", "%s", e->name);
		print_uint(PRINT_ANY, "version", "  version %s\n", e->version);
		print_close_object();
	}
	print_close_array();
	return EXIT_OK;
}

static const struct command commands[] = {
	{ "list", "", "the names of the secrets, and the versions in which they were set", list },
	{ "set", "NAME", "read the value from standard input; programs that use it restart", set },
	{ "delete", "NAME", "remove a secret that no program uses", del },
	{ 0 },
};

const struct object object_secret = {
	.name = "secret",
	.help = "passwords and keys for programs",
	.commands = commands,
	.exact = true,
};
