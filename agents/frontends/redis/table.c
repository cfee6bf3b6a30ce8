// SPDX-License-Identifier: GPL-2.0-or-later
/* The commands that there are. */
#include <frontends/redis/redis_priv.h>

#define L  CMD_LOCAL
#define B  CMD_BARRIER
#define NQ CMD_NOQUEUE
#define T  CMD_TOPIC
#define S  CMD_SUB
#define NA CMD_NOAUTH
#define CL (CMD_CLIENT | CMD_NOSCRIPT)

#define C COMMAND

static const struct command commands[] = {
	C(scan, -2, B | CMD_LOOSE, 0, 0, 0),
	C(keys, 2, B | CMD_LOOSE, 0, 0, 0),
	C(randomkey, 1, B | CMD_LOOSE, 0, 0, 0),
	C(range, -3, B | CMD_LOOSE, 0, 0, 0),
	C(dbsize, 1, B | CMD_LOOSE, 0, 0, 0),
	C(memory, -2, CMD_PEEKS, 2, 2, 1),
	C(subscribe, -2, L | B | T | S | CMD_ALONE, 0, 0, 0),
	C(psubscribe, -2, L | B | T | S | CMD_ALONE, 0, 0, 0),
	C(unsubscribe, -1, L | B | S | CMD_ALONE, 0, 0, 0),
	C(punsubscribe, -1, L | B | S | CMD_ALONE, 0, 0, 0),
	C(publish, 3, L | T | CMD_BEHIND, 0, 0, 0),
	C(ssubscribe, -2, L | B | T | S | CMD_ALONE, 0, 0, 0),
	C(sunsubscribe, -1, L | B | S | CMD_ALONE, 0, 0, 0),
	{ .name = "spublish", .exec = cmd_publish, .arity = 3, .flags = L | T | CMD_BEHIND },
	C(multi, 1, L | B | NQ, 0, 0, 0),
	C(exec, 1, B | NQ, 0, 0, 0),
	C(discard, 1, L | B | NQ, 0, 0, 0),
	C(watch, -2, B | NQ, 1, -1, 1),
	C(unwatch, 1, L | B | CMD_NOSCRIPT, 0, 0, 0),
	C(ping, -1, L | S, 0, 0, 0),
	C(echo, 2, L, 0, 0, 0),
	C(quit, -1, L | B | NQ | NA | S, 0, 0, 0),
	C(reset, 1, L | B | NQ | NA | S, 0, 0, 0),
	C(auth, -2, L | B | NQ | NA, 0, 0, 0),
	C(hello, -1, L | B | NQ | NA, 0, 0, 0),
	C(acl, -2, L | CL, 0, 0, 0),
};
COMMAND_GROUP(server, commands);

/* clang-format off */
#define GROUPS(X) \
	X(channels) \
	X(clients) \
	X(command) \
	X(config) \
	X(db) \
	X(export) \
	X(function) \
	X(info) \
	X(persist) \
	X(sentinel) \
	X(slowlog) \
	X(script) \
	X(server) \
	X(generic) \
	X(expire) \
	X(sort) \
	X(elem_scan) \
	X(string) \
	X(lcs) \
	X(bitmap) \
	X(hyperloglog) \
	X(set) \
	X(zset) \
	X(zset_range) \
	X(algebra) \
	X(geo) \
	X(dump) \
	X(restore) \
	X(xadd) \
	X(xread) \
	X(xgroup) \
	X(xpending) \
	X(list_search) \
	X(hash) \
	X(list)
/* clang-format on */

#define DECLARE(name) extern const struct command_group commands_##name;
GROUPS(DECLARE)
#define ADDRESS(name) &commands_##name,
static const struct command_group *const groups[] = { GROUPS(ADDRESS) NULL };

static const struct command *by_name[COMMAND_SLOTS];

/* What the node asks of itself, to remove the elements of collections that are gone. */
const struct command command_collect = { .name = "collect",
					 .exec = cmd_collect,
					 .arity = 2,
					 .flags = CMD_WRITE | CMD_LOOSE | CMD_INTERNAL };
const struct command command_garbage = {
	.name = "garbage", .exec = cmd_garbage, .arity = 2, .flags = CMD_LOOSE | CMD_INTERNAL
};

/* When this section is named it is current, however long that takes. */
static const struct command command_info_keyspace = {
	.name = "info", .exec = cmd_info_keyspace, .arity = -2, .flags = B | CMD_LOOSE | CMD_USAGE
};

/* The node's outboxes have no buffer for a large message, so it takes a transaction. */
static const struct command publish_large[] = {
	{ .name = "publish", .exec = cmd_publish, .arity = 3, .flags = T },
	{ .name = "spublish", .exec = cmd_publish, .arity = 3, .flags = T },
};

uint32_t commands_count(void)
{
	uint32_t n = 0;

	for (const struct command_group *const *g = groups; *g; g++)
		n += (*g)->n;
	return n;
}

const struct command *command_at(uint32_t i)
{
	for (const struct command_group *const *g = groups; *g; g++) {
		if (i < (*g)->n)
			return &(*g)->commands[i];
		i -= (*g)->n;
	}
	return NULL;
}

/* As arg_is(), for a name in lower case. */
static bool name_is(struct bytes arg, const char *name)
{
	for (size_t i = 0; i < arg.len; i++) {
		uint8_t ch = arg.data[i];

		if (!name[i] || (ch >= 'A' && ch <= 'Z' ? ch | 0x20 : ch) != name[i])
			return false;
	}
	return !name[arg.len];
}

/* The slot that holds the command of this name, or the free slot where it belongs. */
static const struct command **index_slot(struct bytes name)
{
	uint32_t at = 0;

	for (size_t i = 0; i < name.len; i++)
		at = at * 31 + (name.data[i] | 0x20);
	while (by_name[at % COMMAND_SLOTS] && !name_is(name, by_name[at % COMMAND_SLOTS]->name))
		at++;
	return &by_name[at % COMMAND_SLOTS];
}

uint32_t command_number(const struct command *def)
{
	return (uint32_t)(index_slot(bytes_str(def->name)) - by_name);
}

static void __attribute__((constructor)) index_build(void)
{
	const struct command *def;

	xassert(commands_count() <= COMMAND_SLOTS / 2);
	for (uint32_t i = 0; (def = command_at(i)); i++) {
		const struct command **slot = index_slot(bytes_str(def->name));

		xassert(!*slot);
		*slot = def;
	}
}

/* Some commands have another definition for certain arguments. */
static const struct command *variant_of(const struct command *def, uint32_t argc,
					const struct bytes *argv)
{
	struct bytes name = argv[0];

	for (uint32_t i = 1; i < argc && name_is(name, "info"); i++) {
		if (arg_is(argv[i], "keyspace"))
			return &command_info_keyspace;
	}
	if (def && def->exec == cmd_publish && argc == 3 && publish_needs_transaction(argv))
		return &publish_large[arg_is(name, "spublish")];
	return def;
}

const struct command *command_find(uint32_t argc, const struct bytes *argv)
{
	return variant_of(*index_slot(argv[0]), argc, argv);
}

void cmd_identify(struct cmd *cmd)
{
	const struct command **slot = index_slot(cmd->argv[0]);

	cmd->number = (uint32_t)(slot - by_name);
	cmd->def = variant_of(*slot, cmd->argc, cmd->argv);
}
