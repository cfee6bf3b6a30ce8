// SPDX-License-Identifier: GPL-2.0-or-later
/* A command: its arguments, its keys, its reply. */
#include <frontends/redis/redis_priv.h>

#include <common/base/prefetch.h>
#include <common/base/siphash.h>

/* Memory that a command keeps for the next one. */
#define KEEP_MAX    4096
#define REPLY_FIRST 128

/* As much as needed, and twice as much each time so that it is rare. */
void reply_grow(struct resp_reply *reply, size_t need)
{
	size_t cap = reply->cap ? reply->cap : REPLY_FIRST;
	uint8_t *data;

	if (need > WORK_MEM_MAX)
		return;
	while (cap < need)
		cap *= 2;
	data = realloc(reply->data, cap);
	if (!data)
		return;
	reply->data = data;
	reply->cap = cap;
}

bool reply_append(struct resp_reply *to, struct bytes more)
{
	reply_grow(to, to->len + more.len);
	if (!to->data || to->cap - to->len < more.len) {
		to->full = true;
		return false;
	}
	if (more.len)
		memcpy(to->data + to->len, more.data, more.len);
	to->len += more.len;
	return true;
}

static struct cmd *cmd_take(struct redis *r)
{
	struct cmd *cmd;

	if (r->spare_n) {
		r->spare_n--;
		cmd = cds_list_first_entry(&r->spare, struct cmd, node);
		prefetch_range(cmd->node.next, sizeof(*cmd));
		cds_list_del(&cmd->node);
		return cmd;
	}
	cmd = calloc(1, sizeof(*cmd));
	if (!cmd)
		return NULL;
	cmd->r = r;
	cmd->reply.grow = reply_grow;
	cmd->reply.proto = 2;
	CDS_INIT_LIST_HEAD(&cmd->queue);
	return cmd;
}

/* The array of arguments, then their bytes. NULL: no memory. */
struct cmd *cmd_new(struct redis *r, uint32_t argc, const struct resp_arg *args,
		    const uint8_t *data)
{
	struct cmd *cmd = cmd_take(r);
	size_t need = argc * sizeof(struct bytes);
	uint8_t *to;

	if (!cmd)
		return NULL;
	cmd->bytes = 0;
	for (uint32_t i = 0; i < argc; i++)
		cmd->bytes += args[i].len;
	need += cmd->bytes;
	if (need > cmd->mem_cap) {
		free(cmd->mem);
		cmd->mem = malloc(need);
		cmd->mem_cap = cmd->mem ? need : 0;
		if (!cmd->mem) {
			cmd_free(cmd);
			return NULL;
		}
	}
	cmd->argc = argc;
	cmd->argv = (struct bytes *)cmd->mem;
	to = cmd->mem + argc * sizeof(struct bytes);
	for (uint32_t i = 0; i < argc; i++) {
		memcpy(to, data + args[i].at, args[i].len);
		cmd->argv[i] = bytes_of(to, args[i].len);
		to += args[i].len;
	}
	return cmd;
}

bool cmd_args_own(struct cmd *cmd)
{
	size_t need = cmd->argc * sizeof(struct bytes), at = need;
	struct bytes *argv;
	uint8_t *mem;

	for (uint32_t i = 0; i < cmd->argc; i++)
		need += cmd->argv[i].len;
	mem = malloc(need + 1);
	if (!mem)
		return false;
	argv = (struct bytes *)mem;
	for (uint32_t i = 0; i < cmd->argc; i++) {
		argv[i] = bytes_of(mem + at, cmd->argv[i].len);
		if (argv[i].len)
			memcpy(mem + at, cmd->argv[i].data, argv[i].len);
		at += argv[i].len;
	}
	free(cmd->mem);
	cmd->mem = mem;
	cmd->mem_cap = need;
	cmd->argv = argv;
	return true;
}

void watches_free(struct watch *watch)
{
	for (struct watch *next; watch; watch = next) {
		next = watch->next;
		free(watch);
	}
}

void cmd_free(struct cmd *cmd)
{
	struct redis *r = cmd->r;
	struct cmd *sub, *next;

	cds_list_for_each_entry_safe(sub, next, &cmd->queue, node)
		cmd_free(sub);
	block_free(cmd);
	if (cmd->tracked) {
		free(cmd->reads.data);
		cmd->reads = (struct resp_reply){ 0 };
	}
	if (cmd->watch)
		watches_free(cmd->watch);
	if (r->spare_n == SPARE_MAX || cmd->mem_cap > KEEP_MAX || cmd->reply.cap > KEEP_MAX) {
		free(cmd->mem);
		free(cmd->reply.data);
		free(cmd);
		return;
	}
	CDS_INIT_LIST_HEAD(&cmd->queue);
	cmd->watch = NULL;
	cmd->client = NULL;
	cmd->gone_user[0] = 0;
	cmd->share = 0;
	cmd->def = NULL;
	cmd->key_hash = 0;
	cmd->state = CMD_NEW;
	cmd->next = NULL;
	cmd->sent = 0;
	cmd->ran = false;
	cmd->at_maxmemory = false;
	cmd->more_replies = false;
	cmd->prefetched = false;
	cmd->tracked = false;
	cmd->silent = false;
	cmd->db = 0;
	cmd->blocks = NULL;
	cmd->argc = 0;
	cmd->held = 0;
	cmd->queue_bytes = 0;
	cmd->reply.len = 0;
	cmd->reply.full = false;
	cmd->reply.proto = 2;
	cmd->resume.len = 0;
	cmd->sum = 0;
	cmd->request.before_reads = false;
	r->spare_n++;
	cds_list_add(&cmd->node, &r->spare);
}

struct call cmd_call(struct cmd *cmd, struct work *w)
{
	return (struct call){ .r = cmd->r,
			      .cmd = cmd,
			      .work = w,
			      .reply = &cmd->reply,
			      .argc = cmd->argc,
			      .argv = cmd->argv,
			      .db = cmd->db };
}

bool cmd_arity_ok(const struct cmd *cmd)
{
	int arity = cmd->def->arity;

	return arity > 0 ? cmd->argc == (uint32_t)arity : cmd->argc >= (uint32_t)-arity;
}

uint64_t cmd_hash(const struct redis *r, struct bytes key)
{
	return siphash(r->hash_key, key.data, key.len);
}

bool cmd_key(const struct cmd *cmd, uint32_t i, struct bytes *key)
{
	const struct command *def = cmd->def;
	int last = def->last < 0 ? (int)cmd->argc + def->last : def->last;
	uint32_t fixed = 0, at = (uint32_t)(def->first + (int)i * def->step);

	if (def->first == def->last && !def->more_keys && i)
		return false;
	if (def->first && def->first <= last && def->first < (int)cmd->argc)
		fixed = (uint32_t)((last < (int)cmd->argc ? last : (int)cmd->argc - 1) -
				   def->first) /
				def->step +
			1;
	if (i >= fixed) {
		if (!def->more_keys || i - fixed >= def->more_keys(cmd->argc, cmd->argv, &at))
			return false;
		at += i - fixed;
	}
	*key = cmd->argv[at];
	return true;
}
