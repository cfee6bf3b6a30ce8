// SPDX-License-Identifier: GPL-2.0-or-later
#include <grid/users/entries.h>

#include <nettle/memops.h>

#include <common/base/digest.h>
#include <common/base/hex.h>
#include <common/net/resp/resp.h>
#include <common/secure/pki/authority.h>
#include <grid/desired/kinds.h>
#include <kv/acl/acl.h>

bool user_view_revoked(struct user_view v, const struct xos_id *id)
{
	char name[ID_TEXT_MAX];

	return records_has(v.records, RECORD_REVOKED, id) ||
	       desired_find(v.state, DESIRED_REVOKED, hex_format(id->b, XOS_ID_LEN, name));
}

static bool value_next(struct user_view v, struct credential *c)
{
	while ((c->entry = desired_next(v.state, DESIRED_CREDENTIAL, c->entry))) {
		if (!wire_set_decode(&wire_identity_credential_set, c->entry->value, &c->value))
			return true;
	}
	return false;
}

/* The costlier half of the decoding. Return: false if the entry is malformed. */
static bool complete(struct user_view v, struct credential *c)
{
	if (!c->value.user.len || authority_parse_id(c->entry->name, &c->id))
		return false;
	memcpy(c->user, c->value.user.data, c->value.user.len);
	c->user[c->value.user.len] = 0;
	c->revoked = user_view_revoked(v, &c->id);
	return cert_name_good(c->user);
}

bool credential_next(struct user_view v, struct credential *c)
{
	while (value_next(v, c)) {
		if (complete(v, c))
			return true;
	}
	return false;
}

bool client_node_next(struct user_view v, struct client_node *c)
{
	while ((c->entry = desired_next(v.state, DESIRED_CLIENT_NODE, c->entry))) {
		if (!authority_parse_id(c->entry->name, &c->id) && !user_view_revoked(v, &c->id) &&
		    !wire_set_decode(&wire_identity_client_node_set, c->entry->value, &c->value))
			return true;
	}
	return false;
}

/* Passwords are random and too long to guess, so the hash needs neither salt nor stretching. */
void password_hash(struct bytes password, uint8_t out[PASSWORD_HASH_LEN])
{
	sha256_of(password, out, PASSWORD_HASH_LEN);
}

bool credential_by_password(struct user_view v, const struct bytes *user, struct bytes password,
			    struct credential *out)
{
	uint8_t hash[PASSWORD_HASH_LEN];

	password_hash(password, hash);
	for (out->entry = NULL; value_next(v, out);) {
		if (out->value.has_password &&
		    memeql_sec(out->value.password.data, hash, sizeof(hash)))
			return (!user || bytes_eq(*user, out->value.user)) && complete(v, out) &&
			       !out->revoked;
	}
	return false;
}

bool credential_by_uid(struct user_view v, uint32_t uid, struct credential *out)
{
	struct credential c = { 0 };

	*out = c;
	while ((!out->entry || out->revoked) && value_next(v, &c)) {
		if (c.value.has_uid && c.value.uid == uid && complete(v, &c))
			*out = c;
	}
	return out->entry;
}

bool user_deleted(const struct desired_entry *e)
{
	struct wire_identity_user value;

	return e && !wire_set_decode(&wire_identity_user_set, e->value, &value) && value.deleted;
}

const struct desired_entry *user_calls(const struct desired_state *s, const char *user)
{
	const struct desired_entry *own = desired_find(s, DESIRED_USER, user) ?:
						  desired_find(s, DESIRED_CALL, user);

	return own ?: desired_find(s, DESIRED_CALL, ACL_EVERYBODY);
}

bool calls_allow(const struct desired_entry *e, struct bytes vnode)
{
	struct wire_identity_user value;
	struct bytes prefix;
	size_t pos = 0;

	if (wire_set_decode(&wire_identity_user_set, e->value, &value))
		return false;
	while (wire_bytes_list_next(&value.call, &pos, &prefix)) {
		bool named = prefix.len == vnode.len + 1 &&
			     prefix.data[vnode.len] == CALL_NAME_END &&
			     bytes_has_prefix(prefix, vnode);

		if (named || bytes_has_prefix(vnode, prefix))
			return true;
	}
	return false;
}

uint32_t issuers_wanted(const struct desired_state *s)
{
	const struct desired_entry *e = desired_find(s, DESIRED_ISSUERS, ISSUERS_COUNT);
	int64_t n;

	if (!e || !resp_number(e->value, &n) || n < 1 || n > ISSUERS_MAX)
		return ISSUERS_DEFAULT;
	return (uint32_t)n;
}
