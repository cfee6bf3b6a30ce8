# SPDX-License-Identifier: GPL-2.0-or-later
name: order
protocol: xos-wire
stored: [order-members, order-record, order-chunk, order-snapshot, order-session]
type-base: 0x0f00
doc: >-
  Between the members of a group that keeps one replicated log, and what such
  a member stores.

definitions:
  - name: order-data
    type: const
    value: 131072
    doc: Greatest length of an entry, in bytes.
  - name: order-chunk-len
    type: const
    value: 196608
    doc: Greatest length of a stored chunk of a snapshot, in bytes.
  - name: order-entries
    type: const
    value: 512
    doc: Greatest number of entries in a message or a record.
  - name: order-beats
    type: const
    value: 12
    doc: Greatest number of groups in one datagram of heartbeats or of answers to them.
  - name: order-kind
    type: enum
    doc: What an entry is.
    entries:
      - name: noop
        doc: The first of a term.
      - name: data
        doc: Something for the service.
      - name: session
        doc: A client's session begins; its number is the index of the entry.
      - name: members
        doc: Who is in the group, an encoded order-members; in force from its append on.

attribute-sets:
  - name: order-member
    doc: One replica of a group.
    attributes:
      - name: id
        type: id
        required: true
        doc: Identity of its node.
      - name: addr
        type: addr
        required: true
        doc: Where that node listens.
      - name: tag
        type: u64
        required: true
        doc: Identity of the replica.
      - name: roles
        type: u8
        required: true
        doc: Bit 0 a voter, bit 1 a voter of before the change under way, bit 2 leaves with its end.
  - name: order-members
    doc: Who is in a group.
    attributes:
      - name: members
        type: nest
        multi-attr: true
        max-count: 16
        nested-attributes: order-member
        doc: The replicas; none for a replica that has not heard from its group yet.
  - name: order-head
    doc: What every message of a group begins with.
    attributes:
      - name: group
        type: u64
        required: true
        doc: Group.
      - name: to
        type: u64
        required: true
        doc: Replica that it is for. Any other one drops it, also one on the same node.
      - name: from
        type: u64
        required: true
        doc: Replica that sends it.
      - name: term
        type: u64
        required: true
        doc: Term of the sender.
      - name: mark
        type: u64
        doc: Sequence number of the sender's newest durable record with a vote or entries of this group.
      - name: known
        type: u64
        doc: Highest mark that the sender has seen from the receiver. A receiver with a lower one has lost data.
  - name: order-keep
    doc: The rules for a new idempotency key.
    attributes:
      - { name: seconds, type: u32, required: true, doc: Its lifetime. }
      - { name: limit, type: u32, required: true, doc: "Once the group has this many keys, a caller may have at most an equal share of them." }
      - { name: caller, type: u16, required: true, doc: Hash of the user's name. }
  - name: order-entry
    doc: An entry of the log.
    attributes:
      - name: kind
        type: u8
        enum: order-kind
        required: true
        doc: What it is.
      - name: term
        type: u64
        required: true
        doc: Term in which a leader took it.
      - name: time
        type: u64
        required: true
        doc: Time of the group in nanoseconds, greater than that of the previous entry.
      - name: session
        type: u64
        doc: Session of the client.
      - name: seq
        type: u64
        doc: Number of the request in the session.
      - name: data
        type: binary
        max-len: order-data
        required: true
        doc: Contents.
      - name: keep
        type: nest
        nested-attributes: order-keep
        doc: For a key that a client chose, from revision 5 of the execution rules.
      - { name: owner, type: u64, doc: "From revision 5: hash of the name of the user that opens or uses a session." }
      - { name: print, type: u64, doc: "From revision 5: fingerprint of a request in a session." }
  - name: order-beat-item
    doc: A heartbeat for one group.
    attributes:
      - name: head
        type: nest
        nested-attributes: order-head
        required: true
        doc: Group, replicas, term.
      - name: commit
        type: u64
        required: true
        doc: What the receiver may take for committed.
      - name: round
        type: u64
        required: true
        doc: Number of the heartbeat, returned in the answer.
  - name: order-beat-reply
    doc: Answer to a heartbeat for one group.
    attributes:
      - name: head
        type: nest
        nested-attributes: order-head
        required: true
        doc: Group, replicas, term; a greater term ends that of the leader.
      - name: round
        type: u64
        required: true
        doc: From the heartbeat.
      - name: match
        type: u64
        required: true
        doc: Up to here the log is durable and known to equal that of the leader.
  - name: order-hard
    doc: Stored - what a replica has promised.
    attributes:
      - name: term
        type: u64
        required: true
        doc: Greatest term that it has seen.
      - name: vote
        type: u64
        required: true
        doc: Replica that it has voted for in this term, 0 for none.
  - name: order-base
    doc: Stored - what is before the first entry.
    attributes:
      - name: index
        type: u64
        required: true
        doc: Index of the last entry that the snapshot covers, 0 without a snapshot.
      - name: term
        type: u64
        required: true
        doc: Term of that entry.
      - name: time
        type: u64
        required: true
        doc: Time of that entry.
      - name: snapshot
        type: u64
        required: true
        doc: Identity of the snapshot, 0 for none.
      - name: members
        type: nest
        nested-attributes: order-members
        required: true
        doc: Who was in the group after that entry.
      - name: fresh
        type: flag
        doc: Entries of before this record are void.
  - name: order-session
    doc: Stored in snapshots - a client's session, or a key.
    attributes:
      - name: id
        type: u64
        required: true
        doc: Its number.
      - name: seq
        type: u64
        required: true
        doc: Its last request, or the print of the key's.
      - name: used
        type: u64
        required: true
        doc: Index of the entry that used it last.
      - name: state
        type: u8
        required: true
        doc: 0 no request yet, 1 no reply yet, 2 replied, 3 replied with more than is remembered.
      - name: reply
        type: binary
        max-len: 65536
        required: true
        doc: Reply to the last request.
      - { name: owner, type: u64, doc: From the entry that opened the session. }
      - { name: print, type: u64, doc: From the entry of its last request. }
  - name: order-mark
    doc: Stored - the highest mark seen from another replica.
    attributes:
      - { name: tag, type: u64, required: true, doc: The replica. }
      - { name: mark, type: u64, required: true, doc: As in order-head. }

messages:
  - name: order-beat
    doc: Heartbeats of the leaders of several groups on one node. Datagram.
    attributes:
      - name: beats
        type: nest
        multi-attr: true
        max-count: order-beats
        nested-attributes: order-beat-item
        doc: One a group.
  - name: order-beat-answer
    doc: Answers to heartbeats. Datagram.
    attributes:
      - name: replies
        type: nest
        multi-attr: true
        max-count: order-beats
        nested-attributes: order-beat-reply
        doc: One a group.
      - name: full
        type: u32
        doc: Bits, one for each of the replies - its log has no room for requests of clients before the next snapshot.
      - name: wall-ns
        type: u64
        doc: Wall clock of the sender.
  - name: order-vote
    doc: May the sender lead? Datagram.
    attributes:
      - name: head
        type: nest
        nested-attributes: order-head
        required: true
        doc: Group, replicas, and the term for which the vote is asked.
      - name: last-index
        type: u64
        required: true
        doc: Index of the newest entry of the sender.
      - name: last-term
        type: u64
        required: true
        doc: Term of that entry.
      - name: pre
        type: flag
        doc: Only asks whether it would get the vote; nobody promises anything.
      - name: force
        type: flag
        doc: The leader itself wants the election.
  - name: order-vote-answer
    doc: Answer to order-vote. Datagram.
    attributes:
      - name: head
        type: nest
        nested-attributes: order-head
        required: true
        doc: Group, replicas; the term asked for when granted, else that of the sender.
      - name: pre
        type: flag
        doc: From the question.
      - name: granted
        type: flag
        doc: Yes.
      - name: wall-ns
        type: u64
        doc: Wall clock of the sender.
  - name: order-append
    doc: Entries, from the leader.
    attributes:
      - name: head
        type: nest
        nested-attributes: order-head
        required: true
        doc: Group, replicas, term.
      - name: prev-index
        type: u64
        required: true
        doc: Index before the first entry.
      - name: prev-term
        type: u64
        required: true
        doc: Term of the entry there.
      - name: commit
        type: u64
        required: true
        doc: Newest entry that is committed.
      - name: entries
        type: nest
        multi-attr: true
        max-count: order-entries
        nested-attributes: order-entry
        doc: Entries one after the other; none asks whether the entry before is there.
  - name: order-append-answer
    doc: Answer to order-append.
    attributes:
      - name: head
        type: nest
        nested-attributes: order-head
        required: true
        doc: Group, replicas, term; a greater term ends that of the leader.
      - name: match
        type: u64
        required: true
        doc: Up to here the log is durable and known to equal that of the leader.
      - name: refused
        type: u64
        doc: The entry at this index, before the first one, is missing or another one.
      - name: hint
        type: u64
        doc: A smaller index at which the logs may be equal.
  - name: order-install
    doc: A chunk of a snapshot, from the leader to a member whose next entry it does not have any more.
    attributes:
      - name: head
        type: nest
        nested-attributes: order-head
        required: true
        doc: Group, replicas, term.
      - name: base
        type: nest
        nested-attributes: order-base
        required: true
        doc: What the snapshot covers.
      - name: chunks
        type: u32
        required: true
        doc: Chunks that it has.
      - name: crc
        type: u32
        required: true
        doc: CRC-32C of all stored chunks, one after the other.
      - name: number
        type: u32
        required: true
        doc: Which chunk this is, from 0.
      - name: chunk
        type: binary
        max-len: order-chunk-len
        required: true
        doc: An order-chunk message.
  - name: order-install-answer
    doc: Answer to order-install.
    attributes:
      - name: head
        type: nest
        nested-attributes: order-head
        required: true
        doc: Group, replicas, term; a greater term ends that of the leader.
      - name: snapshot
        type: u64
        required: true
        doc: Identity of the snapshot.
      - name: next
        type: u32
        required: true
        doc: All chunks before this one are durable.
      - name: done
        type: flag
        doc: The snapshot is in force.
  - name: order-read
    doc: Which entries must a follower have applied to be read? To the leader. Datagram.
    attributes:
      - name: head
        type: nest
        nested-attributes: order-head
        required: true
        doc: Group, replicas, term.
      - name: number
        type: u64
        required: true
        doc: Number of the question, returned in the answer.
  - name: order-read-answer
    doc: Answer to order-read, after a round of heartbeats. Datagram.
    attributes:
      - name: head
        type: nest
        nested-attributes: order-head
        required: true
        doc: Group, replicas, term.
      - name: number
        type: u64
        required: true
        doc: From the question; older ones are answered with it.
      - name: index
        type: u64
        required: true
        doc: All entries up to here.
      - name: time-ns
        type: u64
        doc: Time of the group.
  - name: order-lead
    doc: Stand for election at once; from a leader that hands over.
    attributes:
      - name: head
        type: nest
        nested-attributes: order-head
        required: true
        doc: Group, replicas, term.
  - name: order-record
    doc: Stored - a record of the append log.
    attributes:
      - name: group
        type: u64
        required: true
        doc: Group.
      - name: tag
        type: u64
        required: true
        doc: Replica.
      - name: base
        type: nest
        nested-attributes: order-base
        doc: The log begins behind a snapshot.
      - name: hard
        type: nest
        nested-attributes: order-hard
        doc: New promises.
      - name: index
        type: u64
        doc: Index of the first entry of the record; one that differs from what is there voids all behind it.
      - name: entries
        type: nest
        multi-attr: true
        max-count: order-entries
        nested-attributes: order-entry
        doc: Entries one after the other.
      - name: gone
        type: flag
        doc: The replica was deleted.
      - name: marks
        type: nest
        multi-attr: true
        max-count: 16
        nested-attributes: order-mark
        doc: Marks of the other replicas.
      - name: commit
        type: u64
        doc: The entries of earlier records are committed up to this index.
      - name: fence
        type: u8
        doc: The replica no longer takes part. 1 it has lost data, 2 the leader lacks entries that are committed here.
  - name: order-chunk
    doc: Stored and sent - a chunk of a snapshot.
    attributes:
      - name: snapshot
        type: u64
        required: true
        doc: Identity of the snapshot.
      - name: number
        type: u32
        required: true
        doc: Which chunk this is, from 0.
      - name: sessions
        type: nest
        multi-attr: true
        max-count: 4096
        nested-attributes: order-session
        doc: Sessions; first chunks only.
      - name: data
        type: binary
        max-len: order-data
        doc: Bytes of the service's state, in the order of the chunks.
      - name: keys
        type: binary
        max-len: order-data
        doc: >-
          Keys with a lifetime, oldest first; in the last chunks, once the group has had such a key.
          Each has, big-endian, the key (8 bytes), the fingerprint (8), the second at which it expires (4),
          the caller (2) and the state as in order-session (1). In state 2 the length of the reply (4) and the reply follow.
  - name: order-snapshot
    doc: Stored - what a complete snapshot is.
    attributes:
      - name: base
        type: nest
        nested-attributes: order-base
        required: true
        doc: What it covers.
      - name: chunks
        type: u32
        required: true
        doc: Chunks that it has.
      - name: crc
        type: u32
        required: true
        doc: CRC-32C of all stored chunks, one after the other.
  - name: order-rebuild
    doc: To the leader - the state of this replica is wrong, it needs a snapshot. Datagram, each tick.
    attributes:
      - name: head
        type: nest
        nested-attributes: order-head
        required: true
        doc: Group, replicas, term.
      - name: index
        type: u64
        required: true
        doc: The snapshot has to cover this entry.
  - name: order-check
    doc: Exchanges marks between any two replicas. Datagram.
    attributes:
      - { name: head, type: nest, nested-attributes: order-head, required: true, doc: "Group, replicas, marks." }
      - { name: request, type: u64, required: true, doc: "A nonce if the sender has restarted and waits for a response, else 0." }
      - { name: response, type: u64, required: true, doc: "The nonce that this message responds to, else 0." }
      - { name: last-index, type: u64, required: true, doc: "Index of the sender's newest entry; 0 if it cannot become the leader." }
      - { name: last-term, type: u64, required: true, doc: Term of that entry. }
