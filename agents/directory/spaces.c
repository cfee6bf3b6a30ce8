// SPDX-License-Identifier: GPL-2.0-or-later
#include <directory/spaces.h>

#include <errno.h>

#include <select/lang/number.h>

#define TTL_MS	 60000
#define REPLICAS 3
#define PARTS	 4
#define BILLION	 1000000000ULL

/* The next piece before @sep; @text is what follows. */
static struct bytes cut(struct bytes *text, uint8_t sep)
{
	const uint8_t *end = text->len ? memchr(text->data, sep, text->len) : NULL;
	size_t len = end ? (size_t)(end - text->data) : text->len, skip = len + (end != NULL);
	struct bytes piece = bytes_of(text->data, len);

	*text = bytes_of(text->data + skip, text->len - skip);
	return piece;
}

/* Letters, digits, '-', '_' and '.', and no '.' first. */
static bool name_valid(struct bytes name)
{
	if (!name.len || name.len > DIR_SPACE_MAX || name.data[0] == '.')
		return false;
	for (size_t i = 0; i < name.len; i++) {
		uint8_t c = name.data[i];

		if (!((c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
		      c == '-' || c == '_' || c == '.'))
			return false;
	}
	return true;
}

static bool take_count(struct bytes value, uint32_t max, uint8_t *out)
{
	struct number n;

	if (number_parse(value, &n) || n.fraction || n.unit != ATTR_COUNT || n.value < 1 ||
	    n.value > max)
		return false;
	*out = (uint8_t)n.value;
	return true;
}

static bool take_ttl(struct bytes value, uint32_t *out)
{
	struct number n;

	if (number_parse(value, &n) || n.unit != ATTR_MS || n.value < DIR_TTL_MIN_MS ||
	    n.value > DIR_TTL_MAX_MS)
		return false;
	*out = (uint32_t)n.value;
	return true;
}

static bool take_index(struct bytes value, struct dir_space *s)
{
	while (value.len) {
		struct bytes name = cut(&value, ',');
		char *out = s->index[s->index_n];

		if (s->index_n == DIR_INDEX_MAX || !attr_name_valid(name))
			return false;
		/* Names of attributes are lower case in a record. */
		for (size_t i = 0; i < name.len; i++) {
			uint8_t c = name.data[i];

			out[i] = (char)(c >= 'A' && c <= 'Z' ? c + ('a' - 'A') : c);
		}
		out[name.len] = 0;
		s->index_n++;
	}
	return s->index_n != 0;
}

/* Names of certificates, or @UID for local users. */
static bool take_users(struct bytes value, char out[DIR_USERS_MAX + 1])
{
	if (!value.len || value.len > DIR_USERS_MAX || value.data[value.len - 1] == ',')
		return false;
	memcpy(out, value.data, value.len);
	out[value.len] = 0;
	while (value.len) {
		struct bytes user = cut(&value, ',');

		if (!user.len || user.len > DIR_USER_MAX)
			return false;
		for (size_t i = 0; i < user.len; i++) {
			if (user.data[i] <= ' ' || user.data[i] > '~')
				return false;
		}
	}
	return true;
}

static bool take_quota(struct bytes value, uint32_t *out)
{
	struct number n;

	if (number_parse(value, &n) || n.fraction || n.unit != ATTR_COUNT || n.value < 1 ||
	    n.value > UINT32_MAX)
		return false;
	*out = (uint32_t)n.value;
	return true;
}

/* 0.999 or 99.9%, with at most nine decimals as a fraction. */
static bool take_availability(struct bytes value, uint32_t *loss_ppb)
{
	bool percent = value.len && value.data[value.len - 1] == '%';
	uint64_t scale = percent ? BILLION / 100 : BILLION, ppb = 0;
	struct bytes whole;

	value.len -= percent;
	whole = cut(&value, '.');
	if (!whole.len || whole.len > 2)
		return false;
	for (size_t i = 0; i < whole.len + value.len; i++) {
		uint8_t c = i < whole.len ? whole.data[i] : value.data[i - whole.len];

		if (i >= whole.len)
			scale /= 10;
		if (c < '0' || c > '9' || !scale)
			return false;
		ppb = (i < whole.len ? ppb * 10 : ppb) + (c - (uint64_t)'0') * scale;
	}
	*loss_ppb = (uint32_t)(BILLION - ppb);
	return ppb && ppb < BILLION;
}

/* One word NAME=VALUE. An option that needs backend kad sets @of_kad. */
static bool take_word(struct bytes word, struct dir_space *s, bool *of_kad)
{
	struct bytes name = cut(&word, '=');

	if (bytes_eq(name, bytes_str("backend"))) {
		s->backend = bytes_eq(word, bytes_str("ring")) ? DIR_RING : DIR_KAD;
		return s->backend == DIR_RING || bytes_eq(word, bytes_str("kad"));
	}
	if (bytes_eq(name, bytes_str("ttl")))
		return take_ttl(word, &s->ttl_ms);
	if (bytes_eq(name, bytes_str("index")))
		return take_index(word, s);
	if (bytes_eq(name, bytes_str("quota")))
		return take_quota(word, &s->quota);
	if (bytes_eq(name, bytes_str("readers")))
		return take_users(word, s->readers);
	if (bytes_eq(name, bytes_str("writers")))
		return take_users(word, s->writers);
	if (bytes_eq(name, bytes_str("availability")))
		return take_availability(word, &s->loss_ppb);
	if (bytes_eq(name, bytes_str("signed"))) {
		s->is_signed = bytes_eq(word, bytes_str("yes"));
		return s->is_signed || bytes_eq(word, bytes_str("no"));
	}
	*of_kad = true;
	if (bytes_eq(name, bytes_str("replicas")))
		return take_count(word, DIR_REPLICAS_MAX, &s->replicas);
	if (bytes_eq(name, bytes_str("parts")))
		return take_count(word, DIR_PARTS_MAX, &s->parts);
	s->first = bytes_eq(word, bytes_str("one"));
	return bytes_eq(name, bytes_str("read")) &&
	       (s->first || bytes_eq(word, bytes_str("quorum")));
}

static struct dir_space space_new(struct bytes name)
{
	struct dir_space s = { .replicas = REPLICAS, .parts = PARTS, .ttl_ms = TTL_MS };

	memcpy(s.name, name.data, name.len);
	return s;
}

static bool take_line(struct bytes line, struct dir_space *s)
{
	struct bytes name = cut(&line, ' ');
	bool of_kad = false;

	if (!name_valid(name))
		return false;
	*s = space_new(name);
	while (line.len) {
		if (!take_word(cut(&line, ' '), s, &of_kad))
			return false;
	}
	return s->backend == DIR_KAD || !(of_kad || s->loss_ppb || s->is_signed);
}

int dir_spaces_parse(struct bytes text, struct dir_spaces *out, uint32_t *line)
{
	int err = 0;

	out->n = 0;
	for (*line = 1; text.len && !err; *line += !err) {
		struct bytes one = cut(&text, '\n');

		if (out->n == DIR_SPACES_MAX - 1)
			err = -E2BIG;
		else if (!take_line(one, &out->v[out->n]) ||
			 dir_spaces_find(out, bytes_str(out->v[out->n].name)))
			err = -EINVAL;
		else
			out->n++;
	}
	if (!dir_spaces_find(out, bytes_str(DIR_NODES)))
		out->v[out->n++] = space_new(bytes_str(DIR_NODES));
	return err;
}

int dir_spaces_without(struct bytes text, struct bytes name, struct buf *out)
{
	int found = 0;

	while (text.len) {
		struct bytes line = cut(&text, '\n'), rest = line;

		if (bytes_eq(cut(&rest, ' '), name)) {
			found = 1;
			continue;
		}
		if (buf_append(out, line.data, line.len) || buf_append(out, "\n", 1))
			return -EMSGSIZE;
	}
	return found;
}

struct bytes dir_spaces_line(struct bytes text, struct bytes name)
{
	while (text.len) {
		struct bytes line = cut(&text, '\n'), rest = line;

		if (bytes_eq(cut(&rest, ' '), name))
			return line;
	}
	return bytes_of(NULL, 0);
}

static bool is_listed(const char *users, struct bytes user)
{
	struct bytes rest = bytes_str(users);

	while (rest.len) {
		if (bytes_eq(cut(&rest, ','), user))
			return true;
	}
	return false;
}

/* A word NAME=USER,.. without @user. An empty list would admit all users. */
static int put_others(struct bytes word, struct bytes user, struct buf *out)
{
	struct bytes name = cut(&word, '=');
	int err = buf_append(out, name.data, name.len);
	const char *sep = "=";

	while (word.len && !err) {
		struct bytes one = cut(&word, ',');

		if (bytes_eq(one, user))
			continue;
		err = buf_append(out, sep, 1) ?: buf_append(out, one.data, one.len);
		sep = ",";
	}
	return err || *sep == ',' ? err : buf_append(out, "=@0", 3);
}

bool dir_spaces_same_names(const struct dir_spaces *a, const struct dir_spaces *b)
{
	bool same = a->n == b->n;

	for (uint32_t i = 0; same && i < a->n; i++)
		same = dir_spaces_find(b, bytes_str(a->v[i].name));
	return same;
}

int dir_spaces_without_user(struct bytes text, struct bytes user, struct buf *out)
{
	int err = 0;

	while (text.len && !err) {
		struct bytes line = cut(&text, '\n');

		while (line.len && !err) {
			struct bytes word = cut(&line, ' ');

			if (bytes_has_prefix(word, bytes_str("readers=")) ||
			    bytes_has_prefix(word, bytes_str("writers=")))
				err = put_others(word, user, out);
			else
				err = buf_append(out, word.data, word.len);
			err = err ?: buf_append(out, line.len ? " " : "\n", 1);
		}
	}
	return err ? -EMSGSIZE : 0;
}

bool dir_space_allows(const struct dir_space *s, struct bytes user, bool write)
{
	if (!user.len || is_listed(s->writers, user))
		return true;
	if (write && s->writers[0])
		return false;
	return !s->readers[0] || is_listed(s->readers, user);
}

const struct dir_space *dir_spaces_find(const struct dir_spaces *all, struct bytes name)
{
	for (uint32_t i = 0; i < all->n; i++) {
		if (bytes_eq(bytes_str(all->v[i].name), name))
			return &all->v[i];
	}
	return NULL;
}
