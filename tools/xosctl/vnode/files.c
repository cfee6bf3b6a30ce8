// SPDX-License-Identifier: GPL-2.0-or-later
/* Moves service files between vnoded and the user's files and backups. */
#include <errno.h>
#include <stdlib.h>

#include <common/base/minmax.h>

#include "cmd/text.h"
#include "deploy.h"

struct download {
	struct vnode_source *from;
	uint32_t offset;
	uint32_t size;
	struct sha256_ctx hash;
};

static int imported_item(void *file, uint16_t type, struct bytes msg)
{
	struct wire_deploy_data m;

	if (wire_deploy_data_decode(msg, &m))
		return -EPROTO;
	text_of(m.part.file, file, FILE_NAME_SIZE);
	return 0;
}

static int upload(const char *file, struct bytes content)
{
	struct wire_deploy_part part = { .file = bytes_str(file), .size = (uint32_t)content.len };
	int status = EXIT_OK;

	for (; status == EXIT_OK && part.offset < part.size; part.offset += WIRE_DEPLOY_PART_MAX) {
		part.data = bytes_of(content.data + part.offset,
				     min_u64(part.size - part.offset, WIRE_DEPLOY_PART_MAX));
		status = AGENT_REQUEST(AGENT_VNODED, deploy_data, NULL, NULL, .part = part);
	}
	return status;
}

int vnode_import(struct bytes name, const char *installed, char file[FILE_NAME_SIZE])
{
	return AGENT_REQUEST(AGENT_VNODED, deploy_import, imported_item, file, .name = name,
			     .file = bytes_str(installed));
}

int vnode_file_verdict(const char *path, int err)
{
	if (err == -EFBIG)
		return fail(EXIT_REFUSED, "%s is larger than %d MiB", path, FILE_SIZE_MAX >> 20);
	if (err)
		return fail(EXIT_REFUSED, "%s: %s", path,
			    err == -ENOEXEC ? "not a shared object" : strerror(-err));
	return EXIT_OK;
}

int vnode_stage(struct bytes name, const char *path, char file[FILE_NAME_SIZE])
{
	struct bytes content;
	int status, err = file_load(path, &content);

	*file = '\0';
	if ((err == -ENOENT || err == -EACCES) && !strchr(path, '/'))
		return vnode_import(name, path, file);
	if (err)
		return vnode_file_verdict(path, err);
	file_name_of(path, content, file);
	status = upload(file, content);
	free((void *)content.data);
	return status;
}

int vnode_stage_upgrade(struct bytes name, const char **path, char file[FILE_NAME_SIZE])
{
	struct vnode_info info;
	struct client *c;
	int status = vnode_open_patient(&c) ?: vnode_describe(name, &info);

	if (status != EXIT_OK || (!strchr(*path, '/') && !file_is_hashed(info.m.file)))
		return status;
	status = vnode_stage(name, *path, file);
	*path = file;
	return status;
}

static int record_add(struct vnode_source *from, struct bytes record)
{
	struct buf *b = &from->prologue;
	void *larger = realloc(b->data, b->len + record.len);

	if (!larger)
		return -ENOMEM;
	b->data = larger;
	b->cap = b->len + record.len;
	from->records++;
	return buf_append(b, record.data, record.len);
}

static int part_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct download *d = ctx;
	struct wire_deploy_data m;

	if (wire_deploy_data_decode(msg, &m) || !m.part.data.len)
		return -EPROTO;
	d->size = m.part.size;
	d->offset += (uint32_t)m.part.data.len;
	sha256_update(&d->hash, m.part.data.len, m.part.data.data);
	return record_add(d->from, msg);
}

static int download(struct vnode_source *from, struct bytes file)
{
	struct download d = { .from = from };
	char name[FILE_NAME_SIZE];
	int status;

	if (!file_is_hashed(file))
		return EXIT_OK;
	sha256_init(&d.hash);
	do {
		status = AGENT_REQUEST(AGENT_VNODED, deploy_download, part_item, &d,
				       .name = from->name, .file = file, .offset = d.offset,
				       .at = from->info.m.at, .has_at = from->info.m.has_at);
	} while (status == EXIT_OK && d.offset < d.size);
	if (status == EXIT_OK && !file_name_matches(text_of(file, name, sizeof(name)), &d.hash))
		return fail(EXIT_REFUSED, "the leader's copy of %s is damaged; restart its vnoded",
			    name);
	return status;
}

int vnode_prologue_read(struct vnode_source *from, bool with_log)
{
	const struct wire_deploy_info *m = &from->info.m;
	int status;

	if (record_add(from, bytes_of(from->info.message, from->info.len)))
		return fail(EXIT_REFUSED, "out of memory");
	status = download(from, m->file);
	if (status == EXIT_OK && with_log && !bytes_eq(m->file, m->snapshot_file))
		status = download(from, m->snapshot_file);
	return status;
}

int vnode_prologue_check(const struct vnode_source *from)
{
	struct vnode_info now;
	int status = vnode_describe(from->name, &now);

	if (status == EXIT_OK && !bytes_eq(now.m.file, from->info.m.file))
		return fail(EXIT_REFUSED, "the service was upgraded during the backup; try again");
	return status;
}

int vnode_prologue_apply(struct bytes record, struct vnode_info *info)
{
	struct wire_deploy_data m;

	if (!wire_deploy_data_decode(record, &m))
		return AGENT_REQUEST(AGENT_VNODED, deploy_data, NULL, NULL, .part = m.part);
	if (vnode_info_item(info, WIRE_DEPLOY_INFO, record))
		return fail(EXIT_REFUSED,
			    "the backup has an unknown record; use a later release of XOS");
	return EXIT_OK;
}
