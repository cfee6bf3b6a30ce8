/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Clients of a service of the agent, over TLS 1.3 (RFC 8446): any TLS client can be one.
 *
 * The agent shows the certificate that secure/server/server.h selects. A
 * client may show one, too: of the role client or admin. One that shows none is
 * nobody, and it is for the service to say what nobody may do. A certificate that is
 * not to be believed ends the connection; one that is revoked or runs out later ends it then.
 *
 * Bytes go in and out; the socket, and how long a handshake may take, are the owner's.
 */
#ifndef _XOS_SECURE_GUEST_H
#define _XOS_SECURE_GUEST_H

#include <common/base/buf.h>
#include <common/secure/pki/cert.h>
#include <common/secure/secure.h>

/* What a guest may send before its handshake is done. */
#define GUEST_EARLY_MAX	     (64 * 1024)
#define GUEST_TICKET_KEY_LEN 64

struct guest;

/**
 * struct guest_owner - what a guest calls
 * @output: bytes for the network, in order, copied before it returns: 0 or a negative errno
 * @input: what the client said: 0 or a negative errno
 * @end: close the connection, but not from inside of this call
 * @ctx: argument of all
 */
struct guest_owner {
	int (*output)(void *ctx, struct bytes data);
	int (*input)(void *ctx, struct bytes data);
	void (*end)(void *ctx);
	void *ctx;
};

/**
 * guest_new() - a client has connected
 * @s: guard
 * @from: where it is
 * @owner: copied
 * @out: result
 *
 * Return: 0, -ENOTSUP in insecure mode, -ENOMEM or -EIO.
 */
int guest_new(struct secure *s, const struct xos_addr *from, const struct guest_owner *owner,
	      struct guest **out);

/**
 * struct guest_site - a server that is no member of the grid; it requests no client certificate
 * @choose: returns the certificate and key for the server name of a client, which may be ""
 * @priority: what may be negotiated
 * @http2: offer HTTP/2 besides HTTP/1.1
 * @ticket_key: protects session tickets: of TLS 1.2, and of TLS 1.3
 */
struct guest_site {
	gnutls_certificate_credentials_t (*choose)(const struct guest_site *site, const char *name);
	gnutls_priority_t priority;
	bool http2;
	uint8_t ticket_key[2][GUEST_TICKET_KEY_LEN];
};

/*
 * As guest_new(), for a site, which must outlive the guest. If it fails and has set @out, that must
 * be freed. The guest is movable if it negotiates TLS 1.3 and not HTTP/2.
 */
int guest_new_site(const struct guest_site *site, const struct xos_addr *from,
		   const struct guest_owner *owner, struct guest **out);

/**
 * guest_free() - the connection is closed
 * @g: guest; NULL is ignored
 */
void guest_free(struct guest *g);

/**
 * guest_feed() - bytes came from the network
 * @g: guest
 * @data: bytes
 *
 * Return: 0; -ECONNRESET when the client has closed; a negative errno when it is refused
 * (counted), after which the connection is to be closed when its output is sent.
 */
int guest_feed(struct guest *g, struct bytes data);

/**
 * guest_write() - say something to the client
 * @g: guest whose handshake is done
 * @data: what
 *
 * Return: 0, or what @owner.output() returned, or -EIO.
 */
int guest_write(struct guest *g, struct bytes data);

/**
 * guest_open() - is the handshake done?
 * @g: guest
 */
bool guest_open(const struct guest *g);

/**
 * guest_who() - who the client is
 * @g: guest
 *
 * Return: what its certificate says; NULL without one, and before the handshake is done.
 */
const struct cert_who *guest_who(const struct guest *g);

/* The TLS error that has ended the connection, or NULL. For a site, the owner logs it. */
const char *guest_failure(const struct guest *g);

/* Output close_notify, once, if the handshake is done. */
void guest_end(struct guest *g);

/* After guest_new(): publish what an I/O thread needs for the handshake. Return: 0 or -ENOMEM. */
int guest_prepare_link(struct guest *g);

/* Then run TLS on @link, in place of guest_feed() and guest_write(). Only the owner's @end is called. */
void guest_start_link(struct guest *g, struct io_link *link);

/* The link has completed the handshake; call this before using its input. Return: 0 or -EACCES. */
int guest_admit(struct guest *g);

/* The link's input has ended: count and log a refusal, if that was the cause. */
void guest_report(struct guest *g);

/* The link is closing: make no more calls to the owner. */
void guest_disown(struct guest *g);

/* Before the handshake: allow guest_export(). Return: 0 or -ENOMEM. */
int guest_movable(struct guest *g);

/* Has the handshake ended in a way that allows guest_export()? */
bool guest_can_move(const struct guest *g);

/* Has the handshake ended, and selected HTTP/2? */
bool guest_http2(const struct guest *g);

/* Input that is no whole record yet. The importer must be fed these bytes again. */
struct bytes guest_partial(const struct guest *g);

/*
 * Append the state of a movable guest, secrets included. The importer is first fed @clear bytes
 * that are already decrypted. Return: 0, -EAGAIN during the handshake, or -EMSGSIZE.
 */
int guest_export(const struct guest *g, size_t clear, struct buf *out);

/*
 * As guest_new(), with an exported @state. The client's certificate is checked again. @s is NULL
 * for a site.
 */
int guest_import(struct secure *s, const struct xos_addr *from, const struct guest_owner *owner,
		 struct bytes state, struct guest **out);

#endif
