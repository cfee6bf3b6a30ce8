/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The certificates of sites and vips. Functions that return int return an enum xosctl_exit. */
#ifndef _XOS_XOSCTL_VIP_CERTIFICATES_H
#define _XOS_XOSCTL_VIP_CERTIFICATES_H

#include <grid/certificates/expiry.h>

#include "xosctl.h"

/* With this variable set, the program is the hook of uacme. Its value is the run directory. */
#define UACME_HOOK_ENV "XOS_UACME_HOOK"

/* certificates.c */

/* Print the certificate, if there is one, as part of an open object. */
void certificate_print_site(const struct desired_state *s, const struct site *site);
void certificate_print_port(const struct desired_state *s, struct xos_addr vip, uint16_t port);
int site_renew(struct args *args);
/* Carry out an encoded acme-job. */
int certificate_run_job(struct bytes encoded);

/* uacme.c */

/*
 * Run one order. It is abandoned when @leased, which is called several times a second, returns false.
 * Return: NULL with the chain and its key in @out, or why it failed.
 */
const char *uacme_order(const struct wire_acme_job *job, const struct desired_state *s,
			bool (*leased)(void), struct buf *out);
/* Can the installed uacme query renewal windows (RFC 9773)? It can from version 1.7.6 on. */
bool uacme_has_windows(void);
/* Query the window of the certificate @chain of @name. Return: false if the authority gives none. */
bool uacme_window(struct bytes directory, const char *name, struct bytes chain, uint64_t *start_s,
		  uint64_t *end_s);
/* Return: a new key for an account, in PEM; empty after an error, which is reported. */
struct bytes uacme_new_key(void);
int uacme_hook(const struct args *args);

/* Catch the SIGTERM that ends uacme too. This process stays to remove the keys and the lease. */
void uacme_catch_stop(void);
bool uacme_stopped(void);

#endif
