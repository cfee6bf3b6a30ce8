# SPDX-License-Identifier: GPL-2.0-or-later
name: hctl
protocol: xos-wire
doc: >-
  What xosctl says to handoffd over its control socket, besides ctl-log-set and
  ctl-log-show. Each request is answered by items with its number, then ctl-done.
type-base: 0x0900
imports: [dserver]

messages:
  - name: hctl-status
    doc: Ask how the agent is. Answered by hctl-status-item.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }

  - name: hctl-status-item
    doc: How the agent is.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: version, type: string, max-len: 64, required: true, doc: Version of the program. }
      - { name: name, type: string, max-len: ds-name-max, required: true, doc: Name of the node in groups. }
      - { name: addr, type: addr, required: true, doc: Where it listens for other agents. }
      - { name: generation, type: u64, required: true, doc: Its generation as writer of the kernel's tables. }
      - { name: vips, type: u32, required: true, doc: Addresses that it takes part in. }
      - { name: services, type: u32, required: true, doc: Programs that registered. }
      - { name: moves, type: u32, required: true, doc: Moves under way. }
      - { name: moves-out, type: u64, required: true, doc: Connections given away. }
      - { name: moves-in, type: u64, required: true, doc: Connections taken over. }
      - { name: aborted, type: u64, required: true, doc: Moves that did not happen. }
      - { name: suspected, type: u64, required: true, doc: Times that a member fell silent. }
      - { name: failed, type: u64, required: true, doc: Times that a member was given up as its host was silent too. }
      - { name: takeovers, type: u64, required: true, doc: Times that this standby took the address over. }
      - { name: clients-lost, type: u64, required: true, doc: Entries of the client table that could not be sent to the standby. }
      - { name: optimised, type: u32, doc: "Clients whose packets take the direct path; only with route optimisation." }
      - { name: optimised-ever, type: u64, doc: Binding updates that clients have accepted. }
      - { name: unable, type: u64, doc: Clients that do not know Mobile IPv6. }
      - { name: silent, type: u64, doc: Clients that did not answer. }
      - { name: stalled, type: u64, doc: Clients on whose direct path nothing got through. }
      - { name: lost, type: u64, doc: Bindings that clients said they did not have. }
      - { name: copies, type: u32, doc: Copies of connections that are kept here for other members. }
      - { name: rescued, type: u64, doc: Connections of members that died that go on here. }
      - { name: unrescued, type: u64, doc: "Those of which there was a copy here, in vain." }
      - { name: fenced, type: u64, doc: Connections that others went on with while this node was thought dead. }
      - { name: refused, type: u64, doc: Moves and copies refused as a table was full. }
      - { name: dropped, type: u64, doc: Messages that were malformed or from strangers. }
      - { name: isolated, type: u64, doc: Times that this contact node or standby heard no other node and no router. }
      - { name: unhealthy, type: u64, doc: Times that this contact node found a member's server to be down. }
      - { name: failovers, type: u64, doc: Times that this contact node let backups take over before a member was declared failed. }
      - { name: retained, type: u64, doc: Connections that this member kept after such a failover. }
      - { name: notified, type: u64, doc: Segments sent to clients of failed members so that they notice the failure. }

  - name: hctl-vip-show
    doc: Ask for the addresses. Answered by hctl-vip items.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }

  - name: hctl-vip
    doc: A distributed server's address.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: vip, type: addr, required: true, doc: "Address and port, 0 for all ports." }
      - { name: contact, type: addr, required: true, doc: Where the contact node's agent listens. }
      - { name: self-contact, type: flag, doc: This node is the contact node. }
      - { name: version, type: u64, required: true, doc: Version of the group; 0 while it is not known. }
      - { name: members, type: u32, required: true, doc: "Members, the contact node included." }
      - { name: draining, type: flag, doc: This node drains. }
      - { name: left, type: u32, required: true, doc: "Connections that it still has, while it drains." }
      - { name: moved, type: u64, required: true, doc: Connections that it has moved away since it drains. }
      - { name: failed, type: u64, required: true, doc: Moves that did not happen since it drains. }
      - { name: tunnel, type: flag, doc: Its answers go through the contact node. }
      - { name: closed, type: u64, doc: Connections that its drain has closed at the deadline. }
      - { name: broken, type: flag, doc: This node reports a problem of the vip. }

  - name: hctl-member-show
    doc: Ask for the members of all addresses. Answered by hctl-member items.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }

  - name: hctl-member
    doc: A member.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: vip, type: addr, required: true, doc: Its address. }
      - { name: member, type: nest, nested-attributes: ds-member, required: true, doc: The member. }
      - { name: left, type: u32, doc: "Connections that it still has while it drains; the contact node knows." }
      - { name: moved, type: u64, doc: Connections that it has moved away since it drains. }
      - { name: rate, type: u32, doc: "Of these in a second, until the last one." }

  - { name: hctl-member-set, unused-since: 0.4.0 }
  - { name: hctl-member-del, unused-since: 0.4.0 }

  - name: hctl-move
    doc: Move a connection that is served here to another member. Answered when it ended.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: server, type: addr, required: true, doc: Address and port of the server end. }
      - { name: client, type: addr, required: true, doc: Address and port of the client end. }
      - { name: member, type: string, min-len: 1, max-len: ds-name-max, required: true, doc: Who takes it over. }

  - name: hctl-address-probe
    doc: >-
      Test whether a host uses an address. Fails with EADDRINUSE if one does, and with ENODEV if the machine has no
      Ethernet interface for it.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: addr, type: addr, required: true, doc: The address. }
      - { name: dev, type: string, max-len: 15, required: true, doc: As in vip-spec. }
      - { name: at, type: addr, required: true, doc: The agent that is to send the probes; ignored before feature level 3. }
