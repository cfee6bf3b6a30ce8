// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Named subscribers of format 1 never held messages, so they become lossy. Groups held them, and continue
 * to. The exception is a group that the earlier release had stopped waiting for, because it was abandoned
 * or a retention setting overrode it. Its backlog would now stop the publishers, so it becomes lossy.
 */
#include <pubsub/migrate/reader1.h>

#include <common/env/level.h>
#include <pubsub/pubsub_priv.h>

/* One group is converted at a time. The next trimmer finds the others again. */
struct reader1_writer {
	struct pubsub_read read;
	struct name topic;
	struct name name;
};

void reader1_convert(struct wire_pubsub_cursor *cursor, bool group)
{
	cursor->lossy = !group;
	cursor->attempts = group ? GROUP_ATTEMPTS : 0;
	cursor->has_attempts = group;
}

/* A group that has been used meanwhile is of the current format, and holds. */
static bool make_lossy(struct pubsub_read *read, struct wire_pubsub_cursor *cursor, bool is_new)
{
	cursor->lossy = true;
	return !is_new && !cursor->has_format;
}

static void written(struct pubsub_read *read)
{
}

bool reader1_overrun(struct pubsub *p, struct bytes topic, struct bytes stored_name,
		     const struct wire_pubsub_cursor *cursor)
{
	struct reader1_writer *w = p->reader1;

	if (cursor->has_format || !reader_is_group(stored_name))
		return false;
	/* An agent of 0.4.0 would drop the option again. */
	if (w->read.state || !feature_level_reached(p->home.env, FEATURE_LEVEL_0_5))
		return true;
	name_set(&w->topic, topic);
	name_set(&w->name, stored_name);
	w->read = (struct pubsub_read){ .done = written,
					.setup = make_lossy,
					.topic = name_bytes(&w->topic),
					.name = name_bytes(&w->name),
					.user.shares = true };
	pubsub_read(p, &w->read);
	return true;
}

size_t reader1_arena_size(void)
{
	return sizeof(struct reader1_writer);
}
