// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A service whose libraries initialise themselves on first use, or look at the machine. Each
 * operation in the table computes a number and replies with it. It then adds that number, the
 * time and numbers from several random sources to a hash, which the read-only "get" returns.
 *
 * With the configuration "seed", start() seeds the generator of the operation "generator".
 */
#include <errno.h>
#include <jansson.h>
#include <linux/futex.h>
#include <nettle/yarrow.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/sysinfo.h>
#include <sys/times.h>
#include <sys/uio.h>
#include <sys/utsname.h>
#include <unistd.h>
#include <uuid/uuid.h>

#include <xos_vnode.h>

#include "lazy-library.h"

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct yarrow256_ctx yarrow;
static uint64_t hash;

static uint64_t now_ns(void)
{
	struct timespec t;

	clock_gettime(CLOCK_REALTIME, &t);
	return (uint64_t)t.tv_sec * 1000000000 + (uint64_t)t.tv_nsec;
}

static uint64_t draw(void)
{
	uint64_t value = 0;

	return getrandom(&value, sizeof(value), 0) < 0 ? 0 : value;
}

static uint64_t op_jansson(void)
{
	json_decref(json_object());
	return 0;
}

static uint64_t op_library(void)
{
	lazy_use();
	return 0;
}

static void calibrate(void)
{
	draw();
	now_ns();
	usleep(1000);
}

static uint64_t op_once(void)
{
	static pthread_once_t once = PTHREAD_ONCE_INIT;

	return (uint64_t)pthread_once(&once, calibrate);
}

static uint64_t op_spin(void)
{
	uint64_t end = now_ns() + 1000000;

	while (now_ns() < end)
		;
	return 0;
}

static uint64_t op_uuid(void)
{
	uint64_t halves[2];

	uuid_generate((unsigned char *)halves);
	return halves[0] ^ halves[1];
}

static uint64_t op_identity(void)
{
	struct utsname name;
	struct rusage usage;

	if (uname(&name) || strcmp(name.nodename, "vnode") != 0 || getrusage(RUSAGE_SELF, &usage))
		abort();
	hash += (uint64_t)(usage.ru_minflt + times(NULL));
	return (uint64_t)getppid() + getuid();
}

static uint64_t op_cpus(void)
{
	return (uint64_t)get_nprocs();
}

static uint64_t op_file(void)
{
	FILE *f = fopen("/proc/version", "r");

	return f && !fclose(f);
}

static uint64_t op_openmp(void)
{
	uint64_t squares = 0;

#pragma omp parallel for reduction(+ : squares) num_threads(4)
	for (uint64_t i = 1; i <= 10; i++)
		squares += i * i;
	return squares;
}

static void *set_word(void *word)
{
	usleep(1000);
	__atomic_store_n((uint32_t *)word, 1, __ATOMIC_RELEASE);
	lazy_futex(word, FUTEX_WAKE_PRIVATE, 1);
	return NULL;
}

static uint64_t op_futex(void)
{
	uint32_t word = 0;
	pthread_t thread;

	pthread_create(&thread, NULL, set_word, &word);
	while (!__atomic_load_n(&word, __ATOMIC_ACQUIRE))
		lazy_futex(&word, FUTEX_WAIT_PRIVATE, 0);
	return (uint64_t)pthread_join(thread, NULL);
}

static uint64_t op_generator(void)
{
	uint64_t key;

	yarrow256_random(&yarrow, sizeof(key), (uint8_t *)&key);
	return key;
}

static uint64_t op_sleeps(void)
{
	uint32_t word;
	int fds[2];

	return !pipe(fds) && readv(fds[0], &(struct iovec){ &word, sizeof(word) }, 1) > 0;
}

static void *await_work(void *work)
{
	sem_wait(work);
	return NULL;
}

static uint64_t op_pool(void)
{
	static sem_t work;
	pthread_t thread;

	sem_init(&work, 0, 0);
	return (uint64_t)pthread_create(&thread, NULL, await_work, &work);
}

static const struct {
	const char *name;
	uint64_t (*run)(void);
} table[] = {
	{ "jansson", op_jansson }, { "library", op_library },	  { "once", op_once },
	{ "spin", op_spin },	   { "uuid", op_uuid },		  { "identity", op_identity },
	{ "cpus", op_cpus },	   { "file", op_file },		  { "openmp", op_openmp },
	{ "futex", op_futex },	   { "generator", op_generator }, { "sleeps", op_sleeps },
	{ "pool", op_pool },
};

static int start(void **state, const char *config)
{
	uint8_t seed[32] = { 0 };

	if (!strcmp(config, "seed") && getentropy(seed, sizeof(seed)))
		return -errno;
	yarrow256_init(&yarrow, 0, NULL);
	yarrow256_seed(&yarrow, sizeof(seed), seed);
	return 0;
}

static int invoke(void *state, const struct xos_vnode_request *r)
{
	unsigned long long number;
	char text[32];

	pthread_mutex_lock(&lock);
	number = hash;
	for (size_t i = 0; i < sizeof(table) / sizeof(*table); i++) {
		if (strcmp(r->operation, table[i].name) != 0)
			continue;
		number = table[i].run();
		hash = hash * 31 + number + now_ns() + draw() + arc4random() + (uint64_t)random();
	}
	pthread_mutex_unlock(&lock);
	return -xos_vnode_reply(text, (size_t)snprintf(text, sizeof(text), "%llu", number));
}

static int save(void *state, xos_vnode_write_fn out, void *ctx)
{
	return out(ctx, &hash, sizeof(hash));
}

static int load(void *state, xos_vnode_read_fn in, void *ctx)
{
	return in(ctx, &hash, sizeof(hash)) > 0 ? 0 : -EBADMSG;
}

const struct xos_vnode_service xos_vnode_service = {
	.abi = XOS_VNODE_ABI,
	.name = "lazy",
	.operations = (const struct xos_vnode_operation[]){ { "get", XOS_VNODE_READ_ONLY }, { 0 } },
	.start = start,
	.invoke = invoke,
	.snapshot = save,
	.restore = load,
};
