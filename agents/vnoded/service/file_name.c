// SPDX-License-Identifier: GPL-2.0-or-later
#include "file_name.h"

#include <ctype.h>
#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <nettle/base16.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include <common/base/digest.h>

static bool label_char(uint8_t c)
{
	return (c < 0x80 && isalnum(c)) || c == '.' || c == '-' || c == '_' || c == '+';
}

bool file_is_hashed(struct bytes name)
{
	size_t at = 0;

	while (at < name.len && label_char(name.data[at]))
		at++;
	if (at > FILE_LABEL_MAX || name.len != at + 1 + FILE_HASH_DIGITS || name.data[at] != '@')
		return false;
	while (++at < name.len) {
		if (!isxdigit(name.data[at]))
			return false;
	}
	return true;
}

static void hash_finish(struct sha256_ctx *hash, char *digits)
{
	uint8_t digest[SHA256_DIGEST_SIZE];

	sha256_finish(hash, digest, sizeof(digest));
	base16_encode_update(digits, sizeof(digest), digest);
	digits[FILE_HASH_DIGITS] = '\0';
}

void file_name_of(const char *path, struct bytes content, char name[FILE_NAME_SIZE])
{
	const char *slash = strrchr(path, '/'), *label = slash ? slash + 1 : path;
	struct sha256_ctx hash;
	size_t len = 0;

	for (; label[len] && label[len] != '@' && len < FILE_LABEL_MAX; len++)
		name[len] = label_char((uint8_t)label[len]) ? label[len] : '_';
	name[len] = '@';
	sha256_init(&hash);
	sha256_update(&hash, content.len, content.data);
	hash_finish(&hash, name + len + 1);
}

bool file_name_matches(const char *name, struct sha256_ctx *hash)
{
	char digits[FILE_HASH_DIGITS + 1];

	hash_finish(hash, digits);
	return !strcmp(name + strlen(name) - FILE_HASH_DIGITS, digits);
}

static int load(int fd, struct bytes *out)
{
	struct stat st;
	uint8_t *data;
	bool whole;

	if (fstat(fd, &st) || !S_ISREG(st.st_mode) || st.st_size < SELFMAG)
		return -ENOEXEC;
	if (st.st_size > FILE_SIZE_MAX)
		return -EFBIG;
	data = malloc((size_t)st.st_size);
	if (!data)
		return -ENOMEM;
	whole = read(fd, data, (size_t)st.st_size) == st.st_size;
	if (!whole || memcmp(data, ELFMAG, SELFMAG)) {
		free(data);
		return whole ? -ENOEXEC : -EIO;
	}
	*out = bytes_of(data, (size_t)st.st_size);
	return 0;
}

int file_load(const char *path, struct bytes *out)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK), err;

	*out = bytes_of(NULL, 0);
	if (fd < 0)
		return -errno;
	err = load(fd, out);
	close(fd);
	return err;
}
