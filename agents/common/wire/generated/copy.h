/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/copy.yaml
 * by scripts/gen.
 *
 * Streamed copies. These sets travel in the attribute "stream" of ring-pull, ring-fetch
 * and their responses, whose query-id identifies the stream.
 */
#ifndef _XOS_COMMON_WIRE_GENERATED_COPY_H
#define _XOS_COMMON_WIRE_GENERATED_COPY_H

#include <common/wire/wire.h>
#include <common/wire/generated/common.h>

/* Bytes of the packed items of a page. */
#define WIRE_COPY_ITEMS_LEN 204800

/* Bytes of the packed ranges of a request. */
#define WIRE_COPY_RANGES_LEN 16384

/**
 * enum wire_copy_kind - What is requested, or what a page contains
 * @WIRE_COPY_KIND_RECORDS: The next records.
 * @WIRE_COPY_KIND_DIGESTS: The next runs of records, each as its first key, digest (8
 *   bytes), size (4) and count (2).
 * @WIRE_COPY_KIND_RANGES: The records of ranges whose digests differed.
 * @WIRE_COPY_KIND_PROBE: Nothing; all responses with a lower sequence number were sent
 *   before.
 * @WIRE_COPY_KIND_CHANGES: Records that have changed since they were sent, in any order.
 *   An empty one removes its key.
 * @WIRE_COPY_KIND_EMPTY: The source has nothing to send now.
 * @WIRE_COPY_KIND_HELD: Only the last page is left, and the request had the flag hold.
 * @WIRE_COPY_KIND_BROKEN: The source does not know the stream, or has missed a request.
 */
enum wire_copy_kind {
	WIRE_COPY_KIND_RECORDS = 0,
	WIRE_COPY_KIND_DIGESTS = 1,
	WIRE_COPY_KIND_RANGES = 2,
	WIRE_COPY_KIND_PROBE = 3,
	WIRE_COPY_KIND_CHANGES = 4,
	WIRE_COPY_KIND_EMPTY = 5,
	WIRE_COPY_KIND_HELD = 6,
	WIRE_COPY_KIND_BROKEN = 7,
};

/**
 * wire_copy_kind_name() - name of a value
 * @value: value
 *
 * Return: the name, NULL when it has none.
 */
const char *wire_copy_kind_name(uint64_t value);

#define WIRE_COPY_REQUEST_RANGES_LEN_MAX 16384

/**
 * struct wire_copy_request - Requests one page
 * @sequence: 0 starts at the position in the enclosing message; others continue
 * @kind: What is requested (enum wire_copy_kind)
 * @size: Bytes that the page should have
 * @credit: Send an empty page if the stream has already had this many bytes
 * @patience: Milliseconds that the source should add to its timeout
 * @run: With digests - bytes of records for each digest
 * @salt: With digests - their key
 * @ranges: With ranges - packed pairs of start and end; an empty end is no bound (at most
 *   16384 bytes)
 * @hold: Do not freeze the range yet
 * @has_run: is @run there?
 * @has_salt: is @salt there?
 * @has_ranges: is @ranges there?
 */
struct wire_copy_request {
	uint32_t sequence;
	uint8_t kind;
	uint32_t size;
	uint64_t credit;
	uint32_t patience;
	uint32_t run;
	uint64_t salt;
	struct bytes ranges;
	bool hold;
	bool has_run;
	bool has_salt;
	bool has_ranges;
};

extern const struct wire_set wire_copy_request_set;

#define WIRE_COPY_PAGE_FROM_LEN_MAX  1024
#define WIRE_COPY_PAGE_NEXT_LEN_MAX  1024
#define WIRE_COPY_PAGE_ITEMS_LEN_MAX 204800

/**
 * struct wire_copy_page - The response to one copy-request
 * @sequence: From the request
 * @kind: What it contains (enum wire_copy_kind)
 * @from: First key covered (at most 1024 bytes)
 * @next: First key not covered; empty at the end of the range (at most 1024 bytes)
 * @changes_from: Position in the source's log of changed keys before this page
 * @changes: The position after it
 * @service: Microseconds that the source has spent on it
 * @items: Packed items; see agents/overlay/ring/stream/pack.h (at most 204800 bytes)
 * @last: The source has no later keys. With ranges - it has sent all of them
 * @busy: Clients are using the source
 * @full: The size of the page has ended it, not the range
 */
struct wire_copy_page {
	uint32_t sequence;
	uint8_t kind;
	struct bytes from;
	struct bytes next;
	uint64_t changes_from;
	uint64_t changes;
	uint32_t service;
	struct bytes items;
	bool last;
	bool busy;
	bool full;
};

extern const struct wire_set wire_copy_page_set;

#endif
