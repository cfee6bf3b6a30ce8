// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/secure/pair.h>

#include <errno.h>
#include <string.h>

#include <common/base/be.h>
#include <common/base/siphash.h>

#define LABEL	"EXPORTER-xos-datagram-v1"
/* The longest of a cipher. */
#define KEY_LEN 32

void pairs_init(struct pairs *p, const uint64_t key[2])
{
	*p = (struct pairs){ .key = { key[0], key[1] } };
	index_init(&p->by_id, p->bucket[0], PAIR_BUCKETS);
	index_init(&p->by_addr, p->bucket[1], PAIR_BUCKETS);
}

static uint64_t id_hash(const struct pairs *p, const struct xos_id *id)
{
	return siphash(p->key, id->b, XOS_ID_LEN);
}

static uint64_t addr_hash(const struct pairs *p, const struct xos_addr *addr)
{
	uint8_t key[18];

	memcpy(key, addr->ip, 16);
	be16_store(key + 16, addr->port);
	return siphash(p->key, key, sizeof(key));
}

int pair_add(struct pairs *p, struct pair *pair, gnutls_session_t tls, bool client)
{
	gnutls_cipher_algorithm_t cipher = gnutls_cipher_get(tls);
	unsigned int len = (unsigned int)gnutls_cipher_get_key_size(cipher);
	uint8_t out[2 * KEY_LEN + 2];
	gnutls_datum_t send, recv;
	int err;

	if (!len || len > KEY_LEN)
		return -EIO;

	err = gnutls_prf_rfc5705(tls, sizeof(LABEL) - 1, LABEL, 0, NULL, sizeof(out), (char *)out);
	send = (gnutls_datum_t){ out + (client ? 0 : KEY_LEN), len };
	recv = (gnutls_datum_t){ out + (client ? KEY_LEN : 0), len };
	if (!err)
		err = gnutls_aead_cipher_init(&pair->send, cipher, &send);
	if (!err)
		err = gnutls_aead_cipher_init(&pair->recv, cipher, &recv);
	pair->key_id = be16_load(out + 2 * KEY_LEN);
	explicit_bzero(out, sizeof(out));
	if (err) {
		pair_del(pair);
		return -EIO;
	}
	pair->counter = 1;
	pair->table = p;
	index_link(&p->by_id, &pair->by_id, id_hash(p, &pair->id));
	return 0;
}

void pair_reach(struct pairs *p, struct pair *pair, const struct xos_addr *addr)
{
	if (!pair->table)
		return;
	pair->addr = *addr;
	pair->has_addr = true;
	index_link(&p->by_addr, &pair->by_addr, addr_hash(p, addr));
}

void pair_del(struct pair *pair)
{
	if (pair->table)
		index_del(&pair->table->by_id, &pair->by_id);
	if (pair->has_addr)
		index_del(&pair->table->by_addr, &pair->by_addr);
	if (pair->send)
		gnutls_aead_cipher_deinit(pair->send);
	if (pair->recv)
		gnutls_aead_cipher_deinit(pair->recv);
	memset(pair, 0, sizeof(*pair));
}

struct pair *pair_to(struct pairs *p, const struct env_peer *to)
{
	struct pair *pair;

	index_for_each_hash(pair, &p->by_addr, addr_hash(p, &to->addr), by_addr) {
		if (xos_addr_eq(&pair->addr, &to->addr) &&
		    (xos_id_is_zero(&to->id) || xos_id_eq(&pair->id, &to->id)))
			return pair;
	}
	return NULL;
}

struct pair *pair_from(struct pairs *p, const struct xos_id *id, uint16_t key_id)
{
	struct pair *pair;

	index_for_each_hash(pair, &p->by_id, id_hash(p, id), by_id) {
		if (pair->key_id == key_id && xos_id_eq(&pair->id, id))
			return pair;
	}
	return NULL;
}
