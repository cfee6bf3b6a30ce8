// SPDX-License-Identifier: GPL-2.0-or-later
/* A node without a usable file gets the copies from the store or from its peers. */
#include "syskeys_file.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include <common/daemon/agent.h>
#include <common/daemon/log.h>
#include <directory/spaces.h>
#include <frontends/control/access/access.h>
#include <frontends/redis/keyspace/system.h>
#include <frontends/redis/server/redis_server.h>
#include <kv/acl/expire.h>

#define FILE_NAME "system-keys"
#define FILE_MAX  (64 * 1024 * 1024)
/* Changes that come together share a write. */
#define DELAY_NS  (20 * ENV_MS)
#define RETRY_NS  (60 * ENV_SEC)

#define KEY(text)                                         \
	{                                                 \
		(const uint8_t *)(text), sizeof(text) - 1 \
	}

static const struct bytes keys[SYSKEYS] = {
	[SYSKEY_ACL] = KEY(ACL_KEY),	       [SYSKEY_DESIRED] = KEY(DESIRED_KEY),
	[SYSKEY_SPACES] = KEY(DIR_SPACES_KEY), [SYSKEY_EVENTS] = KEY(REDIS_EVENTS_KEY),
	[SYSKEY_FLUSH] = KEY(REDIS_FLUSH_KEY),
};

static void save(void *ctx)
{
	struct syskeys_file *f = ctx;

	if (!f->dirty || f->writer.busy)
		return;
	f->dirty = false;
	f->image = syskeys_image(f->hub->syskeys);
	if (f->image.data)
		file_writer_start(&f->writer, buf_bytes(&f->image));
	else
		file_writer_fail(&f->writer, -ENOMEM, "out of memory");
}

static void saved(void *ctx)
{
	struct syskeys_file *f = ctx;

	free(f->image.data);
	f->image.data = NULL;
	if (f->writer.err) {
		f->dirty = true;
		log_say(ENV_WARN,
			"cannot save this node's copy of the permissions (%s); check the disk",
			f->writer.reason);
	}
	env_timer_set(f->env, &f->timer, f->writer.err ? RETRY_NS : 0);
}

static void changed(void *ctx, enum syskey key, bool from_peer)
{
	struct syskeys_file *f = ctx;

	f->dirty = true;
	env_timer_set(f->env, &f->timer, DELAY_NS);
	if (key == SYSKEY_DESIRED)
		desired_sync_copied(f->hub->sync, from_peer);
	if (key == SYSKEY_ACL && f->requests->access)
		acl_expire(f->requests->access->acl);
	if (key == SYSKEY_ACL && f->requests->redis)
		acl_expire(redis_server_acl(f->requests->redis));
}

static struct buf load(const char *path)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	struct buf image = { 0 };
	struct stat st;

	if (fd < 0)
		return image;
	if (!fstat(fd, &st) && st.st_size && st.st_size <= FILE_MAX)
		image = buf_of(malloc((size_t)st.st_size), (size_t)st.st_size);
	if (image.data && read(fd, image.data, image.cap) == st.st_size)
		image.len = image.cap;
	close(fd);
	return image;
}

int syskeys_file_open(struct syskeys_file *f, struct requests *requests, struct node *node)
{
	const struct syskeys_config config = { node, keys, SYSKEYS_POLLED_MAX, changed, f };
	struct desired_hub *hub = requests->hub;
	struct agent *agent = desired_agent(hub->desired);
	struct buf image;

	*f = (struct syskeys_file){ .hub = hub,
				    .requests = requests,
				    .env = env_uv_env(agent->env),
				    .writer = { .done = saved, .ctx = f },
				    .timer = { .fire = save, .ctx = f } };
	image = load(secure_path(f->writer.path, agent->config->data_dir, FILE_NAME));
	hub->syskeys = syskeys_create(&config, buf_bytes(&image));
	free(image.data);
	return hub->syskeys ? file_writer_open(&f->writer, agent->env) : -ENOMEM;
}

void syskeys_file_close(struct syskeys_file *f)
{
	if (!f->hub)
		return;
	file_writer_close(&f->writer);
	env_timer_cancel(f->env, &f->timer);
	free(f->image.data);
	syskeys_destroy(f->hub->syskeys);
	f->hub->syskeys = NULL;
}
