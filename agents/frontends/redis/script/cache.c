// SPDX-License-Identifier: GPL-2.0-or-later
/* The sources of the scripts that this node has used last. */
#include <string.h>

#include <common/base/digest.h>
#include <frontends/redis/script/script.h>

void script_sha(struct bytes source, char sha[SCRIPT_SHA_LEN + 1])
{
	uint8_t digest[SHA1_DIGEST_SIZE];
	struct sha1_ctx ctx;

	sha1_init(&ctx);
	sha1_update(&ctx, source.len, source.data);
	sha1_finish(&ctx, digest, sizeof(digest));
	for (size_t i = 0; i < SCRIPT_SHA_LEN; i++)
		sha[i] = "0123456789abcdef"[i % 2 ? digest[i / 2] & 0xf : digest[i / 2] >> 4];
	sha[SCRIPT_SHA_LEN] = 0;
}

struct script *cache_find(struct script_vm *vm, const char *sha)
{
	uint64_t hash = cmd_hash(vm->r, bytes_str(sha));
	struct index_node *node = NULL;

	while ((node = index_find(&vm->by_sha, hash, node))) {
		struct script *s = caa_container_of(node, struct script, index);

		if (!strcmp(s->sha, sha)) {
			cds_list_move(&s->node, &vm->cache);
			return s;
		}
	}
	return NULL;
}

void cache_remove(struct script_vm *vm, struct script *s)
{
	index_del(&vm->by_sha, &s->index);
	cds_list_del(&s->node);
	vm->cache_size -= s->len;
	vm->stale++;
	free(s);
}

struct script *cache_add(struct script_vm *vm, struct bytes source)
{
	char sha[SCRIPT_SHA_LEN + 1];
	struct script *s;

	script_sha(source, sha);
	s = cache_find(vm, sha);
	if (s)
		return s;
	while (vm->by_sha.n >= SCRIPT_CACHE_MAX ||
	       vm->cache_size + source.len > SCRIPT_CACHE_SIZE) {
		vm->r->counters.scripts_evicted++;
		cache_remove(vm, cds_list_entry(vm->cache.prev, struct script, node));
	}
	s = malloc(sizeof(*s) + source.len);
	if (!s)
		return NULL;
	memcpy(s->sha, sha, sizeof(sha));
	s->cost_ns = 0;
	s->sent_epoch = 0;
	s->len = source.len;
	if (source.len)
		memcpy(s->source, source.data, source.len);
	cds_list_add(&s->node, &vm->cache);
	index_add(&vm->by_sha, &s->index, cmd_hash(vm->r, bytes_str(sha)));
	vm->cache_size += s->len;
	return s;
}

void cache_clear(struct script_vm *vm)
{
	struct script *s, *next;

	cds_list_for_each_entry_safe(s, next, &vm->cache, node)
		cache_remove(vm, s);
	index_clear(&vm->by_sha);
}
