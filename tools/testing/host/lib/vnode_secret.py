# SPDX-License-Identifier: GPL-2.0-or-later
"""vnode_secret.py FILE HEX: print the secret in FILE from which start() draws HEX.

This is a second implementation of the key derivation in agents/vnode/host/stream.c,
which must never change: logs are replayed with it.
"""
import hmac
import struct
import sys

MASK32, MASK64 = 2**32 - 1, 2**64 - 1
# The source: the service's own file, getrandom(), outside of initialisers, 16 bytes.
NONCE = struct.pack(">IBBH", 0, 1, 0, 16)
QUARTER_ROUNDS = [(0, 4, 8, 12), (1, 5, 9, 13), (2, 6, 10, 14), (3, 7, 11, 15),
                  (0, 5, 10, 15), (1, 6, 11, 12), (2, 7, 8, 13), (3, 4, 9, 14)]


def mix(a: int, b: int) -> int:
    z = a ^ (b + 0x9e3779b97f4a7c15 + (a << 6) + (a >> 2)) & MASK64
    z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9 & MASK64
    z = (z ^ z >> 27) * 0x94d049bb133111eb & MASK64
    return z ^ z >> 31


def chacha20_block(key: bytes) -> bytes:
    start = struct.unpack("<16I", b"expand 32-byte k" + key + bytes(8) + NONCE)
    x = list(start)
    for a, b, c, d in QUARTER_ROUNDS * 10:
        for total, add, out, bits in (a, b, d, 16), (c, d, b, 12), (a, b, d, 8), (c, d, b, 7):
            x[total] = x[total] + x[add] & MASK32
            word = x[out] ^ x[total]
            x[out] = (word << bits | word >> 32 - bits) & MASK32
    return struct.pack("<16I", *(a + b & MASK32 for a, b in zip(x, start)))


def main() -> None:
    with open(sys.argv[1], "rb") as f:
        data = f.read()
    # The name of the thread that runs start(); log index, time and seed are 0.
    message = struct.pack(">4Q", mix(int.from_bytes(b"solo", "big"), 0), 0, 0, 0)
    for at in range(len(data) - 31):
        secret = data[at:at + 32]
        if chacha20_block(hmac.digest(secret, message, "sha256")).hex().startswith(sys.argv[2]):
            print(secret.hex())
            return


main()
