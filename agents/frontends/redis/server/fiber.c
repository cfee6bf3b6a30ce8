// SPDX-License-Identifier: GPL-2.0-or-later
#include <frontends/redis/fiber.h>

#include <stdlib.h>
#include <sys/mman.h>
#include <ucontext.h>

#include <common/base/assert.h>
#include <common/base/poison.h>

/* As large as the main thread's. Only the pages in use take memory. */
#define STACK_BYTES ((size_t)8 << 20)
#define GUARD_BYTES ((size_t)64 << 10)

struct context {
	ucontext_t saved;
	const void *stack;
	size_t size;
};

struct fiber {
	void (*fn)(void *ctx);
	void *ctx;
	bool returned;
	char *mem;
	struct context own;
	struct context caller;
};

/* makecontext() can pass no pointer. */
static _Thread_local struct fiber *current;

/* AddressSanitizer must know which stack is in use. It reports the bounds of the previous one. */
static void switch_begin(void **fake_stack, const struct context *to)
{
#ifdef __SANITIZE_ADDRESS__
	__sanitizer_start_switch_fiber(fake_stack, to->stack, to->size);
#endif
}

static void switch_end(void *fake_stack, struct context *previous)
{
#ifdef __SANITIZE_ADDRESS__
	__sanitizer_finish_switch_fiber(fake_stack, &previous->stack, &previous->size);
#endif
}

static void context_switch(struct context *from, struct context *to)
{
	void *fake_stack = NULL;

	switch_begin(&fake_stack, to);
	xassert(!swapcontext(&from->saved, &to->saved));
	switch_end(fake_stack, to);
}

static void fiber_pause(struct fiber *f)
{
	context_switch(&f->own, &f->caller);
}

static _Noreturn void fiber_main(void)
{
	struct fiber *f = current;

	switch_end(NULL, &f->caller);
	for (;;) {
		f->fn(f->ctx);
		f->returned = true;
		fiber_pause(f);
	}
}

static bool context_make(struct fiber *f)
{
	if (mprotect(f->mem, GUARD_BYTES, PROT_NONE) || getcontext(&f->own.saved))
		return false;
	f->own.stack = f->own.saved.uc_stack.ss_sp = f->mem + GUARD_BYTES;
	f->own.size = f->own.saved.uc_stack.ss_size = STACK_BYTES;
	makecontext(&f->own.saved, fiber_main, 0);
	/* AddressSanitizer would forget the frames on a context's stack at each switch to it. */
	f->own.saved.uc_stack = (stack_t){ 0 };
	return true;
}

static void fiber_free(struct fiber *f)
{
	if (f && f->mem != MAP_FAILED) {
		ASAN_UNPOISON_MEMORY_REGION(f->mem + GUARD_BYTES, STACK_BYTES);
		munmap(f->mem, GUARD_BYTES + STACK_BYTES);
	}
	free(f);
}

static struct fiber *fiber_new(void (*fn)(void *ctx), void *ctx)
{
	struct fiber *f = calloc(1, sizeof(*f));

	if (!f)
		return NULL;
	f->fn = fn;
	f->ctx = ctx;
	f->mem = mmap(NULL, GUARD_BYTES + STACK_BYTES, PROT_READ | PROT_WRITE,
		      MAP_PRIVATE | MAP_ANONYMOUS | MAP_STACK, -1, 0);
	if (f->mem != MAP_FAILED && context_make(f))
		return f;
	fiber_free(f);
	return NULL;
}

static bool fiber_run(struct fiber *f)
{
	current = f;
	f->returned = false;
	context_switch(&f->caller, &f->own);
	return f->returned;
}

const struct fiber_ops ucontext_fibers = {
	.create = fiber_new,
	.destroy = fiber_free,
	.run = fiber_run,
	.pause = fiber_pause,
};
