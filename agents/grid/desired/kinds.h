/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The kinds of entries in the desired state. xosd stores no others. */
#ifndef _XOS_DESIRED_KINDS_H
#define _XOS_DESIRED_KINDS_H

#include <string.h>

#include <grid/desired/state.h>

/* Machines that are being retired, by name. */
#define DESIRED_RETIRE	    "retire"
/* Has the entry that serialises drains and retirements. */
#define DESIRED_MAINTENANCE "maintenance"
/* Why the grid has undone the latest change of a program. The history records each new value. */
#define DESIRED_UNDO	    "program-undo"
/* By name: the previous value of a secret, until its programs have started with the new one. */
#define DESIRED_SECRET_TRIAL DESIRED_SECRET "trial"
/* By identity: the nodes with "client = yes", which no member list has. Each writes its own entry. */
#define DESIRED_CLIENT_NODE "client-node"
/* By address: the vips that have been imported from handoffd.conf, where they no longer count. */
#define DESIRED_FILE_VIP     "vip-imported"
/* By name, without a value: optional sections of the grid file through which "apply" has made changes. */
#define DESIRED_FILE_SECTION "file-section"
/* By public key: the keys that encrypt the secrets in backups. */
#define DESIRED_BACKUP_KEY   DESIRED_SECRET "backup-key"
/* By name: the definitions of virtual nodes (definition.h). They can have passwords. */
#define DESIRED_PROGRAM	     DESIRED_SECRET "program"
#define DESIRED_SERVICE	     DESIRED_SECRET "service"
/* The replica count as text, once it has been changed. The history does not record the first value. */
#define DESIRED_REPLICAS     "replicas"

/**
 * enum kind_class - who writes the entries of a kind, and what becomes of them
 * @KIND_UNKNOWN: no kind of this release
 * @KIND_WANTED: configuration, which is recorded in the history, exported and restored
 * @KIND_DEFINITION: configuration that is in force elsewhere, in a group's log or in the ring. The agents
 *	there keep the entry true. It is recorded with its values and exported, but returns only with its data
 * @KIND_RENEWED: the grid maintains it by itself. It has no history, and a restore only adds missing entries
 * @KIND_MAINTENANCE: the state of a machine, which is recorded but is no configuration
 * @KIND_OBSERVED: a report or a lock. An old value would be false
 * @KIND_HISTORY: xosd writes it with the changes that it describes
 */
enum kind_class {
	KIND_UNKNOWN,
	KIND_WANTED,
	KIND_DEFINITION,
	KIND_RENEWED,
	KIND_MAINTENANCE,
	KIND_OBSERVED,
	KIND_HISTORY,
};

/* The checks in agents/validate, which depend on the options of every agent. */
enum kind_validator {
	VALIDATOR_NONE,
	VALIDATOR_CREDENTIAL,
	VALIDATOR_SETTING,
	VALIDATOR_SITE,
	VALIDATOR_VIP,
	VALIDATORS,
};

/**
 * struct desired_kind - one kind
 * @name: begins with DESIRED_SECRET if the kind is secret, so that every release can tell
 * @class: its class
 * @set: the schema of its values, if they are attributes
 * @msg: the same if they are messages. Without either, they are text or opaque
 * @validator: further checks
 * @label: the word for it in messages, if that is not @name
 * @derived: agents derive such entries from changes that are recorded already
 */
struct desired_kind {
	const char *name;
	enum kind_class class;
	const struct wire_set *set;
	const struct wire_msg *msg;
	enum kind_validator validator;
	const char *label;
	bool derived;
};

/* Sorted by name, and ended by one without a name. */
extern const struct desired_kind desired_kinds[];

/* Never NULL. */
const struct desired_kind *desired_kind_find(const char *name);

/* No administrator sets these kinds. */
static inline bool desired_kind_observed(const char *kind)
{
	enum kind_class class = desired_kind_find(kind)->class;

	return class == KIND_OBSERVED || class == KIND_HISTORY;
}

static inline bool desired_kind_renewed(const char *kind)
{
	return desired_kind_find(kind)->class == KIND_RENEWED;
}

/* May the kind be restored? */
static inline bool desired_kind_wanted(const char *kind)
{
	return desired_kind_find(kind)->class == KIND_WANTED || desired_kind_renewed(kind);
}

#endif
