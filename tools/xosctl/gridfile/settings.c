// SPDX-License-Identifier: GPL-2.0-or-later
/* The sections "settings" and "backup". */
#include "plan.h"

#include "backup/authority.h"
#include "backup/scheduled.h"
#include <grid/desired/kinds.h>
#include <validate/catalog.h>

#include "config/machines.h"
#include "config/replicas.h"
#include "inputs.h"
#include "usage.h"
#include "validated.h"

#define NEEDS_RESTART "takes effect when you restart the agents"

static int run_replicas(const struct step *s)
{
	struct replicas_state result = { 0 };

	return replicas_change(scratch_text(*s->after), &result);
}

static int plan_replicas(struct plan *p, const char *value)
{
	const struct bytes after = bytes_str(value);
	struct replicas_state now = { 0 };
	int status = replicas_check(value) ?: replicas_read(&now);
	const struct bytes before = replicas_text(now.count);
	struct step *s =
		plan_add(p, STEP_STORED, DESIRED_REPLICAS, REPLICAS_SETTING, &before, &after);

	s->changes |= now.target;
	s->asks = *value - '0' < now.count;
	s->effect = s->asks ? "deletes copies of all keys" : "copies keys between machines";
	s->run = run_replicas;
	return status;
}

static int await_listener(const struct step *s)
{
	return config_machines_check(s->name);
}

/* "redis: {port: 1}" is the same as "redis.port: 1". */
static int plan_setting(struct plan *p, const struct doc *t, const char *name)
{
	struct catalog_entry setting;
	int status = EXIT_OK;
	struct bytes value;
	char *text;

	if (t->type == DOC_MAP && strlen(name) < SETTING_NAME_MAX) {
		doc_for_each(child, t)
			status = status ?:
					  plan_setting(p, child,
						       scratch_printf("%s.%s", name, child->key));
		return status;
	}
	if (catalog_removed(name, &setting)) {
		fprintf(stderr, "Warning: %s was removed and is ignored: %s.\n", setting.name,
			setting.option->doc);
		return EXIT_OK;
	}
	status = doc_joined(t, &text) ?: VALIDATED(catalog_find, name, &setting);
	status = status ?: plan_name(p, SETTING_KIND, setting.name);
	if (status != EXIT_OK)
		return status;
	if (!strcmp(setting.name, REPLICAS_SETTING))
		return plan_replicas(p, text);
	value = bytes_str(text);
	plan_store(p, SETTING_KIND, setting.name, &value)->effect =
		setting.option->scope & CONFIG_RESTART ? NEEDS_RESTART : NULL;
	p->v[p->n - 1].await = catalog_is_listener(setting.name) ? await_listener : NULL;
	return VALIDATED(catalog_check_value, &setting, value);
}

static bool needs_restart(const char *name)
{
	struct catalog_entry c;

	return catalog_lookup(name, &c) && c.option->scope & CONFIG_RESTART;
}

static int plan_settings(struct plan *p, const struct doc *t)
{
	const struct desired_state *next;
	int status = EXIT_OK;
	struct changes c;

	doc_for_each(child, t)
		status = status ?: plan_setting(p, child, child->key);
	desired_for_each(e, p->state, SETTING_KIND) {
		if (plan_prunes(p, e->kind, e->name))
			plan_store(p, e->kind, e->name, NULL)->effect =
				needs_restart(e->name) ? NEEDS_RESTART : NULL;
	}
	c = plan_changes(p, SETTING_KIND);
	doc_blame(t);
	if (status != EXIT_OK || !c.n)
		return status;
	return changes_preview(p->state, c, &next) ?: VALIDATED(catalog_check, p->state, next);
}

static void export_settings(const struct desired_state *s, struct doc *out)
{
	struct fields f = { .n = 0 };

	desired_for_each(e, s, DESIRED_REPLICAS)
		fields_add(&f, e->name, scratch_text(e->value));
	desired_for_each(e, s, SETTING_KIND)
		fields_add(&f, e->name, scratch_text(e->value));
	doc_add_fields(out, &f);
}

const struct section section_settings = { "settings", plan_settings, export_settings };

static void put_option(void *fields, const char *option, const char *text)
{
	fields_add(fields, option, scratch_text(bytes_str(text)));
}

void describe_schedule(struct bytes value, struct fields *out)
{
	backup_schedule_options(value, put_option, out);
}

/* An earlier command may have been interrupted, or have run on a machine without the authority. */
static int seal_authority(const struct step *s)
{
	struct wire_backup_schedule schedule;

	if (!s->changes) {
		authority_check_sealed();
		return EXIT_OK;
	}
	if (!wire_set_decode(&wire_backup_schedule_set, *s->after, &schedule) &&
	    schedule.recipients.len)
		return backup_authority_seal();
	backup_warn_unencrypted();
	return EXIT_OK;
}

static int add_words(const struct doc *t, struct args *words)
{
	enum usage_value value = usage_value(BACKUP_SCHEDULE_USAGE, t->key);
	struct suggestion nearest = { .typed = t->key };

	usage_suggest(BACKUP_SCHEDULE_USAGE, &nearest);
	if (value == USAGE_NONE)
		return doc_unknown(t, nearest.best);
	words->argv[words->argc++] = scratch_text(bytes_str(t->key));
	return (value == USAGE_MANY ? doc_joined : doc_text)(t, &words->argv[words->argc++]);
}

/* The worker runs the command, and reads and deletes files in the directory. */
static int check_remote_schedule(const struct desired_state *state, struct bytes value)
{
	struct wire_backup_schedule is, was;

	if (!backups_schedule(state, &was))
		was = (struct wire_backup_schedule){ .directory = bytes_str(BACKUP_DIRECTORY) };
	if (!wire_set_decode(&wire_backup_schedule_set, value, &is) &&
	    bytes_eq(is.directory, was.directory) && bytes_eq(is.upload, was.upload))
		return EXIT_OK;
	return fail(
		EXIT_REFUSED,
		"'dir' and 'upload' cannot be changed over HTTP; run \"xosctl backup schedule\" on a machine");
}

static int plan_backup(struct plan *p, const struct doc *t)
{
	struct args words = { .argv = scratch_alloc(2 * sizeof(char *) * t->n) };
	const struct doc *where = doc_find(t, "where");
	struct buf b = scratch_buf(BACKUP_SCHEDULE_MAX);
	int status = EXIT_OK;
	struct bytes value;

	if (!t->n) {
		if (p->prune)
			plan_store(p, BACKUP_SCHEDULE_KIND, BACKUP_SCHEDULE_NAME, NULL)->effect =
				"the existing backups stay";
		return EXIT_OK;
	}
	/* The query is the rest of the command line. */
	doc_for_each(child, t) {
		if (child != where)
			status = status ?: add_words(child, &words);
	}
	if (where)
		status = status ?: add_words(where, &words);
	doc_blame(t);
	status = status ?: backup_schedule_encode(&words, p->state, true, &b);
	value = buf_bytes(&b);
	if (status == EXIT_OK && inputs.remote)
		status = check_remote_schedule(p->state, value);
	if (status == EXIT_OK)
		plan_store(p, BACKUP_SCHEDULE_KIND, BACKUP_SCHEDULE_NAME, &value)->local =
			seal_authority;
	return status;
}

static void export_backup(const struct desired_state *s, struct doc *out)
{
	const struct desired_entry *e = desired_find(s, BACKUP_SCHEDULE_KIND, BACKUP_SCHEDULE_NAME);
	struct fields f = { .n = 0 };

	if (e)
		describe_schedule(e->value, &f);
	doc_add_fields(out, &f);
}

const struct section section_backup = { "backup", plan_backup, export_backup };
