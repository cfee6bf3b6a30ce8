// SPDX-License-Identifier: GPL-2.0-or-later
#include <kv/base/context.h>

#include <errno.h>

#include <kv/api/fallback.h>
#include <overlay/ring/members/ability.h>

/* Requests wait for members that were declared down less than this time ago: they may be restarting. */
#define PATIENCE_NS (3 * ENV_SEC)
#define PROVEN_NS   (15 * ENV_SEC)
/* Entries before a key's position that are examined. Members that are down keep their old arcs. */
#define LOOK_BACK   16

static bool runs(struct dht *dht, const struct member *m, uint64_t patience_ns)
{
	return m->state == MEMBER_OWNER ||
	       (m->state == MEMBER_DOWN && (env_now(dht->env) - m->since_ns < patience_ns ||
					    ring_link_accepts(dht->link, &m->peer.id)));
}

/* The member whose arc has the key: preferably one that runs, or else one that is down, or NULL. */
static const struct member *member_for(struct dht *dht, uint8_t class, struct bytes key,
				       uint64_t patience_ns)
{
	uint32_t after = members_after(dht->ring, class, key);
	const struct member *down = NULL;

	for (uint32_t i = after; i && after - i < LOOK_BACK; i--) {
		const struct member *m = members_at(dht->ring, i - 1);

		if (m->class != class)
			break;
		if (!m->open && bytes_cmp(key, member_bytes(m, MEMBER_END)) >= 0)
			continue;
		if (runs(dht, m, patience_ns))
			return m;
		if (m->state == MEMBER_DOWN)
			down = m;
	}
	return down;
}

static const struct dht_cached *cached_for(struct dht *dht, uint8_t class, struct bytes key)
{
	const struct dht_cached *c = dht_cache_find(dht, class, key);
	const struct member *m = c ? members_by_id(dht->ring, &c->owner.id) : NULL;

	return !m || runs(dht, m, 0) ? c : NULL;
}

const struct env_peer *dht_owner_hint(struct dht *dht, uint8_t class, struct bytes key,
				      struct bytes *end)
{
	const struct dht_cached *c = cached_for(dht, class, key);
	const struct member *m = c ? NULL : member_for(dht, class, key, 0);

	if (c) {
		*end = ring_key_bytes(&c->arc.end);
		return &c->owner;
	}
	if (!m || !runs(dht, m, 0))
		return NULL;
	*end = m->open ? bytes_of(NULL, 0) : member_bytes(m, MEMBER_END);
	return &m->peer;
}

static uint32_t classes_with_gaps(const struct ring *ring)
{
	struct bytes reach[RING_CLASSES_MAX] = { 0 };
	uint32_t covered = 0;

	for (uint32_t i = 0; i < members_count(ring); i++) {
		const struct member *m = members_at(ring, i);

		if (!member_is_able(m, ABLE_DELETE) || m->class >= ring_replicas(ring) ||
		    bytes_cmp(member_bytes(m, MEMBER_START), reach[m->class]) > 0)
			continue;
		if (m->open)
			covered |= 1U << m->class;
		else if (bytes_cmp(member_bytes(m, MEMBER_END), reach[m->class]) > 0)
			reach[m->class] = member_bytes(m, MEMBER_END);
	}
	return ring_replicas(ring) - ring_bits(covered);
}

static uint64_t unable_hash(const struct ring *ring)
{
	uint64_t hash = 0;

	for (uint32_t i = 0; i < members_count(ring); i++) {
		const struct member *m = members_at(ring, i);

		if (!member_is_able(m, ABLE_READ))
			hash += m->rank ^ m->since_ns;
	}
	return hash;
}

bool dht_outage_possible(struct dht *dht)
{
	const struct members_counters *table = members_counters(dht->ring);
	struct dht_outage *o = &dht->outage;

	if (o->updates != table->updates) {
		uint64_t unable = unable_hash(dht->ring);

		if (unable != o->unable)
			o->settled_ns = env_now(dht->env) + PATIENCE_NS;
		o->unable = unable;
		o->updates = table->updates;
		o->gaps = classes_with_gaps(dht->ring);
	}
	return o->gaps && !table->full && members_ready(dht->ring) && ring_complete(dht->ring) &&
	       o->gaps >= quorum_veto(ring_replicas(dht->ring));
}

/* A key has no entry while an arc boundary moves, and after a restart of the grid without its owner. */
static bool lacks_majority(struct dht *dht, struct bytes key, uint64_t patience_ns,
			   bool unlisted_down)
{
	uint32_t replicas = ring_replicas(dht->ring), down = 0;

	for (uint32_t i = 0; i < replicas; i++) {
		const struct member *m = member_for(dht, (uint8_t)i, key, patience_ns);

		down += (m ? !runs(dht, m, patience_ns) : unlisted_down) &&
			!cached_for(dht, (uint8_t)i, key);
	}
	return down >= quorum_veto(replicas);
}

static bool is_lost(struct dht *dht, struct bytes key, uint64_t patience_ns)
{
	return dht_outage_possible(dht) &&
	       lacks_majority(dht, key, patience_ns, env_now(dht->env) < dht->outage.proven_ns);
}

/* The classes whose owner of a key has had a fault for PATIENCE_NS, and a hash of all its owners. */
struct faults {
	uint32_t down;
	uint32_t unleased;
	uint32_t stalled;
	uint64_t owners;
};

static struct faults faults_at(struct dht *dht, struct bytes key)
{
	struct faults f = { 0 };

	/* With a single range there are no other keys to protect, so requests may as well wait. */
	if (!dht_outage_possible(dht) || members_count(dht->ring) <= ring_replicas(dht->ring))
		return f;
	for (uint8_t i = 0; i < ring_replicas(dht->ring); i++) {
		const struct dht_cached *c = cached_for(dht, i, key);
		const struct member *m = c ? members_by_id(dht->ring, &c->owner.id) :
					     member_for(dht, i, key, 0);
		uint64_t now = env_now(dht->env);

		if (!m)
			continue;
		f.owners += m->rank;
		if (m->state == MEMBER_DOWN) {
			f.down |= (uint32_t)(now - m->since_ns >= PATIENCE_NS) << i;
			continue;
		}
		if (!member_is_able(m, ABLE_READ) && now >= dht->outage.settled_ns)
			f.unleased |= 1U << i;
		if (m->disk.stalled && now - m->stalled_ns >= PATIENCE_NS)
			f.stalled |= 1U << i;
	}
	return f;
}

/* Do the @running classes prevent a majority, together with those that are @down? */
static bool is_veto(const struct dht *dht, uint32_t running, uint32_t down)
{
	return running && ring_bits(running | down) >= quorum_veto(ring_replicas(dht->ring));
}

/* The entry of these owners, or else the oldest. */
static struct dht_stuck *stuck_slot(struct dht_outage *o, uint64_t owners)
{
	struct dht_stuck *oldest = o->stuck;

	for (struct dht_stuck *s = o->stuck; s < o->stuck + DHT_STUCK_MAX; s++) {
		if (s->owners == owners)
			return s;
		if (s->until_ns < oldest->until_ns)
			oldest = s;
	}
	return oldest;
}

static void stuck_record(struct dht *dht, uint64_t owners)
{
	struct dht_stuck *s = stuck_slot(&dht->outage, owners);
	uint64_t now = env_now(dht->env);

	dht->count.outage_table_full += s->owners != owners && now < s->until_ns;
	*s = (struct dht_stuck){ owners, now + PROVEN_NS };
}

bool dht_key_lost(struct dht *dht, struct bytes key)
{
	const struct faults f = faults_at(dht, key);
	const struct dht_stuck *s = f.unleased ? stuck_slot(&dht->outage, f.owners) : NULL;
	bool proven = s && s->owners == f.owners && env_now(dht->env) < s->until_ns;

	return is_lost(dht, key, 0) || is_veto(dht, f.stalled | (proven ? f.unleased : 0), f.down);
}

bool dht_outage_suspects(struct dht *dht, struct bytes key)
{
	const struct faults f = faults_at(dht, key);

	return is_veto(dht, f.unleased, f.down);
}

static bool refuse(struct dht *dht, struct bytes key)
{
	dht->count.outage_refused++;
	dht->outage.recent_ns = env_now(dht->env) + ENV_SEC;
	/* The table may be out of date. */
	dht_cache_seek(dht, (uint8_t)env_random_below(dht->env, ring_replicas(dht->ring)), key);
	return true;
}

bool dht_outage_refuses(struct dht *dht, struct bytes key, bool patient)
{
	return is_lost(dht, key, patient ? PATIENCE_NS : 0) && refuse(dht, key);
}

bool dht_outage_refuses_votes(struct dht *dht, struct bytes key, bool patient)
{
	const struct faults f = faults_at(dht, key);

	return is_veto(dht, f.stalled, f.down) ? refuse(dht, key) :
						 dht_outage_refuses(dht, key, patient);
}

bool dht_outage_ends_read(struct dht *dht, struct bytes key, struct dht_obstacles met,
			  bool may_fail)
{
	const struct faults f = faults_at(dht, key);
	uint32_t refused = met.refused & f.unleased;

	xassert(!((met.refused | met.storing) & ~met.pending));
	if (!is_veto(dht, refused | (met.storing & f.stalled), met.pending & f.down))
		return false;
	if (refused)
		stuck_record(dht, f.owners);
	return may_fail && refuse(dht, key);
}

void dht_outage_timeout(struct dht *dht, struct bytes key)
{
	if (dht_outage_possible(dht) && lacks_majority(dht, key, 0, true))
		dht->outage.proven_ns = env_now(dht->env) + PROVEN_NS;
}

bool dht_outage_recent(const struct dht *dht)
{
	return env_now(dht->env) < dht->outage.recent_ns;
}

void dht_fallback_set(struct dht *dht, const struct dht_fallback *fallback)
{
	dht->fallback = fallback;
}

bool dht_fallback_valid(struct dht *dht, struct bytes key, const struct dht_version *version)
{
	const struct dht_fallback *f = dht->fallback;
	struct dht_item item;

	return f && f->get(f->ctx, key, false, &item) != -EAGAIN &&
	       !dht_version_cmp(&item.version, version);
}

void dht_fallback_changed(struct dht *dht, struct bytes key)
{
	if (dht->fallback)
		dht->fallback->seen(dht->fallback->ctx, key, NULL);
}
