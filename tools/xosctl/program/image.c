// SPDX-License-Identifier: GPL-2.0-or-later
/* Between a plain directory and a volume, by way of an ext4 image in a temporary file. */
#include "program_impl.h"

#include <dirent.h>
#include <fcntl.h>
#include <fts.h>
#include <limits.h>
#include <sched.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <vnode/runner/loop.h>
#include <vnode/runner/runner.h>

#include "stream.h"

#define TOOL(...) loop_tool((const char *[]){ __VA_ARGS__, NULL })
/* Not the defaults of this machine, which the kernel or e2fsck of another one may not know. */
#define EXT4_FEATURES                                                                     \
	"none,has_journal,ext_attr,resize_inode,dir_index,filetype,extent,64bit,flex_bg," \
	"sparse_super,large_file,huge_file,dir_nlink,extra_isize,metadata_csum"

static const char *path_of(FILE *image)
{
	static char path[32];

	fcntl(fileno(image), F_SETFD, 0);
	snprintf(path, sizeof(path), "/proc/self/fd/%d", fileno(image));
	return path;
}

enum direction { EXPORT, IMPORT, IMPORT_WITH_OWNERS };

static uint32_t shifted(uint32_t id, bool into_image)
{
	if (id - IMAGE_ID_BASE < IMAGE_IDS)
		return into_image ? id : id - IMAGE_ID_BASE;
	return into_image ? IMAGE_ID_BASE + (id < IMAGE_IDS ? id : 0) : id;
}

/*
 * Between the IDs that a container image sees and those on its volume. This also clears set-user-ID
 * bits. Return: whether it has changed a file below @dir that is not root's.
 */
static bool shift_owners(char *dir, bool into_image)
{
	FTS *tree = fts_open((char *[]){ dir, NULL }, FTS_PHYSICAL, NULL);
	bool others = false;
	struct stat st;

	for (const FTSENT *e; tree && (e = fts_read(tree));) {
		if (e->fts_info != FTS_D && !lstat(e->fts_accpath, &st) &&
		    shifted(st.st_uid, into_image) != st.st_uid &&
		    !lchown(e->fts_accpath, shifted(st.st_uid, into_image),
			    shifted(st.st_gid, into_image)))
			others |= e->fts_level && st.st_uid;
	}
	if (tree)
		fts_close(tree);
	return others;
}

static int copy_mounted(FILE *image, const char *point, const char *dir, enum direction direction)
{
	bool into_image = direction != EXPORT, owned;
	char device[LOOP_PATH_MAX], data[PATH_MAX + sizeof(LOOP_DATA_DIR)];
	struct stat target;

	snprintf(data, sizeof(data), "%s/" LOOP_DATA_DIR, point);
	if (unshare(CLONE_NEWNS) || mount(NULL, "/", NULL, MS_REC | MS_SLAVE, NULL) ||
	    loop_attach(fileno(image), false, device) < 0 ||
	    mount(device, point, "ext4", MS_NOSUID | MS_NODEV | MS_NOEXEC, "noinit_itable") ||
	    (into_image && mkdir(data, 0700)))
		return fail(EXIT_REFUSED,
			    "cannot mount an image of the volume on a loop device: %m");
	owned = !into_image && shift_owners(data, false);
	/*
	 * cp gives the target the mode and the owner of its source: all accounts, or all programs with the
	 * default one, could enter it. The owner in a container image stays, for an import.
	 */
	if (!into_image && (stat(dir, &target) || chmod(data, target.st_mode & ALLPERMS) ||
			    (!owned && chown(data, target.st_uid, target.st_gid))))
		return fail(EXIT_REFUSED, "%s: %m", dir);
	if (TOOL("cp", "-aHT", "--", into_image ? dir : data, into_image ? data : dir))
		return fail(
			EXIT_REFUSED,
			into_image ?
				"cannot copy %s into the volume; if it is full, give a larger size" :
				"cannot copy the volume into %s",
			dir);
	owned = direction == IMPORT_WITH_OWNERS && shift_owners(data, true);
	/* Files of any owner then get the program's account when it first starts. */
	if ((into_image && !owned && chown(data, 0, 0)) ||
	    syncfs(open(into_image ? data : dir, O_RDONLY)))
		return fail(EXIT_REFUSED, "cannot write the copy: %m; check the free space in %s",
			    into_image ? stream_temp_dir() : dir);
	return EXIT_OK;
}

static char mount_point[PATH_MAX];

/* The process group has only this child and its cp. */
static void abort_copy(int sig)
{
	kill(0, SIGTERM);
	wait(NULL);
	/* NOLINTNEXTLINE(bugprone-signal-handler): a plain system call */
	umount2(mount_point, MNT_DETACH);
	rmdir(mount_point);
	raise(SIGKILL);
}

static int abort_copy_with(pid_t parent)
{
	if (setsid() < 0 || signal(SIGTERM, abort_copy) == SIG_ERR ||
	    prctl(PR_SET_PDEATHSIG, SIGTERM))
		return fail(EXIT_REFUSED, "cannot start the copy: %m");
	if (getppid() != parent)
		raise(SIGTERM);
	return EXIT_OK;
}

/* A child mounts the image in its own namespace, so no way of ending leaves it mounted. */
static int copy(FILE *image, const char *dir, enum direction direction)
{
	pid_t parent = getpid(), pid;
	int status = -1;

	snprintf(mount_point, sizeof(mount_point), "%s/xos-volume.XXXXXX", stream_temp_dir());
	if (!mkdtemp(mount_point))
		return stream_temp_failed(errno);
	fflush(NULL);
	pid = fork();
	if (!pid)
		_exit(abort_copy_with(parent) ?: copy_mounted(image, mount_point, dir, direction));
	if (pid > 0)
		waitpid(pid, &status, 0);
	rmdir(mount_point);
	return WIFEXITED(status) ? WEXITSTATUS(status) :
				   fail(EXIT_REFUSED, "the copy was interrupted");
}

static int need_root(void)
{
	return geteuid() ?
		       fail(EXIT_REFUSED,
			    "only administrators may manage programs; run the command as root") :
		       EXIT_OK;
}

/* Resolve "." and ".." in an absolute path, and end it with a slash. */
static char *normalize(char *path)
{
	char *out = scratch_alloc(strlen(path) + 2), *end = out;

	for (const char *name; (name = strsep(&path, "/"));) {
		if (!strcmp(name, ".."))
			end = memrchr(out, '/', (size_t)(end - out)) ?: out;
		else if (*name && strcmp(name, ".") != 0)
			end = stpcpy(stpcpy(end, "/"), name);
	}
	memcpy(end, "/", 2);
	return out;
}

/* Would the program find @target in its volume, or among the files that every machine has installed? */
static bool link_is_safe(const FTSENT *link, size_t from_len, const char *target, struct bytes data)
{
	static const char *const installed[] = { "/usr/bin/",	    "/usr/lib/",
						 "/usr/share/",	    "/usr/include/",
						 "/usr/local/lib/", "/usr/local/bin/",
						 "/bin/",	    "/lib/",
						 "/etc/",	    "/run/secrets/",
						 "/dev/null/",	    "/dev/stdout/",
						 "/dev/stderr/",    NULL };
	char path[3 * PATH_MAX];
	struct bytes resolved;
	struct stat st;

	if (*target == '/')
		snprintf(path, sizeof(path), "%s", target);
	else
		snprintf(path, sizeof(path), "%.*s/%s/../%s", TEXT(data), link->fts_path + from_len,
			 target);
	resolved = bytes_str(normalize(path));
	snprintf(path, sizeof(path), "%.*s", TEXT(data));
	if (bytes_has_prefix(resolved, bytes_str(normalize(path))))
		return true;
	for (const char *const *dir = installed; *dir; dir++) {
		if (bytes_has_prefix(resolved, bytes_str(*dir)))
			return true;
	}
	/* Such as the interpreter of a virtual environment. */
	return *target == '/' && strstr(target, "bin/") && !stat(target, &st) &&
	       S_ISREG(st.st_mode) && st.st_mode & S_IXOTH;
}

static int check_links(const char *from, struct bytes data)
{
	FTS *tree = fts_open((char *[]){ (char *)from, NULL },
			     FTS_PHYSICAL | FTS_COMFOLLOW | FTS_NOCHDIR, NULL);
	int status = EXIT_OK;
	char target[PATH_MAX];

	if (!tree)
		return fail(EXIT_REFUSED, "from: %s: %m", from);
	for (const FTSENT *e; status == EXIT_OK && (e = fts_read(tree));) {
		ssize_t len = e->fts_info == FTS_SL ?
				      readlink(e->fts_path, target, sizeof(target) - 1) :
				      0;

		if (len <= 0)
			continue;
		target[len] = '\0';
		if (!link_is_safe(e, strlen(from), target, data))
			status = fail(
				EXIT_REFUSED,
				"from: %s is a symbolic link to %s, which is outside the volume and would not be replicated; replace the link with what it points to",
				e->fts_path, target);
	}
	fts_close(tree);
	return status;
}

int image_check(const char *from, struct bytes data)
{
	DIR *dir = opendir(from ?: "/");

	if (!dir)
		return fail(EXIT_REFUSED, "from: %s: %m", from);
	closedir(dir);
	return need_root() ?: from ? check_links(from, data) : EXIT_OK;
}

static bool runs_as_root(const struct wire_prog_spec *s)
{
	char *user = scratch_text(s->user.len ? s->user : s->image_config.user);

	user[strcspn(user, ":")] = '\0';
	return !*user || !strcmp(user, "root") || !strcmp(user, "0");
}

/* Return: a number that changes when a file below @dir is written, created or removed. */
static uint64_t fingerprint(const char *dir)
{
	FTS *tree = fts_open((char *[]){ (char *)dir, NULL },
			     FTS_PHYSICAL | FTS_COMFOLLOW | FTS_NOCHDIR, NULL);
	uint64_t sum = 0;

	if (!tree)
		return 0;
	for (const FTSENT *e; (e = fts_read(tree));) {
		const struct stat *st = e->fts_statp;

		if (e->fts_info == FTS_F)
			sum += (uint64_t)st->st_ctim.tv_sec * 1000000000 +
			       (uint64_t)st->st_ctim.tv_nsec + (uint64_t)st->st_size;
	}
	fts_close(tree);
	return sum;
}

/* The files of a running database would come from different moments, which no recovery repairs. */
static int copy_unchanged(FILE *image, const char *from, enum direction direction)
{
	uint64_t before = fingerprint(from);
	int status = copy(image, from, direction);

	if (status != EXIT_OK || fingerprint(from) == before)
		return status;
	return fail(
		EXIT_REFUSED,
		"from: files in %s changed during the copy; stop the server that writes them, and try again",
		from);
}

/* debugfs exits with 0 after any error, so the result is read back. */
static int add_empty_directory(FILE *image)
{
	static const char script[] =
		"printf 'mkdir %s\\nsif %s mode 040700\\n' $1 $1 | debugfs -w -f - $0 2>&1; "
		"debugfs -R \"stat $1\" $0 2>&1 | grep -q 'directory *Mode: *0700'";

	if (TOOL("sh", "-c", script, path_of(image), LOOP_DATA_DIR))
		return fail(EXIT_REFUSED,
			    "debugfs cannot prepare the volume; it is in the package e2fsprogs");
	return EXIT_OK;
}

int image_create(FILE *image, uint64_t size, const char *from, const struct wire_prog_spec *spec)
{
	if (ftruncate(fileno(image), (off_t)size))
		return stream_temp_failed(errno);
	if (TOOL("mke2fs", "-qF", "-text4", "-Tdefault", "-b4096", "-m0", "-I256", "-i16384", "-O",
		 (EXT4_FEATURES), "-Elazy_itable_init=1,lazy_journal_init=1,root_owner=0:0",
		 path_of(image)))
		return fail(EXIT_REFUSED,
			    "mke2fs cannot create the volume; it is in the package e2fsprogs");
	if (!from)
		return add_empty_directory(image);
	return copy_unchanged(image, from,
			      spec->image.len && runs_as_root(spec) ? IMPORT_WITH_OWNERS : IMPORT);
}

int image_contents(void *image, change_fn take, void *ctx)
{
	static uint8_t data[VOLUME_EXTENT], memory[WIRE_VOL_CHANGE_SIZE_MAX];
	struct wire_vol_change c = { .length = VOLUME_EXTENT,
				     .data = bytes_of(data, sizeof(data)) };
	int fd = fileno(image), status = EXIT_OK;

	for (off_t at = 0; status == EXIT_OK; at += VOLUME_EXTENT) {
		struct buf b = buf_of(memory, sizeof(memory));

		at = lseek(fd, at, SEEK_DATA);
		if (at < 0)
			return errno == ENXIO ? EXIT_OK : stream_temp_failed(errno);
		at -= at % VOLUME_EXTENT;
		c.offset = (uint64_t)at;
		if (pread(fd, data, sizeof(data), at) != sizeof(data) ||
		    wire_vol_change_encode(&c, &b))
			return stream_temp_failed(EIO);
		if (!volume_is_zero(c.data))
			status = take(ctx, buf_bytes(&b));
	}
	return status;
}

static int export_failed(int err)
{
	return fail(
		EXIT_REFUSED,
		"cannot write the image of the volume: %s; export to a file system that has sparse files, and space for twice the data",
		strerror(err));
}

static int write_change(void *image, struct bytes change)
{
	struct wire_vol_change c;
	bool written = volume_change_next(&change, &c);
	int fd = fileno(image);

	if (written && c.offset >= VOLUME_ANNEX)
		return EXIT_OK;
	errno = ENOSPC;
	if (written && c.data.len)
		written = pwrite(fd, c.data.data, c.length, (off_t)c.offset) == c.length;
	else if (written)
		written = !fallocate(fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE,
				     (off_t)c.offset, c.length);
	return written ? EXIT_OK : export_failed(errno);
}

static void name_damaged_files(FILE *image, const char *blocks)
{
	static const char script[] = "query() { debugfs -R \"$*\" \"$0\" 2>/dev/null | cut -f2-; };"
				     "query ncheck $(query icheck $1 | grep '^[0-9]' | sort -u) |"
				     "sed -n 's|^/*" LOOP_DATA_DIR "/|xosctl: damaged: |p' >&2";

	TOOL("sh", "-c", script, path_of(image), blocks);
}

static int export_to(struct remote *r, FILE *image, const char *dir)
{
	struct damage damage = { 0 };
	int status = remote_status_anyway(r) ?: transfer_download(r, write_change, image, &damage);
	struct wire_prog_spec spec;

	if (status == EXIT_OK && !wire_prog_spec_decode(r->status.spec, &spec) && !spec.data.len)
		return fail(EXIT_REFUSED, "%.*s has no volume", TEXT(r->name));
	if (status == EXIT_OK && ftruncate(fileno(image), (off_t)r->status.size))
		return export_failed(errno);
	/* Mounting replays the journal, which has to precede the check. */
	status = status ?: copy(image, dir, EXPORT);
	if (damage.extents) {
		name_damaged_files(image, damage.blocks);
		return fail(
			EXIT_REFUSED,
			"the export in %s is damaged: %llu or more blocks fail their checksum, and no replica with a good copy responds; take those files from another replica or a backup",
			dir, (unsigned long long)damage.extents);
	}
	if (status == EXIT_OK && TOOL("sh", "-c", "e2fsck -fn \"$0\" 2>&1", path_of(image)))
		return fail(EXIT_REFUSED,
			    "exported, but e2fsck finds errors in the volume; check the files");
	if (status == EXIT_OK && r->here)
		return fail(
			EXIT_REFUSED,
			"exported, but no replica leads, so the latest acknowledged writes may be missing");
	return status;
}

int program_export_cmd(struct args *args)
{
	struct remote r = { .here = false };
	int status = remote_name(args, &r), entries = 0;
	const char *path = args_next(args);
	FILE *image;
	DIR *dir;

	if (status != EXIT_OK || !path)
		return status ?: fail(EXIT_SYNTAX, "a directory is expected");
	dir = opendir(path);
	if (!dir && errno != ENOENT)
		return fail(EXIT_REFUSED, "%s: %m", path);
	while (dir && readdir(dir))
		entries++;
	if (dir)
		closedir(dir);
	if (entries > 2)
		return fail(EXIT_REFUSED, "%s is not empty", path);
	status = args_end(args) ?: need_root();
	if (status != EXIT_OK)
		return status;
	/* A loop device needs the image in clear, so it is on the disk that gets the files anyway. */
	image = entries || !mkdir(path, 0700) ? stream_unnamed_file(path) : NULL;
	status = image ? export_to(&r, image, path) : fail(EXIT_REFUSED, "%s: %m", path);
	stream_close(&image);
	if (status != EXIT_OK && !entries)
		rmdir(path);
	return status;
}
