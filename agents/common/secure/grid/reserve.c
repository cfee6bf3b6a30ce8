// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/secure/grid/reserve.h>

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include <common/base/be.h>
#include <common/base/crc32c.h>
#include <common/secure/file.h>

/* No slot spans two sectors, so a torn write damages no other. */
struct slot {
	struct xos_id id;
	uint8_t crc[4];
	uint8_t zeroes[12];
};

static_assert(sizeof(struct slot) == 32);

static bool slot_used(const struct slot *s)
{
	return be32_load(s->crc) == crc32c(0, s->id.b, XOS_ID_LEN) &&
	       !xos_id_eq(&s->id, &(struct xos_id){});
}

int reserve_create(const char *dir)
{
	char path[SECURE_PATH_MAX], reason[SECURE_REASON_MAX];
	constexpr size_t size = RESERVE_SLOTS * sizeof(struct slot);
	void *slots;
	int err;

	if (secure_file_stamp(secure_path(path, dir, RESERVE_FILE)))
		return 0;
	slots = malloc(size);
	if (!slots)
		return -ENOMEM;
	/* Some file systems allocate nothing for zeroes. */
	memset(slots, 0x55, size);
	err = secure_file_write(path, 0644, slots, size, reason);
	free(slots);
	return err;
}

static int slots_read(const char *dir, struct secure_blob *file, struct records *r)
{
	char path[SECURE_PATH_MAX], reason[SECURE_REASON_MAX];
	int err = secure_file_read(secure_path(path, dir, RESERVE_FILE), false, file, reason);

	for (size_t i = 0; !err && i < file->len / sizeof(struct slot); i++) {
		const struct slot *s = (const struct slot *)file->data + i;

		if (slot_used(s))
			records_add(r, RECORD_REVOKED, &s->id);
	}
	return err;
}

int reserve_load(struct records *r, const char *dir)
{
	struct secure_blob file = {};
	int err = slots_read(dir, &file, r);

	secure_blob_wipe(&file);
	return err == -ENOENT ? 0 : err;
}

/* Write @id into the first free slot from *@at on. */
static int slot_write(int fd, const struct secure_blob *file, const struct records *saved,
		      const struct xos_id *id, size_t *at)
{
	const struct slot *slots = (const struct slot *)file->data;
	struct slot s = { .id = *id };
	ssize_t n;

	be32_store(s.crc, crc32c(0, id->b, XOS_ID_LEN));
	for (; *at < file->len / sizeof(s); ++*at) {
		if (slot_used(&slots[*at]) && !records_has(saved, RECORD_REVOKED, &slots[*at].id))
			continue;
		n = pwrite(fd, &s, sizeof(s), (off_t)((*at)++ * sizeof(s)));
		return n == sizeof(s) ? 0 : n < 0 ? -errno : -EIO;
	}
	return -ENOSPC;
}

int reserve_save(const struct records *r, const struct records *saved, const char *dir)
{
	char path[SECURE_PATH_MAX];
	int err, fd = open(secure_path(path, dir, RESERVE_FILE), O_WRONLY | O_CLOEXEC | O_NOFOLLOW);
	struct secure_blob file = {};
	struct records reserved = {};
	size_t at = 0;

	if (fd < 0)
		return -errno;
	err = slots_read(dir, &file, &reserved);
	records_for_each(i, r, RECORD_REVOKED) {
		const struct xos_id *id = &r->v[i].id;

		if (!err && !records_has(saved, RECORD_REVOKED, id) &&
		    !records_has(&reserved, RECORD_REVOKED, id))
			err = slot_write(fd, &file, saved, id, &at);
	}
	if (fdatasync(fd) && !err)
		err = -errno;
	close(fd);
	secure_blob_wipe(&file);
	records_exit(&reserved);
	return err;
}
