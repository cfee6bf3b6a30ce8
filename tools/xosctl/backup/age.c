// SPDX-License-Identifier: GPL-2.0-or-later
#include "age.h"

#include <errno.h>
#include <sys/mman.h>
#include <unistd.h>

#include "child.h"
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

bool age_detect(FILE *f)
{
	char start[32] = "";

	return pread(fileno(f), start, sizeof(start) - 1, 0) > 0 &&
	       (bytes_has_prefix(bytes_str(start), bytes_str("age-encryption.org/")) ||
		bytes_has_prefix(bytes_str(start), bytes_str("-----BEGIN AGE ENCRYPTED")));
}

int age_open_input(const char *path, FILE *identity, FILE **out)
{
	int status = stream_open_input(path, out);
	FILE *encrypted = *out;

	if (status != EXIT_OK || !age_detect(encrypted))
		return status;
	*out = NULL;
	status = stream_temp_file(out) ?: age_decrypt(encrypted, *out, identity, path);
	fclose(encrypted);
	if (status != EXIT_OK)
		stream_close(out);
	return status;
}
