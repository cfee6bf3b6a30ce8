/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The record layer of a TLS 1.3 server (RFC 8446, section 5), for connections that move to another
 * machine. GnuTLS does the handshake and supplies the ciphers, but cannot export a live session.
 */
#ifndef _XOS_SECURE_TLS_RECORD_H
#define _XOS_SECURE_TLS_RECORD_H

#include <common/base/buf.h>
#include <common/secure/tls_io.h>

/*
 * Before the handshake: make @io use this record layer afterwards. The handshake then fails
 * unless it negotiates TLS 1.3. Return: 0 or -ENOMEM.
 */
int tls_record_want(struct tls_io *io);

/* Send at most @max bytes per record. GnuTLS does not reveal the client's record size limit. */
void tls_record_limit(struct tls_io *io, size_t max);

/* The beginning of a record that is not complete yet. */
struct bytes tls_record_partial(const struct tls_io *io);

/**
 * tls_record_export() - append the state of a connection, secrets included
 * @io: session with this record layer, after its handshake
 * @clear: bytes that the importer reads first, and that are already decrypted
 * @out: an encoded svc-tls is appended
 *
 * The importer must read tls_record_partial() again.
 * Only one of exporter and importer may send anything afterwards.
 *
 * Return: 0 or -EMSGSIZE.
 */
int tls_record_export(const struct tls_io *io, size_t clear, struct buf *out);

/* In place of tls_io_init(), with what was exported. Return: 0, -EBADMSG or -ENOMEM. */
int tls_record_import(struct tls_io *io, struct bytes state);

/* For tls_io.c: the functions of the same name, once @io->record is set. */
int tls_record_start(struct tls_io *io);
ssize_t tls_record_recv(struct tls_io *io, void *mem);
int tls_record_send(struct tls_io *io, struct bytes data);
void tls_record_end(struct tls_io *io);
void tls_record_free(struct tls_record *r);

#endif
