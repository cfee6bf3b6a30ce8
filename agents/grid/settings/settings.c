// SPDX-License-Identifier: GPL-2.0-or-later
#include "settings_priv.h"

#include <errno.h>
#include <stdlib.h>
#include <strings.h>

#include <common/base/assert.h>
#include <common/daemon/log.h>

#define RETRY_NS (2 * ENV_SEC)

void settings_origin(struct agent_config *c, const struct args *a, size_t size)
{
	xassert(a->config == c);
	c->origin = (struct config_origin){ .agent = a->program->name,
					    .path = a->path,
					    .given = a->given,
					    .options = a->program->options,
					    .size = size };
	for (int i = 0; i < CONFIG_OPTIONS_MAX; i++)
		c->origin.in_file[i] = a->sources[i].line != 0;
}

bool settings_is_default(const struct settings *s, const void *field)
{
	ptrdiff_t i = settings_option(s, field) - s->origin->options;

	return !s->in_grid[i] && !s->origin->in_file[i];
}

const char *settings_name_of(const struct settings *s, const void *field,
			     char out[SETTING_NAME_MAX])
{
	const struct config_option *o = settings_option(s, field);

	return setting_name(s->origin->agent, o, o->name, out);
}

static bool parse(struct settings *s, const struct config_option *o, const char *key,
		  const struct desired_entry *e)
{
	if (!setting_parse(o, key, e->value, s->wanted, s->invalid.value))
		return true;
	snprintf(s->invalid.name, sizeof(s->invalid.name), "%s", e->name);
	return false;
}

/* The file's pairs come last, because later log levels replace earlier ones. */
static void merge_pairs(struct settings *s, const struct config_option *o)
{
	const struct config_pairs *file = (const void *)(s->base + o->offset);
	struct config_pairs *all = (void *)(s->wanted + o->offset);

	memset(all, 0, sizeof(*all));
	desired_for_each(e, desired_current(s->agent->desired), SETTING_KIND) {
		const char *key = setting_key(s->origin->agent, o, e->name);

		for (uint32_t i = 0; key && i < file->n; i++) {
			if (!strcasecmp(file->v[i].name, key))
				key = NULL;
		}
		if (key && all->n + file->n < CONFIG_PAIRS_MAX)
			parse(s, o, key, e);
	}
	for (uint32_t i = 0; i < file->n; i++)
		all->v[all->n++] = file->v[i];
}

/* Compute the option's field in @s->wanted. Return: whether the grid decides it. */
static bool merge(struct settings *s, const struct config_option *o)
{
	const struct desired_entry *e = NULL;
	char name[SETTING_NAME_MAX];

	if (o->type == CONFIG_PAIRS) {
		merge_pairs(s, o);
		return false;
	}
	if (!s->origin->in_file[o - s->origin->options])
		e = desired_find(desired_current(s->agent->desired), SETTING_KIND,
				 setting_name(s->origin->agent, o, o->name, name));
	/* A later release may accept values that this one does not. The value in use then stays. */
	if (!e || !parse(s, o, o->name, e))
		memcpy(s->wanted + o->offset, (e ? (char *)s->agent->config : s->base) + o->offset,
		       setting_size(o));
	return e;
}

/* Put the wanted values of the options in @scopes into use. Return: whether anything changed. */
static bool update(struct settings *s, unsigned int scopes)
{
	struct agent *a = s->agent;
	bool changed = false;

	*s->invalid.name = 0;
	for (int i = 0; s->origin->options[i].section; i++) {
		const struct config_option *o = &s->origin->options[i];
		void *field = (char *)a->config + o->offset;
		bool was_in_grid = s->in_grid[i];

		if (!(o->scope & CONFIG_GRID))
			continue;
		s->in_grid[i] = merge(s, o);
		changed |= s->in_grid[i] != was_in_grid;
		if (!(o->scope & scopes) || !memcmp(field, s->wanted + o->offset, setting_size(o)))
			continue;
		memcpy(field, s->wanted + o->offset, setting_size(o));
		changed = true;
		/* Other changes leave the levels of "xosctl log set" alone. */
		if (field == &a->config->log && a->env)
			log_pairs_apply(env_uv_env(a->env), field);
	}
	return changed;
}

static void move_listeners(void *ctx)
{
	struct settings *s = ctx;

	if (!settings_listeners_move(s))
		env_timer_set(env_uv_env(s->agent->env), &s->retry, RETRY_NS);
	settings_publish(s, false);
}

static void reconcile(void *ctx)
{
	struct settings *s = ctx;

	if (update(s, CONFIG_LIVE))
		s->apply(s->ctx);
	move_listeners(s);
}

int settings_open(struct agent *a)
{
	size_t size = a->config->origin.size;
	struct settings *s;

	if (!size)
		return 0;
	s = calloc(1, sizeof(*s) + 2 * size);
	if (!s)
		return agent_fail_errno("settings", -ENOMEM);
	s->agent = a;
	s->origin = &a->config->origin;
	s->base = memcpy(s + 1, a->config, size);
	s->wanted = s->base + size;
	s->retry = (struct env_timer){ .fire = move_listeners, .ctx = s };
	a->settings = s;
	update(s, CONFIG_GRID);
	return 0;
}

int settings_start(struct settings *s, void (*apply)(void *ctx), void *ctx)
{
	update(s, CONFIG_LIVE);
	apply(ctx);
	if (settings_listeners_open_local(s))
		return -1;
	s->apply = apply;
	s->ctx = ctx;
	s->watch = (struct desired_watch){ .changed = reconcile, .ctx = s };
	desired_watch(s->agent->desired, &s->watch);
	move_listeners(s);
	return 0;
}

static void take_file(struct settings *s, const char *fresh, const struct config_source *sources)
{
	for (int i = 0; s->origin->options[i].section; i++) {
		const struct config_option *o = &s->origin->options[i];

		if (o->scope & CONFIG_REMOVED)
			s->origin->in_file[i] = sources[i].line != 0;
		if (!(o->scope & CONFIG_GRID) || (!sources[i].line && !s->origin->in_file[i]) ||
		    (o->type == CONFIG_STRING && setting_needs_lookup(o, fresh + o->offset)))
			continue;
		s->origin->in_file[i] = sources[i].line != 0;
		memcpy(s->base + o->offset, fresh + o->offset, setting_size(o));
	}
}

bool settings_reload(struct settings *s)
{
	struct config_source sources[CONFIG_OPTIONS_MAX] = { 0 };
	char reason[CONFIG_REASON_MAX] = "out of memory";
	char *fresh = calloc(1, s->origin->size);
	int err = -ENOMEM;
	bool good;

	if (fresh) {
		config_defaults(s->origin->options, fresh);
		err = config_load(s->origin->options, s->origin->path, fresh, sources, reason);
	}
	good = !err;
	if (good)
		take_file(s, fresh, sources);
	else
		log_say(ENV_WARN, "cannot reload the configuration, so it is unchanged: %s",
			reason);
	free(fresh);
	if (good && s->apply)
		reconcile(s);
	else if (good)
		update(s, CONFIG_LIVE);
	/* An agent can start without its default file. */
	snprintf(s->reload_error, sizeof(s->reload_error), "%s",
		 good || (err == -ENOENT && !s->origin->given) ? "" : reason);
	settings_report_problems(s);
	return good;
}

void settings_close(struct settings *s)
{
	if (s && s->apply) {
		desired_unwatch(&s->watch);
		env_timer_cancel(env_uv_env(s->agent->env), &s->retry);
		settings_publish(s, true);
	}
	free(s);
}
