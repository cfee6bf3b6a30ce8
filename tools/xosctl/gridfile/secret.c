// SPDX-License-Identifier: GPL-2.0-or-later
/* secret: values that programs get in their environment, and that no command prints. */
#include <time.h>
#include <unistd.h>

#include <common/base/crc32c.h>
#include <common/base/minmax.h>
#include <common/base/textfile.h>
#include <common/secure/pki/authority.h>
#include <grid/desired/history.h>
#include <grid/desired/kinds.h>
#include <vnode/lifecycle/core/listing.h>
#include <vnode/program/secrets.h>

#include "cmd/cmd.h"
#include "desired.h"
#include "failure.h"
#include "retry.h"
#include "stream.h"
#include "vnodes.h"

/* Bytes of a value of "xosctl secret". */
#define SECRET_VALUE_MAX 8192

/* A trial allows this time for a failover, and for differences between the clocks. */
static constexpr uint64_t TRIAL_MARGIN_S = 600;
/* The programs have started or failed by then, so their verdict is due within a few seconds. */
static constexpr int VERDICT_POLLS = 200;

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

/* Decoding would drop a carriage return of such data. */
static bool is_binary(const char *text)
{
	for (; *text; text++) {
		if ((uint8_t)*text < ' ' && !strchr("\t\n\r", *text))
			return true;
	}
	return false;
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
	if (raw.len == raw.cap || textfile_decode(buf_bytes(&raw), text, &line) || is_binary(text))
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

/**
 * struct users - the programs that a new value restarts
 * @all: those that are not stopped
 * @versions: of their definitions, or 0 if that is unknown
 * @working: of these, the ones that run now, or are trying an earlier change; as in a trial
 * @seconds: how long any of them may take to start
 */
struct users {
	struct fields all;
	struct {
		uint64_t *v;
		uint32_t n;
	} versions;
	struct buf working;
	uint64_t seconds;
};

/* The primary may not know yet that the value with which it fails was undone. */
static bool fails_with(const struct desired_state *s, const struct wire_prog_spec *spec,
		       const struct wire_prog_status *status)
{
	return program_is_failing(status) &&
	       (!status->has_secrets || status->secrets >= program_secrets_version(spec, s));
}

static void add_user(struct users *u, const struct desired_state *present, const char *name,
		     const struct wire_prog_spec *spec,
		     const struct wire_deploy_secret_trial *earlier)
{
	struct remote r = { .name = bytes_str(name) };
	bool known = remote_status(&r) == EXIT_OK;

	fields_add(&u->all, PROGRAM_KIND, name);
	*SCRATCH_PUSH(&u->versions) = r.status.version;
	/* A program that fails already must not keep the secret from being replaced. */
	if (!secret_trial_awaits(earlier, name) && (!known || fails_with(present, spec, &r.status)))
		return;
	buf_append(&u->working, name, strlen(name) + 1);
	u->seconds = max_u64(u->seconds, spec_stop_timeout(spec) +
						 SPEC_TRIAL_TIMEOUTS * spec_start_timeout(spec));
}

/* Find the programs that use the secret, and check that they can start in the state @s. */
static int find_programs(const struct desired_state *present, const struct desired_state *s,
			 const struct desired_change *c,
			 const struct wire_deploy_secret_trial *earlier, struct users *out)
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
		if (!program_uses_secret(&d.program->spec, c->name) &&
		    (!c->remove || wire_prog_spec_decode(d.program->spec.fallback, &fallback) ||
		     !program_uses_secret(&fallback, c->name)))
			continue;
		if (c->remove)
			return fail(EXIT_REFUSED,
				    "the program uses this secret; change the program first");
		if (program_check_secrets(s, d.program))
			return EXIT_REFUSED;
		if (!d.program->spec.stopped)
			add_user(out, present, e->name, &d.program->spec, earlier);
	}
	failure_options.context = NULL;
	return EXIT_OK;
}

/* A deleted program needs its secrets for as long as it can be brought back. */
static int check_deleted_programs(const struct desired_state *s, const char *secret)
{
	struct wire_deploy_tombstone m;
	struct wire_prog_claim claim;

	desired_for_each(e, s, TOMBSTONE_KIND) {
		const char *name;

		if (wire_set_decode(&wire_deploy_tombstone_set, e->value, &m) || !m.has_kept ||
		    (m.origin && m.origin != s->origin) ||
		    m.kept.time + WIRE_DEPLOY_KEPT_SECONDS < (uint64_t)time(NULL) ||
		    wire_set_decode(&wire_prog_claim_set, m.kept.claim, &claim) ||
		    !claim_needs_secret(&claim, secret))
			continue;
		name = scratch_text(m.kept.name);
		return fail(
			EXIT_REFUSED,
			"the deleted program %s %s this secret and can still be undeleted; erase it first with 'xosctl vnode purge %s'",
			name, claim.more_secrets ? "may use" : "uses", name);
	}
	return EXIT_OK;
}

/* An earlier trial ends, but its previous value is the last that is known to work. */
static struct desired_change trial_change(const struct desired_change *c, struct bytes previous,
					  const struct users *users)
{
	const struct wire_deploy_secret_trial t = {
		.previous = previous,
		.tried = crc32c(0, c->value.data, c->value.len),
		.until = (uint64_t)time(NULL) + users->seconds + TRIAL_MARGIN_S,
		.programs = buf_bytes(&users->working),
	};
	struct buf b = scratch_buf(DESIRED_VALUE_MAX);
	bool tried = t.programs.len && !bytes_eq(previous, c->value) &&
		     !wire_set_encode(&wire_deploy_secret_trial_set, &t, &b);

	return (struct desired_change){ .kind = DESIRED_SECRET_TRIAL,
					.name = c->name,
					.value = tried ? buf_bytes(&b) : bytes_of(NULL, 0),
					.remove = !tried };
}

/* Return: whether the secret still has the new value once its trial has ended, as far as is known. */
static bool await_verdict(const struct desired_change *c)
{
	const struct desired_state *state;

	for (int i = 0; i < VERDICT_POLLS && !desired_read_latest(&state); i++, usleep(POLL_US)) {
		if (!desired_find(state, DESIRED_SECRET_TRIAL, c->name))
			return !desired_change_alters(c, desired_find(state, c->kind, c->name));
	}
	return true;
}

static int await_programs(const struct fields *programs)
{
	int status = EXIT_OK;

	print_mute(true);
	for (uint32_t i = 0; i < programs->n && status != EXIT_REFUSED; i++) {
		struct remote r = { .name = bytes_str(programs->v[i].value) };

		status = program_await(&r, 1) ?: status;
	}
	print_mute(false);
	return status;
}

/* The program that has failed runs again by now, but its definition has the reason. */
static int report_undone(const struct desired_change *c, const struct users *users)
{
	const char *start = scratch_printf(SECRET_UNDONE, c->name), *who = "a program", *why = "";

	for (uint32_t i = 0; i < users->all.n; i++) {
		struct remote r = { .name = bytes_str(users->all.v[i].value) };
		struct wire_prog_spec spec;

		if (remote_status(&r) || r.status.version <= users->versions.v[i] ||
		    wire_prog_spec_decode(r.status.spec, &spec) ||
		    !bytes_has_prefix(spec.undone, bytes_str(start)))
			continue;
		who = scratch_printf("the program %s", users->all.v[i].value);
		why = scratch_printf(" (%s)", scratch_text(spec.undone) + strlen(start));
		break;
	}
	return fail(
		EXIT_REFUSED,
		"%s does not start with the new value%s, so the secret has its previous one again; "
		"to replace it anyway, stop that program first",
		who, why);
}

static int await_change(const struct desired_change *c, bool tried, const struct users *users)
{
	int status;

	failure_options.context = tried ? "with the new value" : "the secret is stored";
	status = await_programs(&users->all);
	failure_options.context = NULL;
	return !tried || await_verdict(c) ? status : report_undone(c, users);
}

static int try_change(void *ctx)
{
	struct desired_change c = *(const struct desired_change *)ctx, all[2];
	const bool remove = c.remove;
	struct users users = { .working = scratch_buf(WIRE_DEPLOY_SECRET_TRIAL_PROGRAMS_LEN_MAX) };
	const struct fields *programs = &users.all;
	struct wire_deploy_secret_trial earlier;
	const struct desired_state *state, *next = NULL;
	const struct desired_entry *e;
	uint64_t version;
	bool changes;
	int status = desired_read_latest(&state);

	if (status != EXIT_OK)
		return status;
	e = desired_find(state, c.kind, c.name);
	if (remove && !e)
		return fail(EXIT_REFUSED, "there is no secret '%s'; see \"xosctl secret list\"",
			    c.name);
	changes = desired_change_alters(&c, e);
	if (!secret_trial_find(state, c.name, (uint64_t)time(NULL) * ENV_SEC, &earlier))
		earlier = (struct wire_deploy_secret_trial){ .previous = e ? e->value : c.value };
	if (e)
		status = changes_preview(state, (struct changes){ &c, 1 }, &next) ?:
				 find_programs(state, next, &c, &earlier, &users);
	if (status == EXIT_OK && remove)
		status = check_deleted_programs(next, c.name);
	all[0] = c;
	all[1] = trial_change(&c, earlier.previous, &users);
	status = status ?: desired_replace(state, all, 2, &version);
	status = status ?: desired_await(version) ?: await_change(&c, !all[1].remove, &users);
	if (status != EXIT_OK)
		return status;
	print_open_object(NULL);
	print_string(PRINT_ANY, "secret", "secret %s", c.name);
	print_bool(PRINT_JSON, "changed", NULL, changes);
	print_text(" %s\n", changes ? history_verb(e, !remove) : "unchanged");
	print_open_array("restarted");
	for (uint32_t i = 0; changes && i < programs->n; i++)
		print_string(PRINT_ANY, NULL, "program %s restarted\n", programs->v[i].value);
	print_close_array();
	print_close_object();
	return EXIT_OK;
}

static int change(struct args *args, bool remove)
{
	struct desired_change c = { .kind = DESIRED_SECRET_VALUE, .remove = remove };
	int status = take_name(args, &c.name) ?: (remove ? EXIT_OK : read_value(&c.value));

	return status ?: retry(try_change, &c);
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
