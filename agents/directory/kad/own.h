/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The records that this node provides with backend kad. own.c puts them into buckets: a part of
 * a namespace, or a node of an index. bucket.c keeps track of the holders of each bucket, and
 * send.c sends each holder the entries that it has not acknowledged.
 */
#ifndef _XOS_DIRECTORY_OWN_H
#define _XOS_DIRECTORY_OWN_H

#include <directory/kad/churn.h>
#include <directory/kad/kad.h>
#include <directory/kad/table.h>

struct directory;
struct dir_task;

/* The holders of a bucket, and former ones that are still to drop its entries. */
#define OWN_HOLDERS_MAX (2 * DIR_REPLICAS_MAX)
/* Entries being sent at once; repair uses at most half. Lookups for buckets at once. */
#define OWN_SENDS_MAX	64
#define OWN_LOOKS_MAX	16

/**
 * struct own_holder - a node that holds the entries of a bucket, or did
 * @peer: the node
 * @incarnation: changes when it loses its records
 * @used: this slot is in use
 * @drop: it is no longer among the nearest
 * @failed: it did not reply; nothing is sent to it until the next lookup
 * @rounds: lookups since it became a former holder
 */
struct own_holder {
	struct env_peer peer;
	uint64_t incarnation;
	bool used;
	bool drop;
	bool failed;
	uint8_t rounds;
};

/**
 * struct own_policy - what a bucket takes from its namespace
 * @replicas: holders, unless @loss_ppb is set
 * @loss_ppb: see struct dir_space
 * @quota: see struct dir_space
 * @period_ns: time between two lookups at most
 */
struct own_policy {
	uint8_t replicas;
	uint32_t loss_ppb;
	uint32_t quota;
	uint64_t period_ns;
};

/**
 * struct own_bucket - the entries of this node that are stored at one place
 * @by_id: its number, which is the start of @place
 * @by_due: time of its next lookup; not in that tree while @look is set
 * @d: directory
 * @place: where it lies
 * @index: it belongs to an index
 * @policy: how it is replicated
 * @replicas: holders that it should have now
 * @look: lookup in flight, or NULL
 * @looked_ns: end of the last lookup; 0: there was none
 * @interval_ns: time between lookups, smoothed
 * @stale: a holder has failed since
 * @load: index: entries of all providers in it
 * @load_seen: the highest load that @look has been told
 * @children: index: its marks
 * @incomplete: some holder lacks an entry, or has one to drop
 * @repairing: entries from @repair_from on are still to be checked
 * @repair_from: see @repairing
 * @sends: its entries that are being sent
 * @dirty: entries that have changed and are still to be sent
 * @ready: in the list of buckets with something to send
 * @holder: holders; struct table_entry has one bit for each
 */
struct own_bucket {
	struct tree_node by_id;
	struct tree_node by_due;
	struct directory *d;
	struct trie_key place;
	bool index;
	struct own_policy policy;
	uint8_t replicas;
	struct kad_look *look;
	uint64_t looked_ns;
	uint64_t interval_ns;
	bool stale;
	uint32_t load;
	uint32_t load_seen;
	uint16_t children;
	bool incomplete;
	bool repairing;
	uint64_t repair_from;
	uint32_t sends;
	struct cds_list_head dirty;
	struct cds_list_head ready;
	struct own_holder holder[OWN_HOLDERS_MAX];
};

/**
 * struct own_send - one entry on its way to the holders
 * @bucket: its bucket; NULL when this slot is free
 * @id: its number
 * @entry_stamp: its stamp; if that changes, the send is abandoned
 * @ask_id: number of the requests
 * @stamp: orders them at the holders
 * @waiting: holders that have not replied, one bit each
 * @refused: holders that have refused it
 * @dropping: the requests go to former holders
 * @tries: times that they were sent
 * @timer: next time
 */
struct own_send {
	struct own_bucket *bucket;
	uint64_t id;
	uint64_t entry_stamp;
	uint64_t ask_id;
	uint64_t stamp;
	uint16_t waiting;
	uint16_t refused;
	bool dropping;
	uint32_t tries;
	struct env_timer timer;
};

/**
 * struct own - the provider's state
 * @table: entries
 * @pool: buckets
 * @by_id: tree of the buckets
 * @by_due: the same, by their next lookup
 * @ready: buckets with something to send
 * @descending: index entries that have no bucket yet
 * @looks: lookups in flight
 * @sends: slots of @send in use
 * @stamps: last stamp of an entry
 * @timer: runs own_work()
 * @churn: failures of holders
 * @send: entries being sent
 */
struct own {
	struct table table;
	struct pool pool;
	struct tree_node *by_id;
	struct tree_node *by_due;
	struct cds_list_head ready;
	struct cds_list_head descending;
	uint32_t looks;
	uint32_t sends;
	uint64_t stamps;
	struct env_timer timer;
	struct churn churn;
	struct own_send send[OWN_SENDS_MAX];
};

/* --- own.c -------------------------------------------------------------------------------- */

size_t own_arena_size(uint32_t records_max);
void own_init(struct directory *d, struct arena *arena);
/* Provide or withdraw the record of a task, which ends when its holders have replied. */
int own_change(struct dir_task *t);
/* Provide a saved record again for @left_ms, unless it has changed since. Return: 0 or an errno. */
int own_restore(struct directory *d, struct wire_dir_record *m, uint64_t left_ms);
/* Has every entry been offered to its holders? */
bool own_is_idle(const struct directory *d);
/* Does this node know that it provides the record of a task? */
bool own_is_live(const struct dir_task *t);
/* Copy any record that this node provides in the task's namespace to @t->record. */
void own_example(struct dir_task *t);
/* Something has changed: make progress from the event loop. */
void own_wake(struct directory *d);
/* The first round of sending an entry has ended. May delete the entry. */
void own_settled(struct own_bucket *b, struct table_entry *e, bool refused);
/* A holder had this version of the record @e, from before this node restarted. */
void own_superseded(struct directory *d, const struct table_entry *e, struct bytes previous);

/* --- bucket.c ----------------------------------------------------------------------------- */

struct own_bucket *bucket_find(const struct directory *d, uint64_t id);
/* Find or create a bucket, and update its policy. Return: NULL if there are too many. */
struct own_bucket *bucket_get(struct directory *d, const struct trie_key *place, bool index,
			      const struct own_policy *policy);
/* Start the lookups that are due. Return: when the next one is, 0 if no timer is needed. */
uint64_t bucket_work(struct directory *d);
/* Can its holders be sent a change? If their list is getting old, it is looked up again. */
bool bucket_is_fresh(struct own_bucket *b);
/* Queue a bucket for send_work(); those with changes come before those that only repair. */
void bucket_ready(struct own_bucket *b);
/* Queue a changed entry for sending. */
void bucket_dirty(struct own_bucket *b, struct table_entry *e);
/* The current or the former holders, one bit each. */
uint16_t bucket_holders(const struct own_bucket *b, bool former);
/* How many holders a mask has. */
uint8_t bucket_count(uint16_t holders);
void bucket_holder_failed(struct own_bucket *b, uint32_t slot);
/* A node has started: look up the buckets of which it has lost the entries. */
void bucket_holder_started(struct directory *d, const struct xos_id *id, uint64_t incarnation);
/* An entry was stored nowhere: try again soon. */
void bucket_retry(struct own_bucket *b);
/* Nothing more is to be sent. */
void bucket_idle(struct own_bucket *b);

/* --- send.c ------------------------------------------------------------------------------- */

void send_work(struct directory *d);
/* The holder in a slot has changed: forget the requests in flight to it. */
void send_forget(struct own_bucket *b, uint16_t holders);
/* Return: false if the reply is to none of the sends. */
bool send_answer(struct directory *d, const struct env_peer *from, const struct wire_dir_answer *m);

#endif
