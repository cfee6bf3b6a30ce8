/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * File arguments that are streams: "-", pipes, devices and inherited descriptors. A stream cannot
 * be renamed into place or read twice, so its data passes through a spool (backup/spool.h).
 *
 * Functions that return int print their error and return an enum xosctl_exit.
 */
#ifndef _XOS_XOSCTL_STREAM_H
#define _XOS_XOSCTL_STREAM_H

#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <sys/types.h>

/* Occupy closed standard descriptors, so that no socket or file takes their place. */
int stream_reserve_standard(void);

/* Fail if any output so far could not be written. */
int stream_flush_stdout(void);

/*
 * As stream_flush_stdout(), but the reader of a pipe or Unix socket must also have taken all output. @unread is set,
 * without an error, if that reader has gone first.
 */
int stream_drain_stdout(bool *unread);

/* Record that lines are read from standard input. */
void stream_note_stdin(void);

/* Call before reading all of standard input. Fails if some of it has been read. */
int stream_claim_stdin(void);

bool stream_is_output(const char *path);
bool stream_is_stdout(const char *path);

/* Fail if binary data written to @path would reach a terminal or be mixed with messages. */
int stream_check_binary(const char *path);

/* Fail if the name of a new file is probably a command, such as "list" or "verfy". */
int stream_check_name(const char *path);

/* The file to replace when writing to @path: the target if it is a symbolic link. */
int stream_target(const char *path, char out[PATH_MAX]);

/* Return: 0 or an errno. */
int stream_copy(FILE *from, FILE *to);

/* Read exactly @len bytes at @at. This may move the position of a stream without a descriptor. */
[[nodiscard]] bool stream_read_at(FILE *f, void *to, size_t len, off_t at);

/* Close *@f unless it is NULL, and set it to NULL. */
void stream_close(FILE **f);

/* Delete a directory with its contents, if it exists. Return: 0, or -1 and errno. */
int stream_remove_tree(const char *path);

/* Copy all of the seekable file @from to the stream @path. */
int stream_deliver(FILE *from, const char *path);

/* Open a file or a stream for reading. The result is seekable, and NULL after an error. */
int stream_open_input(const char *path, FILE **out);

const char *stream_temp_dir(void);

/* Create a file without a name in stream_temp_dir(). */
int stream_temp_file(FILE **out);

/* The same in memory, for a few megabytes. */
int stream_memory_file(FILE **out);

/* Report the errno @err of such a file. The message begins with this text. */
#define STREAM_TEMP_UNWRITABLE "cannot write a temporary file"
int stream_temp_failed(int err);

/* A temporary file on the file system of @dir. Return: NULL with errno after an error. */
FILE *stream_unnamed_file(const char *dir);

#endif
