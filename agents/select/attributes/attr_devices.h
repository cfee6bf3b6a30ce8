/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Attributes of a machine's devices, from files that the kernel keeps. */
#ifndef _XOS_XOSD_ATTR_DEVICES_H
#define _XOS_XOSD_ATTR_DEVICES_H

#include <common/secure/file.h>
#include <select/lang/attr.h>

/**
 * attr_devices_read() - add what the kernel says of devices
 * @set: set
 * @root: "" ; a folder that has "sys" and "proc", for tests
 *
 * "numa" (nodes), "gpus" (PCI devices of the display class by makers of GPUs) and "gpu" (these
 * makers), "net-speed" (of the fastest link that is up), "filesystems" (that the kernel can
 * mount from a device). What there is none of, or what cannot be read, is left out,
 * except that "gpus" is 0 then.
 */
void attr_devices_read(struct attr_set *set, const char *root);

/**
 * attr_files_read() - add what files in a folder say
 * @set: set; what is there is replaced
 * @folder: folder; one that does not exist has no files
 *
 * Lines are "NAME = VALUE", or empty, or begin with "#". Hidden files are left out; of a file the
 * first 4096 bytes are read, of a folder ATTR_SET_MAX files.
 *
 * Return: lines that were refused, for a bad name or value, or because the set is full; and files
 * that were cut.
 */
uint32_t attr_files_read(struct attr_set *set, const char *folder);

/**
 * attr_files_keep() - keep an attribute in a folder, in a file of its own, for attr_files_read()
 * @folder: folder; made when it is not there
 * @name: name of the attribute
 * @value: value as attr_parse() reads it; NULL removes the file
 * @reason: at least SECURE_REASON_MAX bytes for what is wrong
 *
 * Return: 0; -EINVAL for a bad name or value, -ENOENT when there is nothing to remove, -ENOSPC
 * when the folder has as many files as are read, or a negative errno of the file system.
 */
[[nodiscard]] int attr_files_keep(const char *folder, struct bytes name, const struct bytes *value,
				  char *reason);

#endif
