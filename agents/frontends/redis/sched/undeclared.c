// SPDX-License-Identifier: GPL-2.0-or-later
#include <frontends/redis/sched/undeclared.h>

#include <frontends/redis/call.h>
#include <frontends/redis/redis_priv.h>

/* A kind stays marked for this long after a conflict, or after its commands last shared a commit. */
#define MARKED_NS ENV_SEC

/* Return: 0 if the command makes no undeclared writes. */
static uint64_t kind_hash(const struct cmd *cmd)
{
	uint32_t flags = cmd->def->flags;

	if (flags & CMD_INTERNAL || !(flags & (CMD_WRITE | CMD_TOPIC)) || cmd->argc < 2)
		return 0;
	if (flags & (CMD_SCRIPT | CMD_TOPIC))
		return ~cmd_hash(cmd->r, cmd->argv[1]);
	if (cmd->r->notify_flags & NOTIFY_KEYEVENT)
		return ~cmd_hash(cmd->r, bytes_str(cmd->def->name));
	return 0;
}

uint64_t undeclared_hash(const struct cmd *cmd)
{
	struct undeclared *u = &cmd->r->undeclared;
	const struct contended *kind;
	uint64_t now, hash;

	if (!u->until_ns)
		return 0;
	now = env_now(cmd->r->config.env);
	if (now >= u->until_ns)
		u->until_ns = 0;
	hash = kind_hash(cmd);
	kind = &u->kind[hash % CONTENDED_KEYS];
	return kind->hash == hash && now < kind->until_ns ? hash : 0;
}

static bool writes_unreserved(const struct work *w)
{
	for (uint32_t i = 0; i < w->items_n; i++) {
		const struct item *item = w->item[i];

		if (item->dirty && item->key.data[0] != REDIS_HIDDEN &&
		    !work_reserves(w, item->key))
			return true;
	}
	return false;
}

static bool kinds_mark(const struct cmd *cmd, bool publishes)
{
	uint64_t hash = publishes || cmd->def->flags & CMD_SCRIPT ? kind_hash(cmd) : 0;
	struct undeclared *u = &cmd->r->undeclared;
	const struct cmd *sub;
	bool any = hash;

	if (hash) {
		u->until_ns = env_now(cmd->r->config.env) + MARKED_NS;
		u->kind[hash % CONTENDED_KEYS] = (struct contended){ hash, u->until_ns };
	}
	cds_list_for_each_entry(sub, &cmd->queue, node)
		any |= kinds_mark(sub, publishes);
	return any;
}

bool undeclared_note(struct work *w)
{
	bool publishes = !cds_list_empty(&w->effects.staged), any = false;

	/* Short calls of a script must not wait for a long one. */
	if (w->class.now > CLASS_MEDIUM ||
	    !(publishes || (w->exec.scripts && writes_unreserved(w))))
		return false;
	for (uint32_t i = 0; i < w->cmds_n; i++)
		any |= kinds_mark(w->cmd[i], publishes);
	return any;
}
