// SPDX-License-Identifier: GPL-2.0-or-later
#include "age.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "child.h"
#include "failure.h"
#include "grid_key.h"
#include "spool.h"
#include "stream.h"

#define RECIPIENTS_MAX 16
#define IDENTITY_MAX   (64 * 1024)

FILE *age_memory_file(struct bytes contents)
{
	int fd = memfd_create("secret", MFD_CLOEXEC);
	FILE *f = NULL;

	if (fd >= 0 && pwrite(fd, contents.data, contents.len, 0) == (ssize_t)contents.len)
		f = fdopen(fd, "w+");
	if (f)
		return f;
	fail(EXIT_REFUSED, "cannot create a file in memory: %s", strerror(errno));
	if (fd >= 0)
		close(fd);
	return NULL;
}

/* Close the file in memory @f, and unless @status is an error, return its contents. */
static int take_contents(FILE *f, int status, struct secure_blob *out)
{
	struct stat st = {};

	*out = (struct secure_blob){};
	if (status == EXIT_OK && !fstat(fileno(f), &st))
		out->data = calloc(1, (size_t)st.st_size + 1);
	if (out->data && stream_read_at(f, out->data, (size_t)st.st_size, 0))
		out->len = (size_t)st.st_size;
	else if (status == EXIT_OK)
		status = fail(EXIT_REFUSED, "out of memory");
	stream_close(&f);
	return status;
}

static int keygen(FILE *identity, struct secure_blob *out)
{
	const char *const argv[] = { "age-keygen", identity ? "-y" : NULL, NULL };
	struct child c = { .in = identity, .out = age_memory_file(bytes_str("")) };
	int status = c.out ? EXIT_OK : EXIT_REFUSED;

	if (c.out && child_run(&c, argv))
		status = fail(EXIT_REFUSED, "cannot get an encryption key: %s", c.error);
	return take_contents(c.out, status, out);
}

int age_recipient(FILE *identity, char out[static AGE_RECIPIENT_SIZE])
{
	struct secure_blob lines;
	int status = keygen(identity, &lines);

	if (status == EXIT_OK && lines.data)
		snprintf(out, AGE_RECIPIENT_SIZE, "%.*s", (int)strcspn((char *)lines.data, "\n"),
			 lines.data);
	free(lines.data);
	return status;
}

int age_generate(struct secure_blob *identity, char recipient[static AGE_RECIPIENT_SIZE])
{
	int status = keygen(NULL, identity);
	FILE *f = status ? NULL : age_memory_file(bytes_of(identity->data, identity->len));

	status = f ? age_recipient(f, recipient) : EXIT_REFUSED;
	if (status != EXIT_OK)
		secure_blob_wipe(identity);
	stream_close(&f);
	return status;
}

int age_encrypt(FILE *in, FILE *out, const char *recipients)
{
	const char *argv[2 * RECIPIENTS_MAX + 2] = { "age" };
	struct child c = { .in = in, .out = out };
	char list[AGE_RECIPIENTS_SIZE], *rest;
	int n = 1;

	snprintf(list, sizeof(list), "%s", recipients);
	for (char *key = strtok_r(list, ",\r\n", &rest); key;
	     key = strtok_r(NULL, ",\r\n", &rest)) {
		if (n > 2 * RECIPIENTS_MAX)
			return fail(EXIT_SYNTAX, "encrypt: more than %d keys", RECIPIENTS_MAX);
		argv[n++] = "-r";
		argv[n++] = key + strspn(key, " ");
	}
	return child_run(&c, argv) ? fail(EXIT_REFUSED, "cannot encrypt: %s", c.error) : EXIT_OK;
}

int age_take_recipients(struct args *args, char recipients[AGE_RECIPIENTS_SIZE])
{
	const char *word = args_next(args) ?: "";
	size_t len = strlen(recipients);

	/* The word is not repeated in the message: it may be a private key. */
	if ((!bytes_has_prefix(bytes_str(word), bytes_str("age1")) &&
	     !bytes_has_prefix(bytes_str(word), bytes_str("ssh-"))) ||
	    strstr(word, "AGE-SECRET-KEY"))
		return fail(EXIT_SYNTAX, "'encrypt' needs a public key (age1... or ssh-...), as "
					 "\"age-keygen -y FILE\" prints it");
	if (len + 1 + strlen(word) >= AGE_RECIPIENTS_SIZE)
		return fail(EXIT_SYNTAX, "encrypt: the keys are longer than %d bytes",
			    AGE_RECIPIENTS_SIZE - 2);
	snprintf(recipients + len, AGE_RECIPIENTS_SIZE - len, "%s%s", len ? "," : "", word);
	return age_encrypt(NULL, NULL, recipients);
}

int age_take_identity(struct args *args, FILE **identity)
{
	const char *path = args_next(args);
	char text[IDENTITY_MAX];
	size_t len;
	FILE *f;

	if (!path || *identity || strstr(path, "AGE-SECRET-KEY"))
		return fail(EXIT_SYNTAX,
			    "'identity' needs one file, which may hold several private keys");
	if (!strcmp(path, "-") && stream_claim_stdin())
		return EXIT_SYNTAX;
	f = strcmp(path, "-") ? fopen(path, "re") : stdin;
	if (!f)
		return fail(EXIT_REFUSED, "%s: %s", path, strerror(errno));
	len = fread(text, 1, sizeof(text), f);
	if (feof(f))
		*identity = age_memory_file(bytes_of(text, len));
	else
		fail(EXIT_REFUSED, "%s: %s", path, strerror(ferror(f) ? errno : EFBIG));
	explicit_bzero(text, len);
	if (f != stdin)
		fclose(f);
	return *identity ? EXIT_OK : EXIT_REFUSED;
}

int age_decrypt(FILE *in, FILE *out, FILE *identity, const char *name)
{
	char path[sizeof("/proc/self/fd/2147483647")];
	const char *const argv[] = { "age", "--decrypt", "-i", path, NULL };
	struct child c = { .in = in, .out = out };
	int inherited, failed;

	if (!identity)
		return fail(EXIT_REFUSED,
			    "%s is encrypted; add \"identity FILE\" with the private key", name);
	inherited = dup(fileno(identity));
	if (inherited < 0)
		return fail(EXIT_REFUSED, "cannot decrypt %s: %s", name, strerror(errno));
	snprintf(path, sizeof(path), "/proc/self/fd/%d", inherited);
	failed = child_run(&c, argv);
	close(inherited);
	rewind(out);
	return failed ? fail(EXIT_REFUSED, "cannot decrypt %s: %s", name, c.error) : EXIT_OK;
}

static int transform(struct bytes in, const char *recipients, FILE *identity, const char *name,
		     struct secure_blob *out)
{
	FILE *from = age_memory_file(in), *to = age_memory_file(bytes_str(""));
	int status = EXIT_REFUSED;

	if (from && to)
		status = recipients ? age_encrypt(from, to, recipients) :
				      age_decrypt(from, to, identity, name);
	stream_close(&from);
	return take_contents(to, status, out);
}

int age_encrypt_bytes(struct bytes in, const char *recipients, struct secure_blob *out)
{
	return transform(in, recipients, NULL, NULL, out);
}

int age_decrypt_bytes(struct bytes in, FILE *identity, const char *name, struct secure_blob *out)
{
	return transform(in, NULL, identity, name, out);
}

bool age_detect(FILE *f)
{
	char start[32] = "";
	bool is = stream_read_at(f, start, sizeof(start) - 1, 0) &&
		  (bytes_has_prefix(bytes_str(start), bytes_str("age-encryption.org/")) ||
		   bytes_has_prefix(bytes_str(start), bytes_str("-----BEGIN AGE ENCRYPTED")));

	rewind(f);
	return is;
}

/* A wrong key fails before anything is written. */
static bool decrypt_as_account(FILE *in, FILE *out)
{
	bool quiet = failure_options.quiet, done;
	FILE *identity = account_key_identity();

	failure_options.quiet = true;
	done = !age_decrypt(in, out, identity, "");
	failure_options.quiet = quiet;
	stream_close(&identity);
	return done;
}

int age_open_input(const char *path, FILE *identity, FILE **out)
{
	int status = stream_open_input(path, out);
	FILE *encrypted = *out;

	if (status != EXIT_OK || !age_detect(encrypted))
		return status;
	*out = NULL;
	status = spool_open(out);
	if (status == EXIT_OK && (identity || !decrypt_as_account(encrypted, *out)))
		status = age_decrypt(encrypted, *out, identity, path);
	fclose(encrypted);
	if (status != EXIT_OK)
		stream_close(out);
	return status;
}
