/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Container images in registries and archives. Functions that return int return an exit status. */
#ifndef _XOS_XOSCTL_OCI_SOURCE_H
#define _XOS_XOSCTL_OCI_SOURCE_H

#include <stdio.h>

#include <common/wire/generated/program.h>

/**
 * struct oci_source - a reference
 * @name: with an absolute path and without a digest; it lacks a tag only if a digest was given
 * @transport: skopeo's prefix; NULL until the format of an archive is known
 * @location: repository or path
 * @tag: with its colon, or ""
 * @digest: of the manifest; NULL until it is known
 * @config_digest: of the configuration that oci_inspect() has read
 * @by_tag: @digest was not given, but looked up
 * @local: @location is a path
 * @submitted: in the worker, the packed image
 */
struct oci_source {
	const char *name;
	const char *transport;
	const char *location;
	const char *tag;
	const char *digest;
	const char *config_digest;
	bool by_tag;
	bool local;
	FILE *submitted;
};

/* reference.c. Relative paths begin at @base. */
int oci_parse(const char *text, const char *base, struct oci_source *out);

/* fetch.c. Find the digest, or verify it if it is known. */
int oci_resolve(struct oci_source *s);
int oci_inspect(struct oci_source *s, struct wire_prog_image *out);
/* Download and unpack the inspected image, if the signature policy admits it. @out is a SquashFS in a temporary file. */
int oci_fetch(struct oci_source *s, FILE **out);

/* config.c */
int oci_config_read(const char *name, FILE *json, struct wire_prog_image *out);

#endif
