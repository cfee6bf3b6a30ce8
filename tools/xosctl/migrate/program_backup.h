/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Format 1 of program backups, from release 0.3.0. */
#ifndef _XOS_XOSCTL_MIGRATE_PROGRAM_BACKUP_H
#define _XOS_XOSCTL_MIGRATE_PROGRAM_BACKUP_H

#include <errno.h>

#include <common/wire/generated/volume.h>

/*
 * Each change is a message of its own, and is not compressed. Return: 0, with @changes as a
 * vol-packed of the current format holds them; or -ENOMSG if @msg is another message.
 */
[[nodiscard]] static inline int program_backup_unpack_1(uint16_t type, struct bytes msg,
							struct bytes *changes)
{
	*changes = msg;
	return type == WIRE_VOL_CHANGE ? 0 : -ENOMSG;
}

#endif
