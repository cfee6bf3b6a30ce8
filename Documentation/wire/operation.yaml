# SPDX-License-Identifier: GPL-2.0-or-later
name: operation
protocol: xos-wire
stored: [operation-record]
type-base: 0x3c00
doc: >-
  Requests to xosd about operations, and the jobs that xosd gives to xos-worker. A request carries a
  number; the response is any count of item messages with that number, then ctl-done.

imports: [program, vnode]

definitions:
  - name: operation-state
    type: enum
    doc: The state of an operation. It only moves down this list.
    entries:
      - name: queued
        doc: It waits for earlier operations.
      - name: running
        doc: It changes the grid, and later operations wait.
      - name: verifying
        doc: Its changes are complete, and it waits until they serve.
      - name: done
        doc: It has succeeded.
      - name: failed
        doc: It has failed. Changes that it had completed stay.
      - name: cancelled
        doc: It was cancelled. Changes that it had completed stay.
      - name: outdated
        doc: It has changed nothing, because its changes would have differed from the expected plan.
  - name: operation-job-kind
    type: enum
    doc: What a job of the worker does.
    entries:
      - name: apply
        doc: An attempt of an operation-submit.
      - name: query
        doc: The response to a grid-export, grid-diff or grid-history.
      - name: backup
        doc: Make, upload or delete this machine's scheduled backups, if that is due.
      - name: certificate
        doc: Carry out the acme-job in the request.
      - name: rebuild
        doc: Restore the backup that "xosctl init from" has left in the data directory, which the request names.
      - name: restore
        doc: An attempt of an operation-submit with "restore". Without a request, it only finishes or undoes the replacement.
  - name: operation-step
    type: enum
    doc: The step of a replacement that has begun last. It only moves down this list, and never from keeping to undoing.
    entries:
      - name: deleting
        doc: The previous group is deleted. Its replicas stay on their disks.
      - name: loading
        doc: The new group exists, but is not the requested one yet, even if it starts.
      - name: starting
        doc: The new group is the requested one if it is whole and starts.
      - name: keeping
        doc: The new group stays, and the previous one is erased.
      - name: undoing
        doc: The new group is deleted, and the previous one returns.
  - name: operation-uploads-max
    type: const
    value: 240
    doc: Descriptors that one operation can bring.
  - name: operation-phase-max
    type: const
    value: 300
    doc: Bytes of a phase.
  - name: operation-failure-max
    type: const
    value: 1024
    doc: Bytes of the reason for a failure.

attribute-sets:
  - name: operation-replacement
    doc: What any machine needs to finish or undo a restore in place.
    attributes:
      - { name: vnode, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: The name of the virtual node. }
      - { name: step, type: u32, enum: operation-step, required: true, doc: How far it is. }
      - { name: previous, type: u64, required: true, doc: The group that had the name. }
      - { name: created, type: u64, required: true, doc: The new group; 0 until it is known. }
      - { name: differs, type: flag, doc: The replay of the backup's log has given other results. }
  - name: operation-restore
    doc: The words of a restore in place. The backup is an upload.
    attributes:
      - { name: vnode, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: The name of the virtual node. }
      - { name: options, type: binary, max-len: 262144, multi-attr: true, max-count: 4096, doc: Those of the service or the program. }
      - { name: definition, type: flag, doc: Also restore the definition. }
      - { name: partial, type: flag, doc: Accept an incomplete backup. }
      - { name: with-keys, type: flag, doc: It is a part of "xosctl restore". }
  - name: operation-record
    doc: The value of an entry of the kind "operation". The entry is named by its number, in 20 digits.
    attributes:
      - { name: node, type: id, required: true, doc: "The owner, whose xosd has the input." }
      - { name: nonce, type: u64, required: true, doc: Identifies the input there. }
      - { name: machine, type: binary, max-len: 63, required: true, doc: The owner's name. }
      - { name: person, type: binary, max-len: 64, required: true, doc: Who submitted it. }
      - { name: command, type: string, max-len: 31, required: true, doc: What it does. }
      - { name: submitted, type: u64, required: true, doc: Seconds since 1970. }
      - { name: state, type: u32, enum: operation-state, required: true, doc: Its state. }
      - { name: attempts, type: u32, required: true, doc: Jobs that were started for it. Only the latest may write. }
      - { name: phase, type: binary, max-len: operation-phase-max, required: true, doc: The step that has begun last. }
      - { name: duty, type: flag, doc: xosd has started it. No other operation waits for it. }
      - { name: stored, type: flag, doc: Its update of the desired state has committed. }
      - { name: creating, type: flag, doc: The step creates a virtual node. }
      - { name: abortable, type: flag, doc: The step may be interrupted. }
      - { name: cancelling, type: flag, doc: It must begin no further step. }
      - { name: replacement, type: nest, nested-attributes: operation-replacement, doc: "With it, the operation outlives its owner." }
      - { name: ended, type: u64, required: true, doc: Seconds since 1970; 0 before its end. }
      - { name: version, type: u64, required: true, doc: "At its end, the version of its last change; 0 for none." }
      - { name: status, type: u32, required: true, doc: The exit status of its job; 0 if it ended without one. }
      - { name: failure, type: binary, max-len: operation-failure-max, required: true, doc: Why it has not succeeded. }
  - name: operation-file
    doc: A named input of an operation.
    attributes:
      - { name: name, type: binary, max-len: 8192, required: true, doc: Its name. }
      - { name: content, type: binary, max-len: 262144, required: true, doc: Its bytes. }
  - name: operation-image
    doc: The container image that a reference meant when the operation was submitted.
    attributes:
      - { name: name, type: binary, max-len: 8192, required: true, doc: The reference in its stored form. }
      - { name: digest, type: binary, max-len: 255, required: true, doc: Of its manifest. }
      - { name: config, type: nest, nested-attributes: prog-image, required: true, doc: Its configuration. }
  - name: grid-option
    doc: An option that changes, in the words of the grid file.
    attributes:
      - { name: option, type: binary, max-len: 4194304, required: true, doc: Its name. }
      - { name: before, type: binary, max-len: 4194304, doc: Its previous value. }
      - { name: after, type: binary, max-len: 4194304, doc: Its new value. }
  - name: grid-change
    doc: A change of one thing. It has no value of a secret.
    attributes:
      - { name: action, type: string, max-len: 15, required: true, doc: "added, changed or removed." }
      - { name: kind, type: string, max-len: 31, required: true, doc: What it is. }
      - { name: name, type: binary, max-len: 4096, required: true, doc: Its name. }
      - { name: effect, type: binary, max-len: 4096, doc: What clients notice. }
      - { name: options, type: nest, nested-attributes: grid-option, multi-attr: true, max-count: 65535, doc: Those that change. }

messages:
  - name: operation-upload
    doc: >-
      The descriptor beside this message belongs to the connection's next operation-submit; for
      administrators. It has no response.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }

  - name: operation-submit
    doc: Apply a grid file, or restore a virtual node; for administrators. The response is an operation-item, as soon as the entry is stored.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: document, type: binary, max-len: 4194304, required: true, doc: The grid file. }
      - { name: prune, type: flag, doc: Remove what it lacks. }
      - { name: nowait, type: flag, doc: Do not wait until the vips serve. }
      - { name: plan, type: string, max-len: 64, doc: The digest that its changes must have. }
      - { name: files, type: nest, nested-attributes: operation-file, multi-attr: true, max-count: 4096, doc: The certificates and keys that it names. }
      - { name: path, type: binary, max-len: 4096, doc: "The name of the grid file, for messages and relative names." }
      - { name: resolved, type: nest, nested-attributes: operation-file, multi-attr: true, max-count: 4096, doc: The service files and images that it means. }
      - { name: uploads, type: binary, max-len: 300, multi-attr: true, max-count: operation-uploads-max, doc: A name for each operation-upload. }
      - { name: person, type: binary, max-len: 64, doc: The account that runs the command. }
      - { name: timeout-ms, type: u32, doc: The timeout of the worker's requests. }
      - { name: json, type: flag, doc: The worker logs its errors as JSON. }
      - { name: restore, type: nest, nested-attributes: operation-restore, doc: "Do this instead; the document is empty, and the path is that of the backup." }

  - name: operation-show
    doc: The response has an operation-item for each operation, the oldest first.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: id, type: u64, doc: Only this one; the error is ENOENT if there is none. }
      - { name: wait-ms, type: u32, checks: {max: 30000}, doc: First wait this long for its end. }

  - name: operation-cancel
    doc: >-
      Begin no further step of an operation; for administrators. The response is an operation-item. The
      error is EALREADY if it has ended in another way.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: id, type: u64, required: true, doc: The operation. }

  - name: operation-item
    doc: One operation.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: id, type: u64, required: true, doc: Its number. }
      - { name: command, type: string, max-len: 31, required: true, doc: What it does. }
      - { name: state, type: u32, enum: operation-state, required: true, doc: Its state. }
      - { name: machine, type: string, max-len: 63, required: true, doc: Its owner. }
      - { name: person, type: binary, max-len: 64, required: true, doc: Who submitted it. }
      - { name: submitted, type: u64, required: true, doc: Seconds since 1970. }
      - { name: phase, type: binary, max-len: operation-phase-max, doc: The step that has begun last. }
      - { name: duty, type: flag, doc: xosd has started it. No other operation waits for it. }
      - { name: cancelling, type: flag, doc: It ends after this step. }
      - { name: ended, type: u64, doc: Seconds since 1970. }
      - { name: version, type: u64, doc: The version of its last change; absent if it has changed nothing. }
      - { name: status, type: u32, doc: "The exit status of xosctl, if the worker has reported the failure." }
      - { name: failure, type: binary, max-len: operation-failure-max, doc: Why it has not succeeded. }

  - name: operation-job
    doc: From xosd to the worker, in a file.
    attributes:
      - { name: kind, type: u32, enum: operation-job-kind, required: true, doc: What to do. }
      - { name: request, type: binary, max-len: 58720256, required: true, doc: The client's message. }
      - { name: remote, type: flag, doc: It came over HTTP. }
      - { name: person, type: binary, max-len: 64, required: true, doc: For the history. }
      - { name: id, type: u64, required: true, doc: The operation; 0 if the job has no entry. }
      - { name: attempt, type: u32, required: true, doc: The number of this job for it. }

  - name: operation-result
    doc: The last message in the output file of a job. A job without one has been killed.
    attributes:
      - { name: state, type: u32, enum: operation-state, required: true, doc: A final state. }
      - { name: status, type: u32, required: true, doc: An exit status of xosctl. }
      - { name: version, type: u64, required: true, doc: The version of its last change; 0 for none. }
      - { name: failure, type: binary, max-len: operation-failure-max, required: true, doc: Its first error. }
      - { name: settled, type: flag, doc: The replacement is finished or undone. }

  - name: grid-export
    doc: The response is a grid-document; for administrators.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: version, type: u64, doc: An earlier version. }

  - name: grid-document
    doc: The grid as a file.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: document, type: binary, max-len: 33554432, required: true, doc: YAML. }
      - { name: warnings, type: binary, max-len: 65536, doc: Lines of text. }

  - name: grid-diff
    doc: Compare a grid file with the grid; for administrators. The response is a grid-plan.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: document, type: binary, max-len: 4194304, required: true, doc: The grid file. }
      - { name: prune, type: flag, doc: Remove what it lacks. }
      - { name: files, type: nest, nested-attributes: operation-file, multi-attr: true, max-count: 4096, doc: The certificates and keys that it names. }

  - name: grid-plan
    doc: What an operation-submit would change.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: changed, type: flag, doc: There are changes. }
      - { name: plan, type: string, max-len: 64, required: true, doc: Their digest. }
      - { name: changes, type: nest, nested-attributes: grid-change, multi-attr: true, max-count: 8192, doc: In their order. }
      - { name: kept, type: string, max-len: 255, multi-attr: true, max-count: 65535, doc: The virtual nodes that are not pruned. }
      - { name: warnings, type: binary, max-len: 65536, doc: Lines of text. }

  - name: grid-history
    doc: The response has a grid-version for each record of the history, the oldest first; for administrators.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: last, type: u32, doc: Only this many of the latest. }

  - name: grid-version
    doc: One record of the history.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: version, type: u64, required: true, doc: The version that its changes made. }
      - { name: time, type: u64, required: true, doc: Seconds since 1970. }
      - { name: person, type: binary, max-len: 64, required: true, doc: Who made them; empty for an agent. }
      - { name: machine, type: string, max-len: 63, required: true, doc: Where. }
      - { name: command, type: binary, max-len: 64, required: true, doc: The first words of the command. }
      - { name: changes, type: nest, nested-attributes: grid-change, multi-attr: true, max-count: 16384, doc: What it changed. }
