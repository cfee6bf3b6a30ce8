// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The limits on all topics of the grid, and on those of one user. One node adds up the topics in each
 * sweep. For an account above its limit it lowers a maximum age from sweep to sweep, and evicts older
 * messages until the excess is gone. The sums are not stored, so any node can take over.
 */
#include <pubsub/pubsub_priv.h>

#include <overlay/ring/space/classes.h>
#include <overlay/ring/space/fit.h>

#define TOPIC_USERS_MAX 4096
#define USER_PROBES	64
/* The least limit that follows from maxmemory and the disks. */
#define TOTAL_MIN	(UINT64_C(4) * 1024 * 1024)
/* A topic is large if this many of its size reach the limit. */
#define LARGE_TOPICS	64
/* A user is overdrawn if the backlogs besides the largest exceed a limit this many times. */
#define OVERDRAWN_TIMES 2
/* From here on, the user may not even publish the result of a job with its acknowledgement. */
#define BARRED_TIMES	4

/**
 * struct tally - the sums of a sweep
 * @size: of all topics
 * @empty: of those whose messages are gone
 * @backlog: of those that a reader holds
 * @backlogs: their number
 * @largest: of those
 * @age_us: of the oldest message
 */
struct tally {
	uint64_t size;
	uint64_t empty;
	uint64_t backlog;
	uint64_t backlogs;
	uint64_t largest;
	uint64_t age_us;
};

/**
 * struct account - the grid, or a user
 * @user: from fair_user(); 0 if the slot is free
 * @share: of a user whose backlogs are too large: the limit of each; or 0
 * @excess: bytes that are still to be evicted
 * @grid_excess: of a user: bytes that the limit of the grid may still evict
 * @large: the size of a large topic while the limit is exceeded; else 0
 * @refusal: the reason for @share
 * @age_us: messages of this age may be evicted; 0 if the limit has not been reached for a while
 * @tally: of the current sweep
 */
struct account {
	uint32_t user;
	uint64_t share;
	uint64_t excess;
	uint64_t grid_excess;
	uint64_t large;
	struct pubsub_refusal refusal;
	uint64_t age_us;
	struct tally tally;
};

/*
 * @measured: this node has the results of a sweep. @exceeded: an account was above its limit.
 * @users: users with a backlog in the current sweep. @others: no user, or one without a slot.
 * @part: the grid's limit divided by all users. @reserved: what those without a backlog use of theirs.
 */
struct accounts {
	bool measured;
	bool exceeded;
	bool has_users;
	uint32_t users;
	uint64_t part;
	uint64_t reserved;
	struct account grid;
	struct account others;
	struct account user[TOPIC_USERS_MAX];
};

/* Return: NULL only without @create. */
static struct account *user_account(const struct pubsub *p, uint32_t user, bool create)
{
	struct account *unused = NULL;

	for (uint32_t i = 0; user && i < USER_PROBES; i++) {
		struct account *a = &p->accounts->user[(user + i) % TOPIC_USERS_MAX];

		if (a->user == user)
			return a;
		if (!unused && !a->user)
			unused = a;
	}
	if (!unused)
		return &p->accounts->others;
	if (!create)
		return NULL;
	*unused = (struct account){ .user = user };
	p->accounts->has_users = true;
	return unused;
}

static void tally_add(struct tally *t, const struct wire_pubsub_topic *head, uint64_t size,
		      uint64_t now)
{
	t->size += size;
	if (topic_is_empty(head))
		t->empty += size;
	else if (head->first < head->next)
		t->age_us = max_u64(t->age_us, now - min_u64(now, head->since));
	if (!topic_is_held(head))
		return;
	t->largest = max_u64(t->largest, size);
	t->backlog += size;
	t->backlogs++;
}

void accounts_add(struct pubsub *p, const struct wire_pubsub_topic *head, size_t name_len)
{
	uint64_t now = txn_now(p->home.txns), size = topic_charge(head, name_len);
	struct accounts *u = p->accounts;
	struct account *user;

	/* No limit can remove an empty topic that exists for its subscribers or groups. */
	if (topic_is_empty(head) && (!head->dropped || head->since > now))
		return;
	user = user_account(p, head->user, true);
	u->users += topic_is_held(head) && !user->tally.backlogs;
	tally_add(&u->grid.tally, head, size, now);
	tally_add(&user->tally, head, size, now);
	p->count.users_full += head->user && user == &u->others;
}

void accounts_freed(struct pubsub *p, uint32_t user, uint64_t size)
{
	struct account *both[] = { &p->accounts->grid, user_account(p, user, false) };

	for (uint32_t i = 0; i < 2 && both[i]; i++) {
		both[i]->excess -= min_u64(both[i]->excess, size);
		both[i]->grid_excess -= min_u64(both[i]->grid_excess, size);
		both[i]->tally.size -= min_u64(both[i]->tally.size, size);
	}
}

struct pressure accounts_pressure(const struct pubsub *p, const struct wire_pubsub_topic *head)
{
	const struct account *both[] = { &p->accounts->grid, user_account(p, head->user, false) };
	struct pressure all = { .known = p->accounts->measured && !p->keep_all };
	uint64_t now = txn_now(p->home.txns);

	for (uint32_t i = 0; all.known && i < 2 && both[i]; i++) {
		const struct account *a = both[i];

		all.recent |= a->age_us > 0;
		if (!a->excess || (a == both[0] && !(both[1] && both[1]->grid_excess)))
			continue;
		all.examine |= topic_size(head) >= a->large;
		all.before = max_u64(all.before, now - min_u64(now, a->age_us));
	}
	if (all.known && both[1])
		all.refuse_at = both[1]->share;
	return all;
}

struct pubsub_refusal accounts_refusal(const struct pubsub *p, uint32_t user)
{
	const struct account *a = user_account(p, user, false);
	struct pubsub_refusal r = a ? a->refusal : (struct pubsub_refusal){ 0 };

	r.user = user;
	return r;
}

bool accounts_watched(const struct pubsub *p)
{
	return p->accounts->measured &&
	       (p->accounts->exceeded || p->limits.total_bytes || p->limits.user_bytes);
}

static uint64_t grid_limit(const struct pubsub *p)
{
	uint64_t limit = p->limits.maxmemory ? p->limits.maxmemory / 2 : UINT64_MAX;
	const struct class_space space = class_space_get(p->home.ring);

	if (space.known) {
		uint64_t capacity = space.capacity[space.limit->class];
		uint64_t unused = capacity - min_u64(capacity, space.data);

		limit = min_u64(limit,
				min_u64(capacity / 4, (unused + p->accounts->grid.tally.size) / 2));
	}
	return p->limits.total_bytes ?: max_u64(limit, TOTAL_MIN);
}

/* Plan the evictions of the next sweep. Return: true if it should start soon. */
static bool account_plan(struct accounts *u, struct account *a, uint64_t limit)
{
	const struct tally t = a->tally;
	uint64_t age_us = min_u64(a->age_us ?: UINT64_MAX, t.age_us);

	*a = (struct account){ .user = t.size ? a->user : 0 };
	if (t.size <= limit) {
		a->age_us = age_us < t.age_us ? 2 * age_us : 0;
		return false;
	}
	u->exceeded = true;
	a->large = 1 + limit / LARGE_TOPICS;
	a->excess = t.size - limit + limit / 8;
	a->age_us = max_u64(min_u64(age_us / 4 * 3, space_scale(age_us, limit, t.size)), FRESH_US);
	return age_us > FRESH_US || t.size > t.backlog + t.empty + limit;
}

/* The same for a user. Users with a backlog get equal parts of what the others leave of @total. */
static bool user_plan(struct accounts *u, struct account *a, uint64_t quota, uint64_t total)
{
	const struct tally t = a->tally;
	bool urgent = account_plan(u, a, quota);
	uint64_t available = total - u->reserved, limit = quota;

	if (t.size > u->part)
		a->grid_excess = t.size - u->part + u->part / 8;
	if (u->grid.tally.backlog > available && t.backlogs)
		limit = min_u64(limit, available / u->users);
	if (t.backlog <= limit)
		return urgent;
	a->share = 1 + limit / t.backlogs;
	a->refusal = (struct pubsub_refusal){
		.setting = limit == quota ? "topics.user-mib" : "topics.total-mib",
		.value = limit == quota ? quota : total,
		.used = t.backlog,
		.allowed = limit,
	};
	return urgent;
}

static uint64_t reserved_by(const struct account *a, uint64_t part)
{
	return a->tally.backlogs ? 0 : min_u64(a->tally.size, part);
}

static void parts_plan(struct accounts *u, uint64_t total)
{
	uint32_t slots = u->has_users ? TOPIC_USERS_MAX : 0, users = u->others.tally.size > 0;

	for (uint32_t i = 0; i < slots; i++)
		users += u->user[i].tally.size > 0;
	u->part = total / (users ?: 1);
	u->reserved = reserved_by(&u->others, u->part);
	for (uint32_t i = 0; i < slots; i++)
		u->reserved += reserved_by(&u->user[i], u->part);
}

static void overdrawn_add(struct pubsub *p, struct user_list *list, uint64_t limit, bool barred)
{
	const struct accounts *u = p->accounts;

	for (const struct account *a = u->user; u->has_users && a < u->user + TOPIC_USERS_MAX;
	     a++) {
		uint64_t size = a->tally.backlog - a->tally.largest;

		if (size / OVERDRAWN_TIMES <= limit || (size / BARRED_TIMES > limit) != barred)
			continue;
		if (list->n < WIRE_PUBSUB_USERS)
			list->v[list->n++] = a->user;
		else
			p->count.users_full++;
	}
}

static void overdrawn_plan(struct pubsub *p, uint64_t limit)
{
	struct user_list list = { 0 };

	overdrawn_add(p, &list, limit, true);
	list.barred = list.n;
	overdrawn_add(p, &list, limit, false);
	overdrawn_store(p, &list);
}

bool accounts_plan(struct pubsub *p, bool measured)
{
	uint64_t total = UINT64_MAX, quota = UINT64_MAX;
	struct accounts *u = p->accounts;
	bool urgent = false;

	u->measured = measured && !p->keep_all;
	u->exceeded = false;
	if (u->measured) {
		total = grid_limit(p);
		quota = p->limits.user_bytes ?: UINT64_MAX;
		overdrawn_plan(p, min_u64(quota, total));
	}
	parts_plan(u, total);
	for (struct account *a = u->user; u->has_users && a < u->user + TOPIC_USERS_MAX; a++) {
		if (a->user)
			urgent |= user_plan(u, a, quota, total);
	}
	user_plan(u, &u->others, UINT64_MAX, total);
	u->users = 0;
	return account_plan(u, &u->grid, total) || urgent;
}

size_t accounts_arena_size(void)
{
	return sizeof(struct accounts);
}
