/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A grid that is rebuilt from a backup keeps the authority of its predecessor, so certificates do
 * not distinguish the two. Its nodes have a rebuild ID instead, which both ends of a stream state
 * in the TLS handshake. A grid that was never rebuilt has the ID zero, as has release 0.4.0.
 */
#ifndef _XOS_SECURE_REBUILD_ID_H
#define _XOS_SECURE_REBUILD_ID_H

#include <stdint.h>

#include <gnutls/gnutls.h>

/* In the credentials of a node and in the directory of the authority; absent for the ID zero. */
#define REBUILD_ID_FILE "rebuild-id"

/* @time_s: when the grid was rebuilt, in seconds since 1970. It only serves for messages. */
struct rebuild_id {
	uint64_t time_s;
	uint64_t random;
};

/* @peer is authenticated when the handshake is complete. */
struct rebuild_exchange {
	struct rebuild_id own;
	struct rebuild_id peer;
};

static inline bool rebuild_id_eq(const struct rebuild_id *a, const struct rebuild_id *b)
{
	return a->time_s == b->time_s && a->random == b->random;
}

/* These three return 0, or a negative errno and @reason. */
[[nodiscard]] int rebuild_id_load(const char *dir, struct rebuild_id *out, char *reason);
[[nodiscard]] int rebuild_id_store(const char *dir, const struct rebuild_id *id, char *reason);
[[nodiscard]] int rebuild_id_copy(const char *from, const char *to, char *reason);

/* Call it before the handshake. @x must outlive @tls. Return: 0 or -EIO. */
int rebuild_id_exchange(gnutls_session_t tls, struct rebuild_exchange *x);

#endif
