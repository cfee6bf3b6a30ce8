// SPDX-License-Identifier: GPL-2.0-or-later
#include <select/routing/releases.h>

#include <errno.h>

#include <common/base/siphash.h>

#define DAY_US (86400 * UINT64_C(1000000))

uint64_t releases_hash(struct bytes job)
{
	static const uint64_t key[2];

	return siphash(key, job.data, job.len);
}

/* Encoded lists can be concatenated. */
static int put(const struct wire_select_release *entry, struct buf *out)
{
	const struct wire_select_releases list = { .releases = { .v = entry, .n = 1 } };

	return wire_set_encode(&wire_select_releases_set, &list, out);
}

int releases_of_job(struct bytes bucket, struct bytes job, struct buf *out, uint64_t *highest)
{
	struct wire_select_releases all;
	struct wire_select_release one;
	size_t pos = 0;

	*highest = 0;
	if (wire_set_decode(&wire_select_releases_set, bucket, &all))
		return -EBADMSG;
	while (wire_select_release_list_next(&all.releases, &pos, &one)) {
		*highest = one.number;
		if (bytes_eq(one.job, job) && put(&one, out))
			return -EBADMSG;
	}
	return 0;
}

static int rewrite(const struct wire_select_releases *all, struct wire_select_release entry,
		   uint64_t keep_us, struct buf *out)
{
	uint64_t now_us = entry.number;
	struct wire_select_release one;
	size_t pos = 0;

	out->len = 0;
	while (wire_select_release_list_next(&all->releases, &pos, &one)) {
		bool repeated = bytes_eq(one.owner, entry.owner) && bytes_eq(one.text, entry.text);

		if (entry.number <= one.number)
			entry.number = one.number + 1;
		if (!repeated && one.number + keep_us > now_us && put(&one, out))
			return -EMSGSIZE;
	}
	return put(&entry, out) ? -EMSGSIZE : 0;
}

int releases_append(struct bytes bucket, struct wire_select_release entry, struct buf *out)
{
	struct wire_select_releases all;

	if (wire_set_decode(&wire_select_releases_set, bucket, &all))
		return -EBADMSG;
	if (!rewrite(&all, entry, RELEASES_KEEP_DAYS * DAY_US, out))
		return 0;
	return rewrite(&all, entry, DAY_US, out);
}
