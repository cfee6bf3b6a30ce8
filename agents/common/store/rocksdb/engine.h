/* SPDX-License-Identifier: GPL-2.0-or-later */
/* RocksDB as a storage engine. */
#ifndef _XOS_STORE_ROCKSDB_ENGINE_H
#define _XOS_STORE_ROCKSDB_ENGINE_H

#include <common/store/engine.h>

/* Open the existing database beside @file. Return: as rocks_open(). */
int rocks_engine_open(const char *file, const struct engine_errors *errors, struct engine **out,
		      char *reason);

#endif
