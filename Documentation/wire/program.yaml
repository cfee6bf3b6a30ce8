# SPDX-License-Identifier: GPL-2.0-or-later
name: program
protocol: xos-wire
stored: [prog-spec, prog-claim, prog-file]
type-base: 0x2700
doc: >-
  Virtual nodes that run an unmodified program. Requests of xosctl (prog), messages between vnoded and
  xos-runner (run), and client connections between gateways (gw).
imports: [vnhost, vnode, volume]

definitions:
  - { name: prog-text-max, type: const, value: 1024, doc: "Longest path, check or message, in bytes." }
  - { name: prog-words-max, type: const, value: 12288, doc: "Most bytes of a command, and of its environment." }
  - { name: prog-piece-max, type: const, value: 57344, doc: Most bytes of changes or output in one request or reply. }
  - { name: run-data-max, type: const, value: 53248, doc: Most bytes in one run-input or run-output. }
  - { name: gw-window, type: const, value: 262144, doc: Unacknowledged bytes in one direction of a connection. }
  - { name: prog-ports-max, type: const, value: 16, doc: Most ports of a program. }
  - name: prog-source
    type: enum
    doc: The address from which a program sees its clients connect.
    entries:
      - { name: unset, doc: "Stored by a release before 0.5.0, and read as client." }
      - { name: local, doc: Loopback. }
      - { name: client, doc: Each client's own. }
  - name: prog-state
    type: enum
    doc: What a replica does with its program.
    entries:
      - { name: empty, doc: The volume is being filled. }
      - { name: standby, doc: This replica is not the primary. }
      - { name: starting, doc: The program does not accept connections yet. }
      - { name: running, doc: It serves. }
      - { name: draining, doc: Requests finish before a planned stop. }
      - { name: stopping, doc: It was told to exit. }
      - { name: failed, doc: It has ended and will be started again. }
      - { name: stopped, doc: An administrator has stopped it. }
  - name: run-role
    type: enum
    doc: What a descriptor is for.
    entries:
      - { name: output, doc: Pipe with the program's standard output and error. }
      - { name: device, doc: FUSE connection of the volume. }
      - { name: sockets, doc: Delivers TCP sockets of the program's network namespace. }
      - { name: listener, doc: Listening socket with a privileged port. }
      - { name: lease, doc: A timerfd that vnoded sets to the end of the lease. }
      - { name: image, doc: FUSE connection of the container image. }
      - { name: dns, doc: UDP socket of the program's name server. }
      - { name: calls, doc: Listening socket for the program's connections to other programs and to its name server. }
  - name: run-bound
    type: enum
    doc: A limit that xos-runner enforces.
    entries:
      - { name: dirty, doc: Unsynced data. }
      - { name: frozen, doc: Time without a lease. }
      - { name: memory, doc: The option memory. }
      - { name: scratch, doc: Files outside the volume. }
      - { name: stop, doc: The option stop-timeout. }
      - { name: uplink, doc: Heartbeats that xos-uplink has missed. }
  - name: gw-stage
    type: enum
    doc: How another machine continues an HTTP connection at a vip.
    entries:
      - { name: idle, doc: The program has seen none of the input. }
      - { name: request, doc: It may have seen the first request of the input. }
      - { name: upload, doc: It may have seen a request that is too long to copy. }
      - { name: response, doc: A response is incomplete. }
      - { name: closing, doc: The last response is complete. }

attribute-sets:
  - name: prog-port
    doc: A TCP port of a program.
    attributes:
      - { name: port, type: u16, required: true, doc: Where the program listens. }
      - { name: listen, type: u16, required: true, doc: "Where clients connect on the machines, or 0." }

  - name: prog-claim
    doc: The value of an entry of kind program-claim in the desired state, which has the name of the program.
    attributes:
      - { name: group, type: u64, required: true, doc: The entry is void unless this group has the name. }
      - { name: ports, type: nest, nested-attributes: prog-port, multi-attr: true, max-count: prog-ports-max, doc: Its ports. }
      - { name: reserved, type: u32, multi-attr: true, max-count: 48, doc: "Ports on the machines, also those of a fallback and of a requested change." }
      - { name: memory, type: u64, required: true, doc: "As in prog-spec; 0 while it is stopped." }
      - { name: cpu, type: u32, required: true, doc: Likewise. }
      - { name: http, type: flag, doc: As in prog-spec. }
      - { name: source-unset, type: flag, doc: "Stored by release 0.4.0, and ignored." }
      - { name: hostname-unset, type: flag, doc: It sees the host name of its machine. }
      - { name: https, type: string, max-len: prog-text-max, doc: As in prog-spec. }
      - { name: vip, type: addr, doc: With https - as in prog-spec. }
      - { name: stopped, type: flag, doc: As in prog-spec. }
      - { name: secrets, type: u32, multi-attr: true, max-count: 24, doc: "CRC-32C of the name of each secret, also of a fallback and of a requested change." }
      - { name: more-secrets, type: flag, doc: That list is incomplete. }

  - name: prog-image
    doc: The configuration of a container image. Each element of a list ends with NUL.
    attributes:
      - { name: architecture, type: string, max-len: 32, required: true, doc: Such as amd64. }
      - { name: entrypoint, type: binary, max-len: prog-words-max, required: true, doc: Arguments before the command. }
      - { name: command, type: binary, max-len: prog-words-max, required: true, doc: Default command. }
      - { name: env, type: binary, max-len: prog-words-max, required: true, doc: NAME=VALUE pairs. }
      - { name: user, type: string, max-len: 64, required: true, doc: "USER[:GROUP], or empty for root." }
      - { name: workdir, type: string, max-len: prog-text-max, required: true, doc: "Working directory, or empty." }
      - { name: stop-signal, type: u32, checks: {max: 64}, required: true, doc: "Tells it to exit, or 0." }
      - { name: ports, type: string, max-len: prog-text-max, required: true, doc: "TCP ports in ascending order, with commas." }
      - { name: volumes, type: binary, max-len: prog-text-max, required: true, doc: Directories for data. }

  - name: prog-place
    doc: The SquashFS of a container image in the annex of a volume.
    attributes:
      - { name: id, type: u64, required: true, doc: Random number of the upload. }
      - { name: offset, type: u64, required: true, doc: "First byte, from the start of the annex." }
      - { name: length, type: u64, required: true, doc: Number of bytes. }

messages:
  - name: prog-spec
    doc: >-
      How a program is run. It is stored with the volume,
      and in backups.
    attributes:
      - { name: command, type: binary, max-len: prog-words-max, required: true, doc: "Arguments, each ended by NUL; empty for those of the image." }
      - { name: env, type: binary, max-len: prog-words-max, required: true, doc: "NAME=VALUE pairs, each ended by NUL." }
      - { name: data, type: string, max-len: prog-text-max, required: true, doc: Where the program sees its directory; empty if it has no volume. }
      - { name: user, type: string, max-len: 64, required: true, doc: Account that runs it; empty for that of the image. }
      - { name: port, type: u16, required: true, doc: "Its first port, to which check, http, proxy and vip apply; 0 if it has none." }
      - { name: listen, type: u16, required: true, doc: "Where clients of that port connect on the machines, or 0." }
      - { name: check, type: string, max-len: prog-text-max, required: true, doc: "Shell command or HTTP path that tests it, or empty." }
      - { name: http, type: flag, doc: Clients speak HTTP. }
      - { name: proxy, type: flag, doc: Connections begin with a PROXY protocol header. }
      - { name: vip, type: addr, doc: Distributed server at which clients also connect. }
      - { name: secrets, type: binary, max-len: 4096, doc: "VARIABLE=SECRET pairs, each ended by NUL." }
      - { name: secret-files, type: binary, max-len: 4096, doc: "PATH=SECRET pairs, each ended by NUL." }
      - { name: more-ports, type: nest, nested-attributes: prog-port, multi-attr: true, max-count: 15, doc: The ports after the first. }
      - { name: source, type: u32, enum: prog-source, doc: The address of its clients. }
      - { name: hostname, type: string, max-len: 64, doc: "Its host name; by default that of its machine." }
      - { name: stop-signal, type: u32, checks: {max: 64}, doc: Tells it to exit. }
      - { name: stop-timeout, type: u32, doc: Seconds from that signal until it is killed. }
      - { name: start-timeout, type: u32, doc: Seconds that a start may go without progress. }
      - { name: image, type: string, max-len: prog-text-max, doc: "OCI image, as the administrator named it." }
      - { name: image-digest, type: string, max-len: 135, doc: The digest to which the grid has pinned it. }
      - { name: memory, type: u64, doc: Memory limit in bytes. }
      - { name: cpu, type: u32, doc: CPU limit in thousandths of a CPU. }
      - { name: stopped, type: flag, doc: It is not to run. }
      - { name: nosync, type: flag, doc: Its output does not wait for a sync of the volume. }
      - { name: fallback, type: binary, max-len: vol-meta-max, doc: "The prog-spec to which the primary returns if this one does not start. If it is empty, the program is then deleted." }
      - { name: confirms, type: u64, doc: "This version only drops the fallback of that one, and restarts nothing." }
      - { name: undone, type: binary, max-len: prog-text-max, doc: Why the primary has returned to this prog-spec. }
      - { name: tried, type: u32, doc: With confirms or undone - the CRC-32C of the previous version. }
      - { name: image-config, type: nest, nested-attributes: prog-image, doc: The defaults of its image. }
      - { name: image-place, type: nest, nested-attributes: prog-place, doc: Where that is stored. }
      - { name: entrypoint, type: string, max-len: prog-text-max, doc: Replaces the entrypoint and the command of the image; may be empty. }
      - { name: shared-parents, type: flag, doc: "It gets the machine's directories above its volume. Implied if there is no hostname." }
      - { name: shares-ports, type: flag, doc: "In version 1 - it had these ports before its restore, so it gets them even if they are reserved." }
      - { name: https, type: string, max-len: prog-text-max, doc: "Host names, separated by commas. Each is a site at the vip, which the program then shares." }
      - { name: format, type: u32, doc: "2 since release 0.5.0. Without it, nosync, shared-tmp, local-ports and volatile-files follow from the other attributes." }
      - { name: shared-tmp, type: flag, doc: It gets the machine's temporary directories. }
      - { name: local-ports, type: string, max-len: prog-text-max, doc: "Ports that it reaches on the machine's loopback: numbers with commas, or all." }
      - { name: volatile-files, type: flag, doc: "It may create files in the private copies of the machine's directories, and in a HOME without a volume." }
      - { name: migrated, type: u32, doc: "The options that it has only because of the migration to format 2, as bits of enum spec_migrated." }

  - name: prog-request
    doc: Control request, answered by vctl-reply. With an error, the reply's data is a text. With here, the body may be a prog-spec; the reply is the address at which this machine would listen for it.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: name, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: Name of the virtual node. }
      - { name: body, type: binary, max-len: vh-args-max, required: true, doc: "A prog-query, prog-load, prog-logs, prog-move, prog-sync, vol-config or vol-fetch." }
      - { name: here, type: flag, doc: For the local replica instead of the leader. }
      - { name: group, type: u64, doc: "Unless 0, the request fails with EIDRM if another group has the name." }

  - name: prog-query
    doc: Answered by prog-status.
    attributes: []

  - name: prog-status
    doc: A program as one replica sees it.
    attributes:
      - { name: group, type: u64, required: true, doc: Identity of the group. }
      - { name: node, type: addr, required: true, doc: The vnoded that responds. }
      - { name: term, type: u64, required: true, doc: "Term in which it is the primary, or 0." }
      - { name: state, type: u32, enum: prog-state, required: true, doc: What it does. }
      - { name: state-ms, type: u64, required: true, doc: For how long. }
      - { name: version, type: u64, required: true, doc: As in vol-config. }
      - { name: started, type: u64, required: true, doc: Version that was last started here. }
      - { name: spec, type: binary, max-len: vol-meta-max, required: true, doc: The prog-spec. }
      - { name: size, type: u64, required: true, doc: Bytes of the volume. }
      - { name: available, type: u64, doc: Free bytes of its file system. }
      - { name: failures, type: u32, required: true, doc: Consecutive failures of that version here. }
      - { name: problem, type: binary, max-len: prog-text-max, required: true, doc: "What is wrong, or empty." }
      - { name: current, type: addr, multi-attr: true, max-count: 16, doc: Replicas that follow the log. }
      - { name: lagging, type: addr, multi-attr: true, max-count: 16, doc: Replicas that are silent or are being copied. }
      - { name: leaderless, type: flag, doc: It knows no leader. }
      - { name: syncs, type: u64, required: true, doc: Syncs that it has begun for a prog-sync. }
      - { name: port-taken, type: flag, doc: Its gateway cannot listen. }
      - { name: upgraded, type: flag, doc: "Always set, because xosctl of release 0.4.0 reads it." }
      - { name: secrets, type: u64, doc: Version of the newest secret with which it was last started here. }

  - name: prog-load
    doc: First contents of a volume. Without changes, succeeds when the earlier ones are committed.
    attributes:
      - { name: term, type: u64, required: true, doc: "From prog-status. In another term the request fails with ESTALE." }
      - { name: changes, type: binary, max-len: prog-piece-max, required: true, doc: A sequence of vol-change messages. }

  - name: prog-logs
    doc: Requests the program's output, and is the reply.
    attributes:
      - { name: source, type: u64, required: true, doc: Identifies the buffer that the position refers to. }
      - { name: position, type: u64, required: true, doc: Next byte to read. }
      - { name: text, type: binary, max-len: prog-piece-max, required: true, doc: Output. }

  - name: prog-move
    doc: Stop the program and transfer the leadership.
    attributes:
      - { name: term, type: u64, required: true, doc: From prog-status. In another term nothing is done. }
      - { name: to, type: addr, doc: The vnoded of the next primary. }

  - name: prog-sync
    doc: Commit what the program has written without syncing it.
    attributes:
      - { name: term, type: u64, required: true, doc: From prog-status. In another term nothing is done. }
      - { name: syncs, type: u64, required: true, doc: From prog-status. }

  - name: prog-file
    doc: Start of a backup file. vol-packed messages follow (vol-change in format 1), then a vol-config, then the CRC-32C of all of this.
    attributes:
      - { name: version, type: u32, required: true, doc: Format of the file. }
      - { name: name, type: string, min-len: 1, max-len: vn-name-max, required: true, doc: Name of the virtual node. }
      - { name: replicas, type: u32, required: true, doc: As in deploy-entry. }
      - { name: where, type: string, max-len: 2048, required: true, doc: As in deploy-entry. }
      - { name: alone, type: flag, doc: As in vctl-file. From format 3. }

  - name: run-start
    doc: First message to xos-runner. Closing the connection kills the program.
    attributes:
      - { name: spec, type: binary, max-len: vol-meta-max, required: true, doc: The prog-spec. }
      - { name: verify, type: flag, doc: Only check that this machine could run it. }
      - { name: listen, type: addr, doc: With verify - also open this listening socket. }
      - { name: files, type: binary, max-len: 65536, doc: "Secret files: PATH=CONTENTS pairs, each ended by NUL." }
      - { name: lease, type: flag, doc: The program may run only under a lease. }

  - name: run-descriptor
    doc: Comes with a file descriptor.
    attributes:
      - { name: role, type: u32, enum: run-role, required: true, doc: What it is for. }

  - name: run-ready
    doc: The program accepts connections and has passed its check.
    attributes:
      - { name: addr, type: addr, required: true, doc: Its address in its network namespace. }

  - name: run-usage
    doc: State of the file system.
    attributes:
      - { name: available, type: u64, required: true, doc: "Free bytes; 0 if no inode is free." }

  - name: run-sync
    doc: Requests syncfs(2), and reports its success.
    attributes: []

  - name: run-stop
    doc: Have the program exit, and unmount.
    attributes: []

  - name: run-failed
    doc: The program cannot start or has ended.
    attributes:
      - { name: text, type: binary, max-len: prog-text-max, required: true, doc: Why. }
      - { name: setup, type: flag, doc: The cause lies in this machine. }

  - name: gw-segment
    doc: Part of a client's connection, between its gateway and the primary's.
    attributes:
      - { name: group, type: u64, required: true, doc: Identity of the group. }
      - { name: stream, type: u64, required: true, doc: Receiving end. The program's end has the client's number plus 1. }
      - { name: offset, type: u64, required: true, doc: "Bytes sent before; the end of the stream counts as one." }
      - { name: consumed, type: u64, required: true, doc: Bytes of the other direction that were written to the socket. }
      - { name: data, type: binary, max-len: gw-window, required: true, doc: Bytes. }
      - { name: end, type: flag, doc: No more bytes follow. }
      - { name: reset, type: flag, doc: The sender's end no longer exists. }
      - { name: client, type: addr, doc: Requests a connection for this client. }
      - { name: server, type: addr, doc: Address to which it has connected. }
      - { name: request, type: flag, doc: The connection carries one HTTP request and has not been upgraded. }
      - { name: port, type: u16, doc: "With client - the program's port; by default its first." }
      - { name: origin, type: u64, doc: "Group of the sending end, if that is another one." }
      - { name: sequence, type: u64, doc: Counts the segments of all connections between these two ends. }
      - { name: probe, type: flag, doc: Requests a segment in response. }
      - { name: vip, type: addr, doc: "With client, between relays - the vip whose drain waits for the connection." }

  - name: gw-http
    doc: State of an HTTP connection at a vip, for a copy or a move.
    attributes:
      - { name: stage, type: u32, enum: gw-stage, required: true, doc: How far it is. }

  - name: run-warning
    doc: The program runs without a limit or a protection.
    attributes:
      - { name: text, type: binary, max-len: prog-text-max, required: true, doc: "Which, and why." }
      - { name: bound, type: u32, enum: run-bound, doc: "Instead of a text: it has reached this limit, which vnoded counts." }

  - name: prog-exec
    doc: >-
      One step of a command that runs beside the program, and the reply. The primary repeats its reply to
      a repeated step.
    attributes:
      - { name: session, type: u64, required: true, doc: "From the reply to a request with 0, which runs nothing yet." }
      - { name: step, type: u64, required: true, doc: Counts from 1. }
      - { name: packet, type: binary, max-len: prog-piece-max, required: true, doc: "A run-input, in the reply a run-output; or empty." }
      - { name: full, type: flag, doc: In the reply - the packet was not taken. }
      - { name: close, type: flag, doc: End the session and its command. }

  - name: run-exec
    doc: Comes with a socket for the run-input and run-output messages of one command.
    attributes: []

  - name: run-input
    doc: For a command that runs beside the program.
    attributes:
      - { name: data, type: binary, max-len: run-data-max, required: true, doc: "Standard input; in the first message the arguments, each ended by NUL." }
      - { name: end, type: flag, doc: End of the input. }
      - { name: terminal, type: binary, max-len: 64, doc: "In the first message - use a terminal, with this TERM." }
      - { name: rows, type: u16, required: true, doc: Height of the terminal. }
      - { name: columns, type: u16, required: true, doc: Its width. }

  - name: run-output
    doc: From such a command.
    attributes:
      - { name: data, type: binary, max-len: run-data-max, required: true, doc: Output. }
      - { name: error, type: flag, doc: It is standard error. }
      - { name: status, type: u32, doc: "In the last message - the exit status, or 128 plus a signal." }

  - name: run-progress
    doc: Sent every second while the program starts.
    attributes:
      - { name: cpu-ms, type: u64, required: true, doc: CPU time of its processes. }

  - name: prog-output
    doc: The program's output, from the leader to another replica.
    attributes:
      - { name: group, type: u64, required: true, doc: Identity of the group. }
      - { name: source, type: u64, required: true, doc: As in prog-logs. }
      - { name: position, type: u64, required: true, doc: Of the first byte. }
      - { name: text, type: binary, max-len: prog-piece-max, required: true, doc: Empty in a replica's request for the output from that position on. }
      - { name: requested, type: flag, doc: This is the response to such a request. }

  - name: prog-store
    doc: Part of a container image. The reply is the same without data, and has the offset of the place.
    attributes:
      - { name: place, type: nest, nested-attributes: prog-place, required: true, doc: The primary chooses its offset. }
      - { name: position, type: u64, required: true, doc: "Bytes sent before. 0 begins an upload and cancels any other; ESTALE means begin again." }
      - { name: data, type: binary, max-len: prog-piece-max, required: true, doc: Whole blocks; empty after the last. }

  - name: gw-locate
    doc: A gateway queries the replicas of a program that its own program calls. Only the leader responds.
    attributes:
      - { name: group, type: u64, required: true, doc: Receiving group. }
      - { name: origin, type: u64, required: true, doc: Sending group. }
      - { name: term, type: u64, required: true, doc: "0 in the query; the leader's term in the response." }
