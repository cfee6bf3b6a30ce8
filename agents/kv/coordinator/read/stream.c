// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The receiving side of change streams.
 *
 * A commit reaches a majority of a key's owners, so no change is missed while the sources cover
 * the range in a majority of the replica classes. A source reports whatever it stores, so keys may
 * move between sources. A new source, a silent one and a gap in the numbers count as a loss.
 */
#include <kv/base/changes.h>

#include <common/base/mutant.h>

/* Ticks for which the arcs may leave a hole, as they do while a boundary moves. */
#define HOLE_TICKS 3

/* An owner. It has @started with its first report, and has left @misses requests unanswered. */
struct source {
	struct cds_list_head node;
	struct env_peer peer;
	uint64_t sequence;
	uint32_t misses;
	bool started;
	bool has_arc;
	struct ring_arc arc;
};

/**
 * struct change_stream - an open stream
 * @all: those of the node
 * @user: NULL if it is free
 * @id: random
 * @sources: the owners
 * @tick: sends the requests
 * @ticks: since it was opened
 * @hole_ticks: since it was last complete
 * @classes: replica classes that the sources cover
 * @unreported: the user has not been notified of a loss while the stream was complete
 * @learned: an arc has changed since @lookup began
 * @searching: @lookup is in flight
 * @searches: so far; the classes take turns
 * @lookup: finds the owners of @hole
 * @hole: a key that no source of some class has
 */
struct change_stream {
	struct change_streams *all;
	struct dht_changes *user;
	uint64_t id;
	struct cds_list_head sources;
	struct env_timer tick;
	uint64_t ticks;
	uint64_t hole_ticks;
	uint32_t classes;
	bool unreported;
	bool learned;
	bool searching;
	uint32_t searches;
	struct dht_lookup lookup;
	struct ring_key hole;
};

struct change_streams {
	struct dht *dht;
	struct pool sources;
	struct change_stream stream[DHT_CHANGES_MAX];
};

static void survey(struct change_stream *s, bool lost);

static void source_request(struct change_stream *s, struct source *src)
{
	struct dht *dht = s->all->dht;
	struct wire_changes_request q = { .grid = ring_grid(dht->ring),
					  .stream = s->id,
					  .from = s->user->from,
					  .to = s->user->to };

	ring_link_send(dht->link, &wire_changes_request_msg, &q, &src->peer, true);
}

static struct source *source_find(struct change_stream *s, const struct xos_id *id)
{
	struct source *src;

	cds_list_for_each_entry(src, &s->sources, node) {
		if (xos_id_eq(&src->peer.id, id))
			return src;
	}
	return NULL;
}

static void source_free(struct change_stream *s, struct source *src)
{
	cds_list_del(&src->node);
	pool_put(&s->all->sources, src);
}

static void owners_found(struct dht_lookup *lookup)
{
	struct change_stream *s = lookup->ctx;

	s->searching = false;
	for (uint32_t i = 0; !lookup->status && i < lookup->n; i++) {
		const struct ring_owner *owner = &lookup->owners[i];
		struct source *src;

		if (owner->status || source_find(s, &owner->id))
			continue;
		src = pool_get(&s->all->sources);
		if (!src) {
			s->all->dht->count.hints_full++;
			return;
		}
		src->peer = (struct env_peer){ owner->id, owner->addr };
		cds_list_add_tail(&src->node, &s->sources);
		source_request(s, src);
	}
	if (s->learned)
		survey(s, false);
}

static const struct ring_arc *arc_at(struct change_stream *s, uint32_t class, struct bytes key)
{
	const struct source *src;

	cds_list_for_each_entry(src, &s->sources, node) {
		if (src->has_arc && src->arc.class == class && ring_arc_has(&src->arc, key))
			return &src->arc;
	}
	return NULL;
}

/* Return: true if the sources cover the range in this class. Otherwise search for one more. */
static bool class_survey(struct change_stream *s, uint32_t class)
{
	struct bytes key = s->user->from;
	const struct ring_arc *arc;

	while ((arc = arc_at(s, class, key))) {
		key = ring_key_bytes(&arc->end);
		if (arc->open || bytes_cmp(key, s->user->to) >= 0)
			return true;
	}
	if (s->searching)
		return false;
	ring_key_set(&s->hole, key);
	s->lookup = (struct dht_lookup){ .done = owners_found, .ctx = s };
	s->lookup.key = ring_key_bytes(&s->hole);
	s->searching = !dht_lookup_start(s->all->dht, &s->lookup);
	s->searches++;
	s->learned = false;
	return false;
}

/* Compute the state of the stream, and notify the user. */
static void survey(struct change_stream *s, bool lost)
{
	uint32_t replicas = ring_replicas(s->all->dht->ring), first = s->searches;
	struct dht_changes *user = s->user;

	s->classes = 0;
	for (uint32_t i = 0; i < replicas; i++)
		s->classes += class_survey(s, (first + i) % replicas);
	user->complete = s->classes >= quorum_majority(replicas);
	if (!user->ready) {
		user->ready = user->complete ? s->classes == replicas || s->ticks > HOLE_TICKS :
					       s->ticks > DHT_CHANGES_MISSES;
		lost = user->ready;
	}
	if (!lost && !(s->unreported && user->complete))
		return;
	s->unreported = !user->complete;
	user->lost(user->ctx);
}

/* Silence is counted in ticks, so that a pause of this process is not taken for it. */
static void tick(void *ctx)
{
	struct change_stream *s = ctx;
	struct source *src, *next;
	bool lost = false;

	s->ticks++;
	cds_list_for_each_entry_safe(src, next, &s->sources, node) {
		if (src->misses++ < DHT_CHANGES_MISSES || MUTANT(dht_changes_silence_ignored)) {
			source_request(s, src);
			continue;
		}
		lost |= src->started;
		source_free(s, src);
	}
	s->hole_ticks = s->user->complete ? 0 : s->hole_ticks + 1;
	lost |= s->hole_ticks >= HOLE_TICKS && s->hole_ticks % 2;
	if (lost || !s->user->complete || s->classes < ring_replicas(s->all->dht->ring))
		survey(s, lost);
	env_timer_set(s->all->dht->env, &s->tick, DHT_CHANGES_TICK_NS);
}

/* Return: false if the report is malformed. */
static bool keys_deliver(struct dht_changes *user, struct bytes keys)
{
	while (keys.len >= CHANGE_KEY) {
		struct bytes key =
			bytes_of(keys.data + CHANGE_KEY, be16_load(keys.data + CHANGE_LEN));
		struct dht_version version = { be64_load(keys.data + CHANGE_COUNTER),
					       be64_load(keys.data + CHANGE_WRITER) };

		if (key.len > keys.len - CHANGE_KEY || bytes_cmp(key, user->from) < 0 ||
		    bytes_cmp(key, user->to) >= 0)
			return false;
		user->changed(user->ctx, key, &version);
		keys = bytes_of(key.data + key.len, keys.len - CHANGE_KEY - key.len);
	}
	return !keys.len;
}

/* Return: true if the source's arc has changed. */
static bool arc_update(struct source *src, const struct wire_changes_report *m)
{
	bool same = src->has_arc == m->has_arc;

	src->has_arc = m->has_arc;
	if (!m->has_arc)
		return !same;
	same = same && src->arc.class == m->arc.class && src->arc.open != m->arc.has_end &&
	       bytes_eq(ring_key_bytes(&src->arc.start), m->arc.start) &&
	       (src->arc.open || bytes_eq(ring_key_bytes(&src->arc.end), m->arc.end));
	ring_arc_get(&src->arc, &m->arc);
	return !same;
}

static void change_streams_recv(struct change_streams *all, const struct env_peer *from,
				const struct wire_changes_report *m)
{
	for (struct change_stream *s = all->stream; s < all->stream + DHT_CHANGES_MAX; s++) {
		struct source *src = s->user && s->id == m->stream ? source_find(s, &from->id) :
								     NULL;
		bool lost, moved;

		if (!src)
			continue;
		lost = !src->started ||
		       (m->sequence != src->sequence && !MUTANT(dht_changes_gap_ignored));
		src->started = true;
		src->sequence = m->sequence + 1;
		if (m->response)
			src->misses = 0;
		lost |= !keys_deliver(s->user, m->keys);
		moved = m->response && arc_update(src, m);
		s->learned |= moved;
		if (lost || moved)
			survey(s, lost);
	}
}

void dht_changes_open(struct dht *dht, struct dht_changes *changes)
{
	struct change_streams *all = dht->streams;
	struct change_stream *s = all->stream;

	if (changes->state)
		return;
	while (s->user) {
		s++;
		xassert(s < all->stream + DHT_CHANGES_MAX);
	}
	*s = (struct change_stream){ .all = all, .user = changes, .id = env_random(dht->env) };
	s->tick = (struct env_timer){ .fire = tick, .ctx = s };
	CDS_INIT_LIST_HEAD(&s->sources);
	changes->state = s;
	env_timer_set(dht->env, &s->tick, 0);
}

void dht_changes_close(struct dht_changes *changes)
{
	struct change_stream *s = changes->state;
	struct source *src, *next;

	if (!s)
		return;
	cds_list_for_each_entry_safe(src, next, &s->sources, node)
		source_free(s, src);
	if (s->searching)
		dht_lookup_stop(s->all->dht, &s->lookup);
	env_timer_cancel(s->all->dht->env, &s->tick);
	s->user = NULL;
	changes->state = NULL;
	changes->ready = false;
	changes->complete = false;
}

size_t change_streams_size(const struct dht_config *cfg)
{
	return sizeof(struct change_streams) + 16 +
	       changes_peers_max(cfg) * (sizeof(struct source) + 16);
}

struct change_streams *change_streams_init(struct dht *dht, struct arena *arena)
{
	struct change_streams *all = arena_alloc(arena, sizeof(*all));

	all->dht = dht;
	pool_init(&all->sources, arena, sizeof(struct source), changes_peers_max(&dht->cfg));
	return all;
}

bool dht_changes_recv(struct dht *dht, const struct env_peer *from, const struct wire_header *h)
{
	struct wire_changes_request request;
	struct wire_changes_report report;

	if (h->type == WIRE_CHANGES_REPORT && !wire_changes_report_body_decode(h, &report))
		change_streams_recv(dht->streams, from, &report);
	else if (h->type == WIRE_CHANGES_REQUEST &&
		 !wire_changes_request_body_decode(h, &request) &&
		 request.grid == ring_grid(dht->ring))
		reporter_recv(dht->reporter, from, &request);
	else
		return false;
	return true;
}
