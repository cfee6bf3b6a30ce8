// SPDX-License-Identifier: GPL-2.0-or-later
/* A node without a usable file gets the copies from the store or from its peers. */
#include "syskeys_file.h"

#include <stdlib.h>

#include <common/daemon/agent.h>
#include <common/daemon/log.h>
#include <directory/expire.h>
#include <directory/spaces.h>
#include <frontends/control/access/access.h>
#include <frontends/redis/keyspace/system.h>
#include <frontends/redis/server/redis_server.h>
#include <grid/syskeys/image.h>
#include <grid/syskeys/rules.h>

/* Changes that come together share a write. */
#define DELAY_NS (20 * ENV_MS)
#define RETRY_NS (60 * ENV_SEC)

#define KEY(text)                                         \
	{                                                 \
		(const uint8_t *)(text), sizeof(text) - 1 \
	}

static const struct bytes keys[SYSKEYS] = {
	[SYSKEY_ACL] = KEY(ACL_KEY),	       [SYSKEY_DESIRED] = KEY(DESIRED_KEY),
	[SYSKEY_SPACES] = KEY(DIR_SPACES_KEY), [SYSKEY_EVENTS] = KEY(REDIS_EVENTS_KEY),
	[SYSKEY_FLUSH] = KEY(REDIS_FLUSH_KEY), [SYSKEY_OBSERVED] = KEY(DESIRED_OBSERVED_KEY),
};

static struct buf encode(void *ctx)
{
	const struct syskeys_file *f = ctx;

	return syskeys_image(f->hub->syskeys);
}

static void saved(void *ctx, const char *failure)
{
	if (failure)
		log_say(ENV_WARN,
			"cannot save this node's copy of the permissions (%s); check the disk",
			failure);
}

static void changed(void *ctx)
{
	struct syskeys_file *f = ctx;

	copy_file_changed(&f->file);
}

static void rules_event(void *ctx, enum syskey_event event, const struct dht_version *version)
{
	struct requests *all = ctx;

	if (all->access)
		syskey_notify_acl(all->access->acl, event, version);
	if (all->redis)
		syskey_notify_acl(redis_server_acl(all->redis), event, version);
}

static void spaces_event(void *ctx, enum syskey_event event, const struct dht_version *version)
{
	struct requests *all = ctx;

	if (all->directory && syskey_event_is_change(event))
		directory_expire(all->directory);
}

static void keyspace_event(void *ctx, enum syskey_event event, const struct dht_version *version)
{
	struct requests *all = ctx;

	if (all->redis && syskey_event_is_change(event))
		notify_setting_expire(redis_server_redis(all->redis));
}

int syskeys_file_open(struct syskeys_file *f, const struct agent *agent, struct requests *requests,
		      struct node *node)
{
	const struct syskeys_config config = { node, keys, SYSKEYS_POLLED_MAX, changed, f };
	struct desired_hub *hub = requests->hub;
	struct buf image;

	*f = (struct syskeys_file){ .hub = hub,
				    .file = { .image = encode,
					      .saved = saved,
					      .ctx = f,
					      .delay_ns = DELAY_NS,
					      .retry_ns = RETRY_NS } };
	copy_file_read(&f->file, agent->config->data_dir, SYSKEYS_FILE, &image);
	hub->syskeys = syskeys_create(&config, buf_bytes(&image));
	free(image.data);
	if (!hub->syskeys)
		return -ENOMEM;
	syskeys_subscribe(hub->syskeys, SYSKEY_ACL,
			  (struct syskey_subscriber){ rules_event, requests, false });
	syskeys_subscribe(hub->syskeys, SYSKEY_SPACES,
			  (struct syskey_subscriber){ spaces_event, requests, false });
	syskeys_subscribe(hub->syskeys, SYSKEY_EVENTS,
			  (struct syskey_subscriber){ keyspace_event, requests, false });
	copy_file_open(&f->file, agent->env);
	return 0;
}

void syskeys_file_close(struct syskeys_file *f)
{
	if (!f->hub)
		return;
	copy_file_close(&f->file);
	syskeys_destroy(f->hub->syskeys);
	f->hub->syskeys = NULL;
}
