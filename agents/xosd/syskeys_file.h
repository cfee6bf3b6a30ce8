/* SPDX-License-Identifier: GPL-2.0-or-later */
/* xosd's copies of the system keys, and the file that keeps them over a restart. */
#ifndef _XOS_XOSD_SYSKEYS_FILE_H
#define _XOS_XOSD_SYSKEYS_FILE_H

#include <grid/agent/copy_file.h>
#include <grid/hub/hub.h>

struct agent;
struct requests;

/**
 * struct syskeys_file - the file system-keys
 * @hub: has the copies
 * @file: saves the copies
 */
struct syskeys_file {
	struct desired_hub *hub;
	struct copy_file file;
};

/* Create @requests->hub->syskeys from the file, before hub_open(). Return: 0 or a negative errno. */
int syskeys_file_open(struct syskeys_file *f, const struct agent *agent, struct requests *requests,
		      struct node *node);
/* After hub_close(). Harmless for a zeroed @f. */
void syskeys_file_close(struct syskeys_file *f);

#endif
