# SPDX-License-Identifier: GPL-2.0-or-later
"""The client of redis_script.sh: redis_script.py GRID-ADDRESS PEER-SOCKET"""
import re
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from urllib.request import urlopen

import redis

NODES = [redis.Redis(sys.argv[1], 8400 + i) for i in range(3)]
PEER = redis.Redis(unix_socket_path=sys.argv[2])

# Each runs with KEYS a and b and with ARGV 7 and x, in this order, on both servers.
SAME = [
    "local s = string.rep('a', 5000) return {s:find(string.rep('a?', 5000))}",
    "local s = string.rep('-', 9000) return {s:find(s, 1, true)}",
    "return {KEYS[1], KEYS[2], ARGV[1], ARGV[2], 3.99, -3.99, true, false, {1, {2}}, nil, 5}",
    "return {ok='fine'}",
    "return {err='BAD thing'}",
    "return redis.error_reply('short')",
    "return redis.status_reply('yes')",
    "return redis.call('set', KEYS[1], 0.1)",
    "return {redis.call('get', KEYS[1]), redis.call('get', 'none'), redis.call('del', 'a')}",
    "redis.call('rpush', KEYS[1], 1, 2, 3) return redis.call('lrange', KEYS[1], 0, -1)",
    "local a = {} for i = 1, 7999 do a[i] = 1 end return redis.call('sadd', 'many', unpack(a))",
    "return redis.call('incr', KEYS[1])",
    "return redis.pcall('incr', KEYS[1]).err",
    "return {pcall(redis.call, 'incr', KEYS[1])}",
    "redis.call('set', KEYS[2], 'kept') error('late')",
    "return redis.call('get', KEYS[2])",
    "return redis.call('nosuch')",
    "return redis.call('multi')",
    "return redis.call('get', {})",
    "return redis.call()",
    "redis.call('select', 1) return redis.call('get', KEYS[2])",
    "return redis.call('get', KEYS[2])",
    "local k = redis.call('keys', '*') table.sort(k) return k",
    "redis.call('hset', 'h', 'f', 'v') redis.setresp(3) return redis.call('hgetall', 'h').map.f",
    "redis.call('zadd', 'z', 1.5, 'm') redis.setresp(3) return redis.call('zscore', 'z', 'm')",
    "redis.setresp(3) return {true, false}",
    "return {true, false}",
    "return {verbatim_string={format='txt', string='hi'}}",
    "return {map={a=1}}",
    "for i = 1, 50 do redis.call('set', 'n' .. i, i + 1) end",
    "local i = 1 while i and i < 50 do i = tonumber(redis.call('get', 'n' .. i)) end return i",
    "return nosuch",
    "x = 1",
    "redis.call = 1",
    "return (",
    "return loadstring('return KEYS[1]')()",
    "return redis.sha1hex('abc')",
    "return cjson.encode({1, 'a', {b=cjson.null}, 1.5})",
    "return cjson.decode('{\"a\": [1, \"\\\\u00e9\"]}').a",
    "return cmsgpack.pack(1, -1, 300, -40000, 2^40, 0.5, 0.1, 'ab', true, {1, 2}, {a={}})",
    "return {cmsgpack.unpack(cmsgpack.pack({1, {'x'}}, -129, 2^33, string.rep('y', 40)))}",
    "local t = {} for i = 0, 52 do for d = -1, 1 do local n = cmsgpack.pack(d - 2^i, d + 2^i)"
    " table.insert(t, {n, cmsgpack.unpack(n)}) end end return t",
    "return {cmsgpack.unpack_limit(cmsgpack.pack(1, 2, 3), 2)}",
    "return struct.pack('>I2<i3bsc2!4dxf', 258, -2, -1, 'ab', 'xyz', 0.1, 2)",
    "return {struct.unpack('>hBc0s', '\\255\\254\\002abcd\\0')}",
    "return {struct.size('!4bi'), bit.band(0xff, 0x1f), bit.tohex(255), string.format('%5s', 1)}",
    "return coroutine.wrap(function() coroutine.yield(redis.call('get', KEYS[2])) end)()",
    "#!lua flags=no-writes\nreturn redis.call('del', KEYS[2])",
]

UNREACHABLE = [
    "return os.time()", "return io.open('/etc/passwd')", "return dofile('/etc/passwd')",
    "return require('os')", "return debug.sethook()", "return getfenv(0)", "return newproxy()",
    "return loadstring(string.dump(function() return 1 end))()", "return loadstring('return io')()",
    "rawset(string, 'len', 1)", "table.insert(math, 1)", "getmetatable('').__index.len = 1",
    "setmetatable(_G, {})", "#!js\nreturn 1",
]

# Without a check, each would overflow a stack.
OVERFLOWS = [
    *(f"local s = string.rep('a', 3e5) for _ in {call} do end" for call in (
        "s:find(string.rep('.?', 3e5))", "s:match(string.rep('a-', 3e5))",
        "s:gmatch(string.rep('a?', 3e5))", "s:gfind(string.rep('a?', 3e5))",
        "s:gsub(string.rep('b*', 3e5), '', 1)")),
    "return {unpack({1, 2, 3}, -2147483648, 2147483647)}",
    "return {unpack({1, 2, 3}, 0, 2147483647)}",
    "return {unpack({1, 2, 3}, -2147483648)}",
    "local function f(n) return 1 + f(n + 1) end return f(1)",
    "local function f() string.gsub('a', 'a', f) end f()",
    "local function f() coroutine.wrap(f)() end f()",
    "return cmsgpack.unpack(string.rep('\\145', 1e6))",
    "return cjson.decode(string.rep('[', 1e6))",
    "assert(loadstring(string.rep('(', 1e5)))",
]

ENDLESS = [
    "while true do end",
    "while true do pcall(function() while true do end end) end",
    "xpcall(error, function() while true do end end)",
    "coroutine.wrap(function() while true do end end)()",
    "table.sort({1, 2}, function() while true do end end)",
    "for i = 1, 1e9 do redis.call('get', 'forever') end",
]

EXCESSIVE = [
    "return string.find(string.rep('a', 100000), '.-.-.-.-b')",
    "local s = 'x' while true do s = s .. s end",
    "local t = {} for i = 1, 60 do t = {t, t} end return cjson.encode(t)",
    "local t = {} for i = 1, 60 do t = {t, t} end return t",
    "while true do redis.call('incr', 'forever') end",
]

# Well over the time that a script may take at once, with reads and writes in between.
LONG = """
local sum = 0
for part = 1, 3 do
    pcall(function() for i = (part - 1) * 5e6 + 1, part * 5e6 do sum = sum + i end end)
    redis.call('rpush', KEYS[1], redis.call('llen', KEYS[1]) + 1)
end
return sum
"""
LONG_SUM = 112500007500000

TRANSFER = """
local from = tonumber(redis.call('get', KEYS[1]))
local to = tonumber(redis.call('get', KEYS[2]))
redis.call('mset', KEYS[1], from - 1, KEYS[2], to + 1)
return from + to
"""

failed = False


def check(good, what):
    global failed
    failed |= not good
    print("ok" if good else "not ok", what.replace("\n", " ").replace("#", ""), flush=True)


def call(server, *words):
    """The reply or the error. Repeats what a busy machine has refused without any effect."""
    for _ in range(200):
        try:
            return server.execute_command(*words)
        except redis.RedisError as error:
            text = f"error: {error}"
        if not any(word in text for word in ("TRYAGAIN", "majority", "does not serve")):
            break
        time.sleep(0.1)
    return text


def compare_with_peer():
    newer = not PEER.info("server")["redis_version"].startswith("7.0.")
    for script in SAME:
        got, wanted = (call(s, "eval", script, 2, "a", "b", 7, "x") for s in (NODES[0], PEER))
        # Redis 7.0 passes a number to a command with 17 digits.
        if newer and isinstance(wanted, list):
            wanted = [b"%.17g" % 0.1 if item == b"0.1" else item for item in wanted]
        check(got == wanted, script if got == wanted else f"{script}: {got!r}, not {wanted!r}")


def confine():
    for script in UNREACHABLE:
        check(str(call(NODES[0], "eval", script, 0)).startswith("error"), f"fails: {script}")
    call(NODES[0], "eval", "rawset(_G, 'left', 1) cjson.encode_number_precision(1)", 0)
    got = call(NODES[0], "eval", "return {cjson.encode(123), rawget(_G, 'left')}", 0)
    check(got == [b"123"], "a script leaves nothing for the next one")
    for script in OVERFLOWS:
        check(str(call(NODES[0], "eval", script, 0)).startswith("error")
              and call(NODES[0], "ping") is True, f"does not crash the node: {script}")
    got = call(NODES[0], "eval", "return {bit.tohex(255, -2^31), bit.tohex(255, 2^31)}", 0)
    check(got == [b"000000FF", b"000000ff"], f"bit.tohex prints at most 8 digits: {got}")
    for script in EXCESSIVE:
        got = call(NODES[0], "eval", "redis.call('set', 'half', 1) " + script, 0)
        check("exceeded its limit" in str(got) and not call(NODES[0], "exists", "half"),
              f"is stopped without effect: {script}")


def kill_when_running(server):
    """True once SCRIPT KILL has found a script."""
    for _ in range(600):
        if "NOTBUSY" not in str(call(server, "script kill")):
            return True
        time.sleep(0.05)
    return False


def wait_for_busy(server):
    for _ in range(600):
        if "BUSY" in str(call(server, "get", "other")):
            return True
        time.sleep(0.05)
    return False


def run_long():
    check(call(NODES[0], "eval", LONG, 1, "long") == LONG_SUM
          and call(NODES[1], "lrange", "long", 0, -1) == [b"1", b"2", b"3"],
          "a long script commits once")
    with NODES[0].pipeline() as queued:
        got = queued.incr("around").eval(LONG, 1, "long").incr("around").execute()
    check(got == [1, LONG_SUM, 2], f"also inside MULTI: {got}")
    with ThreadPoolExecutor(6) as pool:
        got = list(pool.map(lambda i: call(NODES[0], "eval", LONG, 1, f"long{i}"), range(6)))
    check(got == [LONG_SUM] * 6, f"and beside other long ones: {got}")


def scripts_sliced():
    with urlopen(f"http://{sys.argv[1]}:9400/metrics") as page:
        return int(re.search(rb"(?m)^xos_redis_scripts_sliced_total (\d+)", page.read())[1])


def wait_in_line():
    """The wait for one of the four places lasts longer than the deadline of a command."""
    all_running = scripts_sliced() + 4
    with ThreadPoolExecutor(5) as pool:
        for _ in range(4):
            pool.submit(call, NODES[0], "eval", ENDLESS[0], 0)
        for _ in range(600):
            if scripts_sliced() >= all_running:
                break
            time.sleep(0.05)
        reply = pool.submit(call, NODES[0], "eval", LONG, 1, "late")
        time.sleep(6)
        if scripts_sliced() == all_running:
            call(NODES[0], "script kill")
    check(reply.result() == LONG_SUM, f"a fifth long script waits its turn: {reply.result()}")


def kill():
    with ThreadPoolExecutor(1) as pool:
        for script in ENDLESS:
            reply = pool.submit(call, NODES[0], "eval", "redis.call('set', 'half', 1) " + script, 0)
            check(kill_when_running(NODES[0]) and "SCRIPT KILL" in str(reply.result())
                  and not call(NODES[0], "exists", "half"), f"is killed without effect: {script}")
        call(NODES[0], "config set", "lua-time-limit", 10)
        reply = pool.submit(call, NODES[0], "eval", ENDLESS[0], 0)
        check(wait_for_busy(NODES[0]), "after lua-time-limit other commands get BUSY")
        call(NODES[0], "script kill")
        reply.result()
        check(call(NODES[0], "config set", "lua-time-limit", 5000) is True, "until it is killed")
        reply = pool.submit(call, NODES[0], "eval", ENDLESS[0], 0)
        served = []
        while not reply.done():
            served.append(call(NODES[0], "eval", "return redis.call('incr', 'beside')", 0))
        check(len(served) > 10 and served == list(range(1, len(served) + 1)),
              f"by default {len(served)} other scripts run meanwhile")
        check("limit of 5 seconds" in str(reply.result()), "and it is stopped at its limit")


def share():
    sha = call(NODES[0], "script load", TRANSFER)
    call(NODES[0], "mset", "0left", 1000, "zright", 0)

    def transfer(i):
        return [call(NODES[i % 3], "evalsha", sha, 2, "0left", "zright") for _ in range(15)]

    with ThreadPoolExecutor(6) as pool:
        replies = sum(pool.map(transfer, range(6)), [])
    unknown = sum("TIMEOUT" in str(reply) for reply in replies)
    check(replies.count(1000) + unknown == 90,
          f"every node runs a script that one has loaded: {set(replies)}")
    check(90 - unknown <= int(call(NODES[1], "get", "zright")) <= 90, "and no update is lost")
    call(NODES[0], "script flush")
    check(call(NODES[0], "script exists", sha) == [False], "SCRIPT FLUSH removes it")


compare_with_peer()
confine()
run_long()
wait_in_line()
kill()
share()
sys.exit(failed)
