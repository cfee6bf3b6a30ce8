/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The state of the scheduled backups, from the results that the machines record. Each result also
 * lists the machines that the schedule chooses, so a machine that records nothing is noticed.
 */
#ifndef _XOS_HUB_BACKUP_STATUS_H
#define _XOS_HUB_BACKUP_STATUS_H

#include "backups.h"

/* The least serious first. */
enum backup_state {
	BACKUP_GOOD,
	/* It has deleted backups that "keep" would have retained. */
	BACKUP_LOW_SPACE,
	BACKUP_UPLOAD_FAILED,
	BACKUP_OVERDUE,
	BACKUP_FAILED,
};

/**
 * struct backup_copy - the backups of one machine
 * @machine: its name
 * @result: its entry; all zero if it has none
 * @chosen: it is to make backups now
 * @age_s: of its newest complete backup; without one, since it was chosen
 * @state: its most serious fault
 */
struct backup_copy {
	char machine[DESIRED_NAME_MAX + 1];
	struct wire_backup_result result;
	bool chosen;
	uint64_t age_s;
	enum backup_state state;
};

/* Visit each machine that has a result or is chosen. */
void backup_copies_visit(const struct desired_state *s, uint64_t now_s,
			 void (*visit)(void *ctx, const struct backup_copy *copy), void *ctx);

/* One or two words. */
const char *backup_state_name(enum backup_state state);

/* The chosen machines, as they were last recorded. */
struct wire_backup_chosen_list backup_chosen(const struct desired_state *s);
/* Return: since when @machine is in @list, or 0. */
uint64_t backup_chosen_since(const struct wire_backup_chosen_list *list, struct bytes machine);

/**
 * struct backups_summary - the state of all scheduled backups
 * @age_s: of the newest complete backup; without one, of the schedule
 * @max_age_s: above this, backups are overdue
 * @uploaded_s: when the newest backup that the present command has uploaded began, or 0
 * @upload_fails: on some machine
 * @faulty: how many machines are not BACKUP_GOOD
 * @worst: one of those with the most serious state
 * @state: that state; BACKUP_OVERDUE also if no machine makes backups
 */
struct backups_summary {
	uint64_t age_s;
	uint64_t max_age_s;
	uint64_t uploaded_s;
	bool upload_fails;
	uint32_t faulty;
	struct backup_copy worst;
	enum backup_state state;
};

/* Return: false if backups are not scheduled. */
bool backups_summarize(const struct desired_state *s, uint64_t now_s, struct backups_summary *out);

/* Report or clear the problem "backup" for the schedule. */
void backups_report_schedule(struct health_table *health, const struct desired_state *s,
			     uint64_t now_s);

#endif
