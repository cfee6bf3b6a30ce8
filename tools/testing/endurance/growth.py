# SPDX-License-Identifier: GPL-2.0-or-later
"""Check that the resource use of one machine levels off.

  growth.py fill MACHINE                 use all of the service's fixed buffers once
  growth.py sample MACHINE NAME=PID...   print a sample every 5 seconds
  growth.py judge FILE                   compare the medians of the second and the last quarter

The descendants of an agent are counted together, apart from it.
"""
import json
import os
import re
import sys
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from pathlib import Path
from statistics import median

from connections import Library

TOLERANCE = 1.1
SLACK = {"memory KiB": 1024, "descriptors": 4, "disk KiB": 4096}


def fill(machine: str) -> None:
    """vnoded has ring buffers of up to 60 MiB for a service.

    The clients would take hours to touch all their pages, which would look like a leak.
    """
    def call(_: int) -> bool:
        with suppress(OSError), closing(Library(machine, "xos_vnode_open")) as library:
            library.sql(f"SELECT length('{'x' * 16384}')")
            return True
        return False

    with ThreadPoolExecutor(16) as pool:
        if sum(pool.map(call, range(5000))) < 4096:
            sys.exit("too few calls succeeded to fill the buffers")


def add_process(usage: Counter[str], name: str, pid: str) -> None:
    status = Path(f"/proc/{pid}/status").read_text()
    sizes = re.findall(r"(?:RssAnon|RssShmem|VmSwap):\s*(\d+)", status)
    usage[f"{name}: memory KiB"] += sum(map(int, sizes))
    usage[f"{name}: descriptors"] += len(os.listdir(f"/proc/{pid}/fd"))
    # The runner's children are the program, which moves between machines.
    if name != "runner":
        for child in Path(f"/proc/{pid}/task/{pid}/children").read_text().split():
            with suppress(FileNotFoundError, ProcessLookupError):
                add_process(usage, f"{name.split()[0]} children", child)


def sample(machine: str, agents: list[str]) -> Counter[str]:
    usage: Counter[str] = Counter()
    for agent in agents:
        add_process(usage, *agent.split("="))
    for top in "data", "vnoded", "handoff", "run":
        for directory, _, names in os.walk(f"{machine}/{top}"):
            for name in names:
                with suppress(FileNotFoundError):
                    usage[f"{top}/: disk KiB"] += os.lstat(f"{directory}/{name}").st_blocks // 2
    return usage


def judge(samples: list[dict[str, int]]) -> None:
    size = len(samples) // 4
    for name in sorted(set().union(*samples)):
        quarters = [int(median(s.get(name, 0) for s in samples[i * size:(i + 1) * size]))
                    for i in range(4)]
        level = quarters[3] <= quarters[1] * TOLERANCE + SLACK[name.split(": ")[1]]
        print(f"{'ok' if level else 'not ok'} {name} level off: {quarters}")


if __name__ == "__main__":
    if sys.argv[1] == "fill":
        fill(sys.argv[2])
    elif sys.argv[1] == "judge":
        judge([json.loads(line) for line in Path(sys.argv[2]).read_text().splitlines()])
    else:
        while True:
            print(json.dumps(sample(sys.argv[2], sys.argv[3:])), flush=True)
            time.sleep(5)
