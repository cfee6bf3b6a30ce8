// SPDX-License-Identifier: GPL-2.0-or-later
#include "authority.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include <common/base/be.h>
#include <common/secure/server/server.h>
#include <common/secure/pki/roots.h>

#include "age.h"
#include "cmd/text.h"
#include "cmd/vo.h"
#include "desired.h"
#include "identity/local.h"
#include "scheduled.h"
#include "stream.h"

#define CERTIFICATE  "authority.pem"
#define ISSUED	     "issued"
/* The keys to which the owner of the directory has agreed to encrypt it. */
#define APPROVED     "backup-keys"
#define SEALED_RANGE "trusted"
/* A longer list of issued certificates would not fit into the sealed copy, and is left out. */
#define ISSUED_MAX   (DESIRED_VALUE_MAX / 2)

/* The certificate marks a directory as complete, so it is written last. */
static const char *const authority_files[] = {
	"authority.key",
	"authority.token",
	VO_PASSPHRASE_FILE,
	CREDENTIALS_AUTHORITIES,
	ROOTS_FILE,
	AUTHORITY_NEXT_FILE,
	"successor.pem",
	CREDENTIALS_REVOKED,
	CREDENTIALS_SEED,
	ISSUED,
	APPROVED,
	CERTIFICATE,
	NULL,
};

/* Digests that precede the encrypted archive in the sealed copy. */
struct sealed_header {
	struct xos_id recipients;
	struct xos_id archive;
};

/* The entry SEALED_RANGE: the sequence numbers of the authorities that the sealed copy trusts. */
struct sealed_range {
	uint8_t oldest;
	uint8_t newest;
};

static char approved[AGE_RECIPIENTS_SIZE];

int archive_append(struct secure_blob *archive, struct bytes data)
{
	struct secure_blob next = { malloc(archive->len + data.len + 1), archive->len + data.len };

	if (!next.data)
		return fail(EXIT_REFUSED, "out of memory");
	if (archive->len)
		memcpy(next.data, archive->data, archive->len);
	memcpy(next.data + archive->len, data.data, data.len);
	secure_blob_wipe(archive);
	*archive = next;
	return EXIT_OK;
}

/* A file that is missing, or longer than @max, is left out. */
static int archive_add(struct secure_blob *archive, const char *dir, const char *name, size_t max)
{
	char path[SECURE_PATH_MAX], reason[SECURE_REASON_MAX];
	struct secure_blob file;
	uint8_t len[sizeof(uint32_t)];
	int status = EXIT_OK,
	    err = secure_file_read(secure_path(path, dir, name), false, &file, reason);

	if (err)
		return err == -ENOENT ? EXIT_OK : fail(EXIT_REFUSED, "%s", reason);
	be32_store(len, (uint32_t)file.len);
	if (file.len <= max) {
		status = archive_append(archive, bytes_of(name, strlen(name) + 1));
		status = status ?: archive_append(archive, bytes_of(len, sizeof(len)));
		status = status ?: archive_append(archive, bytes_of(file.data, file.len));
	}
	secure_blob_wipe(&file);
	return status;
}

static bool archive_find(const struct secure_blob *archive, const char *name, struct bytes *out)
{
	for (size_t at = 0; at < archive->len; at += out->len) {
		const char *entry = (const char *)archive->data + at;

		at += strnlen(entry, archive->len - at) + 1 + sizeof(uint32_t);
		if (at > archive->len)
			break;
		*out = bytes_of(archive->data + at,
				be32_load(archive->data + at - sizeof(uint32_t)));
		if (out->len > archive->len - at)
			break;
		if (!strcmp(entry, name))
			return true;
	}
	return false;
}

static int archive_extract(const struct secure_blob *archive, const char *name, const char *dir)
{
	char path[SECURE_PATH_MAX], reason[SECURE_REASON_MAX];
	struct bytes file;

	if (archive_find(archive, name, &file) &&
	    secure_file_write(secure_path(path, dir, name), 0600, file.data, file.len, reason))
		return fail(EXIT_REFUSED, "%s", reason);
	return EXIT_OK;
}

bool archive_has_authority(const struct secure_blob *archive)
{
	struct bytes file;

	return archive_find(archive, CERTIFICATE, &file);
}

static struct sealed_range range_of(const struct trust *t)
{
	struct cert_who newest;

	trust_newest(t, &newest);
	return (struct sealed_range){ (uint8_t)trust_oldest_seq(t), (uint8_t)newest.seq };
}

/* Is it the grid's newest authority? An old copy of the directory must not replace a newer one. */
static bool is_current(const char *dir, const struct trust *grid, struct sealed_range *range)
{
	char reason[SECURE_REASON_MAX];
	struct cert_who who;
	struct authority a;
	bool current;

	if (authority_open(dir, NULL, time(NULL), &a, reason))
		return false;
	trust_newest(grid, &who);
	current = trust_related(grid, &a.trust) && who.seq <= a.self.seq &&
		  !authority_outdated(&a, grid, reason);
	if (range)
		*range = range_of(&a.trust);
	authority_close(&a);
	return current;
}

const char *authority_dir(const char *dir, char path[SECURE_PATH_MAX])
{
	return dir ?: secure_path(path, getenv("HOME") ?: "", ".xos/vo");
}

/*
 * The result is empty in an insecure grid, and for a user who is no administrator. With @to_seal it
 * is for the sealed copy, whose range is stored there.
 */
static int collect(const char *dir, struct sealed_range *to_seal, struct secure_blob *out)
{
	struct local_node l = { .running = false };
	int status = local_reachable() ? local_open(&l) : EXIT_OK;
	char path[SECURE_PATH_MAX];

	dir = authority_dir(dir, path);
	if (status == EXIT_OK && *l.dir && is_current(dir, &l.trust, to_seal)) {
		for (const char *const *name = authority_files; *name && !status; name++)
			status = archive_add(out, dir, *name,
					     to_seal && !strcmp(*name, ISSUED) ? ISSUED_MAX :
										 SIZE_MAX);
	}
	if (status == EXIT_OK && *l.dir)
		status = archive_add(out, l.dir, SERVER_ROOT_FILE, SIZE_MAX);
	if (status == EXIT_OK && *l.dir && !to_seal)
		status = archive_add(out, l.dir, RECORDS_FILE, SIZE_MAX);
	local_close(&l);
	return status;
}

static void warn_of_passphrase(const struct secure_blob *archive)
{
	struct bytes file;

	if (archive_has_authority(archive) && !archive_find(archive, VO_PASSPHRASE_FILE, &file))
		fputs("Warning: backups do not contain the passphrase of the certificate authority. Keep "
		      "it with their private key: \"xosctl init from\" needs both.\n",
		      stderr);
}

int authority_archive(struct secure_blob *out)
{
	struct desired_state *state = NULL;
	int status = collect(NULL, NULL, out);

	warn_of_passphrase(out);
	if (status == EXIT_OK && out->len && !archive_has_authority(out))
		status = desired_read(&state);
	if (state && !desired_find(state, SEALED_KIND, SEALED_NAME))
		fputs("Warning: the certificate authority is not in ~/.xos/vo on this machine, so "
		      "the backup lacks it.\n",
		      stderr);
	free(state);
	return status;
}

/* Encrypt or decrypt in memory, and append the result to @out. */
static int transform(struct bytes data, const char *recipients, FILE *identity,
		     struct secure_blob *out)
{
	struct secure_blob result;
	int status = recipients ? age_encrypt_bytes(data, recipients, &result) :
				  age_decrypt_bytes(data, identity, "the certificate authority",
						    &result);

	if (status == EXIT_OK && result.len + sizeof(struct sealed_header) > DESIRED_VALUE_MAX)
		status = fail(EXIT_REFUSED,
			      "the certificate authority is larger than %d KiB; "
			      "save it with \"xosctl backup FILE encrypt KEY\"",
			      DESIRED_VALUE_MAX / 1024);
	status = status ?: archive_append(out, bytes_of(result.data, result.len));
	secure_blob_wipe(&result);
	return status;
}

static bool sealed_begins_with(const struct desired_state *state, const void *start, size_t len)
{
	const struct desired_entry *e = desired_find(state, SEALED_KIND, SEALED_NAME);

	return e && bytes_has_prefix(e->value, bytes_of(start, len));
}

bool authority_sealed_is_old(const struct desired_state *state, const struct trust *grid)
{
	const struct desired_entry *e = desired_find(state, SEALED_KIND, SEALED_RANGE);
	struct sealed_range sealed, now = range_of(grid);
	struct wire_backup_schedule s;

	if (!e || e->value.len != sizeof(sealed) || !backups_schedule(state, &s) ||
	    !s.recipients.len)
		return false;
	memcpy(&sealed, e->value.data, sizeof(sealed));
	return sealed.oldest < now.oldest || sealed.newest < now.newest;
}

static int store_sealed(const struct desired_state *state, struct bytes keys, struct bytes archive,
			const struct sealed_range *range)
{
	const struct sealed_header h = { records_digest_of(keys), records_digest_of(archive) };
	struct desired_change c[] = {
		{ .kind = SEALED_KIND, .name = SEALED_NAME },
		{ .kind = SEALED_KIND,
		  .name = SEALED_RANGE,
		  .value = bytes_of(range, sizeof(*range)) },
	};
	struct secure_blob sealed = { NULL, 0 };
	char recipients[AGE_RECIPIENTS_SIZE];
	int status;

	if (sealed_begins_with(state, &h, sizeof(h)))
		return EXIT_OK;
	text_of(keys, recipients, sizeof(recipients));
	status = archive_append(&sealed, bytes_of(&h, sizeof(h)));
	status = status ?: transform(archive, recipients, NULL, &sealed);
	c[0].value = bytes_of(sealed.data, sealed.len);
	status = status ?: desired_write(c, 2, NULL);
	secure_blob_wipe(&sealed);
	return status;
}

void authority_approve(struct bytes keys)
{
	text_of(keys, approved, sizeof(approved));
}

/* Any member can write the schedule, and must not obtain the authority by naming its own key. */
static int check_approved(const char *dir, struct bytes keys, struct sealed_range *range,
			  struct secure_blob *archive)
{
	char path[SECURE_PATH_MAX], reason[SECURE_REASON_MAX];
	struct bytes known;

	if (archive_find(archive, APPROVED, &known) && bytes_eq(known, keys))
		return EXIT_OK;
	secure_blob_wipe(archive);
	if (!bytes_eq(keys, bytes_str(approved))) {
		fputs("Warning: the schedule's keys were not set here, so the authority is not "
		      "encrypted to them. If they are yours, run \"xosctl backup schedule authority\".\n",
		      stderr);
		return EXIT_OK;
	}
	if (secure_file_write(secure_path(path, dir, APPROVED), 0600, keys.data, keys.len, reason))
		return fail(EXIT_REFUSED, "%s", reason);
	return collect(dir, range, archive);
}

int authority_seal(const char *dir)
{
	char home[SECURE_PATH_MAX], path[SECURE_PATH_MAX];
	struct secure_blob archive = { NULL, 0 };
	struct desired_state *state = NULL;
	struct wire_backup_schedule s;
	struct sealed_range range;
	int status;

	dir = authority_dir(dir, home);
	/* Without encrypted backups, there is no reason to read the store. */
	if (!*approved && access(secure_path(path, dir, APPROVED), F_OK))
		return EXIT_OK;
	status = collect(dir, &range, &archive);
	if (status == EXIT_OK && archive_has_authority(&archive))
		status = desired_read(&state);
	if (state && backups_schedule(state, &s) && s.recipients.len) {
		status = check_approved(dir, s.recipients, &range, &archive);
		if (*approved)
			warn_of_passphrase(&archive);
		if (status == EXIT_OK && archive_has_authority(&archive))
			status = store_sealed(state, s.recipients,
					      bytes_of(archive.data, archive.len), &range);
	}
	secure_blob_wipe(&archive);
	free(state);
	return status;
}

int authority_check_directory(const char *dir)
{
	struct secure_blob archive = { NULL, 0 };
	struct sealed_range range;
	int status = collect(dir, &range, &archive);

	if (status == EXIT_OK && !archive_has_authority(&archive))
		status = fail(
			EXIT_REFUSED,
			"%s does not have this grid's current authority; run the command as root "
			"where \"xosctl init\" ran, or name the directory",
			dir ?: "~/.xos/vo");
	secure_blob_wipe(&archive);
	return status;
}

const char *authority_sealed_fault(const struct desired_state *state, const struct trust *grid)
{
	struct wire_backup_schedule s;
	struct xos_id keys;

	if (!backups_schedule(state, &s) || !s.recipients.len)
		return NULL;
	keys = records_digest_of(s.recipients);
	if (!desired_find(state, SEALED_KIND, SEALED_NAME))
		return "the backups lack the certificate authority";
	if (!sealed_begins_with(state, &keys, sizeof(keys)))
		return "the certificate authority in the backups still needs the previous key";
	if (authority_sealed_is_old(state, grid))
		return "the certificate authority in scheduled backups is from before the last rotation or retirement";
	return NULL;
}

void authority_check_sealed(void)
{
	struct local_node l = { .running = false };
	struct desired_state *state = NULL;
	const char *fault = NULL;

	if (local_reachable() && !local_update(&l, (struct wire_identity_update){ 0 }) && *l.dir &&
	    !desired_read(&state)) {
		/* This fails for an administrator who cannot read the credentials. */
		local_peek(&l);
		fault = authority_sealed_fault(state, &l.trust);
	}
	if (fault)
		fprintf(stderr,
			"Warning: %s. Run \"xosctl backup schedule authority\" as root on the "
			"machine that has the authority.\n",
			fault);
	local_close(&l);
	free(state);
}

int backup_authority_seal(void)
{
	int status = authority_seal(NULL);

	if (status == EXIT_OK)
		authority_check_sealed();
	return status;
}

int authority_unseal(struct bytes sealed, FILE *identity, struct secure_blob *archive)
{
	const size_t skip = sizeof(struct sealed_header);

	if (sealed.len < skip)
		return fail(EXIT_REFUSED, "the certificate authority in the backup is damaged");
	return transform(bytes_of(sealed.data + skip, sealed.len - skip), NULL, identity, archive);
}

static int check_related(const struct secure_blob *archive, const char *dir)
{
	char reason[SECURE_REASON_MAX];
	struct authority a;
	struct trust saved;
	struct bytes pem;
	bool related;

	if (authority_open(dir, NULL, time(NULL), &a, reason))
		return fail(EXIT_REFUSED, "%s", reason);
	trust_init(&saved, a.self.vo);
	related = archive_find(archive, CREDENTIALS_AUTHORITIES, &pem) &&
		  trust_load(&saved, pem.data, pem.len, time(NULL)) >= 0 &&
		  trust_related(&saved, &a.trust);
	trust_exit(&saved);
	authority_close(&a);
	if (related)
		return EXIT_OK;
	return fail(EXIT_REFUSED,
		    "%s has the authority of another grid; move it away, or give another \"dir\"",
		    dir);
}

bool authority_is_retired(const struct secure_blob *archive, const char *dir,
			  const struct desired_state *saved)
{
	char path[SECURE_PATH_MAX], reason[SECURE_REASON_MAX];
	struct secure_blob file = { NULL, 0 };
	gnutls_x509_crt_t crt = NULL;
	struct bytes text;
	gnutls_datum_t pem;
	struct cert_who who;
	bool retired;

	if (dir && !secure_file_read(secure_path(path, dir, CERTIFICATE), false, &file, reason))
		text = bytes_of(file.data, file.len);
	else if (!archive_find(archive, CERTIFICATE, &text))
		return false;
	pem = cert_datum(text);
	retired = !gnutls_x509_crt_init(&crt) &&
		  !gnutls_x509_crt_import(crt, &pem, GNUTLS_X509_FMT_PEM) &&
		  !cert_read(crt, &who) &&
		  user_view_revoked((struct user_view){ saved, NULL }, &who.id);
	gnutls_x509_crt_deinit(crt);
	secure_blob_wipe(&file);
	return retired;
}

int authority_install(const struct secure_blob *archive, const char *dir)
{
	char path[SECURE_PATH_MAX];
	int status = EXIT_OK;

	if (!access(secure_path(path, dir, CERTIFICATE), F_OK))
		return check_related(archive, dir);
	if (mkdir(dir, 0700) && errno != EEXIST)
		return fail(EXIT_REFUSED, "%s: %s", dir, strerror(errno));
	for (const char *const *name = authority_files; *name && !status; name++)
		status = archive_extract(archive, *name, dir);
	return status;
}

int authority_install_trust(const struct secure_blob *archive, const struct desired_state *saved,
			    const char *credentials)
{
	char reason[SECURE_REASON_MAX] = "the trust records in the backup are damaged or too many";
	struct records old = { .n = 0 }, kept = { .n = 0 };
	struct bytes file;
	struct xos_id id;
	bool failed;

	if (mkdir(credentials, 0700) && errno != EEXIST)
		return fail(EXIT_REFUSED, "%s: %s", credentials, strerror(errno));
	failed = archive_find(archive, RECORDS_FILE, &file) && records_merge(&old, file) < 0;
	desired_for_each(e, saved, DESIRED_REVOKED)
		failed |= !authority_parse_id(e->name, &id) &&
			  records_add(&old, RECORD_REVOKED, &id) < 0;
	/* The lost machines hold no key of the new issuer. A revoked holder still restricts trust. */
	for (uint32_t i = 0; i < old.n; i++) {
		const struct trust_record *r = &old.v[i];

		if (r->kind == RECORD_ENROLLED || records_has(&old, RECORD_REVOKED, &r->id))
			failed |= records_add(&kept, r->kind, &r->id) < 0;
	}
	failed = failed || records_save(&kept, credentials, reason);
	records_exit(&old);
	records_exit(&kept);
	return failed ? fail(EXIT_REFUSED, "%s", reason) :
			archive_extract(archive, SERVER_ROOT_FILE, credentials);
}
