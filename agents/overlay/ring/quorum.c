// SPDX-License-Identifier: GPL-2.0-or-later
#include <overlay/ring/quorum.h>

uint32_t quorum_majority(uint32_t replicas)
{
	return replicas / 2 + 1;
}

uint32_t quorum_veto(uint32_t replicas)
{
	return replicas - quorum_majority(replicas) + 1;
}

uint32_t quorum_others(uint32_t replicas)
{
	return quorum_majority(replicas) - 1;
}
