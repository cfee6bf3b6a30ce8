# SPDX-License-Identifier: GPL-2.0-or-later
name: deploy
protocol: xos-wire
stored: [deploy-entry, deploy-spec, deploy-definition, deploy-tombstone, deploy-secret-trial, deploy-data, deploy-info]
type-base: 0x2300
doc: >-
  The life cycle of virtual nodes. Messages with a seq travel on the control socket of vnoded, the
  others between agents.
imports: [vnhost, vnode, volume]

definitions:
  - name: deploy-where-max
    type: const
    value: 2048
    doc: Longest placement query, in bytes.
  - name: deploy-part-max
    type: const
    value: 98304
    doc: Bytes of a service file in one message.
  - name: deploy-text-max
    type: const
    value: 400
    doc: Longest description of a failure, in bytes.
  - name: deploy-kept-seconds
    type: const
    value: 259200
    doc: How long the replicas of a deleted virtual node are kept.

attribute-sets:
  - name: deploy-member
    doc: A voting replica.
    attributes:
      - { name: addr, type: addr, required: true, doc: Address of its vnoded. }
      - { name: machine, type: string, max-len: 63, required: true, doc: Name of its machine; empty if unknown. }
      - { name: in-roster, type: u8, doc: "1 if xosd has listed the machine as a member, 0 if not; absent until checked." }

  - name: deploy-entry
    doc: The value of an entry of kind vnode in the desired state. The entry has the name of the virtual node.
    attributes:
      - { name: group, type: u64, required: true, doc: Identity of the group. }
      - { name: origin, type: u64, required: true, doc: "Origin of the desired state that it was written to, or 0." }
      - { name: members, type: nest, nested-attributes: deploy-member, multi-attr: true, max-count: vn-members-max, doc: Its voters. }
      - { name: replicas, type: u32, required: true, checks: {max: 7}, doc: Number of replicas to maintain; 0 if they are placed by hand. }
      - { name: where, type: string, max-len: deploy-where-max, required: true, doc: Query that selects their machines. }
      - { name: moving, type: flag, doc: "The query has changed, and replicas may still be on machines that do not match." }
      - { name: creator, type: addr, required: true, doc: The vnoded that claimed the name. }
      - { name: follows-spec, type: flag, doc: "The replicas and the query are a copy of the deploy-spec, which takes precedence. Absent only in stored entries of release 0.3.0." }

  - name: deploy-spec
    doc: The value of an entry of kind vnode-spec. A virtual node that is placed by hand has none.
    attributes:
      - { name: replicas, type: u32, required: true, checks: {max: 7}, doc: Number of replicas to maintain. }
      - { name: where, type: string, max-len: deploy-where-max, required: true, doc: Query that selects their machines. }

  - name: deploy-definition
    doc: The value of an entry of kind secret-program or secret-service. The entry has the name of the virtual node.
    attributes:
      - { name: program, type: binary, max-len: vol-meta-max, doc: "A prog-spec, without its trial and the place of its image." }
      - { name: size, type: u64, doc: Bytes of the program's volume. }
      - { name: service, type: nest, nested-attributes: vn-about, doc: A service. }
      - { name: placement, type: nest, nested-attributes: deploy-spec, required: true, doc: With 0 replicas if they are placed by hand. }
      - { name: operation, type: u64, doc: "The operation that has stored it, and puts it in force." }

  - name: deploy-kept
    doc: What brings a deleted virtual node back.
    attributes:
      - { name: name, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: Its name. }
      - { name: time, type: u64, required: true, doc: "When it was deleted, in seconds since the epoch." }
      - { name: entry, type: nest, nested-attributes: deploy-entry, required: true, doc: Its last entry. }
      - { name: claim, type: binary, max-len: 2048, doc: The last prog-claim of a program. }

  - name: deploy-tombstone
    doc: The value of an entry of kind vnode-ended. The entry is named by the group, in 16 hexadecimal digits.
    attributes:
      - { name: origin, type: u64, required: true, doc: As in deploy-entry. }
      - { name: superseded, type: flag, doc: "A restore has taken its name. Its replicas keep their data; without this flag they are deleted." }
      - { name: kept, type: nest, nested-attributes: deploy-kept, doc: The deleted replicas are closed and kept; without it they are erased. }

  - name: deploy-secret-trial
    doc: The value of an entry of kind secret-trial, which has the name of a secret whose new value may still be undone.
    attributes:
      - { name: previous, type: binary, min-len: 1, max-len: 8192, required: true, doc: The value to return to. }
      - { name: tried, type: u32, required: true, doc: CRC-32C of the new value. The entry is void with another one. }
      - { name: until, type: u64, required: true, doc: "It is also void from then on, in seconds since the epoch." }
      - { name: programs, type: binary, max-len: 65536, required: true, doc: "Those that have not yet started with the new value, each followed by a NUL." }

  - name: deploy-part
    doc: Part of a service file.
    attributes:
      - { name: file, type: string, max-len: vh-path-max, required: true, doc: "NAME@SHA256." }
      - { name: size, type: u32, required: true, doc: Size of the file. }
      - { name: offset, type: u32, required: true, doc: Position of the part. }
      - { name: data, type: binary, max-len: deploy-part-max, required: true, doc: Its bytes. }

messages:
  - name: deploy-query
    doc: Requests a deploy-status. It is repeated for as long as the sender is interested.
    attributes:
      - { name: ticket, type: u64, required: true, doc: Identifies the survey. }
      - { name: group, type: u64, required: true, doc: "The group to report on, or 0." }
      - { name: name, type: string, max-len: vn-name-max, required: true, doc: "The name to report on if the receiver has no replica of that group, or empty." }
      - { name: file, type: string, max-len: vh-path-max, required: true, doc: "A service file that the receiver needs and may fetch from the sender, or empty." }
      - { name: load, type: flag, doc: Test that this file loads the replica's snapshot. }
      - { name: claim, type: binary, max-len: 2048, doc: As in deploy-create. }

  - name: deploy-status
    doc: The state of a vnoded and of one of its replicas.
    attributes:
      - { name: ticket, type: u64, required: true, doc: As in the query. }
      - { name: group, type: u64, required: true, doc: Group of the replica; 0 if there is none. }
      - { name: claiming, type: u64, required: true, doc: "Group for which the sender is claiming the name, or 0." }
      - { name: applied, type: u64, required: true, doc: Last entry that the replica has applied. }
      - { name: leader, type: flag, doc: The replica leads. }
      - { name: counts, type: flag, doc: It knows a leader and has lost no data. }
      - { name: started, type: flag, doc: "Its service has started, or the policy runs none here." }
      - { name: runs-file, type: flag, doc: Its service has switched to the file of the query. }
      - { name: broken, type: flag, doc: Its service does not run. }
      - { name: drained, type: flag, doc: The machine is drained. }
      - { name: full, type: flag, doc: The vnoded has reached its groups-max. }
      - { name: file-error, type: u32, required: true, doc: "0 if the file is ready, EINPROGRESS, or another errno." }
      - { name: file-digest, type: u64, required: true, doc: "With load - the first 8 bytes of the SHA-256 of an installed file." }
      - { name: failure, type: binary, max-len: deploy-text-max, required: true, doc: The reason for file-error or broken. }
      - { name: hints, type: addr, multi-attr: true, max-count: vn-members-max, doc: Where a sender without a replica has last seen that name. }
      - { name: kept, type: flag, doc: The sender keeps a closed replica of the deleted group. }

  - name: deploy-fetch
    doc: Requests a deploy-data. A receiver without the file does not reply.
    attributes:
      - { name: file, type: string, max-len: vh-path-max, required: true, doc: "NAME@SHA256." }
      - { name: offset, type: u32, required: true, doc: First byte that is missing. }

  - name: deploy-orphan
    doc: A replica without a leader asks whether it is still a member. If not, the leader sends it a vn-leave.
    attributes:
      - { name: group, type: u64, required: true, doc: Identity of the group. }
      - { name: replica, type: nest, nested-attributes: vn-member, required: true, doc: The replica. }
      - { name: term, type: u64, required: true, doc: Its term. }
      - { name: last, type: u64, doc: "Its last log index, if its log makes it a member." }
      - { name: relayed, type: flag, doc: A follower has passed the message to its leader. }

  - name: deploy-command
    doc: A control request that the sender has authorised, for a vnoded that has a replica.
    attributes:
      - { name: ticket, type: u64, required: true, doc: Identifies the command. }
      - { name: request, type: binary, max-len: 4096, doc: The request. Absent in a keepalive. }

  - name: deploy-response
    doc: One message of the response to a deploy-command.
    attributes:
      - { name: ticket, type: u64, required: true, doc: Identifies the command. }
      - { name: message, type: binary, max-len: 131072, doc: The message. Absent in the reply to a keepalive. }

  - name: deploy-data
    doc: Part of a service file. It is the reply to deploy-fetch and deploy-download, a request to store the part, and a record of a backup.
    attributes:
      - { name: seq, type: u32, required: true, doc: "Number of the request, or 0." }
      - { name: part, type: nest, nested-attributes: deploy-part, required: true, doc: The part. }

  - name: deploy-download
    doc: Read a service file of a virtual node. Answered by deploy-data.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: name, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: Name of the virtual node. }
      - { name: file, type: string, max-len: vh-path-max, required: true, doc: "NAME@SHA256." }
      - { name: offset, type: u32, required: true, doc: Position of the part. }
      - { name: at, type: addr, doc: As in deploy-info. }

  - name: deploy-import
    doc: Make a file of the service directory available by its hash. Answered by a deploy-data without bytes.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: name, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: The virtual node that will use it. }
      - { name: file, type: string, max-len: vh-path-max, required: true, doc: Name of the file. }

  - name: deploy-create
    doc: Select machines and create a virtual node on them. Answered like vctl-create.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: about, type: nest, nested-attributes: vn-about, required: true, doc: Its definition. }
      - { name: replicas, type: u32, required: true, checks: {max: 7}, doc: "Number of replicas; 0 for three, starting with fewer if need be." }
      - { name: where, type: string, max-len: deploy-where-max, required: true, doc: Query that selects the machines. }
      - { name: wait-ms, type: u32, required: true, doc: As in vctl-create. }
      - { name: prefer, type: addr, multi-attr: true, max-count: vn-members-max, doc: "The vnodeds to select first, if they match the query." }
      - { name: claim, type: binary, max-len: 2048, doc: The prog-claim of a new program. }

  - name: deploy-place
    doc: Change the placement. Answered by deploy-placed.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: name, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: Name of the virtual node. }
      - { name: replicas, type: u32, required: true, checks: {max: 7}, doc: Number of replicas; 0 to keep it. }
      - { name: where, type: string, max-len: deploy-where-max, doc: The query; absent to keep it. }

  - name: deploy-placed
    doc: The new placement is stored.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: version, type: u64, required: true, doc: Version of the desired state. }

  - name: deploy-describe
    doc: Requests a deploy-info from the leader, or from another replica if there is no leader.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: name, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: Name of the virtual node. }
      - { name: item, type: flag, doc: Send that replica's vctl-item after it. }
      - { name: about, type: flag, doc: Include the definition. An operator needs the permission place. }

  - name: deploy-info
    doc: The files and the placement of a virtual node; also a record of a backup.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: at, type: addr, doc: "The vnoded that replies, unless it is the client's own." }
      - { name: file, type: string, max-len: vh-path-max, required: true, doc: The current service file. }
      - { name: snapshot-file, type: string, max-len: vh-path-max, required: true, doc: The one that wrote the latest snapshot. }
      - { name: replicas, type: u32, required: true, doc: As in deploy-entry. }
      - { name: where, type: string, max-len: deploy-where-max, required: true, doc: As in deploy-entry. }
      - { name: settled, type: u64, required: true, doc: "The version of the desired state if the replicas are placed accordingly, otherwise 0." }
      - { name: started, type: flag, doc: As in deploy-status. }
      - { name: failure, type: binary, max-len: deploy-text-max, required: true, doc: Why the service has not started. }
      - { name: problem, type: binary, max-len: deploy-text-max, required: true, doc: Why the replicas cannot be placed. }
      - { name: about, type: nest, nested-attributes: vn-about, doc: "The definition, if it was requested and is known." }

  - name: deploy-list
    doc: Requests a deploy-name for each virtual node that is registered in the grid or has a replica here.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }

  - name: deploy-name
    doc: A virtual node.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: name, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: Its name. }

  - name: deploy-list-deleted
    doc: Requests a deploy-deleted for each virtual node that can be brought back.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }

  - name: deploy-deleted
    doc: A deleted virtual node.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: name, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: Its name. }
      - { name: group, type: u64, required: true, doc: Identity of its group. }
      - { name: time, type: u64, required: true, doc: As in deploy-kept. }

  - name: deploy-undelete
    doc: Bring a deleted virtual node back, or erase its data.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: name, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: Its name. }
      - { name: group, type: u64, doc: Which one of that name; by default the last that was deleted. }
      - { name: purge, type: flag, doc: Erase it. }
      - { name: shared, type: flag, doc: Bring a program back although another has one of its ports or host names. }

  - name: deploy-reopen
    doc: The receiver opens its kept replica. It is repeated while the receiver's deploy-status reports one.
    attributes:
      - { name: group, type: u64, required: true, doc: Identity of the group. }
      - { name: version, type: u64, required: true, doc: "A version of the desired state without the group's tombstone, or 0." }
