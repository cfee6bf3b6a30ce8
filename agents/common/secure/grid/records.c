// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/secure/grid/records.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/base/be.h>
#include <common/base/digest.h>
#include <common/base/siphash.h>
#include <common/secure/file.h>
#include <common/secure/grid/reserve.h>
#include <common/wire/generated/peer.h>

#define RECORD_LEN  (1 + XOS_ID_LEN)
#define HEADERS_LEN 64
#define NAME_DIGEST_LEN (XOS_ID_LEN - sizeof(uint32_t))

_Static_assert(offsetof(struct trust_record, unsent) == RECORD_LEN, "a record is its encoding");
_Static_assert(HEADERS_LEN + RECORD_LEN * RECORDS_MAX <= SECURE_FILE_MAX, "all fit the file");

void records_exit(struct records *r)
{
	free(r->v);
	*r = (struct records){ .n = 0 };
}

/* Return: whether @key is at *@at; otherwise it belongs there. */
static bool locate(const struct records *r, const struct trust_record *key, uint32_t *at)
{
	*at = 0;
	for (uint32_t n = r->n; n; n /= 2) {
		if (memcmp(&r->v[*at + n / 2], key, RECORD_LEN) < 0)
			*at += n-- / 2 + 1;
	}
	return *at < r->n && !memcmp(&r->v[*at], key, RECORD_LEN);
}

bool records_has(const struct records *r, enum record_kind kind, const struct xos_id *id)
{
	uint32_t at;

	return r && locate(r, &(struct trust_record){ .kind = (uint8_t)kind, .id = *id }, &at);
}

/* The name's digest with the top bit set, which no certificate's identity has, and then the time. */
struct xos_id records_name_id(const char *name, int64_t until_s)
{
	struct xos_id id = records_digest_of(bytes_str(name));

	id.b[0] |= 0x80;
	be32_store(id.b + NAME_DIGEST_LEN, (uint32_t)until_s);
	return id;
}

int64_t records_name_revoked(const struct records *r, const char *name)
{
	const struct trust_record key = { .kind = RECORD_REVOKED,
					  .id = records_name_id(name, UINT32_MAX) };
	uint32_t at;

	if (!r)
		return 0;
	if (locate(r, &key, &at))
		at++;
	if (!at || memcmp(&r->v[at - 1], &key, 1 + NAME_DIGEST_LEN) != 0)
		return 0;
	return be32_load(r->v[at - 1].id.b + NAME_DIGEST_LEN);
}

uint32_t records_first(const struct records *r, unsigned int kind)
{
	uint32_t at;

	locate(r, &(struct trust_record){ .kind = (uint8_t)kind }, &at);
	return at;
}

bool records_full(const struct records *r, enum record_kind kind)
{
	uint32_t others = r->n - records_first(r, RECORD_REVOKED + 1);

	return r->n == RECORDS_MAX || (kind != RECORD_REVOKED && others >= RECORDS_OTHER_MAX);
}

static int reserve(struct records *r, enum record_kind kind)
{
	uint32_t capacity = 2 * r->capacity + 16;
	struct trust_record *v;

	if (records_full(r, kind))
		return -ENOSPC;
	if (r->n < r->capacity)
		return 0;
	v = realloc(r->v, capacity * sizeof(*v));
	if (!v)
		return -ENOMEM;
	r->v = v;
	r->capacity = capacity;
	return 0;
}

int records_add(struct records *r, enum record_kind kind, const struct xos_id *id)
{
	const struct trust_record record = { (uint8_t)kind, *id, true };
	static const uint64_t hash_key[2];
	uint32_t at;
	int err;

	if (locate(r, &record, &at))
		return 0;
	err = reserve(r, kind);
	if (err) {
		r->refused++;
		return err;
	}
	memmove(r->v + at + 1, r->v + at, (r->n++ - at) * sizeof(record));
	r->v[at] = record;
	r->digest += siphash(hash_key, &record, RECORD_LEN);
	r->enrolled_only |= records_has(r, RECORD_HOLDER, id) && records_has(r, RECORD_REVOKED, id);
	return 1;
}

struct bytes records_encode(struct records *r, bool unsent_only)
{
	size_t size = (size_t)r->n * RECORD_LEN + HEADERS_LEN;
	uint8_t *mem = malloc(2 * size);
	struct buf out, list;

	if (!mem)
		return bytes_of(NULL, 0);
	out = buf_of(mem, size);
	list = buf_of(mem + size, size);
	for (uint32_t i = 0; i < r->n; i++) {
		if (!unsent_only || r->v[i].unsent)
			buf_append(&list, &r->v[i], RECORD_LEN);
		r->v[i].unsent &= !unsent_only;
	}
	if (!wire_peer_records_encode(&(struct wire_peer_records){ buf_bytes(&list) }, &out))
		return bytes_of(mem, out.len);
	free(mem);
	return bytes_of(NULL, 0);
}

int records_merge(struct records *r, struct bytes msg)
{
	struct wire_peer_records m;
	struct xos_id id;

	if (wire_peer_records_decode(msg, &m) || m.records.len % RECORD_LEN)
		return -EBADMSG;
	for (size_t at = 0; at < m.records.len; at += RECORD_LEN) {
		memcpy(id.b, m.records.data + at + 1, XOS_ID_LEN);
		records_add(r, m.records.data[at], &id);
	}
	return (int)(m.records.len / RECORD_LEN);
}

static int file_load(struct records *r, const char *dir, char *reason)
{
	char path[SECURE_PATH_MAX];
	struct secure_blob file;
	int ret = secure_file_read(secure_path(path, dir, RECORDS_FILE), false, &file, reason);

	if (ret)
		return ret == -ENOENT ? 0 : ret;
	ret = records_merge(r, bytes_of(file.data, file.len));
	if (ret < 0)
		snprintf(reason, SECURE_REASON_MAX, "%.200s is damaged", path);
	secure_blob_wipe(&file);
	return ret;
}

int records_load(struct records *r, const char *dir, char *reason)
{
	int err = reserve_load(r, dir), n = file_load(r, dir, reason);

	if (!err || n < 0)
		return n;
	snprintf(reason, SECURE_REASON_MAX, "%.160s/" RESERVE_FILE ": %s", dir, strerror(-err));
	return err;
}

int records_save_revocations(const struct records *r, const char *dir)
{
	char reason[SECURE_REASON_MAX];
	struct records saved = {};
	int err;

	/* What cannot be read counts as not saved. */
	(void)file_load(&saved, dir, reason);
	err = reserve_save(r, &saved, dir);
	records_exit(&saved);
	return err;
}

int records_save(struct records *r, const char *dir, char *reason)
{
	struct bytes msg = records_encode(r, false);
	char path[SECURE_PATH_MAX];
	int err = -ENOMEM;

	snprintf(reason, SECURE_REASON_MAX, "out of memory");
	if (msg.data)
		err = secure_file_write(secure_path(path, dir, RECORDS_FILE), 0644, msg.data,
					msg.len, reason);
	free((void *)msg.data);
	return err;
}

struct xos_id records_digest_of(struct bytes data)
{
	struct xos_id id;

	sha256_of(data, id.b, sizeof(id.b));
	return id;
}
