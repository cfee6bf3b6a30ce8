// SPDX-License-Identifier: GPL-2.0-or-later
#include "attr_devices.h"

#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define FILE_BYTES    4096
#define FILES_MAX     ATTR_SET_MAX
#define CLASS_DISPLAY 0x03

/* Makers of GPUs by PCI number; others have consoles of servers and of virtual machines. */
static const struct {
	unsigned long vendor;
	const char *name;
} makers[] = { { 0x10de, "nvidia" }, { 0x1002, "amd" }, { 0x8086, "intel" } };

#define MAKERS (sizeof(makers) / sizeof(makers[0]))

static void put_number(struct attr_set *set, const char *name, enum attr_unit unit, uint64_t num)
{
	const struct attr a = {
		.name = bytes_str(name), .type = ATTR_INT, .unit = unit, .num = (int64_t)num
	};

	attr_set_put(set, &a);
}

static void put_text(struct attr_set *set, const char *name, const char *text)
{
	const struct attr a = { .name = bytes_str(name),
				.type = ATTR_STRING,
				.text = bytes_str(text) };

	if (*text)
		attr_set_put(set, &a);
}

/* The beginning of a file as text; false when it cannot be read. */
static bool slurp(int dir, const char *path, char *out, size_t size)
{
	int fd = openat(dir, path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	ssize_t len, all = 0;

	if (fd < 0)
		return false;
	while ((len = read(fd, out + all, size - 1 - (size_t)all)) > 0)
		all += len;
	close(fd);
	out[all] = 0;
	return len >= 0;
}

/* A number in a file of a device. */
static bool number_in(int dir, const char *device, const char *file, long *out)
{
	char path[300], text[32], *end;

	if (snprintf(path, sizeof(path), "%s/%s", device, file) >= (int)sizeof(path) ||
	    !slurp(dir, path, text, sizeof(text)))
		return false;
	*out = strtol(text, &end, 0);
	return end != text;
}

static DIR *open_folder(const char *root, const char *path)
{
	char full[4096];

	if (snprintf(full, sizeof(full), "%s%s", root, path) >= (int)sizeof(full))
		return NULL;
	return opendir(full);
}

static void read_numa(struct attr_set *set, const char *root)
{
	DIR *d = open_folder(root, "/sys/devices/system/node");
	const struct dirent *e;
	uint64_t nodes = 0;

	while (d && (e = readdir(d)))
		nodes += !strncmp(e->d_name, "node", 4) && strchr("0123456789", e->d_name[4]) &&
			 e->d_name[4];
	if (d)
		closedir(d);
	if (nodes)
		put_number(set, "numa", ATTR_COUNT, nodes);
}

static void read_gpus(struct attr_set *set, const char *root)
{
	DIR *d = open_folder(root, "/sys/bus/pci/devices");
	uint64_t count[MAKERS] = { 0 }, all = 0;
	char names[64] = "";
	const struct dirent *e;
	long class, vendor;

	while (d && (e = readdir(d))) {
		if (e->d_name[0] == '.' || !number_in(dirfd(d), e->d_name, "class", &class) ||
		    class >> 16 != CLASS_DISPLAY ||
		    !number_in(dirfd(d), e->d_name, "vendor", &vendor))
			continue;
		for (size_t i = 0; i < MAKERS; i++)
			count[i] += makers[i].vendor == (unsigned long)vendor;
	}
	if (d)
		closedir(d);
	for (size_t i = 0; i < MAKERS; i++) {
		all += count[i];
		if (count[i])
			sprintf(names + strlen(names), "%s%s", *names ? " " : "", makers[i].name);
	}
	put_number(set, "gpus", ATTR_COUNT, all);
	put_text(set, "gpu", names);
}

/* Links without a speed, as loopback, and those that are down say -1, or nothing. */
static void read_links(struct attr_set *set, const char *root)
{
	DIR *d = open_folder(root, "/sys/class/net");
	const struct dirent *e;
	long speed, best = 0;

	while (d && (e = readdir(d))) {
		if (e->d_name[0] != '.' && number_in(dirfd(d), e->d_name, "speed", &speed) &&
		    speed > best)
			best = speed;
	}
	if (d)
		closedir(d);
	if (best)
		put_number(set, "net-speed", ATTR_BPS, (uint64_t)best * 1000000);
}

static void read_filesystems(struct attr_set *set, const char *root)
{
	char path[4096], text[FILE_BYTES], list[ATTR_STR_MAX + 1] = "", *line, *rest = text;
	size_t len = 0;

	if (snprintf(path, sizeof(path), "%s/proc/filesystems", root) >= (int)sizeof(path) ||
	    !slurp(AT_FDCWD, path, text, sizeof(text)))
		return;
	while ((line = strsep(&rest, "\n"))) {
		/* "nodev" stands before those that need no device. */
		if (line[0] != '\t' || len + strlen(line) + 1 > ATTR_STR_MAX)
			continue;
		len += (size_t)sprintf(list + len, "%s%s", len ? " " : "", line + 1);
	}
	put_text(set, "filesystems", list);
}

void attr_devices_read(struct attr_set *set, const char *root)
{
	read_numa(set, root);
	read_gpus(set, root);
	read_links(set, root);
	read_filesystems(set, root);
}

/* --- files of others ---------------------------------------------------------------- */

static struct bytes trimmed(char *from, char *end)
{
	while (from < end && strchr(" \t\r", *from))
		from++;
	while (end > from && strchr(" \t\r", end[-1]))
		end--;
	return bytes_of(from, (size_t)(end - from));
}

static bool read_line(struct attr_set *set, char *line)
{
	char *sign = strchr(line, '=');
	struct bytes all = trimmed(line, line + strlen(line));
	struct attr a;

	if (!all.len || all.data[0] == '#')
		return true;
	return sign &&
	       !attr_parse(trimmed(line, sign), trimmed(sign + 1, line + strlen(line)), &a) &&
	       !attr_set_put(set, &a);
}

uint32_t attr_files_read(struct attr_set *set, const char *folder)
{
	DIR *d = *folder ? opendir(folder) : NULL;
	uint32_t refused = 0, files = 0;
	char text[FILE_BYTES + 1];
	const struct dirent *e;

	while (d && files < FILES_MAX && (e = readdir(d))) {
		char *rest = text, *line;

		if (e->d_name[0] == '.' || !slurp(dirfd(d), e->d_name, text, sizeof(text)))
			continue;
		files++;
		/* The last line is not whole: what it says would be wrong. */
		if (strlen(text) == FILE_BYTES) {
			char *last = strrchr(text, '\n');

			*(last ? last : text) = 0;
			refused++;
		}
		while ((line = strsep(&rest, "\n")))
			refused += !read_line(set, line);
	}
	if (d)
		closedir(d);
	return refused;
}

static uint32_t files_in(const char *folder)
{
	DIR *d = opendir(folder);
	const struct dirent *e;
	uint32_t n = 0;

	while (d && (e = readdir(d)))
		n += e->d_name[0] != '.';
	if (d)
		closedir(d);
	return n;
}

/* Is this what read_line() will take as it is meant? */
static const char *wrong_with(struct bytes name, struct bytes value)
{
	struct attr a;

	if (!attr_name_valid(name))
		return "no attribute may have this name";
	if (!value.len || value.len > ATTR_STR_MAX || memchr(value.data, '\n', value.len))
		return "a value is one line of 1 to 4000 bytes";
	return attr_parse(name, value, &a) ? "the value is not of the type that it names" : NULL;
}

static int complain(char *reason, const char *of, int err)
{
	snprintf(reason, SECURE_REASON_MAX, "%s: %s", of, strerror(err));
	return -err;
}

static int forget(const char *path, const char *name, char *reason)
{
	if (!unlink(path))
		return 0;
	if (errno != ENOENT)
		return complain(reason, name, errno);
	snprintf(reason, SECURE_REASON_MAX, "no 'attr set' gave the machine '%s'", name);
	return -ENOENT;
}

int attr_files_keep(const char *folder, struct bytes name, const struct bytes *value, char *reason)
{
	char path[SECURE_PATH_MAX], file[ATTR_NAME_MAX + 1], line[ATTR_NAME_MAX + ATTR_STR_MAX + 8];
	const char *wrong = wrong_with(name, value ? *value : bytes_str("any"));
	int len;

	if (wrong) {
		snprintf(reason, SECURE_REASON_MAX, "%s", wrong);
		return -EINVAL;
	}
	/* One file an attribute, whatever the case of its name. */
	for (size_t i = 0; i <= name.len; i++)
		file[i] = i < name.len ? (char)tolower(name.data[i]) : 0;
	secure_path(path, folder, file);
	if (!value)
		return forget(path, file, reason);
	if (mkdir(folder, 0755) && errno != EEXIST)
		return complain(reason, folder, errno);
	if (access(path, F_OK) && files_in(folder) >= FILES_MAX)
		return complain(reason, folder, ENOSPC);
	len = snprintf(line, sizeof(line), "%s = %.*s\n", file, (int)value->len,
		       (const char *)value->data);
	return secure_file_write(path, 0644, line, (size_t)len, reason);
}
