// SPDX-License-Identifier: GPL-2.0-or-later
#include "vo_bundle.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <xosd/config.h>

#include "cmd.h"
#include "stream.h"

/* A reply may carry the revocation list of every authority. */
#define BUNDLE_TEXT_MAX ((size_t)2 * SECURE_FILE_MAX)

static int read_text(FILE *f, const char *name, struct bundle *out)
{
	struct secure_blob text = { malloc(BUNDLE_TEXT_MAX + 1), 0 };
	char reason[SECURE_REASON_MAX];
	int status = EXIT_OK;

	if (!text.data)
		return fail(EXIT_REFUSED, "out of memory");
	text.len = fread(text.data, 1, BUNDLE_TEXT_MAX, f);
	if (ferror(f))
		status = fail(EXIT_REFUSED, "%s: %s", name, strerror(errno));
	else if (bundle_parse(&text, out, reason))
		status = fail(EXIT_REFUSED, "%s: %s", name, reason);
	free(text.data);
	return status;
}

int vo_bundle_read(const char *path, struct bundle *out)
{
	FILE *f;
	int status;

	if (!strcmp(path, "-"))
		return read_text(stdin, "standard input", out);
	f = fopen(path, "re");
	if (!f)
		return fail(EXIT_REFUSED, "%s: %s", path, strerror(errno));
	status = read_text(f, path, out);
	fclose(f);
	return status;
}

int vo_write(const char *path, unsigned int mode, const gnutls_datum_t *text)
{
	char reason[SECURE_REASON_MAX];
	int status;
	FILE *f;

	if (path && !stream_is_output(path)) {
		char target[PATH_MAX];

		if (stream_target(path, target))
			return EXIT_REFUSED;
		if (secure_file_write(target, mode, text->data, text->size, reason))
			return fail(EXIT_REFUSED, "%s", reason);
		return EXIT_OK;
	}
	f = fmemopen(text->data, text->size, "r");
	if (!f)
		return fail(EXIT_REFUSED, "out of memory");
	status = stream_deliver(f, path ?: "-");
	fclose(f);
	return status;
}

int vo_bundle_write(const struct bundle *b, const char *path)
{
	char reason[SECURE_REASON_MAX];
	gnutls_datum_t text;
	int status;

	if (bundle_print(b, &text, reason))
		return fail(EXIT_REFUSED, "%s", reason);
	status = vo_write(path, 0644, &text);
	gnutls_free(text.data);
	return status;
}

void vo_bundle_describe(const struct bundle *b, FILE *to)
{
	const gnutls_x509_crt_t crts[] = { b->issuer, b->chain[0] };
	char date[LIFETIME_DATE_MAX];
	struct cert_who who;

	for (int i = 0; i < 2; i++) {
		if (crts[i] && !cert_read(crts[i], &who))
			fprintf(to, "signed %s %s until %s\n", secure_role_name(who.role), who.name,
				lifetime_date(who.not_after, date));
	}
}

/* Without @reply that word is not accepted. */
static int parse_words(struct args *args, const char **dir, const char **reply)
{
	while (args->argc) {
		const char **value = args_match(args, "credentials")	? dir :
				     reply && args_match(args, "reply") ? reply :
									  NULL;

		if (!value)
			return args_end(args);
		*value = args_next(args);
		if (!*value)
			return fail(EXIT_SYNTAX, "%s",
				    value == dir ? "credentials: a directory is expected" :
						   "reply: a file is expected");
	}
	return EXIT_OK;
}

int vo_request(struct args *args)
{
	const char *dir = XOSD_CREDENTIALS_PATH;
	char reason[SECURE_REASON_MAX];
	struct bundle request;
	int status = parse_words(args, &dir, NULL);

	if (status != EXIT_OK)
		return status;
	if (bundle_request(dir, &request, reason))
		status = fail(EXIT_REFUSED, "%s", reason);
	else
		status = vo_bundle_write(&request, NULL);
	bundle_exit(&request);
	return status;
}

int vo_install(struct args *args)
{
	const char *dir = XOSD_CREDENTIALS_PATH, *path = "-";
	struct bundle reply = { .chain_n = 0 };
	char reason[SECURE_REASON_MAX];
	int status = parse_words(args, &dir, &path);

	if (status == EXIT_OK)
		status = vo_bundle_read(path, &reply);
	if (status == EXIT_OK && bundle_install(&reply, dir, time(NULL), reason))
		status = fail(EXIT_REFUSED, "%s", reason);
	bundle_exit(&reply);
	return status;
}
