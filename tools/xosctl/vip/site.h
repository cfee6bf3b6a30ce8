/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Sites, for the commands, the grid file and programs. Functions that return int return an exit status. */
#ifndef _XOS_XOSCTL_VIP_SITE_H
#define _XOS_XOSCTL_VIP_SITE_H

#include <grid/desired/sites.h>

#include "grid.h"

#define SITE_WORDS(X)                                                                                 \
	X(COMMAS, "vip", "ADDRESS", vips_type, site,                                                  \
	  "required for a host name; one address of each family, with a port unless it is 443 or 80") \
	X(MANY, "server", "HOST:PORT", server_type, site,                                             \
	  "the HTTP or gRPC servers on each member")                                                  \
	X(ONE, "program", "NAME", program_type, site.program,                                         \
	  "the program that serves it instead")                                                       \
	X(ONE, "redirect", "HOST", redirect_type, site.redirect, "where clients are sent instead")    \
	X(ONE, "check", "PATH", text_type, site.check,                                                \
	  "health check of the server; by default it only connects")                                  \
	X(MANY, "allow", "PREFIX", site_allow_type, site.allow,                                       \
	  "the clients' addresses; by default all")                                                   \
	X(PAIRS, "header", "NAME=VALUE", site_header_type, site.headers,                              \
	  "fields of its responses")                                                                  \
	X(ONE, "timeout", "TIME", timeout_type, site.timeout_s,                                       \
	  "a request fails after this time without progress; by default that of the port")            \
	X(ONE, "connect-timeout", "TIME", timeout_type, site.connect_timeout_s,                       \
	  "time in which a server must accept a connection")                                          \
	X(ONE, "https", "NAME", https_type, site,                                                     \
	  "the site's name, or yes: obtain its certificate by ACME")                                  \
	X(PATH, "certificate", "FILE", word_custom, chains,                                           \
	  "PEM chain, or a list for RSA and ECDSA; 'stored' keeps the present ones")                  \
	X(PATH, "key", "FILE", word_custom, chains,                                                   \
	  "the key of each chain, unless the chain's file has it")                                    \
	X(FLAG, "force", "", word_flag, force,                                                        \
	  "skip the checks of certificates, machines and network")

/* The options for which it matters whether they were given. */
enum site_option : uint8_t {
	SITE_SERVER = 1 << 0,
	SITE_PROGRAM = 1 << 1,
	SITE_REDIRECT = 1 << 2,
	SITE_ALLOW = 1 << 3,
	SITE_HTTPS = 1 << 4,
	SITE_CERTIFICATE = 1 << 5,
};

/**
 * struct site_edit - a site with the options that were read so far
 * @site: see there
 * @chains: empty unless certificates were given
 * @given: mask of enum site_option
 * @changing: the options change a stored site, and do not describe a whole one
 * @force: the option
 */
struct site_edit {
	struct site site;
	struct bytes chains;
	uint32_t given;
	bool changing;
	bool force;
};

/* site_rules.c: the values of the options that need feature level 4 */
extern const struct word_type site_allow_type, site_header_type;

/* A host name, perhaps with a path. */
int site_take_prefix(const char *text, char out[SITE_NAME_SIZE]);
/* Replace @target with its usual spelling. */
int site_take_redirect(struct bytes *target);
/* Refuse @changes that a member of release 0.4.0 would misread, unless the grid has none. */
int sites_check_level(const struct desired_change *changes, uint32_t n);

/* site_edit.c. For a struct site_edit, and for the struct bytes of a program's option "https". */
extern const struct word site_words[];
extern const struct word_type site_names_type;

/* Only a host name. */
int site_take_name(const char *text, char out[SITE_NAME_SIZE]);
/* @key may be NULL. */
int site_add_certificate(struct site_edit *e, const char *certificate, const char *key);
/* Refuse new certificates that clients would reject. */
int site_check_certificates(const struct site_edit *e);
/* Check the options, and encode them in scratch memory. */
int site_value(const struct site *s, struct bytes *out);
/* Check that it can have its ports beside the others of @all, and that a new address can become a vip. */
int site_check(const struct desired_state *state, const struct sites *all, const struct site *s,
	       bool force);
/* The site of the host name that the options of @path describe. It serves nothing itself. */
struct site_edit site_host_of(const struct site_edit *path);
/* Check that the addresses and certificates of @path, if it has any, are those of @host. */
int site_check_host(const struct desired_state *state, const struct site_edit *path,
		    const struct site *host);
/* Refuse the loops that @state does not have yet. */
int sites_check_redirects(const struct desired_state *state, const struct sites *all);
/* Check that @v leaves its sites their ports. */
int sites_check_vip(const struct sites *all, const struct grid_vip *v);

/* site.c. Print the sites of @v, as part of an open object. */
void sites_print(const struct grid_vip *v);
/* Wait until members serve the site at @vip. If it has just @changed, their proxies first get time to reload. */
int site_await(const char *name, const struct xos_addr *vip, bool changed);

#endif
