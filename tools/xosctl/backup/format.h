/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The file format of a key backup. Numbers are big-endian.
 *
 *	"XOSKEYS\n", version (4), flags (4), number of gaps (4)
 *	ctl-key-range			the range that the backup is of
 *	ctl-key-range ...		the gaps: ranges for which salvage had no data
 *	ctl-key-range, ctl-key-item ...	a part, repeated; it replaces earlier items in its range
 *	ctl-done			error 0 if all items are from one moment
 *	CRC-32C of the above (4)
 *
 * Version 5 has added the items of secrets.h and vnodes.h, which an earlier release would skip without
 * notice. A file of version 4 needs no conversion. The readers of earlier versions are in migrate/.
 */
#ifndef _XOS_XOSCTL_BACKUP_FORMAT_H
#define _XOS_XOSCTL_BACKUP_FORMAT_H

#include <kv/api/dht.h>

#include "backup/backup.h"

#define BACKUP_VERSION	5
#define BACKUP_GAPS_MAX 65536

/*
 * Optional items for "init from": the replica count as one digit and, in an encrypted backup, the
 * archive of authority.h. Their keys are reserved, so the restore of every release skips them.
 */
#define BACKUP_KEY(name)    bytes_of(DHT_RESERVED name, DHT_RESERVED_LEN + sizeof(name) - 1)
#define BACKUP_KEY_REPLICAS BACKUP_KEY("backup/replicas")
#define BACKUP_KEY_ARCHIVE  BACKUP_KEY("backup/archive")
/* See secrets.h. */
#define BACKUP_KEY_SECRETS  BACKUP_KEY("backup/secrets")
#define BACKUP_KEY_WITHHELD BACKUP_KEY("backup/withheld")

/**
 * struct backup_header - the beginning of a file
 * @version: of the format; set by format_read_header()
 * @system: the file contains permissions, namespaces and topics (system_keys.h)
 * @partial: the administrator accepted that it lacks data
 * @databases: @range is a prefix, and the file has its keys in every Redis database
 * @outcomes: the file has the outcomes of all idempotency IDs
 * @omits: why objects in a file of an earlier format are incomplete, or NULL
 * @range: the keys that it is of
 * @gaps_n: number of @gaps
 * @gaps: in key order, on the heap
 */
struct backup_header {
	uint32_t version;
	bool system;
	bool partial;
	bool databases;
	bool outcomes;
	const char *omits;
	struct backup_range range;
	uint32_t gaps_n;
	struct backup_range *gaps;
};

/* These return 0 or a negative errno. format_write_end() also syncs the file. */
[[nodiscard]] int format_write_header(struct backup_file *f, const struct backup_header *h);
[[nodiscard]] int format_write_range(struct backup_file *f, const struct backup_range *r);
[[nodiscard]] int format_write_item(struct backup_file *f, struct bytes key, struct bytes value);
[[nodiscard]] int format_write_end(struct backup_file *f, bool moment);

/* Does @f begin as a file of version 2 or later? It is rewound. */
bool format_detect(FILE *f);

/* Return: 0; -EPROTONOSUPPORT for a later @h->version; -EBADMSG; -ENOMEM. */
int format_read_header(struct backup_file *f, struct backup_header *h);
[[nodiscard]] bool format_decode_range(struct bytes msg, struct backup_range *r);

#endif
