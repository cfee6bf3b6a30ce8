# SPDX-License-Identifier: GPL-2.0-or-later
name: syskeys
protocol: xos-wire
stored: [syskeys-part]
type-base: 0x3400
doc: Gossip about the system keys, of which every node has a copy. All messages use streams.

attribute-sets:
  - name: syskeys-version
    doc: The version of a copy.
    attributes:
      - { name: key, type: u8, required: true, doc: "0: permissions; 1: desired state; 2: namespaces; 3: keyspace events; 4: flush record; 5: observed entries." }
      - { name: counter, type: u64, required: true, doc: Of the version in the store. }
      - { name: writer, type: u64, required: true, doc: Likewise. }
      - { name: order, type: u64, required: true, doc: "Higher for a later copy, even if the key has been collected." }
      - { name: len, type: u32, checks: {max: 8388608}, required: true, doc: Bytes of the value. }
      - { name: members, type: u32, required: true, doc: Running members when it was last read from the store. }
      - { name: absent, type: flag, doc: The key does not exist. }
      - { name: age, type: u64, doc: Nanoseconds since any node read this version from the store. }

messages:
  - name: syskeys-gossip
    doc: The versions of the sender's copies.
    attributes:
      - { name: grid, type: u64, required: true, doc: Identity of the grid. }
      - { name: sent, type: u64, required: true, doc: "The requester's clock; returned in the response." }
      - { name: response, type: flag, doc: "It is a response, and gets none." }
      - { name: leased, type: flag, doc: The sender has a lease. }
      - { name: versions, type: nest, nested-attributes: syskeys-version, multi-attr: true, max-count: 32, doc: One for each copy. }

  - name: syskeys-pull
    doc: Request a part of a copy.
    attributes:
      - { name: grid, type: u64, required: true, doc: Identity of the grid. }
      - { name: key, type: u8, required: true, doc: As in syskeys-version. }
      - { name: offset, type: u32, required: true, doc: First byte wanted. }

  - name: syskeys-part
    doc: The response to syskeys-pull. The file system-keys is a sequence of these messages.
    attributes:
      - { name: grid, type: u64, required: true, doc: Identity of the grid. }
      - { name: version, type: nest, nested-attributes: syskeys-version, required: true, doc: Of the copy. }
      - { name: offset, type: u32, required: true, doc: Position of the data in the value. }
      - { name: data, type: binary, max-len: 65536, required: true, doc: A part of the value. }
