// SPDX-License-Identifier: GPL-2.0-or-later
#include "saved_placement.h"

#include <glob.h>
#include <libgen.h>
#include <sys/stat.h>
#include <unistd.h>

#include <common/secure/file.h>

#include "backup/check.h"
#include "cmd/text.h"
#include "scratch.h"
#include "stream.h"

static const char *path_in(const char *dir, const struct vnode_restore *r)
{
	char name[2 * WIRE_VN_NAME_MAX + 1] = "";

	for (size_t i = 0; i < r->name.len; i++)
		snprintf(name + 2 * i, 3, "%02x", r->name.data[i]);
	return scratch_printf("%s/placement-%llx-%s", dir, (unsigned long long)r->origin, name);
}

static bool find_files(const struct vnode_restore *r, glob_t *out)
{
	return !glob(path_in(scratch_printf("%s/xosctl.*", stream_temp_dir()), r), 0, NULL, out);
}

void saved_placement_remove(const struct vnode_restore *r)
{
	glob_t found;

	if (!find_files(r, &found))
		return;
	for (size_t i = 0; i < found.gl_pathc; i++)
		unlink(found.gl_pathv[i]);
	globfree(&found);
}

/* The format is that of a deploy-create, whose required "about" is not read. */
int saved_placement_write(const struct vnode_restore *r, const char *dir)
{
	const struct wire_deploy_create m = { .about = { .name = r->name, .path = r->name },
					      .replicas = r->placement.replicas,
					      .where = bytes_str(r->placement.where),
					      .prefer = { .v = r->hosts, .n = r->hosts_n } };
	struct buf b = scratch_buf(WIRE_DEPLOY_CREATE_SIZE_MAX);
	char reason[SECURE_REASON_MAX];
	int err;

	saved_placement_remove(r);
	err = wire_deploy_create_encode(&m, &b) ?:
		      secure_file_write(path_in(dir, r), 0600, b.data, b.len, reason);
	return err ? stream_temp_failed(-err) : EXIT_OK;
}

static bool read_file(struct vnode_restore *r, const char *path)
{
	char reason[SECURE_REASON_MAX];
	struct wire_deploy_create m;
	struct secure_blob file;

	/* Other users can write to the temporary directory, so the owner is checked. */
	if (secure_file_read(path, true, &file, reason))
		return false;
	if (!r->placement.replicas &&
	    !wire_deploy_create_decode(bytes_of(file.data, file.len), &m) && m.replicas) {
		r->placement.replicas = m.replicas;
		text_of(m.where, r->placement.where, sizeof(r->placement.where));
		for (size_t pos = 0; r->hosts_n < WIRE_VN_MEMBERS_MAX &&
				     wire_addr_list_next(&m.prefer, &pos, &r->hosts[r->hosts_n]);)
			r->hosts_n++;
		backup_notice(
			"using the placement from before the interrupted restore: replicas %u%s%s",
			m.replicas, m.where.len ? " where " : "", r->placement.where);
	}
	secure_blob_wipe(&file);
	return true;
}

const char *saved_state_find(const struct vnode_restore *r)
{
	const char *state = NULL;
	glob_t found;

	if (!find_files(r, &found))
		return NULL;
	for (size_t i = 0; i < found.gl_pathc; i++) {
		const char *path = scratch_printf("%s/" SAVED_STATE, dirname(found.gl_pathv[i]));
		struct stat st;

		/* Other users can write to the temporary directory, so the owner is checked. */
		if (!lstat(dirname(scratch_printf("%s", path)), &st) && S_ISDIR(st.st_mode) &&
		    st.st_uid == geteuid() && !access(path, F_OK))
			state = path;
	}
	globfree(&found);
	return state;
}

bool saved_placement_read(struct vnode_restore *r)
{
	bool any = false;
	glob_t found;

	if (!find_files(r, &found))
		return false;
	for (size_t i = 0; i < found.gl_pathc; i++)
		any |= read_file(r, found.gl_pathv[i]);
	globfree(&found);
	return any;
}
