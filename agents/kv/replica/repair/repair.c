// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The passes of a node over its arc. A pass works with one class at a time, so that each item is fetched
 * once, and keeps a window of requests in flight. The window grows until the responses queue up: clients
 * share the stream. After a failure the pass tries another class, and later resumes this one.
 */
#include <kv/replica/repair/job.h>

#include <overlay/ring/reconfigure/reconfigure.h>

/* How often the lease and the timeouts are checked: between passes, and otherwise. */
#define REST_NS	      ENV_SEC
#define TICK_NS	      (100 * ENV_MS)
/* Pause between two roots of a background pass. */
#define CALM_NS	      (100 * ENV_MS)
/* Pause for each item that is read, and the same while clients keep the node busy. */
#define SCAN_NS	      2500
#define YIELD_NS      50000
/* How much unused time is saved up, for reading and for the rate limit. */
#define SCAN_SLACK_NS (2 * ENV_MS)
#define RATE_SLACK_NS (250 * ENV_MS)
/* Bytes in flight. The maximum is half of what the store's log buffers. */
#define WINDOW_MIN    (8 * 1024UL)
#define WINDOW_FIRST  (32 * 1024UL)
#define WINDOW_MAX    (1024 * 1024UL)
/* Items that the requests in flight cover. A short request makes the responder read thousands. */
#define ITEMS_MIN     2048UL
#define ITEMS_FIRST   (4 * ITEMS_MIN)
/* The window shrinks if a response takes this much more than one and a half round trips. */
#define QUEUED_NS     (50 * ENV_MS)
/* First pause after an incomplete pass. It doubles up to BACKOFF_MAX times, and so does the timeout. */
#define FAILED_NS     (5 * ENV_SEC)
#define BACKOFF_MAX   6
/* Failures without progress after which a class is left to the next pass. */
#define TRIES_MAX     4
/* A hint starts a pass after this time, and no sooner than HINT_TIMES the length of the last one. */
#define HINT_NS	      (15 * ENV_SEC)
#define HINT_TIMES    4
/* An older version that a replica lacks is no longer on its way there. */
#define MISSED_US     (2 * ENV_SEC / 1000)

/**
 * struct repair_source - the progress of a pass in one class
 * @ended: @at has reached the end of the arc
 * @tries: failures in a row at @failed_at
 * @timeouts: timeouts since the last items came, over all passes
 * @at: first key that has had no job
 * @failed_at: where the pass went back to last
 */
struct repair_source {
	bool ended;
	uint32_t tries;
	uint32_t timeouts;
	struct ring_key at;
	struct ring_key failed_at;
};

/**
 * struct repair_window - flow control for the current class
 * @bytes: limit of the requests and expected responses in flight
 * @full: that limit has delayed the next request
 * @items: limit of the items that those requests cover
 * @items_full: as @full
 * @response: expected bytes of the response to a fetch
 * @fastest_ns: shortest time of a response
 * @slowest_ns: longest recent time
 */
struct repair_window {
	size_t bytes;
	bool full;
	size_t items;
	bool items_full;
	size_t response;
	uint64_t fastest_ns;
	uint64_t slowest_ns;
};

/**
 * struct repair_pass - the current pass, and when the next one starts
 * @dht: dht
 * @timer: calls repair_tick()
 * @route: search for an owner
 * @running: a pass is in progress
 * @behind: the node may have missed writes, so the pass does not pause
 * @missed: it has, and not all are fetched yet
 * @fails: incomplete passes in a row
 * @leases: classes that granted a lease at the last check
 * @replicas: the replica count at that check
 * @changes: ring_changes() at that check
 * @begun_ns: when the pass began
 * @next_ns: when the next one does
 * @rested_ns: a hint starts none before this
 * @root_ns: earliest time of the next root
 * @scan_ns: of the next request, because of the items read
 * @rate_ns: likewise, because of the rate limit
 * @class: the class that all @jobs are for
 * @jobs: the jobs
 * @window: flow control
 * @source: for each class
 */
struct repair_pass {
	struct dht *dht;
	struct env_timer timer;
	struct ring_route route;
	bool running;
	bool behind;
	bool missed;
	uint32_t fails;
	uint32_t leases;
	uint32_t replicas;
	uint64_t changes;
	uint64_t begun_ns;
	uint64_t next_ns;
	uint64_t rested_ns;
	uint64_t root_ns;
	uint64_t scan_ns;
	uint64_t rate_ns;
	uint8_t class;
	struct cds_list_head jobs;
	struct repair_window window;
	struct repair_source source[RING_CLASSES_MAX];
};

static void behind_set(struct repair_pass *p, bool behind)
{
	p->behind = behind;
	p->missed &= behind;
	ring_behind_set(p->dht->ring, behind);
}

static void pass_soon(struct repair_pass *p)
{
	p->next_ns = min_u64(p->next_ns, max_u64(env_now(p->dht->env) + HINT_NS, p->rested_ns));
}

static bool is_old(const struct dht *dht, uint64_t counter)
{
	return counter && counter + MISSED_US < ring_time_us(dht->ring);
}

void repair_missed(struct dht *dht, uint64_t counter)
{
	if (is_old(dht, counter))
		pass_soon(dht->repair->pass);
}

uint32_t repair_since(struct dht *dht, uint64_t since_ns)
{
	struct repair_pass *p = dht->repair->pass;
	uint32_t classes = 0;

	if (p->running || !p->next_ns || p->changes != ring_changes(dht->ring))
		return 0;
	if (p->begun_ns <= since_ns) {
		p->next_ns = 0;
		return 0;
	}
	for (uint32_t i = 0; i < p->replicas; i++)
		classes |= (uint32_t)p->source[i].ended << i;
	return classes;
}

bool dht_catching_up(const struct dht *dht)
{
	return dht->repair->pass->missed;
}

/* Abandon the jobs, and go back to the first key that they have not finished. */
static void jobs_drop(struct repair_pass *p)
{
	struct repair_source *s = &p->source[p->class];
	struct repair_job *job, *next;

	ring_route_stop(&p->route);
	cds_list_for_each_entry_safe(job, next, &p->jobs, node) {
		if (s->ended || bytes_cmp(ring_key_bytes(&job->from), ring_key_bytes(&s->at)) < 0)
			ring_key_set(&s->at, ring_key_bytes(&job->from));
		s->ended = false;
		repair_job_put(job);
	}
}

static void pass_end(struct repair_pass *p)
{
	struct dht *dht = p->dht;
	uint32_t replicas = ring_replicas(dht->ring), ended = 0;
	uint64_t now = env_now(dht->env), ns = dht->cfg.repair_every_ns;
	bool hinted = p->missed || p->next_ns != UINT64_MAX;

	for (uint32_t i = 0; i < replicas; i++)
		ended += p->source[i].ended;
	if (ended < replicas) {
		dht->count.repair_failed++;
		ns = min_u64(ns, FAILED_NS << min_u64(p->fails++, BACKOFF_MAX));
	} else {
		dht->count.repair_passes++;
		p->fails = 0;
	}
	p->running = false;
	p->rested_ns = now + HINT_TIMES * (now - p->begun_ns);
	p->next_ns = now + ns / 2 + env_random_below(dht->env, ns);
	/* Coordinators may have left the node out until they had reconnected. */
	if (hinted)
		pass_soon(p);
	/* With its own class these are a majority, so one of them has each write. */
	if (ended >= quorum_majority(replicas))
		behind_set(p, false);
}

/* Continue with the class that has failed least, and prefer one whose owner is known to run. */
static void class_next(struct repair_pass *p)
{
	uint32_t best = UINT32_MAX, tries;
	struct bytes end;

	for (uint32_t i = 0; i < ring_replicas(p->dht->ring); i++) {
		const struct repair_source *s = &p->source[i];
		uint32_t cost = 2 * s->tries;

		if (s->ended || s->tries >= TRIES_MAX)
			continue;
		cost += !dht_owner_hint(p->dht, (uint8_t)i, ring_key_bytes(&s->at), &end);
		if (cost < best) {
			best = cost;
			p->class = (uint8_t)i;
		}
	}
	if (best == UINT32_MAX) {
		pass_end(p);
		return;
	}
	tries = p->source[p->class].tries;
	p->root_ns = env_now(p->dht->env) + (tries ? DHT_AGAIN_NS << tries : 0);
	p->window = (struct repair_window){ .bytes = tries ? WINDOW_MIN : WINDOW_FIRST,
					    .items = tries ? ITEMS_MIN : ITEMS_FIRST,
					    .response = WINDOW_FIRST,
					    .fastest_ns = UINT64_MAX };
}

static void class_failed(struct repair_pass *p)
{
	struct repair_source *s = &p->source[p->class];

	jobs_drop(p);
	s->tries = bytes_eq(ring_key_bytes(&s->at), ring_key_bytes(&s->failed_at)) ? s->tries + 1 :
										     1;
	s->failed_at = s->at;
	class_next(p);
}

/* Another node may be the owner by now. */
static void job_failed(struct repair_pass *p, const struct repair_job *job)
{
	dht_cache_drop(p->dht, &job->peer.id);
	class_failed(p);
}

/* Return: false if no pass can run. A node that has not served all the time starts again. */
static bool pass_check(struct repair_pass *p)
{
	struct ring *ring = p->dht->ring;
	bool enabled = p->dht->cfg.repair_rate;

	if (enabled && ring_arc(ring) && ring_complete(ring) && ring_leased(ring) &&
	    ring_changes(ring) == p->changes && ring_replicas(ring) == p->replicas)
		return true;
	jobs_drop(p);
	p->running = false;
	p->changes = ring_changes(ring);
	p->replicas = ring_replicas(ring);
	p->next_ns = 0;
	p->fails = 0;
	behind_set(p, enabled);
	return false;
}

/* Postpone *@until_ns by @ns. Up to @slack_ns of the past count toward that. */
static void charge(const struct repair_pass *p, uint64_t *until_ns, uint64_t ns, uint64_t slack_ns)
{
	uint64_t now = env_now(p->dht->env);

	*until_ns = max_u64(*until_ns, now - min_u64(now, slack_ns)) + ns;
}

static void window_update(struct repair_window *w, const struct repair_job *job)
{
	size_t bytes = job->sent + job->received;

	w->fastest_ns = min_u64(w->fastest_ns, job->took_ns);
	w->slowest_ns = max_u64(w->slowest_ns - w->slowest_ns / 8, job->took_ns);
	if (job->level >= REPAIR_FETCH)
		w->response = max_u64(w->response - w->response / 4, job->received);
	if (job->took_ns > w->fastest_ns + w->fastest_ns / 2 + QUEUED_NS) {
		w->bytes -= min_u64(bytes / 2, w->bytes - WINDOW_MIN);
		w->items -= min_u64(job->scanned / 2, w->items - ITEMS_MIN);
		return;
	}
	if (w->full)
		w->bytes = min_u64(w->bytes + bytes, WINDOW_MAX);
	if (w->items_full)
		w->items += job->scanned;
}

/* Once all its parts have jobs, a job ends, or stays for the rest of its range. */
static void job_advance(struct repair_job *job)
{
	struct bytes end = repair_part_end(job, job->parts - 1);

	if (job->pending)
		return;
	if (bytes_eq(end, ring_key_bytes(&job->to)))
		repair_job_put(job);
	else
		ring_key_set(&job->from, end);
}

static void job_done(struct repair_job *job, int err)
{
	struct repair_pass *p = job->dht->repair->pass;

	env_timer_set(p->dht->env, &p->timer, 0);
	if (!pass_check(p))
		return;
	if (err) {
		job_failed(p, job);
		return;
	}
	window_update(&p->window, job);
	charge(p, &p->rate_ns, (job->sent + job->received) * ENV_SEC / p->dht->cfg.repair_rate,
	       RATE_SLACK_NS);
	if (job->oldest)
		p->source[p->class].timeouts = 0;
	if (is_old(p->dht, job->oldest)) {
		p->missed = true;
		behind_set(p, true);
	}
	job_advance(job);
}

/* Return: false if it has failed, which frees all jobs. */
static bool job_send(struct repair_pass *p, struct repair_job *job)
{
	size_t bytes = min_u64(p->window.bytes / 2, REPAIR_BYTES_MAX);
	int scanned = repair_job_send(job, p->class, (uint32_t)bytes);

	job->done = job_done;
	job->scanned = scanned < 0 ? 0 : (uint32_t)scanned;
	if (scanned < 0)
		job_failed(p, job);
	else
		charge(p, &p->scan_ns,
		       (uint64_t)scanned * (ring_busy(p->dht->ring) ? YIELD_NS : SCAN_NS),
		       SCAN_SLACK_NS);
	return scanned >= 0;
}

/* Start a job for the first part that differs. Neighbouring leaves share one. */
static void child_start(struct repair_pass *p, struct repair_job *parent)
{
	uint32_t width = parent->level == REPAIR_LEAVES ? REPAIR_SEEN_MAX / REPAIR_LEAF_ITEMS : 1;
	uint32_t first = (uint32_t)__builtin_ctz(parent->pending);
	uint32_t parts = parent->pending & ((1U << width) - 1) << first;
	struct repair_job *job = repair_job_get(
		p->dht, &p->jobs,
		first ? repair_part_end(parent, first - 1) : ring_key_bytes(&parent->from),
		repair_part_end(parent, 31 - (uint32_t)__builtin_clz(parts)));

	if (!job) {
		class_failed(p);
		return;
	}
	job->level = parent->level + 1;
	job->peer = parent->peer;
	parent->pending &= ~parts;
	job_advance(parent);
	job_send(p, job);
}

static void routed(struct ring_route *route, int status, const struct env_peer *from,
		   const struct wire_ring_find_answer *a)
{
	struct repair_pass *p = route->ctx;

	env_timer_set(p->dht->env, &p->timer, 0);
	if (!status)
		dht_cache_add(p->dht, from, &a->arc);
	else if (pass_check(p))
		class_failed(p);
}

static void root_start(struct repair_pass *p)
{
	struct repair_source *s = &p->source[p->class];
	struct bytes at = ring_key_bytes(&s->at), end = repair_arc_end(ring_arc(p->dht->ring));
	const struct dht_cached *c = dht_cache_find(p->dht, p->class, at);
	struct repair_job *job;

	if (!c) {
		p->root_ns = env_now(p->dht->env) + SCAN_SLACK_NS;
		ring_route_start(&p->route, p->class, at, false, NULL);
		return;
	}
	job = repair_job_get(p->dht, &p->jobs, at, repair_end_min(repair_arc_end(&c->arc), end));
	if (!job) {
		class_failed(p);
		return;
	}
	job->peer = c->owner;
	if (!job_send(p, job))
		return;
	ring_key_set(&job->to, repair_part_end(job, 0));
	ring_key_set(&s->at, repair_part_end(job, 0));
	s->ended = bytes_eq(ring_key_bytes(&s->at), end) || MUTANT(dht_repair_first_arc);
	p->root_ns = env_now(p->dht->env) + (p->behind ? 0 : CALM_NS);
}

/* The jobs: their number, their bytes and items in flight, the @deepest idle one and the @oldest request. */
struct job_summary {
	uint32_t n;
	size_t bytes;
	size_t items;
	struct repair_job *deepest;
	struct repair_job *oldest;
};

static struct job_summary jobs_summarize(struct repair_pass *p)
{
	struct job_summary all = { 0 };
	struct repair_job *job;

	cds_list_for_each_entry(job, &p->jobs, node) {
		all.n++;
		all.items += job->state == JOB_SENT ? job->scanned : 0;
		if (job->state != JOB_IDLE)
			all.bytes +=
				job->sent + (job->level >= REPAIR_FETCH ? p->window.response : 0);
		else if (!all.deepest || job->level > all.deepest->level)
			all.deepest = job;
		if (job->state == JOB_SENT && (!all.oldest || job->sent_ns < all.oldest->sent_ns))
			all.oldest = job;
	}
	return all;
}

/* Send one request. Return: 0 to be called again, or the time to wait if no response comes. */
static uint64_t pass_step(struct repair_pass *p)
{
	uint64_t now = env_now(p->dht->env), ready_ns = max_u64(p->scan_ns, p->rate_ns);
	struct repair_source *s = &p->source[p->class];
	uint64_t timeout_ns = (2 * p->dht->cfg.ask_ns << s->timeouts) + 4 * p->window.slowest_ns;
	struct job_summary all = jobs_summarize(p);
	struct repair_job *job = all.deepest;

	if (all.oldest && now - all.oldest->sent_ns >= timeout_ns) {
		/* Digests are short, so a longer timeout helps them only if the stream has a backlog. */
		s->timeouts += s->timeouts < (all.oldest->level >= REPAIR_FETCH ? BACKOFF_MAX : 1);
		job_failed(p, all.oldest);
		return 0;
	}
	if (!all.n && s->ended) {
		s->timeouts = 0;
		class_next(p);
		return 0;
	}
	/* Fetched items could overflow the log of changed keys that a change of the replica count keeps. */
	if (reconfigure_reached(p->dht->ring, WIRE_RECONFIGURE_STEP_FREEZE) &&
	    !MUTANT(reconfigure_repair_continues))
		return TICK_NS;
	p->window.full = all.bytes >= p->window.bytes;
	p->window.items_full = all.items >= p->window.items;
	if (p->window.full || p->window.items_full || (!job && (s->ended || p->route.active)))
		return TICK_NS;
	/* Each level leaves a job for every deeper one, so the pass cannot deadlock. */
	if ((!job || job->pending) &&
	    all.n + REPAIR_PIECE - (job ? job->level + 1 : 0) >= repair_pass_jobs(&p->dht->cfg))
		return TICK_NS;
	ready_ns = job ? ready_ns : max_u64(ready_ns, p->root_ns);
	if (now < ready_ns)
		return min_u64(ready_ns - now, TICK_NS);
	if (!job)
		root_start(p);
	else if (job->pending)
		child_start(p, job);
	else
		job_send(p, job);
	return 0;
}

static void pass_begin(struct repair_pass *p)
{
	const struct ring_arc *arc = ring_arc(p->dht->ring);

	p->running = true;
	p->begun_ns = env_now(p->dht->env);
	p->next_ns = UINT64_MAX;
	p->leases = RING_CLASSES_MAX;
	for (uint32_t i = 0; i < RING_CLASSES_MAX; i++) {
		p->source[i].ended = i == arc->class;
		p->source[i].tries = 0;
		p->source[i].at = arc->start;
	}
	class_next(p);
}

/* A node that was cut off from only one class has kept its lease, and missed what that class coordinated. */
static void leases_check(struct repair_pass *p)
{
	struct ring_view view;

	ring_view_get(p->dht->ring, &view);
	if (view.leases > p->leases)
		pass_soon(p);
	p->leases = view.leases;
}

static void repair_tick(void *ctx)
{
	struct repair_pass *p = ctx;
	uint64_t wait_ns = 0;

	if (!pass_check(p)) {
		wait_ns = p->behind && ring_arc(p->dht->ring) ? TICK_NS : REST_NS;
	} else if (!p->running) {
		leases_check(p);
		if (env_now(p->dht->env) >= p->next_ns && !MUTANT(dht_repair_never))
			pass_begin(p);
	}
	/* The clock advances while items are read, so the pauses alone would not end this loop. */
	for (uint64_t since_ns = env_now(p->dht->env); p->running && !wait_ns;) {
		wait_ns = pass_step(p);
		if (!wait_ns && env_now(p->dht->env) - since_ns > SCAN_SLACK_NS)
			wait_ns = SCAN_SLACK_NS;
	}
	if (wait_ns)
		env_timer_set(p->dht->env, &p->timer, wait_ns);
	else
		env_timer_set_aligned(p->dht->env, &p->timer, REST_NS);
}

size_t repair_size(const struct dht_config *cfg)
{
	return sizeof(struct repair_pass) + 16 + repair_jobs_size(cfg);
}

void repair_init(struct dht *dht, struct arena *arena)
{
	struct repair_pass *p = arena_alloc(arena, sizeof(*p));

	repair_jobs_init(dht, arena);
	repair_demands_init(dht);
	dht->repair->pass = p;
	p->dht = dht;
	p->timer = (struct env_timer){ .fire = repair_tick, .ctx = p };
	CDS_INIT_LIST_HEAD(&p->jobs);
	ring_route_init(&p->route, dht->ring, routed, p);
}

void repair_start(struct dht *dht)
{
	if (!dht->cfg.repair_every_ns)
		return;
	behind_set(dht->repair->pass, dht->cfg.repair_rate);
	env_timer_set(dht->env, &dht->repair->pass->timer, TICK_NS);
}

void repair_configure(struct dht *dht, const struct dht_config *cfg)
{
	struct repair_pass *p = dht->repair->pass;

	if (cfg->repair_every_ns < dht->cfg.repair_every_ns && !p->running)
		p->next_ns = min_u64(p->next_ns, env_now(dht->env) + cfg->repair_every_ns);
	if (cfg->repair_rate != dht->cfg.repair_rate)
		p->rate_ns = 0;
	dht->cfg.repair_every_ns = cfg->repair_every_ns;
	dht->cfg.repair_rate = cfg->repair_rate;
}
