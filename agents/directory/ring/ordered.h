/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Reads a page of an ordered result from the index on the first attribute of "order by". */
#ifndef _XOS_DIRECTORY_ORDERED_H
#define _XOS_DIRECTORY_ORDERED_H

#include <directory/ring/backward.h>
#include <select/routing/rank.h>

struct dir_task;

/**
 * struct dir_ordered - the state of the read
 * @active: the query can be answered in this way
 * @skips: records behind the page may have been left unread
 * @index: number of the index
 * @stage: position in the list of stages
 * @items: items read so far
 * @misplaced: of these, strings that do not sort by their bytes
 * @budget: @paused is called when @items reaches this
 * @paused: see @budget; NULL to read to the end
 * @range: what is left of the current range
 * @backward: further ranges of this stage
 */
struct dir_ordered {
	bool active;
	bool skips;
	uint16_t index;
	uint32_t stage;
	uint32_t items;
	uint32_t misplaced;
	uint32_t budget;
	void (*paused)(struct dir_task *t);
	struct dir_range range;
	struct backward backward;
};

/* Extend the sort key of a record by what follows the value in its index key. */
void ordered_break_tie(const struct dir_task *t, const struct wire_dir_record *m,
		       struct found_extra *e);
/* Return: whether ordered_read() can answer the query. Both overwrite @t->plan. */
bool ordered_begin(struct dir_task *t);
/* Start or continue. Ends the task, or calls @paused once @budget items in all have been read. */
void ordered_read(struct dir_task *t, uint32_t budget, void (*paused)(struct dir_task *t));

#endif
