/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A volume as a single FUSE file, served on the event loop. */
#ifndef _XOS_VNODE_PROGRAM_DEVICE_H
#define _XOS_VNODE_PROGRAM_DEVICE_H

#include <common/env/env_uv.h>
#include <vnode/volume/volume.h>

struct device;

/* Serve the mounted FUSE connection @fd in @term. Takes @fd, also when it returns NULL. */
struct device *device_open(struct env_uv *env, int fd, struct volume *volume, uint64_t term);

/* Serve this range of the annex instead, read-only and in any term. Call before the first request. */
void device_use_annex(struct device *d, uint64_t offset, uint64_t size);

/* All I/O on the file fails from now on. NULL is ignored. */
void device_close(struct device *d);

/* Bytes read and written so far; 0 for NULL. */
uint64_t device_transferred(const struct device *d);

/* Continue the request that waits for the volume. NULL is ignored. */
void device_resume(struct device *d);

#endif
