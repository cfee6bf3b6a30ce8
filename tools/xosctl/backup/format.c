// SPDX-License-Identifier: GPL-2.0-or-later
#include "format.h"

#include <errno.h>
#include <stdlib.h>

#include <common/base/be.h>
#include <common/base/crc32c.h>

#include "agent.h"
#include "migrate/format1.h"

#define MAGIC	     "XOSKEYS\n"
#define AT_VERSION   8
#define AT_FLAGS     12
#define AT_GAPS	     16
#define FIXED_LEN    20
#define FLAG_SYSTEM  0x1U
#define FLAG_PARTIAL 0x2U
#define FLAG_DATABASES 0x4U
#define FLAG_OUTCOMES  0x8U
#define FLAGS_KNOWN    (FLAG_SYSTEM | FLAG_PARTIAL | FLAG_DATABASES | FLAG_OUTCOMES)

int format_write_range(struct backup_file *f, const struct backup_range *r)
{
	struct wire_ctl_key_range m = { .from = backup_key_of(&r->from),
					.to = backup_key_of(&r->to) };
	struct buf b = agent_buffer();

	return wire_ctl_key_range_encode(&m, &b) ? -EMSGSIZE : backup_put(f, buf_bytes(&b));
}

int format_write_item(struct backup_file *f, struct bytes key, struct bytes value)
{
	struct wire_ctl_key_item m = { .key = key, .value = value };
	struct buf b = agent_buffer();

	return wire_ctl_key_item_encode(&m, &b) ? -EMSGSIZE : backup_put(f, buf_bytes(&b));
}

int format_write_header(struct backup_file *f, const struct backup_header *h)
{
	uint8_t fixed[FIXED_LEN] = MAGIC;
	int err;

	be32_store(fixed + AT_VERSION, BACKUP_VERSION);
	be32_store(fixed + AT_FLAGS,
		   (h->system ? FLAG_SYSTEM : 0) | (h->partial ? FLAG_PARTIAL : 0) |
			   (h->databases ? FLAG_DATABASES : 0) | (h->outcomes ? FLAG_OUTCOMES : 0));
	be32_store(fixed + AT_GAPS, h->gaps_n);
	err = backup_put(f, bytes_of(fixed, sizeof(fixed)));
	if (!err)
		err = format_write_range(f, &h->range);
	for (uint32_t i = 0; i < h->gaps_n && !err; i++)
		err = format_write_range(f, &h->gaps[i]);
	return err;
}

int format_write_end(struct backup_file *f, bool moment)
{
	struct wire_ctl_done m = { .error = moment ? 0 : EAGAIN };
	struct buf b = agent_buffer();
	int err = wire_ctl_done_encode(&m, &b) ? -EMSGSIZE : backup_put(f, buf_bytes(&b));

	return err ? err : backup_finish(f);
}

bool format_decode_range(struct bytes msg, struct backup_range *r)
{
	struct wire_ctl_key_range m;

	if (!msg.len || wire_ctl_key_range_decode(msg, &m))
		return false;
	backup_key_set(&r->from, m.from);
	backup_key_set(&r->to, m.to);
	return true;
}

static int decode_fixed(struct bytes data, struct backup_header *h)
{
	const uint8_t *fixed = data.data;
	uint32_t flags;

	h->version = be32_load(fixed + AT_VERSION);
	if (h->version > BACKUP_VERSION)
		return -EPROTONOSUPPORT;
	if (h->version < 2 || data.len < FIXED_LEN)
		return -EBADMSG;
	flags = be32_load(fixed + AT_FLAGS);
	h->system = flags & FLAG_SYSTEM;
	h->partial = flags & FLAG_PARTIAL;
	h->databases = flags & FLAG_DATABASES;
	h->outcomes = flags & FLAG_OUTCOMES;
	h->gaps_n = be32_load(fixed + AT_GAPS);
	return flags & ~FLAGS_KNOWN || h->gaps_n > BACKUP_GAPS_MAX ? -EBADMSG : 0;
}

bool format_detect(FILE *f)
{
	char start[AT_VERSION];
	bool is;

	rewind(f);
	is = fread(start, 1, sizeof(start), f) == sizeof(start) &&
	     !memcmp(start, MAGIC, sizeof(start));
	rewind(f);
	return is;
}

int format_read_header(struct backup_file *f, struct backup_header *h)
{
	uint8_t fixed[FIXED_LEN];
	size_t len = fread(fixed, 1, sizeof(fixed), f->f);
	uint16_t type;
	int err;

	if (len < AT_FLAGS || memcmp(fixed, MAGIC, AT_VERSION) != 0)
		return format1_read_header(f, h);
	err = decode_fixed(bytes_of(fixed, len), h);
	if (err)
		return err;
	f->sum = crc32c(0, fixed, sizeof(fixed));
	if (!format_decode_range(backup_next(f, &type), &h->range))
		return -EBADMSG;
	h->gaps = calloc(h->gaps_n + 1, sizeof(*h->gaps));
	if (!h->gaps)
		return -ENOMEM;
	for (uint32_t i = 0; i < h->gaps_n; i++) {
		if (!format_decode_range(backup_next(f, &type), &h->gaps[i]))
			return -EBADMSG;
	}
	return 0;
}
