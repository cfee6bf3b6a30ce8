// SPDX-License-Identifier: GPL-2.0-or-later
/* The word is PREFIX and, for each PEM block, a dot, a letter for its type, and its base64. */
#include "invitation.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <common/base/textfile.h>
#include <common/daemon/config.h>

#include "xosctl.h"

#define PREFIX	  "xos1"
#define TEXT_SIZE TEXTFILE_SIZE(SECURE_FILE_MAX)
#define BEGIN	  "-----BEGIN "

static const char letters[] = "tcr";
static const char *const labels[] = { "XOS TOKEN", "CERTIFICATE", "X509 CRL" };

void invitation_write(FILE *f, const char *pem)
{
	fputs(PREFIX, f);
	while ((pem = strstr(pem, BEGIN))) {
		pem += strlen(BEGIN);
		for (size_t i = 0; letters[i]; i++) {
			if (!strncmp(pem, labels[i], strlen(labels[i])))
				fprintf(f, ".%c", letters[i]);
		}
		for (pem += strcspn(pem, "\n"); *pem && *pem != '-'; pem++) {
			if (*pem != '\n')
				fputc(*pem, f);
		}
	}
}

bool invitation_in(const char *word)
{
	/* No host name is that long. */
	return strstr(word, PREFIX ".") && strlen(word) > CONFIG_TEXT_MAX;
}

static bool expand(FILE *f, const char *word)
{
	while (*word == '.') {
		const char *letter = word[1] ? strchr(letters, word[1]) : NULL;
		const char *label = letter ? labels[letter - letters] : NULL;
		size_t len = label ? strcspn(word + 2, ".\"'") : 0;

		if (!len)
			return false;
		fprintf(f, BEGIN "%s-----\n%.*s\n-----END %s-----\n", label, (int)len, word + 2,
			label);
		word += 2 + len;
	}
	return true;
}

/* Return: standard input as UTF-8 with LF line endings, in TEXT_SIZE bytes; empty if it is no text. */
static char *read_text(void)
{
	char *raw = calloc(1, SECURE_FILE_MAX + 1), *text = raw ? calloc(1, TEXT_SIZE) : NULL;
	unsigned int line;
	size_t len = 0;

	if (text && isatty(STDIN_FILENO)) {
		fputs("Token from \"xosctl invite\": ", stderr);
		len = fgets(raw, SECURE_FILE_MAX, stdin) ? strlen(raw) : 0;
	} else if (text) {
		len = fread(raw, 1, SECURE_FILE_MAX, stdin);
	}
	if (text && textfile_decode(bytes_of(raw, len), text, &line))
		*text = 0;
	if (raw)
		explicit_bzero(raw, SECURE_FILE_MAX);
	free(raw);
	return text;
}

/* Mail programs and terminals break the long word into lines. */
static const char *unwrap(char *word)
{
	char *to = word;

	for (const char *from = word; *from; from++) {
		if (!isspace((unsigned char)*from))
			*to++ = *from;
	}
	*to = 0;
	return word;
}

int invitation_read(struct secure_blob *out)
{
	char *text = read_text(), *pem = NULL, *word;
	bool good = false;
	size_t len = 0;
	FILE *f;

	if (!text)
		return fail(EXIT_REFUSED, "out of memory");
	f = open_memstream(&pem, &len);
	word = strstr(text, PREFIX ".");
	if (f && word)
		good = expand(f, unwrap(word) + strlen(PREFIX));
	else if (f)
		good = strstr(text, BEGIN) && fputs(text, f) >= 0;
	good = f && !fclose(f) && good;
	explicit_bzero(text, TEXT_SIZE);
	free(text);
	*out = (struct secure_blob){ (uint8_t *)pem, len };
	if (good)
		return EXIT_OK;
	secure_blob_wipe(out);
	return fail(EXIT_SYNTAX, "standard input has no token; paste the whole line that \"xosctl "
				 "invite\" prints on any member");
}
