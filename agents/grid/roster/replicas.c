// SPDX-License-Identifier: GPL-2.0-or-later
#include "replicas.h"

#include <stdio.h>

#include <common/base/be.h>
#include <common/base/crc32c.h>
#include <common/base/minmax.h>
#include <common/wire/generated/vctl.h>

/* Offsets in a record of replica-states. */
enum { AT_NAME = 0, AT_STARTS = 4, AT_ROLE = 6, AT_PROCESS, AT_UP, AT_REPLICAS, RECORD_SIZE };

enum role { ROLE_LEADER, ROLE_FOLLOWER, ROLE_NO_LEADER, ROLE_DOWN };

/* Bytes of each name in process-states. */
#define PROCESS_SIZE WIRE_VCTL_ITEM_HOST_LEN_MAX

static struct wire_roster_service describe(struct bytes name, const uint8_t *record,
					   struct bytes processes, char text[REPLICA_TEXT_SIZE])
{
	static const char *const roles[] = { "leader", "follower", "no leader" };
	size_t at = (size_t)record[AT_PROCESS] * PROCESS_SIZE;
	const char *process =
		at + PROCESS_SIZE <= processes.len ? (const char *)processes.data + at : "unknown";
	unsigned int starts = be16_load(record + AT_STARTS);
	char restarted[32] = "";

	if (starts > 1)
		snprintf(restarted, sizeof(restarted), ", started %s%u times",
			 starts == UINT16_MAX ? "at least " : "", starts);
	if (record[AT_ROLE] >= ROLE_DOWN)
		snprintf(text, REPLICA_TEXT_SIZE, "down%s", restarted);
	else
		snprintf(text, REPLICA_TEXT_SIZE, "%s, %.*s, %u of %u replicas vote%s",
			 roles[record[AT_ROLE]], PROCESS_SIZE, process, record[AT_UP],
			 record[AT_REPLICAS], restarted);
	return (struct wire_roster_service){ .name = name,
					     .state = bytes_str(text),
					     .vnode = true,
					     .good = record[AT_ROLE] <= ROLE_FOLLOWER &&
						     record[AT_UP] == record[AT_REPLICAS] };
}

/* Return: the index of @state, which is added if necessary. It is beyond the end if the list is full. */
static uint8_t process_index(struct replica_reports *r, struct bytes state)
{
	uint8_t padded[PROCESS_SIZE] = { 0 };
	size_t at = 0;

	if (state.len)
		memcpy(padded, state.data, min_u64(state.len, PROCESS_SIZE));
	while (at < r->processes_len && memcmp(r->processes + at, padded, PROCESS_SIZE))
		at += PROCESS_SIZE;
	if (at == r->processes_len && at < sizeof(r->processes)) {
		memcpy(r->processes + at, padded, PROCESS_SIZE);
		r->processes_len += PROCESS_SIZE;
	}
	return at / PROCESS_SIZE;
}

struct wire_roster_service replica_report(struct replica_reports *r,
					  const struct wire_vctl_item *item,
					  char text[REPLICA_TEXT_SIZE])
{
	uint8_t record[RECORD_SIZE] = {
		[AT_ROLE] = item->has_outage	  ? ROLE_DOWN :
			    item->leader	  ? ROLE_LEADER :
			    item->has_leader_addr ? ROLE_FOLLOWER :
						    ROLE_NO_LEADER,
		[AT_PROCESS] = process_index(r, item->host),
		[AT_UP] = item->has_responding ? item->responding : item->voters,
		[AT_REPLICAS] = item->replicas,
	};
	struct wire_roster_service s;

	be32_store(record + AT_NAME, crc32c(0, item->name.data, item->name.len));
	be16_store(record + AT_STARTS, min_u64(item->restarts, UINT16_MAX));
	if (r->states_len + RECORD_SIZE <= sizeof(r->states)) {
		memcpy(r->states + r->states_len, record, RECORD_SIZE);
		r->states_len += RECORD_SIZE;
	}
	s = describe(item->name, record, bytes_of(r->processes, r->processes_len), text);
	if (item->has_outage) {
		snprintf(text, REPLICA_TEXT_SIZE, "down: %.*s", (int)item->outage.len,
			 (const char *)item->outage.data);
		s.state = bytes_str(text);
	}
	return s;
}

bool detail_replica_named(const struct wire_roster_detail *d, struct bytes name,
			  struct wire_roster_service *out)
{
	for (size_t pos = 0; wire_roster_service_list_next(&d->services, &pos, out);) {
		if (out->vnode && bytes_eq(out->name, name))
			return true;
	}
	return false;
}

bool detail_replica_find(const struct wire_roster_detail *d, struct bytes name,
			 struct wire_roster_service *out, char text[REPLICA_TEXT_SIZE])
{
	uint32_t checksum = crc32c(0, name.data, name.len);

	if (detail_replica_named(d, name, out))
		return true;
	for (size_t at = 0; at + RECORD_SIZE <= d->replica_states.len; at += RECORD_SIZE) {
		const uint8_t *record = d->replica_states.data + at;

		if (be32_load(record + AT_NAME) == checksum) {
			*out = describe(name, record, d->process_states, text);
			return true;
		}
	}
	return false;
}
