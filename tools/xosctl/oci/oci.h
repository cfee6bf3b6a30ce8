/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The container image of a program. The functions return an exit status, and accept programs without one. */
#ifndef _XOS_XOSCTL_OCI_OCI_H
#define _XOS_XOSCTL_OCI_OCI_H

#include "program/program_impl.h"

/* pin.c */
extern const struct word_type image_type, entrypoint_type;
/*
 * Give @d the digest and the defaults of its reference. @old is NULL for a new program. @file_dir is
 * the directory of the grid file, whose tags keep their digests; NULL for a command line.
 * The command records the result as its @input, and the worker takes it only from there.
 */
int oci_pin(struct definition *d, const struct wire_prog_spec *old, const char *file_dir,
	    const char *input);
/* Is the stored reference @name an archive or a tag, and not just a repository? */
bool oci_can_change(const char *name);

/* store.c. Download the image, unless the program has it. */
int oci_prepare(const struct definition *d);
/* After that, if @d has a new image: its file, until the next download. */
FILE *oci_packed(const struct definition *d);
/* Also copy it into the volume, and encode @d again. */
int oci_store(struct remote *r, struct definition *d, struct wire_vol_config *config);

#endif
