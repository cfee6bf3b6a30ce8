// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A service that does what real libraries do. All operations but "get" and "say" store a number.
 *
 *   get        answers the stored numbers; read-only
 *   machine    addresses, IDs, and clocks and random numbers by raw system calls
 *   openssl    RAND_bytes() and a random BIGNUM
 *   local      a thread-local generator that is seeded once, like the hash keys of Rust
 *   static     passes a guarded initialiser that sleeps
 *   nap        sleeps as libstdc++ does, and stores whether the time has passed
 *   futex      waits on a futex for a child thread, then until a timeout
 *   hidden     a counter that the snapshot omits
 *   pid        the real process ID
 *   churn      allocates and frees 64 MiB in small blocks
 *   say TEXT   prints TEXT in two ways
 *   poll, crash
 */
#include <errno.h>
#include <linux/futex.h>
#include <openssl/bn.h>
#include <openssl/rand.h>
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <xos_vnode.h>

int guard_acquire(uint64_t *guard) __asm__("__cxa_guard_acquire");
void guard_release(uint64_t *guard) __asm__("__cxa_guard_release");

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct {
	uint64_t hash, last;
} stored;
static uint64_t addresses;

static int start(void **state, const char *config)
{
	*state = malloc(1);
	addresses = (uintptr_t)&config + (uintptr_t)*state + (uintptr_t)&addresses;
	if (!strcmp(config, "abort"))
		abort();
	return *config ? -ENOKEY : 0;
}

static long raw_getpid(void)
{
	long result = SYS_getpid;

#ifdef __x86_64__
	__asm__ volatile("syscall" : "+a"(result) : : "rcx", "r11", "memory");
#endif
	return result;
}

static uint64_t machine(void)
{
	struct timespec now;
	uint64_t drawn = 0;

	syscall(SYS_getrandom, &drawn, sizeof(drawn), 0);
	syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &now);
	return addresses + drawn + now.tv_nsec + syscall(SYS_getpid) + raw_getpid() + gettid();
}

static uint64_t openssl(void)
{
	BIGNUM *number = BN_new();
	uint64_t drawn = 0;

	if (RAND_bytes((unsigned char *)&drawn, sizeof(drawn)) != 1 || !BN_rand(number, 32, 0, 0))
		abort();
	drawn += BN_get_word(number);
	BN_free(number);
	return drawn;
}

static uint64_t local(void)
{
	static __thread uint64_t key;

	if (!key && getrandom(&key, sizeof(key), 0) < 0)
		abort();
	return key++;
}

static uint64_t guarded(void)
{
	static uint64_t guard, value;

	if (!*(volatile char *)&guard && guard_acquire(&guard)) {
		usleep(300000);
		value++;
		guard_release(&guard);
	}
	return value;
}

static uint64_t nap(void)
{
	struct timespec t = { .tv_nsec = 100000000 }, from, to;

	clock_gettime(CLOCK_MONOTONIC, &from);
	nanosleep(&t, &t);
	clock_gettime(CLOCK_MONOTONIC, &to);
	return (to.tv_sec - from.tv_sec) * 1000000000 + to.tv_nsec - from.tv_nsec >= 100000000;
}

static void *wake(void *word)
{
	__atomic_store_n((uint32_t *)word, 7, __ATOMIC_RELEASE);
	syscall(SYS_futex, word, FUTEX_WAKE_PRIVATE, 1);
	return NULL;
}

static uint64_t futex(void)
{
	uint32_t word = 0;
	pthread_t child;

	/* Under every scheduler, at least one wait blocks. */
	syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 0, &(struct timespec){ .tv_nsec = 1000000 });
	if (errno != ETIMEDOUT)
		return 0;
	pthread_create(&child, NULL, wake, &word);
	while (!__atomic_load_n(&word, __ATOMIC_ACQUIRE))
		syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 0, NULL);
	pthread_join(child, NULL);
	return word;
}

static uint64_t hidden(void)
{
	static uint64_t count;

	return ++count;
}

static uint64_t real_pid(void)
{
	char text[32] = "";

	return readlink("/proc/self", text, sizeof(text) - 1) > 0 ? strtoull(text, NULL, 10) : 0;
}

static uint64_t churn(void)
{
	for (int i = 0; i < 1024; i++) {
		void *volatile block = malloc(65536);

		free(block);
	}
	return 0;
}

static uint64_t blocks(void)
{
	return (uint64_t)poll(NULL, 0, -1);
}

uint64_t native_crash(void);
uint64_t native_crash(void)
{
	/* NOLINTNEXTLINE(clang-analyzer-core.FixedAddressDereference): it is to crash */
	return *(volatile uint64_t *)8;
}

static int say(const struct xos_vnode_request *r)
{
	printf("printf %.*s\n", (int)r->len, (const char *)r->args);
	return write(STDERR_FILENO, "written\n", 8) == 8 ? 0 : EIO;
}

static int invoke(void *state, const struct xos_vnode_request *r)
{
	static const struct {
		const char *name;
		uint64_t (*number)(void);
	} table[] = { { "machine", machine },	 { "openssl", openssl }, { "local", local },
		      { "static", guarded },	 { "futex", futex },	 { "hidden", hidden },
		      { "pid", real_pid },	 { "churn", churn },	 { "poll", blocks },
		      { "crash", native_crash }, { "nap", nap } };
	char text[64];

	for (size_t i = 0; i < sizeof(table) / sizeof(*table); i++) {
		uint64_t number;

		if (strcmp(r->operation, table[i].name) != 0)
			continue;
		number = table[i].number();
		pthread_mutex_lock(&lock);
		stored.hash = stored.hash * 31 + number;
		stored.last = number;
		pthread_mutex_unlock(&lock);
		return 0;
	}
	if (!strcmp(r->operation, "say"))
		return say(r);
	snprintf(text, sizeof(text), "%llx %llu", (unsigned long long)stored.hash,
		 (unsigned long long)stored.last);
	return -xos_vnode_reply(text, strlen(text));
}

static int snapshot(void *state, xos_vnode_write_fn put, void *ctx)
{
	return put(ctx, &stored, sizeof(stored));
}

static int restore(void *state, xos_vnode_read_fn get, void *ctx)
{
	return get(ctx, &stored, sizeof(stored)) == sizeof(stored) ? 0 : -EBADMSG;
}

static const struct xos_vnode_operation operations[] = { { "get", XOS_VNODE_READ_ONLY }, { 0 } };

const struct xos_vnode_service xos_vnode_service = { .abi = XOS_VNODE_ABI,
						     .name = "native",
						     .start = start,
						     .invoke = invoke,
						     .snapshot = snapshot,
						     .restore = restore,
						     .stop = free,
						     .operations = operations };
