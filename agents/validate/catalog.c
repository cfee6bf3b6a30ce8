// SPDX-License-Identifier: GPL-2.0-or-later
#include "catalog.h"

#include <ctype.h>

#include <common/base/suggest.h>
#include <common/daemon/log.h>
#include <frontends/discovery/sources.h>
#include <handoffd/config.h>
#include <vnoded/config.h>
#include <xosd/config.h>
#include <xosd/tls_names.h>

#define AGENTS 3

/* The configuration of a machine whose files are empty. */
static struct {
	struct xosd_config xosd;
	struct vnoded_config vnoded;
	struct handoffd_config handoffd;
} model;

static const struct {
	const char *name;
	const struct config_option *options;
	struct agent_config *config;
} agents[AGENTS] = {
	{ "xosd", xosd_options, &model.xosd.agent },
	{ "vnoded", vnoded_options, &model.vnoded.agent },
	{ "handoffd", handoffd_options, &model.handoffd.agent },
};

const char *catalog_agent(const struct catalog_entry *e)
{
	return agents[e->agent].name;
}

static bool next_row(struct catalog_entry *e)
{
	e->option = e->option ? e->option + 1 : agents[0].options;
	if (!e->option->section) {
		if (++e->agent == AGENTS)
			return false;
		e->option = agents[e->agent].options;
	}
	setting_name(catalog_agent(e), e->option, e->option->name ? e->option->name : "NAME",
		     e->name);
	return true;
}

bool catalog_next(struct catalog_entry *e)
{
	while (next_row(e)) {
		if (!(e->option->scope & CONFIG_REMOVED))
			return true;
	}
	return false;
}

bool catalog_lookup(const char *name, struct catalog_entry *out)
{
	for (*out = (struct catalog_entry){ 0 }; catalog_next(out);) {
		if (setting_key(catalog_agent(out), out->option, name))
			return true;
	}
	return false;
}

static bool is_client_address(const struct config_option *o)
{
	return o->check == setting_check_listen ||
	       o == setting_at(vnoded_options, offsetof(struct vnoded_config, http_vip));
}

bool catalog_is_listener(const char *name)
{
	struct catalog_entry c;

	return catalog_lookup(name, &c) &&
	       (is_client_address(c.option) ||
		(c.option != agents[c.agent].options && is_client_address(c.option - 1)));
}

static int check_scope(const struct catalog_entry *e, struct refusal *why)
{
	const struct config_option *o = e->option;

	if (o->scope & CONFIG_GRID || !strcmp(e->name, REPLICAS_SETTING))
		return 0;
	if (o->scope & CONFIG_REMOVED)
		return refuse(why, -EDOM, "%s was removed: %s", e->name, o->doc);
	if (o->scope & CONFIG_FIXED)
		return refuse(
			why, -EDOM,
			"%s is no grid setting, because it is unsafe for machines to have different "
			"values even during a restart; stop %s everywhere and set it in each %s.conf",
			e->name, catalog_agent(e), catalog_agent(e));
	return refuse(why, -EDOM,
		      "%s belongs to one machine (%s); set it under [%s] in /etc/xos/%s.conf there",
		      e->name, o->doc, o->section, catalog_agent(e));
}

/* Return: whether there is such a row; otherwise @similar may have a suggestion. */
static bool find_row(const char *typed, char name[SETTING_NAME_MAX], struct suggestion *similar,
		     struct catalog_entry *out)
{
	snprintf(name, SETTING_NAME_MAX, "%s", typed + (strncmp(typed, "xosd.", 5) ? 0 : 5));
	for (char *c = name; *c; c++)
		*c = *c == '_' ? '-' : (char)tolower((unsigned char)*c);
	if (!strcmp(name, "replicas"))
		snprintf(name, SETTING_NAME_MAX, REPLICAS_SETTING);
	*similar = (struct suggestion){ .typed = name };
	for (*out = (struct catalog_entry){ 0 }; next_row(out);) {
		const char *key = setting_key(catalog_agent(out), out->option, name);

		if (!key)
			key = setting_key("xosd", out->option, name);
		if (key) {
			setting_name(catalog_agent(out), out->option, key, out->name);
			return true;
		}
		if (!(out->option->scope & CONFIG_REMOVED))
			suggest_offer(similar, out->name);
	}
	return false;
}

bool catalog_removed(const char *typed, struct catalog_entry *out)
{
	char name[SETTING_NAME_MAX];
	struct suggestion similar;

	return find_row(typed, name, &similar, out) && out->option->scope & CONFIG_REMOVED;
}

int catalog_find(const char *typed, struct catalog_entry *out, struct refusal *why)
{
	char name[SETTING_NAME_MAX];
	struct suggestion similar;

	if (find_row(typed, name, &similar, out))
		return check_scope(out, why);
	if (*similar.best)
		return refuse(why, -EINVAL, "there is no setting '%s'; did you mean '%s'?", typed,
			      similar.best);
	return refuse(why, -EINVAL,
		      "there is no setting '%s'; \"xosctl config show all\" lists them", typed);
}

static int load_value(const struct catalog_entry *c, const char *name, struct bytes value,
		      struct refusal *why)
{
	const char *key = setting_key(catalog_agent(c), c->option, name);
	char reason[CONFIG_REASON_MAX];

	/* The reason begins with the key. */
	if (key && setting_parse(c->option, key, value, agents[c->agent].config, reason))
		return refuse(why, -EINVAL, "%.*s%s", (int)(key - name), name, reason);
	return 0;
}

int catalog_check_value(const struct catalog_entry *e, struct bytes value, struct refusal *why)
{
	memset(&model, 0, sizeof(model));
	return load_value(e, e->name, value, why);
}

/* Settings that a later release has stored are skipped. */
static void load_model(const struct desired_state *s, struct refusal *why)
{
	memset(&model, 0, sizeof(model));
	for (int i = 0; i < AGENTS; i++)
		config_defaults(agents[i].options, agents[i].config);
	for (struct catalog_entry c = { 0 }; catalog_next(&c);) {
		desired_for_each(e, s, SETTING_KIND)
			load_value(&c, e->name, e->value, why);
	}
}

/* The port that @c opens, or 0. In each table, a client listener's port follows its address. */
static uint64_t port_of(const struct desired_state *s, const struct catalog_entry *c)
{
	const char *config = (const char *)agents[c->agent].config;
	const struct config_option *o = c->option;

	if (o->offset == offsetof(struct agent_config, port))
		return agents[c->agent].config->port;
	if (o == agents[c->agent].options || o[-1].check != setting_check_listen ||
	    (!config[o[-1].offset] && !desired_find(s, SETTING_KIND, c->name)))
		return 0;
	return *(const uint64_t *)(config + o->offset);
}

static void check_ports(const struct desired_state *s, struct refusal *why)
{
	for (struct catalog_entry a = { 0 }; catalog_next(&a);) {
		uint64_t port = port_of(s, &a);

		for (struct catalog_entry b = a; port && catalog_next(&b);) {
			if (port_of(s, &b) == port)
				refuse(why, -EINVAL, "%s and %s would both use port %u", a.name,
				       b.name, (unsigned int)port);
		}
	}
}

/* The agents' checks of a section name only its first bad pair. */
static const struct config_pairs *only_pair(const struct config_pairs *pairs, uint32_t i)
{
	static struct config_pairs one;

	one.n = 1;
	one.v[0] = pairs->v[i];
	return &one;
}

static void check_agent(const struct agent_config *c, struct refusal *why)
{
	struct xos_addr addr;

	for (uint32_t i = 0; i < c->log.n; i++) {
		if (log_pairs_bad(only_pair(&c->log, i)))
			refuse(why, -EINVAL,
			       "log: there is no subsystem '%s'; see \"xosctl log show\"",
			       c->log.v[i].name);
	}
	if (xos_addr_parse(c->http.listen, 0, &addr) || !xos_addr_is_loopback(&addr))
		refuse(why, -EINVAL,
		       "http.listen: a loopback address is expected; clients on "
		       "other machines need TLS (http.tls-port)");
}

static void check_services(struct refusal *why)
{
	for (uint32_t i = 0; i < model.xosd.tls_names.n; i++) {
		if (!tls_names_add(&model.xosd, model.xosd.tls_names.v[i]))
			refuse(why, -EINVAL, "tls.name: all names together may have %d characters",
			       SECURE_NAMES_MAX - 1);
	}
	for (uint32_t i = 0; i < model.xosd.selections.n; i++) {
		if (selections_bad(only_pair(&model.xosd.selections, i)))
			refuse(why, -EINVAL, "selections: '%s' is not valid in a domain name",
			       model.xosd.selections.v[i].name);
	}
	if (model.vnoded.http_vip_certificates && !model.vnoded.http_vip_tls)
		refuse(why, -EINVAL, "vnoded.http.vip-certificates needs vnoded.http.vip-tls");
}

#define GROUPS_MIN 16

/* vnoded does not start with more replicas than this limit, and so would never see a correction. */
static int check_groups(const struct desired_state *before, uint64_t wanted, struct refusal *why)
{
	const struct config_option *o =
		setting_at(vnoded_options, offsetof(struct vnoded_config, groups_max));
	char name[SETTING_NAME_MAX], reason[CONFIG_REASON_MAX];
	const struct desired_entry *old =
		desired_find(before, SETTING_KIND, setting_name("vnoded", o, o->name, name));
	uint64_t deployed = 0;
	bool lowered = !setting_parse(o, o->name, old ? old->value : bytes_str(o->def),
				      &model.vnoded, reason) &&
		       wanted < model.vnoded.groups_max;

	desired_for_each(e, before, "vnode")
		deployed++;
	if (lowered && wanted < max_u64(GROUPS_MIN, deployed))
		refuse(why, -EDOM,
		       "%s cannot be lowered below %d or the number of deployed virtual "
		       "nodes, because a machine with more replicas would not start",
		       name, GROUPS_MIN);
	return why->err;
}

/* Leaves the settings of @state in the model. */
static int check_state(const void *state, struct refusal *why)
{
	load_model(state, why);
	check_ports(state, why);
	for (int i = 0; i < AGENTS; i++)
		check_agent(agents[i].config, why);
	check_services(why);
	return why->err;
}

int catalog_check(const struct desired_state *before, const struct desired_state *after,
		  struct refusal *why)
{
	return new_faults(check_state, before, after, why) ?:
		       check_groups(before, model.vnoded.groups_max, why);
}
