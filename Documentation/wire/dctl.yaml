# SPDX-License-Identifier: GPL-2.0-or-later
name: dctl
protocol: xos-wire
stored: [dctl-spaces]
imports: [control]
doc: >-
  What xosctl and libxos say to xosd about the directory. A request carries a
  number; the answer is any count of item messages with that number, then
  ctl-done.
type-base: 0x1700

definitions:
  - name: dctl-space-max
    type: const
    value: 32
    doc: Longest name of a namespace, in bytes.
  - name: dctl-key-max
    type: const
    value: 128
    doc: Longest key of a record, in bytes.
  - name: dctl-spaces-max
    type: const
    value: 16384
    doc: Longest text of all namespaces, in bytes.
  - name: dctl-cursor-max
    type: const
    value: 1024
    doc: Longest cursor, in characters.
  - name: dctl-attrs-max
    type: const
    value: 64
    doc: Attributes of a record.

messages:
  - name: dctl-spaces-show
    doc: Ask for the namespaces. Answered by a dctl-spaces.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }

  - name: dctl-spaces
    doc: The namespaces.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: text, type: binary, max-len: dctl-spaces-max, doc: "One a line; absent: none was ever made." }

  - name: dctl-spaces-set
    doc: >-
      Change the namespaces, when they are still what somebody saw. Refused with
      EEXIST when they are not, and with EINVAL when a line is wrong. Adding a deleted
      namespace first removes its keys, with a dctl-progress after each batch.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: old, type: binary, max-len: dctl-spaces-max, doc: "What there is; absent: nothing." }
      - { name: new, type: binary, max-len: dctl-spaces-max, required: true, doc: What there is from now on. }

  - name: dctl-provide
    doc: Provide a record, or give one of this node new attributes. Answered by a dctl-provided.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: space, type: string, max-len: dctl-space-max, required: true, doc: Namespace. }
      - { name: key, type: binary, max-len: dctl-key-max, required: true, doc: Key. }
      - name: attrs
        type: nest
        multi-attr: true
        max-count: dctl-attrs-max
        nested-attributes: ctl-shown
        doc: "Attributes, values as in the configuration."
      - { name: ttl-ms, type: u32, doc: "Milliseconds that it counts; the namespace says it when absent." }
      - { name: user, type: string, max-len: 63, doc: "Check permissions for this user instead of the client; only administrators may set it." }

  - name: dctl-provided
    doc: Where a record is.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: holders, type: u32, required: true, doc: "Nodes that hold it now." }
      - { name: version, type: u64, doc: "Version of the record that was written." }

  - name: dctl-withdraw
    doc: Take a record of this node back.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: space, type: string, max-len: dctl-space-max, required: true, doc: Namespace. }
      - { name: key, type: binary, max-len: dctl-key-max, required: true, doc: Key. }
      - { name: user, type: string, max-len: 63, doc: "Check permissions for this user instead of the client; only administrators may set it." }

  - name: dctl-query
    doc: Find records. Answered by dctl-item messages and a dctl-summary.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: space, type: string, max-len: dctl-space-max, required: true, doc: Namespace. }
      - { name: key, type: binary, max-len: dctl-key-max, doc: "Only records with this key." }
      - { name: query, type: string, max-len: 4096, doc: "Expression and clauses." }
      - { name: user, type: string, max-len: 63, doc: "Check permissions for this user instead of the client; only administrators may set it." }
      - { name: after, type: string, max-len: dctl-cursor-max, doc: "Continue after this cursor, from the summary of the same query." }
      - { name: progress, type: flag, doc: "Send a dctl-progress every second during a long query." }
      - { name: strict, type: flag, doc: "A partial result fails with EHOSTUNREACH." }
      - { name: partial, type: flag, doc: "With strict: a partial result succeeds." }

  - name: dctl-item
    doc: A record.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: key, type: binary, max-len: dctl-key-max, required: true, doc: Key. }
      - { name: provider, type: id, required: true, doc: The node that provides it. }
      - { name: version, type: u64, required: true, doc: "When it was provided: microseconds since 1970." }
      - { name: left-ms, type: u32, required: true, doc: "Milliseconds that it still counts." }
      - name: attrs
        type: nest
        multi-attr: true
        max-count: dctl-attrs-max
        nested-attributes: ctl-shown
        doc: Its attributes.
      - { name: owner, type: string, max-len: 63, doc: "The user that owns it; provider is then a hash of that name." }
      - { name: permanent, type: flag, doc: "It does not expire; left-ms has no meaning." }
      - { name: event, type: string, max-len: 16, doc: "In a watch: exists, create, change or destroy." }
      - { name: position, type: u64, doc: "In a watch on backend ring: resume after this to get the next change." }

  - name: dctl-summary
    doc: Last item of the answer to dctl-query.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: outcome, type: string, max-len: 64, required: true, doc: "complete, partial or limit-reached." }
      - { name: found, type: u32, required: true, doc: Records found. }
      - { name: matched, type: u32, required: true, doc: "Records that match, those that are not given too." }
      - { name: asked, type: u32, required: true, doc: Questions to other nodes. }
      - { name: hops, type: u32, required: true, doc: "Longest way of a lookup, in questions." }
      - { name: warnings, type: binary, max-len: 2048, doc: "Likely mistakes in the query, one per line." }
      - { name: cursor, type: string, max-len: dctl-cursor-max, doc: "More records match; pass this as after." }
      - { name: at-least, type: flag, doc: "The query stopped early, so matched is a lower bound." }
      - { name: examined, type: u64, doc: "Records read by this node." }
      - { name: plan, type: binary, max-len: 1024, doc: "With explain: how records are found, one step per line." }

  - name: dctl-select
    doc: >-
      Find machines by what they say of themselves, then by what the directory
      knows of them. Answered as ctl-select.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: query, type: string, max-len: 4096, required: true, doc: "Expression over the attributes of machines." }
      - { name: space, type: string, max-len: dctl-space-max, required: true, doc: Namespace. }
      - { name: where, type: string, max-len: 4096, required: true, doc: "Expression and clauses over their records." }
      - { name: user, type: string, max-len: 63, doc: "Check permissions for this user instead of the client; only administrators may set it." }
      - { name: strict, type: flag, doc: "A partial result fails with EHOSTUNREACH." }
      - { name: partial, type: flag, doc: "With strict: a partial result succeeds." }

  - name: dctl-update
    doc: >-
      Provide or withdraw a record, with the options that need backend ring.
      Answered by a dctl-provided. Fails with EEXIST if the record does not have
      the expected version, ESRCH if there is nothing to withdraw, EDQUOT if the
      namespace is full, and EACCES without permission.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: space, type: string, max-len: dctl-space-max, required: true, doc: Namespace. }
      - { name: key, type: binary, max-len: dctl-key-max, required: true, doc: Key. }
      - name: attrs
        type: nest
        multi-attr: true
        max-count: dctl-attrs-max
        nested-attributes: ctl-shown
        doc: "Attributes, values as in the configuration."
      - { name: ttl-ms, type: u32, doc: "Lifetime in milliseconds; absent: that of the namespace." }
      - { name: permanent, type: flag, doc: The record does not expire. }
      - { name: withdraw, type: flag, doc: Delete the record. }
      - { name: owned, type: flag, doc: "The record belongs to the requesting user instead of this node." }
      - { name: owner, type: string, max-len: 63, doc: "It belongs to this user; only administrators may name another user." }
      - { name: if-version, type: u64, doc: "Only if the record has this version; 0: only if no provider has a record with this key." }
      - { name: user, type: string, max-len: 63, doc: "Check permissions for this user instead of the client; only administrators may set it." }

  - name: dctl-watch
    doc: >-
      Report the records that match as dctl-item messages with the event exists,
      then a dctl-progress with synced, then every change. Runs until
      dctl-unwatch or the end of the connection. Fails with ESTALE if changes
      after the position are no longer kept.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: space, type: string, max-len: dctl-space-max, required: true, doc: Namespace. }
      - { name: query, type: string, max-len: 4096, doc: "Expression." }
      - { name: after, type: u64, doc: "Backend ring: report only the changes after this position." }
      - { name: period-ms, type: u32, doc: "Backend kad: time between two reads; default 1000." }
      - { name: user, type: string, max-len: 63, doc: "Check permissions for this user instead of the client; only administrators may set it." }

  - name: dctl-unwatch
    doc: End a watch of this connection. Both requests then get their ctl-done.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: watch, type: u32, required: true, doc: Number of the dctl-watch. }

  - name: dctl-progress
    doc: A watch or a long query is still running. Sent about once a second.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: synced, type: flag, doc: "Watch: all existing records have been reported. Sent once." }
      - { name: position, type: u64, doc: "Watch on backend ring: all changes up to here have been reported." }
      - { name: warnings, type: binary, max-len: 2048, doc: "With synced: likely mistakes in the query, one per line." }
