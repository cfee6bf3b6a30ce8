// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/daemon/recovery.h>

#include <signal.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <common/secure/grid/grid.h>

int recovery_check(const struct agent *a, bool recover)
{
	char path[SECURE_PATH_MAX];
	bool marked = !access(secure_path(path, a->config->data_dir, RECOVERY_MARKER), F_OK);

	if (marked && !recover)
		return agent_fail("the recovery of this machine is not complete",
				  "unless \"xosctl recover\" is still running, run it again");
	if (recover && (!marked || a->config->insecure))
		return agent_fail("--recover", "this is a step of \"xosctl recover\"; run that");
	if (recover)
		prctl(PR_SET_PDEATHSIG, SIGKILL);
	return 0;
}

int recovery_revoke(struct agent *a, const struct xos_id *id)
{
	int ret;

	if (xos_id_eq(id, &a->id))
		return 0;
	ret = records_add(secure_records(a->secure), RECORD_REVOKED, id);
	if (ret >= 0)
		ret = secure_records_commit(a->secure);
	return ret ? agent_fail_errno("cannot store a revocation", ret) : 0;
}
