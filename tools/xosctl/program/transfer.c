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
/* The primary takes over from a local replica that lags, or that needs more passes: it can slow the writes. */
#define LOCAL_POLLS	 (2 * POLLS_IN_S)
#define LOCAL_PASSES	 3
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
int transfer_upload(struct remote *r, contents_fn contents, void *from)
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
	struct damage *damage;
	unsigned long long bytes;
};

static int call(struct download *d, bool here, int polls)
{
	struct remote *r = d->remote;
	bool was_here = r->here;
	int status;

	r->here = here;
	r->tolerated = TOLERATE_ALL;
	while (!(status = remote_call(r, &wire_vol_fetch_msg, &d->request)) &&
	       r->error == EINPROGRESS && polls--)
		usleep(POLL_US);
	r->here = was_here;
	r->tolerated = 0;
	return status || r->error ? status : remote_decode(r, &wire_vol_batch_msg, &d->batch);
}

/* Sources keep no state, so the primary can continue where the local replica has failed. */
static int request_batch(struct download *d)
{
	struct wire_vol_fetch *m = &d->request;
	struct remote *r = d->remote;
	int status;

	if (m->committed && m->pass < LOCAL_PASSES) {
		status = call(d, true, LOCAL_POLLS);
		if (status != EXIT_OK || r->error == ERANGE ||
		    (!r->error && d->batch.committed && !d->batch.has_damaged))
			return status;
	}
	m->committed = false;
	r->error = 0;
	if (!r->here && !m->has_until && m->pass < LOCAL_PASSES && pipeline_fetch(r, m, &d->batch))
		return EXIT_OK;
	status = call(d, r->here, PRIMARY_POLLS);
	if (status == EXIT_OK && r->error && r->error != ERANGE)
		return fail(EXIT_REFUSED, "%.*s: %.*s", TEXT(r->name), TEXT(r->reply));
	return status;
}

static void note_damage(struct damage *damage, unsigned long long offset)
{
	size_t len = strlen(damage->blocks), space = sizeof(damage->blocks) - len;

	damage->extents++;
	if ((size_t)snprintf(damage->blocks + len, space, " %llu", offset / VOLUME_BLOCK) >= space)
		damage->blocks[len] = '\0';
}

static int fetch(struct download *d)
{
	int status = request_batch(d);
	struct wire_vol_change change;
	struct bytes rest;

	if (status != EXIT_OK || d->remote->error)
		return status;
	if (d->batch.has_damaged && d->damage && d->batch.damaged < VOLUME_ANNEX)
		note_damage(d->damage, d->batch.damaged);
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
	pipeline_reset();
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

/* A local replica saves the transfer. The result must still have all that the primary has committed. */
static int prefer_local(struct download *d)
{
	int status;

	d->request.has_until = true;
	status = request_batch(d);
	d->request.until = d->batch.newest;
	d->request.committed = remote_is_local(d->remote);
	return status;
}

static uint64_t image_id(const struct remote *r)
{
	struct wire_prog_spec spec;

	return wire_prog_spec_decode(r->status.spec, &spec) ? 0 : spec.image_place.id;
}

/* The extents, then the log since their copy began. If that is trimmed, what has changed follows. */
int transfer_download(struct remote *r, change_fn take, void *ctx, struct damage *damage)
{
	struct download d = { .remote = r, .damage = damage, .take = take, .ctx = ctx };
	int status = EXIT_OK;
	uint64_t image;

	if (!r->status.version)
		return fail(
			EXIT_REFUSED,
			"%.*s has no data yet; if its creation has failed, repeat that or delete it",
			TEXT(r->name));
	if (!r->here)
		status = remote_call(r, &wire_prog_sync_msg,
				     &(struct wire_prog_sync){ .term = r->status.term,
							       .syncs = r->status.syncs });
	image = image_id(r);
	d.request.group = r->status.group;
	d.request.salvage = damage != NULL;
	if (status == EXIT_OK && !r->here)
		status = prefer_local(&d);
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
	/* The copy might lack the image that the definition now names. */
	if (status == EXIT_OK && image != image_id(r))
		return fail(EXIT_REFUSED, "the program's image was replaced meanwhile; try again");
	if (status == EXIT_OK && r->here && !r->status.leaderless)
		return fail(EXIT_REFUSED, "a leader was elected meanwhile; try again");
	return status;
}
