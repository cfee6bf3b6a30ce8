// SPDX-License-Identifier: GPL-2.0-or-later
#include "vnodes.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include <common/base/be.h>

#include "age.h"
#include "check.h"
#include "failure.h"
#include "lack.h"
#include "scheduled.h"
#include "scratch.h"
#include "spool.h"
#include "stream.h"
#include "vnode/vnode_backup.h"

#define PREFIX	      "backup/vnodes"
#define PREFIX_LIST   BACKUP_KEY(PREFIX "/")
#define PREFIX_PIECES BACKUP_KEY(PREFIX ":")

/* Followed by the name of the virtual node's file and by @end. */
static struct buf key_of(uint8_t memory[static WIRE_CTL_KEY_MAX], struct bytes prefix,
			 const char *name, const char *end)
{
	struct buf b = buf_of(memory, WIRE_CTL_KEY_MAX);
	char file[SET_FILE_SIZE];

	static_assert(sizeof(PREFIX) + SET_FILE_SIZE + 64 < WIRE_CTL_KEY_MAX);
	backup_set_file(name, file);
	buf_append(&b, prefix.data, prefix.len);
	buf_append(&b, file, strlen(file));
	buf_append(&b, end, strlen(end));
	return b;
}

bool vnodes_own_key(struct bytes key)
{
	return bytes_has_prefix(key, BACKUP_KEY(PREFIX));
}

static int put_pieces(struct backup_file *f, const char *name, FILE *from)
{
	uint8_t memory[WIRE_CTL_KEY_MAX], piece[WIRE_CTL_VALUE_MAX];
	size_t prefix = key_of(memory, PREFIX_PIECES, name, "/").len, len;
	int err = 0;

	rewind(from);
	for (uint64_t n = 0; !err && (len = fread(piece, 1, sizeof(piece), from)); n++) {
		be64_store(memory + prefix, n);
		err = format_write_item(f, bytes_of(memory, prefix + sizeof(n)),
					bytes_of(piece, len));
	}
	return ferror(from) ? stream_temp_failed(errno) : backup_write_status(f, err);
}

static int put_state(struct backup_file *f, const char *name, enum saved_state state)
{
	uint8_t memory[WIRE_CTL_KEY_MAX];
	struct buf key = key_of(memory, PREFIX_LIST, name, "");
	const char *value = scratch_printf("%c%s", state, name);

	return backup_write_status(f, format_write_item(f, buf_bytes(&key),
							bytes_of(value, 1 + strlen(name))));
}

static enum saved_state save(struct backup_file *to, const char *name, const char **lacks)
{
	const char *lack = nullptr;
	int status;

	if (vnode_is_unfinished(name))
		return SAVED_UNFINISHED;
	failure_options.context = scratch_printf("virtual node %s", name);
	status = vnode_backup_write(bytes_str(name), to, "its backup", &lack);
	failure_options.context = nullptr;
	if (status != EXIT_OK || lack)
		lack_add(lacks, "virtual node %s: %s", name,
			 status ? "its data is missing ('no-vnodes' saves only the keys)" : lack);
	return status ? SAVED_MISSING : SAVED_WHOLE;
}

/* A backup may have to start over, so it is complete before it is copied. */
int vnodes_write(struct backup_file *f, const struct desired_state *s, uint32_t *saved,
		 const char **lacks)
{
	desired_for_each(e, s, VNODE_KIND) {
		struct backup_file own = { .spooled = true };
		int status = spool_open(&own.f);
		enum saved_state state = status ? SAVED_MISSING : save(&own, e->name, lacks);

		if (state == SAVED_WHOLE)
			status = put_pieces(f, e->name, own.f);
		stream_close(&own.f);
		status = status ?: put_state(f, e->name, state);
		if (status != EXIT_OK)
			return status;
		*saved += state == SAVED_WHOLE;
	}
	return EXIT_OK;
}

static enum saved_state state_in_set(const char *dir, const char *name)
{
	char file[SET_FILE_SIZE], path[PATH_MAX];

	if (backup_set_find(dir, backup_set_file(name, file), path))
		return SAVED_WHOLE;
	return access(scratch_printf("%s/%s" SET_UNFINISHED, dir, file), F_OK) ? SAVED_MISSING :
										 SAVED_UNFINISHED;
}

static void list_set(struct saved_vnodes *all)
{
	struct desired_state *s = check_desired(all->keys);

	if (!s)
		return;
	desired_for_each(e, s, VNODE_KIND)
		*SCRATCH_PUSH(all) = (struct saved_vnode){ scratch_printf("%s", e->name),
							   state_in_set(all->given, e->name) };
	free(s);
}

static void list_items(struct saved_vnodes *all)
{
	struct backup_range range;
	struct backup_item item;

	range_of_prefix(&range, PREFIX_LIST);
	index_for_each(all->keys, &range, item) {
		const struct bytes v = item.value;

		if (v.len < 2 || v.len > 1 + DESIRED_NAME_MAX || !*v.data ||
		    *v.data > SAVED_UNFINISHED)
			*all->keys->status = fail(EXIT_REFUSED,
						  "%s: the list of virtual nodes is damaged",
						  all->given);
		else
			*SCRATCH_PUSH(all) =
				(struct saved_vnode){ scratch_text(bytes_of(v.data + 1, v.len - 1)),
						      *v.data };
	}
}

struct saved_vnodes vnodes_list(const char *given, struct backup_index *keys, FILE *identity)
{
	struct saved_vnodes all = { .given = given, .keys = keys, .identity = identity };

	if (backup_is_set(given))
		list_set(&all);
	else
		list_items(&all);
	return all;
}

const struct saved_vnode *vnodes_find(const struct saved_vnodes *all, const char *name)
{
	for (uint32_t i = 0; i < all->n; i++) {
		if (!strcmp(all->v[i].name, name))
			return &all->v[i];
	}
	return nullptr;
}

static int extract(struct backup_index *ix, const char *name, FILE **out)
{
	uint8_t memory[WIRE_CTL_KEY_MAX];
	struct buf prefix = key_of(memory, PREFIX_PIECES, name, "/");
	int status = spool_open(out);
	struct backup_range range;
	struct backup_item item;
	bool found = false;

	range_of_prefix(&range, buf_bytes(&prefix));
	index_for_each(ix, &range, item) {
		if (!status && fwrite(item.value.data, 1, item.value.len, *out) != item.value.len)
			status = stream_temp_failed(errno);
		if (status != EXIT_OK)
			break;
		found = true;
	}
	status = status ?: *ix->status;
	if (status == EXIT_OK && !found)
		status =
			fail(EXIT_REFUSED, "%s has no data of the virtual node %s", ix->name, name);
	if (status == EXIT_OK && fseek(*out, 0, SEEK_SET))
		status = stream_temp_failed(errno);
	if (status != EXIT_OK)
		stream_close(out);
	return status;
}

int vnodes_open(const struct saved_vnodes *all, const char *name, FILE **out,
		char path[static PATH_MAX])
{
	int status = backup_set_select(all->given, name, path);

	*out = nullptr;
	if (status != EXIT_OK)
		return status;
	return backup_is_set(all->given) ? age_open_input(path, all->identity, out) :
					   extract(all->keys, name, out);
}

int vnodes_select(FILE **f, const char *path, const char *name)
{
	int status = EXIT_OK;
	struct backup_index ix = { .name = path, .status = &status };
	FILE *keys = *f;

	if (!format_detect(keys))
		return EXIT_OK;
	*f = nullptr;
	index_open(&ix, keys);
	status = status ?: extract(&ix, name, f);
	index_close(&ix);
	fclose(keys);
	return status;
}
