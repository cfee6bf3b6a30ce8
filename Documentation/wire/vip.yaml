# SPDX-License-Identifier: GPL-2.0-or-later
name: vip
protocol: xos-wire
stored: [vip-spec, vip-placement, vip-site]
type-base: 0x2500
doc: >-
  The values of a distributed server in the grid's desired state. They are stored, not sent between machines.

definitions:
  - name: vip-ports-max
    type: const
    value: 16
    doc: Ports of one vip.
  - name: vip-members-max
    type: const
    value: 64
    doc: Members of one vip.
  - name: vip-name-max
    type: const
    value: 63
    doc: Longest name of a machine, in bytes.
  - { name: vip-host-max, type: const, value: 253, doc: "Longest host name of a site, in bytes." }
  - { name: vip-servers-max, type: const, value: 16, doc: Servers of one site. }
  - { name: vip-list-max, type: const, value: 8192, doc: "Bytes of a site's allow list, and of its response headers." }
  - name: vip-state
    type: enum
    doc: The state of a member, as its contact node sees it.
    entries:
      - name: starting
        doc: It has not reported yet.
      - name: serving
        doc: It gets new clients.
      - name: unhealthy
        doc: Its server or the path to it fails.
      - name: down
        doc: Its agent does not respond.
      - name: draining
        doc: It gets no new clients and still has connections.
      - name: drained
        doc: It gets no new clients and has no connections.

attribute-sets:
  - name: vip-port
    doc: A TCP port of a vip.
    attributes:
      - { name: port, type: u16, required: true, doc: Its number. }
      - { name: server, type: addr, doc: The HTTP server to which frontd forwards the port's requests. }
      - { name: tls, type: flag, doc: "frontd accepts HTTPS, with the certificates in the entry secret-vip ADDRESS:PORT." }
      - { name: options, type: binary, max-len: 1024, doc: "Further lines for the section [front] of frontd.conf." }
      - { name: sites, type: flag, doc: "frontd serves sites here. Usually derived from them." }

  - name: vip-override
    doc: What an administrator has set for one member.
    attributes:
      - { name: name, type: string, min-len: 1, max-len: vip-name-max, required: true, doc: Name of the machine. }
      - { name: weight, type: u32, required: true, checks: {max: 1000}, doc: Its share of new clients. }
      - { name: drain, type: flag, doc: It is drained. }
      - { name: deadline-s, type: u32, doc: Replaces the vip's drain deadline. }
      - { name: addr, type: addr, doc: "Of a member whose name may not be its machine's. It returns under that name after an outage." }

  - name: vip-member
    doc: A machine that the grid has picked.
    attributes:
      - { name: name, type: string, min-len: 1, max-len: vip-name-max, required: true, doc: Name of the machine. }
      - { name: addr, type: addr, required: true, doc: Where its handoffd listens. }
      - { name: state, type: u32, enum: vip-state, required: true, doc: Its last known state. }
      - { name: leaving, type: flag, doc: It is removed when it has drained. }
      - { name: machine, type: string, max-len: vip-name-max, doc: "Name of its machine, if an administrator gave the member another." }

  - name: vip-route
    doc: A site at one port of one member.
    attributes:
      - { name: host, type: string, min-len: 1, max-len: vip-host-max, required: true, doc: Its name. }
      - { name: server, type: addr, doc: Its server; absent for a program. }
      - { name: down, type: flag, doc: That server fails its check. }
      - { name: others, type: u32, required: true, doc: Number of other members whose server passes it. }
      - { name: redirect, type: u16, required: true, doc: "Unless 0, clients are redirected to HTTPS at this port." }
      - { name: chains, type: binary, max-len: 98304, required: true, doc: As in the entry secret-site. }
      - { name: site, type: binary, max-len: 20480, doc: "A vip-site that replaces server and down, if it has rules or its host name has paths." }
      - { name: failing, type: u32, doc: "With site: a bit for each server that fails its check." }

  - name: vip-rules
    doc: The options of a site that need feature level 4.
    attributes:
      - { name: servers, type: addr, multi-attr: true, max-count: vip-servers-max, doc: The servers on each member. }
      - { name: program, type: string, max-len: 255, required: true, doc: "The program that serves it instead, or empty." }
      - { name: redirect, type: string, max-len: 267, required: true, doc: "The host to which clients are sent instead, perhaps with a scheme and a port; or empty." }
      - { name: allow, type: string, max-len: vip-list-max, required: true, doc: "If not empty, the addresses and prefixes of its clients, separated by commas." }
      - { name: headers, type: string, max-len: vip-list-max, required: true, doc: "Fields of its responses, each as NAME=VALUE and a line feed." }
      - { name: timeout-s, type: u32, required: true, doc: "Unless 0, a request fails after this time without progress." }
      - { name: connect-timeout-s, type: u32, required: true, doc: "Unless 0, the time in which a server must accept a connection." }

messages:
  - name: vip-spec
    doc: The entry "vip ADDRESS", which says what the administrator wants.
    attributes:
      - { name: ports, type: nest, nested-attributes: vip-port, multi-attr: true, max-count: vip-ports-max, doc: Ports that the members serve. }
      - { name: query, type: string, max-len: 2048, required: true, doc: Selects the members; empty for all machines. }
      - { name: machines, type: string, max-len: 4096, required: true, doc: "If not empty, the only eligible machines: names or IP addresses, separated by commas." }
      - { name: members, type: u32, required: true, checks: {max: 64}, doc: Number of members; 0 for all eligible machines. }
      - { name: via, type: addr, doc: The router's next hop for a routed vip. }
      - { name: dev, type: string, max-len: 15, required: true, doc: "The interface towards the clients; if empty, the one in whose subnet the address is." }
      - { name: check, type: string, max-len: 255, required: true, doc: "URL of a health check, or empty." }
      - { name: deadline-s, type: u32, required: true, doc: "Time after which a drain closes the connections that cannot move; 0 for never." }
      - { name: owner, type: string, max-len: 255, required: true, doc: "The virtual node that maintains this entry, or empty." }
      - { name: overrides, type: nest, nested-attributes: vip-override, multi-attr: true, max-count: vip-members-max, doc: Settings of single members. }
      - { name: all-ports, type: flag, doc: Ports that are not listed are open too. }

  - name: vip-placement
    doc: The entry "vip-placement ADDRESS", which handoffd maintains.
    attributes:
      - { name: generation, type: u64, required: true, doc: Rises when the pair of contact node and standby changes. }
      - { name: contact, type: addr, required: true, doc: The agent that was the contact node when this was written. }
      - { name: standby, type: addr, doc: The other one of the pair. }
      - { name: applied, type: u64, required: true, doc: Version of the vip-spec that the states refer to. }
      - { name: announced, type: flag, doc: The contact node has the address on a working link. }
      - { name: members, type: nest, nested-attributes: vip-member, multi-attr: true, max-count: vip-members-max, doc: The members. }
      - { name: fronts, unused-since: 0.4.0 }
      - { name: had-ports, type: flag, doc: "The vip has had ports, so it stays closed when it loses the last one." }

  - name: vip-site
    doc: The entry "site HOSTNAME" or "site HOSTNAME/PATH". The latter has the addresses and certificates of the former.
    attributes:
      - { name: vips, type: addr, multi-attr: true, max-count: 2, doc: "Its addresses. Port 0 stands for 443 with acme or certificates, and for 80 otherwise." }
      - { name: server, type: addr, doc: The server on each member. }
      - { name: program, type: string, max-len: 255, required: true, doc: "The program that serves it instead, or empty." }
      - { name: check, type: string, max-len: 180, required: true, doc: "Path of the server's health check; if empty, the check only connects." }
      - { name: acme, type: flag, doc: The grid obtains its certificate. }
      - { name: certificates, type: flag, doc: It has certificates in the entry secret-site HOSTNAME. }
      - { name: rules, type: nest, nested-attributes: vip-rules, doc: "Replaces server and program, so release 0.4.0 cannot serve the site without its rules." }

  - name: vip-relay
    doc: From frontd to the vnoded of its machine, after two bytes with its length. The bytes of one request follow.
    attributes:
      - { name: host, type: string, min-len: 1, max-len: vip-host-max, required: true, doc: Name of the site. }
      - { name: client, type: addr, required: true, doc: The client. }
      - { name: vip, type: addr, required: true, doc: Address to which it has connected. }
      - { name: http2, type: flag, doc: The request is sent in HTTP/2. }

  - name: vip-relay-drain
    doc: >-
      From handoffd to the same socket, framed in the same way. Until this connection ends, vnoded refuses the
      requests that other members relay for the vip. It responds to each such message with vip-relay-left.
    attributes:
      - { name: vip, type: addr, required: true, doc: The vip that this member drains. }
      - { name: close, type: flag, doc: Reset the relayed connections. }

  - name: vip-relay-left
    doc: The connections that other members have relayed to the servers of this one.
    attributes:
      - { name: left, type: u32, required: true, doc: Those that are open. }
      - { name: closed, type: u32, required: true, doc: Those that the request has reset. }
