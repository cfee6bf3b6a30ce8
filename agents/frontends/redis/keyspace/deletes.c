// SPDX-License-Identifier: GPL-2.0-or-later
#include <frontends/redis/keyspace/deletes.h>

#include <frontends/redis/redis_priv.h>

bool delete_fits(struct redis *r, size_t *bytes, size_t len)
{
	if (*bytes && *bytes + len > DELETE_BYTES) {
		r->counters.delete_steps_full++;
		return false;
	}
	*bytes += len;
	return true;
}

uint32_t deletes_fitting(const struct span *s, size_t *bytes)
{
	uint32_t n = 0;

	while (n < s->n && delete_fits(s->work->r, bytes, s->items[n].len))
		n++;
	return n;
}

uint32_t delete_step_items(const struct work *w, uint32_t few)
{
	return w->job.retry.lost ? few : DHT_PAGE_ITEMS_MAX;
}

/* Replicas read each value that they list, so the listing ends about where the step does. */
enum call_result delete_step_list(struct work *w, struct bytes from, struct bytes to, uint32_t few,
				  struct span **out)
{
	enum call_result res;

	*out = NULL;
	res = work_list(w, from, to, delete_step_items(w, few), out);
	if (*out)
		(*out)->stored_max = DELETE_BYTES / 2;
	return res;
}

bool delete_batch_add(struct delete_batch *b, struct bytes arg, size_t len)
{
	if (b->n == DELETE_KEYS || b->len + arg.len > sizeof(b->data) ||
	    !delete_fits(b->r, &b->value_bytes, len))
		return false;
	b->arg[++b->n] = (struct resp_arg){ (uint32_t)b->len, (uint32_t)arg.len };
	memcpy(b->data + b->len, arg.data, arg.len);
	b->len += arg.len;
	return true;
}

struct cmd *delete_batch_cmd(const struct delete_batch *b, const struct command *def)
{
	struct cmd *cmd = b->n ? cmd_new(b->r, 1 + b->n, b->arg, b->data) : NULL;

	if (!cmd)
		return NULL;
	cmd->def = def;
	cmd->state = CMD_RUNNING;
	return cmd;
}
