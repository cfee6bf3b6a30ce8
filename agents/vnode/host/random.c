// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Random numbers that are equal on all replicas.
 *
 * Each thread has a ChaCha20 stream. Its key is HMAC-SHA256, under the secret
 * of the group, of the thread's name and the request's log index and time. Where
 * the leader's machine decides (semi-active, hot), 64 bits from its kernel are
 * added. rand() and its relatives use a second, fast generator, so that srand()
 * has no effect on the first one.
 *
 * Requests that were ordered before the group had a secret (revision 1) take
 * everything from the fast generator. That must not change: they are replayed.
 */
#include "runtime.h"

#include <dlfcn.h>
#include <nettle/hmac.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>

#include <common/base/be.h>
#include <common/wire/generated/vnode.h>

static struct hmac_sha256_ctx secret;
/* The secret applies after this log index; 0: from the start; UINT64_MAX: there is none. */
static _Atomic uint64_t secret_since = UINT64_MAX;

void random_secret(const struct wire_vh_secret *m)
{
	hmac_sha256_set_key(&secret, m->secret.len, m->secret.data);
	atomic_store(&secret_since, m->since);
}

bool request_keyed(const struct vn_request *rq)
{
	uint64_t since = atomic_load(&secret_since);

	return rq->read || !since || rq->call.index > since;
}

unsigned int xos_vnode_revision(void)
{
	return !vn_self || request_keyed(vn_self->request) ? WIRE_VN_REVISION : 1;
}

static void machine_random(void *out, size_t len)
{
	if (REAL(getrandom, NULL)(out, len, 0) != (ssize_t)len)
		runtime_die("getrandom() failed");
}

/* Return: false if the policy leaves no decision to the leader's machine. */
static bool leader_seed(struct vn_thread *self, uint64_t *seed)
{
	machine_random(seed, sizeof(*seed));
	return observe(self, seed);
}

static void derive_key(struct vn_thread *self, uint8_t *key)
{
	struct hmac_sha256_ctx mac = secret;
	uint8_t input[4 * sizeof(uint64_t)];
	uint64_t seed;

	be64_store(input, self->t.name);
	be64_store(input + 8, self->request->call.index);
	be64_store(input + 16, self->request->time_ns);
	be64_store(input + 24, leader_seed(self, &seed) ? seed : 0);
	hmac_sha256_update(&mac, sizeof(input), input);
	hmac_sha256_digest(&mac, CHACHA_KEY_SIZE, key);
}

static void stream_start(struct vn_thread *self)
{
	static const uint8_t nonce[CHACHA_NONCE_SIZE];
	struct vn_random *r = &self->random;
	uint8_t key[CHACHA_KEY_SIZE];

	/* No other replica repeats a read. */
	if (self->request->read)
		machine_random(key, sizeof(key));
	else
		derive_key(self, key);
	chacha_set_key(&r->stream, key);
	chacha_set_nonce(&r->stream, nonce);
	explicit_bzero(key, sizeof(key));
	r->left = 0;
	r->keyed = true;
}

static void stream_read(struct vn_thread *self, uint8_t *out, size_t len)
{
	static const uint8_t zeros[CHACHA_BLOCK_SIZE];
	struct vn_random *r = &self->random;

	if (!r->keyed)
		stream_start(self);
	for (size_t n; len; out += n, len -= n) {
		if (!r->left) {
			chacha_crypt(&r->stream, sizeof(r->block), r->block, zeros);
			r->left = sizeof(r->block);
		}
		n = len < r->left ? len : r->left;
		memcpy(out, r->block + sizeof(r->block) - r->left, n);
		r->left -= n;
	}
}

static void fast_seed(struct vn_thread *self, uint64_t seed)
{
	self->random.seeded = true;
	rng_seed(&self->random.fast, seed);
}

static struct rng *fast(struct vn_thread *self)
{
	uint8_t bytes[sizeof(uint64_t)];
	uint64_t seed;

	if (self->random.seeded)
		return &self->random.fast;
	if (request_keyed(self->request)) {
		stream_read(self, bytes, sizeof(bytes));
		seed = be64_load(bytes);
	} else if (!leader_seed(self, &seed)) {
		seed = self->t.name ^ self->request->time_ns;
	}
	fast_seed(self, seed);
	return &self->random.fast;
}

void random_fill(void *out, size_t len)
{
	uint8_t *at = out;
	uint64_t word = 0;

	if (request_keyed(vn_self->request)) {
		stream_read(vn_self, out, len);
		return;
	}
	for (size_t i = 0; i < len; i++) {
		if (i % 8 == 0)
			word = rng_next(fast(vn_self));
		at[i] = (uint8_t)(word >> 8 * (i % 8));
	}
}

void random_seed_fill(void *out, size_t len)
{
	struct vn_request *rq = vn_self->request;

	if (vn_self == &rq->main && request_keyed(rq))
		rq->seeded = true;
	random_fill(out, len);
}

/* --- cryptographic interfaces ---------------------------------------------------------- */

ssize_t getrandom(void *out, size_t len, unsigned int flags)
{
	if (!vn_self)
		return REAL(getrandom, NULL)(out, len, flags);
	random_seed_fill(out, len);
	return (ssize_t)len;
}

int getentropy(void *out, size_t len)
{
	if (!vn_self)
		return REAL(getentropy, NULL)(out, len);
	random_seed_fill(out, len);
	return 0;
}

void arc4random_buf(void *out, size_t len)
{
	if (vn_self)
		random_fill(out, len);
	else
		REAL(arc4random_buf, NULL)(out, len);
}

uint32_t arc4random(void)
{
	uint8_t bytes[sizeof(uint32_t)];

	if (!vn_self)
		return REAL(arc4random, NULL)();
	if (!request_keyed(vn_self->request))
		return (uint32_t)rng_next(fast(vn_self));
	stream_read(vn_self, bytes, sizeof(bytes));
	return be32_load(bytes);
}

uint32_t arc4random_uniform(uint32_t n)
{
	uint32_t value;

	if (!vn_self)
		return REAL(arc4random_uniform, NULL)(n);
	if (!n)
		return 0;
	if (!request_keyed(vn_self->request))
		return (uint32_t)rng_below(fast(vn_self), n);
	/* Reject the 2^32 mod n lowest values, which would bias the result. */
	do
		value = arc4random();
	while (value < -n % n);
	return value % n;
}

/* std::random_device of C++ would use RDRAND, which differs between replicas. */
unsigned int random_device(void *self) __asm__("_ZNSt13random_device9_M_getvalEv");
unsigned int random_device(void *self)
{
	if (vn_self)
		random_seed_fill(NULL, 0);
	return arc4random();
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
	arc4random_buf(out, (size_t)len);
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
	return vn_self ? (int)(rng_next(fast(vn_self)) >> 33) : REAL(rand, NULL)();
}

void srand(unsigned int seed)
{
	if (vn_self)
		fast_seed(vn_self, seed);
	else
		REAL(srand, NULL)(seed);
}

long random(void)
{
	return vn_self ? (long)(rng_next(fast(vn_self)) >> 33) : REAL(random, NULL)();
}

void srandom(unsigned int seed)
{
	if (vn_self)
		fast_seed(vn_self, seed);
	else
		REAL(srandom, NULL)(seed);
}

double drand48(void)
{
	if (!vn_self)
		return REAL(drand48, NULL)();
	return (double)(rng_next(fast(vn_self)) >> 11) / (double)(1ULL << 53);
}

long lrand48(void)
{
	return vn_self ? (long)(rng_next(fast(vn_self)) >> 33) : REAL(lrand48, NULL)();
}

long mrand48(void)
{
	return vn_self ? (int32_t)(rng_next(fast(vn_self)) >> 32) : REAL(mrand48, NULL)();
}

void srand48(long seed)
{
	if (vn_self)
		fast_seed(vn_self, (uint64_t)seed);
	else
		REAL(srand48, NULL)(seed);
}
