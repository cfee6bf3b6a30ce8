/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The second step of "select ... from NAMESPACE where ..." when it names static attributes.
 * Their values are fetched from the machines, one query for each, and the expression is
 * evaluated here over every record of the namespace together with them.
 *
 * In "nodes" the machines supply the dynamic attributes too, and no record is read. The caller
 * checks the readers.
 */
#ifndef _XOS_CONTROL_WHERE_JOIN_H
#define _XOS_CONTROL_WHERE_JOIN_H

#include "requests.h"

/**
 * struct candidate - a machine that the first step found
 * @peer: identity and address
 * @name: of the machine
 * @show_len: bytes of @show
 * @show: the values after "show" of the first step; allocated
 * @given: it is in the result
 */
struct candidate {
	struct env_peer peer;
	char name[FORWARD_NAME_MAX];
	uint16_t show_len;
	char *show;
	bool given;
};

/* The machine with this identity among @n that are sorted by it, or NULL. */
struct candidate *candidate_find(struct candidate *v, uint32_t n, const struct xos_id *id);

/**
 * struct where_join - in memory of the caller
 * @all: the services
 * @first: text of the first step
 * @op: the query of the second step, not started. Its results are set here, and @op->done is called
 * @v: the candidates, sorted by identity
 * @n: how many
 * @found: called for each machine of the result, in order, with the attributes after "show"
 * @needless: called instead if no candidate has any of the attributes: @op can run as it is
 * @error: result: explains @op->status, or is empty
 * @state: private; NULL at first
 */
struct where_join {
	struct requests *all;
	struct bytes first;
	struct directory_op *op;
	struct candidate *v;
	uint32_t n;
	void (*found)(struct directory_op *op, struct candidate *c, const struct attr_set *shown);
	void (*needless)(struct directory_op *op);
	char error[CONTROL_TEXT_MAX];
	struct join *state;
};

/* A callback may come from inside. */
void where_join_start(struct where_join *w);

/* Harmless if it is not running. */
void where_join_stop(struct where_join *w);

#endif
