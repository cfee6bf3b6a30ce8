/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Arranges the problems of all machines as causes and their consequences, for the console,
 * "xosctl status" and "xosctl doctor". A problem that no rule explains is a cause itself.
 *
 * The texts of problems follow two conventions: they name another machine as place_text() does,
 * and their advice follows the first semicolon that precedes a space.
 */
#ifndef _XOS_DIAGNOSIS_H
#define _XOS_DIAGNOSIS_H

#include <common/daemon/problem.h>

/* Machines that a line names as reporters; the rest are counted. */
#define DIAGNOSIS_NAMED_MAX 3
#define DIAGNOSIS_WHO_SIZE  256

/**
 * struct finding - a problem and its place in the diagnosis
 * @next: in the order in which they were added
 * @problem: a copy, whose texts end with NUL
 * @machine: the machine that reports it
 * @tag: for the caller
 * @cause: the root cause, or NULL
 * @original: an earlier report of the same problem, or NULL
 * @shown: the text, without advice that the advice for @cause replaces
 * @failure: it or one of its consequences is an outage
 * @named: the machine that the text names, or empty
 * @merged: private; @shown, if it includes the virtual nodes of other reports
 * @strings: private
 */
struct finding {
	struct finding *next;
	struct problem problem;
	struct bytes machine;
	int tag;
	struct finding *cause;
	struct finding *original;
	struct bytes shown;
	bool failure;
	struct bytes named;
	char *merged;
	char strings[];
};

/**
 * struct diagnosis - zeroed before use
 * @first: the findings
 * @n: their number
 * @dropped: findings that are missing
 * @last: private, as are the remaining fields
 * @absent: one entry for each member that does not respond
 * @classes: the number of replica classes
 * @absent_classes: one bit for each class with an absent member
 */
struct diagnosis {
	struct finding *first;
	uint32_t n;
	uint32_t dropped;
	struct finding *last;
	struct finding *absent;
	uint32_t classes;
	uint32_t absent_classes;
};

void diagnosis_add_member(struct diagnosis *d, const char *machine, uint8_t class, bool absent);

/* Add the members first: if there are any, the summary peer_failure is ignored. */
void diagnosis_add(struct diagnosis *d, const char *machine, const struct problem *p, int tag);

/* Link the findings, once all have been added. */
void diagnosis_finish(struct diagnosis *d);
void diagnosis_free(struct diagnosis *d);

/* The first finding from @f on that has this @cause and repeats no other. */
static inline const struct finding *diagnosis_next(const struct finding *f,
						   const struct finding *cause)
{
	while (f && (f->original || f->cause != cause))
		f = f->next;
	return f;
}

/* Visit the consequences of @cause, or the causes if it is NULL. */
#define diagnosis_for_each(f, d, cause)                                          \
	for (const struct finding *(f) = diagnosis_next((d)->first, cause); (f); \
	     (f) = diagnosis_next((f)->next, cause))

/* Return: @out, with a text such as "vnoded on m0, m1". */
const char *finding_reporters(const struct finding *f, char out[DIAGNOSIS_WHO_SIZE]);

/* Is a service out? The agent that reports it may still do its own job, and pass /healthz. */
bool problem_is_outage(const struct problem *p);

/* The label for an administrator: every outage is critical. */
const char *problem_severity(const struct problem *p);

/* Does @name occur in @text as a whole word? */
bool text_mentions(struct bytes text, struct bytes name);

#endif
