// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Synchronisation objects by address, and their names. A name is the same on
 * all replicas: the file and the offset of an object that lies in one; for
 * others the thread that made it, and that it was its n-th. Addresses differ.
 */
#include "runtime.h"

#include <dlfcn.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <common/base/index.h>
#include <common/base/siphash.h>

#define BUCKETS 4096

struct entry {
	struct vn_object o;
	struct index_node node;
};

static struct index_node *bucket[BUCKETS];
static struct index table = { .bucket = bucket, .mask = BUCKETS - 1 };

static uint64_t hash_of(const void *addr)
{
	return ((uintptr_t)addr >> 3) * 0x9e3779b97f4a7c15ULL >> 52;
}

static struct entry *find(const void *addr)
{
	struct entry *e;

	index_for_each_hash(e, &table, hash_of(addr), node) {
		if (e->o.addr == addr)
			break;
	}
	return e;
}

static uint64_t name_of(const void *addr, bool *in_file)
{
	static const uint64_t key[2] = { 0x786f7320766e6f64ULL, 0x65206f626a656374ULL };
	const char *file;
	Dl_info info;

	*in_file = dladdr(addr, &info) && info.dli_fname;
	if (*in_file) {
		file = strrchr(info.dli_fname, '/');
		file = file ? file + 1 : info.dli_fname;
		return vsched_mix(siphash(key, file, strlen(file)),
				  (uint64_t)((const char *)addr - (const char *)info.dli_fbase));
	}
	return vsched_mix(vn_self->t.name, ++vn_self->t.inits);
}

/* The type that the C library's own initialisation wrote into the mutex. */
static enum vmutex_kind type_of(const void *addr)
{
	switch (((const pthread_mutex_t *)addr)->__data.__kind & 3) {
	case PTHREAD_MUTEX_RECURSIVE_NP:
		return VMUTEX_RECURSIVE;
	case PTHREAD_MUTEX_ERRORCHECK_NP:
		return VMUTEX_ERRORCHECK;
	default:
		return VMUTEX_NORMAL;
	}
}

/* Under the lock. */
static void fill(struct vn_object *o, const void *addr, enum vn_kind kind, uint64_t name)
{
	o->addr = addr;
	o->kind = kind;
	o->type = kind == VN_MUTEX ? type_of(addr) : VMUTEX_NORMAL;
	if (kind != VN_COND)
		o->mutex = vsched_mutex(runtime.sched, name, o->type);
	if (kind != VN_MUTEX)
		o->cond = vsched_cond(runtime.sched);
	if ((kind != VN_COND && !o->mutex) || (kind != VN_MUTEX && !o->cond))
		runtime_die("too many mutexes and condition variables");
}

struct vn_object *object_known(const void *addr)
{
	struct entry *e;

	runtime_lock();
	e = find(addr);
	runtime_unlock();
	return e ? &e->o : NULL;
}

/*
 * Two threads may be about to make the same object; the first one's counts. The other one must
 * not make a mutex for a moment: it would get the decisions that wait for that name.
 */
static struct vn_object *object_add(const void *addr, enum vn_kind kind, uint64_t name,
				    bool compared)
{
	struct entry *fresh = calloc(1, sizeof(*fresh)), *e;

	if (!fresh)
		runtime_die("no memory");
	runtime_lock();
	e = find(addr);
	if (!e) {
		fill(&fresh->o, addr, kind, name);
		if (fresh->o.mutex)
			fresh->o.mutex->compared = compared;
		index_link(&table, &fresh->node, hash_of(addr));
		e = fresh;
		fresh = NULL;
	}
	runtime_unlock();
	free(fresh);
	return &e->o;
}

/*
 * Grants are not compared of what nobody initialised and lies in no file: whether another one had
 * its address before differs between replicas. Nor of a once, which each new host does again.
 */
static struct vn_object *object_get(const void *addr, enum vn_kind kind, bool initialised)
{
	struct vn_object *o = object_known(addr);
	uint64_t name;
	bool in_file;

	/* one that was never destroyed may have made room for another one */
	if (o && o->kind == kind && (kind != VN_MUTEX || o->type == type_of(addr)))
		return o;
	if (o)
		object_forget(addr);
	vn_inside++;
	name = name_of(addr, &in_file);
	o = object_add(addr, kind, name, (initialised || in_file) && kind != VN_ONCE);
	vn_inside--;
	return o;
}

struct vn_object *object_at(const void *addr, enum vn_kind kind)
{
	return object_get(addr, kind, false);
}

struct vn_object *object_new(const void *addr, enum vn_kind kind)
{
	object_forget(addr);
	return object_get(addr, kind, true);
}

int object_forget(const void *addr)
{
	struct entry *e;
	int err = 0;

	runtime_lock();
	e = find(addr);
	if (e && e->o.mutex)
		err = vsched_mutex_free(runtime.sched, e->o.mutex);
	if (e && !err) {
		e->o.mutex = NULL;
		err = e->o.cond ? vsched_cond_free(runtime.sched, e->o.cond) : 0;
	}
	if (e && !err) {
		index_del(&table, &e->node);
		free(e);
	}
	runtime_unlock();
	return -err;
}
