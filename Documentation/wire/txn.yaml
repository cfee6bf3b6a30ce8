# SPDX-License-Identifier: GPL-2.0-or-later
name: txn
protocol: xos-wire
stored: [txn-scope]
type-base: 0x0d00
imports: [overlay, dht]
unrolled: [txn-part, txn-scope, txn-ask, txn-answer]
doc: >-
  Between who decides a transaction (its manager, or an owner that takes over)
  and the owners of its keys.

definitions:
  - name: txn-keys
    type: const
    value: 128
    doc: Greatest number of keys in the scope of a vote.
  - { name: txn-bulk-len, unused-since: 0.4.0 }
  - { name: txn-bulk-what, unused-since: 0.4.0 }
  - name: txn-what
    type: enum
    doc: What an owner is asked for.
    entries:
      - name: check
        doc: Is what was read still true? Nothing is stored.
      - name: prepare
        doc: Vote in the first round, and hold the key.
      - name: promise
        doc: Accept nothing below this ballot, and tell what was voted and accepted.
      - name: accept
        doc: Accept this ballot's value for the vote of this key.
      - name: decide
        doc: This is the decision.
      - name: forget
        doc: Everybody needed has the decision; no answer.
  - name: txn-state
    type: enum
    doc: What an owner answers.
    entries:
      - name: none
        doc: It has not voted.
      - name: prepared
        doc: It can do its part and will.
      - name: refused
        doc: It can not, and never will.
      - name: behind
        doc: It can not, because it lacks what was written before.
      - name: locked
        doc: Another transaction holds the key.
      - name: overtaken
        doc: It has promised a higher ballot.
      - name: committed
        doc: It knows that the transaction was committed.
      - name: done
        doc: What was asked for is done and durable.
      - name: aborted
        doc: It knows that the transaction was aborted.

attribute-sets:
  - name: txn-part
    doc: A key of a transaction.
    attributes:
      - name: key
        type: binary
        max-len: key-len
        required: true
        doc: Key.
      - name: write
        type: flag
        doc: The key is written.
  - name: txn-scope
    doc: Stored with each vote - all keys of a transaction.
    attributes:
      - name: parts
        type: nest
        multi-attr: true
        max-count: txn-keys
        nested-attributes: txn-part
        required: true
        doc: The keys.

messages:
  - name: txn-ask
    doc: Ask an owner for its share in the decision of a transaction. Sent only as an entry of kv-requests.
    attributes:
      - name: grid
        type: u64
        required: true
        doc: Identity of the grid.
      - name: op
        type: u64
        required: true
        doc: Chosen by the sender, returned in the answer.
      - name: part
        type: u16
        required: true
        doc: Number of the key in the transaction, returned in the answer.
      - name: class
        type: u8
        checks: {max: 6}
        required: true
        doc: Replica class that is asked.
      - name: epoch
        type: u64
        required: true
        doc: Epoch of the arc as the sender knows it; 0 for any.
      - name: what
        type: u8
        enum: txn-what
        required: true
        doc: What is asked for.
      - name: counter
        type: u64
        required: true
        doc: First part of the transaction's identity, and of the version that it writes.
      - name: writer
        type: u64
        required: true
        doc: Second part.
      - name: key
        type: binary
        max-len: key-len
        required: true
        doc: Key.
      - name: age
        type: u64
        doc: When its client began.
      - name: round
        type: u64
        doc: Ballot of promise and accept, its round.
      - name: proposer
        type: u64
        doc: Ballot of promise and accept, who.
      - name: abort
        type: flag
        doc: Accept, decide - it is to be aborted.
      - name: read
        type: flag
        doc: The version of the key must be the wanted one.
      - name: want-counter
        type: u64
        doc: Version wanted, its first part.
      - name: want-writer
        type: u64
        doc: Version wanted, its second part.
      - name: write
        type: flag
        doc: The key is written.
      - name: tombstone
        type: flag
        doc: The key is deleted.
      - name: value
        type: binary
        max-len: dht-value-len
        doc: What is written.
      - name: range
        type: flag
        doc: The items of a range that begins at the key must be the wanted ones.
      - name: end
        type: binary
        max-len: key-len
        doc: Key behind the range; absent for all to the end.
      - name: digest
        type: u64
        doc: Digest of keys and versions in the range.
      - name: scope
        type: binary
        max-len: dht-scope-len
        doc: The scope, as in dht-vote.
      - name: barren
        type: flag
        doc: "Decide, with abort - no ballot has ever proposed to commit it, and none will."
      - name: final
        type: flag
        doc: >-
          Decide, without abort - nothing follows. The owner writes what it has voted for, forgets the
          vote and does not answer. Only for who has said that it takes this.
      - { name: managed, type: flag, doc: "Decide - it is the manager that says so." }
      - { name: clears, type: u16, doc: "Prepare - the transaction replaces or deletes this many chunks of the key's value. The owner does not vote if its value has more." }
      - { name: release, type: flag, doc: "Decide, for a key of an anchored transaction - apply the decision and delete the vote." }
      - { name: lazy, type: flag, doc: "No client waits for the response, so the owner may defer its sync." }
      - { name: delta, type: binary, max-len: dht-value-len, doc: "Prepare, instead of value - the bytes between those that are kept of the value at the wanted version." }
      - { name: delta-head, type: u32, doc: "With delta - bytes kept at the start." }
      - { name: delta-tail, type: u32, doc: "With delta - bytes kept at the end." }
      - { name: delta-sum, type: u32, doc: "With delta - CRC-32C of the new value." }
      - { name: takes-more, type: flag, doc: "The manager understands an answer with more-parts." }
      - { name: spared, type: binary, max-len: 8, doc: "Prepare - the key was not read, and the owner does not vote if its value starts with this. The request also has read and version 0, which only an older owner heeds." }
      - { name: except, type: binary, max-len: 8, doc: "With spared - a value that starts with this may be replaced all the same." }
      - { name: install, unused-since: 0.4.0 }
      - { name: nonce, type: u64, doc: "Promise, with the value of a thrifty transaction - vote late if this is still the nonce of the answers. Accept - likewise disregard the floor." }
  - name: txn-answer
    doc: Answer to txn-ask; what it says is durable. Sent only as an entry of kv-results.
    attributes:
      - name: op
        type: u64
        required: true
        doc: Chosen by the asker.
      - name: part
        type: u16
        required: true
        doc: Number of the key in the transaction.
      - name: class
        type: u8
        checks: {max: 6}
        required: true
        doc: Replica class of the sender.
      - name: status
        type: u8
        enum: dht-status
        required: true
        doc: Can the sender act for this key? Only with ok does the rest hold.
      - name: epoch
        type: u64
        required: true
        doc: Epoch of the arc of the sender, 0 when it has none.
      - name: what
        type: u8
        enum: txn-what
        required: true
        doc: What was asked for.
      - name: state
        type: u8
        enum: txn-state
        required: true
        doc: The answer.
      - name: seen
        type: u64
        doc: Refused - a counter that the transaction should have been above.
      - name: holder-age
        type: u64
        doc: Locked - age of the transaction that holds the key.
      - name: holder-writer
        type: u64
        doc: Locked - second part of its identity; 0 if the key is only guarded or reserved for it.
      - name: round
        type: u64
        doc: Overtaken - ballot promised, its round.
      - name: accepted-round
        type: u64
        doc: Promise - ballot accepted, its round.
      - name: accepted-proposer
        type: u64
        doc: Promise - ballot accepted, who.
      - name: abort
        type: flag
        doc: Promise - what was accepted is to abort.
      - name: shut
        type: flag
        doc: Promise - it will never accept that the transaction commits.
      - name: hint
        type: nest
        nested-attributes: ring-peer
        doc: A node nearer to the owner, when the sender is not.
      - name: epochs
        type: binary
        max-len: 56
        doc: >-
          Epochs of the key's arcs in all classes, 8 bytes each, as the sender
          knew them when it acted; of a range of several, digests of them.
      - name: unvoted
        type: flag
        doc: >-
          Promise - it has not voted for the transaction, and never will; with busy: nor has it room
          for a ballot.
      - name: takes-final
        type: flag
        doc: Prepared - the sender understands a final decision.
      - { name: given-up, type: flag, doc: "It has given up a newer write than it has; this answer counts only with those to later questions." }
      - { name: chunks, type: u16, doc: "Behind - the value here has this many chunks, more than the request clears." }
      - { name: more-parts, type: u16, doc: "The same answer holds for this many of the following parts." }
      - { name: crowded, type: flag, doc: "Locked or busy - the key has no space for another read lock." }
      - { name: nonce, type: u64, doc: "Promise - the sender disregards its floor, or votes late for a thrifty transaction (as all below), if a request repeats this; 0 until it has stored a promise." }
      - { name: superseded, type: flag, doc: It has a later version of the key. }
      - { name: latest, type: u64, doc: Counter of the latest write that it knows of. }
      - { name: spares, type: flag, doc: The transaction must not replace the value of that write. }
      - { name: disk-full, type: flag, doc: "Busy - the sender has not voted, because its disk is full." }
  - name: txn-probe
    doc: An owner asks the manager of an anchored transaction whether it is still working on it.
    attributes:
      - { name: counter, type: u64, required: true, doc: "First part of the transaction's identity." }
      - { name: writer, type: u64, required: true, doc: Second part. }
  - name: txn-probe-answer
    doc: Answer to txn-probe.
    attributes:
      - { name: counter, type: u64, required: true, doc: "First part of the transaction's identity." }
      - { name: writer, type: u64, required: true, doc: Second part. }
      - { name: active, type: flag, doc: The manager is still working on it. }
  - { name: txn-bulk, unused-since: 0.4.0 }
  - { name: txn-bulk-answer, unused-since: 0.4.0 }
