// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/secure/pki/issuer.h>

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define REDEEMED_FILE "redeemed"
#define LINE_LEN      64

/* The file "redeemed": lines of number and end of a token. Those that have ended are dropped. */
static int read_redeemed(const char *path, const char *number, int64_t now_s, char *out,
			 size_t *len, char *why)
{
	struct secure_blob text;
	uint32_t n = 0;
	char *line, *rest;
	int err;

	*len = 0;
	err = secure_file_read(path, true, &text, why);
	if (err)
		return err == -ENOENT ? 0 : err;
	for (line = strtok_r((char *)text.data, "\n", &rest); line && !err;
	     line = strtok_r(NULL, "\n", &rest)) {
		char hex[33];
		int64_t expires;

		if (sscanf(line, "%32s %" SCNd64, hex, &expires) != 2)
			err = -EBADMSG;
		else if (!strcmp(hex, number))
			err = -EEXIST;
		else if (expires > now_s && ++n >= ISSUER_REDEEMED_MAX)
			err = -ENOSPC;
		else if (expires > now_s)
			*len += (size_t)sprintf(out + *len, "%s %" PRId64 "\n", hex, expires);
	}
	secure_blob_wipe(&text);
	return err;
}

int issuer_use_up(const char *dir, const struct token *token, int64_t now_s, char *why)
{
	char path[SECURE_PATH_MAX], number[2 * XOS_ID_LEN + 1];
	char *text = malloc((ISSUER_REDEEMED_MAX + 1) * LINE_LEN);
	size_t len;
	int err;

	if (!text)
		return -ENOMEM;
	for (int i = 0; i < XOS_ID_LEN; i++)
		sprintf(number + 2 * i, "%02x", token->id.b[i]);
	secure_path(path, dir, REDEEMED_FILE);
	err = read_redeemed(path, number, now_s, text, &len, why);
	if (!err) {
		len += (size_t)sprintf(text + len, "%s %" PRId64 "\n", number, token->expires);
		err = secure_file_write(path, 0600, text, len, why);
	}
	free(text);
	if (err == -EEXIST)
		snprintf(why, SECURE_REASON_MAX, "the token was used before");
	else if (err == -ENOSPC)
		snprintf(why, SECURE_REASON_MAX, "too many tokens are in use");
	return err;
}

/* Fill in when a certificate is valid; false if the issuer expires too soon. */
static bool set_lifetime(const struct credentials *c, struct cert_who *who, uint32_t days,
			 int64_t now_s)
{
	struct cert_who issuer;

	if (cert_read(c->issuer, &issuer))
		return false;
	if (who->role != SECURE_ROLE_NODE)
		days = LIFETIME_CLIENT_DAYS;
	memcpy(who->vo, issuer.vo, CERT_NAME_MAX);
	who->not_before = trust_first_valid_s(&c->trust, who, now_s);
	who->not_after = lifetime_end(&who->id, lifetime_staggered(&who->id, days), &issuer, now_s);
	return who->not_after > now_s;
}

/* Nobody believes what it signs when its own certificate has ended or is revoked. */
static bool may_sign(const struct credentials *c, int64_t now_s)
{
	struct cert_who who;

	return trust_check(&c->trust, &c->issuer, 1, now_s, &who) == TRUST_GOOD;
}

int issuer_check(const struct credentials *c, const struct token *token, const char **name,
		 int64_t now_s, char *why)
{
	int err;

	if (!may_sign(c, now_s)) {
		snprintf(why, SECURE_REASON_MAX,
			 "the issuer's own certificate has expired or is revoked");
		return -EACCES;
	}
	err = token_check(token, &c->trust, now_s);
	if (err) {
		snprintf(
			why, SECURE_REASON_MAX, "%s",
			err == -ESTALE ?
				"the token has expired" :
			err == -EKEYREVOKED ?
				"the token is revoked" :
			err == -EXDEV ?
				"the token belongs to another virtual organisation" :
			err == -EPERM ?
				"an issuer cannot grant the token's role" :
			token->reusable ?
				"the token is unknown, or this issuer is not shared ('xosctl issuer share')" :
				"no authority signed the token");
		return err;
	}
	if (*token->name)
		*name = token->name;
	if (cert_name_good(*name))
		return 0;
	snprintf(why, SECURE_REASON_MAX, "the name is invalid");
	return -EINVAL;
}

/*
 * Rules say by name what clients may do: who chooses its name gets the beginning of its identity
 * behind it, so that it is nobody else's.
 */
static void name_client(struct cert_who *who, const char *wish)
{
	snprintf(who->name, sizeof(who->name), "%.*s.%02x%02x%02x%02x", CERT_NAME_MAX - 10, wish,
		 who->id.b[0], who->id.b[1], who->id.b[2], who->id.b[3]);
}

int issuer_redeem(const struct credentials *c, const struct token *token, const char *name,
		  const uint8_t public[SIGN_PUBLIC_LEN], uint32_t days, int64_t now_s,
		  gnutls_x509_crt_t *out, char *why)
{
	struct sign_request request = { .who = { .role = token->role, .seq = 1 } };
	int err;

	err = issuer_check(c, token, &name, now_s, why);
	if (err)
		return err;
	request.who.id = authority_new_id();
	if (!set_lifetime(c, &request.who, days, now_s)) {
		snprintf(why, SECURE_REASON_MAX,
			 "the issuer's own certificate is about to expire; run 'xosctl vo renew'");
		return -EACCES;
	}
	if (token->role == SECURE_ROLE_CLIENT && !*token->name)
		name_client(&request.who, name);
	else
		strcpy(request.who.name, name);
	err = sign_certificate(&request, public, c->issuer, c->issuer_key, out);
	if (err)
		snprintf(why, SECURE_REASON_MAX, "the certificate cannot be signed");
	return err;
}

int issuer_renew(const struct credentials *c, const struct cert_who *who,
		 const uint8_t public[SIGN_PUBLIC_LEN], uint32_t days, int64_t now_s,
		 gnutls_x509_crt_t *out)
{
	struct sign_request request = {
		.who = { .role = who->role, .id = who->id, .seq = who->seq + 1 }
	};

	/* Addresses and a longer life are for the authority to give. */
	if (who->bound || (who->role != SECURE_ROLE_NODE && who->role != SECURE_ROLE_CLIENT))
		return -EPERM;
	/* The next sequence number must not be the one that means "all", nor wrap around. */
	if (who->seq >= CERT_SEQ_ALL - 1)
		return -EPERM;
	if (!may_sign(c, now_s) || !set_lifetime(c, &request.who, days, now_s))
		return -EACCES;
	strcpy(request.who.name, who->name);
	return sign_certificate(&request, public, c->issuer, c->issuer_key, out);
}
