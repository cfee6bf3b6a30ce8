/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef _XOS_XOSCTL_PROGRAM_IMPL_H
#define _XOS_XOSCTL_PROGRAM_IMPL_H

#include <common/wire/program_spec.h>
#include <grid/desired/state.h>
#include <vnode/volume/volume.h>

#include "agent.h"
#include "program.h"

#define POLL_US	     50000
#define POLLS_IN_S   (1000000 / POLL_US)
#define START_POLLS  (60 * POLLS_IN_S)
/* What vnoded makes of 0 replicas. */
#define PROGRAM_REPLICAS 3
#define TOLERATE_ALL UINT32_MAX
/* For printf("%.*s"). */
#define TEXT(b)	     (int)(b).len, (const char *)(b).data

/**
 * struct remote - a program at vnoded
 * @name: of its virtual node
 * @group: from its creation or first status; no request reaches a later program of that name
 * @here: requests go to the local replica instead of the leader
 * @reply: to the last request, until the next
 * @error: its errno
 * @tolerated: an errno that is not reported as a failure, or TOLERATE_ALL
 * @status: from the last remote_status()
 * @reply_memory: backs @reply
 * @status_memory: backs @status
 */
struct remote {
	struct bytes name;
	uint64_t group;
	bool here;
	struct bytes reply;
	uint32_t error;
	uint32_t tolerated;
	struct wire_prog_status status;
	uint8_t reply_memory[WIRE_VH_REPLY_MAX];
	uint8_t status_memory[WIRE_VH_REPLY_MAX];
};

/* The value of "port" or "listen"; 0 is off. */
struct port_list {
	bool given;
	uint32_t n;
	uint16_t v[WIRE_PROG_PORTS_MAX];
};

/* The options of a program. definition_encode() merges @ports and @listens into @spec. */
struct definition {
	struct wire_prog_spec spec;
	uint64_t size;
	const char *from;
	unsigned long replicas;
	const char *where;
	struct wire_addr_list prefer;
	bool data_given;
	/* For a restore; as in prog-spec. */
	bool shares_ports;
	/* For a restore: it starts with the replicas that fit, and stopped if it fits nowhere. */
	bool takes_fewer;
	/* For a restore in place: unless it is 0, it gets at least so many, and is never stopped. */
	uint32_t replicas_min;
	/* For a restore: no machine matches @where, so it starts on others. */
	bool unmatched;
	/* For a grid file: programs that have one of its host names are about to give it up. */
	bool takes_names;
	struct bytes fallback;
	/* Its primary deletes the new program if it does not start. */
	bool on_trial;
	/* Where to get an image that the program does not have yet. */
	struct oci_source *new_image;
	/* The first contents of its volume, if they have been made from @from already. */
	FILE *volume;
	struct port_list ports;
	struct port_list listens;
	struct wire_prog_port merged[WIRE_PROG_PORTS_MAX];
	uint8_t command[WIRE_PROG_WORDS_MAX];
	uint8_t env[WIRE_PROG_WORDS_MAX];
	uint8_t secrets[WIRE_PROG_SPEC_SECRETS_LEN_MAX];
	uint8_t secret_files[WIRE_PROG_SPEC_SECRET_FILES_LEN_MAX];
	uint8_t encoded[WIRE_VOL_META_MAX];
};

/* The input (gridfile/inputs.h) for the image that a command line names. */
#define DEFINITION_IMAGE "image"

/* Damaged extents of a download, and the numbers of the first bad blocks, each after a space. */
struct damage {
	uint64_t extents;
	char blocks[1024];
};

/* Takes one encoded vol-change. */
typedef int (*change_fn)(void *ctx, struct bytes change);
/* Passes all contents of a volume to @take. */
typedef int (*contents_fn)(void *from, change_fn take, void *ctx);

/* remote.c */
int remote_name(struct args *args, struct remote *r);
int remote_call(struct remote *r, const struct wire_msg *type, const void *m);
[[nodiscard]] int remote_decode(const struct remote *r, const struct wire_msg *type, void *out);
int remote_status(struct remote *r);
/* The same, but from the local replica if its group has no leader. */
int remote_status_anyway(struct remote *r);
/* Does this machine have a replica? */
bool remote_is_local(struct remote *r);
int remote_print_logs(struct remote *r, struct wire_prog_logs *cursor, FILE *to);

/* values.c */
extern const struct word_type ports_type, local_ports_type, client_type, hostname_type, memory_type,
	cpu_type, seconds_type, signal_type;
void show_mebibytes(const void *member, const struct word *w, struct fields *out);
int ports_merge(struct definition *d);

/* definition.c */
extern const struct word program_words[];
/* A new program before its options are read. Commands and grid files have no other defaults. */
void definition_init(struct definition *d, struct bytes name);
/* Can a program with the specification @old become @d? */
int definition_check_change(const struct definition *d, const struct wire_prog_spec *old);
int definition_size(struct args *args, uint64_t *size);
int definition_parse(struct args *args, struct definition *d);
/* Check @d, give it its defaults, and set the size and meta of @out. */
[[nodiscard]] int definition_encode(struct definition *d, struct wire_vol_config *out);

/* run.c: create the virtual node, fill its volume, and start the program. */
int program_create(struct remote *r, struct definition *d, contents_fn contents, void *from);
/* The same with a new file system, and wait. A program that does not start is deleted. */
int program_run(struct remote *r, struct definition *d);
/* Has its present definition failed? Right after an undo, the failures are still those of the undone one. */
bool program_is_failing(const struct wire_prog_status *s);
/* Is it a program whose primary has no definition? Prints nothing. */
bool program_is_unfinished(struct remote *r);
/* Delete what an interrupted creation or restore has left, unless it is still in progress. */
int program_discard_unfinished(struct remote *r);
/* Restart with another definition, after remote_status(). */
int program_change(struct remote *r, struct definition *d);
/* Check @d against the grid: its secrets, its ports and its vip. */
int program_check(const struct remote *r, const struct definition *d);
int program_check_in(const struct desired_state *s, struct bytes name, const struct definition *d);
int program_check_secrets(const struct desired_state *s, const struct definition *d);
/* Wait for a new program. Without @keep, it is deleted if it does not start. */
int program_await_new(struct remote *r, bool keep);
/* Wait until @version serves, or has stopped if it is to. EXIT_REFUSED: it has failed. */
int program_await(struct remote *r, uint64_t version);
/* Wait for an undeleted program. One that has never started is stopped, or its primary would delete it again. */
int program_await_return(struct remote *r);

/* vnode/delete.c: delete the program if it still has the group and the version that @r has seen. */
int program_discard(const struct remote *r);

/* vip.c; both do nothing for a program without a vip. */
int program_vip_check(const struct desired_state *s, struct bytes name, const struct definition *d);
void program_vip_await(const struct remote *r);

/* transfer.c */
int transfer_upload(struct remote *r, contents_fn contents, void *from);
/*
 * Changes that, applied in order, give the volume at one moment. Call remote_status_anyway() first.
 * Updates @r->status. A block that cannot be repaired is a failure, unless @damage is given.
 */
int transfer_download(struct remote *r, change_fn take, void *ctx, struct damage *damage);

/* pipeline.c: fetch extents from the primary. Each pass begins with a reset. @out lasts until the next call. */
void pipeline_reset(void);
bool pipeline_fetch(const struct remote *r, const struct wire_vol_fetch *m,
		    struct wire_vol_batch *out);
/* Send whole pieces of the file @fd from the position of @m on, and advance that. Return: all were stored. */
bool pipeline_store(const struct remote *r, struct wire_prog_store *m, int fd);

/* image.c */
/* Could image_create() copy @from, which may be NULL, for a program that sees it at @data? */
int image_check(const char *from, struct bytes data);
/* This needs root only for a @from. */
int image_create(FILE *image, uint64_t size, const char *from, const struct wire_prog_spec *spec);
int image_contents(void *image, change_fn take, void *ctx);

#endif
