// SPDX-License-Identifier: GPL-2.0-or-later
#include "files.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include <common/daemon/datadir.h>
#include <common/daemon/log.h>
#include <common/env/file_work.h>

#include "service.h"

#define RESEND_NS (500 * ENV_MS)
/* How long a stalled transfer is kept, and how long a failed one reports its error. */
#define STALL_NS  (30 * ENV_SEC)
#define FAILED_NS (2 * ENV_SEC)
#define SWEEP_NS  (3600 * ENV_SEC)
#define UNUSED_S  (7 * 86400)
#define PARTIAL	  ".part"

/**
 * struct transfer - a file that is being received
 * @name: of the file; empty if the slot is free
 * @fd: the partial file
 * @have: bytes in it
 * @hash: of these
 * @job: makes the complete file durable
 * @dir: the directory, for @job
 * @committing: @job is in progress, and owns @fd
 * @commit_err: its result
 * @err: why it has failed
 * @progress_ns: when a part last arrived
 * @asked_ns: when one was last requested; 0 for an upload
 */
struct transfer {
	char name[FILE_NAME_SIZE];
	int fd;
	uint32_t have;
	struct sha256_ctx hash;
	struct file_job job;
	const char *dir;
	bool committing;
	int commit_err;
	int err;
	uint64_t progress_ns;
	uint64_t asked_ns;
};

struct files {
	struct transfer transfers[FILES_TRANSFERS_MAX];
	uint64_t swept_ns;
};

const char *files_directory(const struct vnoded *d, struct bytes file)
{
	return file_is_hashed(file) ? d->files_dir : d->config.services;
}

static const char *path_of(const struct vnoded *d, struct bytes file, const char *suffix, char *out)
{
	snprintf(out, PATH_MAX, "%s/%.*s%s", files_directory(d, file), (int)file.len,
		 (const char *)file.data, suffix);
	return out;
}

static int check_present(const struct vnoded *d, struct bytes file)
{
	char path[PATH_MAX];

	if (!file.len || memchr(file.data, '/', file.len))
		return -EINVAL;
	return access(path_of(d, file, "", path), R_OK) ? -ENOENT : 0;
}

/* --- receiving -------------------------------------------------------------------------- */

static struct transfer *transfer_find(struct vnoded *d, struct bytes name)
{
	for (uint32_t i = 0; i < FILES_TRANSFERS_MAX; i++) {
		if (bytes_eq(bytes_str(d->files->transfers[i].name), name))
			return &d->files->transfers[i];
	}
	return NULL;
}

static struct transfer *transfer_get(struct vnoded *d, struct bytes file)
{
	struct transfer *t = transfer_find(d, file) ?: transfer_find(d, bytes_str(""));
	char path[PATH_MAX];

	d->transfers_full += !t;
	if (!t || *t->name)
		return t;
	*t = (struct transfer){ .dir = d->files_dir, .progress_ns = vnoded_now(d) };
	string_set(t->name, sizeof(t->name), file);
	sha256_init(&t->hash);
	t->fd = open(path_of(d, file, PARTIAL, path), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC,
		     0600);
	t->err = t->fd < 0 ? -errno : 0;
	return t;
}

static void transfer_end(struct vnoded *d, struct transfer *t)
{
	char path[PATH_MAX];

	if (t->fd >= 0)
		close(t->fd);
	unlink(path_of(d, bytes_str(t->name), PARTIAL, path));
	t->name[0] = '\0';
}

static void commit_work(struct file_job *job)
{
	struct transfer *t = caa_container_of(job, struct transfer, job);
	int dir = open(t->dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	char partial[FILE_NAME_SIZE + sizeof(PARTIAL)];

	snprintf(partial, sizeof(partial), "%s" PARTIAL, t->name);
	if (dir < 0 || fsync(t->fd) || renameat(dir, partial, dir, t->name) || fsync(dir))
		t->commit_err = -errno;
	if (dir >= 0)
		close(dir);
}

static void commit_done(struct file_job *job)
{
	struct transfer *t = caa_container_of(job, struct transfer, job);

	t->committing = false;
	t->err = t->commit_err;
	if (t->err)
		return;
	close(t->fd);
	t->name[0] = '\0';
}

/* The file must be durable before a log entry names it. Return: -EINPROGRESS or -EBADMSG. */
static int commit(struct transfer *t)
{
	if (!file_name_matches(t->name, &t->hash))
		return -EBADMSG;
	t->committing = true;
	t->job = (struct file_job){ .work = commit_work, .done = commit_done };
	file_work_submit(&t->job);
	return -EINPROGRESS;
}

bool files_committing(struct vnoded *d, struct bytes file)
{
	const struct transfer *t = transfer_find(d, file);

	return t && t->committing;
}

int files_result(struct vnoded *d, struct bytes file)
{
	const struct transfer *t = transfer_find(d, file);

	return t && t->err ? t->err : files_prepare(d, file, NULL);
}

static int append(struct transfer *t, const struct wire_deploy_part *part)
{
	ssize_t n;

	if (part->size > FILE_SIZE_MAX || t->have + part->data.len > part->size)
		return -EFBIG;
	n = write(t->fd, part->data.data, part->data.len);
	if (n != (ssize_t)part->data.len)
		return n < 0 ? -errno : -ENOSPC;
	sha256_update(&t->hash, part->data.len, part->data.data);
	t->have += (uint32_t)n;
	return t->have == part->size ? commit(t) : -EINPROGRESS;
}

int files_write(struct vnoded *d, const struct wire_deploy_part *part)
{
	struct transfer *t;
	int err;

	if (!file_is_hashed(part->file) || !part->data.len)
		return -EINVAL;
	t = transfer_get(d, part->file);
	if (!t || t->err)
		return t ? t->err : -EBUSY;
	/* Two clients may be sending the same file. */
	if (part->offset != t->have || t->committing)
		return part->offset <= t->have ? -EINPROGRESS : -ETIMEDOUT;
	t->progress_ns = vnoded_now(d);
	err = append(t, part);
	if (err != -EINPROGRESS)
		t->err = err;
	return err;
}

static void fetch(struct vnoded *d, struct transfer *t, const struct xos_addr *source)
{
	t->asked_ns = vnoded_now(d);
	VNODED_SEND(d, source, deploy_fetch, .file = bytes_str(t->name), .offset = t->have);
}

/* --- files on this machine -------------------------------------------------------------- */

static int load(struct vnoded *d, struct bytes file, struct bytes *content,
		char name[FILE_NAME_SIZE])
{
	char path[PATH_MAX];
	int err = check_present(d, file) ?: file_load(path_of(d, file, "", path), content);

	if (!err)
		file_name_of(path, *content, name);
	return err;
}

int files_import(struct vnoded *d, struct bytes file, char name[FILE_NAME_SIZE])
{
	struct wire_deploy_part all = { .offset = 0 };
	int err = load(d, file, &all.data, name);

	if (err)
		return err;
	all.file = bytes_str(name);
	all.size = (uint32_t)all.data.len;
	if (files_committing(d, all.file))
		err = -EINPROGRESS;
	else if (check_present(d, all.file))
		err = files_write(d, &all);
	free((void *)all.data.data);
	return err;
}

static int hash_file(struct vnoded *d, struct bytes file, char name[FILE_NAME_SIZE])
{
	struct bytes content = { 0 };
	int err = load(d, file, &content, name);

	free((void *)content.data);
	return err;
}

uint64_t files_digest(struct vnoded *d, struct bytes file)
{
	char name[FILE_NAME_SIZE], *digits;

	if (file_is_hashed(file) || hash_file(d, file, name))
		return 0;
	digits = name + strlen(name) - FILE_HASH_DIGITS;
	digits[16] = '\0';
	return strtoull(digits, NULL, 16);
}

/* Use the installed file of the same name, if it has the right content. Return: true if it is being copied. */
static bool adopt_installed(struct vnoded *d, struct bytes file)
{
	struct bytes label = bytes_of(file.data, file.len - FILE_HASH_DIGITS - 1);
	char name[FILE_NAME_SIZE];

	return !hash_file(d, label, name) && bytes_eq(bytes_str(name), file) &&
	       files_import(d, label, name) == -EINPROGRESS;
}

int files_prepare(struct vnoded *d, struct bytes file, const struct xos_addr *source)
{
	int err = check_present(d, file);
	struct transfer *t;

	if (vnode_file_is_program(file))
		return 0;
	/* It has its name before it is durable. */
	if (files_committing(d, file))
		return -EINPROGRESS;
	if (!err || !file_is_hashed(file))
		return err;
	if (!transfer_find(d, file) && adopt_installed(d, file))
		return -EINPROGRESS;
	if (!source)
		return -ENOENT;
	if (!d->config.accept_code)
		return -EPERM;
	t = transfer_get(d, file);
	if (t && t->err)
		return t->err;
	if (t && (!t->asked_ns || vnoded_now(d) - t->asked_ns >= RESEND_NS))
		fetch(d, t, source);
	return -EINPROGRESS;
}

void files_request(struct replica *r, const char *file)
{
	const struct order_member *m;
	struct order_info info;

	if (!r->group || !file_is_hashed(bytes_str(file)))
		return;
	order_group_info(r->group, &info);
	m = &info.members.v[env_random_below(vnoded_env(r->d), info.members.n)];
	files_prepare(r->d, bytes_str(file),
		      info.members.n && m->tag != info.tag ? &m->addr : NULL);
}

int files_read(struct vnoded *d, struct wire_deploy_part *part)
{
	static uint8_t data[WIRE_DEPLOY_PART_MAX];
	char path[PATH_MAX];
	struct stat st;
	ssize_t n;
	int fd;

	if (!file_is_hashed(part->file))
		return -EINVAL;
	fd = open(path_of(d, part->file, "", path), O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return -errno;
	n = fstat(fd, &st) ? -1 : pread(fd, data, sizeof(data), part->offset);
	close(fd);
	if (n <= 0)
		return -EIO;
	part->size = (uint32_t)st.st_size;
	part->data = bytes_of(data, (size_t)n);
	return 0;
}

bool files_recv(struct vnoded *d, const struct env_peer *from, const struct wire_header *h)
{
	struct wire_deploy_fetch wanted;
	struct wire_deploy_data m;
	struct transfer *t;

	if (h->type == WIRE_DEPLOY_FETCH && !wire_deploy_fetch_body_decode(h, &wanted)) {
		m = (struct wire_deploy_data){ .part = { .file = wanted.file,
							 .offset = wanted.offset } };
		if (!files_read(d, &m.part))
			vnoded_send(d, &from->addr, &wire_deploy_data_msg, &m);
		return true;
	}
	if (h->type != WIRE_DEPLOY_DATA || wire_deploy_data_body_decode(h, &m))
		return false;
	t = transfer_find(d, m.part.file);
	if (t && t->asked_ns && t->have == m.part.offset &&
	    files_write(d, &m.part) == -EINPROGRESS && !t->committing)
		fetch(d, t, &from->addr);
	return true;
}

const char *files_explain(const struct vnoded *d, struct bytes file, int err)
{
	static char text[WIRE_DEPLOY_TEXT_MAX];
	char name[FILE_NAME_SIZE];

	if (err == -EINVAL)
		return "a service must be a file name without a directory; see [vnode] services";
	if (err == -EINPROGRESS)
		return "the service is still being written to the disk; try again";
	if (err == -EPERM)
		return "it runs only installed services; see [vnode] accept-code";
	string_set(name, sizeof(name), file);
	if (err == -ENOENT)
		snprintf(text, sizeof(text), "there is no service %s in %.200s", name,
			 files_directory(d, file));
	else
		snprintf(text, sizeof(text), "cannot copy %s: %s", name,
			 err == -EBADMSG ? "its content does not match its hash" : strerror(-err));
	return text;
}

/* --- housekeeping ----------------------------------------------------------------------- */

static void delete_if(struct vnoded *d,
		      bool (*obsolete)(struct vnoded *d, int dir, const char *file))
{
	DIR *dir = opendir(d->files_dir);

	if (!dir)
		return;
	for (struct dirent *e = readdir(dir); e; e = readdir(dir)) {
		if (strchr(e->d_name, '@') && obsolete(d, dirfd(dir), e->d_name))
			unlinkat(dirfd(dir), e->d_name, 0);
	}
	closedir(dir);
}

static bool is_damaged(struct vnoded *d, int dir, const char *file)
{
	char name[FILE_NAME_SIZE];
	int err;

	if (!file_is_hashed(bytes_str(file)))
		return strstr(file, PARTIAL);
	err = hash_file(d, bytes_str(file), name);
	if (err ? err != -ENOEXEC : !strcmp(name, file))
		return false;
	log_say(ENV_WARN, "the service file %s is damaged; fetching it again", file);
	return true;
}

/* The modification time records the last use. */
static bool is_unused(struct vnoded *d, int dir, const char *file)
{
	struct stat st;

	for (uint64_t id = order_group_next(d->order, 0); id; id = order_group_next(d->order, id)) {
		const struct replica *r = replica_by_id(d, id);

		if (!r || service_uses(r, bytes_str(file))) {
			utimensat(dir, file, NULL, 0);
			return false;
		}
	}
	return !fstatat(dir, file, &st, 0) && time(NULL) - st.st_mtime > UNUSED_S;
}

void files_poll(struct vnoded *d)
{
	uint64_t now = vnoded_now(d);
	struct replica *r;

	for (uint32_t i = 0; i < FILES_TRANSFERS_MAX; i++) {
		struct transfer *t = &d->files->transfers[i];

		if (*t->name && !t->committing &&
		    now - t->progress_ns > (t->err ? FAILED_NS : STALL_NS))
			transfer_end(d, t);
	}
	cds_list_for_each_entry(r, &d->replicas, node) {
		files_request(r, service_file(r));
		if (strcmp(service_file(r), service_snapshot_file(r)))
			files_request(r, service_snapshot_file(r));
	}
	if (now - d->files->swept_ns >= SWEEP_NS && !replica_unnamed(d)) {
		d->files->swept_ns = now;
		delete_if(d, is_unused);
	}
}

int files_make_directory(struct vnoded *d)
{
	const struct agent_config *c = &d->config.agent;
	char reason[DATADIR_REASON_MAX + PRIVS_REASON_MAX];
	struct privs privs;

	snprintf(d->files_dir, sizeof(d->files_dir), "%s/deployed", c->data_dir);
	if (privs_find(c->user, &privs, reason))
		return agent_fail("user", reason);
	if (datadir_make(c->data_dir, 0700, &privs, reason))
		return agent_fail("directory", reason);
	/* A full disk must not keep the installed services from running. */
	if (datadir_make(d->files_dir, 0700, &privs, reason))
		log_say(ENV_WARN, "no service can be deployed here until vnoded restarts: %s",
			reason);
	return 0;
}

int files_begin(struct vnoded *d)
{
	d->files = calloc(1, sizeof(*d->files));
	if (!d->files)
		return -ENOMEM;
	d->files->swept_ns = vnoded_now(d);
	delete_if(d, is_damaged);
	return 0;
}

void files_end(struct vnoded *d)
{
	for (uint32_t i = 0; d->files && i < FILES_TRANSFERS_MAX; i++) {
		if (*d->files->transfers[i].name)
			transfer_end(d, &d->files->transfers[i]);
	}
	free(d->files);
	d->files = NULL;
}
