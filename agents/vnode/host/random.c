// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Random numbers that are equal on all replicas.
 *
 * The cryptographic interfaces read the streams of stream.c. rand() and its relatives
 * use a fast generator, so that srand() has no effect on the streams.
 *
 * Requests that were ordered before the group had a secret (revision 1) take
 * everything from the fast generator. That must not change: they are replayed.
 */
#include "runtime.h"

#include <dlfcn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>

#include <common/base/be.h>

static void fast_start(struct vn_stream *s, uint64_t seed)
{
	s->seeded = true;
	s->generation = vn_self->random.generation;
	rng_seed(&s->fast, seed);
}

/* A seed of the service also makes its libraries repeatable. A library seeds only itself. */
static void fast_seed(const void *caller, uint64_t seed)
{
	struct vn_source source = stream_source(caller, VN_RAND, 0);

	if (!source.library && !vn_self->initialising) {
		vn_self->random.seed = seed;
		vn_self->random.generation++;
	}
	fast_start(stream_of(source), seed);
}

static struct rng *fast(const void *caller)
{
	struct vn_stream *s = stream_of(stream_source(caller, VN_RAND, 0));
	struct vn_random *r = &vn_self->random;
	uint8_t bytes[sizeof(uint64_t)];
	uint64_t seed;

	if (s->generation != r->generation)
		fast_start(s, r->seed ^ s->nonce);
	if (s->seeded)
		return &s->fast;
	if (request_keyed(vn_self->request)) {
		stream_read(s, bytes, sizeof(bytes));
		seed = be64_load(bytes);
	} else if (!stream_leader_seed(&seed)) {
		seed = vn_self->t.name ^ vn_self->request->time_ns;
	}
	r->drawn = true;
	fast_start(s, seed);
	return &s->fast;
}

void random_fill(struct vn_source source, void *out, size_t len)
{
	uint8_t *at = out;
	uint64_t word = 0;

	if (request_keyed(vn_self->request)) {
		stream_read(stream_of(source), out, len);
		return;
	}
	for (size_t i = 0; i < len; i++) {
		if (i % 8 == 0)
			word = rng_next(fast(NULL));
		at[i] = (uint8_t)(word >> 8 * (i % 8));
	}
}

void random_seed_fill(const void *caller, void *out, size_t len)
{
	struct vn_request *rq = vn_self->request;

	if (vn_self == &rq->main && request_keyed(rq))
		rq->seeded = true;
	random_fill(stream_source(caller, VN_GETRANDOM, len), out, len);
}

static uint32_t random_word(const void *caller)
{
	uint8_t bytes[sizeof(uint32_t)];

	if (!request_keyed(vn_self->request))
		return (uint32_t)rng_next(fast(caller));
	random_fill(stream_source(caller, VN_ARC4RANDOM, sizeof(bytes)), bytes, sizeof(bytes));
	return be32_load(bytes);
}

/* --- cryptographic interfaces ---------------------------------------------------------- */

ssize_t getrandom(void *out, size_t len, unsigned int flags)
{
	if (!vn_self)
		return REAL(getrandom, NULL)(out, len, flags);
	random_seed_fill(CALLER, out, len);
	return (ssize_t)len;
}

int getentropy(void *out, size_t len)
{
	if (!vn_self)
		return REAL(getentropy, NULL)(out, len);
	random_seed_fill(CALLER, out, len);
	return 0;
}

void arc4random_buf(void *out, size_t len)
{
	if (vn_self)
		random_fill(stream_source(CALLER, VN_ARC4RANDOM, len), out, len);
	else
		REAL(arc4random_buf, NULL)(out, len);
}

uint32_t arc4random(void)
{
	return vn_self ? random_word(CALLER) : REAL(arc4random, NULL)();
}

uint32_t arc4random_uniform(uint32_t n)
{
	uint32_t value;

	if (!vn_self)
		return REAL(arc4random_uniform, NULL)(n);
	if (!n)
		return 0;
	if (!request_keyed(vn_self->request))
		return (uint32_t)rng_below(fast(CALLER), n);
	/* Reject the 2^32 mod n lowest values, which would bias the result. */
	do
		value = random_word(CALLER);
	while (value < -n % n);
	return value % n;
}

/* std::random_device of C++ would use RDRAND, which differs between replicas. */
unsigned int random_device(void *self) __asm__("_ZNSt13random_device9_M_getvalEv");
unsigned int random_device(void *self)
{
	if (!vn_self)
		return REAL(arc4random, NULL)();
	random_seed_fill(CALLER, NULL, 0);
	return random_word(CALLER);
}

/* --- OpenSSL, whose generators have state that no snapshot carries ----------------------- */

/* The layout of RAND_METHOD in OpenSSL 1.1 and 3. */
struct openssl_method {
	int (*seed)(const void *data, int len);
	int (*bytes)(unsigned char *out, int len);
	void (*cleanup)(void);
	int (*add)(const void *data, int len, double entropy);
	int (*pseudorand)(unsigned char *out, int len);
	int (*status)(void);
};

static int openssl_bytes(unsigned char *out, int len)
{
	if (len < 0)
		return 0;
	/* The return address depends on whether RAND_bytes() was compiled with a tail call. */
	if (vn_self)
		random_fill(stream_source(NULL, VN_OPENSSL, (size_t)len), out, (size_t)len);
	else
		REAL(arc4random_buf, NULL)(out, (size_t)len);
	return 1;
}

static int openssl_status(void)
{
	return 1;
}

static int openssl_adopt(void *set_method)
{
	static const struct openssl_method method = { .bytes = openssl_bytes,
						      .pseudorand = openssl_bytes,
						      .status = openssl_status };

	return ((int (*)(const struct openssl_method *))set_method)(&method);
}

void random_adopt_libraries(void *object)
{
	static void *adopted;
	void *library = dlopen("libcrypto.so.3", RTLD_NOW | RTLD_NOLOAD);
	void *set_method = dlsym(library ? library : object, "RAND_set_rand_method");

	if (set_method && set_method != adopted)
		runtime_solo(VN_LIBRARIES, openssl_adopt, set_method);
	adopted = set_method;
}

/* --- interfaces that can be seeded ----------------------------------------------------- */

int rand(void)
{
	return vn_self ? (int)(rng_next(fast(CALLER)) >> 33) : REAL(rand, NULL)();
}

void srand(unsigned int seed)
{
	if (vn_self)
		fast_seed(CALLER, seed);
	else
		REAL(srand, NULL)(seed);
}

long random(void)
{
	return vn_self ? (long)(rng_next(fast(CALLER)) >> 33) : REAL(random, NULL)();
}

void srandom(unsigned int seed)
{
	if (vn_self)
		fast_seed(CALLER, seed);
	else
		REAL(srandom, NULL)(seed);
}

double drand48(void)
{
	if (!vn_self)
		return REAL(drand48, NULL)();
	return (double)(rng_next(fast(CALLER)) >> 11) / (double)(1ULL << 53);
}

long lrand48(void)
{
	return vn_self ? (long)(rng_next(fast(CALLER)) >> 33) : REAL(lrand48, NULL)();
}

long mrand48(void)
{
	return vn_self ? (int32_t)(rng_next(fast(CALLER)) >> 32) : REAL(mrand48, NULL)();
}

void srand48(long seed)
{
	if (vn_self)
		fast_seed(CALLER, (uint64_t)seed);
	else
		REAL(srand48, NULL)(seed);
}
