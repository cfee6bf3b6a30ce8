// SPDX-License-Identifier: GPL-2.0-or-later
/* CLIENT TRACKING, CACHING, GETREDIR and TRACKINGINFO. The errors that Redis has use its texts. */
#include <frontends/redis/push/tracking.h>

#include <common/base/minmax.h>
#include <frontends/redis/admin/admin.h>

#define START_POLL_NS (5 * ENV_MS)
#define NO_TARGET     "ERR The client ID you want redirect to does not exist"

static const struct {
	const char *word;
	enum tracking_flag flag;
} modes[] = {
	{ "bcast", TRACK_BCAST },
	{ "optin", TRACK_OPTIN },
	{ "optout", TRACK_OPTOUT },
	{ "noloop", TRACK_NOLOOP },
};
#define MODES (sizeof(modes) / sizeof(*modes))

/* @prefixes are the new ones, as a list of names. */
struct options {
	uint32_t flags;
	int64_t redirect;
	struct resp_reply prefixes;
	uint32_t prefixes_n;
};

static uint32_t flags_of(const struct redis_client *c)
{
	return c->tracker ? c->tracker->flags : 0;
}

static uint32_t mode_of(struct bytes word)
{
	for (size_t i = 0; i < MODES; i++) {
		if (arg_is(word, modes[i].word))
			return modes[i].flag;
	}
	return 0;
}

static enum call_result overlap_check(struct call *c, struct bytes prefix, struct bytes others,
				      const char *which)
{
	struct listed_name other;

	while (names_next(&others, &other)) {
		if (!bytes_has_prefix(prefix, other.name) && !bytes_has_prefix(other.name, prefix))
			continue;
		resp_error(
			c->reply,
			"ERR Prefix '%.*s' overlaps with %s prefix '%.*s'. Prefixes for a single "
			"client must not overlap.",
			(int)min_u64(prefix.len, 64), prefix.data, which,
			(int)min_u64(other.name.len, 64), other.name.data);
		return CALL_FAILED;
	}
	return CALL_DONE;
}

static enum call_result options_parse(struct call *c, struct options *o)
{
	for (uint32_t i = 3; i < c->argc; i++) {
		bool has_value = i + 1 < c->argc;

		if (mode_of(c->argv[i])) {
			o->flags |= mode_of(c->argv[i]);
		} else if (has_value && arg_is(c->argv[i], "prefix")) {
			names_add(&o->prefixes, c->argv[++i], false);
			o->prefixes_n++;
		} else if (!has_value || !arg_is(c->argv[i], "redirect")) {
			return call_syntax(c);
		} else if (o->redirect) {
			return call_error(
				c, "ERR A client can only redirect to a single other client");
		} else if (!resp_number(c->argv[++i], &o->redirect)) {
			return call_not_integer(c);
		} else if (o->redirect <= 0) {
			return call_error(c, NO_TARGET);
		}
	}
	return CALL_DONE;
}

static enum call_result options_check(struct call *c, const struct tracker *t,
				      const struct options *o)
{
	const uint32_t opt = TRACK_OPTIN | TRACK_OPTOUT;
	struct bytes rest = names_of(&o->prefixes);
	struct listed_name prefix;

	if (o->prefixes_n && !(o->flags & TRACK_BCAST))
		return call_error(c, "ERR PREFIX option requires BCAST mode to be enabled");
	if (t->flags && (t->flags ^ o->flags) & TRACK_BCAST)
		return call_error(
			c, "ERR You can't switch BCAST mode on/off before disabling tracking "
			   "for this client, and then re-enabling it with a different mode.");
	if (o->flags & TRACK_BCAST && o->flags & opt)
		return call_error(c, "ERR OPTIN and OPTOUT are not compatible with BCAST");
	if ((o->flags & opt) == opt)
		return call_error(c, "ERR You can't use both OPTIN and OPTOUT");
	if (((o->flags | t->flags) & opt) == opt)
		return call_error(
			c, "ERR You can't switch OPTIN/OPTOUT mode before disabling tracking "
			   "for this client, and then re-enabling it with a different mode.");
	if (t->prefixes_n + o->prefixes_n > TRACKING_PREFIXES_MAX ||
	    t->prefixes.len + o->prefixes.len > TRACKING_PREFIXES_MAX * 256UL) {
		c->r->counters.too_large++;
		return call_error(
			c, "ERR a client can track 4096 prefixes of 1 MiB in all; use fewer, "
			   "shorter ones");
	}
	while (names_next(&rest, &prefix)) {
		if (overlap_check(c, prefix.name, names_of(&t->prefixes), "an existing") ||
		    overlap_check(c, prefix.name, rest, "another provided"))
			return CALL_FAILED;
	}
	return CALL_DONE;
}

/* Return: false if CLIENT TRACKING ON has to wait; otherwise its reply is written. */
static bool tracker_start(struct tracker *t, struct resp_reply *reply)
{
	struct redis *r = t->client->r;
	bool bcast = t->flags & TRACK_BCAST;
	enum acl_state rules = bcast && !t->client->admin ? acl_state(r->config.acl) : ACL_READY;

	if (t->redirect.broken || rules == ACL_FAILED) {
		if (t->redirect.broken)
			resp_error(reply, NO_TARGET);
		else
			work_error(reply, -EHOSTUNREACH);
		tracking_stop(t->client);
		return true;
	}
	if (!r->tracking->changes.ready || (t->redirect.id && !t->redirect.found) ||
	    rules == ACL_WAIT) {
		if (!env_timer_armed(&r->tracking->start))
			env_timer_set(r->config.env, &r->tracking->start, START_POLL_NS);
		return false;
	}
	if (bcast && cds_list_empty(&t->bcast))
		cds_list_add_tail(&t->bcast, &r->tracking->bcast);
	resp_simple(reply, "OK");
	return true;
}

void trackers_start(void *r)
{
	struct tracker *t;

	cds_list_for_each_entry(t, &((struct redis *)r)->tracking->trackers, node) {
		struct cmd *cmd = t->starting;

		if (!cmd || !tracker_start(t, &cmd->reply))
			continue;
		t->starting = NULL;
		client_cmd_ready(cmd);
	}
}

static enum call_result tracking_on(struct call *c, struct options *o)
{
	struct tracker *t = tracker_get(c->cmd->client);

	if (t && options_check(c, t, o))
		return CALL_FAILED;
	if (o->flags & TRACK_BCAST && !o->prefixes_n)
		o->prefixes_n = names_add(&o->prefixes, bytes_str(""), false);
	if (!t || o->prefixes.full || !reply_append(&t->prefixes, names_of(&o->prefixes)))
		return call_error(c, "ERR out of memory");
	t->client->registered += o->prefixes.len;
	t->prefixes_n += o->prefixes_n;
	t->flags = o->flags;
	t->caching = false;
	t->redirect.broken = !redirect_begin(t, (uint64_t)o->redirect);
	dht_changes_open(c->r->config.dht, &c->r->tracking->changes);
	if (tracker_start(t, c->reply))
		return CALL_DONE;
	t->starting = c->cmd;
	return CALL_WAIT;
}

enum call_result client_tracking(struct call *c)
{
	struct options o = { .flags = TRACK_ON };
	bool on = arg_is(c->argv[2], "on");
	enum call_result res;

	if (c->nested)
		return call_refuse(c, "ERR CLIENT TRACKING is not allowed in transactions");
	if (!on && !arg_is(c->argv[2], "off"))
		return call_syntax(c);
	res = options_parse(c, &o);
	if (!res && !on)
		tracking_stop(c->cmd->client);
	if (!res)
		res = on ? tracking_on(c, &o) : admin_ok(c);
	free(o.prefixes.data);
	return res;
}

enum call_result client_caching(struct call *c)
{
	uint32_t flags = flags_of(c->cmd->client);
	bool yes = arg_is(c->argv[2], "yes");

	if (!flags)
		return call_error(c, "ERR CLIENT CACHING can be called only when the client is in "
				     "tracking mode with OPTIN or OPTOUT mode enabled");
	if (!yes && !arg_is(c->argv[2], "no"))
		return call_syntax(c);
	if (!(flags & (yes ? TRACK_OPTIN : TRACK_OPTOUT))) {
		resp_error(
			c->reply,
			"ERR CLIENT CACHING %s is only valid when tracking is enabled in %s mode.",
			yes ? "YES" : "NO", yes ? "OPTIN" : "OPTOUT");
		return CALL_FAILED;
	}
	if (c->nested)
		c->work->cmd[c->work->at]->tracked = true;
	else
		c->cmd->client->tracker->caching = true;
	return admin_ok(c);
}

int64_t tracking_redirect(const struct redis_client *c)
{
	return flags_of(c) ? (int64_t)c->tracker->redirect.id : -1;
}

const char *tracking_letters(const struct redis_client *c)
{
	static const char *const letters[2][2] = { { "t", "tB" }, { "tR", "tRB" } };

	return flags_of(c) ? letters[c->tracker->redirect.broken][!!(flags_of(c) & TRACK_BCAST)] :
			     "";
}

enum call_result client_getredir(struct call *c)
{
	resp_int(c->reply, tracking_redirect(c->cmd->client));
	return CALL_DONE;
}

enum call_result client_trackinginfo(struct call *c)
{
	static const struct tracker none;
	const struct tracker *t = c->cmd->client->tracker ?: &none;
	const char *words[MODES + 3] = { t->flags ? "on" : "off" };
	struct bytes prefixes = names_of(&t->prefixes);
	struct listed_name prefix;
	size_t n = 1;

	for (size_t i = 0; i < MODES; i++) {
		if (t->flags & modes[i].flag)
			words[n++] = modes[i].word;
	}
	if (t->caching)
		words[n++] = t->flags & TRACK_OPTIN ? "caching-yes" : "caching-no";
	if (t->redirect.broken)
		words[n++] = "broken_redirect";
	resp_map(c->reply, 3);
	resp_text(c->reply, "flags");
	resp_set(c->reply, n);
	for (size_t i = 0; i < n; i++)
		resp_text(c->reply, words[i]);
	resp_text(c->reply, "redirect");
	client_getredir(c);
	resp_text(c->reply, "prefixes");
	resp_array(c->reply, t->prefixes_n);
	while (names_next(&prefixes, &prefix))
		resp_bulk(c->reply, prefix.name);
	return CALL_DONE;
}
