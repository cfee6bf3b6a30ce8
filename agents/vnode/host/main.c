// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * xos-vnhost: the process that a service of a virtual node lives in. vnoded
 * starts it with a socket as descriptor 3 and shared memory as descriptor 4;
 * nobody else does.
 */
#include "runtime.h"

#include <malloc.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#define LINK_FD	    3
#define PROGRESS_FD 4
/* Greatest block that is not mapped for itself: the most that the C library comes to by and by. */
#define BLOCK_MAX   (32 * 1024 * 1024)

#ifdef __SANITIZE_THREAD__
/* A race ends the process, and so the test that runs it. */
const char *__tsan_default_options(void);
const char *__tsan_default_options(void)
{
	return "halt_on_error=1";
}
#endif

/* What one request frees the next one allocates: the kernel is not to take it in between. */
static void keep_memory(void)
{
	mallopt(M_MMAP_THRESHOLD, BLOCK_MAX);
	mallopt(M_TRIM_THRESHOLD, 2 * BLOCK_MAX);
}

int main(int argc, char **argv)
{
	struct stat st;
	void *mem;

	if (argc != 1 || fstat(LINK_FD, &st) || !S_ISSOCK(st.st_mode)) {
		fputs("xos-vnhost is started by vnoded\n", stderr);
		return 2;
	}
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	keep_memory();
	mem = mmap(NULL, sizeof(struct progress), PROT_READ | PROT_WRITE, MAP_SHARED, PROGRESS_FD,
		   0);
	if (mem != MAP_FAILED)
		runtime.progress = mem;
	close(PROGRESS_FD);
	signal(SIGPIPE, SIG_IGN);
	output_filter();
	crash_catch();
	return link_run(LINK_FD);
}
