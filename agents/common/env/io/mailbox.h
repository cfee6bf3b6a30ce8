/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Messages between threads. A sender collects a batch and appends it to the receiver's wait-free
 * queue in one step. Only a batch that finds the queue empty wakes the receiver.
 */
#ifndef _XOS_ENV_IO_MAILBOX_H
#define _XOS_ENV_IO_MAILBOX_H

#include <stdbool.h>
#include <urcu/wfcqueue.h>

/* For any number of senders and one receiver, which polls @fd. */
struct mailbox {
	struct __cds_wfcq_head head;
	struct cds_wfcq_tail tail;
	int fd;
};

/* Private to one thread. Its messages stay there until one of them is @urgent. */
struct mail_batch {
	struct __cds_wfcq_head head;
	struct cds_wfcq_tail tail;
	bool urgent;
};

/* Return: 0 or a negative errno. */
int mailbox_open(struct mailbox *m);
void mailbox_close(struct mailbox *m);

/* Move the messages of @b to @m, if it is urgent. */
void mailbox_post(struct mailbox *m, struct mail_batch *b);

/* Initialise @b with all messages of @m. */
void mailbox_collect(struct mailbox *m, struct mail_batch *b);

void mail_batch_init(struct mail_batch *b);
void mail_batch_add(struct mail_batch *b, struct cds_wfcq_node *node, bool urgent);

/* Remove the oldest message. Return: NULL if there is none. */
struct cds_wfcq_node *mail_batch_next(struct mail_batch *b);

#endif
