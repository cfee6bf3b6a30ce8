// SPDX-License-Identifier: GPL-2.0-or-later
#include "permit.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>

#include <common/base/digest.h>
#include <common/wire/generated/dctl.h>
#include <frontends/control/requests.h>
#include <frontends/redis/keyspace/keyspace.h>
#include <kv/acl/topic.h>

/* The claims of a job need the permission to write this prefix followed by its name. */
#define CLAIM_PREFIX "claim/"
/* Of a name in an error message. */
#define SHOWN_MAX    128

__attribute__((format(printf, 2, 3))) static int deny(struct permit *r, const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	vsnprintf(r->error, CONTROL_TEXT_MAX, fmt, args);
	va_end(args);
	return -EACCES;
}

static int need(struct permit *r, enum acl_right right, struct bytes name)
{
	const struct acl_rule rule = { .right = right };
	char text[ACL_RIGHT_MAX];

	if (acl_allows(r->acl, r->user, right, name))
		return 0;
	return deny(
		r,
		"user %s lacks the permission '%s' for '%.*s'; an administrator can grant it with 'xosctl acl'",
		r->user, acl_right_text(&rule, text),
		(int)(name.len < SHOWN_MAX ? name.len : SHOWN_MAX),
		name.len ? (const char *)name.data : "");
}

/* A refusal names the topic for which the permission must be granted. */
static int need_topic(struct permit *r, enum acl_right right, struct bytes topic)
{
	return need(r, right, acl_topic(topic));
}

/* From here on are the Redis databases other than 0, elements of collections, and the directory. */
static struct bytes first_internal_key(void)
{
	return bytes_of(DB_PREFIX, DB_PREFIX_LEN);
}

/* The services that store their data under internal keys have their own permissions and quotas. */
static int need_key(struct permit *r, enum acl_right right, struct bytes key)
{
	if (!dht_key_reserved(key) && bytes_cmp(key, first_internal_key()) < 0)
		return need(r, right, key);
	return deny(r, "this key has a reserved prefix; only administrators may access it");
}

/* Only the Redis front end counts items, so the API must not be a way around a quota. */
static int need_add(struct permit *r, struct bytes key)
{
	uint32_t at = 0;

	if (need_key(r, ACL_WRITE, key))
		return -EACCES;
	if (!acl_quota(r->acl, r->user, key, &at))
		return 0;
	return deny(r, "user %s has an item quota for this key; write it through the Redis port",
		    r->user);
}

/* Ends the range before the internal keys. Ranges never contain those of dht_key_reserved(). */
static int need_range(struct permit *r, struct bytes from, struct bytes *to)
{
	if (bytes_cmp(from, first_internal_key()) >= 0)
		return need_key(r, ACL_READ, from);
	if (to->len ? !acl_allows_range(r->acl, r->user, from, *to) :
		      !acl_allows(r->acl, r->user, ACL_READ, *to))
		return deny(
			r,
			"user %s may not read the whole range; keep 'from' and 'to' within one permitted prefix",
			r->user);
	if (!to->len || bytes_cmp(*to, first_internal_key()) > 0)
		*to = first_internal_key();
	return 0;
}

static int need_job(struct permit *r, struct bytes job)
{
	uint8_t key[sizeof(CLAIM_PREFIX) + QUERY_JOB_MAX];
	struct buf b = buf_of(key, sizeof(key));

	buf_append(&b, CLAIM_PREFIX, strlen(CLAIM_PREFIX));
	buf_append(&b, job.data, job.len);
	return need(r, ACL_WRITE, buf_bytes(&b));
}

/* Each user has its own idempotency ids, and cannot use up or inspect those of another. */
static int own_id(struct permit *r, struct bytes *id)
{
	struct sha256_ctx ctx;

	sha256_init(&ctx);
	sha256_update(&ctx, strlen(r->user) + 1, (const uint8_t *)r->user);
	sha256_update(&ctx, id->len, id->data);
	sha256_finish(&ctx, r->id, sizeof(r->id));
	*id = bytes_of(r->id, sizeof(r->id));
	return 0;
}

int permit_all(struct permit *r)
{
	return 0;
}

int permit_key_get(struct permit *r)
{
	return need_key(r, ACL_READ, ((const struct wire_ctl_key_get *)r->m)->key);
}

int permit_key_put(struct permit *r)
{
	return need_add(r, ((const struct wire_ctl_key_put *)r->m)->key);
}

int permit_key_del(struct permit *r)
{
	return need_key(r, ACL_WRITE, ((const struct wire_ctl_key_del *)r->m)->key);
}

int permit_key_range(struct permit *r)
{
	struct wire_ctl_key_range *m = r->m;

	if (m->system || m->at)
		return deny(r, "only administrators may make a backup");
	return need_range(r, m->from, &m->to);
}

static int permit_step(struct permit *r, struct wire_ctl_txn_step *s)
{
	switch (s->kind) {
	case WIRE_CTL_TXN_KIND_READ:
	case WIRE_CTL_TXN_KIND_EXPECT:
		return need_key(r, ACL_READ, s->key);
	case WIRE_CTL_TXN_KIND_RANGE:
		s->has_to = true;
		return need_range(r, s->key, &s->to);
	case WIRE_CTL_TXN_KIND_DELETE:
	case WIRE_CTL_TXN_KIND_REMOVE:
		return need_key(r, ACL_WRITE, s->key);
	case WIRE_CTL_TXN_KIND_WRITE:
	case WIRE_CTL_TXN_KIND_TEST_SET:
	case WIRE_CTL_TXN_KIND_ADD:
	case WIRE_CTL_TXN_KIND_APPEND:
		return need_add(r, s->key);
	case WIRE_CTL_TXN_KIND_PUBLISH:
		return need_topic(r, ACL_PUBLISH, s->key);
	case WIRE_CTL_TXN_KIND_ACK:
		return need_topic(r, ACL_SUBSCRIBE, s->key);
	default:
		return deny(r, "only administrators may use this kind of step");
	}
}

int permit_txn(struct permit *r)
{
	struct wire_ctl_txn *m = r->m;

	if (m->system || m->restore)
		return deny(r, "only administrators may restore a backup");
	/* The steps are in the memory of the request. */
	for (uint32_t i = 0; i < m->steps.n; i++) {
		if (permit_step(r, (struct wire_ctl_txn_step *)&m->steps.v[i]))
			return -EACCES;
	}
	return m->id.len ? own_id(r, &m->id) : 0;
}

int permit_txn_outcome(struct permit *r)
{
	return own_id(r, &((struct wire_ctl_txn_outcome *)r->m)->id);
}

/* A text that does not parse changes nothing; the handler reports the error. */
static bool changes_claims(struct bytes text, struct query *q)
{
	struct query_error why;

	return !query_parse(text, q, &why) && query_changes_claims(q);
}

int permit_select(struct permit *r)
{
	const struct wire_ctl_select *m = r->m;
	struct query q;

	return changes_claims(m->query, &q) ? need_job(r, query_job(&q)) : 0;
}

/* The directory has its own readers and writers; it is told who the user is. */
int permit_directory(struct permit *r)
{
	const struct wire_set *set = r->type->set;
	uint8_t *m = r->m;

	for (const struct wire_field *f = set->fields; f < set->fields + set->n; f++) {
		if (!f->name || strcmp(f->name, "user") != 0)
			continue;
		if (*(bool *)(m + f->has) && ((struct bytes *)(m + f->offset))->len)
			return deny(r,
				    "only root and the agent's own user may act as another user");
		*(struct bytes *)(m + f->offset) = bytes_str(r->user);
		*(bool *)(m + f->has) = true;
	}
	return 0;
}

int permit_select_from(struct permit *r)
{
	const struct wire_dctl_select *m = r->m;
	uint8_t text[WHERE_TEXT_MAX];
	struct query q;

	if (changes_claims(request_where_text(m, text), &q) && need_job(r, query_job(&q)))
		return -EACCES;
	return permit_directory(r);
}

bool permit_only_looks(const struct wire_msg *type, const void *m)
{
	struct query q;

	return type == &wire_ctl_select_msg &&
	       !changes_claims(((const struct wire_ctl_select *)m)->query, &q);
}

int permit_job(struct permit *r)
{
	return need_job(r, r->name);
}

int permit_topic_list(struct permit *r)
{
	const struct wire_ctl_topic_list *m = r->m;

	return need_topic(r, ACL_PUBLISH, m->topic) ? need_topic(r, ACL_SUBSCRIBE, m->topic) : 0;
}

int permit_topic_publish(struct permit *r)
{
	return need_topic(r, ACL_PUBLISH, ((const struct wire_ctl_topic_publish *)r->m)->topic);
}

int permit_subscribe(struct permit *r)
{
	return need_topic(r, ACL_SUBSCRIBE, r->name);
}

int permit_topic_delete(struct permit *r)
{
	const struct wire_ctl_topic_delete *m = r->m;

	return need_topic(r, ACL_PUBLISH, m->topic) ? -EACCES :
						      need_topic(r, ACL_SUBSCRIBE, m->topic);
}

int permit_check(struct permit *r)
{
	const struct dispatch_row *row = dispatch_find(&requests_table, r->type->type);
	struct dispatch_target t = { 0 };

	if (row && row->permission == ALLOW_USERS)
		t = row->target(r->m);
	r->name = t.name;
	return t.check ? t.check(r) : deny(r, "only administrators may do this");
}
