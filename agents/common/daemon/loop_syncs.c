// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Reports an agent that waits for a disk on its event loop, which fails any test that causes it. The
 * agents are linked with --wrap for these functions. Use common/env/file_work.h instead.
 */
#include <common/daemon/fatal.h>
#include <common/env/file_work.h>

#define WRAP(name)                                                      \
	int real_##name(int fd) __asm__("__real_" #name);               \
	int checked_##name(int fd) __asm__("__wrap_" #name);            \
	int checked_##name(int fd)                                      \
	{                                                               \
		if (file_work_must_not_block())                         \
			fatal_report_bug(#name "() on the event loop"); \
		return real_##name(fd);                                 \
	}

WRAP(fsync)
WRAP(fdatasync)
WRAP(syncfs)
