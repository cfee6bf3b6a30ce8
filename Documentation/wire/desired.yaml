# SPDX-License-Identifier: GPL-2.0-or-later
name: desired
protocol: xos-wire
stored: [history-record, history-archive, history-summary, backup-schedule, backup-result]
type-base: 0x2000
doc: >-
  Requests to xosd about the grid's desired state. A request carries a number; the
  response is any count of item messages with that number, then ctl-done.

attribute-sets:
  - name: desired-change
    doc: Sets or removes one entry.
    attributes:
      - { name: kind, type: string, max-len: 31, required: true, doc: Kind of the entry. }
      - { name: name, type: string, max-len: 255, required: true, doc: Its name. }
      - { name: value, type: binary, max-len: 98304, doc: Its new value; absent to remove it. }
      - { name: expected, type: u64, doc: "Version that the entry must have; 0 if it must not exist." }
      - { name: touch, type: flag, doc: Give the entry a new version even if its value is the same. }
  - name: desired-text
    doc: Replaces a setting that is stored as one text under a key of its own.
    attributes:
      - { name: old, type: binary, max-len: 4194304, doc: The text that the key must have; absent if it must not exist. }
      - { name: new, type: binary, max-len: 4194304, required: true, doc: Its new text. }
  - name: history-change
    doc: One change in the history. The values of secret kinds are empty.
    attributes:
      - { name: kind, type: string, max-len: 31, required: true, doc: Kind of the entry. }
      - { name: name, type: string, max-len: 255, required: true, doc: Its name. }
      - { name: before, type: binary, max-len: 98304, doc: Its previous value; absent if it was added. }
      - { name: after, type: binary, max-len: 98304, doc: Its new value; absent if it was removed. }
  - name: history-record
    doc: The value of an entry of the kind "secret-history". The entry is named by its version, in 20 digits.
    attributes:
      - { name: time, type: u64, required: true, doc: Seconds since 1970. }
      - { name: machine, type: string, max-len: 63, required: true, doc: Where the command ran. }
      - { name: person, type: binary, max-len: 64, required: true, doc: The account that ran it; empty for an agent. }
      - { name: command, type: binary, max-len: 64, required: true, doc: Its first words. }
      - { name: changes, type: nest, nested-attributes: history-change, multi-attr: true, max-count: 16384, doc: What it changed. }
  - name: history-item
    doc: One record of an archive.
    attributes:
      - { name: version, type: u64, required: true, doc: The version that its changes made. }
      - { name: record, type: binary, max-len: 16777216, required: true, doc: A history-record. }
  - name: history-archive
    doc: Consecutive records of the history, under a key of their own.
    attributes:
      - { name: items, type: nest, nested-attributes: history-item, multi-attr: true, max-count: 1024, doc: The oldest first. }
  - name: history-summary
    doc: The value of an entry of the kind "secret-history-archive". The entry is named as the archive's latest record.
    attributes:
      - { name: time, type: u64, required: true, doc: "When the archive was made, in seconds since 1970; 0 if unknown." }
      - { name: records, type: u32, required: true, doc: Its number of records. }
      - { name: size, type: u32, required: true, doc: Its bytes. }
  - name: backup-schedule
    doc: The value of the entry "schedule" of the kind "backup".
    attributes:
      - { name: every-s, type: u32, checks: {min: 1}, required: true, doc: Interval. }
      - { name: keep, type: u32, required: true, doc: Complete backups that each machine retains. }
      - { name: copies, type: u32, required: true, doc: Machines that make backups. }
      - { name: directory, type: string, max-len: 512, required: true, doc: Has a subdirectory for each machine. }
      - { name: where, type: string, max-len: 2048, required: true, doc: Query for the machines. }
      - { name: since, type: u64, required: true, doc: "Last change of the directory, the recipients or the command, in seconds since 1970." }
      - { name: recipients, type: string, max-len: 4096, doc: "Public keys for age, separated by commas." }
      - { name: upload, type: string, max-len: 2048, doc: Shell command that copies a backup off the grid. }
  - name: backup-chosen
    doc: A machine that is to make scheduled backups.
    attributes:
      - { name: machine, type: string, max-len: 63, required: true, doc: Its name. }
      - { name: since, type: u64, required: true, doc: "When it was first found to be chosen, in seconds since 1970." }
  - name: backup-result
    doc: The value of a machine's entry of the kind "backup-result". Times are seconds since 1970.
    attributes:
      - { name: ended, type: u64, required: true, doc: End of the last attempt. }
      - { name: error, type: binary, max-len: 300, required: true, doc: Why it failed; empty if it did not. }
      - { name: complete, type: u64, required: true, doc: Start of the last complete backup; 0 for none. }
      - { name: path, type: binary, max-len: 2048, required: true, doc: Its directory. }
      - { name: retained, type: u32, doc: Complete backups on its disk. }
      - { name: pruned, type: u32, doc: Backups that it has deleted for space since its last attempt began. }
      - { name: uploaded, type: u64, doc: Start of the newest backup with keys that it has copied off the grid. }
      - { name: uploads-due, type: u32, doc: Backups that it has yet to copy. }
      - { name: upload-ended, type: u64, doc: End of its last attempt to copy them. }
      - { name: upload-error, type: binary, max-len: 300, doc: "Why that failed. Release 0.4.0 puts this into error." }
      - { name: chosen, type: nest, nested-attributes: backup-chosen, multi-attr: true, max-count: 16, doc: The machines that the schedule chose when this was written. }

messages:
  - name: desired-read
    doc: Compare xosd's copy with the store. The response is a desired-head and desired-part items.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: archive, type: string, max-len: 20, doc: "For administrators: send only the parts of the history-archive of this name." }

  - name: desired-follow
    doc: >-
      An agent reports its status, and waits up to a second for a later version. The response is
      a desired-head, and desired-part items if there is such a version.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: agent, type: string, max-len: 15, required: true, doc: Name of the agent. }
      - { name: addr, type: addr, required: true, doc: Where it listens for peers. }
      - { name: origin, type: u64, required: true, doc: Origin of its copy. }
      - { name: version, type: u64, required: true, doc: Version of its copy. }
      - { name: saved, type: u64, required: true, doc: Version in its data directory. }
      - { name: busy, type: string, max-len: 199, required: true, doc: "On a drained machine, why it cannot stop yet." }
      - { name: level, type: u8, doc: "Feature level of its release." }
      - { name: at-once, type: flag, doc: Respond without waiting. }

  - name: desired-head
    doc: Describes xosd's copy.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: origin, type: u64, required: true, doc: Its origin. }
      - { name: version, type: u64, required: true, doc: Its version. }
      - { name: machine, type: string, max-len: 63, required: true, doc: Name of this machine. }
      - { name: fresh, type: flag, doc: It has just been compared with the store. }
      - { name: level, type: u8, doc: "Feature level of the grid; absent: xosd does not know it yet." }
      - { name: informed, type: flag, doc: "xosd would have learned of a later version, from the store or from its peers." }

  - name: desired-part
    doc: The next bytes of the encoded state.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: data, type: binary, max-len: 49152, required: true, doc: The bytes. }

  - name: desired-update
    doc: >-
      Apply all changes or none; for administrators. The response is a desired-head with the
      version since which they hold. An update that changes no entry makes no version. The
      error is EEXIST if an entry has another version, and ESTALE if a text is not the old one.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: changes, type: nest, nested-attributes: desired-change, multi-attr: true, max-count: 8192, doc: The changes. }
      - { name: author, type: binary, max-len: 8388608, doc: "A history-record with the person, the command, and the changes that it made outside the desired state." }
      - { name: restored, type: flag, doc: "The values come from a backup, which any release may have written, and are not validated." }
      - { name: rules, type: nest, nested-attributes: desired-text, doc: The access rules. }
      - { name: namespaces, type: nest, nested-attributes: desired-text, doc: "The directory's namespaces. None may be added or removed." }

  - name: desired-select
    doc: Find machines for a service. The response is that of ctl-select, with the agent's address, the rack and the site shown.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: agent, type: string, max-len: 15, required: true, doc: Name of the agent. }
      - { name: query, type: string, max-len: 4000, required: true, doc: It must not change claims. }

  - name: desired-ranked
    doc: Precedes the machines of a desired-select whose query orders them.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }

  - name: desired-leave-cancel
    doc: End a ctl-ring-leave that has not finished; for administrators.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
