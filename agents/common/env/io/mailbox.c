// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/env/io/mailbox.h>

#include <errno.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <common/base/tsan.h>

int mailbox_open(struct mailbox *m)
{
	__cds_wfcq_init(&m->head, &m->tail);
	m->fd = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
	return m->fd < 0 ? -errno : 0;
}

void mailbox_close(struct mailbox *m)
{
	if (m->fd >= 0)
		close(m->fd);
}

void mailbox_post(struct mailbox *m, struct mail_batch *b)
{
	if (!b->urgent)
		return;
	b->urgent = false;
	tsan_release(m);
	if (__cds_wfcq_splice_blocking(&m->head, &m->tail, &b->head, &b->tail) ==
	    CDS_WFCQ_RET_DEST_EMPTY)
		eventfd_write(m->fd, 1);
}

void mailbox_collect(struct mailbox *m, struct mail_batch *b)
{
	eventfd_t count;

	/* Before the queue is emptied, or this could consume the wake-up of the next batch. */
	eventfd_read(m->fd, &count);
	mail_batch_init(b);
	__cds_wfcq_splice_blocking(&b->head, &b->tail, &m->head, &m->tail);
	tsan_acquire(m);
}

void mail_batch_init(struct mail_batch *b)
{
	__cds_wfcq_init(&b->head, &b->tail);
	b->urgent = false;
}

void mail_batch_add(struct mail_batch *b, struct cds_wfcq_node *node, bool urgent)
{
	cds_wfcq_node_init(node);
	cds_wfcq_enqueue(&b->head, &b->tail, node);
	b->urgent |= urgent;
}

struct cds_wfcq_node *mail_batch_next(struct mail_batch *b)
{
	return __cds_wfcq_dequeue_blocking(&b->head, &b->tail);
}
