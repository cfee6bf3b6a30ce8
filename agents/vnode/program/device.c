// SPDX-License-Identifier: GPL-2.0-or-later
/* Requests are served one at a time, from buffers that exist before the kernel needs writeback. */
#define FUSE_USE_VERSION 35
#include "device.h"

#include <fcntl.h>
#include <fuse_lowlevel.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <common/base/minmax.h>

#define REQUEST_BYTES	  (256 * 1024)
#define REQUESTS_PER_TURN 32
/* The size is fixed while the file is mounted. */
#define ATTR_SECONDS	  86400

struct device_request {
	fuse_req_t req;
	/* Replies and returns 0, or returns an error. */
	int (*run)(struct device *d, struct device_request *q);
	uint64_t offset;
	uint64_t len;
	uint64_t done;
	/* In the receive buffer; NULL to discard. */
	const char *data;
};

struct device {
	struct volume *volume;
	uint64_t term;
	uint64_t size;
	/* Where the file begins in the annex, or 0. */
	uint64_t annex;
	struct fuse_session *session;
	struct fuse_buf received;
	struct env_uv_poll *poll;
	bool paused;
	uint64_t transferred;
	struct device_request current;
	uint8_t blocks[REQUEST_BYTES + 2 * VOLUME_BLOCK];
};

static int run_read(struct device *d, struct device_request *q)
{
	size_t skip = q->offset % VOLUME_BLOCK;
	size_t len = (skip + q->len + VOLUME_BLOCK - 1) / VOLUME_BLOCK * VOLUME_BLOCK;
	int err = -EINVAL;

	if (len <= sizeof(d->blocks) && d->annex)
		err = volume_annex_read(d->volume, d->annex + q->offset - skip, d->blocks, len);
	else if (len <= sizeof(d->blocks))
		err = volume_read(d->volume, d->term, q->offset - skip, d->blocks, len);
	if (!err)
		fuse_reply_buf(q->req, (const char *)d->blocks + skip, q->len);
	return err;
}

/* FUSE splits direct I/O at page boundaries of the program's buffer, which may be inside a block. */
static int write_partial(struct device *d, uint64_t offset, const char *data, size_t len)
{
	struct wire_vol_change c = { .offset = offset - offset % VOLUME_BLOCK,
				     .length = VOLUME_BLOCK,
				     .data = bytes_of(d->blocks, VOLUME_BLOCK) };
	int err = volume_read(d->volume, d->term, c.offset, d->blocks, VOLUME_BLOCK);

	memcpy(d->blocks + offset % VOLUME_BLOCK, data, len);
	return err ?: volume_write(d->volume, d->term, &c);
}

static int run_write(struct device *d, struct device_request *q)
{
	if (d->annex)
		return -EROFS;
	while (q->done < q->len) {
		uint64_t at = q->offset + q->done, left = q->len - q->done;
		struct wire_vol_change c = { .offset = at };
		int err;

		if (!q->data) {
			c.length = (uint32_t)min_u64(left, VOLUME_DISCARD_MAX);
			err = volume_write(d->volume, d->term, &c);
		} else if (at % VOLUME_BLOCK || left < VOLUME_BLOCK) {
			c.length = (uint32_t)min_u64(left, VOLUME_BLOCK - at % VOLUME_BLOCK);
			err = write_partial(d, at, q->data + q->done, c.length);
		} else {
			c.length = (uint32_t)min_u64(left - left % VOLUME_BLOCK,
						     VOLUME_EXTENT - at % VOLUME_EXTENT);
			c.data = bytes_of(q->data + q->done, c.length);
			err = volume_write(d->volume, d->term, &c);
		}
		if (err)
			return err;
		q->done += c.length;
	}
	if (q->data)
		fuse_reply_write(q->req, q->len);
	else
		fuse_reply_err(q->req, 0);
	return 0;
}

static int run_flush(struct device *d, struct device_request *q)
{
	int err = volume_flush(d->volume, d->term);

	if (!err)
		fuse_reply_err(q->req, 0);
	return err;
}

void device_resume(struct device *d)
{
	int err = d && d->current.req ? d->current.run(d, &d->current) : -EAGAIN;

	if (err == -EAGAIN)
		return;
	if (err)
		fuse_reply_err(d->current.req, EIO);
	d->current.req = NULL;
	if (d->paused)
		env_uv_poll_events(d->poll, ENV_UV_READ);
	d->paused = false;
}

uint64_t device_transferred(const struct device *d)
{
	return d ? d->transferred : 0;
}

static void begin(struct device_request q)
{
	struct device *d = fuse_req_userdata(q.req);

	d->transferred += q.len;
	d->current = q;
	device_resume(d);
}

static void on_read(fuse_req_t req, fuse_ino_t ino, size_t len, off_t at, struct fuse_file_info *fi)
{
	begin((struct device_request){ req, run_read, .offset = (uint64_t)at, .len = len });
}

static void on_write(fuse_req_t req, fuse_ino_t ino, const char *data, size_t len, off_t at,
		     struct fuse_file_info *fi)
{
	begin((struct device_request){ req, run_write, (uint64_t)at, len, .data = data });
}

static void on_fallocate(fuse_req_t req, fuse_ino_t ino, int mode, off_t at, off_t len,
			 struct fuse_file_info *fi)
{
	if (mode & (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE))
		begin((struct device_request){ req, run_write, (uint64_t)at,
					       .len = (uint64_t)len });
	else
		fuse_reply_err(req, 0);
}

static void on_fsync(fuse_req_t req, fuse_ino_t ino, int datasync, struct fuse_file_info *fi)
{
	begin((struct device_request){ .req = req, .run = run_flush });
}

static void on_getattr(fuse_req_t req, fuse_ino_t ino, struct fuse_file_info *fi)
{
	const struct device *d = fuse_req_userdata(req);
	struct stat st = { .st_ino = ino, .st_mode = S_IFREG | 0600, .st_nlink = 1 };

	st.st_size = (off_t)d->size;
	fuse_reply_attr(req, &st, ATTR_SECONDS);
}

static void on_open(fuse_req_t req, fuse_ino_t ino, struct fuse_file_info *fi)
{
	fi->direct_io = 1;
	fuse_reply_open(req, fi);
}

/* The loop driver takes its discard granularity from this. */
static void on_statfs(fuse_req_t req, fuse_ino_t ino)
{
	fuse_reply_statfs(req, &(struct statvfs){ .f_bsize = VOLUME_BLOCK });
}

static void on_init(void *ctx, struct fuse_conn_info *conn)
{
	conn->max_write = REQUEST_BYTES;
	conn->want = conn->capable & FUSE_CAP_ASYNC_DIO;
}

static const struct fuse_lowlevel_ops operations = {
	.init = on_init,
	.getattr = on_getattr,
	.open = on_open,
	.statfs = on_statfs,
	.read = on_read,
	.write = on_write,
	.fallocate = on_fallocate,
	.fsync = on_fsync,
};

static void readable(void *ctx, int events)
{
	struct device *d = ctx;

	if (d->current.req) {
		d->paused = true;
		env_uv_poll_events(d->poll, 0);
	}
	for (int i = 0; i < REQUESTS_PER_TURN && !d->current.req; i++) {
		int len = fuse_session_receive_buf(d->session, &d->received);

		if (len == -EAGAIN || len == -EINTR)
			return;
		if (len <= 0) {
			env_uv_poll_del(d->poll);
			d->poll = NULL;
			return;
		}
		fuse_session_process_buf(d->session, &d->received);
	}
}

struct device *device_open(struct env_uv *env, int fd, struct volume *volume, uint64_t term)
{
	char *argv[] = { "vnoded", NULL }, mounted[32];
	struct fuse_args args = FUSE_ARGS_INIT(1, argv);
	struct device *d = calloc(1, sizeof(*d));

	if (d)
		d->session = fuse_session_new(&args, &operations, sizeof(operations), d);
	fuse_opt_free_args(&args);
	snprintf(mounted, sizeof(mounted), "/dev/fd/%d", fd);
	if (!d || !d->session || fuse_session_mount(d->session, mounted)) {
		close(fd);
		device_close(d);
		return NULL;
	}
	d->volume = volume;
	d->term = term;
	d->size = volume_state(volume)->config.size;
	if (!env_uv_poll_add(env, fd, ENV_UV_READ, readable, d, &d->poll))
		return d;
	device_close(d);
	return NULL;
}

void device_use_annex(struct device *d, uint64_t offset, uint64_t size)
{
	d->annex = offset;
	d->size = size;
}

void device_close(struct device *d)
{
	if (!d)
		return;
	if (d->current.req)
		fuse_reply_err(d->current.req, EIO);
	env_uv_poll_del(d->poll);
	if (d->session)
		fuse_session_destroy(d->session);
	free(d->received.mem);
	free(d);
}
