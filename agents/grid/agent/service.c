// SPDX-License-Identifier: GPL-2.0-or-later
/* Connects the cores to a daemon: to its start-up steps, its data directory and the control sockets. */
#include "service.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <common/base/minmax.h>
#include <common/daemon/datadir.h>
#include <common/daemon/log.h>
#include <common/env/level.h>
#include <grid/desired/source.h>
#include <grid/settings/settings.h>
#include <grid/users/users.h>

#include "copy_file.h"

#define FILE_NAME      DATADIR_DESIRED
/* The level in decimal and a checksum line. xosd has the level in its store instead. */
#define LEVEL_FILE     "feature-level"
#define LEVEL_TEXT_MAX 32
#define RETRY_NS       (5 * ENV_SEC)
#define DISK_PERIOD_NS (5 * ENV_SEC)

/* @level: what @level_file had at the start. @disk_ns: when the disk in @status was measured. */
struct daemon_host {
	struct grid_host host;
	struct agent *agent;
	struct copy_file file;
	struct copy_file level_file;
	uint8_t level;
	struct desired_follower *follower;
	struct host_status status;
	uint64_t disk_ns;
};

static struct daemon_host *daemon_of(struct grid_host *h)
{
	return caa_container_of(h, struct daemon_host, host);
}

static int request_begin(struct grid_host *h, struct ask *ask, struct bytes request)
{
	ask->env = daemon_of(h)->agent->env;
	return ask_begin(ask, daemon_of(h)->agent->config->run_dir, request);
}

static void request_end(struct grid_host *h, struct ask *ask)
{
	ask_end(ask);
}

static void save(struct grid_host *h)
{
	copy_file_changed(&daemon_of(h)->file);
}

static void save_level(struct grid_host *h)
{
	copy_file_changed(&daemon_of(h)->level_file);
}

static const char *refusal_of(const struct secure_counters *s)
{
	if (s->stream_rebuild)
		return "a node of another grid was refused, because one of the two was rebuilt from a "
		       "backup (see the problem second_grid)";
	if (s->stream_authority || s->stream_vo || s->stream_revoked)
		return "a certificate was refused, so check that both nodes have credentials of "
		       "the same virtual organisation (see the log)";
	if (s->stream_expired || s->stream_not_yet)
		return "a certificate is expired or not valid yet, so check the clocks";
	if (s->stream_auth || s->stream_hello)
		return "authentication fails, so check the credentials or the group key, and the "
		       "grid's name (see the log)";
	return NULL;
}

static struct host_status measure(struct grid_host *h)
{
	struct daemon_host *d = daemon_of(h);
	uint64_t now = env_now(h->env);
	struct secure_expiry expiry;
	struct statvfs fs;

	if ((!d->disk_ns || now - d->disk_ns >= DISK_PERIOD_NS) &&
	    !statvfs(d->agent->config->data_dir, &fs)) {
		d->disk_ns = now;
		d->status.disk_free = (uint64_t)fs.f_bavail * fs.f_frsize;
		d->status.disk_size = (uint64_t)fs.f_blocks * fs.f_frsize;
	}
	secure_expiry(d->agent->secure, &expiry);
	d->status.expires_s = secure_who(d->agent->secure) ? (uint64_t)expiry.until : 0;
	d->status.refusal = refusal_of(secure_counters(d->agent->secure));
	return d->status;
}

static void read_report(const struct agent *a, const char *agent, struct buf *out)
{
	char path[AGENT_PATH_MAX];
	ssize_t n;
	int fd;

	snprintf(path, sizeof(path), REPORT_FILE, a->config->run_dir, agent);
	fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
	if (fd < 0)
		return;
	n = read(fd, out->data + out->len, min_u64(REPORT_MAX, out->cap - out->len));
	close(fd);
	out->len += n > 0 ? (size_t)n : 0;
}

static void read_reports(struct grid_host *h, struct buf *out)
{
	const struct agent *a = daemon_of(h)->agent;
	struct bytes own = settings_report(a->settings);

	buf_append(out, own.data, own.len);
	read_report(a, "vnoded", out);
	read_report(a, "handoffd", out);
}

static const struct grid_host_ops host_ops = { request_begin, request_end, save,
					       save_level,    measure,	   read_reports };

static struct buf encode(void *desired)
{
	return desired_image(desired);
}

static void saved(void *desired, const char *failure)
{
	desired_image_saved(desired, failure);
}

static int load(struct daemon_host *d, struct desired **out)
{
	struct buf image;
	int err = copy_file_read(&d->file, d->agent->config->data_dir, FILE_NAME, &image) ?:
			  desired_create(&d->host, buf_bytes(&image), out);

	free(image.data);
	if (err != -EBADMSG)
		return err;
	health_report(HEALTH_desired_state, HEALTH_WARNING,
		      "%.300s is damaged; the agent runs without the grid's settings until "
		      "it has read them from the store",
		      d->file.path);
	err = desired_create(&d->host, bytes_of(NULL, 0), out);
	if (!err)
		desired_counters(*out)->malformed++;
	return err;
}

int desired_load(const char *data_dir, struct desired_state **out)
{
	struct copy_file file = { .ctx = NULL };
	struct buf image;
	int err = copy_file_read(&file, data_dir, FILE_NAME, &image);

	if (!err && image.len <= DESIRED_MACHINE_MAX)
		err = -ENOENT;
	if (!err)
		err = desired_state_decode(bytes_of(image.data + DESIRED_MACHINE_MAX,
						    image.len - DESIRED_MACHINE_MAX),
					   out);
	free(image.data);
	return err;
}

static int service_open(struct agent *a)
{
	struct daemon_host *d = malloc(sizeof(*d));
	int err;

	if (!d)
		return agent_fail_errno(FILE_NAME, -ENOMEM);
	*d = (struct daemon_host){
		.host = { .ops = &host_ops, .health = health_of_process() },
		.agent = a,
		.file = { .image = encode, .saved = saved, .retry_ns = RETRY_NS }
	};
	a->host = &d->host;
	err = load(d, &a->desired);
	if (err)
		return agent_fail(d->file.path,
				  err == -EPROTO ? "written by a later release" : strerror(-err));
	d->file.ctx = a->desired;
	return settings_open(a);
}

static struct buf level_encode(void *host)
{
	struct buf out = buf_of(malloc(LEVEL_TEXT_MAX), LEVEL_TEXT_MAX);
	char *text = (char *)out.data;

	if (!text)
		return out;
	snprintf(text, out.cap, "%u\n", ((struct grid_host *)host)->env->feature_level);
	datadir_checksum_add(text, out.cap);
	out.len = strlen(text);
	return out;
}

/* A failed write is retried. Until then a start assumes a lower level, which is safe. */
static void level_saved(void *host, const char *failure)
{
	if (!failure)
		log_say(ENV_INFO, "the grid has feature level %u",
			feature_level(((struct grid_host *)host)->env));
}

static int level_open(struct daemon_host *d)
{
	char text[LEVEL_TEXT_MAX] = "";
	unsigned long level;
	struct buf image;
	int err;

	d->level_file = (struct copy_file){
		.image = level_encode, .saved = level_saved, .ctx = &d->host, .retry_ns = RETRY_NS
	};
	err = copy_file_read(&d->level_file, d->agent->config->data_dir, LEVEL_FILE, &image);
	if (image.len)
		memcpy(text, image.data, min_u64(image.len, sizeof(text) - 1));
	free(image.data);
	if (err || (image.len && datadir_checksum_remove(text))) {
		log_say(ENV_WARN, "%s is damaged or unreadable; xosd will report the level again",
			d->level_file.path);
		return 0;
	}
	level = strtoul(text, NULL, 10);
	if (level > FEATURE_LEVEL_MAX) {
		log_say(ENV_ERR,
			"the grid has feature level %lu, and this release supports only %u; install a later release",
			level, FEATURE_LEVEL_MAX);
		return -1;
	}
	d->level = (uint8_t)level;
	return 0;
}

static int follower_open(struct agent *a)
{
	return service_open(a) ?: level_open(daemon_of(a->host));
}

static int service_attach(struct agent *a)
{
	copy_file_open(&daemon_of(a->host)->file, a->env);
	a->host->env = env_uv_env(a->env);
	a->users = users_create(a);
	return a->users ? 0 : agent_fail_errno("users", -ENOMEM);
}

static int follower_attach(struct agent *a)
{
	struct daemon_host *d = daemon_of(a->host);

	copy_file_open(&d->level_file, a->env);
	env_uv_env(a->env)->feature_level = d->level;
	return service_attach(a);
}

static int service_follow(struct agent *a)
{
	struct daemon_host *d = daemon_of(a->host);

	d->follower = desired_follow(a->desired, a->program, &env_uv_self(a->env)->addr);
	return d->follower ? 0 : agent_fail_errno("desired state", -ENOMEM);
}

static bool service_reload(struct agent *a)
{
	return settings_reload(a->settings);
}

static void service_detach(struct agent *a)
{
	settings_close(a->settings);
	desired_unfollow(daemon_of(a->host)->follower);
	copy_file_close(&daemon_of(a->host)->file);
	copy_file_close(&daemon_of(a->host)->level_file);
	users_destroy(a->users);
}

static void service_close(struct agent *a)
{
	desired_destroy(a->desired);
	free(daemon_of(a->host));
}

const struct agent_service grid_source = { service_open,   service_attach, NULL,
					   service_reload, service_detach, service_close };
const struct agent_service grid_follower = { follower_open,  follower_attach, service_follow,
					     service_reload, service_detach,  service_close };
