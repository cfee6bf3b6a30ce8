// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A version applies at once and is saved in the background, so that a full or stalled disk does
 * not delay a revocation. The file is the machine's name, padded with zeros, and the state.
 */
#include "source.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include <common/daemon/agent.h>
#include <common/daemon/file_writer.h>
#include <common/daemon/health.h>
#include <common/daemon/log.h>

#define FILE_NAME "desired-state"
#define FRESH_NS  (5 * ENV_SEC)
#define RETRY_NS  (5 * ENV_SEC)

/**
 * struct desired - an agent's copy
 * @agent: the agent
 * @state: the current version
 * @machine: the machine's name in xosd
 * @watches: the reconcilers
 * @fresh_until_ns: 0 before the first desired_confirm()
 * @file: writes @image
 * @image: contents of the file that is being written
 * @saving: their version
 * @saved: version of the file
 * @dirty: there are changes that are in neither
 * @retry: after a failed write
 * @count: counters
 */
struct desired {
	struct agent *agent;
	struct desired_state *state;
	char machine[DESIRED_MACHINE_MAX];
	struct cds_list_head watches;
	uint64_t fresh_until_ns;
	struct file_writer file;
	uint8_t *image;
	uint64_t saving;
	uint64_t saved;
	bool dirty;
	struct env_timer retry;
	struct desired_counters count;
};

static struct env *env_of(const struct desired *d)
{
	return env_uv_env(d->agent->env);
}

static int read_file(int fd, char machine[DESIRED_MACHINE_MAX], struct desired_state **out)
{
	struct stat st;
	uint8_t *data;
	size_t len;
	int err = -EBADMSG;

	if (fstat(fd, &st))
		return -errno;
	len = (size_t)st.st_size - DESIRED_MACHINE_MAX;
	if (!len || len > DESIRED_STATE_MAX)
		return -EBADMSG;
	data = malloc((size_t)st.st_size);
	if (!data)
		return -ENOMEM;
	if (read(fd, data, (size_t)st.st_size) == st.st_size)
		err = desired_state_decode(bytes_of(data + DESIRED_MACHINE_MAX, len), out);
	if (!err)
		memcpy(machine, data, DESIRED_MACHINE_MAX - 1);
	free(data);
	return err;
}

static int load(const char *path, char machine[DESIRED_MACHINE_MAX], struct desired_state **out)
{
	int err, fd = open(path, O_RDONLY | O_CLOEXEC);

	if (fd < 0)
		return errno == ENOENT ? desired_state_decode(bytes_of(NULL, 0), out) : -errno;
	err = read_file(fd, machine, out);
	close(fd);
	return err;
}

int desired_load(const char *data_dir, struct desired_state **out)
{
	char path[SECURE_PATH_MAX], machine[DESIRED_MACHINE_MAX];

	return load(secure_path(path, data_dir, FILE_NAME), machine, out);
}

static void save(void *ctx)
{
	struct desired *d = ctx;
	struct bytes encoded = d->state->encoded;

	if (!d->dirty || d->file.busy || !encoded.len)
		return;
	d->dirty = false;
	d->saving = d->state->version;
	d->image = malloc(sizeof(d->machine) + encoded.len);
	if (!d->image) {
		file_writer_fail(&d->file, -ENOMEM, "out of memory");
		return;
	}
	memcpy(d->image, d->machine, sizeof(d->machine));
	memcpy(d->image + sizeof(d->machine), encoded.data, encoded.len);
	file_writer_start(&d->file, bytes_of(d->image, sizeof(d->machine) + encoded.len));
}

static void saved(void *ctx)
{
	struct desired *d = ctx;

	free(d->image);
	d->image = NULL;
	if (!d->file.err) {
		d->saved = d->saving;
		health_clear(HEALTH_desired_state, "the grid's desired state is saved");
		save(d);
		return;
	}
	d->count.save_failed++;
	d->dirty = true;
	health_report(HEALTH_desired_state, HEALTH_WARNING,
		      "cannot save the grid's desired state (%s), so a restart would begin with "
		      "older settings; check the disk",
		      d->file.reason);
	env_timer_set(env_of(d), &d->retry, RETRY_NS);
}

struct desired *desired_open(struct agent *a)
{
	struct desired *d = calloc(1, sizeof(*d));
	int err;

	if (!d) {
		agent_fail_errno(FILE_NAME, -ENOMEM);
		return NULL;
	}
	d->agent = a;
	CDS_INIT_LIST_HEAD(&d->watches);
	d->file = (struct file_writer){ .done = saved, .ctx = d };
	d->retry = (struct env_timer){ .fire = save, .ctx = d };
	secure_path(d->file.path, a->config->data_dir, FILE_NAME);
	err = load(d->file.path, d->machine, &d->state);
	if (err == -EBADMSG) {
		d->count.malformed++;
		health_report(HEALTH_desired_state, HEALTH_WARNING,
			      "%.300s is damaged; the agent runs without the grid's settings until "
			      "it has read them from the store",
			      d->file.path);
		err = desired_state_decode(bytes_of(NULL, 0), &d->state);
	}
	if (!d->state) {
		agent_fail(d->file.path,
			   err == -EPROTO ? "written by a later release" : strerror(-err));
		free(d);
		return NULL;
	}
	d->saved = d->state->version;
	return d;
}

int desired_attach(struct desired *d)
{
	return file_writer_open(&d->file, d->agent->env);
}

void desired_detach(struct desired *d)
{
	if (!d)
		return;
	if (env_timer_armed(&d->retry))
		env_timer_cancel(env_of(d), &d->retry);
	file_writer_close(&d->file);
}

void desired_close(struct desired *d)
{
	if (!d)
		return;
	/* Reconcilers that outlive the copy can still unlink themselves. */
	cds_list_del(&d->watches);
	free(d->image);
	free(d->state);
	free(d);
}

/* A callback may remove any watch. */
static void notify(struct desired *d)
{
	CDS_LIST_HEAD(pending);

	cds_list_splice(&d->watches, &pending);
	CDS_INIT_LIST_HEAD(&d->watches);
	while (!cds_list_empty(&pending)) {
		struct desired_watch *w =
			cds_list_first_entry(&pending, struct desired_watch, node);

		cds_list_del(&w->node);
		cds_list_add_tail(&w->node, &d->watches);
		if (w->changed)
			w->changed(w->ctx);
	}
}

void desired_adopt(struct desired *d, struct desired_state *s, bool fresh)
{
	struct desired_state *old = d->state;

	if (s->origin != old->origin)
		d->saved = d->saving = 0;
	if (fresh)
		d->fresh_until_ns = env_now(env_of(d)) + FRESH_NS;
	d->state = s;
	d->count.versions++;
	d->dirty = true;
	save(d);
	notify(d);
	free(old);
}

void desired_confirm(struct desired *d)
{
	bool was_fresh = desired_fresh(d);

	d->fresh_until_ns = env_now(env_of(d)) + FRESH_NS;
	if (!was_fresh)
		notify(d);
}

void desired_set_machine(struct desired *d, const char *machine)
{
	if (!strcmp(d->machine, machine))
		return;
	snprintf(d->machine, sizeof(d->machine), "%s", machine);
	d->dirty = true;
	save(d);
}

const char *desired_busy(struct desired *d, char why[DESIRED_BUSY_MAX])
{
	struct desired_watch *w;

	if (!desired_drained(d))
		return "";
	cds_list_for_each_entry(w, &d->watches, node) {
		if (w->busy && w->busy(w->ctx, why))
			return why;
	}
	return "";
}

void desired_watch(struct desired *d, struct desired_watch *w)
{
	cds_list_add_tail(&w->node, &d->watches);
}

void desired_unwatch(struct desired_watch *w)
{
	if (w->node.next)
		cds_list_del_init(&w->node);
}

const struct desired_state *desired_current(const struct desired *d)
{
	return d->state;
}

bool desired_fresh(const struct desired *d)
{
	return d->fresh_until_ns && env_now(env_of(d)) < d->fresh_until_ns;
}

const char *desired_machine(const struct desired *d)
{
	return d->machine;
}

bool desired_drained(const struct desired *d)
{
	return desired_find(d->state, DESIRED_DRAIN, d->machine);
}

uint64_t desired_saved(const struct desired *d)
{
	return d->saved;
}

struct agent *desired_agent(const struct desired *d)
{
	return d->agent;
}

struct desired_counters *desired_counters(struct desired *d)
{
	return &d->count;
}
