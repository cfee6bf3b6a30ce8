// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/daemon/conf/names.h>

#include <errno.h>
#include <inttypes.h>

#include <common/base/assert.h>
#include <common/daemon/conf/syntax.h>
#include <common/env/socket.h>

const char *setting_name(const char *agent, const struct config_option *o, const char *key,
			 char out[SETTING_NAME_MAX])
{
	bool bare = !strcmp(agent, "xosd");

	snprintf(out, SETTING_NAME_MAX, "%s%s%s.%s", bare ? "" : agent, bare ? "" : ".", o->section,
		 key);
	return out;
}

const char *setting_key(const char *agent, const struct config_option *o, const char *name)
{
	char prefix[SETTING_NAME_MAX];
	size_t len = strlen(setting_name(agent, o, "", prefix));

	if (strncmp(name, prefix, len) || !name[len])
		return NULL;
	return !o->name || !strcmp(name + len, o->name) ? name + len : NULL;
}

size_t setting_size(const struct config_option *o)
{
	switch (o->type) {
	case CONFIG_STRING:
		return CONFIG_TEXT_MAX;
	case CONFIG_BOOL:
		return sizeof(bool);
	case CONFIG_LIST:
		return sizeof(struct config_list);
	case CONFIG_PAIRS:
		return sizeof(struct config_pairs);
	default:
		return sizeof(uint64_t);
	}
}

const struct config_option *setting_at(const struct config_option *table, size_t offset)
{
	while (table->section && table->offset != offset)
		table++;
	xassert(table->section);
	return table;
}

const char *setting_check_listen(const char *value)
{
	return config_check_address(value);
}

bool setting_needs_lookup(const struct config_option *o, const char *value)
{
	struct xos_addr addr;

	if (o->check == setting_check_listen ? !strcmp(value, SETTING_SELF) :
					       o->check != config_check_address)
		return false;
	return *value && xos_addr_parse(value, 0, &addr);
}

static const char *check_for_all_machines(const struct config_option *o, const char *value)
{
	struct xos_addr addr;

	if (o->check != setting_check_listen)
		return setting_needs_lookup(o, value) ? "a numeric address is expected" : NULL;
	if (!*value || !strcmp(value, SETTING_SELF))
		return NULL;
	if (xos_addr_parse(value, 0, &addr) ||
	    !(socket_is_wildcard(&addr) || xos_addr_is_loopback(&addr)))
		return "the address must fit every machine: '" SETTING_SELF
		       "' (its own address), '::' (all its addresses) or '127.0.0.1'";
	return addr.port ? "give the address without a port; the port is a separate setting" : NULL;
}

int setting_parse(const struct config_option *o, const char *key, struct bytes value, void *config,
		  char *reason)
{
	char text[SETTING_VALUE_MAX], *rest;
	const char *wrong;

	snprintf(text, sizeof(text), "%.*s", (int)value.len,
		 value.len ? (const char *)value.data : "");
	wrong = strlen(text) != value.len ? "the value is too long" : conf_value_check(text);
	if (!wrong)
		wrong = check_for_all_machines(o, text);
	if (!wrong && o->type == CONFIG_PAIRS && !*text)
		wrong = "the value is empty";
	if (wrong) {
		snprintf(reason, CONFIG_REASON_MAX, "%s: %s", key, wrong);
		return -EINVAL;
	}
	if (o->type != CONFIG_PAIRS)
		memset((char *)config + o->offset, 0, setting_size(o));
	if (o->type != CONFIG_LIST)
		return config_set(o, key, text, config, reason);
	for (char *word = strtok_r(text, ", ", &rest); word; word = strtok_r(NULL, ", ", &rest)) {
		if (config_set(o, key, word, config, reason))
			return -EINVAL;
	}
	return 0;
}

const char *setting_format(const struct config_option *o, const void *config,
			   char out[SETTING_VALUE_MAX])
{
	const void *field = (const char *)config + o->offset;

	*out = 0;
	if (o->type == CONFIG_STRING) {
		snprintf(out, SETTING_VALUE_MAX, "%s", (const char *)field);
	} else if (o->type == CONFIG_BOOL) {
		snprintf(out, SETTING_VALUE_MAX, "%s", *(const bool *)field ? "yes" : "no");
	} else if (o->type == CONFIG_LIST) {
		const struct config_list *list = field;

		for (size_t i = 0, len = 0; i < list->n; i++)
			len += (size_t)snprintf(out + len, SETTING_VALUE_MAX - len, "%s%s",
						i ? "," : "", list->v[i]);
	} else if (o->type != CONFIG_PAIRS) {
		snprintf(out, SETTING_VALUE_MAX, "%" PRIu64, *(const uint64_t *)field);
	}
	return out;
}
