# SPDX-License-Identifier: (GPL-2.0 WITH Linux-syscall-note) OR BSD-3-Clause
---
name: xos_handoff
protocol: genetlink
uapi-header: linux/xos_handoff.h

doc: |
  Control of the handoff module: one IP address (vip) in front of a group of
  servers (members), and the gates through which the packets of a connection
  pass while it moves from one member to another.

  IPv4 addresses are given in their IPv4-mapped form. The members of a vip have
  addresses of one family, which need not be that of the vip.

  Everything belongs to one network namespace. The tables survive the process
  that filled them. Changes are fenced by a generation number: a writer claims
  a generation, each change carries it, and a change that carries any other
  than the claimed one is refused. Every refusal carries an extended
  acknowledgment that names the attribute.

definitions:
  -
    name: addr-len
    type: const
    value: 16
    doc: Bytes of an IPv6 address.
  -
    name: seed-len
    type: const
    value: 16
    doc: Bytes of a vip's hash seed.
  -
    name: vip-max
    type: const
    value: 64
    doc: Largest number of vips in a network namespace.
  -
    name: member-max
    type: const
    value: 128
    doc: Largest number of members of a vip.
  -
    name: open-ports-len
    type: const
    value: 128
    doc: Largest size of a vip's list of open ports, in bytes.
  -
    name: weight-max
    type: const
    value: 1000
    doc: Largest weight of a member.
  -
    name: udp-port
    type: const
    value: 4754
    doc: Destination port of the UDP tunnel (GRE in UDP, RFC 8086).
  -
    name: probe-priority
    type: const
    value: 311558144
    doc: A local client with this SO_PRIORITY reaches its own machine through the uplink.
  -
    name: clients-default
    type: const
    value: 262144
    doc: Initial value of the setting clients-max.
  -
    name: gates-default
    type: const
    value: 65536
    doc: Initial value of the setting gates-max.
  -
    name: bindings-default
    type: const
    value: 65536
    doc: Initial value of the setting bindings-max.
  -
    name: hold-packets-default
    type: const
    value: 1024
    doc: Initial value of the setting hold-packets-max.
  -
    name: hold-bytes-default
    type: const
    value: 4194304
    doc: Initial value of the setting hold-bytes-max.
  -
    name: hold-bytes-all-default
    type: const
    value: 67108864
    doc: Initial value of the setting hold-bytes-all-max.
  -
    name: setting-max
    type: const
    value: 1073741824
    doc: Largest value of a setting.
  -
    name: vip-flags
    type: flags
    doc: What this network namespace does for a vip.
    entries:
      -
        name: contact
        doc: Steer what clients send to the vip to its members.
      -
        name: member
        doc: Serve the vip, take tunnelled packets of it from other members.
      -
        name: reverse
        doc: |
          Send what leaves from the vip through the contact node, in a tunnel: a filter of source
          addresses on the way lets nobody else use the vip.
      -
        name: udp
        doc: |
          Send through the UDP tunnel between IPv6 members too. Both tunnel formats
          are always accepted.
      -
        name: per-connection
        doc: Choose a member for each connection instead of each client address.
  -
    name: member-flags
    type: flags
    doc: Properties of a member.
    entries:
      -
        name: local
        doc: The member is this network namespace; its care-of address is ours.
  -
    name: member-state
    type: enum
    doc: What the contact node may give to a member.
    entries:
      -
        name: active
        doc: New connections and those that it has.
      -
        name: draining
        doc: Only the connections that it has.
      -
        name: down
        doc: Nothing; what it had goes to the other members, who reset it.
  -
    name: client-state
    type: enum
    doc: How far an entry of the client table has come.
    entries:
      -
        name: new
        doc: One packet was seen; forgotten soon if no second one comes.
      -
        name: live
        doc: More than one packet was seen, or an agent set the entry.
      -
        name: closing
        doc: A connection of which the client has sent FIN or RST.
  -
    name: gate-in
    type: enum
    doc: What happens to packets of a connection that arrive.
    entries:
      -
        name: local
        doc: Delivered here, as without a gate.
      -
        name: hold
        doc: Queued, in order, until the gate changes.
      -
        name: divert
        doc: Sent to another member through a tunnel.
      -
        name: drop
        doc: Dropped and counted.
  -
    name: gate-out
    type: enum
    doc: What happens to packets of a connection that leave.
    entries:
      -
        name: pass
        doc: Sent, as without a gate.
      -
        name: drop
        doc: Dropped and counted, so that nothing of a frozen connection escapes.

attribute-sets:
  -
    name: writer
    attributes:
      -
        name: generation
        type: u64
        checks:
          min: 1
        doc: |
          Generation of the writer. Greater than any before it in this network
          namespace; without it the kernel takes the next one.
      -
        name: force
        type: flag
        doc: Take over although the socket of the present writer is open.
      -
        name: port-id
        type: u32
        doc: Netlink port of the socket that made the claim.
      -
        name: alive
        type: flag
        doc: That socket is still open.
      -
        name: pad
        type: pad
  -
    name: vip
    attributes:
      -
        name: generation
        type: u64
        doc: Generation of the writer; goes with each change.
      -
        name: addr
        type: binary
        display-hint: ipv6
        checks:
          exact-len: addr-len
        doc: The distributed server's address (home address).
      -
        name: port
        type: u16
        doc: TCP port in host byte order; 0, the default, stands for all.
      -
        name: flags
        type: u32
        enum: vip-flags
        enum-as-flags: true
        checks:
          flags-mask: vip-flags
        doc: Roles of this network namespace.
      -
        name: seed
        type: binary
        checks:
          exact-len: seed-len
        doc: |
          Key of the hash that spreads clients over members. All contact nodes of
          a vip have the same; never given back.
      -
        name: client-timeout
        type: u32
        checks:
          min: 1
          max: 31536000
        doc: |
          Seconds without a packet after which a client, or a connection that has
          an entry of its own, is forgotten. 7440 by default, which is more than
          the two hours of TCP keepalive.
      -
        name: members
        type: u32
        doc: Number of members.
      -
        name: clients
        type: u32
        doc: Number of entries in the client table.
      -
        name: gates
        type: u32
        doc: Number of gates.
      -
        name: stats
        type: nest
        nested-attributes: vip-stats
        doc: Counters of the vip.
      -
        name: contact-id
        type: u32
        doc: |
          Number of the member that is the contact node, 0 by default. A member
          sends to it what came to it directly and is for no connection that it has.
      -
        name: bindings
        type: u32
        doc: Number of bindings.
      -
        name: served-ports
        type: binary
        checks:
          max-len: 32
        doc: |
          Ports on which a SYN for the vip has reached a listener here, two bytes each
          in network order. A port may displace an earlier one.
      -
        name: moved-timeout
        type: u32
        checks:
          max: 31536000
        doc: |
          Replaces client-timeout, if it is longer, for connections that were set
          with client-set. 0 by default.
      -
        name: source
        type: binary
        display-hint: ipv6
        checks:
          exact-len: addr-len
        doc: |
          A local address of the vip's family. Connections from this machine to the
          vip are steered like any other, and use this address if their source is the
          vip. With all zeros, the default, they stay on this machine.
      -
        name: ifindex
        type: u32
        doc: |
          The uplink, on which the host sees decapsulated packets arrive. With 0, the
          default, or while that interface is down, the routes decide.
      -
        name: ingress-label
        type: u32
        checks:
          max: 1
        doc: |
          With 1, the tunnel's label shows whether a packet has arrived on the uplink.
          All members need the same value. The default is 0.
      -
        name: open-ports
        type: binary
        checks:
          max-len: open-ports-len
        doc: |
          The TCP ports at which the address accepts packets, two bytes each in network
          order. Other ports and protocols are refused, except ICMP, IPsec and Mobile IPv6.
          Port 0, the default, opens all ports and protocols.
  -
    name: vip-stats
    attributes:
      -
        name: pad
        type: pad
      -
        name: steered-packets
        type: u64
        doc: Packets that the contact node gave to members, itself included.
      -
        name: steered-bytes
        type: u64
        doc: Bytes of these packets.
      -
        name: local-packets
        type: u64
        doc: Packets of the vip that were delivered here.
      -
        name: client-new
        type: u64
        doc: Clients that got a member.
      -
        name: client-remapped
        type: u64
        doc: Clients that got another member, as theirs was down or gone.
      -
        name: client-full
        type: u64
        doc: Clients steered without an entry, as the table was full.
      -
        name: conn-pinned
        type: u64
        doc: Connections that got an entry of their own, as the client's member drains.
      -
        name: conn-unpinned
        type: u64
        doc: |
          Connections given to a draining member after all, as the table was full
          or no member was active.
      -
        name: icmp-steered
        type: u64
        doc: ICMP errors steered by the client that they quote.
      -
        name: reversed
        type: u64
        doc: Packets from the vip that left through the contact node.
      -
        name: returned
        type: u64
        doc: Packets from the vip that the contact node sent on for other members.
      -
        name: mss-clamped
        type: u64
        doc: SYN-ACKs whose MSS was lowered to fit the tunnel.
      -
        name: conntrack-failed
        type: u64
        doc: Connections that moved here, and guests' segments, that could not be tracked.
      -
        name: refused
        type: u64
        doc: Packets for a port or a protocol that is not open.
  -
    name: member
    attributes:
      -
        name: generation
        type: u64
        doc: Generation of the writer; goes with each change.
      -
        name: vip-addr
        type: binary
        display-hint: ipv6
        checks:
          exact-len: addr-len
        doc: Address of the vip.
      -
        name: vip-port
        type: u16
        doc: Port of the vip; 0 by default.
      -
        name: id
        type: u32
        checks:
          min: 1
        doc: Number of the member, the same in the whole group.
      -
        name: care-of
        type: binary
        display-hint: ipv6
        checks:
          exact-len: addr-len
        doc: |
          The member's own address: tunnels to it end there, and tunnels from it
          start there. Fixed when the member is made.
      -
        name: weight
        type: u32
        checks:
          max: weight-max
        doc: |
          Share of new clients relative to other members; 1 by default. 0 is for a
          node that takes part in the group and serves nobody, a contact node.
      -
        name: state
        type: u32
        enum: member-state
        doc: Active by default.
      -
        name: flags
        type: u32
        enum: member-flags
        enum-as-flags: true
        checks:
          flags-mask: member-flags
        doc: Properties of the member; fixed when it is made.
      -
        name: slots
        type: u32
        doc: Slots that it has in the table by which new clients are spread.
      -
        name: slots-all
        type: u32
        doc: Size of that table.
      -
        name: stats
        type: nest
        nested-attributes: member-stats
        doc: Counters of the member.
      -
        name: closed-ports
        type: binary
        checks:
          max-len: 32
        doc: |
          Ports for which an active member counts as draining, two bytes each in
          network order. A request that has a state replaces the list.
  -
    name: member-stats
    attributes:
      -
        name: pad
        type: pad
      -
        name: tx-packets
        type: u64
        doc: Packets given to it, by tunnel or on this node.
      -
        name: tx-bytes
        type: u64
        doc: Bytes of these, without the tunnel header.
      -
        name: tx-dropped
        type: u64
        doc: Packets that could not be given to it.
      -
        name: rx-packets
        type: u64
        doc: Packets that came by tunnel from it.
      -
        name: rx-bytes
        type: u64
        doc: Bytes of these, without the tunnel header.
      -
        name: conn-new
        type: u64
        doc: SYN segments given to it, repeated ones included.
  -
    name: client
    attributes:
      -
        name: generation
        type: u64
        doc: Generation of the writer; goes with each change.
      -
        name: vip-addr
        type: binary
        display-hint: ipv6
        checks:
          exact-len: addr-len
        doc: Address of the vip.
      -
        name: vip-port
        type: u16
        doc: Port of the vip; 0 by default.
      -
        name: addr
        type: binary
        display-hint: ipv6
        checks:
          exact-len: addr-len
        doc: Address of the client.
      -
        name: port
        type: u16
        checks:
          min: 1
        doc: |
          Port of the client: the entry is for one connection and goes before that
          of the client. Without it the entry is for all the client's connections.
      -
        name: server-port
        type: u16
        checks:
          min: 1
        doc: |
          Port of the server; goes with port, and may be left out when the vip has
          one port.
      -
        name: member-id
        type: u32
        doc: The member that serves.
      -
        name: state
        type: u32
        enum: client-state
        doc: How far the entry has come.
      -
        name: idle-ms
        type: u32
        doc: Milliseconds since the last packet.
      -
        name: expires-ms
        type: u32
        doc: Milliseconds after which the entry is forgotten when no packet comes.
      -
        name: implicit
        type: flag
        doc: |
          There has been no notification, because the hash selects the same member.
          One follows if that changes while the connection is live.
  -
    name: gate
    attributes:
      -
        name: generation
        type: u64
        doc: Generation of the writer; goes with each change.
      -
        name: addr
        type: binary
        display-hint: ipv6
        checks:
          exact-len: addr-len
        doc: Address of the vip.
      -
        name: port
        type: u16
        checks:
          min: 1
        doc: Port of the server.
      -
        name: client-addr
        type: binary
        display-hint: ipv6
        checks:
          exact-len: addr-len
        doc: Address of the client.
      -
        name: client-port
        type: u16
        checks:
          min: 1
        doc: Port of the client.
      -
        name: in
        type: u32
        enum: gate-in
        doc: What happens to packets that arrive; unchanged (at first local) when missing.
      -
        name: out
        type: u32
        enum: gate-out
        doc: What happens to packets that leave; unchanged (at first pass) when missing.
      -
        name: member-id
        type: u32
        doc: The member that packets are diverted to.
      -
        name: held-packets
        type: u32
        doc: Packets in the queue.
      -
        name: held-bytes
        type: u32
        doc: Memory that these take, in bytes.
      -
        name: stats
        type: nest
        nested-attributes: gate-stats
        doc: Counters of the gate.
  -
    name: gate-stats
    attributes:
      -
        name: pad
        type: pad
      -
        name: held
        type: u64
        doc: Packets that were queued.
      -
        name: released
        type: u64
        doc: Packets that went from the queue to TCP on this node.
      -
        name: diverted
        type: u64
        doc: Packets that went to another member, from the queue or directly.
      -
        name: dropped-in
        type: u64
        doc: Arriving packets that were dropped as the gate says drop.
      -
        name: dropped-out
        type: u64
        doc: Leaving packets that were dropped.
      -
        name: overflow
        type: u64
        doc: Arriving packets that were dropped as the queue was full.
  -
    name: sock
    attributes:
      -
        name: generation
        type: u64
        doc: Generation of the writer; goes with each change.
      -
        name: addr
        type: binary
        display-hint: ipv6
        checks:
          exact-len: addr-len
        doc: Local address of the connection, a vip.
      -
        name: port
        type: u16
        checks:
          min: 1
        doc: Local port.
      -
        name: client-addr
        type: binary
        display-hint: ipv6
        checks:
          exact-len: addr-len
        doc: Remote address.
      -
        name: client-port
        type: u16
        checks:
          min: 1
        doc: Remote port.
      -
        name: cwnd
        type: u32
        checks:
          min: 1
          max: 65535
        doc: Congestion window to set, in segments.
      -
        name: ssthresh
        type: u32
        checks:
          min: 2
        doc: Slow start threshold to set, in segments.
      -
        name: mss
        type: u32
        doc: Segment size that TCP uses now, in bytes.
      -
        name: mtu
        type: u32
        doc: Path MTU that it was computed from, in bytes.
      -
        name: ecn
        type: flag
        doc: The connection had negotiated ECN (RFC 3168), which TCP_REPAIR does not restore.
      -
        name: tied
        type: flag
        doc: |
          The connection would break if it moved, because this host applies DNAT or IPsec
          to it or other members cannot reach the client's address.
  -
    name: stats
    attributes:
      -
        name: pad
        type: pad
      -
        name: vips
        type: u32
        doc: Vips in this network namespace.
      -
        name: clients
        type: u32
        doc: Entries in the client table.
      -
        name: gates
        type: u32
        doc: Gates.
      -
        name: held-packets
        type: u32
        doc: Packets in the queues of all gates.
      -
        name: held-bytes
        type: u32
        doc: Memory that these take, in bytes.
      -
        name: tunnelled
        type: u64
        doc: Packets sent to other members.
      -
        name: untunnelled
        type: u64
        doc: Packets taken out of tunnels from other members.
      -
        name: drop-source
        type: u64
        doc: Tunnel packets that are not from a member, and packets that an IPsec policy rejects.
      -
        name: drop-malformed
        type: u64
        doc: Packets to a vip that could not be parsed.
      -
        name: drop-martian
        type: u64
        doc: Packets to a vip from an address that no client can have, or that rp_filter rejects.
      -
        name: drop-no-member
        type: u64
        doc: Packets for which there was no member to serve them.
      -
        name: drop-no-local
        type: u64
        doc: Packets for a member, but no local member gives the tunnel its source.
      -
        name: drop-no-route
        type: u64
        doc: Packets for a member without a route to it.
      -
        name: drop-too-big
        type: u64
        doc: Packets larger than the path to the member; the client was told.
      -
        name: drop-hop-limit
        type: u64
        doc: Packets whose hop limit ended here; the client was told.
      -
        name: drop-memory
        type: u64
        doc: Packets for which memory was missing.
      -
        name: drop-gate
        type: u64
        doc: Packets that a gate dropped, in either direction.
      -
        name: drop-overflow
        type: u64
        doc: Packets that the queue of a gate, or all queues together, had no room for.
      -
        name: gate-full
        type: u64
        doc: Gates refused, as there were too many.
      -
        name: event-lost
        type: u64
        doc: Notifications for which memory was missing.
      -
        name: optioned
        type: u64
        doc: Segments sent from a care-of address with a home address option.
      -
        name: routed
        type: u64
        doc: Packets from which a type 2 routing header was taken off.
      -
        name: relayed
        type: u64
        doc: |
          Packets that came to a member directly, are for no connection of it, and
          were sent to the contact node.
      -
        name: translated
        type: u64
        doc: ICMPv6 errors about packets with a home address option, made to be about the vip.
      -
        name: drop-routed
        type: u64
        doc: Packets with a type 2 routing header to a vip that this node does not serve.
      -
        name: binding-full
        type: u64
        doc: Bindings refused, as there were too many.
      -
        name: passed-on
        type: u64
        doc: |
          Segments that the contact node sent to a member without a socket for them,
          and that it sent to the member that had the client before.
      -
        name: bindings
        type: u32
        doc: Bindings.

  -
    name: binding
    attributes:
      -
        name: generation
        type: u64
        doc: Generation of the writer; goes with each change.
      -
        name: vip-addr
        type: binary
        display-hint: ipv6
        checks:
          exact-len: addr-len
        doc: Address of the vip, the home address.
      -
        name: vip-port
        type: u16
        doc: Port of the vip; 0 by default. The binding is for all ports all the same.
      -
        name: addr
        type: binary
        display-hint: ipv6
        checks:
          exact-len: addr-len
        doc: Address of the client, the correspondent node.
      -
        name: lifetime-ms
        type: u32
        checks:
          min: 1
          max: 262140000
        doc: |
          Milliseconds after which the kernel stops by itself; the client has promised
          to accept packets for as long.
      -
        name: expires-ms
        type: u32
        doc: What is left of these, in milliseconds.
      -
        name: stats
        type: nest
        nested-attributes: binding-stats
        doc: Counters of the binding.
  -
    name: binding-stats
    attributes:
      -
        name: pad
        type: pad
      -
        name: sent
        type: u64
        doc: Segments sent with a home address option.
      -
        name: plain
        type: u64
        doc: |
          Segments sent from the vip, as the client had not sent on the new path in
          that connection yet.
      -
        name: plain-size
        type: u64
        doc: Segments sent from the vip, as there was no room for the option.
      -
        name: received
        type: u64
        doc: Segments that came with a type 2 routing header.
  -
    name: settings
    attributes:
      -
        name: generation
        type: u64
        doc: Generation of the writer; goes with each change.
      -
        name: clients-max
        type: u32
        checks:
          max: setting-max
        doc: |
          Entries in the client table. The writer may exceed this by one eighth, so
          that it can move clients when packets have filled the table.
      -
        name: gates-max
        type: u32
        checks:
          max: setting-max
        doc: Gates.
      -
        name: bindings-max
        type: u32
        checks:
          max: setting-max
        doc: Bindings.
      -
        name: hold-packets-max
        type: u32
        checks:
          max: setting-max
        doc: Packets in the queue of one gate.
      -
        name: hold-bytes-max
        type: u32
        checks:
          max: setting-max
        doc: Bytes of memory in the queue of one gate.
      -
        name: hold-bytes-all-max
        type: u32
        checks:
          max: setting-max
        doc: Bytes of memory in the queues of all gates.

operations:
  enum-model: unified
  list:
    -
      name: writer-claim
      doc: |
        Become the writer of this network namespace. Refused when the generation is
        not greater than the present one, or (without force) when the socket of
        the present writer is open. From then on changes with an older generation
        are refused. The tables stay as they are.
      attribute-set: writer
      flags: [admin-perm]
      do:
        request:
          attributes: [generation, force]
        reply:
          attributes: [generation, port-id]
    -
      name: writer-get
      doc: Who is the writer. The generation is 0 before the first claim.
      attribute-set: writer
      do:
        request: {}
        reply:
          attributes: [generation, port-id, alive]
    -
      name: vip-new
      doc: Make a vip.
      attribute-set: vip
      flags: [admin-perm]
      do:
        request:
          attributes:
            - generation
            - addr
            - port
            - flags
            - seed
            - client-timeout
            - contact-id
            - moved-timeout
            - source
            - ifindex
            - ingress-label
            - open-ports
    -
      name: vip-set
      doc: Change a vip. What is missing stays as it is.
      attribute-set: vip
      flags: [admin-perm]
      do:
        request:
          attributes:
            - generation
            - addr
            - port
            - flags
            - seed
            - client-timeout
            - contact-id
            - moved-timeout
            - source
            - ifindex
            - ingress-label
            - open-ports
    -
      name: vip-del
      doc: |
        Remove a vip with its members and client entries. Refused while it has
        gates or bindings.
      attribute-set: vip
      flags: [admin-perm]
      do:
        request:
          attributes: [generation, addr, port]
    -
      name: vip-get
      doc: Get one vip, or all.
      attribute-set: vip
      do:
        request:
          attributes: [addr, port]
        reply: &vip-reply
          attributes:
            - addr
            - port
            - flags
            - client-timeout
            - members
            - clients
            - gates
            - stats
            - contact-id
            - bindings
            - served-ports
            - moved-timeout
            - source
            - ifindex
            - ingress-label
            - open-ports
      dump:
        reply: *vip-reply
    -
      name: vip-ntf
      doc: A vip was made or changed.
      notify: vip-get
      mcgrp: changes
    -
      name: vip-del-ntf
      doc: A vip was removed.
      notify: vip-get
      mcgrp: changes
    -
      name: member-new
      doc: Add a member to a vip.
      attribute-set: member
      flags: [admin-perm]
      do:
        request:
          attributes: [generation, vip-addr, vip-port, id, care-of, weight, state, flags]
    -
      name: member-set
      doc: |
        Change weight or state of a member. Living connections stay where they
        are, unless the state becomes down.
      attribute-set: member
      flags: [admin-perm]
      do:
        request:
          attributes: [generation, vip-addr, vip-port, id, weight, state, closed-ports]
    -
      name: member-del
      doc: |
        Remove a member; as down for the clients that it had. Refused while a gate
        diverts to it.
      attribute-set: member
      flags: [admin-perm]
      do:
        request:
          attributes: [generation, vip-addr, vip-port, id]
    -
      name: member-get
      doc: Get one member, all of a vip, or all.
      attribute-set: member
      do:
        request:
          attributes: [vip-addr, vip-port, id]
        reply: &member-reply
          attributes:
            - vip-addr
            - vip-port
            - id
            - care-of
            - weight
            - state
            - flags
            - slots
            - slots-all
            - stats
            - closed-ports
      dump:
        request:
          attributes: [vip-addr, vip-port]
        reply: *member-reply
    -
      name: member-ntf
      doc: A member was added or changed.
      notify: member-get
      mcgrp: changes
    -
      name: member-del-ntf
      doc: A member was removed.
      notify: member-get
      mcgrp: changes
    -
      name: client-set
      doc: |
        Give a client, or with port one connection of it, to a member. Makes the
        entry if there is none.
      attribute-set: client
      flags: [admin-perm]
      do:
        request:
          attributes: [generation, vip-addr, vip-port, addr, port, server-port, member-id]
    -
      name: client-del
      doc: Forget a client or, with port, one connection of it.
      attribute-set: client
      flags: [admin-perm]
      do:
        request:
          attributes: [generation, vip-addr, vip-port, addr, port, server-port]
    -
      name: client-get
      doc: Get one entry of the client table, all of a vip, or all.
      attribute-set: client
      flags: [admin-perm]
      do:
        request:
          attributes: [vip-addr, vip-port, addr, port, server-port]
        reply: &client-reply
          attributes:
            - vip-addr
            - vip-port
            - addr
            - port
            - server-port
            - member-id
            - state
            - idle-ms
            - expires-ms
            - implicit
      dump:
        pre: xosh-nl-client-get-start
        post: xosh-nl-client-get-done
        request:
          attributes: [vip-addr, vip-port]
        reply: *client-reply
    -
      name: client-ntf
      doc: A client, or a connection, got a member or another one.
      notify: client-get
      mcgrp: clients
    -
      name: gate-set
      doc: |
        Make or change the gate of one connection. A segment that has already passed
        may still reach the socket, but TCP's response meets the new rule. Going from
        hold to local or divert empties the queue in order before anything newer
        passes.
      attribute-set: gate
      flags: [admin-perm]
      do:
        request:
          attributes: [generation, addr, port, client-addr, client-port, in, out, member-id]
    -
      name: gate-del
      doc: |
        Remove a gate; the connection is then local. Refused while the gate holds
        (set local, divert or drop first).
      attribute-set: gate
      flags: [admin-perm]
      do:
        request:
          attributes: [generation, addr, port, client-addr, client-port]
    -
      name: gate-get
      doc: Get one gate, or all.
      attribute-set: gate
      flags: [admin-perm]
      do:
        request:
          attributes: [addr, port, client-addr, client-port]
        reply: &gate-reply
          attributes:
            - addr
            - port
            - client-addr
            - client-port
            - in
            - out
            - member-id
            - held-packets
            - held-bytes
            - stats
      dump:
        reply: *gate-reply
    -
      name: gate-overflow-ntf
      doc: |
        The queue of a gate was full and a packet was dropped. Sent for the first
        packet, then each time that their number has doubled.
      notify: gate-get
      mcgrp: gates
    -
      name: sock-tune
      doc: |
        Make an established TCP connection of this network namespace compute its
        segment size anew from the path MTU, which TCP does not do by itself after
        it was restored; optionally set congestion window and threshold.
      attribute-set: sock
      flags: [admin-perm]
      do:
        request:
          attributes:
            - generation
            - addr
            - port
            - client-addr
            - client-port
            - cwnd
            - ssthresh
            - ecn
        reply:
          attributes: [mss, mtu]
    -
      name: stats-get
      doc: Get sizes of tables and counters of this network namespace.
      attribute-set: stats
      do:
        request: {}
        reply:
          attributes:
            - vips
            - clients
            - gates
            - held-packets
            - held-bytes
            - tunnelled
            - untunnelled
            - drop-source
            - drop-malformed
            - drop-martian
            - drop-no-member
            - drop-no-local
            - drop-no-route
            - drop-too-big
            - drop-hop-limit
            - drop-memory
            - drop-gate
            - drop-overflow
            - gate-full
            - event-lost
            - optioned
            - routed
            - relayed
            - translated
            - drop-routed
            - binding-full
            - passed-on
            - bindings
    -
      name: binding-set
      doc: |
        Make a binding, or let it live longer. Segments to the client leave from this
        member's care-of address with a home address option (RFC 6275, section
        6.3), connection by connection, each from the moment on when one of the
        client's segments has come with a type 2 routing header.
      attribute-set: binding
      flags: [admin-perm]
      do:
        request:
          attributes: [generation, vip-addr, vip-port, addr, lifetime-ms]
    -
      name: binding-del
      doc: Remove a binding. Segments to the client leave from the vip again.
      attribute-set: binding
      flags: [admin-perm]
      do:
        request:
          attributes: [generation, vip-addr, vip-port, addr]
    -
      name: binding-get
      doc: Get one binding, or all.
      attribute-set: binding
      flags: [admin-perm]
      do:
        request:
          attributes: [vip-addr, vip-port, addr]
        reply: &binding-reply
          attributes: [vip-addr, vip-port, addr, expires-ms, stats]
      dump:
        reply: *binding-reply
    -
      name: client-del-ntf
      doc: An entry that client-ntf announced has expired or become implicit.
      notify: client-get
      mcgrp: clients
    -
      name: sock-get
      doc: Check whether a connection can move to another member.
      attribute-set: sock
      flags: [admin-perm]
      do:
        request:
          attributes: [addr, port, client-addr, client-port]
        reply:
          attributes: [tied]
    -
      name: settings-set
      doc: |
        Change the limits of this network namespace. What is missing stays as it is.
        A lower limit removes nothing, but admits nothing new.
      attribute-set: settings
      flags: [admin-perm]
      do:
        request:
          attributes:
            - generation
            - clients-max
            - gates-max
            - bindings-max
            - hold-packets-max
            - hold-bytes-max
            - hold-bytes-all-max
    -
      name: settings-get
      doc: Get the limits of this network namespace.
      attribute-set: settings
      do:
        request: {}
        reply:
          attributes:
            - clients-max
            - gates-max
            - bindings-max
            - hold-packets-max
            - hold-bytes-max
            - hold-bytes-all-max
    -
      name: vip-flush
      doc: |
        Remove all vips, with their gates and bindings. The module cannot be unloaded
        while any network namespace has a vip.
      attribute-set: vip
      flags: [admin-perm]
      do:
        request:
          attributes: [generation]

mcast-groups:
  list:
    -
      name: changes
      doc: Vips and members that were made, changed or removed.
    -
      name: clients
      doc: Entries of the client table that got a member. Needs CAP_NET_ADMIN.
      flags: [admin-perm]
    -
      name: gates
      doc: Gates whose queue was full. Needs CAP_NET_ADMIN.
      flags: [admin-perm]
