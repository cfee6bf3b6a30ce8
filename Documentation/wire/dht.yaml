# SPDX-License-Identifier: GPL-2.0-or-later
name: dht
protocol: xos-wire
stored: [dht-record, dht-stored]
type-base: 0x0400
unrolled: [dht-record, dht-vote, dht-stored, dht-entry, dht-read, dht-read-answer]
imports: [overlay]
doc: >-
  Between the coordinator of an operation and the owners of a key, one in each
  replica class.

definitions:
  - name: guard-hashes-len
    type: const
    value: 8192
    doc: Bytes of key hashes in one dht-guard.
  - name: pin-prefix-len
    type: const
    value: 32
    doc: Bytes of the prefix in a dht-pin-prefix.
  - name: dht-value-len
    type: const
    value: 65536
    doc: Greatest length of a value, in bytes.
  - { name: group-values-len, unused-since: 0.4.0 }
  - name: dht-scope-len
    type: const
    value: 24576
    doc: Greatest length of what tells all keys of a transaction, in bytes.
  - name: dht-votes
    type: const
    value: 32
    doc: Greatest number of votes of one key at one owner.
  - name: dht-vote-state
    type: enum
    doc: What an owner has said of a transaction.
    entries:
      - name: none
        doc: Nothing; it has only promised, or accepted what others said.
      - name: prepared
        doc: It can do its part, and holds the key for it.
      - name: committed
        doc: It knows that all was decided, and has done its part.
      - name: aborted
        doc: It knows that it was aborted, after ballots; kept until all owners know.
      - name: held
        doc: >-
          Copied from owners of other classes when the arc was taken over: it
          holds the key, and is no vote of this owner.
  - name: dht-status
    type: enum
    doc: How a replica answers.
    entries:
      - name: ok
        doc: Done; for a write, durable.
      - name: incomplete
        doc: The grid does not serve yet.
      - name: not-owner
        doc: The key lies outside of the arc of the sender.
      - name: moving
        doc: The key lies in a part that is being handed to another node.
      - name: stale
        doc: The arc has another epoch than the request says.
      - name: busy
        doc: Too much is under way at the sender.
      - name: no-lease
        doc: The sender owns the key and has no lease for it now.
      - name: recovering
        doc: The sender takes the key over and has not copied it yet.

attribute-sets:
  - name: dht-record
    doc: A stored item.
    attributes:
      - name: counter
        type: u64
        required: true
        doc: First part of the version.
      - name: writer
        type: u64
        required: true
        doc: Second part of the version.
      - name: tombstone
        type: flag
        doc: The key was deleted; there is no value.
      - name: value
        type: binary
        max-len: dht-value-len
        doc: Value.
  - name: dht-vote
    doc: Stored - what an owner has said of a transaction, for one key.
    attributes:
      - name: counter
        type: u64
        required: true
        doc: First part of the transaction's identity, and of the version that it writes.
      - name: writer
        type: u64
        required: true
        doc: Second part.
      - name: state
        type: u8
        enum: dht-vote-state
        required: true
        doc: What was said in the first round.
      - name: age
        type: u64
        required: true
        doc: When its client began, for who waits for whom; smaller is older.
      - name: round
        type: u64
        required: true
        doc: Greatest ballot promised, its round.
      - name: proposer
        type: u64
        required: true
        doc: Greatest ballot promised, who.
      - name: accepted-round
        type: u64
        doc: Greatest ballot accepted, its round.
      - name: accepted-proposer
        type: u64
        doc: Greatest ballot accepted, who.
      - name: abort
        type: flag
        doc: What was accepted is to abort.
      - name: write
        type: flag
        doc: It writes the key.
      - name: tombstone
        type: flag
        doc: It deletes the key.
      - name: value
        type: binary
        max-len: dht-value-len
        doc: What it writes.
      - name: range
        type: flag
        doc: It has read a range that begins at the key.
      - name: end
        type: binary
        max-len: key-len
        doc: Key behind the range; absent for all to the end.
      - name: scope
        type: binary
        max-len: dht-scope-len
        required: true
        doc: >-
          All keys of the transaction, a txn-scope. For a thrifty transaction instead the byte 255, a bit
          for the class of each voter (u8), the length of spared (u8), spared and except.
      - name: voters
        type: u8
        doc: Held - bit of each class whose owner had said prepared.
      - name: copy
        type: u64
        doc: Copied in a takeover - number of the attempt.
      - name: unsure
        type: flag
        doc: >-
          Copied where another owner may have forgotten that it was aborted;
          this owner takes part in no ballot about it.
      - { name: managed, type: flag, doc: "Committed - its manager knows that." }
  - name: dht-stored
    doc: >-
      Stored - an item and the votes for its key. Begins like dht-record, which
      is enough for who only wants the item. A counter of 0 says that there is none.
    attributes:
      - name: counter
        type: u64
        required: true
        doc: First part of the version.
      - name: writer
        type: u64
        required: true
        doc: Second part of the version.
      - name: tombstone
        type: flag
        doc: The key was deleted; there is no value.
      - name: value
        type: binary
        max-len: dht-value-len
        doc: Value.
      - name: floor
        type: u64
        doc: No transaction up to this counter is voted for any more.
      - name: lost
        type: u64
        doc: >-
          Of transactions up to this counter it may have been forgotten, before
          all owners knew it, that they were aborted.
      - name: votes
        type: nest
        multi-attr: true
        max-count: dht-votes
        nested-attributes: dht-vote
        doc: Votes.
      - name: aborted
        type: binary
        max-len: 512
        doc: >-
          Transactions of which nothing else is remembered than that they were aborted, before all
          owners knew it: counter and writer of each, 8 bytes each.
      - { name: given-up, type: u64, doc: "Greatest counter of a write that this owner held and a settler aborted; the others may have committed and forgotten it." }
  - name: dht-entry
    doc: An item of a scan.
    attributes:
      - name: key
        type: binary
        max-len: key-len
        required: true
        doc: Key.
      - name: record
        type: nest
        nested-attributes: dht-record
        required: true
        doc: The item.
      - name: unsynced
        type: flag
        doc: The item is not durable yet.
      - name: in-doubt
        type: flag
        doc: A transaction is about to write the key.
      - { name: whole-len, type: u32, doc: "Length of the value, if the record has only its start." }
  - name: dht-part
    doc: A part of a comparison.
    attributes:
      - name: end
        type: binary
        max-len: key-len
        doc: Key behind it; absent for the end of the class.
      - name: digest
        type: u64
        required: true
        doc: Of keys and versions of its items, as the sender has them.
  - name: dht-seen
    doc: An item without its value.
    attributes:
      - name: key
        type: binary
        max-len: key-len
        required: true
        doc: Key.
      - name: counter
        type: u64
        required: true
        doc: First part of the version.
      - name: writer
        type: u64
        required: true
        doc: Second part of the version.

messages:
  - name: dht-read
    doc: Read one replica of a key. Sent only as an entry of kv-requests.
    attributes:
      - name: grid
        type: u64
        required: true
        doc: Identity of the grid, drawn by its founder; 0 when the sender does not know it yet.
      - name: op
        type: u64
        required: true
        doc: Chosen by the coordinator, returned in the answer.
      - name: class
        type: u8
        checks: {max: 6}
        required: true
        doc: Replica class that is asked.
      - name: epoch
        type: u64
        required: true
        doc: Epoch of the arc as the coordinator knows it; 0 for any.
      - name: key
        type: binary
        max-len: key-len
        required: true
        doc: Key.
      - name: version-only
        type: flag
        doc: Leave the value out.
      - { name: at, type: u64, doc: "Time of a snapshot: what was there then, as far as it was kept." }
      - { name: waits, type: flag, doc: "Rather an answer a little later than one in doubt." }
      - { name: age, type: u64, doc: "With waits: of the transaction that reads in order to write; these take turns." }
      - { name: chunks, type: flag, doc: "The sender can read values that are stored in chunks. Without it the replica refuses the head of such a value." }
      - { name: value-max, type: u32, doc: "Leave the value out if it is longer; another replica is asked for it." }
      - { name: turn-us, type: u32, doc: "With age: the sender is distant, so keep the key for its write this many microseconds longer." }
  - name: dht-read-answer
    doc: Answer to dht-read. Sent only as an entry of kv-results.
    attributes:
      - name: op
        type: u64
        required: true
        doc: Chosen by the coordinator, returned in the answer.
      - name: class
        type: u8
        checks: {max: 6}
        required: true
        doc: Replica class that is asked.
      - name: status
        type: u8
        enum: dht-status
        required: true
        doc: How it went.
      - name: epoch
        type: u64
        required: true
        doc: Epoch of the arc of the sender, 0 when it has none.
      - name: record
        type: nest
        nested-attributes: dht-record
        doc: The item; absent when there was never one.
      - name: unsynced
        type: flag
        doc: The item is not durable yet.
      - name: hint
        type: nest
        nested-attributes: ring-peer
        doc: A node nearer to the owner, when the sender is not.
      - name: in-doubt
        type: flag
        doc: A transaction is about to write the key; ask again.
      - name: epochs
        type: binary
        max-len: 56
        doc: >-
          Epochs of the key's arcs in all classes, 8 bytes each, as the sender
          knew them when it acted.
      - { name: given-up, type: flag, doc: "It has given up a newer write than it has; this answer counts only with those to later questions." }
      - { name: guarded, type: flag, doc: "In doubt because an older transaction guards the key." }
  - name: dht-write
    doc: Write one replica of a key, unless it has a newer version.
    attributes:
      - name: grid
        type: u64
        required: true
        doc: Identity of the grid, drawn by its founder; 0 when the sender does not know it yet.
      - name: op
        type: u64
        required: true
        doc: Chosen by the coordinator, returned in the answer.
      - name: class
        type: u8
        checks: {max: 6}
        required: true
        doc: Replica class that is asked.
      - name: epoch
        type: u64
        required: true
        doc: Epoch of the arc as the coordinator knows it; 0 for any.
      - name: key
        type: binary
        max-len: key-len
        required: true
        doc: Key.
      - name: record
        type: nest
        nested-attributes: dht-record
        required: true
        doc: The item.
  - name: dht-write-answer
    doc: >-
      Answer to dht-write, sent when the replica holds this version, or a
      newer one, durably.
    attributes:
      - name: op
        type: u64
        required: true
        doc: Chosen by the coordinator, returned in the answer.
      - name: class
        type: u8
        checks: {max: 6}
        required: true
        doc: Replica class that is asked.
      - name: status
        type: u8
        enum: dht-status
        required: true
        doc: How it went.
      - name: epoch
        type: u64
        required: true
        doc: Epoch of the arc of the sender, 0 when it has none.
      - name: hint
        type: nest
        nested-attributes: ring-peer
        doc: A node nearer to the owner, when the sender is not.
      - name: epochs
        type: binary
        max-len: 56
        doc: >-
          Epochs of the key's arcs in all classes, 8 bytes each, as the sender
          knew them when it acted.
  - name: dht-scan
    doc: Read keys of one replica in order.
    attributes:
      - name: grid
        type: u64
        required: true
        doc: Identity of the grid, drawn by its founder; 0 when the sender does not know it yet.
      - name: op
        type: u64
        required: true
        doc: Chosen by the coordinator, returned in the answer.
      - name: class
        type: u8
        checks: {max: 6}
        required: true
        doc: Replica class that is asked.
      - name: epoch
        type: u64
        required: true
        doc: Epoch of the arc as the coordinator knows it; 0 for any.
      - name: from
        type: binary
        max-len: key-len
        required: true
        doc: First key wanted.
      - name: to
        type: binary
        max-len: key-len
        doc: First key not wanted; absent for all.
      - name: limit
        type: u32
        required: true
        doc: Items wanted at most.
      - name: room
        type: u32
        required: true
        doc: Bytes of items wanted at most; one item comes in any case.
      - { name: at, type: u64, doc: "Time of a snapshot: what was there then, as far as it was kept." }
      - { name: chunks, type: flag, doc: "The sender can read values that are stored in chunks." }
      - { name: listing, type: flag, doc: "The first 48 bytes of each value suffice. Release 0.1.0 sends all." }
      - { name: repair-from, type: u8, checks: {max: 6}, doc: "Fetch the start of the range from this class first. Releases before 0.3.0 do not." }
      - { name: shallow, type: flag, doc: "Omit subkeys." }
  - name: dht-scan-answer
    doc: Answer to dht-scan.
    attributes:
      - name: op
        type: u64
        required: true
        doc: Chosen by the coordinator, returned in the answer.
      - name: class
        type: u8
        checks: {max: 6}
        required: true
        doc: Replica class that is asked.
      - name: status
        type: u8
        enum: dht-status
        required: true
        doc: How it went.
      - name: epoch
        type: u64
        required: true
        doc: Epoch of the arc of the sender, 0 when it has none.
      - name: items
        type: nest
        multi-attr: true
        max-count: 1024
        nested-attributes: dht-entry
        doc: Items in the order of their keys, tombstones included.
      - name: next
        type: binary
        max-len: key-len
        doc: First key that the answer does not cover; absent when it covers all to the end of the class.
      - name: hint
        type: nest
        nested-attributes: ring-peer
        doc: A node nearer to the owner, when the sender is not.
      - name: epochs
        type: binary
        max-len: 56
        doc: >-
          Epochs of the key's arcs in all classes, 8 bytes each, as the sender
          knew them when it acted.
  - name: dht-compare
    doc: Repair - has another replica class the same items?
    attributes:
      - name: grid
        type: u64
        required: true
        doc: Identity of the grid.
      - name: op
        type: u64
        required: true
        doc: Chosen by who asks, returned in the answer.
      - name: class
        type: u8
        checks: {max: 6}
        required: true
        doc: Replica class that is asked.
      - name: seed
        type: u64
        required: true
        doc: Goes into the digests, so that two that are equal by chance differ the next time.
      - name: from
        type: binary
        max-len: key-len
        required: true
        doc: Where the first part begins; each other one begins where the one before it ends.
      - name: parts
        type: nest
        multi-attr: true
        max-count: 16
        nested-attributes: dht-part
        doc: Parts in the order of their keys.
  - name: dht-compare-answer
    doc: Answer to dht-compare.
    attributes:
      - name: op
        type: u64
        required: true
        doc: Chosen by who asks, returned in the answer.
      - name: status
        type: u8
        enum: dht-status
        required: true
        doc: How it went.
      - name: parts
        type: u32
        required: true
        doc: Parts that were looked at, from the first one on; not all when they hold too much.
      - name: differ
        type: u32
        required: true
        doc: Bit of each part that is not the same.
  - name: dht-newer
    doc: Repair - ask for what the sender lacks in a range, or has an older version of.
    attributes:
      - name: grid
        type: u64
        required: true
        doc: Identity of the grid.
      - name: op
        type: u64
        required: true
        doc: Chosen by who asks, returned in the answer.
      - name: class
        type: u8
        checks: {max: 6}
        required: true
        doc: Replica class that is asked.
      - name: from
        type: binary
        max-len: key-len
        required: true
        doc: First key.
      - name: to
        type: binary
        max-len: key-len
        doc: Key behind the last one; absent for the end of the class.
      - name: seen
        type: nest
        multi-attr: true
        max-count: 64
        nested-attributes: dht-seen
        doc: What the sender has in the range, in the order of the keys.
      - { name: bytes, type: u32, checks: {max: 65536}, doc: "Bytes of records to read; at least one is. Without it, the response has at most 64 items." }
      - { name: split, type: flag, doc: The sender wants splits. }
  - name: dht-newer-answer
    doc: Answer to dht-newer.
    attributes:
      - name: op
        type: u64
        required: true
        doc: Chosen by who asks, returned in the answer.
      - name: status
        type: u8
        enum: dht-status
        required: true
        doc: How it went.
      - name: items
        type: nest
        multi-attr: true
        max-count: 512
        nested-attributes: dht-entry
        doc: Items in the order of their keys, tombstones included.
      - name: next
        type: binary
        max-len: key-len
        doc: First key that the answer does not cover; absent when it covers the range.
      - { name: splits, type: binary, max-len: 3072, doc: "Keys after next at which further responses would end, each preceded by its length in 2 bytes." }
  - name: dht-pin
    doc: For the next 30 seconds, keep items up to a time when later ones replace them. There is no answer.
    attributes:
      - { name: grid, type: u64, required: true, doc: Identity of the grid. }
      - { name: at, type: u64, required: true, doc: "Time of the snapshot, as the counter of a version." }
  - name: dht-watch
    doc: Send one dht-changed if the key has a newer version now or within 6 seconds.
    attributes:
      - { name: grid, type: u64, required: true, doc: Identity of the grid. }
      - { name: key, type: binary, min-len: 1, max-len: key-len, required: true, doc: Key. }
      - { name: counter, type: u64, required: true, doc: Counter of the version that the sender knows. }
      - { name: writer, type: u64, required: true, doc: Writer of that version. }
      - { name: absent, type: flag, doc: "The key does not exist in that version, so a stored tombstone is no change." }
  - name: dht-changed
    doc: A watched key has a newer committed version. There is no response.
    attributes:
      - { name: grid, type: u64, required: true, doc: Identity of the grid. }
      - { name: key, type: binary, min-len: 1, max-len: key-len, required: true, doc: Key. }
      - { name: counter, type: u64, required: true, doc: Counter of the new version. }
      - { name: writer, type: u64, required: true, doc: Writer of the new version. }
  - name: dht-guard
    doc: For one second from now, delay younger writers of the keys of a transaction. There is no response.
    attributes:
      - { name: grid, type: u64, required: true, doc: Identity of the grid. }
      - { name: hashes, type: binary, max-len: guard-hashes-len, doc: "Further keys, as their CRC-32C in 4 bytes each; 1 stands for 0." }
      - { name: age, type: u64, required: true, doc: Age of the transaction. }
      - { name: release, type: flag, doc: End the guard instead. }
      - { name: keys, type: u32, checks: {max: 1000000}, doc: "Start a guard of at most this many keys, or replace it. Without this, an unknown guard is ignored." }
      - { name: from, type: binary, max-len: key-len, doc: First key of a further range. }
      - { name: to, type: binary, max-len: key-len, doc: "End of that range, exclusive; empty for none." }
      - { name: all, type: flag, doc: "With keys: delay older writers too. The transaction only reads." }
  - { name: dht-versions, unused-since: 0.4.0 }
  - { name: dht-versions-answer, unused-since: 0.4.0 }
  - name: dht-pin-prefix
    doc: As dht-pin, for the keys with a prefix. It does not restrict votes or load balancing.
    attributes:
      - { name: grid, type: u64, required: true, doc: Identity of the grid. }
      - { name: reader, type: u64, required: true, doc: "Chosen by the sender; with the prefix it names the pin." }
      - { name: prefix, type: binary, min-len: 1, max-len: pin-prefix-len, required: true, doc: Start of the keys. }
      - { name: at, type: u64, required: true, doc: "Time of the snapshot; 0 ends the pin." }
