// SPDX-License-Identifier: GPL-2.0-or-later
/* A library for vn-lazy.c that seeds itself on first use and makes its own system calls. */
#include "lazy-library.h"

#include <stdlib.h>
#include <sys/random.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

void lazy_use(void)
{
	static uint64_t seed;

	if (seed)
		return;
	if (getrandom(&seed, sizeof(seed), 0) < 0)
		abort();
	srandom((unsigned int)seed);
	seed ^= (uint64_t)random() + arc4random() + (uint64_t)clock();
}

long lazy_futex(uint32_t *word, long op, long value)
{
#ifdef __x86_64__
	register long timeout __asm__("r10") = 0;
	long result;

	__asm__ volatile("syscall"
			 : "=a"(result)
			 : "0"(SYS_futex), "D"(word), "S"(op), "d"(value), "r"(timeout)
			 : "rcx", "r11", "memory");
	return result;
#else
	return syscall(SYS_futex, word, op, value, NULL);
#endif
}
