// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * ChaCha20 streams that are equal on all replicas.
 *
 * The key of a thread is HMAC-SHA256, under the secret of the group, of the thread's name and the
 * request's log index and time. Where the leader's machine decides, 64 bits from its kernel are
 * added.
 *
 * A library that seeds itself on first use does so in a different request after each restart.
 * With one stream per thread (revision 2) that shifts all later bytes of the request. Revision 3
 * has a stream for each source, which is encoded in the nonce. A source contains no address and
 * no version, so that rebuilding the service or updating a library does not change it.
 */
#include "runtime.h"

#include <dlfcn.h>
#include <link.h>
#include <search.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

#include <common/base/be.h>
#include <common/base/crc32c.h>
#include <common/base/digest.h>

/* Requests of this length and more share a stream, which bounds the number of streams. */
#define SOURCE_LEN_MAX 4096

static struct hmac_sha256_ctx secret;

void stream_secret(const struct wire_vh_secret *m)
{
	hmac_sha256_set_key(&secret, m->secret.len, m->secret.data);
	rules_set(REVISION_SECRET, m->since);
}

static const struct link_map *file_at(const void *address)
{
	struct dl_find_object found;

	return _dl_find_object((void *)address, &found) ? NULL : found.dlfo_link_map;
}

struct vn_source stream_source(const void *caller, enum vn_interface interface, size_t len)
{
	struct vn_source source = { .interface = interface, .len = len };
	const struct link_map *file = file_at(caller);
	const char *name = file ? strrchr(file->l_name, '/') : NULL;

	/* The host has no name. It is the caller if a function of the service ends in a tail call. */
	if (name && file != file_at(runtime.service))
		source.library = crc32c(0, name + 1, strcspn(name + 1, "."));
	return source;
}

static int compare_nonces(const void *a, const void *b)
{
	uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;

	return (x > y) - (x < y);
}

struct vn_stream *stream_of(struct vn_source source)
{
	uint64_t nonce = (uint64_t)source.library << 32 | (uint64_t)source.interface << 24 |
			 (uint64_t)(vn_self->initialising != 0) << 16 |
			 (source.len < SOURCE_LEN_MAX ? source.len : SOURCE_LEN_MAX);
	struct vn_random *r = &vn_self->random;
	struct vn_stream *s, **known;

	if (!revised())
		return &r->shared;
	known = tfind(&nonce, &r->streams, compare_nonces);
	if (known)
		return *known;
	vn_inside++;
	s = calloc(1, sizeof(*s));
	if (s)
		s->nonce = nonce;
	if (!s || !tsearch(s, &r->streams, compare_nonces))
		runtime_die("no memory for a stream of random numbers");
	vn_inside--;
	return s;
}

void streams_reset(struct vn_random *r)
{
	vn_inside++;
	tdestroy(r->streams, free);
	vn_inside--;
	explicit_bzero(r, sizeof(*r));
}

static void machine_random(void *out, size_t len)
{
	if (REAL(getrandom, NULL)(out, len, 0) != (ssize_t)len)
		runtime_die("getrandom() failed");
}

bool stream_leader_seed(uint64_t *seed)
{
	machine_random(seed, sizeof(*seed));
	return observe(vn_self, OBSERVE_SEED, seed);
}

static void derive_key(const struct vn_thread *self, uint8_t *key)
{
	struct hmac_sha256_ctx mac = secret;
	uint8_t input[4 * sizeof(uint64_t)];
	uint64_t seed;

	be64_store(input, self->t.name);
	be64_store(input + 8, self->request->call.index);
	be64_store(input + 16, self->request->time_ns);
	be64_store(input + 24, stream_leader_seed(&seed) ? seed : 0);
	hmac_sha256_update(&mac, sizeof(input), input);
	hmac_sha256_finish(&mac, key, CHACHA_KEY_SIZE);
}

static const uint8_t *thread_key(struct vn_thread *self)
{
	struct vn_random *r = &self->random;

	if (r->keyed)
		return r->key;
	/* No other replica repeats a read, or anything that has fresh entropy. */
	if (self->request->read || runtime.fresh_entropy)
		machine_random(r->key, sizeof(r->key));
	else
		derive_key(self, r->key);
	r->keyed = true;
	r->drawn = true;
	return r->key;
}

void stream_read(struct vn_stream *s, uint8_t *out, size_t len)
{
	static const uint8_t zeros[CHACHA_BLOCK_SIZE];
	uint8_t nonce[CHACHA_NONCE_SIZE];

	if (!s->keyed) {
		be64_store(nonce, s->nonce);
		chacha_set_key(&s->cipher, thread_key(vn_self));
		chacha_set_nonce(&s->cipher, nonce);
		s->keyed = true;
	}
	for (size_t n; len; out += n, len -= n) {
		if (!s->left) {
			chacha_crypt(&s->cipher, sizeof(s->block), s->block, zeros);
			s->left = sizeof(s->block);
		}
		n = len < s->left ? len : s->left;
		memcpy(out, s->block + sizeof(s->block) - s->left, n);
		s->left -= n;
	}
}
