// SPDX-License-Identifier: GPL-2.0-or-later
#include "claim_file.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/base/crc32c.h>
#include <common/daemon/health.h>
#include <common/daemon/log.h>
#include <common/secure/file_batch.h>
#include <common/wire/generated/select.h>

#define FILE_MAX (WIRE_SELECT_RESERVED_BYTES + 256)

static uint64_t uptime_ns(void)
{
	struct timespec t;

	clock_gettime(CLOCK_BOOTTIME, &t);
	return (uint64_t)t.tv_sec * ENV_SEC + (uint64_t)t.tv_nsec;
}

static void read_boot_id(struct claim_file *f)
{
	FILE *in = fopen("/proc/sys/kernel/random/boot_id", "re");

	if (!in)
		return;
	if (fread(f->boot, sizeof(f->boot), 1, in) != 1)
		f->boot[0] = 0;
	fclose(in);
}

/*
 * A lower bound of the time since the file was written. The wall clock is not used: if it
 * were wrong, a claim would end while its job relies on it.
 */
static uint64_t elapsed_ns(const struct claim_file *f, const struct wire_select_claim_file *m)
{
	uint64_t now = uptime_ns();
	bool known = f->boot[0] && m->boot.data[0];

	if (now < m->uptime_ns || (known && memcmp(m->boot.data, f->boot, sizeof(f->boot))))
		return now;
	return now - m->uptime_ns;
}

static uint32_t checksum_of(const struct wire_select_claim_file *m)
{
	uint32_t crc = crc32c(0, m->boot.data, m->boot.len);
	uint8_t uptime[sizeof(m->uptime_ns)];

	be64_store(uptime, m->uptime_ns);
	return crc32c(crc32c(crc, uptime, sizeof(uptime)), m->claims.data, m->claims.len);
}

static int load(struct claim_file *f)
{
	struct wire_select_claim_file m;
	char reason[SECURE_REASON_MAX];
	struct secure_blob blob;

	if (access(f->path, F_OK) && errno == ENOENT)
		return 0;
	if (secure_file_read(f->path, false, &blob, reason)) {
		log_say(ENV_ERR, "cannot read the claims on this machine: %s", reason);
		return -1;
	}
	f->damaged = wire_select_claim_file_decode(bytes_of(blob.data, blob.len), &m) ||
		     (m.has_checksum && m.checksum != checksum_of(&m)) ||
		     select_claims_load(f->select, m.claims, elapsed_ns(f, &m));
	secure_blob_wipe(&blob);
	claim_file_check(f);
	return 0;
}

void claim_file_check(struct claim_file *f)
{
	f->damaged = f->damaged && !access(f->path, F_OK);
	if (f->damaged)
		health_report(
			HEALTH_claims_damaged, HEALTH_WARNING,
			"%.300s is damaged, so this machine accepts no claims; remove the file when "
			"the jobs that hold claims here have ended",
			f->path);
	else
		health_clear(HEALTH_claims_damaged, "this machine accepts claims again");
}

static void written(void *ctx, int err, const char *reason)
{
	struct claim_file *f = ctx;

	if (err)
		log_say(ENV_WARN,
			"a claim on this machine is refused because it cannot be saved: %s",
			reason);
	select_claims_saved(f->select, err);
}

void claim_file_save(struct claim_file *f, struct bytes claims)
{
	struct wire_select_claim_file m = { .boot = bytes_of(f->boot, sizeof(f->boot)),
					    .uptime_ns = uptime_ns(),
					    .claims = claims };
	struct buf b = buf_of(f->data, FILE_MAX);
	struct file_batch *batch = file_batch_new();

	claim_file_check(f);
	if (f->damaged)
		file_batch_fail(batch, -EBADMSG, "the file of claims is damaged");
	m.has_checksum = true;
	m.checksum = checksum_of(&m);
	xassert(!wire_select_claim_file_encode(&m, &b));
	file_batch_write(batch, f->path, 0600, buf_bytes(&b));
	file_batch_submit(batch, written, f);
}

int claim_file_open(struct claim_file *f, const char *data_dir, struct select *select)
{
	f->select = select;
	secure_path(f->path, data_dir, "claims");
	read_boot_id(f);
	f->data = malloc(FILE_MAX);
	if (!f->data) {
		log_say(ENV_ERR, "cannot load the claims on this machine: out of memory");
		return -1;
	}
	return load(f);
}

void claim_file_close(struct claim_file *f)
{
	free(f->data);
}
