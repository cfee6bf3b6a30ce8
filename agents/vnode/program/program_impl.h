/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef _XOS_VNODE_PROGRAM_PROGRAM_IMPL_H
#define _XOS_VNODE_PROGRAM_PROGRAM_IMPL_H

#include <common/wire/program_spec.h>
#include <vnode/volume/barrier.h>
#include <vnoded/vnoded.h>

#include "annex.h"
#include "link.h"

/* Latest output that "xosctl vnode logs" shows. */
#define PROGRAM_LOG_BYTES (256 * 1024)
#define PROGRAM_EXECS_MAX 32
#define PROGRAM_TEXT_MAX  400

/**
 * struct instance - one start of the program; see instance.c
 * @link: open while it has processes
 * @term: in which it was started
 * @version: of the configuration that it was started with
 * @stop_ns: its stop timeout
 * @secrets: program_secrets_version() at that time
 * @proxy: that configuration has the PROXY protocol
 * @source_client: it has "source client"
 * @device: its volume
 * @image: its container image
 * @sockets: delivers sockets of its network namespace, or -1
 * @addr: where it listens there
 * @available: free bytes of its file system; UINT64_MAX if unknown
 * @cpu_ms: CPU time that it has used to start
 * @first_sync: precedes the state "running"
 * @output: its standard output and error
 * @warning: a limit or protection that it lacks here, or ""
 * @execs: commands that run beside it
 */
struct instance {
	struct runner_link link;
	uint64_t term;
	uint64_t version;
	uint64_t stop_ns;
	uint64_t secrets;
	bool proxy;
	bool source_client;
	struct device *device;
	struct device *image;
	int sockets;
	struct xos_addr addr;
	uint64_t available;
	uint64_t cpu_ms;
	struct barrier_wait first_sync;
	struct output output;
	char warning[PROGRAM_TEXT_MAX];
	struct exec_session *execs[PROGRAM_EXECS_MAX];
};

/**
 * struct supervisor - when the program runs here; see supervisor.c
 * @state: current state
 * @since_ns: when it was entered
 * @not_before_ns: no start or transfer before then
 * @transfer: pass the leadership on instead of running the program
 * @transfer_to: tag of the target, or 0 for any
 * @full_transfer_ns: no transfer because of a full disk before then
 * @starts: of the program on this machine
 * @failures: consecutive ones
 * @failure: reason of the latest, or ""
 */
struct supervisor {
	enum wire_prog_state state;
	uint64_t since_ns;
	uint64_t not_before_ns;
	bool transfer;
	uint64_t transfer_to;
	uint64_t full_transfer_ns;
	uint64_t starts;
	uint32_t failures;
	char failure[PROGRAM_TEXT_MAX];
};

/* Whether this machine could take over; see problems.c. */
struct readiness {
	struct runner_link link;
	uint64_t next_ns;
	char found[PROGRAM_TEXT_MAX];
	char problem[PROGRAM_TEXT_MAX];
};

/**
 * struct startup - the latest start; see startup.c
 * @progress_ns: when it last made progress
 * @cpu_ms: CPU time of the program at that time
 * @bytes: device_transferred() at that time
 * @timeouts: starts of this configuration that have missed their deadline here
 * @propose_ns: the end of a trial is not proposed again before then
 * @failed_ns: when the trial of a new program failed, or 0
 */
struct startup {
	uint64_t progress_ns;
	uint64_t cpu_ms;
	uint64_t bytes;
	uint32_t timeouts;
	uint64_t propose_ns;
	uint64_t failed_ns;
};

/**
 * struct program_log - the latest output; see logs.c
 * @id: the source to which positions refer
 * @end: position after the last byte
 * @sent: the other replicas were sent the output before this position
 * @stored: bytes ever written to @ring
 * @copied: the last of them came from another machine
 * @leader: tag of the leader that was asked for missed output; 0 to ask again
 * @request_ns: no such request before then
 * @ring: the bytes
 */
struct program_log {
	uint64_t id;
	uint64_t end;
	uint64_t sent;
	uint64_t stored;
	bool copied;
	uint64_t leader;
	uint64_t request_ns;
	uint8_t ring[PROGRAM_LOG_BYTES];
};

/* The timer that xos-runner watches, and the time to which it is set. */
struct lease_timer {
	bool open;
	int fd;
	uint64_t end_ns;
};

struct program {
	struct replica *replica;
	struct vnoded *d;
	struct env *env;
	struct volume_disk *files;
	struct volume *volume;
	struct annex annex;
	struct barrier barrier;
	struct lease_timer lease;
	struct gateway *gateway;
	/* The sync before a backup, and how many have begun. */
	struct barrier_wait sync;
	uint64_t syncs;
	/* Decoded from @encoded_spec; valid if @version is not 0. */
	struct wire_prog_spec spec;
	uint64_t version;
	uint8_t encoded_spec[WIRE_VOL_META_MAX];
	struct instance instance;
	struct supervisor supervisor;
	struct startup startup;
	/* &instance.secrets of the latest start that has failed during the trial of a secret. */
	uint64_t failed_secrets;
	/* Why it has failed, and the version that records this, or 0. */
	char secret_failure[PROGRAM_TEXT_MAX];
	uint64_t secret_recorded;
	/* Until then its claim may have the ports of a change that is not applied yet. */
	uint64_t requested_until_ns;
	/* When it last was not the primary. */
	uint64_t standby_ns;
	/* Until then its deletion may be on its way to the store. */
	uint64_t deleting_until_ns;
	struct readiness readiness;
	struct program_log log;
	uint64_t checkpoint_ns;
	struct env_timer tick;
};

/* instance.c */
void instance_start(struct program *p);
/* Has the configuration or one of its secrets changed since the last start? */
bool instance_outdated(const struct program *p);
/* Reset the clients' connections and have the program exit. */
void instance_stop(struct program *p);
/* End it as a power cut would. Harmless if there is none. */
void instance_kill(struct program *p);
void instance_syncfs(void *program);

/* supervisor.c */
void supervisor_step(struct program *p);
void supervisor_ready(struct program *p);
/* With @setup, the cause lies in this machine. */
void supervisor_failed(struct program *p, struct bytes why, bool setup);
void supervisor_ended(struct program *p);
/* At the leader: does member @i respond and follow the log? */
bool program_member_current(const struct order_info *info, uint32_t i);

/* lease.c. Takes @fd; with -1, closes the timer. */
void lease_timer_set(struct program *p, int fd);
void lease_timer_update(struct program *p);

/* exec.c: turn @m into its reply. Return: NULL, or why it is refused. */
const char *exec_step(struct program *p, struct wire_prog_exec *m);
void exec_close_all(struct program *p);

/* startup.c */
void startup_begin(struct program *p);
void startup_step(struct program *p);
/* Has a change failed here, so that its fallback comes next? */
bool startup_undoing(const struct program *p);
/* Has the latest start served for as long as a trial lasts? */
bool startup_proven(const struct program *p);

/* secret_trial.c */
/* Does the new value of a secret wait for this program to start? */
bool secret_on_trial(const struct program *p);
void programs_poll_secrets(struct vnoded *d);

/* claim.c */
/* May the primary propose @next? Return: 0, -EAGAIN, or another error with a reason in @why. */
int claim_acquire(struct program *p, const struct wire_prog_spec *next, const char **why);
/* Return: NULL, or why this machine cannot give that much to the program of @group. */
const char *programs_shortage(const struct vnoded *d, uint64_t group, uint64_t memory,
			      uint32_t cpu);
void programs_poll_claims(struct vnoded *d);

/* logs.c */
void logs_init(struct program *p);
void logs_append(void *ctx, struct bytes text);
void logs_mark_start(struct program *p);
/* Advance the cursor @m over the next piece, which becomes its text. */
void logs_read(const struct program_log *log, struct wire_prog_logs *m);
void logs_tick(struct program *p);
void logs_recv(struct program *p, const struct env_peer *from, const struct wire_prog_output *m);

/* vip.c. Return: the address with its port, or zero. */
struct xos_addr program_vip(const struct program *p);
void programs_poll_vips(struct vnoded *d);

/* problems.c */
/* Keeps only ASCII, so that messages can truncate the text anywhere. */
void program_text_set(char to[PROGRAM_TEXT_MAX], struct bytes from);
void readiness_check(struct program *p);
void programs_report_health(struct vnoded *d);

#endif
