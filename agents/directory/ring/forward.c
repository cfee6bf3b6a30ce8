// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Forwarding of the changes of a contended namespace (kv/runner/forward/forward.h). The origin has
 * checked the access to the namespace, and the delegate checks the authors of the records.
 */
#include <directory/dir_priv.h>

#include <common/base/heap.h>
#include <common/base/minmax.h>
#include <common/base/mutant.h>

_Static_assert(WIRE_FORWARD_CHANGE_KEY_LEN_MAX == RING_DIR_KEY_MAX &&
		       WIRE_FORWARD_SPACE_INDEXES_COUNT_MAX == DIR_INDEX_MAX,
	       "limits of a forwarded change");

/* --- the origin ----------------------------------------------------------------- */

static void forwarded(void *ctx, int status, struct bytes results, struct dht_version version)
{
	struct dir_writer *w = ctx;
	struct wire_forward_result m;
	size_t at = 0;

	if (status == -ECANCELED) {
		writer_retry(w);
		return;
	}
	for (uint32_t i = 0; !status && i < w->n; i++) {
		if (!forward_list_decode(results, &at, &wire_forward_result_set, &m)) {
			status = -ETIMEDOUT;
		} else if (w->member[i]) {
			w->member[i]->status = -m.error;
			w->member[i]->stamp = m.number;
		}
	}
	changes_announce(w->d, bytes_str(w->space.name), NULL, 0);
	writer_end(w, status);
}

static bool space_encode(const struct dir_space *s, struct buf *list)
{
	struct bytes indexes[DIR_INDEX_MAX];
	const struct wire_forward_space m = { .name = bytes_str(s->name),
					      .quota = s->quota,
					      .indexes = { .v = indexes, .n = s->index_n } };

	for (uint32_t i = 0; i < s->index_n; i++)
		indexes[i] = bytes_str(s->index[i]);
	return forward_list_encode(list, &wire_forward_space_set, &m);
}

bool writer_forward(struct dir_writer *w, struct bytes head)
{
	struct forwarder *f = txns_forwarder(w->d->cfg.txns);
	struct buf list = buf_of(w->bytes, sizeof(w->bytes));
	uint64_t end_ns = UINT64_MAX;

	if (w->member[0]->remote || !forward_wanted(f, FORWARD_DIRECTORY, head) ||
	    !space_encode(&w->space, &list))
		return false;
	for (uint32_t i = 0; i < w->n; i++) {
		const struct dir_write *c = w->member[i];
		struct wire_forward_change m = c->request;

		m.key = bytes_of(c->key, c->key_len);
		m.due_ms = c->due_ms;
		m.has_due_ms = c->kind == WRITE_EXPIRE;
		if (c->remote || c->kind == WRITE_WATCH || c->kind == WRITE_MIGRATE ||
		    !forward_list_encode(&list, &wire_forward_change_set, &m))
			return false;
		end_ns = min_u64(end_ns, c->task->progress_ns + DIRECTORY_OP_NS);
	}
	w->committing = forward_send(f, FORWARD_DIRECTORY, head, buf_bytes(&list), &w->retry,
				     end_ns, forwarded);
	return w->committing;
}

/* --- the delegate --------------------------------------------------------------- */

/* @to is zeroed. */
static bool name_copy(char *to, size_t size, struct bytes name)
{
	return name.len && name.len < size && memcpy(to, name.data, name.len);
}

static bool remote_decode(struct dir_remote *r, struct bytes list)
{
	struct dir_space *s = &r->space;
	struct wire_forward_space space;
	size_t at = 0, pos = 0;
	struct bytes index;

	if (!forward_list_decode(list, &at, &wire_forward_space_set, &space) ||
	    !name_copy(s->name, sizeof(s->name), space.name))
		return false;
	s->backend = DIR_RING;
	s->quota = space.quota;
	while (wire_bytes_list_next(&space.indexes, &pos, &index)) {
		if (!name_copy(s->index[s->index_n++], sizeof(*s->index), index))
			return false;
	}
	for (; at < list.len && r->n < WRITE_BATCH; r->n++) {
		struct dir_write *c = &r->write[r->n];
		struct wire_forward_change *m = &c->request;

		if (!forward_list_decode(list, &at, &wire_forward_change_set, m) ||
		    !dir_owns_key(m->key) || m->record.len > DIR_RECORD_MAX)
			return false;
		c->remote = r;
		c->kind = m->has_due_ms ? WRITE_EXPIRE : WRITE_RECORD;
		c->due_ms = m->due_ms;
		c->key_len = (uint16_t)m->key.len;
		memcpy(c->key, m->key.data, m->key.len);
	}
	return r->n && at == list.len;
}

bool writer_serve(void *ctx, struct forward_job *job, struct bytes key, struct bytes operations)
{
	struct directory *d = ctx;
	struct dir_remote *r = heap_alloc(dht_heap(d->cfg.dht), sizeof(*r) + operations.len);

	if (!r)
		return false;
	*r = (struct dir_remote){ .job = job };
	operations.data = memcpy(r->operations, operations.data, operations.len);
	if (!remote_decode(r, operations)) {
		heap_free(dht_heap(d->cfg.dht), r);
		return false;
	}
	cds_list_add_tail(&r->write->node, &d->writes);
	write_schedule(d);
	return true;
}

static bool ends_job(const struct dir_write *m)
{
	return m == &m->remote->write[m->remote->n - 1];
}

void writer_respond(struct dir_writer *w, struct dir_write *m, int status)
{
	struct dir_remote *r = m->remote;

	if (!ends_job(m))
		return;
	forward_respond(txns_forwarder(w->d->cfg.txns), r->job,
			status ? bytes_of(NULL, 0) : buf_bytes(&r->results), w->commit.version);
	heap_free(dht_heap(w->d->cfg.dht), r);
}

void writer_remotes_check(struct dir_writer *w, uint64_t *until)
{
	uint32_t kept = 0;

	for (uint32_t i = 0; i < w->n; i++) {
		struct dir_write *m = w->member[i];

		w->member[kept++] = m;
		if (!m->remote || !ends_job(m) ||
		    forward_job_valid(txns_forwarder(w->d->cfg.txns), m->remote->job, until))
			continue;
		kept -= m->remote->n;
		writer_respond(w, m, -ECANCELED);
	}
	w->n = kept;
}

void writer_receipts(struct dir_writer *w)
{
	for (uint32_t i = 0; i < w->n; i++) {
		struct dir_remote *r = w->member[i]->remote;
		struct txn_step step[2];

		if (!r || !ends_job(w->member[i]))
			continue;
		r->results = buf_of(r->results_mem, sizeof(r->results_mem));
		for (const struct dir_write *c = r->write; c < r->write + r->n; c++) {
			const struct wire_forward_result m = { .error = (uint8_t)-c->status,
							       .number = c->stamp };
			bool fits = forward_list_encode(&r->results, &wire_forward_result_set, &m);

			xassert(fits);
		}
		forward_receipt_steps(r->job, buf_bytes(&r->results), step);
		for (uint32_t k = 0; k < 2 && !MUTANT(forward_directory_unfenced); k++)
			writer_do(w, &step[k]);
	}
}
