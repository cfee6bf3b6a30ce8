/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The C interface of RocksDB, loaded on first use. Linking it would cost every agent and every run of
 * xosctl its start-up time and memory, although only large stores need it.
 */
#ifndef _XOS_STORE_ROCKSDB_LIBRARY_H
#define _XOS_STORE_ROCKSDB_LIBRARY_H

#include <rocksdb/c.h>

/* clang-format off */
#define ROCKSDB_FUNCTIONS(X)					\
	X(close)						\
	X(create_default_env)					\
	X(create_iterator)					\
	X(create_snapshot)					\
	X(env_destroy)						\
	X(env_set_low_priority_background_threads)		\
	X(flush)						\
	X(flushoptions_create)					\
	X(flushoptions_destroy)					\
	X(free)							\
	X(get_options_from_string)				\
	X(get_pinned)						\
	X(iter_destroy)						\
	X(iter_get_error)					\
	X(iter_key)						\
	X(iter_next)						\
	X(iter_seek)						\
	X(iter_valid)						\
	X(iter_value)						\
	X(open)							\
	X(open_for_read_only)					\
	X(options_add_compact_on_deletion_collector_factory)	\
	X(options_create)					\
	X(options_destroy)					\
	X(options_set_create_if_missing)			\
	X(options_set_error_if_exists)				\
	X(options_set_max_open_files)				\
	X(pinnableslice_destroy)				\
	X(pinnableslice_value)					\
	X(property_int)						\
	X(readoptions_create)					\
	X(readoptions_destroy)					\
	X(readoptions_set_fill_cache)				\
	X(readoptions_set_iterate_upper_bound)			\
	X(release_snapshot)					\
	X(set_options)						\
	X(suggest_compact_range)				\
	X(write)						\
	X(writebatch_create)					\
	X(writebatch_delete)					\
	X(writebatch_destroy)					\
	X(writebatch_put)					\
	X(writebatch_singledelete)				\
	X(writeoptions_create)					\
	X(writeoptions_destroy)					\
	X(writeoptions_set_sync)
/* clang-format on */

/* Each member is the function of that name with the prefix "rocksdb_". */
struct rocksdb_library {
#define ROCKSDB_MEMBER(name) __typeof__(rocksdb_##name) *(name);
	ROCKSDB_FUNCTIONS(ROCKSDB_MEMBER)
#undef ROCKSDB_MEMBER
};

/* Return: the functions, or NULL with a message in @reason (STORE_REASON_MAX bytes). */
const struct rocksdb_library *rocksdb_library_load(char *reason);

#endif
