# SPDX-License-Identifier: GPL-2.0-or-later
name: identity
protocol: xos-wire
stored: [identity-user, identity-credential, identity-client-node]
type-base: 0x2200
imports: [peer]
doc: >-
  Requests of administrators to xosd about revocations, issuers and users, and the
  values of users in the desired state. Each response ends with ctl-done.

definitions:
  - { name: identity-ids-max, type: const, value: 256, doc: Identities in one request. }
  - { name: identity-calls-max, type: const, value: 64, doc: Permissions of one user on virtual nodes. }

attribute-sets:
  - name: identity-user
    doc: Value of the kind "user". The permissions on keys and topics are in the access rules.
    attributes:
      - { name: call, type: binary, max-len: 128, multi-attr: true, max-count: identity-calls-max, doc: "Prefixes of the virtual nodes that the user may call; with a final $, a whole name." }
      - { name: deleted, type: flag, doc: "The user was deleted. Without rules of its own, the name has no permissions." }
  - name: identity-credential
    doc: >-
      Value of the kind "credential", whose name is its identity. It never changes, and is
      valid until that identity is revoked.
    attributes:
      - { name: user, type: string, max-len: 63, required: true, doc: The user that it authenticates. }
      - { name: password, type: binary, exact-len: 32, doc: SHA-256 of a password of 192 random bits. }
      - { name: fingerprint, type: id, doc: Of the certificate with this identity. }
      - { name: expires, type: u64, doc: "When that certificate expires, in seconds since 1970." }
      - { name: uid, type: u32, doc: A Unix account on every machine. }
      - { name: authority, type: id, doc: The authority on which that certificate depends. }
      - { name: account, type: string, max-len: 255, doc: "The name by which uid was given. A machine whose /etc/passwd has only other names for uid ignores the credential." }
  - name: identity-client-node
    doc: Value of the kind "client-node", whose name is the identity of a node that stores no keys.
    attributes:
      - { name: machine, type: string, max-len: 63, required: true, doc: Its machine. }
      - { name: address, type: addr, required: true, doc: Where its xosd listens. }

messages:
  - name: identity-update
    doc: Make the given changes, if any. The response is an identity-status.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: reload, type: flag, doc: Read the credentials directory again. }
      - { name: revoke, type: id, multi-attr: true, max-count: identity-ids-max, doc: Identities to revoke. }
      - { name: invite, type: id, doc: Digest of a token that issuers are to accept. }
      - { name: share, type: u8, doc: "1 if this machine may copy its issuer key to others, 0 if not." }
      - { name: machine, type: string, max-len: 63, doc: A machine to look up. }
  - name: identity-status
    doc: The node's view.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: credentials, type: binary, max-len: 512, required: true, doc: Its credentials directory; empty in insecure mode. }
      - { name: address, type: addr, required: true, doc: Its address. }
      - { name: shares, type: flag, doc: It holds an issuer key and may copy it. }
      - { name: issuer, type: addr, doc: Another running node that holds an issuer key. }
      - { name: stored, type: u64, doc: A version of the desired state that has all revocations known to the node. }
      - { name: redis, type: addr, doc: Its Redis listener with TLS. }
      - { name: https, type: addr, doc: Its HTTP listener with TLS. }
      - { name: node, type: id, doc: "A node of the requested machine that is not revoked, even if it was removed." }
      - { name: several, type: flag, doc: There is more than one such node. }
      - { name: save-error, type: u32, checks: {max: 4095}, doc: "Why its trust records are in memory only, as a positive errno." }
  - name: identity-sign
    doc: >-
      Request a client certificate. The response is an identity-signed, or empty while
      another node signs; the client then repeats the request.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: name, type: string, max-len: 63, required: true, doc: The user. }
      - { name: key, type: binary, max-len: 128, required: true, doc: SubjectPublicKeyInfo as DER. }
      - { name: days, type: u16, required: true, doc: Lifetime. }
  - name: identity-signed
    doc: A client certificate.
    attributes:
      - { name: seq, type: u32, required: true, doc: Number of the request. }
      - { name: chain, type: binary, max-len: peer-pem-len, required: true, doc: The certificates of user and issuer as PEM. }
