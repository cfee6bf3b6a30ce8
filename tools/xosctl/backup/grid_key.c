// SPDX-License-Identifier: GPL-2.0-or-later
#include "grid_key.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <pwd.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include <common/base/be.h>
#include <common/base/minmax.h>
#include <common/env/level.h>

#include "agent.h"
#include "backup.h"
#include "desired.h"
#include "failure.h"
#include "identity/local.h"
#include "scheduled.h"
#include "scratch.h"
#include "stream.h"

/* An entry's value: when the key was made (8), flags (1), and the text of age-keygen. */
constexpr size_t AT_FLAGS = 8;
constexpr size_t AT_TEXT = 9;

enum key_flag : uint8_t {
	KEY_EXPORTED = 1,
	/* Made during the upgrade from 0.4.0, whose backups have this entry in clear text. */
	KEY_PROVISIONAL = 2,
};

static uint64_t made_at(const struct desired_entry *key)
{
	return key && key->value.len > AT_TEXT ? be64_load(key->value.data) : 0;
}

static bool has_flag(const struct desired_entry *key, enum key_flag flag)
{
	return made_at(key) && key->value.data[AT_FLAGS] & flag;
}

const struct desired_entry *grid_key_current(const struct desired_state *s)
{
	const struct desired_entry *newest = nullptr;

	desired_for_each(e, s, DESIRED_BACKUP_KEY) {
		if (made_at(e) > made_at(newest))
			newest = e;
	}
	return newest;
}

bool grid_key_exported(const struct desired_entry *key)
{
	return has_flag(key, KEY_EXPORTED);
}

static int take_level(void *upgraded, uint16_t type, struct bytes msg)
{
	struct wire_ctl_status_item m;

	if (type == WIRE_CTL_STATUS_ITEM && !wire_ctl_status_item_decode(msg, &m))
		*(bool *)upgraded = m.feature_level >= FEATURE_LEVEL_0_5;
	return 0;
}

int grid_read_upgraded(bool *out)
{
	*out = false;
	return AGENT_REQUEST(AGENT_XOSD, ctl_status, take_level, out);
}

bool grid_is_upgraded()
{
	bool upgraded;

	return !grid_read_upgraded(&upgraded) && upgraded;
}

/* If two machines do this at once, the grid keeps both keys. */
static int make_key(const struct desired_state *s, bool upgraded)
{
	struct desired_change c = { .kind = DESIRED_BACKUP_KEY };
	char recipient[AGE_RECIPIENT_SIZE];
	struct secure_blob key = {};
	int status = age_generate(&key, recipient);
	uint8_t *value;

	if (status != EXIT_OK)
		return status;
	value = scratch_alloc(AT_TEXT + key.len);
	be64_store(value, max_u64((uint64_t)time(nullptr), made_at(grid_key_current(s)) + 1));
	value[AT_FLAGS] = upgraded ? 0 : KEY_PROVISIONAL;
	memcpy(value + AT_TEXT, key.data, key.len);
	c.name = recipient;
	c.value = bytes_of(value, AT_TEXT + key.len);
	secure_blob_wipe(&key);
	return desired_write(&c, 1, nullptr);
}

static int provide_key(const struct desired_state *s, bool renew)
{
	const struct desired_entry *key = grid_key_current(s);
	bool upgraded;
	int status;

	if (key && !renew && !has_flag(key, KEY_PROVISIONAL))
		return EXIT_OK;
	status = grid_read_upgraded(&upgraded);
	return status || (key && !renew && !upgraded) ? status : make_key(s, upgraded);
}

int grid_key_ensure(const struct desired_state *s)
{
	return provide_key(s, false);
}

bool grid_key_needs_export(const struct desired_state *s)
{
	const struct desired_entry *current = grid_key_current(s);
	struct wire_backup_schedule schedule;

	if (!current)
		return !backups_schedule(s, &schedule) || !schedule.recipients.len;
	desired_for_each(e, s, DESIRED_BACKUP_KEY) {
		if (!grid_key_exported(e))
			return true;
	}
	return has_flag(current, KEY_PROVISIONAL) && grid_is_upgraded();
}

/* All keys as an identity file. */
static struct bytes keys_text(const struct desired_state *s)
{
	const char *text = "";

	desired_for_each(e, s, DESIRED_BACKUP_KEY) {
		if (made_at(e))
			text = scratch_printf("%s%.*s", text, (int)(e->value.len - AT_TEXT),
					      e->value.data + AT_TEXT);
	}
	return bytes_str(text);
}

FILE *grid_key_identity()
{
	const struct failure_options before = failure_options;
	struct desired_state *s = nullptr;
	FILE *identity = nullptr;

	failure_options.quiet = true;
	if (local_reachable() && !desired_read(&s) && grid_key_current(s))
		identity = age_memory_file(keys_text(s));
	failure_options = before;
	free(s);
	return identity;
}

/* The file may have the only copy of another private key. An earlier export has only ours. */
static int check_replaceable(const char *path, struct bytes keys)
{
	FILE *f = stream_is_output(path) ? nullptr : fopen(path, "re");
	char *line = nullptr;
	bool ours = true;
	size_t size = 0;
	ssize_t len;

	while (f && ours && (len = getline(&line, &size, f)) > 0)
		ours = memmem(keys.data, keys.len, line, (size_t)len);
	free(line);
	stream_close(&f);
	if (ours)
		return EXIT_OK;
	return fail(EXIT_REFUSED, "%s exists and has other contents; name a new file", path);
}

static int write_keys(const char *path, struct bytes keys)
{
	struct backup_file f;
	int status = backup_create(&f, path);

	if (status != EXIT_OK)
		return status;
	return backup_close(&f, path,
			    backup_write_status(&f, backup_put(&f, keys) ?: backup_sync(&f)));
}

static int mark_exported(const struct desired_state *s)
{
	int status = EXIT_OK;

	desired_for_each(e, s, DESIRED_BACKUP_KEY) {
		struct desired_change c = { .kind = e->kind,
					    .name = e->name,
					    .value = scratch_copy(e->value) };

		if (status != EXIT_OK || !made_at(e) || grid_key_exported(e))
			continue;
		((uint8_t *)c.value.data)[AT_FLAGS] |= KEY_EXPORTED;
		status = desired_write(&c, 1, nullptr);
	}
	return status;
}

static int export_keys(const char *path, bool renew)
{
	const struct desired_state *s;
	int status = desired_read_latest(&s) ?: stream_check_binary(path);

	status = status ?: check_replaceable(path, keys_text(s));
	status = status ?: provide_key(s, renew);
	status = status ?: desired_read_latest(&s) ?: write_keys(path, keys_text(s));
	status = status ?: mark_exported(s);
	if (status != EXIT_OK)
		return status;
	print_open_object(nullptr);
	print_string(PRINT_ANY, "recipient", "Exported the backup key %s.",
		     grid_key_current(s)->name);
	print_text(" Keep it off the grid, and apart from the backups.");
	print_close_object();
	print_nl();
	return EXIT_OK;
}

int grid_key_command(struct args *args)
{
	const char *path = args_match(args, "export") ? args_next(args) : nullptr;
	bool renew = path && args_match(args, "renew");

	if (!path || !strcmp(path, "renew"))
		return fail(EXIT_SYNTAX, "\"backup " GRID_KEY_USAGE
					 "\" is expected; write ./key for a file of that name");
	return args_end(args) ?: export_keys(path, renew);
}

const char *account_key_path()
{
	const char *path = getenv("XOS_ACCOUNT_KEY"), *home = getenv("HOME");
	const struct passwd *account = home && *home ? nullptr : getpwuid(geteuid());

	if (path && *path)
		return path;
	return scratch_printf("%s/.xos/account.key", account ? account->pw_dir : home ?: "");
}

/* Return: false and errno. The lock keeps two commands from making different keys. */
static bool fill_if_empty(int fd, const char *dir)
{
	char recipient[AGE_RECIPIENT_SIZE];
	struct secure_blob key = {};
	struct stat st;
	bool filled;
	int parent;

	if (flock(fd, LOCK_EX) || fstat(fd, &st))
		return false;
	if (st.st_size)
		return true;
	errno = ENOKEY;
	filled = !age_generate(&key, recipient) &&
		 write(fd, key.data, key.len) == (ssize_t)key.len && !fsync(fd);
	secure_blob_wipe(&key);
	parent = filled ? open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC) : -1;
	if (parent >= 0) {
		fsync(parent);
		close(parent);
	}
	return filled;
}

int account_key_recipient(char out[static AGE_RECIPIENT_SIZE])
{
	const char *path = account_key_path(), *dir = dirname(scratch_printf("%s", path));
	int status, fd = -1;
	FILE *f;

	if (!mkdir(dir, 0700) || errno == EEXIST)
		fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	f = fd >= 0 && fill_if_empty(fd, dir) ? fdopen(fd, "r") : nullptr;
	if (!f) {
		status = fail(
			EXIT_REFUSED,
			"cannot keep a key in %s: %s; set XOS_ACCOUNT_KEY to a file that this user can create",
			path, strerror(errno));
		if (fd >= 0)
			close(fd);
		return status;
	}
	status = age_recipient(f, out);
	fclose(f);
	return status;
}

FILE *account_key_identity()
{
	return fopen(account_key_path(), "re");
}
