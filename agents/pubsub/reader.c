// SPDX-License-Identifier: GPL-2.0-or-later
#include <pubsub/reader.h>

#include <pubsub/migrate/reader1.h>
#include <pubsub/pubsub_priv.h>

int reader_decode(struct bytes value, bool group, struct wire_pubsub_cursor *cursor)
{
	if (wire_set_decode(&wire_pubsub_cursor_set, value, cursor))
		return -EBADMSG;
	if (!cursor->has_format)
		reader1_convert(cursor, group);
	return 0;
}

bool topic_of_events(struct bytes topic)
{
	return bytes_has_prefix(topic, bytes_str("__keyspace@")) ||
	       bytes_has_prefix(topic, bytes_str("__keyevent@"));
}
