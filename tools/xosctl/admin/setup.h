/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The steps that init, invite and join share. Each returns an enum xosctl_exit. */
#ifndef _XOS_XOSCTL_SETUP_H
#define _XOS_XOSCTL_SETUP_H

#include "machine.h"
#include "xosctl.h"

/* These exist once the other agents have run. */
#define SETUP_VNODED_IDENTITY	"/var/lib/xos-vnode/identity"
#define SETUP_HANDOFFD_IDENTITY "/var/lib/xos-handoff/identity"

#define SETUP_GROWTH_ADVICE \
	"Each key has one copy. When three machines have joined, run: xosctl config set replicas 3\n"

#define SETUP_USAGE                                                               \
	"[ listen ADDRESS ] [ advertise ADDRESS ] [ machine NAME ] [ rack NAME ]" \
	"\n           [ site NAME ] [ config FILE ] [ no-start ]"

/**
 * struct setup - the command line and the configuration; words that were not given are NULL
 * @path: the configuration file
 * @listen: "listen"
 * @advertise: "advertise"
 * @machine: "machine"
 * @rack: "rack"
 * @site: "site"
 * @name: "name", of the grid
 * @replicas: "replicas"
 * @dir: "dir", of the authority
 * @minutes: "minutes", the lifetime of the token
 * @passphrase_fd: "passphrase-fd"
 * @from: "from", a backup
 * @identity: "identity", its private key
 * @partial: "partial"
 * @no_start: "no-start"
 * @lacks: what the grid does not get from that backup; see backup/lack.h
 * @config: what the file says, with the machine and the credentials filled in
 * @user: the user that xosd runs as
 */
struct setup {
	const char *path;
	const char *listen;
	const char *advertise;
	const char *machine;
	const char *rack;
	const char *site;
	const char *name;
	const char *replicas;
	const char *dir;
	const char *minutes;
	const char *passphrase_fd;
	const char *from;
	const char *identity;
	bool partial;
	bool no_start;
	const char *lacks;
	struct xosd_config config;
	struct privs user;
};

/* Read the keywords that @usage has, and the configuration file. */
int setup_begin(struct setup *s, struct args *args, const char *usage);

/* Does the data directory belong to a node already? */
bool setup_has_data(const struct setup *s);

/* Write the address, the names, the ports and @more; @seed is NULL on the first machine. */
int setup_configure(struct setup *s, const struct xos_addr *seed, const struct setting *more);

/* Create the data directory. */
int setup_data_dir(struct setup *s);

/* Run xosd with the configuration and one option. */
int setup_xosd(const struct setup *s, const char *option);

/* Does systemd run the agents of this configuration? */
bool setup_has_units(const struct setup *s);

/* Start xosd under systemd and wait until it has joined; or say how to start it. */
int setup_start(struct setup *s);

#endif
