/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The commands of "xosctl vnode" for unmodified programs. All return an enum xosctl_exit. */
#ifndef _XOS_XOSCTL_PROGRAM_H
#define _XOS_XOSCTL_PROGRAM_H

#include <stdio.h>

#include "vnode/vnode_backup.h"
#include "words.h"

#define PROGRAM_MAIN_WORDS(X)                                                                \
	X(ONE, "image", "REFERENCE", image_type, spec.image, "OCI image that has its files") \
	X(ONE, "entrypoint", "FILE", entrypoint_type, spec, "replaces that of the image")    \
	X(ONE, "data", "DIRECTORY", data_type, spec.data,                                    \
	  "where it sees its replicated directory; by default none, or the image's volume")  \
	X(COMMAS, "port", "PORTS", ports_type, ports, "where the program listens, if at all")
#define PROGRAM_CREATION_WORDS(X)                                                         \
	X(PATH, "from", "DIRECTORY", source_type, from, "first contents of a new volume") \
	X(ONE, "replicas", "N", replicas_type, replicas,                                  \
	  "number of replicas; 3 for a new program")                                      \
	X(ONE, "where", "QUERY", where_type, where, "selects their machines")
#define PROGRAM_WORDS(X)                                                                       \
	X(ONE, "user", "USER", word_text, spec.user,                                           \
	  "the account that runs it; by default nobody, or that of the image")                 \
	X(COMMAS, "listen", "PORTS", ports_type, listens,                                      \
	  "for each port, where clients connect on the machines; by default off")              \
	X(ONE, "source", "client|local", client_type, spec.source,                             \
	  "it sees each client's own address (the default), or 127.0.0.1")                     \
	X(ONE, "hostname", "NAME", hostname_type, spec.hostname,                               \
	  "its host name on every machine; by default its own name")                           \
	X(ONE, "size", "SIZE", size_type, size, "size of the volume; 10G for a new one")       \
	X(PAIRS, "env", "NAME=VALUE", env_type, spec.env,                                      \
	  "environment; a value may be {secret: NAME}")                                        \
	X(PAIRS, "secret", "NAME=SECRET", env_type, spec.secrets,                              \
	  "variables that get the value of a secret")                                          \
	X(PAIRS, "secret-file", "PATH=SECRET", files_type, spec.secret_files,                  \
	  "files that get the value of a secret")                                              \
	X(FLAG, "shared-parents", "", word_flag, spec.shared_parents,                          \
	  "it gets the machine's directories above its volume, not private copies")            \
	X(FLAG, "shared-tmp", "", word_flag, spec.shared_tmp,                                  \
	  "it gets the machine's temporary directories, not private ones")                     \
	X(FLAG, "volatile-files", "", word_flag, spec.volatile_files,                          \
	  "it may create files that a restart loses: above its volume, or in HOME")            \
	X(COMMAS, "local-ports", "PORTS", local_ports_type, spec.local_ports,                  \
	  "ports that it reaches on the machine's loopback, or all; by default none")          \
	X(ONE, "memory", "SIZE", memory_type, spec.memory, "memory limit")                     \
	X(ONE, "cpu", "N", cpu_type, spec.cpu, "CPU limit, such as 0.5 or 2")                  \
	X(ONE, "start-timeout", "TIME", seconds_type, spec.start_timeout,                      \
	  "how long a start may make no progress; by default 60s")                             \
	X(ONE, "stop-signal", "SIGNAL", signal_type, spec.stop_signal,                         \
	  "tells it to exit; by default TERM, or that of the image")                           \
	X(ONE, "stop-timeout", "TIME", seconds_type, spec.stop_timeout,                        \
	  "how long it may take to exit; by default 10s")                                      \
	X(FLAG, "stopped", "", word_flag, spec.stopped, "it does not run, and keeps its data") \
	X(ONE, "check", "TEXT", check_type, spec.check,                                        \
	  "shell command or HTTP path that tests it")                                          \
	X(FLAG, "http", "", word_flag, spec.http, "clients speak HTTP")                        \
	X(FLAG, "nosync", "", word_flag, spec.nosync,                                          \
	  "it syncs its own files, so its output does not wait for that")                      \
	X(FLAG, "proxy", "", word_flag, spec.proxy,                                            \
	  "connections begin with a PROXY protocol header")                                    \
	X(ONE, "vip", "ADDRESS", vip_type, spec, "an address at which clients connect")        \
	X(COMMAS, "https", "NAME", site_names_type, spec.https,                                \
	  "host names at the vip, which it then shares; their certificates come by ACME")

#define PROGRAM_RUN_USAGE                                                        \
	"NAME" PROGRAM_MAIN_WORDS(WORD_USAGE) PROGRAM_CREATION_WORDS(WORD_USAGE) \
		PROGRAM_WORDS(WORD_USAGE) " [ -- COMMAND... ]"
#define PROGRAM_RESTART_USAGE \
	"NAME" PROGRAM_MAIN_WORDS(WORD_USAGE) PROGRAM_WORDS(WORD_USAGE) " [ -- COMMAND... ]"

int program_run_cmd(struct args *args);
int program_restart_cmd(struct args *args);
int program_stop_cmd(struct args *args);
int program_start_cmd(struct args *args);
int program_pull_cmd(struct args *args);
int program_grow_cmd(struct args *args);
int program_move_cmd(struct args *args);
int program_status_cmd(struct args *args);
int program_logs_cmd(struct args *args);
int program_exec_cmd(struct args *args);
int program_export_cmd(struct args *args);

/* @replicas and @where are recorded for a restore. */
struct backup_file;
int program_backup(struct bytes name, struct backup_file *to, uint32_t replicas, struct bytes where,
		   const char **lacks);
/* Does the file begin as the backup of a program? */
bool program_backup_is(FILE *f);
int program_backup_verify(FILE *f, const char *path);
int program_backup_check(FILE *f, const char *path);
/* Return: a secret that the program in a checked backup needs to run and @s lacks, or NULL. */
const char *program_backup_missing_secret(FILE *f, const struct desired_state *s);
int program_backup_restore(struct vnode_restore *from, enum vnode_restore_step step);
/* A program gets its definition when its volume is complete. */
int program_is_defined(struct bytes name, bool *defined);
/*
 * Store a program's vip without its owner. It then keeps its options while the program is absent,
 * and the restored program takes it over.
 */
int program_vip_release(const struct desired_entry *vip);

#endif
