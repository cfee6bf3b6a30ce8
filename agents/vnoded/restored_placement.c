// SPDX-License-Identifier: GPL-2.0-or-later
#include "restored_placement.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#include <common/daemon/log.h>
#include <common/secure/file.h>
#include <common/wire/generated/deploy.h>

static const char *path_of(const struct vnoded *d, uint64_t group, char out[static SECURE_PATH_MAX])
{
	char name[sizeof("placement-") + GROUP_DIGITS];

	snprintf(name, sizeof(name), "placement-%016" PRIx64, group);
	return secure_path(out, d->config.agent.data_dir, name);
}

void restored_placement_save(const struct vnoded *d, const struct listing *l, file_batch_fn done,
			     void *ctx)
{
	const struct wire_deploy_place m = { .name = bytes_str(l->name),
					     .replicas = l->replicas,
					     .where = bytes_str(l->where),
					     .has_where = true };
	uint8_t memory[WIRE_DEPLOY_PLACE_SIZE_MAX];
	struct buf b = buf_of(memory, sizeof(memory));
	char path[SECURE_PATH_MAX];
	int err = m.replicas ? wire_deploy_place_encode(&m, &b) : 0;

	if (err || !m.replicas)
		done(ctx, err, "the placement is too long");
	else
		file_write_later(path_of(d, l->group, path), 0600, buf_bytes(&b), done, ctx);
}

void restored_placement_load(struct replica *r)
{
	char path[SECURE_PATH_MAX], reason[SECURE_REASON_MAX];
	struct vnode_spec *spec = &r->grid.restored;
	struct wire_deploy_place m;
	struct secure_blob file = {};
	int err = secure_file_read(path_of(r->d, r->id, path), false, &file, reason) ?:
			  wire_deploy_place_decode(bytes_of(file.data, file.len), &m);

	if (!err) {
		r->grid.unregistered = true;
		spec->replicas = m.replicas;
		snprintf(spec->where, sizeof(spec->where), "%.*s", (int)m.where.len, m.where.data);
	} else if (err != -ENOENT) {
		log_say(ENV_WARN, "cannot read %s; check the placement with 'xosctl vnode show'",
			path);
	}
	secure_blob_wipe(&file);
}

void restored_placement_remove(const struct vnoded *d, uint64_t group)
{
	char path[SECURE_PATH_MAX];

	file_remove_later(path_of(d, group, path), NULL, NULL);
}
