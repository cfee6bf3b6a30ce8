// SPDX-License-Identifier: GPL-2.0-or-later
/* The contents of a volume on their way to and from its replicas. */
#include "program_impl.h"

#include <unistd.h>

#include <common/base/minmax.h>

#include "progress.h"

/* The primary must be able to accept all changes of a request at once. */
#define LOAD_CHANGES_MAX (VOLUME_PENDING_MAX / 8)
#define UPLOAD_TRIES	 10
#define PRIMARY_POLLS	 (30 * POLLS_IN_S)
#define PASSES_MAX	 100

struct upload {
	struct remote *remote;
	struct buf batch;
	uint32_t changes;
	unsigned long long bytes;
};

static int send_batch(struct upload *u)
{
	struct wire_prog_load m = { .term = u->remote->status.term,
				    .changes = buf_bytes(&u->batch) };

	u->bytes += u->batch.len;
	u->batch.len = u->changes = 0;
	progress_show("%llu MiB written", u->bytes >> 20);
	return remote_call(u->remote, &wire_prog_load_msg, &m) ?:
		       u->remote->error			       ? EXIT_REFUSED :
								 EXIT_OK;
}

static int upload_change(void *ctx, struct bytes change)
{
	struct upload *u = ctx;
	int status = EXIT_OK;

	if (u->changes == LOAD_CHANGES_MAX || change.len > u->batch.cap - u->batch.len)
		status = send_batch(u);
	u->changes++;
	if (buf_append(&u->batch, change.data, change.len))
		return fail(EXIT_REFUSED, "a record of the backup is too long");
	return status;
}

/* A new leader may lack the last writes of its predecessor, so the upload starts again. */
int transfer_upload(struct remote *r, contents_fn contents, FILE *from)
{
	static uint8_t memory[WIRE_PROG_PIECE_MAX];

	r->tolerated = ESTALE;
	for (int try = 0; try < UPLOAD_TRIES; try++) {
		struct upload u = { .remote = r, .batch = buf_of(memory, sizeof(memory)) };
		int status = remote_status(r);

		for (int i = 0; status == EXIT_OK && !r->status.term && i < PRIMARY_POLLS; i++) {
			usleep(POLL_US);
			status = remote_status(r);
		}
		status = status ?: contents(from, upload_change, &u) ?: send_batch(&u);
		/* An empty request waits for the commit. */
		status = status ?: send_batch(&u);
		if (r->error != ESTALE)
			return status;
	}
	return fail(EXIT_REFUSED, "the leader keeps changing; see 'xosctl doctor'");
}

/* What was received has all changes up to @request.since, and none after @request.until. */
struct download {
	struct remote *remote;
	struct wire_vol_fetch request;
	struct wire_vol_batch batch;
	change_fn take;
	void *ctx;
	unsigned long long bytes;
};

static int fetch(struct download *d)
{
	int status = remote_call(d->remote, &wire_vol_fetch_msg, &d->request);
	struct wire_vol_change change;
	struct bytes rest;

	if (status != EXIT_OK || d->remote->error)
		return status;
	status = remote_decode(d->remote, &wire_vol_batch_msg, &d->batch);
	d->bytes += d->batch.changes.len;
	progress_show("%llu MiB read", d->bytes >> 20);
	for (rest = d->batch.changes; status == EXIT_OK && rest.len;) {
		struct bytes first = rest;

		if (!volume_change_next(&rest, &change))
			return fail(EXIT_REFUSED, "the agent sent an invalid block range");
		status = d->take(d->ctx, bytes_of(first.data, first.len - rest.len));
	}
	return status;
}

static int copy_extents(struct download *d)
{
	uint64_t index = UINT64_MAX;
	int status;

	d->request.has_until = false;
	do {
		status = fetch(d);
		index = min_u64(index, d->batch.index);
		if (d->batch.newest > d->request.until)
			d->request.until = d->batch.newest;
		d->request.position = d->batch.next;
	} while (status == EXIT_OK && d->request.position);
	d->request.since = index;
	return status;
}

static int copy_log(struct download *d)
{
	d->request.has_until = true;
	while (d->request.since < d->request.until) {
		int status = fetch(d);

		if (status != EXIT_OK || d->remote->error)
			return status;
		d->request.since = d->batch.index;
	}
	return EXIT_OK;
}

/* The extents, then the log since their copy began. If that is trimmed, what has changed follows. */
int transfer_download(struct remote *r, change_fn take, void *ctx)
{
	struct download d = { .remote = r, .take = take, .ctx = ctx };
	int status = remote_status_anyway(r);

	if (status != EXIT_OK)
		return status;
	if (!r->status.version)
		return fail(EXIT_REFUSED, "%.*s has no data yet", TEXT(r->name));
	if (r->here)
		fputs("xosctl: no replica leads: the most recently acknowledged writes may be missing\n",
		      stderr);
	else
		status = remote_call(r, &wire_prog_sync_msg,
				     &(struct wire_prog_sync){ .term = r->status.term,
							       .syncs = r->status.syncs });
	r->tolerated = ERANGE;
	d.request.group = r->status.group;
	do {
		status = status ?: copy_extents(&d) ?: copy_log(&d);
	} while (status == EXIT_OK && r->error && !r->here && ++d.request.pass < PASSES_MAX);
	progress_clear();
	if (status == EXIT_OK && r->error)
		return fail(
			EXIT_REFUSED,
			r->here ?
				"this replica was catching up and is incomplete; use another one" :
				"the volume changes faster than it is read; try again");
	status = status ?: remote_status(r);
	if (status == EXIT_OK && r->here && !r->status.leaderless)
		return fail(EXIT_REFUSED, "a leader was elected meanwhile; try again");
	return status;
}
