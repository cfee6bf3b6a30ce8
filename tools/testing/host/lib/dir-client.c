// SPDX-License-Identifier: GPL-2.0-or-later
/* The directory through libxos: dir-client RUN_DIR NAMESPACE. May be repeated after a timeout. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <xos.h>

#define STOP 7

static struct xos *x;

#define MUST(condition)                                                                     \
	do {                                                                                \
		if (!(condition)) {                                                         \
			(void)fprintf(stderr, "%s failed: %s\n", #condition, xos_error(x)); \
			exit(1);                                                            \
		}                                                                           \
	} while (0)

struct seen {
	enum xos_dir_event until;
	unsigned int records;
	uint64_t version;
	uint64_t position;
	int warned;
};

static int see(void *ctx, const struct xos_dir_record *r)
{
	struct seen *s = ctx;

	s->position = r->position;
	s->warned |= strstr(r->warnings, "'stat'") != NULL;
	if (r->event < XOS_DIR_SYNCED) {
		MUST(r->permanent && r->owner[0] == '@' && r->attrs_n == 2);
		s->records++;
		s->version = r->version;
	}
	return r->event == s->until ? STOP : 0;
}

static void read_pages(const char *space, const char *query)
{
	static struct xos_dir_answer answer;
	struct seen s = { .until = XOS_DIR_SYNCED };
	unsigned int pages = 0;

	do {
		MUST(!xos_dir_query(x, space, query, answer.cursor, see, &s, &answer));
		MUST(!answer.partial && ++pages <= 2);
	} while (answer.cursor[0]);
	MUST(s.records == 2 && pages == 2);
	MUST(!xos_dir_query(x, space, "stat == 1", NULL, NULL, NULL, &answer));
	MUST(strstr(answer.warnings, "'stat'"));
}

int main(int argc, char **argv)
{
	const unsigned int flags = XOS_DIR_OWNED | XOS_DIR_PERMANENT | XOS_DIR_IF_VERSION;
	struct xos_dir_options a = { .flags = flags }, b = a, stale = a;
	struct seen s = { .until = XOS_DIR_SYNCED };
	char run[16], key[2][32], query[64];
	struct xos_dir_attr attrs[] = { { "run", run }, { "state", "new" } };

	MUST(argc == 3 && !xos_open(argv[1], 30000, &x));
	(void)snprintf(run, sizeof(run), "%d", getpid());
	for (int i = 0; i < 2; i++)
		(void)snprintf(key[i], sizeof(key[i]), "job-%s-%d", run, i);
	(void)snprintf(query, sizeof(query), "run == %s or stat == 1", run);
	MUST(!xos_dir_provide(x, argv[2], key[0], strlen(key[0]), attrs, 2, &a) && a.version);
	MUST(xos_dir_provide(x, argv[2], key[0], strlen(key[0]), attrs, 2, &stale) == -EEXIST);
	MUST(xos_dir_watch(x, argv[2], query, 0, see, &s) == STOP);
	MUST(s.records == 1 && s.version == a.version && s.position && s.warned);

	attrs[1].value = "running";
	MUST(!xos_dir_provide(x, argv[2], key[1], strlen(key[1]), attrs, 2, &b));
	MUST(!xos_dir_provide(x, argv[2], key[0], strlen(key[0]), attrs, 2, &a));
	s.until = XOS_DIR_CHANGE;
	MUST(xos_dir_watch(x, argv[2], query, s.position, see, &s) == STOP);
	MUST(s.records == 3 && s.version == a.version);

	(void)snprintf(query, sizeof(query), "run == %s limit 1", run);
	read_pages(argv[2], query);
	MUST(!xos_dir_get(x, argv[2], key[1], strlen(key[1]), see, &s, NULL) &&
	     s.version == b.version);
	MUST(!xos_dir_withdraw(x, argv[2], key[1], strlen(key[1]), &b));
	MUST(xos_dir_withdraw(x, argv[2], key[1], strlen(key[1]), &b) == -ESRCH);
	xos_close(x);
	return 0;
}
