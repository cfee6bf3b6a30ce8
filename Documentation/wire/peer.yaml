# SPDX-License-Identifier: GPL-2.0-or-later
name: peer
protocol: xos-wire
stored: [peer-token, peer-records]
type-base: 0x0100
doc: >-
  What agents say to each other about themselves and their virtual
  organisation, on every stream, before and besides what the services say.

definitions:
  - name: peer-cert-len
    type: const
    value: 2048
    doc: Greatest length of a certificate, in bytes.
  - name: peer-list-len
    type: const
    value: 524288
    doc: Greatest length of a revocation list, in bytes.
  - name: peer-keys-max
    type: const
    value: 4
    doc: Greatest number of keys of datagrams that a member has.
  - name: peer-names-len
    type: const
    value: 1023
    doc: Maximum length of the names in a request for a server certificate, in bytes.
  - name: peer-pem-len
    type: const
    value: 8192
    doc: Maximum length of a key or of a certificate chain as PEM, in bytes.

attribute-sets:
  - name: peer-key
    doc: >-
      A key that proves membership. Members use the newest whose time has
      come, and accept all that they have.
    attributes:
      - name: key-id
        type: u16
        required: true
        doc: Its number in the envelope of datagrams.
      - name: secret
        type: binary
        exact-len: 32
        required: true
        doc: The key.
      - name: created
        type: u64
        required: true
        doc: When it was made, seconds since 1970.
      - name: use-from
        type: u64
        required: true
        doc: When it is to be used, seconds since 1970, by the sender's clock.
      - name: age
        type: u32
        doc: >-
          Seconds since it was made, as this is sent. With it the clock of
          the sender does not count: it is used and forgotten by age.

messages:
  - name: peer-hello
    doc: >-
      First message in both directions of a stream. A message before it, and
      a second one, end the stream.
    attributes:
      - name: id
        type: id
        required: true
        doc: Identity of the sender.
      - name: addr
        type: addr
        required: true
        doc: Where the sender listens; port 0 when it takes no streams.
      - name: wire-version
        type: u16
        required: true
        doc: Version of the wire format that the sender writes.
      - name: program
        type: string
        max-len: 64
        doc: Program and version of the sender. Releases 0.1.0 and 0.2.0 both send "0.1.0".
      - name: trust
        type: u64
        doc: >-
          Digest of the authorities and revocation lists that the sender
          knows; who has others sends them.
      - name: keys
        type: u64
        doc: >-
          Digest of the keys of datagrams that the sender has, 0 for none; who
          has others sends them.
      - name: issuer
        type: flag
        doc: The sender can sign certificates.
      - name: machine
        type: string
        max-len: 63
        doc: Machine that the sender runs on, for the log.
      - name: records
        type: u64
        doc: >-
          Digest of the sender's trust records. Without it, the sender accepts
          neither peer-records nor the messages after that one.
      - name: issuer-rank
        type: u64
        doc: As the rank in peer-issuer.
      - { name: checking, type: flag, doc: "The sender has not started yet, and only checks the releases of its peers." }
      - { name: level, type: u8, doc: "Feature level of the sender's release. Without it, only a program of version 0.4.0 is accepted." }
      - { name: grid-level, type: u8, doc: "Feature level of the grid; absent: the sender does not know it." }

  - name: peer-authority
    doc: >-
      An authority of the virtual organisation that the receiver may not know
      yet. Believed when an authority that is trusted signed it.
    attributes:
      - name: certificate
        type: binary
        max-len: peer-cert-len
        required: true
        doc: X.509 certificate as DER.

  - name: peer-revoked
    doc: >-
      A revocation list. Believed when an authority signed it, and taken when
      it is newer than the list of that authority that the receiver has.
    attributes:
      - name: list
        type: binary
        max-len: peer-list-len
        required: true
        doc: X.509 CRL as DER.

  - name: peer-keys
    doc: The keys of datagrams that the sender has.
    attributes:
      - name: keys
        type: nest
        nested-attributes: peer-key
        multi-attr: true
        max-count: peer-keys-max
        doc: Keys.

  - name: peer-token
    doc: >-
      A token to join with, as it lies in a file. Whoever has it may get
      one certificate. The signature is by the authority, over the message
      without it.
    attributes:
      - name: vo
        type: string
        max-len: 63
        required: true
        doc: Name of the virtual organisation.
      - name: token
        type: id
        required: true
        doc: Number of the token, drawn at random.
      - name: role
        type: u8
        required: true
        doc: Role of the certificate, as in enum secure_role.
      - name: expires
        type: u64
        required: true
        doc: From when on it is of no use, seconds since 1970.
      - name: name
        type: string
        max-len: 63
        doc: Name of the holder; absent when the holder may choose it.
      - name: signature
        type: binary
        exact-len: 64
        doc: Ed25519 signature.
      - name: reusable
        type: flag
        doc: The token yields any number of certificates until it expires.

  - name: peer-join
    doc: >-
      First and only message to an issuer on a stream that was opened without
      a certificate (ALPN "xos-join/1").
    attributes:
      - name: token
        type: binary
        max-len: 512
        required: true
        doc: A whole peer-token message.
      - name: public
        type: binary
        exact-len: 32
        required: true
        doc: Ed25519 public key that the certificate is to be for.
      - name: name
        type: string
        max-len: 63
        required: true
        doc: Name that the holder would like to have.

  - name: peer-renew
    doc: Ask an issuer for a new certificate with the identity and name of the old.
    attributes:
      - name: public
        type: binary
        exact-len: 32
        required: true
        doc: Ed25519 public key that the certificate is to be for.
      - name: server-key
        type: binary
        max-len: 128
        doc: >-
          Requests a certificate for the client ports instead, for this ECDSA
          P-256 key (SubjectPublicKeyInfo as DER).
      - name: server-names
        type: string
        max-len: peer-names-len
        doc: Host names and IP addresses for that certificate, separated by spaces.

  - name: peer-issued
    doc: Answer to peer-join and peer-renew.
    attributes:
      - name: error
        type: u32
        required: true
        doc: 0, or a positive errno.
      - name: text
        type: string
        max-len: 128
        doc: Why it was refused.
      - name: chain
        type: binary
        max-len: peer-cert-len
        multi-attr: true
        max-count: 2
        doc: Certificates as DER, that of the holder first.
      - name: authorities
        type: binary
        max-len: peer-cert-len
        multi-attr: true
        max-count: 8
        doc: Authorities as DER.
      - name: seed
        type: binary
        exact-len: 32
        doc: What nodes hash with.
      - name: server
        type: flag
        doc: The reply is to a request for a server certificate.
      - name: browser-chain
        type: binary
        max-len: peer-cert-len
        multi-attr: true
        max-count: 2
        doc: With server - a certificate for the same key with an ECDSA signature, and its root.

  - name: peer-records
    doc: Trust records, which the receiver adds to its own. Also the contents of the file trust-records.
    attributes:
      - { name: records, type: binary, max-len: peer-list-len, required: true, doc: "For each, one byte of enum record_kind and 16 bytes." }

  - name: peer-issuer
    doc: The issuer on the sender's machine has changed since peer-hello.
    attributes:
      - { name: issuer, type: flag, doc: The sender can sign certificates. }
      - { name: rank, type: u64, doc: "Orders issuer certificates by age; 0 without one. Absent if the sender accepts no issuer key." }

  - name: peer-issuer-key
    doc: The grid's issuer, for a node that is recorded as its holder and has an older one or none.
    attributes:
      - { name: certificate, type: binary, max-len: peer-pem-len, required: true, doc: The file issuer.pem. }
      - { name: key, type: binary, max-len: peer-pem-len, required: true, doc: The file issuer.key. }
      - { name: browser, type: binary, max-len: peer-pem-len, required: true, doc: The file browser-issuer.pem; may be empty. }

  - name: peer-user-request
    doc: Request a client certificate with a new identity from an issuer.
    attributes:
      - { name: name, type: string, max-len: 63, required: true, doc: The user. }
      - { name: key, type: binary, max-len: 128, required: true, doc: SubjectPublicKeyInfo as DER. }
      - { name: days, type: u16, required: true, doc: Lifetime. }

  - name: peer-user-issued
    doc: Response to peer-user-request. An issuer that cannot sign sends none.
    attributes:
      - { name: key, type: binary, max-len: 128, required: true, doc: From the request. }
      - { name: chain, type: binary, max-len: peer-pem-len, required: true, doc: The certificates of user and issuer as PEM. }
