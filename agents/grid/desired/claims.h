/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The ports, memory and CPU that programs claim. Each primary maintains the entry of its program. */
#ifndef _XOS_DESIRED_CLAIMS_H
#define _XOS_DESIRED_CLAIMS_H

#include <common/wire/generated/program.h>
#include <grid/desired/state.h>

#define CLAIM_KIND     "program-claim"
#define CLAIM_SIZE_MAX 2048
#define CLAIM_WHY_SIZE 256

struct placement_machine;
struct usage;
struct wire_deploy_kept;

/* Return: false if there is no such program, or it has no claim yet. */
bool claim_find(const struct desired_state *s, const char *name, struct wire_prog_claim *out);

/* The claim of @spec, which also reserves the ports of its fallback and of @next, unless that is NULL. */
struct bytes claim_encode(uint64_t group, const struct wire_prog_spec *spec,
			  const struct wire_prog_spec *next, uint8_t memory[CLAIM_SIZE_MAX]);

struct secret_use {
	struct bytes variable;
	const char *secret;
};

/* Take the first pair from the rest of &wire_prog_spec.secrets. Return: false at the end. */
bool secret_use_next(struct bytes *rest, struct secret_use *out);

/* True for every secret if the program has more of them than a claim can list. */
bool claim_needs_secret(const struct wire_prog_claim *c, const char *secret);

bool claim_reserves(const struct wire_prog_claim *c, uint16_t port);

/*
 * Does @spec, for the program @name with the query @where, add a port that another program has
 * reserved? Only programs with different queries and no common machine may share a port.
 * If @where is NULL, only the machines count.
 */
bool claim_conflicts(const struct desired_state *s, const char *name, const char *where,
		     const struct wire_prog_spec *spec, char why[CLAIM_WHY_SIZE]);

/* Has another program taken a published port or a host name of a deleted one? */
bool claim_taken(const struct desired_state *s, const struct wire_deploy_kept *deleted,
		 char why[CLAIM_WHY_SIZE]);

/* If @c has limits, prefer the machines on which the least is claimed. Follow with placement_spread(). */
void claims_rank(const struct desired_state *s, const struct wire_prog_claim *c,
		 struct placement_machine *v, uint32_t n);

/*
 * Add the programs that have a replica on @machine and are not stopped. For @placing, leave out those
 * that are moving: a program with the query "jobs == 0" would otherwise leave each machine that it reaches.
 */
void claims_usage(const struct desired_state *s, const char *machine, bool placing,
		  struct usage *out);

#endif
