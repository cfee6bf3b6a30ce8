// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Geospatial commands. A place is a member of a sorted set. Its score interleaves 26 bits of
 * longitude and of latitude, so a cell of any size of that grid is one range of scores.
 */
#include <frontends/redis/types/zset.h>

#include <math.h>
#include <stdio.h>

#define BITS	      26
#define LONGITUDE_MAX 180.0
/* The limit of the Web Mercator projection. */
#define LATITUDE_MAX  85.05112878
#define EARTH_RADIUS  6372797.560856
#define RADIAN	      (M_PI / 180.0)
/* A search reads at most this many cells in each direction, and one more. */
#define CELLS_ACROSS  3
/* Members of each cell that a search with ANY reads at first, and the factor for the next round. */
#define ANY_FIRST     64
#define ANY_GROWTH    8

struct point {
	double longitude;
	double latitude;
};

/* Move bit n to bit 2n, and back. */
static uint64_t spread(uint64_t n)
{
	uint64_t out = 0;

	for (int i = 0; i < 32; i++)
		out |= (n >> i & 1) << 2 * i;
	return out;
}

static uint64_t gather(uint64_t n)
{
	uint64_t out = 0;

	for (int i = 0; i < 32; i++)
		out |= (n >> 2 * i & 1) << i;
	return out;
}

static int64_t cell_of(double degrees, double max)
{
	return (int64_t)floor((degrees + max) / (2 * max) * (1 << BITS));
}

static uint64_t hash_of(struct point p, double latitude_max)
{
	return spread((uint64_t)cell_of(p.longitude, LONGITUDE_MAX)) << 1 |
	       spread((uint64_t)cell_of(p.latitude, latitude_max));
}

static double cell_center(uint64_t cell, double max)
{
	double low = -max + (double)cell / (1 << BITS) * (2 * max);
	double high = -max + (double)(cell + 1) / (1 << BITS) * (2 * max);

	return (low + high) / 2 < max ? (low + high) / 2 : max;
}

static uint64_t score_hash(double score)
{
	return score >= 0 && score < 0x1p64 ? (uint64_t)score : 0;
}

static struct point point_of(double score)
{
	uint64_t hash = score_hash(score);

	return (struct point){ cell_center(gather(hash >> 1), LONGITUDE_MAX),
			       cell_center(gather(hash), LATITUDE_MAX) };
}

static double north_distance(struct point a, struct point b)
{
	return EARTH_RADIUS * fabs(b.latitude * RADIAN - a.latitude * RADIAN);
}

/* The haversine formula, in metres. */
static double distance(struct point a, struct point b)
{
	double east = sin((b.longitude * RADIAN - a.longitude * RADIAN) / 2);
	double north = sin((b.latitude * RADIAN - a.latitude * RADIAN) / 2);
	double scale = cos(a.latitude * RADIAN) * cos(b.latitude * RADIAN);

	if (east == 0)
		return north_distance(a, b);
	return 2 * EARTH_RADIUS * asin(sqrt(north * north + scale * east * east));
}

static enum call_result arg_point(struct call *c, const struct bytes *argv, struct point *p)
{
	enum call_result res = arg_double(c, argv[0], &p->longitude, NULL);

	res = res ?: arg_double(c, argv[1], &p->latitude, NULL);
	if (!res && (fabs(p->longitude) > LONGITUDE_MAX || fabs(p->latitude) > LATITUDE_MAX))
		return call_errorf(c, "ERR invalid longitude,latitude pair %f,%f", p->longitude,
				   p->latitude);
	return res;
}

static enum call_result arg_unit(struct call *c, struct bytes arg, double *metres)
{
	static const char *const names[] = { "m", "km", "ft", "mi", NULL };
	static const double lengths[] = { 1, 1000, 0.3048, 1609.34 };
	int which = arg_choice(arg, names);

	if (which < 0)
		return call_error(c, "ERR unsupported unit provided. please use M, KM, FT, MI");
	*metres = lengths[which];
	return CALL_DONE;
}

static enum call_result reply_distance(struct call *c, double length)
{
	char text[DOUBLE_TEXT_MAX];

	snprintf(text, sizeof(text), "%.4f", length);
	return reply_bulk(c, bytes_str(text));
}

static void reply_point(struct call *c, struct point p)
{
	char text[FLOAT_TEXT_MAX];

	resp_array(c->reply, 2);
	resp_double(c->reply, (const char *)float_text(text, p.longitude).data);
	resp_double(c->reply, (const char *)float_text(text, p.latitude).data);
}

static enum call_result cmd_geoadd(struct call *c)
{
	static const char *const names[] = { "nx", "xx", "ch", NULL };
	enum call_result res = CALL_DONE;
	struct members m = { 0 };
	struct zadd o = { 0 };
	bool *flags[] = { &o.nx, &o.xx, &o.ch };
	uint32_t at = 2;
	struct point p;

	for (int which; at < c->argc && (which = arg_choice(c->argv[at], names)) >= 0; at++)
		*flags[which] = true;
	if (at == c->argc || (c->argc - at) % 3 || (o.nx && o.xx))
		return call_syntax(c);
	for (; at < c->argc && !res; at += 3) {
		res = arg_point(c, &c->argv[at], &p);
		res = res ?: members_add(c, &m, c->argv[at + 2], (double)hash_of(p, LATITUDE_MAX));
	}
	return res ?: zset_add(c, &o, &m);
}

/* The standard geohash, whose latitudes reach the poles. Its last digit is always 0. */
static void reply_hash(struct call *c, struct point p)
{
	static const char digits[] = "0123456789bcdefghjkmnpqrstuvwxyz";
	uint64_t hash = hash_of(p, 90);
	char text[] = "00000000000";

	for (int i = 0; i < 10; i++)
		text[i] = digits[hash >> (2 * BITS - 5 * (i + 1)) & 31];
	resp_text(c->reply, text);
}

static enum call_result places(struct call *c, bool hashes)
{
	struct coll k;
	enum call_result res = coll_open(c, c->argv[1], REDIS_ZSET, &k);
	double score;
	bool found;

	if (res)
		return res;
	resp_array(c->reply, c->argc - 2);
	for (uint32_t i = 2; i < c->argc; i++) {
		res = both(res, zset_score(&k, c->argv[i], &score, &found));
		if (found && hashes)
			reply_hash(c, point_of(score));
		else if (found)
			reply_point(c, point_of(score));
		else if (hashes)
			resp_null(c->reply);
		else
			resp_null_array(c->reply);
	}
	return res;
}

static enum call_result cmd_geopos(struct call *c)
{
	return places(c, false);
}

static enum call_result cmd_geohash(struct call *c)
{
	return places(c, true);
}

static enum call_result cmd_geodist(struct call *c)
{
	enum call_result res = CALL_DONE;
	double unit = 1, score[2];
	bool found[2];
	struct coll k;

	if (c->argc > 5)
		return call_syntax(c);
	if (c->argc == 5)
		res = arg_unit(c, c->argv[4], &unit);
	res = res ?: coll_open(c, c->argv[1], REDIS_ZSET, &k);
	if (res)
		return res;
	for (int i = 0; i < 2; i++)
		res = both(res, zset_score(&k, c->argv[2 + i], &score[i], &found[i]));
	if (res || !found[0] || !found[1])
		return res ?: reply_null(c);
	return reply_distance(c, distance(point_of(score[0]), point_of(score[1])) / unit);
}

enum form { RADIUS, RADIUS_RO, BY_MEMBER, BY_MEMBER_RO, SEARCH, SEARCH_STORE };
enum origin { NO_ORIGIN, FROM_POINT, FROM_MEMBER };
enum area { NO_AREA, CIRCLE, BOX };

struct hit {
	struct member m;
	double distance;
};

/* @east and @north are half the size of the area in metres. @order is 1, -1 or 0 for none. */
struct search {
	struct call *c;
	enum form form;
	struct coll k;
	enum origin origin;
	struct point center;
	enum area area;
	double east;
	double north;
	double unit;
	bool with_distance;
	bool with_hash;
	bool with_point;
	bool any;
	int order;
	int64_t count;
	const struct bytes *store;
	bool store_distance;
	struct hit *hits;
	size_t n;
	size_t cap;
	/* Members that are read of each cell, and whether one has more. */
	uint64_t cell_max;
	bool skipped;
};

static enum call_result origin_parse(struct search *s, enum origin origin, const struct bytes *argv)
{
	enum call_result res;
	double score;
	bool found;

	s->origin = origin;
	if (origin == FROM_POINT)
		return arg_point(s->c, argv, &s->center);
	res = zset_score(&s->k, argv[0], &score, &found);
	s->center = point_of(score);
	if (!res && !found && s->k.v.type)
		return call_error(s->c, "ERR could not decode requested zset member");
	return res;
}

static enum call_result area_parse(struct search *s, enum area area, const struct bytes *argv)
{
	bool box = area == BOX;
	struct call *c = s->c;
	enum call_result res = arg_double(
		c, argv[0], &s->east, box ? "ERR need numeric width" : "ERR need numeric radius");

	s->area = area;
	res = res ?: arg_double(c, argv[box], &s->north, "ERR need numeric height");
	if (!res && (s->east < 0 || s->north < 0))
		return call_errorf(c, "ERR %s cannot be negative",
				   box ? "height or width" : "radius");
	res = res ?: arg_unit(c, argv[1 + box], &s->unit);
	s->east *= s->unit / (1 + box);
	s->north *= s->unit / (1 + box);
	return res;
}

static bool flag_parse(struct search *s, struct bytes arg)
{
	static const char *const names[] = { "withdist", "withhash", "withcoord", "any", NULL };
	bool *flags[] = { &s->with_distance, &s->with_hash, &s->with_point, &s->any };
	int which = arg_choice(arg, names);

	if (which >= 0)
		*flags[which] = true;
	else if (arg_is(arg, "asc") || arg_is(arg, "desc"))
		s->order = arg_is(arg, "asc") ? 1 : -1;
	else if (s->form == SEARCH_STORE && arg_is(arg, "storedist"))
		s->store_distance = true;
	else
		return false;
	return true;
}

/* Parse the option at *@at, and advance to its last argument. */
static enum call_result option_parse(struct search *s, uint32_t *at)
{
	struct call *c = s->c;
	const struct bytes *arg = &c->argv[*at];
	uint32_t left = c->argc - *at - 1;
	bool search = s->form >= SEARCH;

	if (flag_parse(s, *arg))
		return CALL_DONE;
	++*at;
	if (left && arg_is(*arg, "count")) {
		if (!resp_number(arg[1], &s->count))
			return call_not_integer(c);
		return s->count > 0 ? CALL_DONE : call_error(c, "ERR COUNT must be > 0");
	}
	if (left && (s->form == RADIUS || s->form == BY_MEMBER) &&
	    (arg_is(*arg, "store") || arg_is(*arg, "storedist"))) {
		s->store = arg + 1;
		s->store_distance = arg_is(*arg, "storedist");
		return CALL_DONE;
	}
	if (search && left && arg_is(*arg, "frommember") && s->origin != FROM_POINT)
		return origin_parse(s, FROM_MEMBER, arg + 1);
	++*at;
	if (search && left >= 2 && arg_is(*arg, "fromlonlat") && s->origin != FROM_MEMBER)
		return origin_parse(s, FROM_POINT, arg + 1);
	if (search && left >= 2 && arg_is(*arg, "byradius") && s->area != BOX)
		return area_parse(s, CIRCLE, arg + 1);
	++*at;
	if (search && left >= 3 && arg_is(*arg, "bybox") && s->area != CIRCLE)
		return area_parse(s, BOX, arg + 1);
	return call_syntax(c);
}

static enum call_result search_parse(struct search *s)
{
	static const uint32_t options_at[] = { 6, 6, 5, 5, 2, 3 };
	uint32_t at = options_at[s->form];
	struct call *c = s->c;
	enum call_result res =
		coll_open(c, c->argv[1 + (s->form == SEARCH_STORE)], REDIS_ZSET, &s->k);

	if (!res && s->form < SEARCH) {
		res = origin_parse(s, s->form < BY_MEMBER ? FROM_POINT : FROM_MEMBER, &c->argv[2]);
		if (!res && (s->k.v.type || s->form < BY_MEMBER))
			res = area_parse(s, CIRCLE, &c->argv[at - 2]);
	}
	for (; at < c->argc && !res; at++)
		res = option_parse(s, &at);
	if (res)
		return res;
	if (s->store && (s->with_distance || s->with_hash || s->with_point))
		return call_errorf(
			c, "ERR %s is not compatible with WITHDIST, WITHHASH and WITHCOORD options",
			s->form == SEARCH_STORE ? "GEOSEARCHSTORE" : "STORE option in GEORADIUS");
	if (s->form >= SEARCH && (!s->origin || !s->area))
		return call_errorf(c, "ERR exactly one of %s can be specified for %.*s",
				   s->origin ? "BYRADIUS and BYBOX" : "FROMMEMBER or FROMLONLAT",
				   ARG_TEXT(c->argv[0]));
	if (s->any && !s->count)
		return call_error(c, "ERR the ANY argument requires COUNT argument");
	return CALL_DONE;
}

static enum call_result hit_add(struct search *s, struct member m)
{
	struct point p = point_of(m.score), level = { s->center.longitude, p.latitude };
	double length = distance(s->center, p);
	struct hit *hits;

	if (s->area == CIRCLE ?
		    length > s->east :
		    north_distance(p, s->center) > s->north || distance(p, level) > s->east)
		return CALL_DONE;
	hits = call_grow(s->c, s->hits, s->n, &s->cap, sizeof(*hits));
	if (!hits)
		return CALL_WAIT;
	s->hits = hits;
	s->hits[s->n++] = (struct hit){ m, length };
	return CALL_DONE;
}

static enum call_result cell_search(struct search *s, uint64_t east, uint64_t north, int shift)
{
	uint64_t hash = (spread(east) << 1 | spread(north)) << 2 * shift, first, end;
	struct score_bound low = { .score = (double)hash };
	struct score_bound high = { (double)(hash + (UINT64_C(1) << 2 * shift)), true };
	struct members m = { 0 };
	enum call_result res = zset_score_rank(&s->k, low, false, &first);

	res = both(res, zset_score_rank(&s->k, high, true, &end));
	if (!res && end > first) {
		s->skipped |= end - first > s->cell_max;
		res = zset_read(&s->k, first, min_u64(end - first, s->cell_max), false, &m);
	}
	for (size_t i = 0; i < m.n && !res; i++)
		res = hit_add(s, m.at[i]);
	return res;
}

static int64_t row_of(double latitude)
{
	if (latitude <= -LATITUDE_MAX)
		return 0;
	return latitude < LATITUDE_MAX ? cell_of(latitude, LATITUDE_MAX) : (1 << BITS) - 1;
}

/* Search the cells that cover the area's bounding box, which may cross the 180th meridian. */
static enum call_result cells_search(struct search *s)
{
	/* The margin covers rounding errors. */
	double north = s->north / EARTH_RADIUS / RADIAN + 1e-6, east = LONGITUDE_MAX;
	double polar = fabs(s->center.latitude) + north, angle = s->east / EARTH_RADIUS / 2;
	int64_t bottom = row_of(s->center.latitude - north),
		top = row_of(s->center.latitude + north);
	enum call_result res = CALL_DONE;
	int64_t left, right, columns;
	int shift = 0;

	if (polar < 90 && angle < M_PI / 2 && sin(angle) < cos(polar * RADIAN))
		east = 2 * asin(sin(angle) / cos(polar * RADIAN)) / RADIAN + 1e-6;
	left = cell_of(s->center.longitude - east + 4 * LONGITUDE_MAX, LONGITUDE_MAX);
	right = cell_of(s->center.longitude + east + 4 * LONGITUDE_MAX, LONGITUDE_MAX);
	while ((right - left) >> shift >= CELLS_ACROSS || (top - bottom) >> shift >= CELLS_ACROSS)
		shift++;
	columns = INT64_C(1) << (BITS - shift);
	for (int64_t x = left >> shift; x <= right >> shift && x < (left >> shift) + columns; x++) {
		for (int64_t y = bottom >> shift; y <= top >> shift; y++)
			res = both(res,
				   cell_search(s, (uint64_t)(x % columns), (uint64_t)y, shift));
	}
	return res;
}

/* With ANY, more of each cell is read until there are enough hits. */
static enum call_result hits_find(struct search *s)
{
	for (s->cell_max = s->any ? ANY_FIRST : UINT64_MAX;; s->cell_max *= ANY_GROWTH) {
		enum call_result res;

		s->n = 0;
		s->skipped = false;
		res = cells_search(s);
		if (res || !s->skipped || s->n >= (uint64_t)s->count)
			return res;
	}
}

static int hit_score_order(const void *a, const void *b)
{
	const struct hit *x = a, *y = b;
	int res = (x->m.score > y->m.score) - (x->m.score < y->m.score);

	return res ?: bytes_cmp(x->m.name, y->m.name);
}

static int hit_order(const void *a, const void *b)
{
	const struct hit *x = a, *y = b;

	return (x->distance > y->distance) - (x->distance < y->distance) ?: hit_score_order(a, b);
}

static enum call_result hits_emit(struct search *s, size_t n)
{
	size_t extras = s->with_distance + s->with_hash + s->with_point;
	enum call_result res = CALL_DONE;
	struct members m = { 0 };
	struct call *c = s->c;

	if (!s->store)
		resp_array(c->reply, n);
	for (size_t i = 0; i < n && !res; i++) {
		const struct hit *h = &s->hits[s->order < 0 ? s->n - 1 - i : i];

		if (s->store) {
			res = members_add(c, &m, h->m.name,
					  s->store_distance ? h->distance / s->unit : h->m.score);
			continue;
		}
		if (extras)
			resp_array(c->reply, 1 + extras);
		reply_bulk(c, h->m.name);
		if (s->with_distance)
			reply_distance(c, h->distance / s->unit);
		if (s->with_hash)
			resp_int(c->reply, (int64_t)score_hash(h->m.score));
		if (s->with_point)
			reply_point(c, point_of(h->m.score));
	}
	if (res || !s->store)
		return res;
	return zset_store(c, *s->store, &m,
			  s->form == SEARCH_STORE ? "geosearchstore" : "georadiusstore");
}

static enum call_result search(struct call *c, enum form form)
{
	struct search s = { .c = c,
			    .form = form,
			    .store = form == SEARCH_STORE ? &c->argv[1] : NULL };
	enum call_result res = search_parse(&s);

	if (!res && s.k.v.type)
		res = hits_find(&s);
	if (res)
		return res;
	call_sort(c, s.hits, s.n, sizeof(*s.hits), hit_score_order);
	if (s.any)
		s.n = min_u64(s.n, (uint64_t)s.count);
	if (s.order || (s.count && !s.any))
		call_sort(c, s.hits, s.n, sizeof(*s.hits), hit_order);
	return hits_emit(&s, min_u64(s.n, (uint64_t)s.count ?: UINT64_MAX));
}

#define HANDLER(name, form)                                \
	static enum call_result cmd_##name(struct call *c) \
	{                                                  \
		return search(c, form);                    \
	}

HANDLER(georadius, RADIUS)
HANDLER(georadius_ro, RADIUS_RO)
HANDLER(georadiusbymember, BY_MEMBER)
HANDLER(georadiusbymember_ro, BY_MEMBER_RO)
HANDLER(geosearch, SEARCH)
HANDLER(geosearchstore, SEARCH_STORE)

static uint32_t store_key(uint32_t argc, const struct bytes *argv, uint32_t *first)
{
	*first = 0;
	for (uint32_t i = arg_is(argv[0], "georadius") ? 6 : 5; i + 1 < argc; i++) {
		if (arg_is(argv[i], "store") || arg_is(argv[i], "storedist"))
			*first = ++i;
	}
	return *first != 0;
}

static const struct command commands[] = {
	COMMAND(geoadd, -5, CMD_GROWS, 1, 1, 1),
	COMMAND(geopos, -2, 0, 1, 1, 1),
	COMMAND(geohash, -2, 0, 1, 1, 1),
	COMMAND(geodist, -4, 0, 1, 1, 1),
	COMMAND_KEYS(georadius, -6, CMD_GROWS | CMD_TO_LAST, 1, store_key),
	COMMAND_KEYS(georadiusbymember, -5, CMD_GROWS | CMD_TO_LAST, 1, store_key),
	COMMAND(georadius_ro, -6, 0, 1, 1, 1),
	COMMAND(georadiusbymember_ro, -5, 0, 1, 1, 1),
	COMMAND(geosearch, -7, 0, 1, 1, 1),
	COMMAND(geosearchstore, -8, CMD_GROWS | CMD_TO_FIRST, 1, 2, 1),
};
COMMAND_GROUP(geo, commands);
