// SPDX-License-Identifier: GPL-2.0-or-later
#include "cmd.h"

#include <ctype.h>
#include <errno.h>
#include <grp.h>
#include <stdlib.h>
#include <string.h>

#include <common/nl/nl_sock.h>
#include <common/nl/generated/xos_lookup_user.h>
#include <common/wire/generated/control.h>

#include "agent.h"
#include "text.h"
#include "machine_names.h"

static int owner_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_ctl_lookup_owner m;

	if (type != WIRE_CTL_LOOKUP_OWNER || wire_ctl_lookup_owner_decode(msg, &m))
		return -EPROTO;
	print_open_object(NULL);
	print_uint(PRINT_ANY, "class", "class %s", m.class);
	print_id(PRINT_ANY, "id", "  %s", &m.id);
	print_addr(PRINT_ANY, "addr", "  %s", &m.addr);
	print_uint(print_options.details ? PRINT_ANY : PRINT_JSON, "epoch", "  epoch %s", m.epoch);
	print_close_object();
	print_nl();
	return 0;
}

static int get(struct args *args)
{
	struct xos_addr via = { .port = 0 };
	bool has_via = false;
	struct bytes key;
	char *word = args_next(args);
	int status;

	if (!word)
		return fail(EXIT_SYNTAX, "the key is missing");
	if (text_parse("the key", word, &key))
		return EXIT_SYNTAX;
	if (args_match(args, "via")) {
		if (args_xosd(args, "via", &via))
			return EXIT_SYNTAX;
		has_via = true;
	}
	status = args_end(args);
	if (status != EXIT_OK)
		return status;
	print_open_array(NULL);
	status = AGENT_REQUEST(AGENT_XOSD, ctl_lookup, owner_item, NULL, .key = key, .via = via,
			       .has_via = has_via);
	print_close_array();
	return status;
}

static void show_stats(const struct xos_lookup_stats *s)
{
	print_open_object("stats");
	print_break();
	print_uint(PRINT_ANY, "answered", "answered %s", s->answered);
	print_uint(PRINT_ANY, "passed", "  passed %s", s->passed);
	print_uint(PRINT_ANY, "miss-table", "  miss-table %s", s->miss_table);
	print_uint(PRINT_ANY, "miss-lease", "  miss-lease %s", s->miss_lease);
	print_uint(PRINT_ANY, "miss-pad", "  miss-pad %s", s->miss_pad);
	print_uint(PRINT_ANY, "miss-packet", "  miss-packet %s", s->miss_packet);
	print_break();
	print_uint(PRINT_ANY, "drop-mac", "drop-mac %s", s->drop_mac);
	print_uint(PRINT_ANY, "drop-malformed", "  drop-malformed %s", s->drop_malformed);
	print_uint(PRINT_ANY, "drop-route", "  drop-route %s", s->drop_route);
	print_break();
	print_uint(PRINT_ANY, "read-hits", "read-hits %s", s->read_hits);
	print_uint(PRINT_ANY, "read-misses", "  read-misses %s", s->read_misses);
	print_uint(PRINT_ANY, "read-miss-lease", "  read-miss-lease %s", s->read_miss_lease);
	print_uint(PRINT_ANY, "read-miss-pad", "  read-miss-pad %s", s->read_miss_pad);
	print_break();
	print_uint(PRINT_ANY, "owner-hits", "owner-hits %s", s->owner_hits);
	print_uint(PRINT_ANY, "owner-misses", "  owner-misses %s", s->owner_misses);
	print_uint(PRINT_ANY, "read-drop-auth", "  read-drop-auth %s", s->read_drop_auth);
	print_uint(PRINT_ANY, "read-drop-replay", "  read-drop-replay %s", s->read_drop_replay);
	print_close_object();
}

static uint64_t percent(uint64_t part, uint64_t rest)
{
	return part ? part * 100 / (part + rest) : 0;
}

static void show_items(const struct xos_lookup_responder *r)
{
	const struct xos_lookup_stats *s = &r->stats;

	print_break();
	print_uint(PRINT_ANY, "items", "items %s", r->items);
	print_uint(PRINT_ANY, "capacity", " of %s", r->capacity);
	print_uint(PRINT_ANY, "hit-percent", "  hit rate %s%%",
		   percent(s->read_hits, s->read_misses + s->read_miss_lease + s->read_miss_pad));
	print_uint(PRINT_ANY, "sessions", "  sessions %s", r->sessions);
	/* With fewer than three replica classes there are no leases. */
	print_uint(r->items_lease_ms < UINT32_MAX ? PRINT_ANY : PRINT_JSON, "items-lease-ms",
		   "  lease %s ms", r->items_lease_ms);
}

static int responder_item(void *arg, const struct xos_lookup_responder *r)
{
	struct xos_id id;

	/* The responders changed meanwhile; what was printed is still true of its moment. */
	if (!r)
		return 0;
	memcpy(id.b, r->node_id, sizeof(id.b));
	print_open_object(NULL);
	print_id(PRINT_ANY, "node-id", "responder %s", &id);
	print_uint(PRINT_ANY, "port", "  port %s", r->port);
	print_uint(PRINT_ANY, "classes", "  classes %s", r->classes);
	print_uint(PRINT_ANY, "arcs", "  arcs %s", r->arcs);
	print_uint(PRINT_ANY, "epoch", "  table %s", r->epoch);
	print_uint(PRINT_ANY, "lease-ms", "  lease %s ms", r->lease_ms);
	if (r->capacity)
		show_items(r);
	if (print_options.statistics || print_options.json)
		show_stats(&r->stats);
	print_close_object();
	print_nl();
	return 0;
}

static int open_module(struct xnl_sock **s)
{
	int err = xnl_open(&xos_lookup_family, NULL, s);

	if (err)
		return fail(EXIT_UNREACHABLE, "xos_lookup: %s",
			    err == -ENOENT ? "the module is not loaded" : strerror(-err));
	return EXIT_OK;
}

static int show(struct args *args)
{
	int status = args_end(args), err;
	struct xnl_sock *s;

	if (status == EXIT_OK)
		status = open_module(&s);
	if (status != EXIT_OK)
		return status;
	print_open_array(NULL);
	err = xos_lookup_responder_get_dump(s, responder_item, NULL);
	print_close_array();
	if (err)
		status = fail(EXIT_REFUSED, "%s", xnl_error_text(s));
	xnl_close(s);
	return status;
}

static int parse_group(const char *word, uint32_t *gid)
{
	const struct group *group = getgrnam(word);
	char *end;
	unsigned long long number = strtoull(word, &end, 10);

	if (!strcmp(word, "none"))
		*gid = XOS_LOOKUP_GROUP_NONE;
	else if (group)
		*gid = group->gr_gid;
	else if (isdigit((unsigned char)*word) && !*end && number < XOS_LOOKUP_GROUP_NONE)
		*gid = (uint32_t)number;
	else
		return fail(EXIT_SYNTAX, "unknown group \"%s\": give its name, its ID or 'none'",
			    word);
	return EXIT_OK;
}

static void print_group(uint32_t gid)
{
	print_open_object(NULL);
	if (gid == XOS_LOOKUP_GROUP_NONE)
		print_string(PRINT_TEXT, NULL, "group %s", "none");
	else
		print_uint(PRINT_ANY, "group", "group %s", gid);
	print_close_object();
	print_nl();
}

static int allow(struct args *args)
{
	const char *word = args_next(args);
	struct xos_lookup_settings settings = { .has_group = true };
	int status = args_end(args), err;
	struct xnl_sock *s;

	if (status == EXIT_OK && word)
		status = parse_group(word, &settings.group);
	if (status == EXIT_OK)
		status = open_module(&s);
	if (status != EXIT_OK)
		return status;
	err = word ? xos_lookup_settings_set(s, &settings) : xos_lookup_settings_get(s, &settings);
	if (err == -EOPNOTSUPP)
		status = fail(
			EXIT_REFUSED,
			"the loaded xos_lookup is older than xosctl: upgrade xos-dkms, and reload the module");
	else if (err)
		status = fail(EXIT_REFUSED, "%s", xnl_error_text(s));
	else if (!word)
		print_group(settings.group);
	xnl_close(s);
	return status;
}

/* The agent's counters that "reads" shows, in this order. */
static const struct {
	const char *counter;
	const char *key;
	const char *text;
} read_counters[] = {
	{ "dht_ops", "coordinated", "reads coordinated by this node   %s" },
	{ "hot_reads", "by-kernels", "  answered by kernels            %s" },
	{ "hot_misses", "missed", "  by agents, after a miss        %s" },
	{ "hot_disagreed", "disagreed", "  by agents, as replicas differ  %s" },
	{ "hot_timeouts", "timed-out", "  kernel requests timed out      %s" },
	{ "hot_busy", "batched", "  by agents, batched under load  %s" },
	{ "dht_replica_reads", "served-by-agent", "replica reads served by xosd     %s" },
};

#define READ_COUNTERS (sizeof(read_counters) / sizeof(read_counters[0]))

static int read_counter_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_ctl_counter m;
	uint64_t *values = ctx;

	if (type != WIRE_CTL_COUNTER || wire_ctl_counter_decode(msg, &m))
		return -EPROTO;
	for (size_t i = 0; i < READ_COUNTERS; i++) {
		if (bytes_eq(m.name, bytes_str(read_counters[i].counter)))
			values[i] = m.value;
	}
	return 0;
}

static int reads(struct args *args)
{
	uint64_t values[READ_COUNTERS] = { 0 };
	int status = args_end(args);

	if (status == EXIT_OK)
		status = AGENT_REQUEST(AGENT_XOSD, ctl_counters, read_counter_item, values);
	if (status != EXIT_OK)
		return status;
	print_open_object(NULL);
	for (size_t i = 0; i < READ_COUNTERS; i++) {
		print_uint(PRINT_ANY, read_counters[i].key, read_counters[i].text, values[i]);
		print_nl();
	}
	print_close_object();
	return EXIT_OK;
}

static const struct command commands[] = {
	{ "show", "", "list the sockets attached to xos_lookup; -s adds counters", show },
	{ "allow", "[ GROUP | none ]",
	  "show or set the group that may use xos_lookup without CAP_NET_ADMIN", allow },
	{ "reads", "", "show how many reads kernels and agents have answered", reads },
	{ "get", "KEY [ via NODE ]",
	  "show the owners of a key; 'via' queries that node over the network", get },
	{ 0 },
};

const struct object object_lookup = {
	.name = "lookup",
	.help = "find the nodes that own a key",
	.commands = commands,
};
