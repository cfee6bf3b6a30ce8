// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/rocksdb/library.h>

#include <dlfcn.h>
#include <pthread.h>
#include <stdio.h>

#include <common/store/database.h>

/* The Makefile gives the name that belongs to the installed headers. */
#ifndef ROCKSDB_SONAME
#define ROCKSDB_SONAME "librocksdb.so"
#endif

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct rocksdb_library library;
static bool loaded;

/* The library is never unloaded: its threads outlive the databases. */
static bool functions_find(void)
{
#define ROCKSDB_ENTRY(name) { "rocksdb_" #name, (void **)&library.name },
	static const struct {
		const char *name;
		void **address;
	} all[] = { ROCKSDB_FUNCTIONS(ROCKSDB_ENTRY) };
	void *handle = dlopen(ROCKSDB_SONAME, RTLD_LAZY | RTLD_LOCAL);

	for (size_t i = 0; handle && i < sizeof(all) / sizeof(*all); i++) {
		*all[i].address = dlsym(handle, all[i].name);
		if (!*all[i].address)
			return false;
	}
	return handle;
}

const struct rocksdb_library *rocksdb_library_load(char *reason)
{
	bool found;

	pthread_mutex_lock(&lock);
	found = loaded = loaded || functions_find();
	pthread_mutex_unlock(&lock);
	if (found)
		return &library;
	snprintf(reason, STORE_REASON_MAX, "RocksDB cannot be loaded; install it: %s", dlerror());
	return NULL;
}
