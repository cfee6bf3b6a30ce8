// SPDX-License-Identifier: GPL-2.0-or-later
#include "secrets.h"

#include <stdlib.h>

#include <grid/certificates/orders.h>
#include <grid/desired/history.h>

#include "authority.h"
#include "check.h"
#include "failure.h"
#include "grid_key.h"
#include "scheduled.h"
#include "scratch.h"
#include "stream.h"

constexpr uint32_t NAMED_MAX = 20;

static bool is_kind(const struct desired_entry *e, const char *kind)
{
	return !strcmp(e->kind, kind);
}

static bool is_secret(const struct desired_entry *e)
{
	return bytes_has_prefix(bytes_str(e->kind), bytes_str(DESIRED_SECRET));
}

/* No restore uses these. The history and a result can quote an upload command's credentials. */
static bool is_left_out(const struct desired_entry *e)
{
	return (is_secret(e) && desired_kind_observed(e->kind)) ||
	       desired_kind_find(e->kind)->class == KIND_DEFINITION ||
	       is_kind(e, BACKUP_RESULT_KIND);
}

bool secret_is_withheld(const struct desired_entry *e)
{
	struct wire_backup_schedule s;

	if (is_kind(e, BACKUP_SCHEDULE_KIND))
		return wire_set_decode(&wire_backup_schedule_set, e->value, &s) || s.upload.len;
	/* Without its record, the grid orders a missing certificate at once. */
	if (is_kind(e, ACME_KIND))
		return true;
	/* The authority is encrypted already, to the keys of the schedule. */
	return is_secret(e) && !is_left_out(e) && !is_kind(e, SEALED_KIND);
}

/* A grid replaces the other withheld entries by itself. */
static bool is_missed(const struct desired_entry *e)
{
	return secret_is_withheld(e) && !is_kind(e, DESIRED_BACKUP_KEY) && !is_kind(e, ACME_KIND);
}

bool secrets_exist(const struct desired_state *s)
{
	for (uint32_t i = 0; i < s->n; i++) {
		if (is_missed(&s->entries[i]))
			return true;
	}
	return false;
}

enum selection { SELECT_REMOVALS, SELECT_NAMES, SELECT_VALUES };

/* Apply the withheld entries of @from to @base, or to the empty state. The result is in scratch memory. */
static const struct desired_state *combine(const struct desired_state *base,
					   const struct desired_state *from, enum selection what)
{
	struct desired_change *changes = scratch_alloc((from->n + 1) * sizeof(*changes));
	const struct desired_state empty = {};
	struct desired_state *out;
	uint32_t n = 0;

	for (const struct desired_entry *e = from->entries; e < from->entries + from->n; e++) {
		if (secret_is_withheld(e) || (what == SELECT_REMOVALS && is_left_out(e)))
			changes[n++] = (struct desired_change){
				.kind = e->kind,
				.name = e->name,
				.value = what == SELECT_VALUES ? e->value : bytes_str(""),
				.remove = what == SELECT_REMOVALS,
			};
	}
	return desired_state_apply(base ?: &empty, changes, n, from->origin, &out) ?
		       nullptr :
		       scratch_adopt(out);
}

/* @recipient is NULL if nothing needs it. */
static int write_for(struct backup_file *f, const struct desired_state *s, const char *recipient)
{
	const struct desired_state *rest = combine(s, s, SELECT_REMOVALS);
	const struct desired_state *names = combine(nullptr, s, SELECT_NAMES);
	const struct desired_state *values = combine(nullptr, s, SELECT_VALUES);
	struct secure_blob sealed = {};
	int status, err;

	if (!rest || !names || !values)
		return fail(EXIT_REFUSED, "out of memory");
	err = format_write_item(f, bytes_of(DESIRED_KEY, DESIRED_KEY_LEN), rest->encoded);
	if (err || !recipient || !values->n)
		return backup_write_status(f, err);
	status = age_encrypt_bytes(values->encoded, recipient, &sealed);
	if (status != EXIT_OK)
		return status;
	err = format_write_item(f, BACKUP_KEY_WITHHELD, names->encoded) ?:
		      format_write_item(f, BACKUP_KEY_SECRETS, bytes_of(sealed.data, sealed.len));
	free(sealed.data);
	return backup_write_status(f, err);
}

int secrets_seal(struct backup_file *f, const struct desired_state *s)
{
	const struct desired_entry *key = grid_key_current(s);

	if (!key && secrets_exist(s))
		return fail(EXIT_REFUSED,
			    "the grid got its first secret during the backup; repeat the command");
	return write_for(f, s, key ? key->name : nullptr);
}

int secrets_seal_salvaged(struct backup_file *f, const struct desired_state *s)
{
	char recipient[AGE_RECIPIENT_SIZE];
	int status;

	if (!secrets_exist(s) || grid_key_exported(grid_key_current(s)))
		return secrets_seal(f, s);
	status = account_key_recipient(recipient) ?: write_for(f, s, recipient);
	if (status == EXIT_OK)
		backup_notice(
			"the grid's backup key was never exported, so the secrets are encrypted to %s; on another machine, give that file as 'identity'",
			account_key_path());
	return status;
}

static const struct desired_state *decode(struct backup_index *ix, struct bytes encoded)
{
	struct desired_state *s;

	if (!desired_state_decode(encoded, &s))
		return scratch_adopt(s);
	*ix->status = fail(EXIT_REFUSED, "%s: the secrets are damaged", ix->name);
	return nullptr;
}

const char *secrets_withheld(struct backup_index *ix)
{
	const struct desired_state *names = nullptr;
	const char *list = nullptr;
	struct backup_item item;
	char text[KEY_TEXT_MAX];
	uint32_t n = 0;

	if (index_get(ix, BACKUP_KEY_WITHHELD, &item))
		names = decode(ix, item.value);
	for (uint32_t i = 0; names && i < names->n; i++) {
		const struct desired_entry *e = &names->entries[i];

		/* The empty value of a schedule does not decode, so is_missed() applies to names too. */
		if (is_missed(e) && (++n <= NAMED_MAX || print_options.details))
			list = scratch_printf("%s%s%s %s", list ?: "", list ? ", " : "",
					      history_label(e->kind),
					      key_text(bytes_str(e->name), text));
	}
	if (n > NAMED_MAX && !print_options.details)
		return scratch_printf("%s and %u more", list, n - NAMED_MAX);
	return list;
}

static void merge(struct backup_index *ix, struct bytes secrets)
{
	const struct desired_state *values = decode(ix, secrets), *all = nullptr;
	struct desired_state *rest = values ? check_desired(ix) : nullptr;

	if (rest)
		all = combine(rest, values, SELECT_VALUES);
	if (all)
		ix->desired = all->encoded;
	else if (!*ix->status)
		*ix->status = fail(EXIT_REFUSED, "%s: the secrets are damaged", ix->name);
	free(rest);
}

bool secrets_open(struct backup_index *ix, FILE *identity)
{
	bool quiet = failure_options.quiet, opened;
	struct secure_blob clear = {};
	struct backup_item item;

	if (!index_get(ix, BACKUP_KEY_SECRETS, &item))
		return true;
	failure_options.quiet = true;
	opened = !age_decrypt_bytes(item.value, identity, ix->name, &clear);
	failure_options.quiet = quiet;
	if (opened)
		merge(ix, bytes_of(clear.data, clear.len));
	secure_blob_wipe(&clear);
	return opened;
}

static bool open_and_close(struct backup_index *ix, FILE *identity)
{
	bool opened = secrets_open(ix, identity);

	stream_close(&identity);
	return opened;
}

const char *secrets_open_any(struct backup_index *ix, FILE *identity)
{
	if (secrets_open(ix, identity) || open_and_close(ix, grid_key_identity()) ||
	    open_and_close(ix, account_key_identity()))
		return nullptr;
	return secrets_withheld(ix);
}
