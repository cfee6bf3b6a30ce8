# SPDX-License-Identifier: GPL-2.0-or-later
name: directory
protocol: xos-wire
stored: [dir-record, dir-head, dir-change]
doc: >-
  Records of the directory, and the Kademlia overlay that keeps those of the
  namespaces with backend kad. Each node has a place, the hash of its identity;
  a record lies at the nodes nearest to the place of its part of the namespace.
type-base: 0x1600

definitions:
  - name: dir-space-max
    type: const
    value: 32
    doc: Longest name of a namespace, in bytes.
  - name: dir-key-max
    type: const
    value: 128
    doc: Longest key of a record, in bytes.
  - name: dir-record-max
    type: const
    value: 1024
    doc: Longest record, as a message.
  - name: dir-attrs-max
    type: const
    value: 64
    doc: Attributes of a record.
  - name: dir-place-len
    type: const
    value: 16
    doc: Bytes of a place.
  - name: dir-nodes-max
    type: const
    value: 8
    doc: Nodes in one answer.
  - name: dir-held-max
    type: const
    value: 256
    doc: Records in one answer.
  - name: dir-proof-max
    type: const
    value: 4224
    doc: Longest signature with its certificates.
  - name: dir-watchers-max
    type: const
    value: 32
    doc: Nodes that are notified of the changes in a namespace.

attribute-sets:
  - name: dir-attr
    doc: An attribute of a record.
    attributes:
      - { name: name, type: string, max-len: 64, required: true, doc: "Its name, in lower case." }
      - { name: type, type: u8, required: true, doc: "1 number, 2 text, 3 truth, 4 version." }
      - { name: unit, type: u8, doc: "Of a number: 0 things, 1 bytes, 2 ms, 3 Hz, 4 bit/s, 5 thousandths." }
      - { name: num, type: u64, doc: "Value of a number or truth, in two's complement." }
      - { name: text, type: binary, max-len: 256, doc: "Value of a text or version; of another type, the spelling from which it was inferred." }
  - name: dir-held
    doc: A record that a node holds.
    attributes:
      - { name: left-ms, type: u32, required: true, doc: "Milliseconds that it still counts." }
      - { name: record, type: binary, max-len: dir-record-max, required: true, doc: "The record, a message dir-record." }
      - { name: proof, type: binary, max-len: dir-proof-max, doc: "The provider's signature of the record, and its certificates." }
      - { name: copies, type: u8, doc: "Nodes at which the provider stores it." }
  - name: dir-watcher
    doc: A node with a watch on a namespace.
    attributes:
      - { name: node, type: nest, nested-attributes: node, required: true, doc: The node. }
      - { name: until, type: u64, required: true, doc: "End of the registration: microseconds since 1970." }

messages:
  - name: dir-record
    doc: A record, as it is stored and handed on.
    attributes:
      - { name: space, type: string, max-len: dir-space-max, required: true, doc: Its namespace. }
      - { name: key, type: binary, max-len: dir-key-max, required: true, doc: Its key. }
      - { name: provider, type: id, required: true, doc: "The node that provides it; nobody else changes it." }
      - { name: version, type: u64, required: true, doc: "When it was provided: microseconds since 1970, rising for each provider." }
      - { name: ttl-ms, type: u32, required: true, doc: "Milliseconds that it counts from then on." }
      - { name: gone, type: flag, doc: It was withdrawn. }
      - name: attrs
        type: nest
        multi-attr: true
        max-count: dir-attrs-max
        nested-attributes: dir-attr
        doc: "Its attributes, sorted by name."
      - { name: owner, type: string, max-len: 63, doc: "The user that owns it; provider is then a hash of this name." }
      - { name: written, type: u64, doc: "Only in a permanent record: its version. The attribute version then lies far in the future, so that no release expires it." }
      - { name: counted, type: flag, doc: "Backend ring: it has a key in the expiry index." }
      - { name: author, type: string, max-len: 63, doc: "In a record of a node: the user who provided it. Releases before 0.3.0 omit it." }
  - name: dir-ask
    doc: Who is nearest to a place, and what is there? Without a place, only whether the receiver is there.
    attributes:
      - { name: ask-id, type: u64, required: true, doc: "Chosen by who asks, returned in the answer." }
      - name: place
        type: binary
        min-len: dir-place-len
        max-len: dir-place-len
        doc: The place, the highest bit first.
      - { name: space, type: string, max-len: dir-space-max, doc: "Records of this namespace are wanted, too." }
      - { name: part, type: u8, doc: "Of these, of this part." }
      - { name: parts, type: u8, doc: "Parts that the namespace has." }
      - { name: key, type: binary, max-len: dir-key-max, doc: "Of these, with this key." }
      - { name: text, type: string, max-len: 4096, doc: "Of these, that match this query." }
      - { name: from, type: u64, doc: "Records from this number on; the answer before this one named it." }
      - { name: bucket, type: u64, doc: "The records of this index bucket instead of a part. Without space, only its load and children." }
      - { name: started, type: u64, doc: "The sender has just started, with this incarnation and without records. It needs no response." }
  - name: dir-answer
    doc: Answer to dir-ask and dir-store.
    attributes:
      - { name: ask-id, type: u64, required: true, doc: From the question. }
      - name: nodes
        type: nest
        multi-attr: true
        max-count: dir-nodes-max
        nested-attributes: node
        doc: "Nodes nearest to the place, as far as the sender knows."
      - name: held
        type: nest
        multi-attr: true
        max-count: dir-held-max
        nested-attributes: dir-held
        doc: "Records; those that were withdrawn too, as somebody else may not know it yet."
      - { name: next, type: u64, doc: "There are more, from this number on." }
      - { name: refused, type: flag, doc: "Of dir-store: there is no room, or the sender may not." }
      - name: notes
        type: binary
        max-len: 64
        doc: "Flags for warnings about the query, as in select-answer."
      - { name: incarnation, type: u64, doc: "Changes when the sender restarts and so loses its records." }
      - { name: load, type: u32, doc: "Records that the sender holds in the index bucket." }
      - { name: children, type: u16, doc: "One bit for each child of the index bucket that is in use." }
      - { name: overflow, type: flag, doc: "The sender recently refused a record of the namespace, so the result may be incomplete." }
      - { name: previous, type: binary, max-len: dir-record-max, doc: "Of dir-store with first: the record that it replaced." }
  - name: dir-store
    doc: Hold a record, in place of an older one. Only its provider may ask for this.
    attributes:
      - { name: ask-id, type: u64, required: true, doc: "Chosen by who asks, returned in the answer." }
      - { name: held, type: nest, nested-attributes: dir-held, required: true, doc: "The record; to be forgotten when no time is left." }
      - { name: stamp, type: u64, required: true, doc: "Rises with each time that the provider decides who holds the record; older messages do not count." }
      - { name: bucket, type: u64, doc: "Store it in this index bucket." }
      - { name: child, type: u8, doc: "Only mark this child of the bucket as in use; the record just names the namespace." }
      - { name: quota, type: u32, doc: "Records of the namespace that one node may hold." }
      - { name: first, type: flag, doc: "The provider knows no earlier version." }
      - { name: awaited, type: flag, doc: "A refusal is reported to a client." }
  - name: dir-head
    doc: State of a namespace with backend ring; an item of the key store.
    attributes:
      - { name: first, type: u64, required: true, doc: The log holds the changes after this position. }
      - { name: last, type: u64, required: true, doc: Position of the last change. }
      - { name: records, type: u64, required: true, doc: Keys in the expiry index. }
      - name: watchers
        type: nest
        multi-attr: true
        max-count: dir-watchers-max
        nested-attributes: dir-watcher
        doc: Nodes to notify of a change.
  - name: dir-change
    doc: An entry in the change log of a namespace with backend ring.
    attributes:
      - { name: before, type: binary, max-len: dir-record-max, doc: "The record before; absent: it was created." }
      - { name: after, type: binary, max-len: dir-record-max, doc: "The record afterwards; absent: it was withdrawn or has expired." }
  - name: dir-notify
    doc: The change log of a namespace has grown.
    attributes:
      - { name: space, type: string, max-len: dir-space-max, required: true, doc: The namespace. }
