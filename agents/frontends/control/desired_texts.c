// SPDX-License-Identifier: GPL-2.0-or-later
#include "desired_texts.h"

#include <stdio.h>
#include <stdlib.h>

#include <directory/directory.h>
#include <grid/hub/hub.h>
#include <kv/acl/acl.h>

#include "requests_impl.h"

static_assert(WIRE_DESIRED_TEXT_NEW_LEN_MAX == ACL_TEXT_MAX);

static int check_rules(const struct desired_text *t, uint32_t *line)
{
	struct acl_rules *rules = malloc(sizeof(*rules));
	int err = rules ? acl_parse(rules, t->new, line) : -ENOMEM;

	free(rules);
	return err;
}

/* To add or remove a namespace, its records have to be dealt with (requests_spaces.c). */
static int check_namespaces(const struct desired_text *t, uint32_t *line)
{
	struct dir_spaces *old = malloc(2 * sizeof(*old)), *new;
	int err;

	if (!old)
		return -ENOMEM;
	new = old + 1;
	err = dir_spaces_parse(t->old, old, line) ?: dir_spaces_parse(t->new, new, line);
	if (!err && !dir_spaces_same_names(old, new))
		err = -EDOM;
	free(old);
	return err;
}

static const struct {
	const char *name;
	const char *audit;
	int (*check)(const struct desired_text *t, uint32_t *line);
} kinds[DESIRED_TEXTS] = {
	[DESIRED_RULES] = { "rules", "change the permissions of users", check_rules },
	[DESIRED_NAMESPACES] = { "namespaces", "change the namespaces of the directory",
				 check_namespaces },
};

int texts_admit(struct request *req, const struct desired_text texts[DESIRED_TEXTS], char *why,
		size_t size)
{
	int err = 0;

	for (uint32_t i = 0; i < DESIRED_TEXTS && !err; i++) {
		uint32_t line = 0;

		if (!desired_text_changes(&texts[i]))
			continue;
		control_audit(env_uv_env(req->all->env), req->client, kinds[i].audit, bytes_str(""),
			      true);
		err = kinds[i].check(&texts[i], &line);
		if (err == -EINVAL)
			(void)snprintf(why, size, "line %u of the %s is invalid", line,
				       kinds[i].name);
		else if (err == -EDOM)
			(void)snprintf(why, size, "this request cannot add or remove namespaces");
		else if (err)
			(void)snprintf(why, size, "there are too many %s", kinds[i].name);
	}
	return err;
}

const char *texts_stored(struct requests *all, const struct desired_text texts[DESIRED_TEXTS])
{
	if (desired_text_changes(&texts[DESIRED_NAMESPACES]))
		directory_changed(all->directory);
	if (!desired_text_changes(&texts[DESIRED_RULES]) || !syskeys_outnumbered(all->hub->syskeys))
		return nullptr;
	return "the rules are stored, but half or more of the machines do not respond; "
	       "if those still run, they apply the previous rules until they reconnect";
}
