/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Arguments and replies that exceed one message; private to the container. See piece.c. */
#ifndef _XOS_VNODE_PIECE_H
#define _XOS_VNODE_PIECE_H

#include "vnode.h"

struct kept;

/**
 * struct vupload - the pieces that no request has claimed yet
 * @id: identifier, 0 if there are none
 * @first: log index of the first piece
 * @time_ns: log time of the last piece
 * @len: bytes of arguments
 * @size: bytes of the entries
 */
struct vupload {
	uint64_t id;
	uint64_t first;
	uint64_t time_ns;
	uint32_t len;
	uint32_t size;
};

/**
 * struct vpieces - long arguments and replies of a replica
 * @upload: part of the replicated state
 * @reply: pieces that the host has sent of its next reply
 * @carried: bytes of the entries that the last snapshot carried over
 */
struct vpieces {
	struct vupload upload;
	struct buf reply;
	uint32_t carried;
};

void pieces_start(struct vnode *v, struct arena *arena);

/* Entries of the log: every entry, a vn-piece, and a request that was kept as @k. */
void pieces_expire(struct vnode *v, const struct vnode_entry *e);
void piece_apply(struct vnode *v, const struct vnode_entry *e, const struct wire_vn_piece *m);
void pieces_claim(struct vnode *v, struct kept *k, const struct wire_vn_request *m);

/* Is the entry a piece that a snapshot must carry? */
bool piece_pending(struct vnode *v, const struct kept *k);

/* Send the host the pieces of a request. */
void pieces_send(struct vnode *v, const struct kept *request);

/* A piece from the host. Return: false if the reply is too long. */
bool piece_take(struct vnode *v, const struct wire_vh_piece *m);

/* The reply whose message has @data; valid until the next piece. */
struct bytes pieces_reply(struct vnode *v, struct bytes data);

#endif
