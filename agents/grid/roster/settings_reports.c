// SPDX-License-Identifier: GPL-2.0-or-later
#include "settings_reports.h"

#include <stdlib.h>

#include <common/base/crc32c.h>
#include <common/base/minmax.h>
#include <common/wire/generated/settings.h>

#include "roster_priv.h"

/* Requests in one call of reports_poll(). */
#define REQUESTS_EACH  64
/* An exchange is repeated after this time, plus a second for each machine. */
#define PERIOD_NS      (30 * ENV_SEC)
/* For how long a large grid leaves the first report of a member to the member table. */
#define TABLE_WAIT_NS  (30 * ENV_SEC)
/* The time in which a change reaches all tables, for each machine, and at least. */
#define SPREAD_EACH_NS (60 * ENV_MS)
#define SPREAD_MIN_NS  (5 * ENV_SEC)
/* The pause between two requests that confirm a difference. */
#define CONFIRM_NS     ENV_SEC

_Static_assert((ROSTER_AGENTS + 1) * REPORT_MAX <= WIRE_SETTINGS_REPORT_LEN,
	       "all reports must fit");

static uint64_t now_of(const struct settings_reports *r)
{
	return env_now(roster_env(r->roster));
}

/* Reports rarely change, and a large grid has too many to read them in every poll. */
static void evaluate(const struct settings_reports *r, struct machine_report *m)
{
	struct report_line line, other;
	struct bytes rest = m->text;

	m->differs = report_differs(r->own.text, m->text, &line, &other);
	m->overrides_shared = false;
	while (report_next(&rest, REPORT_OVERRIDE, &line))
		m->overrides_shared |=
			report_find(m->text, REPORT_SHARED, line.name, &other) &&
			!report_find(r->own.text, REPORT_OVERRIDE, line.name, &other);
}

/* Return: whether the text has changed. */
static bool set_text(const struct settings_reports *r, struct machine_report *m, struct bytes text)
{
	uint8_t *copy = bytes_eq(m->text, text) ? NULL : malloc(text.len + 1);

	if (!copy)
		return false;
	if (text.len)
		memcpy(copy, text.data, text.len);
	free((void *)m->text.data);
	m->text = bytes_of(copy, text.len);
	evaluate(r, m);
	return true;
}

static uint32_t overrides_checksum(struct bytes text)
{
	struct report_line line;
	uint32_t sum = 0;

	while (report_next(&text, REPORT_OVERRIDE, &line)) {
		sum = crc32c(sum, line.name, strlen(line.name) + 1);
		sum = crc32c(sum, line.value, strlen(line.value) + 1);
	}
	return sum;
}

static void update_own(struct settings_reports *r)
{
	struct grid_host *host = r->roster->config.host;
	uint8_t mem[WIRE_SETTINGS_REPORT_LEN];
	struct buf text = buf_of(mem, sizeof(mem));
	struct machine_report *m;

	host->ops->settings(host, &text);
	/* The others must learn of a longer retention at once, or they delete what it covers. */
	if (r->own.text.len &&
	    overrides_checksum(r->own.text) != overrides_checksum(buf_bytes(&text)))
		r->stale_ns = now_of(r);
	if (set_text(r, &r->own, buf_bytes(&text))) {
		r->changed_ns = now_of(r);
		cds_list_for_each_entry(m, &r->machines, node)
			evaluate(r, m);
	}
	r->roster->settings = r->own.text;
	r->own.published = !r->roster->config.node_config->client &&
			   text.len <= WIRE_ROSTER_DETAIL_SETTINGS_LEN_MAX;
}

static struct machine_report *find_or_add(struct settings_reports *r, const struct env_peer *peer,
					  struct bytes machine)
{
	struct machine_report *m, *found = NULL;

	index_for_each_hash(m, &r->by_id, roster_hash(&peer->id), by_id) {
		if (xos_id_eq(&m->peer.id, &peer->id)) {
			found = m;
			break;
		}
	}
	if (!found) {
		found = r->by_id.n < ROSTER_MAX ? calloc(1, sizeof(*found)) : NULL;
		if (!found) {
			r->roster->count.full++;
			return NULL;
		}
		found->listed_ns = now_of(r);
		cds_list_add_tail(&found->node, &r->machines);
		index_add(&r->by_id, &found->by_id, roster_hash(&peer->id));
	}
	found->peer = *peer;
	snprintf(found->machine, sizeof(found->machine), "%.*s", (int)machine.len, machine.data);
	return found;
}

static void drop(struct settings_reports *r, struct machine_report *m)
{
	cds_list_del(&m->node);
	index_del(&r->by_id, &m->by_id);
	free((void *)m->text.data);
	if (m != &r->own)
		free(m);
}

static bool is_silent(const struct settings_reports *r, const struct machine_report *m)
{
	return m->silent_ns && now_of(r) - m->silent_ns >= REPORTS_WAIT_NS;
}

static bool uses_table(const struct settings_reports *r, const struct machine_report *m)
{
	return m->published && r->own.published;
}

/*
 * The file of a member that returns may have changed. If all nodes requested its report, it would get
 * a connection from each. But only an owner publishes, and nothing new if it has undone a change.
 */
static bool table_will_update(const struct settings_reports *r, const struct machine_report *m)
{
	const struct member *entry = members_by_id(roster_ring(r->roster), &m->peer.id);

	return uses_table(r, m) && entry && entry->state == MEMBER_OWNER &&
	       m->checksum == crc32c(0, m->text.data, m->text.len);
}

static void follow_roster(struct settings_reports *r)
{
	struct machine_report *m, *next;

	if (r->followed == r->roster->count.walks + r->roster->n)
		return;
	r->followed = r->roster->count.walks + r->roster->n;
	for (uint32_t i = 0; i < r->roster->n; i++) {
		const struct ring_member *member = &r->roster->members[i]->ring;

		if (r->roster->members[i]->state != PRESENCE_RETIRED &&
		    !roster_is_self(r->roster, &member->id))
			find_or_add(r, &(struct env_peer){ member->id, member->addr },
				    bytes_str(member->machine));
	}
	cds_list_for_each_entry_safe(m, next, &r->machines, node) {
		const struct roster_member *member = roster_find(r->roster, &m->peer.id);
		bool down = member && member->state == PRESENCE_DOWN;

		if (m->down && !down && !table_will_update(r, m))
			m->asked_ns = m->silent_ns = m->listed_ns = 0;
		m->down = down;
		if (m != &r->own && (member ? member->state == PRESENCE_RETIRED : is_silent(r, m)))
			drop(r, m);
	}
}

static void follow_table(struct settings_reports *r, struct machine_report *m)
{
	const struct member *entry = members_by_id(node_ring(r->roster->config.node), &m->peer.id);
	struct wire_roster_detail d = { .has_settings = true };
	struct bytes summary;

	if (!entry || entry->state == MEMBER_RETIRED) {
		m->published = !members_ready(node_ring(r->roster->config.node));
		m->version = 0;
		return;
	}
	if (entry->version == m->version)
		return;
	m->version = entry->version;
	summary = member_bytes(entry, MEMBER_SUMMARY);
	/* A node without a summary is about to publish one, or runs a release without settings. */
	m->published = (!summary.len || !wire_set_decode(&wire_roster_detail_set, summary, &d)) &&
		       d.has_settings;
	/* An unchanged copy must not replace a later report that has come directly. */
	if (!m->published || !d.settings.len ||
	    m->checksum == crc32c(0, d.settings.data, d.settings.len))
		return;
	m->checksum = crc32c(0, d.settings.data, d.settings.len);
	set_text(r, m, d.settings);
	/* A member that has joined since the last request need not answer it. */
	if (!m->asked_ns && r->own.published)
		m->asked_ns = m->answered_ns = r->stale_ns;
}

static void send_own(struct settings_reports *r, const struct env_peer *to, uint64_t sent_ns,
		     bool response)
{
	const struct wire_settings_report m = { .machine = bytes_str(r->own.machine),
						.text = r->own.text,
						.sent = sent_ns,
						.response = response };

	ring_link_send(node_link(r->roster->config.node), &wire_settings_report_msg, &m, to, true);
}

static void request(struct settings_reports *r, struct machine_report *m)
{
	m->asked_ns = now_of(r);
	if (!m->silent_ns)
		m->silent_ns = m->asked_ns;
	send_own(r, &m->peer, m->asked_ns, false);
}

/* The roster lists a new member before gossip has brought its entry. */
static bool awaits_table(const struct settings_reports *r, const struct machine_report *m)
{
	bool starting = r->stale_ns == r->started_ns;

	if (r->by_id.n <= RING_SAMPLE_MAX)
		return false;
	if (starting && !members_ready(node_ring(r->roster->config.node)))
		return true;
	if (!r->own.published || (m->version && !m->published) || m->asked_ns || !m->listed_ns)
		return false;
	return (starting || m->listed_ns > r->stale_ns) && now_of(r) - m->listed_ns < TABLE_WAIT_NS;
}

static bool is_due(const struct settings_reports *r, const struct machine_report *m)
{
	bool retry = m->silent_ns && !is_silent(r, m);
	uint64_t age_ns = now_of(r) - m->asked_ns;

	if (m == &r->own || m->down || awaits_table(r, m))
		return false;
	/* The poll timer is aligned, so its period can be up to a tick short. */
	if (m->asked_ns < r->stale_ns || (retry && age_ns >= ENV_SEC - ENV_TICK_NS))
		return true;
	return !uses_table(r, m) &&
	       (m->asked_ns < r->changed_ns || age_ns >= PERIOD_NS + r->by_id.n * ENV_SEC);
}

void reports_poll(struct settings_reports *r)
{
	struct machine_report *m;
	uint32_t sent = 0;

	update_own(r);
	follow_roster(r);
	/* Before roster_start(), the node may be a copy and must not send. */
	if (!env_timer_armed(&r->roster->timer))
		return;
	cds_list_for_each_entry(m, &r->machines, node) {
		/* NOLINTNEXTLINE(clang-analyzer-unix.Malloc): drop() unlinks what it frees */
		if (m != &r->own)
			follow_table(r, m);
		if (!is_due(r, m))
			continue;
		request(r, m);
		if (++sent == REQUESTS_EACH)
			break;
	}
}

uint64_t reports_refresh(struct settings_reports *r)
{
	struct machine_report *m;

	cds_list_for_each_entry(m, &r->machines, node) {
		if (is_silent(r, m))
			m->silent_ns = 0;
	}
	r->followed = 0;
	r->stale_ns = now_of(r);
	return r->stale_ns;
}

bool reports_complete(const struct settings_reports *r, uint64_t since_ns)
{
	struct machine_report *m;

	cds_list_for_each_entry(m, &r->machines, node) {
		if (m->answered_ns < since_ns && !m->down && !is_silent(r, m))
			return false;
	}
	return true;
}

/* After a change of the grid's settings all reports differ for a while, so only one is requested. */
static void confirm(struct settings_reports *r, struct machine_report *m)
{
	uint64_t now = now_of(r), spread_ns = max_u64(r->by_id.n * SPREAD_EACH_NS, SPREAD_MIN_NS);

	if (!m || !r->unconfirmed_ns)
		r->unconfirmed_ns = m ? now : 0;
	if (!m || now < max_u64(r->unconfirmed_ns, r->changed_ns + ENV_SEC) + spread_ns ||
	    now < max_u64(r->confirm_ns, m->asked_ns + REPORTS_WAIT_NS))
		return;
	r->confirm_ns = now + CONFIRM_NS;
	request(r, m);
}

const struct machine_report *reports_difference(struct settings_reports *r, struct report_line *own,
						struct report_line *theirs)
{
	struct machine_report *m, *oldest = NULL;

	cds_list_for_each_entry(m, &r->machines, node) {
		if (!m->differs || m->down)
			continue;
		/* A machine that hangs keeps its old report. Only one from after this machine's change counts. */
		if (m->answered_ns >= r->changed_ns + ENV_SEC &&
		    report_differs(r->own.text, m->text, own, theirs))
			return m;
		if (!oldest || m->asked_ns < oldest->asked_ns)
			oldest = m;
	}
	confirm(r, oldest);
	return NULL;
}

bool reports_recv(struct settings_reports *r, const struct env_peer *from,
		  const struct wire_header *h)
{
	struct wire_settings_report in;
	struct machine_report *m;

	if (h->type != WIRE_SETTINGS_REPORT)
		return false;
	if (wire_settings_report_body_decode(h, &in) || roster_is_self(r->roster, &from->id)) {
		r->roster->count.malformed++;
		return true;
	}
	m = find_or_add(r, from, in.machine);
	if (m)
		set_text(r, m, in.text);
	if (!in.response) {
		update_own(r);
		send_own(r, from, in.sent, true);
	} else if (m && in.sent <= m->asked_ns) {
		m->answered_ns = in.sent;
		if (in.sent == m->asked_ns)
			m->silent_ns = 0;
	}
	return true;
}

void reports_init(struct settings_reports *r, struct roster *roster)
{
	*r = (struct settings_reports){ .roster = roster };
	r->own.peer = (struct env_peer){ *node_id(roster->config.node),
					 roster->config.node_config->addr };
	r->own.answered_ns = UINT64_MAX;
	r->started_ns = r->stale_ns = now_of(r);
	memcpy(r->own.machine, roster->config.node_config->machine, sizeof(r->own.machine));
	CDS_INIT_LIST_HEAD(&r->machines);
	cds_list_add(&r->own.node, &r->machines);
	index_add(&r->by_id, &r->own.by_id, roster_hash(&r->own.peer.id));
}

void reports_exit(struct settings_reports *r)
{
	struct machine_report *m, *next;

	if (!r->roster)
		return;
	r->roster->settings = bytes_of(NULL, 0);
	cds_list_for_each_entry_safe(m, next, &r->machines, node)
		drop(r, m);
	index_clear(&r->by_id);
}
