# SPDX-License-Identifier: GPL-2.0-or-later
"""Random Redis commands, from templates.

In a template, a word in capitals is replaced by the Generator method of that name, a|b is a
choice, [a b] is optional and {a b} is repeated. "3x" before a template gives it more weight,
and "!" keeps it from being mutated into an invalid command.
"""
import re

KEYS = """
    del|unlink KEY
    exists|touch {KEY}
    type|persist|ttl|pttl KEY
    rename|renamenx KEY KEY
    copy KEY KEY [replace]
    ! expireat KEY 4000000000|4100000000|1|-5 [nx|xx|gt|lt]
"""

FAMILIES = {
    "string": KEYS + """
    3x ! set KEY VALUE [nx|xx] [get] [keepttl]
    ! set KEY VALUE [exat 4000000000|0|x] [pxat 4000000000123|-1] [keepttl] [get]
    ! getex KEY [exat 4000000000|0|1] [persist]
    ! setex|psetex KEY 0|-1|x|9223372036854775807 VALUE
    ! pexpireat|expire KEY -9223372036854775808|0|x [nx|xx|gt|lt|no] [gt|lt]
    ! pexpireat KEY 4000000000499|4000000000500 [nx|xx|gt|lt]
    expiretime|pexpiretime KEY
    2x get|strlen|getdel|incr|decr KEY
    2x setnx|getset|append KEY VALUE
    mset|msetnx {KEY VALUE}
    mget {KEY}
    incrby|decrby KEY INTEGER
    incrbyfloat KEY SCORE
    ! setrange KEY 0|1|7|300|-1|536870912 VALUE
    getrange|substr KEY INDEX INDEX
    lcs KEY KEY [len] [idx] [minmatchlen COUNT] [withmatchlen]
    rpush KEY VALUE
    """,
    "bitmap": """
    set KEY VALUE
    del KEY
    2x ! setbit KEY BIT 0|1|1|2
    getbit KEY BIT
    bitcount KEY [INDEX INDEX [bit|byte]]
    2x bitpos KEY 0|1 [INDEX [INDEX [bit|byte]]]
    bitop and|or|xor|not KEY {KEY}
    4x ! bitfield KEY {[overflow wrap|sat|fail] set|incrby WIDTH BIT OPERAND [get WIDTH BIT]}
    bitfield_ro KEY {get WIDTH BIT}
    """,
    "hyperloglog": """
    4x pfadd KEY [{WIDE}]
    2x pfadd KEY MANY MANY MANY MANY
    3x pfcount {KEY}
    pfmerge {KEY}
    del KEY
    setnx KEY VALUE
    """,
    "hash": KEYS + """
    6x hset|hmset KEY {NAME VALUE}
    hsetnx KEY NAME VALUE
    2x hget|hexists|hstrlen KEY NAME
    2x hdel|hmget KEY {NAME}
    2x hgetall|hkeys|hvals|hlen KEY
    hincrby KEY NAME INTEGER
    hincrbyfloat KEY NAME SCORE
    ! hrandfield KEY INDEX [withvalues]
    ! hscan KEY 0 count 1000|1000|0 [match a*|?|*]
    """,
    "list": KEYS + """
    10x lpush|rpush|rpush|lpushx|rpushx KEY {NAME}
    rpush KEY MANY
    2x lpop|rpop KEY [COUNT]
    lmpop NUMKEYS left|right [count COUNT]
    ! blpop|brpop {KEY} 0.001|0.001|-1|x
    ! blmpop 0.001 NUMKEYS left|right [count COUNT]
    ! blmove KEY KEY left|right left|right 0.001
    lmove KEY KEY left|right left|right
    rpoplpush KEY KEY
    llen KEY
    3x lrange|lrange|ltrim KEY INDEX INDEX
    lindex KEY INDEX
    lset KEY INDEX NAME
    2x linsert KEY before|after NAME NAME
    2x lrem KEY INDEX NAME
    2x lpos KEY NAME [rank INDEX] [count COUNT] [maxlen COUNT]
    ! sort KEY [limit INDEX INDEX] [desc] [alpha] [store KEY]
    ! sort_ro KEY [by nosort|PATTERN] [limit INDEX INDEX] [desc] [{get #|PATTERN}]
    """,
    "set": KEYS + """
    8x sadd KEY {NAME}
    sadd KEY MANY
    2x srem|smismember KEY {NAME}
    sismember KEY NAME
    2x smembers|scard KEY
    2x smove KEY KEY NAME
    2x sunion|sinter|sdiff {KEY}
    2x sunionstore|sinterstore|sdiffstore KEY {KEY}
    sintercard NUMKEYS [limit COUNT]
    ! srandmember KEY INDEX
    ! sscan KEY 0 count 100000 [match a*|?|*]
    ! sort KEY alpha [desc] [limit INDEX INDEX]
    """,
    "zset": KEYS + """
    12x zadd KEY [nx|xx] [gt|lt] [ch] {SCORE NAME}
    zadd KEY [nx|xx|gt|lt] incr SCORE NAME
    zincrby KEY SCORE NAME
    sadd KEY {NAME}
    2x zrem|zmscore KEY {NAME}
    2x zscore|zrank|zrevrank KEY NAME
    zcard KEY
    zcount|zremrangebyscore KEY BOUND BOUND
    zremrangebyrank KEY INDEX INDEX
    2x zrange|zrevrange KEY INDEX INDEX [withscores]
    2x zrange KEY BOUND BOUND byscore [rev] [limit INDEX INDEX] [withscores]
    2x zrangebyscore|zrevrangebyscore KEY BOUND BOUND [withscores] [limit INDEX INDEX]
    zrangestore KEY KEY INDEX INDEX [byscore] [rev]
    zpopmin|zpopmax KEY [COUNT]
    zmpop NUMKEYS min|max [count COUNT]
    ! bzpopmin|bzpopmax {KEY} 0.001
    ! bzmpop 0.001 NUMKEYS min|max [count COUNT]
    2x zunion|zinter|zdiff NUMKEYS [aggregate sum|min|max] [withscores]
    2x zunionstore|zinterstore KEY 2 KEY KEY [weights 1|2|0.5|inf 3|1|0] [aggregate min|max]
    zdiffstore KEY NUMKEYS
    zintercard NUMKEYS [limit COUNT]
    ! zrandmember KEY INDEX [withscores]
    ! zscan KEY 0 count 1000 [match a*|?|*]
    """,
    "zset-names": """
    6x ! zadd KEY {7 NAME}
    zlexcount|zlexcount|zremrangebylex KEY LEX LEX
    3x zrangebylex|zrevrangebylex KEY LEX LEX [limit INDEX INDEX]
    2x zrange KEY LEX LEX bylex [rev] [limit INDEX INDEX]
    """,
    # Long members give trees of three and more levels.
    "zset-deep": """
    12x ! zadd KEY {PLACE LONG} {PLACE LONG} {PLACE LONG} {PLACE LONG}
    3x ! zrem KEY {LONG} {LONG}
    2x ! zrank|zrevrank|zscore KEY LONG
    2x ! zcount KEY PLACE PLACE
    2x ! zrange KEY PLACE PLACE byscore [rev] limit PLACE 3
    ! zremrangebyrank KEY NEARBY
    ! zremrangebyscore KEY NEARBY
    ! zpopmin|zpopmax KEY COUNT
    """,
    # Sets that outgrow their key's item, and are emptied again.
    "zset-packed": """
    8x ! zadd KEY {PLACE NAME} PLACE LONG
    zincrby KEY PLACE LONG
    zrem KEY {NAME}
    2x ! zrank|zscore KEY NAME|LONG
    2x ! zrange KEY 0 -1 withscores
    2x ! zremrangebyrank KEY 0 -1
    ! zunionstore KEY 2 KEY KEY
    ! copy KEY KEY replace
    """,
    "geo": """
    8x geoadd KEY [nx|xx] [ch] {POINT NAME}
    geopos|geohash KEY {NAME}
    geodist KEY NAME NAME [UNIT]
    2x ! geosearch KEY fromlonlat POINT byradius LENGTH UNIT asc|desc [count COUNT] WITH
    2x ! geosearch KEY frommember NAME bybox LENGTH LENGTH UNIT asc|desc WITH
    ! georadius|georadius_ro KEY POINT LENGTH UNIT asc|desc [count COUNT] WITH
    ! georadiusbymember|georadiusbymember_ro KEY NAME LENGTH UNIT asc|desc WITH
    ! georadius KEY POINT LENGTH UNIT store KEY [withdist]
    ! geosearchstore KEY KEY fromlonlat POINT bybox LENGTH LENGTH UNIT [count COUNT]
    ! geosearch KEY [frommember NAME] [fromlonlat POINT] [byradius -1|x m] [any] [count 0]
    """,
    "stream": """
    del KEY
    copy KEY KEY
    20x ! xadd KEY [nomkstream] NEWID {NAME VALUE|LONG}
    ! xadd KEY maxlen|minid [=] PLACE|COUNT [limit 5] NEWID NAME [VALUE]
    ! xadd KEY ID NAME VALUE
    xlen KEY
    3x xrange|xrevrange KEY EDGE EDGE [count INDEX]
    2x xdel KEY {ID}
    xtrim KEY maxlen|minid [=] PLACE|ID
    xsetid KEY ID|NEWID [entriesadded PLACE] [maxdeletedid ID]
    2x ! xread [count INDEX] [block 1] streams KEY [KEY] ID|$ [ID|>]
    4x ! xgroup create KEY GROUP ID|$|0 [mkstream] [entriesread INDEX]
    ! xgroup setid KEY GROUP ID|$|0 [entriesread INDEX]
    ! xgroup destroy KEY GROUP
    ! xgroup createconsumer|createconsumer|delconsumer KEY GROUP CONSUMER
    8x ! xreadgroup group GROUP CONSUMER [count COUNT] [noack] streams KEY >|>|>|ID|0
    ! xreadgroup group GROUP CONSUMER [block 1] streams KEY KEY > >|$|0
    3x xack KEY GROUP {ID}
    xpending KEY GROUP
    2x ! xpending KEY GROUP [idle 0|9999999] EDGE EDGE INDEX [CONSUMER]
    3x ! xclaim KEY GROUP CONSUMER 0|0|9999999 {ID} [force] [justid] [retrycount COUNT] [lastid ID]
    2x xautoclaim KEY GROUP CONSUMER 0|0|9999999 EDGE [count COUNT] [justid]
    2x ! xinfo stream KEY [full [count COUNT]]
    2x ! xinfo groups KEY
    ! xinfo consumers KEY GROUP
    """,
}

CHOICES = {
    "NAME": ["a", "b", "c", "ab", "abc", "", "1", "2", "10", "-3", "\xff", "d\0", "z" * 300,
             "z" * 1007, "z" * 1007 + "a", "z" * 65536],
    "VALUE": ["", "0", "7", "-12", "1.5", "x", "ohmytext", "mynewtext", " 1", "\xff\xf0\0",
              "9223372036854775807", "\xf5xR\x01\x02", "v" * 200],
    "INTEGER": ["0", "1", "-1", "100", "9223372036854775807", "-9223372036854775808"],
    "OPERAND": ["0", "1", "-1", "100", "-100", "255", "4611686018427387904"],
    "INDEX": ["0", "0", "1", "2", "3", "5", "-1", "-1", "-2", "-4", "100", "-100"],
    "COUNT": ["0", "1", "1", "2", "3", "10", "-1"],
    "SCORE": ["0", "1", "1", "2", "3", "-1", "2.5", "0.1", "1e10", "1e-7", "inf", "-inf"],
    "BOUND": ["0", "1", "(1", "2", "(3", "-1", "(0", "2.5", "+inf", "-inf", "-inf", "(inf"],
    "LEX": ["-", "-", "+", "+", "[a", "(a", "[ab", "(b", "[", "(", "[\xff", "(10"],
    "BIT": ["0", "1", "7", "8", "13", "63", "100", "#1", "#3", "-1", "4294967296"],
    "WIDTH": ["u1", "u4", "u8", "i5", "i8", "i16", "u32", "u63", "i63", "u64"],
    "UNIT": ["m", "km", "km", "KM", "mi", "ft"],
    "LENGTH": ["0", "50", "300", "1500", "9000", "30000"],
    "GROUP": ["g", "g", "\xff" * 65536],
    "CONSUMER": ["alice", "b" * 65536, ""],
}
MACROS = {"WITH": "[withdist] [withhash] [withcoord]"}
JUNK = ["", "x", "nan", "-1", "1.5", "99999999999999999999", "("]
CLOSE = {"[": "]", "{": "}"}


def parse(words, end=None):
    """A list of words and of (bracket, list) groups."""
    result = []
    for word in words:
        if word == end:
            break
        result.append((word, parse(words, CLOSE[word])) if word in CLOSE else word)
    return result


def templates(family):
    """(template, whether it may be mutated) for each line, as often as its weight says."""
    result = []
    for line in filter(str.strip, FAMILIES[family].splitlines()):
        for name, text in MACROS.items():
            line = line.replace(name, text)
        words = re.findall(r"[\[\]{}]|[^\s\[\]{}]+", line)
        weight = int(words.pop(0)[:-1]) if re.fullmatch(r"\d+x", words[0]) else 1
        mutable = words[0] != "!"
        result += [(parse(iter(words[not mutable:])), mutable)] * weight
    return result


class Generator:
    def __init__(self, family, random, prefix):
        self.random = random
        self.prefix = prefix
        self.keys = [prefix + name for name in ("a", "b", "1")[:1 if "deep" in family else 3]]
        self.templates = templates(family)
        self.time = 0

    def KEY(self):
        return [self.random.choice(self.keys)]

    def NUMKEYS(self):
        keys = self.random.choices(self.keys, k=self.random.randint(1, 3))
        return [len(keys)] + keys

    def PATTERN(self):
        return [self.prefix + self.random.choice(("*", "*->a", "none*"))]

    def WIDE(self):
        return [self.random.randrange(10**6)]

    def MANY(self):
        return self.random.sample(range(3000), self.random.choice((10, 90)))

    def PLACE(self):
        return [self.random.randrange(200)]

    def NEARBY(self):
        first = self.random.randrange(200)
        return [first, first + self.random.choice((0, 3, 30))]

    def LONG(self):
        number = self.random.randrange(1000)
        return ["m" * (200 + number % 3 * 200) + str(number)]

    def POINT(self):
        east, north = self.random.choice(((13, 38), (13, 38), (179, 0), (-180, 84), (0, 86)))
        return [f"{east + self.random.random():.5f}", f"{north + self.random.random():.5f}"]

    def NEWID(self):
        self.time += self.random.random() < 0.7
        return [f"{self.time}-{self.random.choice('0**')}"]

    def ID(self):
        time = max(0, self.time - int(self.random.expovariate(0.1)))
        return [f"{time}{self.random.choice(('', '-0', '-0', '-1'))}"]

    def EDGE(self):
        return [self.random.choice(("-", "+", self.ID()[0], "(" + self.ID()[0]))]

    def expand(self, template):
        words = []
        for part in template:
            if isinstance(part, tuple):
                for _ in range(self.random.choice((0, 0, 1) if part[0] == "[" else (1, 1, 2, 4))):
                    words += self.expand(part[1])
                continue
            word = self.random.choice(part.split("|"))
            if word in CHOICES:
                words.append(self.random.choice(CHOICES[word]))
            else:
                words += getattr(self, word)() if word.isupper() else [word]
        return [str(word) for word in words]

    def command(self, may_mutate):
        """A command. One in twenty has an argument dropped or replaced."""
        template, mutable = self.random.choice(self.templates)
        words = self.expand(template)
        # An argument that moves to the place of a key would leave this generator's keys.
        last_key = max([0] + [i for i, word in enumerate(words) if word in self.keys])
        if may_mutate and mutable and last_key + 1 < len(words) and self.random.random() < 0.05:
            at = self.random.randrange(last_key + 1, len(words))
            words[at:at + 1] = self.random.choice(([], [self.random.choice(JUNK)]))
        return words
