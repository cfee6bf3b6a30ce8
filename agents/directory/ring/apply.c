// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The steps of one change in a transaction of write.c. A record, its keys in the indexes and its
 * entry in the change log are written together, so neither can disagree with the record.
 */
#include <directory/dir_priv.h>

#include <common/base/assert.h>
#include <common/base/mutant.h>
#include <directory/migrate/record1.h>

/* A record and its bytes, which are empty if there is no record. */
struct stored {
	struct bytes bytes;
	struct wire_dir_record m;
};

static const struct stored nothing;

static void put_key(struct dir_writer *w, const uint8_t *key, uint16_t len, struct bytes value)
{
	if (len)
		writer_step(w, TXN_WRITE, bytes_of(key, len), value);
}

static void delete_key(struct dir_writer *w, const uint8_t *key, uint16_t len)
{
	if (len)
		writer_step(w, TXN_DELETE, bytes_of(key, len), nothing.bytes);
}

/* Free memory of the writer, for a value that used() then claims. */
static struct buf unused(struct dir_writer *w)
{
	return buf_of(w->mem.data + w->mem.len, w->mem.cap - w->mem.len);
}

static struct bytes used(struct dir_writer *w, const struct buf *b)
{
	w->mem.len += b->len;
	return buf_bytes(b);
}

static void log_change(struct dir_writer *w, const struct stored *old, const struct stored *new)
{
	const struct wire_dir_change c = { .before = old->bytes,
					   .has_before = old->bytes.len != 0,
					   .after = new->bytes,
					   .has_after = new->bytes.len != 0 };
	uint8_t key[RING_DIR_KEY_MAX];
	struct buf b = unused(w);

	xassert(!wire_dir_change_encode(&c, &b));
	w->head.last++;
	w->logged = true;
	put_key(w, key, dir_index_log(&w->space, w->head.last, key), used(w, &b));
	if (w->head.last - w->head.first > w->d->cfg.log_keep)
		delete_key(w, key, dir_index_log(&w->space, ++w->head.first, key));
}

static uint16_t expiry_key(const struct dir_writer *w, const struct dir_write *c,
			   const struct stored *r, uint8_t out[RING_DIR_KEY_MAX])
{
	return dir_index_expiry(&w->space, dir_record_end_ms(&r->m), bytes_of(c->key, c->key_len),
				out);
}

/* Remove a record from all indexes. */
static void unlink_record(struct dir_writer *w, const struct dir_write *c, const struct stored *r)
{
	uint8_t key[RING_DIR_KEY_MAX];

	if (!r->bytes.len)
		return;
	dir_record_attrs(&r->m, &w->d->set);
	for (uint32_t i = 0; i <= DIR_INDEX_KEY && !MUTANT(dir_index_kept); i++)
		delete_key(w, key, dir_index_place(&w->space, i, &r->m, &w->d->set, key));
	if (record1_is(&r->m))
		return;
	delete_key(w, key, expiry_key(w, c, r, key));
	w->head.records -= w->head.records != 0;
}

static void link_record(struct dir_writer *w, const struct dir_write *c, const struct stored *r)
{
	uint8_t key[RING_DIR_KEY_MAX];

	dir_record_attrs(&r->m, &w->d->set);
	for (uint32_t i = 0; i <= DIR_INDEX_KEY; i++)
		put_key(w, key, dir_index_place(&w->space, i, &r->m, &w->d->set, key), r->bytes);
	put_key(w, key, expiry_key(w, c, r, key), nothing.bytes);
	put_key(w, c->key, c->key_len, r->bytes);
	w->head.records++;
}

int apply_store(struct dir_writer *w, const struct dir_write *c, const struct wire_dir_record *m)
{
	struct buf b = unused(w);

	if (wire_dir_record_encode(m, &b) || b.len > DIR_RECORD_MAX)
		return -EMSGSIZE;
	link_record(w, c, &(struct stored){ .bytes = used(w, &b), .m = *m });
	return 0;
}

static void remove_record(struct dir_writer *w, const struct dir_write *c, const struct stored *r)
{
	unlink_record(w, c, r);
	delete_key(w, c->key, c->key_len);
	log_change(w, r, &nothing);
}

/* Compared by value: a record may be encoded with or without the spellings of its numbers. */
static bool same_attributes(struct directory *d, const struct stored *a, const struct stored *b)
{
	struct attr x, y;

	dir_record_attrs(&a->m, &d->set);
	dir_record_attrs(&b->m, &d->shown);
	if (d->set.n != d->shown.n || a->m.has_written != b->m.has_written)
		return false;
	for (uint32_t i = 0; i < d->set.n; i++) {
		attr_set_at(&d->set, i, &x);
		attr_set_at(&d->shown, i, &y);
		if (!bytes_eq(x.name, y.name) || x.type != y.type || x.unit != y.unit ||
		    x.num != y.num || !bytes_eq(x.text, y.text))
			return false;
	}
	return true;
}

static int provide(struct dir_writer *w, struct dir_write *c, const struct stored *old, bool live)
{
	uint64_t version = task_stamp(w->d);
	struct buf b = unused(w);
	struct stored new;

	if (w->space.quota && w->head.records >= w->space.quota && !old->bytes.len)
		return -EDQUOT;
	/* Another node, whose clock is ahead, may have written the old version. */
	if (old->bytes.len && version <= dir_record_version(&old->m))
		version = dir_record_version(&old->m) + 1;
	if (wire_dir_record_decode(c->request.record, &new.m))
		return -EBADMSG;
	if (new.m.has_written)
		new.m.written = version;
	else
		new.m.version = version;
	if (wire_dir_record_encode(&new.m, &b))
		return -EMSGSIZE;
	new.bytes = used(w, &b);
	xassert(!wire_dir_record_decode(new.bytes, &new.m));
	c->stamp = version;
	unlink_record(w, c, old);
	link_record(w, c, &new);
	if (old->bytes.len && !live)
		log_change(w, old, &nothing);
	if (!live || !same_attributes(w->d, old, &new))
		log_change(w, live ? old : &nothing, &new);
	return 0;
}

static int change(struct dir_writer *w, struct dir_write *c, const struct stored *old, bool live)
{
	const struct wire_forward_change *op = &c->request;

	if (!op->record.len && !live)
		return -ESRCH;
	if (op->has_if_version && op->if_version != (live ? dir_record_version(&old->m) : 0))
		return -EEXIST;
	if (live && !dir_may_replace(w->d, op->user, &old->m))
		return -EPERM;
	if (op->record.len && op->default_ttl && live && old->m.has_written)
		return -EALREADY;
	if (op->record.len)
		return provide(w, c, old, live);
	remove_record(w, c, old);
	return 0;
}

/* A restore can leave a key in the expiry index whose record is gone or has another time. */
static int expire(struct dir_writer *w, uint32_t i, const struct stored *old, bool live)
{
	const struct dir_write *c = w->member[i];
	bool current = !record1_is(&old->m) && dir_record_end_ms(&old->m) == c->due_ms;
	bool orphan = w->due[i] && !w->due[i]->status && !current;

	if (orphan) {
		delete_key(w, w->due[i]->key.data, (uint16_t)w->due[i]->key.len);
		w->head.records -= w->head.records != 0;
	}
	if (!old->bytes.len || live)
		return orphan ? 0 : -ESRCH;
	remove_record(w, c, old);
	return 0;
}

static int watch(struct dir_writer *w)
{
	const struct env_peer *self = &w->d->kad.self;
	uint32_t i = 0;

	while (i < w->watchers_n && !xos_id_eq(&w->watcher[i].node.id, &self->id))
		i++;
	if (i == WIRE_DIR_WATCHERS_MAX)
		return -ENOSPC;
	w->watchers_n += i == w->watchers_n;
	w->watcher[i] = (struct wire_dir_watcher){ .node = { self->id, self->addr },
						   .until = txn_now(w->d->cfg.txns) + WATCH_US };
	return 0;
}

int apply_change(struct dir_writer *w, uint32_t i)
{
	struct dir_write *c = w->member[i];
	struct stored old;
	bool live;

	if (c->kind == WRITE_WATCH)
		return watch(w);
	if (c->kind == WRITE_MIGRATE)
		return record1_convert(w, i);
	old.bytes = w->record[i]->value;
	if (!old.bytes.len || wire_dir_record_decode(old.bytes, &old.m))
		old = nothing;
	live = old.bytes.len && ring_dir_left(w->d, &old.m);
	if (w->rivals[i] && w->rivals[i]->number)
		return -EEXIST;
	return c->kind == WRITE_RECORD ? change(w, c, &old, live) : expire(w, i, &old, live);
}
