// SPDX-License-Identifier: GPL-2.0-or-later
/* Runs uacme(1) in a temporary directory, and publishes its HTTP challenges to all members. */
#include "certificates.h"

#include <ctype.h>
#include <errno.h>
#include <ftw.h>
#include <limits.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include <gnutls/x509.h>

#include <common/secure/file.h>

#include "backup/child.h"
#include "desired.h"
#include "grid.h"
#include "scratch.h"

/* Time for the proxies of a new site to start. */
#define SETTLE_S   3
#define OUTPUT_MAX 8192
#define HOOK_TRIES 5
/* After SIGTERM, the time to store the result. xosd may be gone, and its restart waits for this. */
#define STOP_S	    3
/* For commands that order nothing. */
#define QUERY_S	    30
/* An order ends this long after the loss of its lease. */
#define UNLEASED_MS 500

/* @output is the start of what the last command has printed. */
struct uacme {
	const char *dir;
	const char *directory;
	const char *hook;
	time_t deadline;
	const char *const *words;
	char output[OUTPUT_MAX];
};

/* Of the order in progress, or NULL. */
static bool (*lease_held)(void);

static volatile sig_atomic_t stopped;

static void stop(int signo)
{
	stopped = true;
	alarm(STOP_S);
}

void uacme_catch_stop(void)
{
	signal(SIGTERM, stop);
}

bool uacme_stopped(void)
{
	return stopped;
}

/* The arguments are METHOD TYPE NAME TOKEN KEY-AUTHORIZATION. A failure declines the challenge. */
int uacme_hook(const struct args *args)
{
	struct desired_change c = { .kind = ACME_CHALLENGE_KIND };
	int status = EXIT_REFUSED;
	uint64_t version = 0;

	if (args->argc != 5 || strcmp(args->argv[1], "http-01") != 0)
		return status;
	xosctl.run_dir = getenv(UACME_HOOK_ENV);
	c.remove = strcmp(args->argv[0], "begin") != 0;
	c.name = args->argv[3];
	c.value = bytes_str(args->argv[4]);
	for (int i = 0; i < HOOK_TRIES && (status = desired_write(&c, 1, &version)); i++)
		sleep(1);
	if (status == EXIT_OK && !c.remove) {
		/* A member that is down gets no requests, so it does not stop the order. */
		desired_everywhere(version);
		sleep(SETTLE_S);
	}
	return status;
}

static int execute(const void *arg)
{
	const struct uacme *u = arg;
	const char *argv[16] = { "uacme",     "--acme-url", u->directory, "--confdir=.",
				 "--type=EC", "--yes",	    "--hook",	  u->hook };
	char *run_dir = realpath(xosctl.run_dir, NULL);
	time_t left = u->deadline - time(NULL);

	for (int i = 0; u->words[i]; i++)
		argv[8 + i] = u->words[i];
	dup2(STDOUT_FILENO, STDERR_FILENO);
	/* uacme has no time limit of its own. */
	alarm(left > 0 ? (unsigned int)left : 1);
	signal(SIGTERM, SIG_DFL);
	if (!stopped && run_dir && !setenv(UACME_HOOK_ENV, run_dir, true) && !chdir(u->dir))
		execvp(*argv, (char *const *)argv);
	fprintf(stderr, "cannot run uacme: %m%s\n", errno == ENOENT ? "; install it" : "");
	free(run_dir);
	return EXIT_REFUSED;
}

/* The authority's explanation (RFC 8555, section 6.7), or else the first message. */
static const char *explain(char *output)
{
	static const char key[] = "\"detail\": \"";
	char *detail = strstr(output, key), *text = detail ? detail + strlen(key) : output,
	     *to = text;

	for (const char *p = text; *p && *p != '\n' && (!detail || *p != '"'); p++) {
		p += *p == '\\' && p[1];
		*to++ = (char)(isascii(*p) && isprint(*p) ? *p : '?');
	}
	*to = '\0';
	return text;
}

static uint64_t lease_progress(void)
{
	static uint64_t polls;

	return polls += lease_held();
}

/* Return: NULL, or why it failed. Without --verbose, uacme prints no key. */
static const char *run(struct uacme *u, const char *const *words)
{
	struct child c = { .out = tmpfile(),
			   .progress = lease_held ? lease_progress : NULL,
			   .stall_ms = UNLEASED_MS };
	ssize_t len;
	int status;

	if (!c.out)
		return scratch_printf("cannot create a temporary file: %m");
	u->words = words;
	status = child_call(&c, execute, u);
	len = pread(fileno(c.out), u->output, OUTPUT_MAX - 1, 0);
	u->output[len > 0 ? len : 0] = '\0';
	fclose(c.out);
	if (!status)
		return NULL;
	if (time(NULL) >= u->deadline)
		return scratch_printf("%s has not completed it in %llu s", u->directory,
				      ACME_ORDER_MAX_S);
	if (lease_held && !lease_held())
		return "its lease could not be renewed";
	return len > 0 && status > 0 ? explain(scratch_printf("%s", u->output)) :
				       scratch_printf("uacme: %s", c.error);
}

/* Write @text to @file in the directory @sub, which is created. Return: NULL, or why it failed. */
static const char *put_file(const struct uacme *u, const char *sub, const char *file,
			    struct bytes text)
{
	char reason[SECURE_REASON_MAX];

	mkdir(scratch_printf("%s/%s", u->dir, sub), 0700);
	if (secure_file_write(scratch_printf("%s/%s/%s", u->dir, sub, file), 0600, text.data,
			      text.len, reason))
		return scratch_printf("%s", reason);
	return NULL;
}

static const char *open_account(struct uacme *u, const struct desired_state *s,
				struct bytes contact)
{
	const struct desired_entry *key = desired_next(s, ACME_ACCOUNT_KIND, NULL);
	const struct desired_entry *eab = desired_find(s, DESIRED_SECRET_VALUE, "acme-eab");
	const char *email = contact.len ? scratch_text(contact) : NULL, *why;
	char *binding = scratch_text(eab ? eab->value : bytes_str(""));
	const char *const create[] = { "--eab", strsep(&binding, "\r\n"), "--", "new", email, NULL };

	why = put_file(u, "private", "key.pem", key->value);
	if (why)
		return why;
	why = run(u, (const char *const[]){ "--", "update", email, NULL });
	if (why && strstr(why, "no account"))
		why = run(u, eab ? create : create + 2);
	/* The order of another name may have created it in between. */
	return why && strstr(why, "already exists") ? NULL : why;
}

static int remove_one(const char *path, const struct stat *st, int type, struct FTW *where)
{
	return remove(path);
}

/* After an upgrade has replaced the program, this is the new one. */
static const char *own_path(void)
{
	char *path = scratch_alloc(PATH_MAX), *suffix;

	if (readlink("/proc/self/exe", path, PATH_MAX - 1) > 0 &&
	    (suffix = strstr(path, " (deleted)")))
		*suffix = '\0';
	return path;
}

/* Return: false without a temporary directory. Otherwise session_end() must follow. */
static bool session_begin(struct uacme *u, struct bytes directory, uint64_t limit_s)
{
	*u = (struct uacme){ .directory = scratch_text(directory),
			     .hook = own_path(),
			     .deadline = time(NULL) + (time_t)limit_s };
	u->dir = mkdtemp(scratch_printf("%s/xos-acme.XXXXXX", getenv("TMPDIR") ?: "/tmp"));
	return u->dir;
}

static void session_end(const struct uacme *u)
{
	nftw(u->dir, remove_one, 4, FTW_DEPTH | FTW_PHYS);
}

const char *uacme_order(const struct wire_acme_job *job, const struct desired_state *s,
			bool (*leased)(void), struct buf *out)
{
	const char *name = scratch_text(job->name), *why;
	struct uacme u;

	if (!session_begin(&u, job->directory, ACME_ORDER_MAX_S))
		return scratch_printf("cannot create a temporary directory: %m");
	lease_held = leased;
	why = open_account(&u, s, job->email) ?:
		      run(&u, (const char *const[]){ "--", "issue", name, NULL });
	lease_held = NULL;
	if (!why && vip_load_certificate(scratch_printf("%s/%s/cert.pem", u.dir, name),
					 scratch_printf("%s/private/%s/key.pem", u.dir, name), out))
		why = "the authority has sent an unusable certificate";
	session_end(&u);
	return why;
}

struct bytes uacme_new_key(void)
{
	const unsigned int p256 = GNUTLS_CURVE_TO_BITS(GNUTLS_ECC_CURVE_SECP256R1);
	struct buf pem = scratch_buf(1024);
	gnutls_x509_privkey_t key = NULL;
	int err = gnutls_x509_privkey_init(&key);

	pem.len = pem.cap;
	if (!err)
		err = gnutls_x509_privkey_generate(key, GNUTLS_PK_ECDSA, p256, 0);
	if (!err)
		err = gnutls_x509_privkey_export(key, GNUTLS_X509_FMT_PEM, pem.data, &pem.len);
	gnutls_x509_privkey_deinit(key);
	if (!err)
		return buf_bytes(&pem);
	fail(EXIT_REFUSED, "cannot create an ACME account key: %s", gnutls_strerror(err));
	return bytes_str("");
}

bool uacme_has_windows(void)
{
	struct uacme u;

	if (!session_begin(&u, bytes_str(""), QUERY_S))
		return false;
	run(&u, (const char *const[]){ "--help", NULL });
	session_end(&u);
	return strstr(u.output, "--no-ari");
}

/* The time of RFC 3339 that follows @label in @text. Return: 0 if there is none. */
static uint64_t time_after(const char *text, const char *label)
{
	const char *at = text ? strstr(text, label) : NULL;
	struct tm tm = {};
	long offset_s;

	at = at ? strptime(at + strlen(label), "%Y-%m-%dT%H:%M:%S", &tm) : NULL;
	if (!at || !strptime(at + strspn(at, ".0123456789"), "%z", &tm) || tm.tm_year <= 70)
		return 0;
	offset_s = tm.tm_gmtoff;
	return (uint64_t)(timegm(&tm) - offset_s);
}

/*
 * uacme logs the window while it decides whether to renew. It gets a key that has no account, so it
 * cannot begin an order without the lease.
 */
bool uacme_window(struct bytes directory, const char *name, struct bytes chain, uint64_t *start_s,
		  uint64_t *end_s)
{
	const char *const words[] = { "--verbose", "--no-ocsp", "--days=1", "--",
				      "issue",	   name,	NULL };
	const char *line;
	struct uacme u;

	if (!session_begin(&u, directory, QUERY_S))
		return false;
	chain.len = strnlen((const char *)chain.data, chain.len);
	if (!put_file(&u, "private", "key.pem", uacme_new_key()) &&
	    !put_file(&u, name, "cert.pem", chain))
		run(&u, words);
	session_end(&u);
	line = strstr(u.output, "certificate renewal window:");
	*start_s = time_after(line, "start=");
	*end_s = time_after(line, "end=");
	return *start_s && *start_s < *end_s;
}
