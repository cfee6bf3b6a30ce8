/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Reports of a process that ends abnormally. The agents write no core dumps, because their memory
 * holds keys, so the log must show where one crashed.
 *
 * If the variable XOS_FAILURE_LOG names an existing file, the process also appends a line to it:
 * "PROGRAM[PID]: fatal signal NAME" or "PROGRAM[PID]: exit status N". The tests read that file.
 */
#ifndef _XOS_DAEMON_FATAL_H
#define _XOS_DAEMON_FATAL_H

/* Report fatal signals. @program must be a constant. */
void fatal_watch_signals(const char *program);

/* For an agent: also log the call stack, and record an exit status other than 0. */
void fatal_watch_agent(const char *program);

/* Log a broken rule that the agent survives, with the call stack, and record "PROGRAM[PID]: @what". */
void fatal_report_bug(const char *what);

/* The agent only checks its configuration, so its exit status is a result and is not recorded. */
void fatal_ignore_exit(void);

#endif
