// SPDX-License-Identifier: GPL-2.0-or-later
#include "change.h"

#include <grid/desired/history.h>
#include <grid/desired/kinds.h>
#include <grid/users/entries.h>
#include <validate/catalog.h>

#include "backup/scheduled.h"
#include "plan.h"
#include "vip/site.h"

static void describe_text(struct bytes value, struct fields *out)
{
	fields_add(out, "value", scratch_text(value));
}

static const struct {
	const char *kind;
	void (*describe)(struct bytes value, struct fields *out);
} kinds[] = {
	{ SETTING_KIND, describe_text },
	{ DESIRED_REPLICAS, describe_text },
	{ DESIRED_ISSUERS, describe_text },
	{ DESIRED_UNDO, describe_text },
	{ DESIRED_USER, describe_user },
	{ DESIRED_CREDENTIAL, describe_credential },
	{ RULES_KIND, describe_rules },
	{ VIP_KIND, describe_vip },
	{ SITE_KIND, describe_site },
	{ PROGRAM_KIND, fields_decode },
	{ SERVICE_KIND, fields_decode },
	{ BACKUP_SCHEDULE_KIND, describe_schedule },
	{ DESIRED_CALL, describe_user },
	{ DESIRED_PROGRAM, describe_definition },
	{ DESIRED_SERVICE, describe_definition },
};

bool change_describe(const char *kind, struct bytes value, struct fields *out)
{
	for (size_t i = 0; i < sizeof(kinds) / sizeof(*kinds); i++) {
		if (!strcmp(kind, kinds[i].kind)) {
			kinds[i].describe(value, out);
			return true;
		}
	}
	return false;
}

bool change_differs(const char *kind, const struct bytes *before, const struct bytes *after)
{
	struct fields a = { .n = 0 }, b = { .n = 0 };

	if (!before || !after)
		return before || after;
	if (bytes_eq(*before, *after))
		return false;
	return !change_describe(kind, *before, &a) || !change_describe(kind, *after, &b) ||
	       !bytes_eq(fields_encode(&a), fields_encode(&b));
}

/* Return: the values of @key as one text, or NULL if it has none. */
static const char *values_of(const struct fields *f, const char *key)
{
	const char *all = NULL;

	for (uint32_t i = 0; i < f->n; i++) {
		const char *value = f->v[i].value;

		if (strcmp(f->v[i].key, key) != 0)
			continue;
		if (!*value || (strchr(key, *FIELD_LIST) && strchr(value, ' ')))
			value = scratch_printf("'%s'", value);
		all = all ? scratch_printf("%s %s", all, value) : value;
	}
	return all;
}

typedef void option_fn(void *ctx, const char *words, const char *before, const char *after,
		       bool both);

static void visit_changed(const struct fields *was, const struct fields *is, bool both,
			  option_fn *visit, void *ctx)
{
	struct name_set shown = { 0 };

	for (uint32_t i = 0; i < is->n + was->n; i++) {
		const char *key = i < is->n ? is->v[i].key : was->v[i - is->n].key, *before, *after;
		char *words;

		if (!name_set_add(&shown, key))
			continue;
		words = scratch_text(bytes_of(key, strcspn(key, FIELD_LIST FIELD_EMPTY)));
		for (char *c = words; (c = strchr(c, *FIELD_NEST));)
			*c = ' ';
		before = values_of(was, key);
		after = values_of(is, key);
		if (!before || !after || strcmp(before, after) != 0)
			visit(ctx, words, before, after, both);
	}
}

static void append_option(void *ctx, const char *words, const char *before, const char *after,
			  bool both)
{
	const char **text = ctx;

	*text = scratch_printf("%s, %s: %s%s%s", *text, words, both ? before ?: "(not set)" : "",
			       both ? " -> " : "", after ?: "(not set)");
}

const char *change_text(const char *kind, const char *name, const struct bytes *before,
			struct bytes after)
{
	struct fields was = { .n = 0 }, is = { .n = 0 };

	if (before)
		change_describe(kind, *before, &was);
	change_describe(kind, after, &is);
	visit_changed(&was, &is, before, append_option, &name);
	return name;
}

/* The key prefixes of permissions are escaped already, as in a grid file. */
static void print_value(const char *kind, const char *key, const char *value)
{
	if (!strcmp(kind, RULES_KIND) || !strcmp(kind, DESIRED_USER) || !strcmp(kind, DESIRED_CALL))
		print_string(PRINT_ANY, key, "%s", value);
	else
		print_bytes(PRINT_ANY, key, "%s", bytes_str(value));
}

struct option_list {
	struct wire_grid_option *v;
	uint32_t n;
};

static void list_option(void *ctx, const char *words, const char *before, const char *after,
			bool both)
{
	struct option_list *list = ctx;

	*SCRATCH_PUSH(list) = (struct wire_grid_option){ .option = bytes_str(words),
							 .before = bytes_str(before ?: ""),
							 .has_before = before,
							 .after = bytes_str(after ?: ""),
							 .has_after = after };
}

void change_list_add(struct change_list *list, const char *kind, const char *name,
		     const struct bytes *before, const struct bytes *after, const char *effect)
{
	struct fields was = { .n = 0 }, is = { .n = 0 };
	struct option_list options = {};

	if (before)
		change_describe(kind, *before, &was);
	if (after)
		change_describe(kind, *after, &is);
	if (!strcmp(kind, DESIRED_CREDENTIAL) && !was.n && !is.n)
		return;
	visit_changed(&was, &is, before && after, list_option, &options);
	*SCRATCH_PUSH(list) = (struct wire_grid_change){
		.action = bytes_str(history_verb(before, after)),
		.kind = bytes_str(history_label(kind)),
		.name = bytes_str(name),
		.effect = bytes_str(effect ?: ""),
		.has_effect = effect,
		.options = { .v = options.v, .n = options.n },
	};
}

static void print_option(const char *kind, const struct wire_grid_option *o, bool both)
{
	print_break();
	print_open_object(NULL);
	print_bytes(PRINT_ANY, "option", "%s: ", o->option);
	if (o->has_before)
		print_value(kind, "before", scratch_text(o->before));
	if (both)
		print_text("%s -> %s", o->has_before ? "" : "(not set)",
			   o->has_after ? "" : "(not set)");
	if (o->has_after)
		print_value(kind, "after", scratch_text(o->after));
	print_close_object();
}

void change_print_effect(const char *kind, const char *name, const struct bytes *before,
			 const struct bytes *after, const char *effect)
{
	struct change_list one = {};

	change_list_add(&one, kind, name, before, after, effect);
	if (!one.n)
		return;
	print_open_object(NULL);
	print_string(PRINT_JSON, "action", NULL, history_verb(before, after));
	print_text("%c", "+-~"[before ? 1 + !!after : 0]);
	print_string(PRINT_ANY, "kind", " %s", history_label(kind));
	print_bytes(PRINT_ANY, "name", " %s", bytes_str(name));
	if (effect)
		print_color_string(PRINT_ANY, COLOR_WARN, "effect", " (%s)", effect);
	print_open_array("options");
	for (uint32_t i = 0; i < one.v->options.n; i++)
		print_option(kind, &one.v->options.v[i], before && after);
	print_close_array();
	print_close_object();
	print_nl();
}

void change_print(const char *kind, const char *name, const struct bytes *before,
		  const struct bytes *after)
{
	change_print_effect(kind, name, before, after, NULL);
}
