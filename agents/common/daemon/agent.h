/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What every agent does alike: it takes its secrets as root, becomes a user, finds
 * out who it is, listens, runs until a signal, and gives everything back.
 *
 * The steps are called in the order in which they stand here; one that fails says
 * so in the log, and agent_end() may follow after any of them.
 */
#ifndef _XOS_DAEMON_AGENT_H
#define _XOS_DAEMON_AGENT_H

#include <common/base/id.h>
#include <common/daemon/config.h>
#include <common/daemon/disk_watch.h>
#include <common/daemon/place.h>
#include <common/daemon/privs.h>
#include <common/env/env_uv.h>
#include <common/secure/secure.h>
#include <common/store/store_disk.h>

#define AGENT_PATH_MAX 512

/**
 * struct agent_http_config - the HTTP listeners of an agent
 * @listen: loopback address for HTTP without TLS
 * @port: its port; 0 disables the listener
 * @tls_listen: address for HTTP with TLS
 * @tls_port: its port; 0 disables the listener
 */
struct agent_http_config {
	char listen[CONFIG_TEXT_MAX];
	uint64_t port;
	char tls_listen[CONFIG_TEXT_MAX];
	uint64_t tls_port;
};

/**
 * struct agent_config - what the configuration of every agent says
 * @grid: name of the grid; empty: that of the virtual organisation
 * @credentials: folder of the credentials
 * @insecure: no certificates, a group key
 * @group_key: its file
 * @peers: names of the nodes that this agent has to do with; empty: all
 * @listen: address to listen on
 * @advertise: address that other agents are given; empty: @listen
 * @port: port to listen on, datagrams and streams
 * @data_dir: folder of what the agent keeps
 * @run_dir: folder of its sockets
 * @user: user to become when started as root
 * @group: group that may use the sockets
 * @http: HTTP listeners
 * @tls: certificate of the client ports
 * @log: levels
 * @origin: see settings_origin()
 */
struct agent_config {
	char grid[CONFIG_TEXT_MAX];
	char credentials[CONFIG_TEXT_MAX];
	bool insecure;
	char group_key[CONFIG_TEXT_MAX];
	char peers[CONFIG_TEXT_MAX];
	char listen[CONFIG_TEXT_MAX];
	char advertise[CONFIG_TEXT_MAX];
	uint64_t port;
	char data_dir[CONFIG_TEXT_MAX];
	char run_dir[CONFIG_TEXT_MAX];
	char user[CONFIG_TEXT_MAX];
	char group[CONFIG_TEXT_MAX];
	struct agent_http_config http;
	struct secure_server_config tls;
	struct config_pairs log;
	struct config_origin origin;
};

/**
 * struct agent_service - callbacks into the grid service; an int is 0, or -1 after logging why
 * @open: the data directory is locked; may change the configuration
 * @attach: the event loop and the guard exist, and no peer can connect yet
 * @run: the agent is about to serve; may be NULL
 * @reload: read the configuration file again; returns false if nothing has changed
 * @detach: before the event loop is destroyed
 * @close: after that
 */
struct agent_service {
	int (*open)(struct agent *a);
	int (*attach)(struct agent *a);
	int (*run)(struct agent *a);
	bool (*reload)(struct agent *a);
	void (*detach)(struct agent *a);
	void (*close)(struct agent *a);
};

#define AGENT_SIGNALS 3

/* @flush runs before the event loop waits, and @close in agent_end(). */
struct agent_store_ops {
	void (*flush)(struct agent *a);
	void (*close)(struct agent *a);
};

/**
 * struct agent - what every agent has, in the order in which it is made
 * @config: its configuration; the caller's
 * @program: name and version, told to peers
 * @started_s: when the process started, in seconds since 1970
 * @privs: user to become
 * @credentials: without insecure mode, from agent_identify() on
 * @key: group key of insecure mode, until agent_network()
 * @id: identity, from agent_identify() on
 * @lock_fd: lock of the data folder, -1 before
 * @place: where the agent runs and ran before
 * @env: event loop, from agent_network() on
 * @secure: guard of the network
 * @users: users and revocations, from agent_network() on
 * @store: from agent_store() on, or NULL
 * @disk: from agent_disk() on, or NULL
 * @store_ops: set when either store is opened
 * @store_wake: wakes the loop when the store has synced
 * @watch: reports a full or stalled disk
 * @signals: that are caught
 * @reload: on SIGHUP; NULL: nothing can be read again
 * @ctx: its argument
 * @settings: keeps @config up to date, from agent_identify() on
 * @renewal: set by xosd before agent_network(); other agents leave it zero
 * @expiry: checks the expiry of certificates
 * @listeners: probes the ports for clients
 * @watchdog: tells the service manager that the loop runs
 * @desired: the grid's desired state, from agent_identify() on
 * @service: maintains @users, @settings, @desired and @host, which are opaque in this directory
 * @host: its state; NULL if it has nothing to release
 */
struct agent {
	struct agent_config *config;
	const char *program;
	int64_t started_s;
	struct privs privs;
	struct credentials credentials;
	struct secure_key key;
	struct xos_id id;
	int lock_fd;
	struct agent_place place;
	struct env_uv *env;
	struct secure *secure;
	struct users *users;
	struct store_sqlite *store;
	struct store_disk *disk;
	const struct agent_store_ops *store_ops;
	struct env_uv_async *store_wake;
	struct disk_watch watch;
	struct env_uv_signal *signals[AGENT_SIGNALS];
	void (*reload)(void *ctx);
	void *ctx;
	struct settings *settings;
	struct secure_renewal_config renewal;
	struct env_timer expiry;
	struct env_timer listeners;
	struct env_timer watchdog;
	struct desired *desired;
	const struct agent_service *service;
	struct grid_host *host;
};

/**
 * agent_fail() - say why a step failed
 * @what: step, or what it was about
 * @why: reason
 *
 * Return: -1, to be returned.
 */
int agent_fail(const char *what, const char *why);

/**
 * agent_fail_errno() - as agent_fail(), with a negative errno
 * @what: step, or what it was about
 * @err: negative errno
 *
 * Return: -1, to be returned.
 */
int agent_fail_errno(const char *what, int err);

/**
 * agent_begin() - first of all steps
 * @a: agent
 * @config: its configuration, as long as @a
 * @program: name and version
 *
 * Return: 0, or -1 if the first system call filter cannot be installed.
 */
int agent_begin(struct agent *a, struct agent_config *config, const char *program);

/**
 * agent_as_root() - what only root can read or make: the group key, the folders
 * @a: agent
 *
 * Return: 0 or -1.
 */
int agent_as_root(struct agent *a);

/**
 * agent_become() - become the user
 * @a: agent
 * @caps: capabilities that are kept; ends with -1
 *
 * Return: 0 or -1.
 */
int agent_become(struct agent *a, const int *caps);

/**
 * agent_identify() - load the credentials, and lock the data folder
 * @a: agent
 * @service: see grid/agent/service.h
 *
 * Identity and the grid's name come from the certificate; in insecure mode from the
 * data folder and the configuration.
 *
 * Return: 0 or -1.
 */
int agent_identify(struct agent *a, const struct agent_service *service);

/**
 * agent_network() - make the event loop, and listen; with as many descriptors as the system allows
 * @a: agent; @a->key is wiped
 * @conns_max: connections of peers at once; 0: the default of struct env_uv_config
 * @lease_ms: or 0. Long leases mean slow machines or links, so a handshake may take as long
 *
 * Return: 0 or -1.
 */
int agent_network(struct agent *a, uint32_t conns_max, uint32_t lease_ms);

/**
 * agent_store() - open the store in the data folder, as one that writes little needs it
 * @a: agent; it stops when a sync of the store fails, as nobody knows then what is on
 *	the disk
 *
 * Return: 0 or -1.
 */
int agent_store(struct agent *a);

/**
 * agent_disk() - open the store in the data folder, as one that writes much needs it
 * @a: agent; it stops when a sync of the store fails
 * @table_max: bytes that are not yet in the database; 0: the default of struct store_disk_config
 * @sqlite_max: see struct store_disk_config
 *
 * Return: 0, -EBADMSG when it is damaged, or another negative number.
 */
int agent_disk(struct agent *a, uint64_t table_max, uint64_t sqlite_max);

/**
 * agent_signals() - stop at SIGTERM and SIGINT, read again at SIGHUP
 * @a: agent
 * @reload: see struct agent
 * @ctx: its argument
 *
 * Return: 0 or -1.
 */
int agent_signals(struct agent *a, void (*reload)(void *ctx), void *ctx);

/* For agent_signals(): read the file and the credentials of the agent @ctx again. */
void agent_reload(void *ctx);

/**
 * agent_sandbox() - no system calls but those that agents need, from now on
 *
 * Return: 0 or -1.
 */
int agent_sandbox(void);

/**
 * agent_run() - tell the service manager that the agent serves, and serve until a signal
 * @a: agent
 *
 * Return: exit status.
 */
int agent_run(struct agent *a);

/**
 * agent_end() - give everything back; after whatever lives in the event loop
 * @a: agent, after agent_begin()
 */
void agent_end(struct agent *a);

#endif
