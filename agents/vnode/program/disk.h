/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The files of a volume's image, in DATA-DIR/volumes, with a thread that syncs them. */
#ifndef _XOS_VNODE_PROGRAM_DISK_H
#define _XOS_VNODE_PROGRAM_DISK_H

#include <common/env/env_uv.h>
#include <vnode/volume/volume.h>

struct volume_disk;

struct volume_disk_config {
	struct env_uv *env;
	const char *data_dir;
	uint64_t group;
	void (*synced)(void *ctx, int err);
	void *ctx;
};

/* Open or create them, and set @setup's base and table_bytes. -EPROTO: a later format. */
int volume_disk_open(const struct volume_disk_config *config, struct volume_setup *setup,
		     struct volume_disk **out);
void volume_disk_close(struct volume_disk *f);
void volume_disk_delete(const char *data_dir, uint64_t group);

/* The highest log index whose effects a closed image has: 0 if there is none, UINT64_MAX on error. */
uint64_t volume_disk_newest(const char *data_dir, uint64_t group);

/* As in struct volume_ops. */
int volume_disk_read(struct volume_disk *f, enum volume_file file, uint64_t offset, void *out,
		     size_t len);
[[nodiscard]] int volume_disk_write(struct volume_disk *f, enum volume_file file, uint64_t offset,
				    struct bytes data);
int volume_disk_discard(struct volume_disk *f, uint64_t offset, uint64_t len);
uint64_t volume_disk_hole(struct volume_disk *f, uint64_t offset);
void volume_disk_sync(struct volume_disk *f, uint64_t base);

#endif
