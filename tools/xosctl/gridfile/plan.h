/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The differences between a grid file and the grid. Making a plan checks the file and changes
 * nothing. Functions that return int report their error and return an exit status.
 */
#ifndef _XOS_XOSCTL_GRIDFILE_PLAN_H
#define _XOS_XOSCTL_GRIDFILE_PLAN_H

#include <grid/desired/state.h>

#include "change.h"
#include "doc.h"

#define PLAN_TOO_LARGE "the file changes %u entries, and the limit is %d; apply a part of it first"

/**
 * enum step_type - how a step is carried out
 * @STEP_STORED: it is part of the one update of the desired state
 * @STEP_ACCESS: the same, but it is no single entry; see users_stage()
 */
enum step_type { STEP_STORED, STEP_ACCESS };

/**
 * struct step - one thing that the file names, or that is pruned
 * @type: how it is changed
 * @kind: of its entry
 * @name: of its entry
 * @before: its value, or NULL
 * @after: the value that it gets, or NULL
 * @changes: they differ
 * @tried: @run has been called
 * @done: and has succeeded
 * @effect: what clients notice of the change, or NULL
 * @asks: a typed command asks before it causes @effect
 * @upload: in the command, if it @changes: gives the grid what only the command can read; may be NULL
 * @prepare: in the worker, if it @changes: takes that, before anything is changed; may be NULL
 * @run: in the worker, after that update: puts an entry of the class KIND_DEFINITION in force
 * @settle: completes a @run that was interrupted after its change; may be NULL
 * @local: in the command, afterwards, changed or not; may be NULL
 * @await: waits until the thing runs, changed or not; may be NULL
 * @ctx: for these functions
 * @vip: an address that must serve afterwards, or NULL
 * @site: a site that it must serve, or NULL
 */
struct step {
	enum step_type type;
	const char *kind;
	const char *name;
	const struct bytes *before;
	const struct bytes *after;
	bool changes, tried, done;
	const char *effect;
	bool asks;
	int (*upload)(const struct step *s);
	int (*prepare)(const struct step *s);
	int (*run)(const struct step *s);
	int (*settle)(const struct step *s, bool created);
	int (*local)(const struct step *s);
	int (*await)(const struct step *s);
	void *ctx;
	const struct xos_addr *vip;
	const char *site;
};

/* With which definitions of virtual nodes the file is compared: the entries, or those that the leaders report. */
enum plan_basis { PLAN_ENTRIES, PLAN_IN_FORCE };

/* @named: see plan_name(). @kept: what "prune" leaves because it holds data. */
struct plan {
	enum plan_basis basis;
	const struct doc *file;
	const struct desired_state *state;
	bool prune;
	struct name_set named;
	struct fields kept;
	struct step *v;
	uint32_t n;
};

struct changes {
	struct desired_change *v;
	uint32_t n;
};

/**
 * struct section - a key at the top of the file
 * @name: the key
 * @plan: adds its steps. If the file lacks the section, @t is empty and has no key
 * @export: fills it from a state that also has the kinds of change.h
 */
struct section {
	const char *name;
	int (*plan)(struct plan *p, const struct doc *t);
	void (*export)(const struct desired_state *s, struct doc *out);
};

/* In the order of their steps, and ended by NULL. */
extern const struct section *const sections[];
extern const struct section section_settings, section_users, section_acl, section_vips,
	section_sites, section_services, section_programs, section_backup;

int plan_make(const struct doc *file, bool prune, enum plan_basis basis, struct plan *out);
/* export.c: print the file for the grid as it is or, with @earlier, as it was in @version. */
int export_print(bool earlier, uint64_t version);

/* With @removals, only those count. */
bool plan_has_changes(const struct plan *p, bool removals);
/* A text that identifies the changes, with their old and new values. */
const char *plan_digest(const struct plan *p);
/* In the worker: take the uploads that the changes need. */
int plan_prepare(const struct plan *p);
/* Wait until everything in the file runs; with @nowait, but for the vips. */
int plan_await(const struct plan *p, bool nowait);
/* Until step_leave(), errors name @s, and results are not printed. */
void step_enter(const struct step *s);
/* Return: @status. */
int step_leave(int status);
/* Call @fn between these two, unless it is NULL. */
int step_call(int (*fn)(const struct step *s), const struct step *s);

#define plan_for_each(s, p) for (struct step * (s) = (p)->v; (s) < (p)->v + (p)->n; (s)++)

/* The file names this entry. Fails if it has done so before, perhaps in another spelling. */
int plan_name(struct plan *p, const char *kind, const char *name);
/* Once for each entry, after its section was read: is it to be removed? */
bool plan_prunes(struct plan *p, const char *kind, const char *name);

/* Both copy the name and the values. Return: the step, until the next one is added. */
struct step *plan_add(struct plan *p, enum step_type type, const char *kind, const char *name,
		      const struct bytes *before, const struct bytes *after);
struct step *plan_store(struct plan *p, const char *kind, const char *name,
			const struct bytes *value);

/* The changes of one @kind so far; with NULL, the update of the desired state. */
struct changes plan_changes(const struct plan *p, const char *kind);
/* @s with the changes, in scratch memory. */
int changes_preview(const struct desired_state *s, struct changes c,
		    const struct desired_state **out);

/* Run a command without its question; NULL ends the arguments. */
__attribute__((sentinel)) int step_command(const struct object *object, const char *command, ...);

struct update;

/* users.c: add the steps of the type STEP_ACCESS to @u. @deleted gets the users that lose their rules. */
int users_stage(const struct plan *p, struct update *u, struct name_list *deleted);

/* For change_describe(). */
void describe_user(struct bytes value, struct fields *out);
void describe_credential(struct bytes value, struct fields *out);
void describe_rules(struct bytes value, struct fields *out);
void describe_vip(struct bytes value, struct fields *out);
void describe_site(struct bytes value, struct fields *out);
void describe_definition(struct bytes value, struct fields *out);
void describe_schedule(struct bytes value, struct fields *out);

/* As a certificate: the ones that the grid has. Their keys are never printed. */
#define CERTIFICATE_STORED "stored"
/* vips.c: read "certificate" and "key" of @t into zeroed lists. */
int doc_certificates(const struct doc *t, struct args *chains, struct args *keys);
/* vips.c: wait until a member serves the vip of @s. */
int vip_await_serving(const struct step *s);

#endif
