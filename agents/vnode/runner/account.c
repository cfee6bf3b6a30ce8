// SPDX-License-Identifier: GPL-2.0-or-later
/* The user, groups and home directory of a program. */
#include "runner.h"

#include <grp.h>
#include <pwd.h>
#include <stdlib.h>
#include <sys/stat.h>

/* Of an installed command without a volume. */
#define PRIVATE_HOME "/xos-home"

/* These groups could read the agents' files, or other volumes through their loop devices. */
static bool privileged_group(const struct job *j, gid_t gid)
{
	const struct group *disk = getgrnam("disk");

	return !gid || gid == j->agent_gid || (disk && gid == disk->gr_gid);
}

void account_of_machine(struct job *j)
{
	const struct passwd *pw = getpwnam(j->user);
	int n = JOB_GROUPS_MAX;

	if (!pw)
		job_die(j, "there is no user '%s'; create it on every machine", j->user);
	j->uid = pw->pw_uid;
	j->gid = pw->pw_gid;
	snprintf(j->home, sizeof(j->home), "%s", *j->data ? j->data : PRIVATE_HOME);
	memcpy(j->workdir, j->home, sizeof(j->home));
	if (!j->uid || j->uid == j->agent_uid || privileged_group(j, j->gid))
		job_die(j,
			"a program cannot run as root or with the agents' account or group; choose another user than '%s'",
			j->user);
	if (getgrouplist(j->user, j->gid, j->groups, &n) < 0)
		job_die(j, "user '%s' is in more than %d groups", j->user, JOB_GROUPS_MAX);
	for (int i = 0; i < n; i++) {
		if (!privileged_group(j, j->groups[i]))
			j->groups[j->groups_n++] = j->groups[i];
	}
}

/* Return: IMAGE_IDS if @text is not an ID that an image can use. */
static id_t parse_id(const char *text)
{
	char *end;
	unsigned long id = strtoul(text, &end, 10);

	return *end || id > IMAGE_IDS ? IMAGE_IDS : (id_t)id;
}

/* Not through NSS, which would load the image's libraries as root. */
static FILE *open_table(const char *path)
{
	struct stat st;

	return stat(path, &st) || !S_ISREG(st.st_mode) ? NULL : fopen(path, "re");
}

static void find_image_user(struct job *j, const char *user)
{
	FILE *table = open_table("/etc/passwd");
	const struct passwd *pw;

	j->uid = strcmp(user, "root") != 0 ? parse_id(user) : 0;
	snprintf(j->home, sizeof(j->home), "/");
	if (!table)
		return;
	while ((pw = fgetpwent(table)) && pw->pw_uid != j->uid && strcmp(pw->pw_name, user) != 0)
		;
	if (pw) {
		j->uid = pw->pw_uid;
		j->gid = pw->pw_gid;
		snprintf(j->user, sizeof(j->user), "%s", pw->pw_name);
		snprintf(j->home, sizeof(j->home), "%s", pw->pw_dir);
	}
	fclose(table);
}

/* A @group replaces all groups of the user, as the OCI image specification requires. */
static void find_image_groups(struct job *j, const char *group)
{
	FILE *table = open_table("/etc/group");

	if (group)
		j->gid = parse_id(group);
	if (!table)
		return;
	for (const struct group *gr; (gr = fgetgrent(table));) {
		if (group && !strcmp(gr->gr_name, group))
			j->gid = gr->gr_gid;
		for (char **member = gr->gr_mem; !group && *member; member++) {
			if (!strcmp(*member, j->user) && gr->gr_gid < IMAGE_IDS &&
			    j->groups_n < JOB_GROUPS_MAX)
				j->groups[j->groups_n++] = gr->gr_gid;
		}
	}
	fclose(table);
}

void account_of_image(struct job *j)
{
	char user[JOB_NAME_MAX], *group = memcpy(user, j->user, sizeof(user));

	find_image_user(j, strsep(&group, ":"));
	find_image_groups(j, group);
	if (j->uid >= IMAGE_IDS || j->gid >= IMAGE_IDS)
		job_die(j,
			"the image has no %s '%s' with an ID below %u; choose another with the option 'user'",
			j->uid < IMAGE_IDS ? "group" : "user",
			j->uid < IMAGE_IDS && group ? group : user, IMAGE_IDS);
	j->uid += IMAGE_ID_BASE;
	j->gid += IMAGE_ID_BASE;
}
