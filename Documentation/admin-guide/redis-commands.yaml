# SPDX-License-Identifier: GPL-2.0-or-later
# scripts/gen writes redis-commands.rst from this file and the command tables in the source.

# A command belongs to the first group whose pattern is found in "FILE:COMMAND".
groups:
  Keys: generic|expire|sort|rdb/(dump|restore)|:(scan|keys|randomkey|range|dbsize|memory)$
  Strings: string|lcs
  Bitmaps: bitmap
  HyperLogLog: hyperloglog
  Hashes: hash\.c|:hscan
  Lists: types/list
  Sorted sets: zset|:z
  Sets: types/set|algebra|:sscan
  Geospatial indexes: geo
  Streams: stream/
  Channels: channels|subscribe|publish
  Transactions and scripts: :(multi|exec|discard|watch|unwatch|eval.*|script)$
  Connections and the server: .

differences:
  range: An extension that returns keys and values in order.
  scan hscan sscan hgetall hkeys hvals smembers sunion sinter sdiff: Names come in the order of their bytes.
  zscan: Members come in the order of their bytes, or in a small set in that of their scores.
  geoadd: A member has at most 1,048,568 bytes (1 MiB minus 8).
  zadd zincrby: A member has at most 1,048,568 bytes (1 MiB minus 8). A score of -0 is stored as 0.
  spop srandmember hrandfield: >-
    Above 8,192 elements, the choice is uniform only after the node has scanned the collection,
    which takes one such command per 8,000 elements. A request for more than 1,024 elements is
    uniform only if it is for at least 1/32 of them.
  randomkey: Not uniform above 128 keys.
  lrem: >-
    Removing one element rewrites at most 256 others or 1/66 of the list. Removing hundreds that
    are far apart rewrites most of those between them, which count against the transaction's limits.
  linsert: >-
    The elements up to an end of the list, or to the place of an earlier insertion or removal, are
    rewritten, and count against the transaction's limits.
  sort sort_ro: >-
    ``ALPHA`` compares bytes, whatever the locale. ``BY`` and ``GET`` need read permission for each
    key that they reach. ``SORT`` needs write permission for its key, or with ``STORE`` for the
    destination.
  lcs: The product of the two lengths is at most 16,777,216.
  object: >-
    ``ENCODING`` reports what Redis would probably use. ``REFCOUNT`` is 1 and ``IDLETIME`` 0.
  dump: Redis 7.0 restores the payload, but its bytes differ from Redis's.
  restore: >-
    Takes the encodings of Redis 7.2 and earlier, also from later versions and from Valkey,
    except module types and zipmaps. ``IDLETIME`` and
    ``FREQ`` have no effect. ``Bad data format`` aborts the whole transaction.
    A payload is refused as too large before it expands beyond 64 MiB or 400,000 elements
    (in a stream: 4 million strings and numbers).
  append setrange setbit bitfield: The whole string is read, and the parts of 60 KiB that change are rewritten.
  pfcount: It never writes; the count is not cached.
  georadius georadiusbymember georadius_ro georadiusbymember_ro geosearch geosearchstore: >-
    Unsorted results are in the order of their scores.
  xadd xtrim: >-
    ``~`` trims blocks of ``stream-node-max-entries`` entries, whatever their size. An automatic ID
    has the time of the grid's hybrid clock.
  xinfo: "``radix-tree-keys`` and ``radix-tree-nodes`` are derived from the length."
  xreadgroup xack xclaim xautoclaim xgroup: A change of a group counts as a change of the key for ``WATCH``.
  eval eval_ro evalsha evalsha_ro script: "See :doc:`redis-scripts`."
  wait: It returns half the number of replicas, rounded down, at once, because an acknowledged write is on a majority already.
  acl: Only ``WHOAMI``. Permissions are set with ``xosctl acl``.
  config: "``SET`` changes only ``notify-keyspace-events``, ``maxmemory``, ``maxmemory-policy``, ``slowlog-*``, ``busy-reply-threshold`` and ``stream-node-max-entries``."
  save bgsave bgrewriteaof lastsave: >-
    Every acknowledged write is on disk, so these do nothing, and ``LASTSAVE`` is the present time.
    Use ``xosctl backup`` for a snapshot.
  sync replconf: Only for ``redis-cli --rdb``. A Redis server cannot be a replica of the grid.
  slowlog: >-
    Covers one node. The time includes the wait for replicas and disks, and the commands of a pipeline
    share it. ``EXEC`` and scripts are logged as one command.
  shutdown: Always refused.
  info: >-
    ``commandstats`` has the time from the start of a command to its reply, does not separate
    subcommands, and omits the commands of scripts.
  function: Only ``LIST`` and ``FLUSH``. No library can be loaded.
  client: No ``PAUSE``.
  flushdb flushall: Atomic only inside ``MULTI``. ``ASYNC`` is as ``SYNC``.
  swapdb: Limited to the size of a transaction.
