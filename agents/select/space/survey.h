/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What are the machines of a grid like, and what do its queries ask for? The keys of
 * random nodes, which the gossip brings anyway, say where they lie on each axis: a few
 * hundred of them show where to cut it so that each piece has as many machines. Some of
 * these nodes are asked what queries tested when they came by: that shows which attributes
 * should be axes, and which axis a bit of a key is best spent on.
 */
#ifndef _XOS_SELECT_SURVEY_H
#define _XOS_SELECT_SURVEY_H

#include <select/space/demand.h>

/* Machines in a survey: a border is off by 2 % of them, one time in three. */
#define SURVEY_MAX	 512
/* Nodes that are asked what queries want, and attributes in their answers. */
#define SURVEY_ASKED_MAX 128
#define SURVEY_WANTED	 32

/**
 * struct survey_wanted - an attribute that queries test
 * @name: its name
 * @kind: how its values become codes
 * @restless: nodes that saw it change
 * @n: see struct demand_of, of all nodes that answered
 * @codes: how many of these said where their machine would lie
 * @code: where that is
 */
struct survey_wanted {
	char name[SPACE_NAME_MAX];
	enum space_kind kind;
	uint32_t restless;
	uint32_t n[DEMAND_LEVELS];
	uint32_t codes;
	uint16_t code[SURVEY_ASKED_MAX];
};

/**
 * struct survey - machines of a random sample
 * @space: id of the space that their keys are of
 * @max: machines wanted, SURVEY_MAX at most
 * @n: how many there are
 * @key: their keys
 * @code: room to sort their codes on one axis
 * @wanted_n: attributes in @wanted
 * @wanted: what queries test
 */
struct survey {
	uint32_t space;
	uint32_t max;
	uint32_t n;
	struct trie_key key[SURVEY_MAX];
	uint16_t code[SURVEY_MAX];
	uint32_t wanted_n;
	struct survey_wanted wanted[SURVEY_WANTED];
};

/**
 * struct survey_gain - is a new space worth the trouble?
 * @even: how many times as many other machines share a cell of 8 pieces an axis with one in the
 *	old space as in the new one
 * @met: how many times as many machines a query meets in the old one
 */
struct survey_gain {
	float even;
	float met;
};

/**
 * survey_begin() - nobody has been asked yet
 * @v: survey
 * @space: id of the space
 * @max: machines wanted
 */
void survey_begin(struct survey *v, uint32_t space, uint32_t max);

/**
 * survey_add() - one more machine
 * @v: survey
 * @key: its key, in the space of the survey
 *
 * Return: whether the survey is full.
 */
bool survey_add(struct survey *v, const struct trie_key *key);

/**
 * survey_wants() - what queries wanted that came by a node
 * @v: survey
 * @of: attributes that they tested
 * @n: how many, DEMAND_MAX at most
 */
void survey_wants(struct survey *v, const struct demand_of *of, uint32_t n);

/**
 * survey_space() - cut the axes where the machines are, and let those come first that queries test
 * @v: survey, full
 * @old: its space
 * @nodes: of the grid, about
 * @out: result: the next epoch
 *
 * An attribute that is tested often becomes an axis; when there are too many, in place of one that is
 * hardly tested. One that changes does not. While little is known of queries the axes and their
 * turns stay.
 *
 * Return: what that is good for.
 */
struct survey_gain survey_space(struct survey *v, const struct space *old, uint64_t nodes,
				struct space *out);

#endif
