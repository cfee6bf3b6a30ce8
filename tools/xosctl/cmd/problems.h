/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The problems that the agents of this machine report, as a part of "xosctl status". */
#ifndef _XOS_XOSCTL_CMD_PROBLEMS_H
#define _XOS_XOSCTL_CMD_PROBLEMS_H

#include <stdbool.h>

/**
 * problems_show() - print one line for each problem of each running agent
 * @with_xosd: xosd has responded and its status was printed
 *
 * In JSON they form the array "problems", which is absent when there are none.
 *
 * Return: the number of problems.
 */
unsigned int problems_show(bool with_xosd);

#endif
