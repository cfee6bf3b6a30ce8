// SPDX-License-Identifier: GPL-2.0-or-later
#include "large.h"

#include <stdlib.h>
#include <sys/mman.h>

#include "xosctl.h"

void *large_map(void **mem, size_t len)
{
	if (!*mem)
		*mem = mmap(NULL, len, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	if (*mem == MAP_FAILED)
		exit(fail(EXIT_REFUSED, "out of memory"));
	return *mem;
}
