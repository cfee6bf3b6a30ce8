// SPDX-License-Identifier: GPL-2.0-or-later
/* The password file. xosctl checks it too, and must not link the server for that. */
#include <frontends/redis/server/redis_server.h>

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include <common/secure/file.h>

int redis_password_read(const char *path, char password[REDIS_PASSWORD_MAX], char *reason)
{
	struct secure_blob text;
	size_t len;
	int err = secure_text_read(path, true, &text, reason);

	if (err)
		return err;
	for (len = 0; len < text.len && text.data[len] != '\r' && text.data[len] != '\n';)
		len++;
	if (!len || len >= REDIS_PASSWORD_MAX || memchr(text.data, 0, len)) {
		snprintf(reason, REDIS_REASON_MAX,
			 "%.160s:1: a password of 1 to %d characters is expected", path,
			 REDIS_PASSWORD_MAX - 1);
		err = -EINVAL;
	} else if (text.data[0] == '#' &&
		   strspn((char *)text.data + len, " \t\n") < text.len - len) {
		snprintf(
			reason, REDIS_REASON_MAX,
			"%.160s:1: this looks like a comment; the file must hold only the password",
			path);
		err = -EINVAL;
	} else {
		memcpy(password, text.data, len);
		password[len] = 0;
	}
	secure_blob_wipe(&text);
	return err;
}
