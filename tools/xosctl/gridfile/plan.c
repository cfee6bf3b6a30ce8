// SPDX-License-Identifier: GPL-2.0-or-later
#include "plan.h"

#include <stdarg.h>

#include <common/base/digest.h>
#include <common/base/hex.h>
#include <common/base/suggest.h>
#include <grid/desired/history.h>
#include <grid/users/entries.h>

#include "backup/scheduled.h"
#include "desired.h"
#include "failure.h"
#include "identity/revoke.h"

const struct section *const sections[] = {
	&section_settings, &section_users,    &section_acl,    &section_vips, &section_sites,
	&section_services, &section_programs, &section_backup, NULL,
};

int plan_name(struct plan *p, const char *kind, const char *name)
{
	if (name_set_add(&p->named, scratch_printf("%s %s", kind, name)))
		return EXIT_OK;
	return fail(EXIT_SYNTAX, "%s %s is given twice", kind, name);
}

bool plan_prunes(struct plan *p, const char *kind, const char *name)
{
	return p->prune && name_set_add(&p->named, scratch_printf("%s %s", kind, name));
}

static const struct bytes *retain(const struct bytes *value)
{
	struct bytes *copy = value ? scratch_alloc(sizeof(*copy)) : NULL;

	if (copy)
		*copy = scratch_copy(*value);
	return copy;
}

struct step *plan_add(struct plan *p, enum step_type type, const char *kind, const char *name,
		      const struct bytes *before, const struct bytes *after)
{
	struct step *s = SCRATCH_PUSH(p);

	*s = (struct step){ .type = type,
			    .kind = kind,
			    .name = scratch_text(bytes_str(name)),
			    .before = retain(before),
			    .after = retain(after),
			    .changes = change_differs(kind, before, after) };
	return s;
}

struct step *plan_store(struct plan *p, const char *kind, const char *name,
			const struct bytes *value)
{
	const struct desired_entry *e = desired_find(p->state, kind, name);

	return plan_add(p, STEP_STORED, kind, name, e ? &e->value : NULL, value);
}

struct changes plan_changes(const struct plan *p, const char *kind)
{
	struct changes c = { .n = 0 };

	for (uint32_t i = 0; i < p->n; i++) {
		const struct step *s = &p->v[i];
		const struct desired_entry *e;

		if (!s->changes || (kind ? strcmp(s->kind, kind) != 0 : s->type != STEP_STORED))
			continue;
		e = desired_find(p->state, s->kind, s->name);
		/* A step with @run has compared what is in force, and the entry may still follow that. */
		*SCRATCH_PUSH(&c) =
			(struct desired_change){ .kind = s->kind,
						 .name = s->name,
						 .value = s->after ? *s->after : bytes_str(""),
						 .remove = !s->after,
						 .touch = true,
						 .conditional = !s->run,
						 .expected = e ? e->version : 0 };
	}
	return c;
}

int changes_preview(const struct desired_state *s, struct changes c,
		    const struct desired_state **out)
{
	struct desired_state *next;
	int err = c.n ? desired_state_apply(s, c.v, c.n, 1, &next) : 0;

	*out = err || !c.n ? s : scratch_adopt(next);
	if (err == -E2BIG)
		return fail(EXIT_REFUSED, "the grid's desired state would exceed %lu MiB",
			    DESIRED_STATE_MAX >> 20);
	return err ? fail(EXIT_REFUSED, "cannot combine the changes: %s", strerror(-err)) : EXIT_OK;
}

int step_command(const struct object *object, const char *command, ...)
{
	const struct command *c = object->commands;
	struct {
		char **v;
		uint32_t n;
	} words = { .n = 0 };
	va_list args;

	va_start(args, command);
	for (const char *word; (word = va_arg(args, const char *));)
		*SCRATCH_PUSH(&words) = scratch_text(bytes_str(word));
	va_end(args);
	while (strcmp(c->name, command) != 0)
		c++;
	return c->run(&(struct args){ (int)words.n, words.v });
}

/* Keys that begin with "x-" are a place for anchors. */
static int check_section(const struct doc *t)
{
	struct suggestion nearest = { .typed = t->key };

	for (const struct section *const *s = sections; *s; s++) {
		if (!strcmp(t->key, (*s)->name))
			return EXIT_OK;
		suggest_offer(&nearest, (*s)->name);
	}
	return strncmp(t->key, "x-", 2) ? doc_unknown(t, nearest.best) : EXIT_OK;
}

int plan_make(const struct doc *file, bool prune, enum plan_basis basis, struct plan *out)
{
	const struct doc absent = { .file = file->file, .line = file->line };
	int status = doc_need_map(file);
	const struct desired_state *next;
	uint32_t changes = 0;

	*out = (struct plan){ .basis = basis, .file = file, .prune = prune };
	doc_for_each(t, file)
		status = status ?: check_section(t);
	failure_options.context = NULL;
	/* A restore skips the entries that exist already. */
	status = status ?: revoke_read_latest(&out->state) ?: backup_check_restored(out->state);
	for (const struct section *const *s = sections; *s && status == EXIT_OK; s++) {
		const struct doc *t = doc_find(file, (*s)->name) ?: &absent;

		status = doc_need_map(t) ?: (*s)->plan(out, t);
	}
	failure_options.context = NULL;
	for (uint32_t i = 0; i < out->n; i++)
		changes += out->v[i].changes;
	if (status == EXIT_OK && changes > DESIRED_UPDATE_MAX)
		return fail(EXIT_REFUSED, PLAN_TOO_LARGE, changes, DESIRED_UPDATE_MAX);
	return status ?: changes_preview(out->state, plan_changes(out, NULL), &next);
}

bool plan_has_changes(const struct plan *p, bool removals)
{
	plan_for_each(s, p) {
		if (s->changes && !(removals && s->after))
			return true;
	}
	return false;
}

/* Values are compared by their options, because a schedule also has the time of its change. */
static void digest_value(struct sha256_ctx *ctx, const char *kind, const struct bytes *value)
{
	struct fields f = { .n = 0 };
	struct bytes text = value ? *value : bytes_str("");
	uint64_t len;

	if (value && change_describe(kind, *value, &f))
		text = fields_encode(&f);
	len = value ? text.len : UINT64_MAX;
	sha256_update(ctx, sizeof(len), (const uint8_t *)&len);
	if (text.len)
		sha256_update(ctx, text.len, text.data);
}

const char *plan_digest(const struct plan *p)
{
	uint8_t digest[SHA256_DIGEST_SIZE];
	struct sha256_ctx ctx;

	sha256_init(&ctx);
	plan_for_each(s, p) {
		/* A new credential has a random name. */
		const char *name = s->before || strcmp(s->kind, DESIRED_CREDENTIAL) ? s->name : "";

		if (!s->changes)
			continue;
		sha256_update(&ctx, strlen(s->kind) + 1, (const uint8_t *)s->kind);
		sha256_update(&ctx, strlen(name) + 1, (const uint8_t *)name);
		digest_value(&ctx, s->kind, s->before);
		digest_value(&ctx, s->kind, s->after);
	}
	sha256_finish(&ctx, digest, sizeof(digest));
	return hex_format(digest, sizeof(digest), scratch_alloc(2 * sizeof(digest) + 1));
}

void step_enter(const struct step *s)
{
	failure_options.context = scratch_printf("%s %s", history_label(s->kind), s->name);
	print_mute(true);
}

int step_leave(int status)
{
	print_mute(false);
	failure_options.context = NULL;
	return status;
}

int step_call(int (*fn)(const struct step *s), const struct step *s)
{
	if (!fn)
		return EXIT_OK;
	step_enter(s);
	return step_leave(fn(s));
}

int plan_prepare(const struct plan *p)
{
	int status = EXIT_OK;

	plan_for_each(s, p) {
		if (status == EXIT_OK && s->changes)
			status = step_call(s->prepare, s);
	}
	return status;
}

int plan_await(const struct plan *p, bool nowait)
{
	int status = EXIT_OK;

	plan_for_each(s, p) {
		status = status ?: step_call(s->await, s);
		if (status == EXIT_OK && s->vip && !nowait)
			status = step_call(vip_await_serving, s);
	}
	return status;
}
