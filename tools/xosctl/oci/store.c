// SPDX-License-Identifier: GPL-2.0-or-later
/* Copies an image into the annex of the program's volume, while the program keeps serving. */
#include "oci.h"

#include <stdlib.h>
#include <unistd.h>

#include "progress.h"
#include "source.h"
#include "stream.h"

#define STORE_TRIES 10

/* The latest download, which the next program of a grid file often shares. The policy may refuse another name. */
static char packed_reference[PATH_MAX + WIRE_PROG_SPEC_IMAGE_DIGEST_LEN_MAX + 2];
static FILE *packed;

int oci_prepare(const struct definition *d)
{
	const char *reference;

	if (!d->new_image || d->new_image->submitted)
		return EXIT_OK;
	reference = scratch_printf("%s@%s", d->new_image->name, d->new_image->digest);
	if (packed && !strcmp(packed_reference, reference))
		return EXIT_OK;
	stream_close(&packed);
	snprintf(packed_reference, sizeof(packed_reference), "%s", reference);
	return image_check(NULL, d->spec.data) ?: oci_fetch(d->new_image, &packed);
}

FILE *oci_packed(const struct definition *d)
{
	return d->new_image->submitted ?: packed;
}

static int upload(struct remote *r, int fd, struct wire_prog_place *out)
{
	static uint8_t data[WIRE_PROG_PIECE_MAX];
	struct wire_prog_store m = { .place.length = (uint64_t)lseek(fd, 0, SEEK_END) };
	int status;

	arc4random_buf(&m.place.id, sizeof(m.place.id));
	do {
		ssize_t len = pread(fd, data, sizeof(data), (off_t)m.position);

		if (len < 0)
			return stream_temp_failed(errno);
		m.data = bytes_of(data, (size_t)len);
		status = remote_call(r, &wire_prog_store_msg, &m);
		if (status != EXIT_OK || r->error)
			return status;
		m.position += m.data.len;
		while (pipeline_store(r, &m, fd))
			progress_show("%llu of %llu MiB of the image stored",
				      (unsigned long long)m.position >> 20,
				      (unsigned long long)m.place.length >> 20);
	} while (m.data.len);
	status = remote_decode(r, &wire_prog_store_msg, &m);
	*out = m.place;
	return status;
}

int oci_store(struct remote *r, struct definition *d, struct wire_vol_config *config)
{
	int status = oci_prepare(d);

	if (status != EXIT_OK || !d->new_image)
		return status;
	r->tolerated = ESTALE;
	for (int try = 0; try < STORE_TRIES; try++) {
		status = upload(r, fileno(oci_packed(d)), &d->spec.image_place);
		if (status != EXIT_OK || !r->error)
			return status ?: definition_encode(d, config);
	}
	return fail(EXIT_REFUSED, "the leader keeps changing; see 'xosctl doctor'");
}
