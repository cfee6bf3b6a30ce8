// SPDX-License-Identifier: GPL-2.0-or-later
#include "attr_packages.h"

#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define PREFIX	     "package."
#define PATTERNS_MAX 1024

/* What the list says of one package. */
struct entry {
	char name[256];
	char version[256];
	bool installed;
};

static bool wanted(const char *name, const char *patterns)
{
	char copy[PATTERNS_MAX], *rest = copy, *pattern;

	snprintf(copy, sizeof(copy), "%s", patterns);
	while ((pattern = strsep(&rest, " ,"))) {
		if (*pattern && !fnmatch(pattern, name, 0))
			return true;
	}
	return false;
}

/* The end of an entry: is it one to tell? */
static void take(struct attr_packages *p, const struct entry *e, const char *patterns)
{
	if (!e->installed || !wanted(e->name, patterns))
		return;
	if (p->n == PACKAGES_MAX || strlen(e->name) > ATTR_NAME_MAX - strlen(PREFIX) ||
	    strlen(e->version) > ATTR_NAME_MAX) {
		p->refused++;
		return;
	}
	snprintf(p->v[p->n].name, sizeof(p->v[0].name), PREFIX "%.56s", e->name);
	for (char *c = p->v[p->n].name; *c; c++)
		*c = *c == '+' ? '_' : *c;
	snprintf(p->v[p->n].version, sizeof(p->v[0].version), "%.64s", e->version);
	p->n++;
}

static void read_list(struct attr_packages *p, const char *patterns, FILE *f)
{
	struct entry e = { .installed = false };
	char *line = NULL;
	size_t size = 0;

	p->n = p->refused = 0;
	while (getline(&line, &size, f) > 0) {
		if (*line == '\n') {
			take(p, &e, patterns);
			e = (struct entry){ .installed = false };
		} else if (!strncmp(line, "Status: ", strlen("Status: "))) {
			/* The first word is only the selection: install, hold, deinstall or purge. */
			e.installed = strstr(line, " ok installed\n") ||
				      strstr(line, " ok triggers-");
		} else if (!sscanf(line, "Package: %255s", e.name)) {
			sscanf(line, "Version: %255s", e.version);
		}
	}
	take(p, &e, patterns);
	free(line);
}

uint32_t attr_packages_read(struct attr_packages *p, struct attr_set *set, const char *patterns,
			    const char *path)
{
	uint32_t refused;
	struct stat st;
	FILE *f;

	if (!*patterns || stat(path, &st))
		return 0;
	if (st.st_mtim.tv_sec != p->changed.tv_sec || st.st_mtim.tv_nsec != p->changed.tv_nsec) {
		f = fopen(path, "re");
		if (!f)
			return 0;
		read_list(p, patterns, f);
		fclose(f);
		p->changed = st.st_mtim;
	}
	refused = p->refused;
	for (uint32_t i = 0; i < p->n; i++) {
		const struct attr a = { .name = bytes_str(p->v[i].name),
					.type = ATTR_VERSION,
					.text = bytes_str(p->v[i].version) };

		refused += attr_set_put(set, &a) != 0;
	}
	return refused;
}
