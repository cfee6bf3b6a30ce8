/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The I/O threads of an event loop. link.h gives them connections. */
#ifndef _XOS_ENV_IO_THREADS_H
#define _XOS_ENV_IO_THREADS_H

#include <stdbool.h>
#include <stdint.h>

/* Largest value of limits.io-threads. */
#define IO_THREADS_MAX 16

struct env_uv;

/*
 * Start @n threads, or none. They inherit the caller's capabilities, and end in env_uv_destroy().
 * Return: 0 or a negative errno.
 */
int io_threads_start(struct env_uv *e, uint32_t n);

bool io_threads_running(const struct env_uv *e);

/* Pass on the output of all links. The event loop calls this before it waits. */
void io_threads_flush(struct env_uv *e);

/* Join the threads and release the links, all of which must be closed. */
void io_threads_stop(struct env_uv *e);

/* The number of threads for "auto" or a decimal number. Return: -EINVAL for other text. */
int io_threads_parse(const char *setting);

/* What "auto" means with this many CPUs. */
uint32_t io_threads_for(uint32_t cpus);

#endif
