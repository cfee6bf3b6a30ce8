// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/secure/pki/rebuild_id.h>

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <common/base/be.h>
#include <common/secure/file.h>

/* From the range for private use (RFC 8446, section 11). */
#define EXTENSION     0xff58
#define EXTENSION_LEN 16
/* The file has both numbers in hexadecimal, without a separator. */
#define TEXT_LEN      32

int rebuild_id_load(const char *dir, struct rebuild_id *out, char *reason)
{
	char path[SECURE_PATH_MAX];
	struct secure_blob file;
	char *text;
	int err = secure_file_read(secure_path(path, dir, REBUILD_ID_FILE), false, &file, reason);

	*out = (struct rebuild_id){};
	if (err)
		return err == -ENOENT ? 0 : err;
	text = (char *)file.data;
	if (strspn(text, "0123456789abcdef") == TEXT_LEN) {
		out->random = strtoull(text + TEXT_LEN / 2, nullptr, 16);
		text[TEXT_LEN / 2] = '\0';
		out->time_s = strtoull(text, nullptr, 16);
	} else {
		snprintf(reason, SECURE_REASON_MAX,
			 "%.160s is damaged; copy it from the credentials of another member", path);
		err = -EBADMSG;
	}
	secure_blob_wipe(&file);
	return err;
}

int rebuild_id_store(const char *dir, const struct rebuild_id *id, char *reason)
{
	char path[SECURE_PATH_MAX], text[TEXT_LEN + 2];
	int err;

	secure_path(path, dir, REBUILD_ID_FILE);
	snprintf(text, sizeof(text), "%016" PRIx64 "%016" PRIx64 "\n", id->time_s, id->random);
	if (!rebuild_id_eq(id, &(struct rebuild_id){}))
		return secure_file_write(path, 0644, text, strlen(text), reason);
	if (!unlink(path) || errno == ENOENT)
		return 0;
	err = errno;
	snprintf(reason, SECURE_REASON_MAX, "%.180s: %s", path, strerror(err));
	return -err;
}

int rebuild_id_copy(const char *from, const char *to, char *reason)
{
	struct rebuild_id id;

	return rebuild_id_load(from, &id, reason) ?: rebuild_id_store(to, &id, reason);
}

static struct rebuild_exchange *exchange_of(gnutls_session_t tls)
{
	gnutls_ext_priv_data_t x;

	return gnutls_ext_get_data(tls, EXTENSION, &x) ? NULL : x;
}

static int extension_recv(gnutls_session_t tls, const unsigned char *data, size_t len)
{
	struct rebuild_exchange *x = exchange_of(tls);

	if (!x || len != EXTENSION_LEN)
		return GNUTLS_E_UNEXPECTED_EXTENSIONS_LENGTH;
	x->peer = (struct rebuild_id){ be64_load(data), be64_load(data + 8) };
	return 0;
}

/* A server can only respond to the extension, so a client sends it also with the ID zero. */
static int extension_send(gnutls_session_t tls, gnutls_buffer_t out)
{
	const struct rebuild_exchange *x = exchange_of(tls);
	uint8_t data[EXTENSION_LEN];

	if (!x)
		return GNUTLS_E_INTERNAL_ERROR;
	be64_store(data, x->own.time_s);
	be64_store(data + 8, x->own.random);
	return gnutls_buffer_append_data(out, data, sizeof(data)) ?: EXTENSION_LEN;
}

int rebuild_id_exchange(gnutls_session_t tls, struct rebuild_exchange *x)
{
	if (gnutls_session_ext_register(tls, "xos_rebuild_id", EXTENSION, GNUTLS_EXT_MANDATORY,
					extension_recv, extension_send, NULL, NULL, NULL,
					GNUTLS_EXT_FLAG_TLS | GNUTLS_EXT_FLAG_CLIENT_HELLO |
						GNUTLS_EXT_FLAG_EE))
		return -EIO;
	gnutls_ext_set_data(tls, EXTENSION, x);
	return 0;
}
