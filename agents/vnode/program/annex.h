/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The primary's allocator for the annex of a volume, which holds the program's container images. */
#ifndef _XOS_VNODE_PROGRAM_ANNEX_H
#define _XOS_VNODE_PROGRAM_ANNEX_H

#include <common/wire/generated/program.h>
#include <vnode/volume/volume.h>

/* An upload that gets no data for this long is discarded. */
#define ANNEX_ABANDONED_NS (60 * ENV_SEC)

/**
 * enum annex_use - why a place must keep its contents
 * @ANNEX_CURRENT: the configuration names it
 * @ANNEX_FALLBACK: its fallback does
 * @ANNEX_UPLOAD: a command is filling it
 * @ANNEX_MOUNTED: the program runs from it
 * @ANNEX_PROPOSED: covers the places of configurations that may be in the log, not yet applied
 * @ANNEX_USES: their number
 */
enum annex_use {
	ANNEX_CURRENT,
	ANNEX_FALLBACK,
	ANNEX_UPLOAD,
	ANNEX_MOUNTED,
	ANNEX_PROPOSED,
	ANNEX_USES
};

/**
 * struct annex - zeroed at first
 * @used: by enum annex_use; of length 0 if there is none
 * @term: of the volume, when it was last seen
 * @version: of its configuration then
 * @uploaded: bytes of the upload that are in the log
 * @upload_ns: when it last made progress
 * @swept: there is no garbage before this offset
 */
struct annex {
	struct wire_prog_place used[ANNEX_USES];
	uint64_t term;
	uint64_t version;
	uint64_t uploaded;
	uint64_t upload_ns;
	uint64_t swept;
};

/* Sets the offset in @m. Return: as volume_write(), -EFBIG, or -EBUSY: a later upload has begun. */
[[nodiscard]] int annex_store(struct annex *a, struct volume *v, struct wire_prog_store *m,
			      uint64_t now);
/* Call before proposing @spec. Return: whether its images are stored; they are then kept. */
bool annex_admit(struct annex *a, struct volume *v, const struct wire_prog_spec *spec);
/* The program starts with the prog-spec @spec; without one, it has ended. */
void annex_mounted(struct annex *a, struct bytes spec);
/* Discard some unused blocks. Call periodically. */
void annex_sweep(struct annex *a, struct volume *v, uint64_t now);

#endif
