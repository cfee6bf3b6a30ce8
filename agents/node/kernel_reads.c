// SPDX-License-Identifier: GPL-2.0-or-later
#include <node/kernel_reads.h>

#include <errno.h>
#include <sys/mman.h>

#include <common/nl/generated/xos_lookup_user.h>

static void send_dgram(void *ctx, const struct xos_addr *to, struct bytes dgram)
{
	struct kernel_reads *r = ctx;

	env_uv_raw_send(r->env, to, dgram);
}

static void recv_dgram(void *ctx, struct bytes dgram)
{
	hot_recv_dgram(ctx, dgram);
}

static int session_set(void *ctx, uint32_t number, const uint8_t *secret, uint32_t lifetime_ms)
{
	struct xos_lookup_session m = { .number = 0 };
	struct kernel_reads *r = ctx;
	int err;

	if (!r->kernel->sock)
		return -ENODEV;
	xos_lookup_session_put_number(&m, number);
	xos_lookup_session_put_aead_key(&m, secret);
	xos_lookup_session_put_lifetime_ms(&m, lifetime_ms);
	err = xos_lookup_session_set(r->kernel->sock, &m);
	explicit_bzero(&m, sizeof(m));
	if (err == -EINVAL && !r->warned) {
		r->warned = true;
		env_log(env_uv_env(r->env), ENV_WARN, ENV_SUB_KERNEL,
			"xos_lookup will answer no reads: the loaded module is older than xosd; "
			"load the new module and restart xosd");
	}
	return err;
}

/* Return: NULL, or why the module has no table. */
static const char *table_share(struct kernel_reads *r, uint32_t capacity)
{
	struct xos_lookup_share m = { .capacity = 0 };
	/* A private mapping could be separated from the kernel's pages by copy-on-write. */
	void *table = mmap(NULL, hot_table_size(capacity), PROT_READ | PROT_WRITE,
			   MAP_SHARED | MAP_ANONYMOUS, -1, 0);

	if (table == MAP_FAILED)
		return strerror(errno);
	xos_lookup_share_put_address(&m, (uintptr_t)table);
	xos_lookup_share_put_capacity(&m, capacity);
	if (xos_lookup_items_set(r->kernel->sock, &m)) {
		munmap(table, hot_table_size(capacity));
		return xnl_error_text(r->kernel->sock);
	}
	r->host.table = table;
	r->host.capacity = capacity;
	return NULL;
}

void kernel_reads_init(struct kernel_reads *r, struct env_uv *env, struct kernel_lookup *kernel,
		       uint32_t items)
{
	uint32_t capacity = XOS_LOOKUP_WAYS;
	const char *reason;

	*r = (struct kernel_reads){ .env = env, .kernel = kernel };
	if (!items)
		return;
	r->host = (struct hot_host){ .send = send_dgram, .session_set = session_set, .ctx = r };
	while (2 * capacity <= items)
		capacity *= 2;
	reason = kernel->sock ? table_share(r, capacity) : NULL;
	if (reason)
		env_log(env_uv_env(env), ENV_WARN, ENV_SUB_KERNEL,
			"xos_lookup will answer no reads: %s; check node.kernel-items, the "
			"locked memory limit (ulimit -l) and the version of the module",
			reason);
}

void kernel_reads_start(struct kernel_reads *r, struct node *node)
{
	env_uv_raw_set(r->env, &(struct env_uv_raw){ XOS_READ_MAGIC, recv_dgram, node_hot(node) });
}

void kernel_reads_exit(struct kernel_reads *r)
{
	if (r->host.table)
		munmap(r->host.table, hot_table_size(r->host.capacity));
	r->host.table = NULL;
}
