/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The part of the life cycle that concerns a service's shared object and its container. */
#ifndef _XOS_VNODED_SERVICE_H
#define _XOS_VNODED_SERVICE_H

#include <vnode/lifecycle/survey.h>

/* The file that the log names, and the one that wrote the latest snapshot; "" if unknown. */
const char *service_file(const struct replica *r);
const char *service_snapshot_file(const struct replica *r);
bool service_uses(const struct replica *r, struct bytes file);

/* Add the state of the service and of the file to a reply to @q. @r and @asker may be NULL. */
void service_status(struct vnoded *d, struct replica *r, const struct xos_addr *asker,
		    const struct wire_deploy_query *q, struct survey_peer *out);

void service_deploy(struct vnoded *d, struct control_client *client,
		    const struct wire_deploy_create *m);
void service_upload(struct vnoded *d, struct control_client *client,
		    const struct wire_deploy_data *m);
void service_import(struct vnoded *d, struct control_client *client,
		    const struct wire_deploy_import *m);
void service_download(struct vnoded *d, struct control_client *client,
		      const struct wire_deploy_download *m);

void upgrade_from_client(struct replica *r, struct control_client *client,
			 const struct wire_vctl_upgrade *m);
/* The replica is being closed. */
void upgrade_abandon(struct replica *r);

#endif
