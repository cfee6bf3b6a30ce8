// SPDX-License-Identifier: GPL-2.0-or-later
/* config: the settings of the grid. */
#include <stdlib.h>

#include <common/daemon/conf/units.h>
#include <validate/catalog.h>

#include "cmd/cmd.h"
#include "confirm.h"
#include "desired.h"
#include "gridfile/plan.h"
#include "machines.h"
#include "replicas.h"
#include "validated.h"

struct config_update {
	uint32_t n;
	struct catalog_entry settings[DESIRED_CHANGES_MAX];
	struct desired_change changes[DESIRED_CHANGES_MAX];
};

/* @value is the grid's; NULL for the default. */
static void print_setting(const struct config_option *o, const char *name,
			  const struct bytes *value, bool bare)
{
	struct bytes shown = value ? *value : bytes_str(o->def ? o->def : "");
	char text[SETTING_VALUE_MAX];

	snprintf(text, sizeof(text), "%.*s", (int)shown.len,
		 shown.len ? (const char *)shown.data : "");
	print_open_object(NULL);
	print_string(bare ? PRINT_JSON : PRINT_ANY, "name", "%s = ", name);
	print_string(PRINT_ANY, "value", "%s", text);
	print_string(bare || value ? PRINT_JSON : PRINT_ANY, "source", "  (%s)",
		     value ? "grid" : "default");
	print_bool(PRINT_JSON, "needs-restart", NULL, o->scope & CONFIG_RESTART);
	if (!bare && o->scope & CONFIG_RESTART)
		print_text("  (a change needs a restart)");
	if (print_options.details) {
		print_break();
		print_string(PRINT_ANY, "description", "    %s", o->doc);
	}
	print_close_object();
	if (!print_options.json)
		print_nl();
}

static bool is_replicas(const struct catalog_entry *setting)
{
	return !strcmp(setting->name, REPLICAS_SETTING);
}

static void print_replicas(const struct catalog_entry *setting, const struct replicas_state *r,
			   bool bare)
{
	const char digit = (char)('0' + r->count);
	const struct bytes value = bytes_of(&digit, 1);

	print_setting(setting->option, setting->name, &value, bare);
	if (r->target)
		fprintf(stderr, "the replica count is being changed to %u\n", r->target);
}

static bool begins(const char *name, const char *prefix)
{
	return !strncmp(name, prefix, strlen(prefix));
}

/* Return: the number of settings printed. */
static uint32_t print_settings(const struct desired_state *state,
			       const struct replicas_state *replicas, const char *prefix,
			       bool defaults)
{
	uint32_t n = 0;

	for (struct catalog_entry c = { 0 }; catalog_next(&c);) {
		uint32_t before = n;

		if (is_replicas(&c) && begins(c.name, prefix) &&
		    (defaults || replicas->generation || replicas->target ||
		     replicas->count != strtoul(c.option->def, NULL, 10))) {
			print_replicas(&c, replicas, false);
			n++;
		}
		desired_for_each(e, state, SETTING_KIND) {
			if (!setting_key(catalog_agent(&c), c.option, e->name) ||
			    !begins(e->name, prefix))
				continue;
			print_setting(c.option, e->name, &e->value, false);
			n++;
		}
		if (n == before && defaults && c.option->scope & CONFIG_GRID &&
		    begins(c.name, prefix)) {
			print_setting(c.option, c.name, NULL, false);
			n++;
		}
	}
	return n;
}

static bool is_prefix(const char *prefix)
{
	for (struct catalog_entry c = { 0 }; catalog_next(&c);) {
		if (begins(c.name, prefix))
			return true;
	}
	return false;
}

static int show(struct args *args)
{
	const char *word = args_next(args), *prefix = word && strcmp(word, "all") ? word : "";
	struct replicas_state replicas = { 0 };
	struct desired_state *state;
	struct catalog_entry setting;
	int status = args_end(args);

	if (status == EXIT_OK && !is_prefix(prefix)) {
		status = VALIDATED(catalog_find, prefix, &setting);
		prefix = setting.name;
	}
	if (status == EXIT_OK)
		status = replicas_read(&replicas);
	if (status == EXIT_OK)
		status = desired_read(&state);
	if (status != EXIT_OK)
		return status;
	print_open_object(NULL);
	print_open_array("settings");
	if (!print_settings(state, &replicas, prefix, word) && !word)
		print_text(
			"All settings of the grid have their defaults; \"xosctl config show all\" lists them.\n");
	print_close_array();
	free(state);
	status = config_machines_show(prefix);
	print_close_object();
	return status;
}

static int get_replicas(const struct catalog_entry *setting)
{
	struct replicas_state replicas = { 0 };
	int status = replicas_read(&replicas);

	if (status != EXIT_OK)
		return status;
	if (!replicas.count)
		return fail(EXIT_REFUSED, "this node has not joined a grid; see \"xosctl status\"");
	print_replicas(setting, &replicas, true);
	return EXIT_OK;
}

static int get(struct args *args)
{
	const char *name = args_next(args);
	const struct desired_entry *e;
	struct catalog_entry setting;
	struct desired_state *state;
	int status;

	if (!name)
		return fail(EXIT_SYNTAX, "the name of a setting is missing");
	status = args_end(args);
	if (status == EXIT_OK)
		status = VALIDATED(catalog_find, name, &setting);
	if (status == EXIT_OK && is_replicas(&setting))
		return get_replicas(&setting);
	if (status == EXIT_OK)
		status = desired_read(&state);
	if (status != EXIT_OK)
		return status;
	e = desired_find(state, SETTING_KIND, setting.name);
	print_setting(setting.option, setting.name, e ? &e->value : NULL, true);
	free(state);
	return config_machines_warn(&(struct desired_change){ .name = setting.name }, 1);
}

/* Also accepts NAME=VALUE and NAME = VALUE. */
static int read_change(struct args *args, struct config_update *u, bool remove)
{
	char *name = args_next(args), *value = remove ? NULL : strchr(name, '=');
	struct catalog_entry *setting = &u->settings[u->n];
	int status;

	if (u->n == DESIRED_CHANGES_MAX)
		return fail(EXIT_SYNTAX, "one command changes at most %d settings",
			    DESIRED_CHANGES_MAX);
	if (value) {
		*value++ = 0;
	} else if (!remove) {
		args_match(args, "=");
		value = args_next(args);
	}
	status = remove && catalog_removed(name, setting) ? EXIT_OK :
							    VALIDATED(catalog_find, name, setting);
	if (status != EXIT_OK)
		return status;
	if (!remove && !value)
		return fail(EXIT_SYNTAX, "%s: the value is missing", setting->name);
	for (uint32_t i = 0; i < u->n; i++) {
		if (!strcmp(u->settings[i].name, setting->name))
			return fail(EXIT_SYNTAX, "%s is given twice", setting->name);
	}
	if (!remove && conf_unit_ambiguous(setting->option, value) &&
	    confirm_or_warn("%s: '%s' means minutes, not months.", setting->name, value))
		return EXIT_REFUSED;
	u->changes[u->n++] = (struct desired_change){ .kind = SETTING_KIND,
						      .name = setting->name,
						      .value = bytes_str(remove ? "" : value),
						      .remove = remove };
	return EXIT_OK;
}

static int set_replicas(const struct config_update *u)
{
	struct replicas_state replicas = { 0 };
	int status;

	if (u->n > 1 || u->changes->remove)
		return fail(
			EXIT_SYNTAX,
			"changing the replica count moves data, so it needs a command of its own: \"xosctl config set replicas N\"");
	status = replicas_change((const char *)u->changes->value.data, &replicas);
	if (status != EXIT_OK)
		return status;
	print_open_array(NULL);
	print_replicas(u->settings, &replicas, false);
	print_close_array();
	return EXIT_OK;
}

static int change(struct args *args, bool remove)
{
	int status = args->argc ? EXIT_OK : fail(EXIT_SYNTAX, "the name of a setting is missing");
	struct desired_state *state = NULL;
	const struct desired_state *next = NULL;
	struct config_update u = { .n = 0 };
	uint64_t version;

	while (status == EXIT_OK && args->argc)
		status = read_change(args, &u, remove);
	for (uint32_t i = 0; status == EXIT_OK && i < u.n; i++) {
		if (is_replicas(&u.settings[i]))
			return set_replicas(&u);
	}
	if (status == EXIT_OK)
		status = desired_read(&state);
	if (status == EXIT_OK)
		status = changes_preview(state, (struct changes){ u.changes, u.n }, &next);
	status = status ?: VALIDATED(catalog_check, state, next);
	free(state);
	if (status == EXIT_OK)
		status = desired_write(u.changes, u.n, &version);
	if (status != EXIT_OK)
		return status;
	print_open_array(NULL);
	for (uint32_t i = 0; i < u.n; i++)
		print_setting(u.settings[i].option, u.changes[i].name,
			      remove ? NULL : &u.changes[i].value, false);
	print_close_array();
	status = desired_await(version);
	return status == EXIT_OK ? config_machines_warn(u.changes, u.n) : status;
}

static int set(struct args *args)
{
	return change(args, false);
}

static int unset(struct args *args)
{
	return change(args, true);
}

static const struct command commands[] = {
	{ "show", "[ all | SECTION ]",
	  "the settings, and each machine's overrides and listeners; -d describes them", show },
	{ "get", "SETTING", "the value of one setting", get },
	{ "set", "SETTING VALUE [ SETTING VALUE ]...", "change settings on all machines", set },
	{ "unset", "SETTING...", "return settings to their defaults", unset },
	{ 0 },
};

const struct object object_config = {
	.name = "config",
	.help = "settings of the grid",
	.commands = commands,
	.exact = true,
};
