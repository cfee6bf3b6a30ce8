# SPDX-License-Identifier: GPL-2.0-or-later
"""Read a suites file and run its lines in parallel. The format is in tools/testing/run."""

import dataclasses
import fnmatch
import glob
import os
import re
import shlex
from concurrent.futures import FIRST_COMPLETED, Future, ThreadPoolExecutor, wait
from typing import Callable, Protocol, TypeVar

POOL = re.compile(r"pool +(\S+) +(?:(\d+)|(?:(\d+)\*)?cpus)(?: +nice=(-?\d+))?")
SUITE = re.compile(r"(run|each) +(\S+) +(\d+) +((?:(?:pool|needs|tag)=\S+ +)*)(\S.*)")
TAGS = re.compile(rb"^# runs-in: (.*)$", re.MULTILINE)
KNOWN_TAGS = {"check", "ci", "asan", "soak"}
THREADS_MAX = 256


class Outcome(Protocol):
    """What the scheduler needs to know about a suite that has ended."""

    failed: int


Result = TypeVar("Result", bound=Outcome)


@dataclasses.dataclass
class Pool:
    """A limit on the suites that run at once."""

    free: int
    nice: int = 0


@dataclasses.dataclass
class Line:
    """A run or each line, and the progress of its suites."""

    kind: str
    name: str
    limit_s: int
    rest: str
    pool: Pool
    needs: list["Line"]
    tag: str = ""
    only: list[str] = dataclasses.field(default_factory=list)
    # Names and commands of the suites that have not started; None until the needs have ended.
    waiting: list[tuple[str, str]] | None = None
    running: int = 0
    failed: bool = False

    def ended(self) -> bool:
        return self.waiting == [] and not self.running


def read(path: str) -> list[Line]:
    """The lines of a suites file. Raises ValueError for one that is malformed."""
    pools = {"": Pool(1)}
    lines: dict[str, Line] = {}
    with open(path, encoding="utf-8") as file:
        texts = [text for text in map(str.strip, file) if text and not text.startswith("#")]
    for text in texts:
        if pool := POOL.fullmatch(text):
            size = int(pool[2]) if pool[2] else int(pool[3] or 1) * len(os.sched_getaffinity(0))
            pools[pool[1]] = Pool(max(size, 1), int(pool[4] or 0))
            continue
        suite = SUITE.fullmatch(text)
        if not suite or suite[2] in lines:
            raise ValueError(f"malformed line, or a name that is used twice: {text}")
        options = dict(option.split("=", 1) for option in suite[4].split())
        try:
            needs = [lines[name] for name in options.get("needs", "").split(",") if name]
            lines[suite[2]] = Line(suite[1], suite[2], int(suite[3]), suite[5],
                                   pools[options.get("pool", "")], needs, options.get("tag", ""))
        except KeyError as error:
            raise ValueError(f"{error} is not defined before this line: {text}") from None
    return list(lines.values())


def may_match(line: Line, pattern: str) -> bool:
    """Can a suite of the line match the pattern, whichever files its glob finds?"""
    if line.kind == "each" and fnmatch.fnmatch(line.name, pattern.rpartition("/")[0]):
        return True
    return fnmatch.fnmatch(line.name, pattern)


def select(lines: list[Line], only: list[str]) -> list[Line]:
    """The lines that match one of the patterns, if there are any, and those that they need."""
    needed: set[str] = set()
    selected: list[Line] = []
    for line in reversed(lines):
        if only and line.name not in needed:
            if not any(may_match(line, pattern) for pattern in only):
                continue
            line.only = only
        needed.update(need.name for need in line.needs)
        selected.insert(0, line)
    return selected


def has_tag(path: str, tag: str) -> bool:
    """Does the head of a script name the tag? One without a known tag runs in "check"."""
    with open(path, "rb") as file:
        match = TAGS.search(file.read(512))
    named = set(match[1].decode().split()) if match else set()
    return tag in (named & KNOWN_TAGS or {"check"})


def expand(line: Line, top: str) -> list[tuple[str, str]]:
    """Names and commands of the suites of a line whose needs have ended."""
    failed = [need.name for need in line.needs if need.failed]
    if failed:
        return [(line.name, f"echo 'not run, because {', '.join(failed)} failed'; false")]
    if line.kind == "run":
        return [(line.name, line.rest)]
    pattern, _, command = (part.strip() for part in line.rest.partition(" -- "))
    paths = [os.path.join(top, name) for name in sorted(glob.glob(pattern, root_dir=top))]
    suites = [(f"{line.name}/{os.path.splitext(os.path.basename(path))[0]}",
               (command or "{}").replace("{}", shlex.quote(path)))
              for path in paths if os.path.isfile(path) and os.access(path, os.X_OK)
              and (not line.tag or has_tag(path, line.tag))]
    suites = suites or [(line.name, f"echo 'no executable matches {pattern}'; false")]
    if not line.only or any(fnmatch.fnmatch(line.name, pattern) for pattern in line.only):
        return suites
    return [suite for suite in suites
            if any(fnmatch.fnmatch(suite[0], pattern) for pattern in line.only)]


def run(lines: list[Line], top: str,
        execute: Callable[[str, int, str, int], Result]) -> list[Result]:
    """Call execute(name, limit_s, command, nice) for every suite, on threads."""
    results = []
    running: dict[Future[Result], Line] = {}
    with ThreadPoolExecutor(THREADS_MAX) as threads:
        while not all(line.ended() for line in lines):
            for line in lines:
                if line.waiting is None and all(need.ended() for need in line.needs):
                    line.waiting = expand(line, top)
                while line.waiting and line.pool.free:
                    name, command = line.waiting.pop(0)
                    line.pool.free -= 1
                    line.running += 1
                    running[threads.submit(execute, name, line.limit_s, command,
                                           line.pool.nice)] = line
            for future in wait(running, return_when=FIRST_COMPLETED).done:
                line = running.pop(future)
                line.pool.free += 1
                line.running -= 1
                line.failed |= future.result().failed > 0
                results.append(future.result())
    return results
