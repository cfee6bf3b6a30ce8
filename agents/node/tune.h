/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Changes to the configuration of a running node. */
#ifndef _XOS_NODE_TUNE_H
#define _XOS_NODE_TUNE_H

#include <node/node.h>

/**
 * node_tune() - change balancing, repair, collection and retention
 * @node: node
 * @cfg: its configuration; changes of other fields are ignored
 * @keep_all: the retention in @cfg may be out of date, so delete nothing because of it
 */
void node_tune(struct node *node, const struct node_config *cfg, bool keep_all);

#endif
