// SPDX-License-Identifier: GPL-2.0-or-later
#include "restored_placement.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include <common/daemon/log.h>
#include <common/secure/file.h>
#include <common/wire/generated/deploy.h>

static const char *path_of(const struct replica *r, char out[static SECURE_PATH_MAX])
{
	char name[sizeof("placement-") + GROUP_DIGITS];

	snprintf(name, sizeof(name), "placement-%016" PRIx64, r->id);
	return secure_path(out, r->d->config.agent.data_dir, name);
}

int restored_placement_save(const struct replica *r)
{
	const struct wire_deploy_place m = { .name = bytes_str(r->about.name),
					     .replicas = r->grid.restored.replicas,
					     .where = bytes_str(r->grid.restored.where),
					     .has_where = true };
	char path[SECURE_PATH_MAX], reason[SECURE_REASON_MAX];
	uint8_t memory[WIRE_DEPLOY_PLACE_SIZE_MAX];
	struct buf b = buf_of(memory, sizeof(memory));

	if (!m.replicas)
		return 0;
	return wire_deploy_place_encode(&m, &b) ?:
		       secure_file_write(path_of(r, path), 0600, b.data, b.len, reason);
}

void restored_placement_load(struct replica *r)
{
	char path[SECURE_PATH_MAX], reason[SECURE_REASON_MAX];
	struct vnode_spec *spec = &r->grid.restored;
	struct wire_deploy_place m;
	struct secure_blob file = {};
	int err = secure_file_read(path_of(r, path), false, &file, reason) ?:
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

void restored_placement_remove(const struct replica *r)
{
	char path[SECURE_PATH_MAX];

	if (r->grid.restored.replicas)
		unlink(path_of(r, path));
}
