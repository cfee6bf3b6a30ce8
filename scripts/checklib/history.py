# SPDX-License-Identifier: GPL-2.0-or-later
"""What git history says about a tree: its releases, and the files added since one."""
import subprocess
from pathlib import Path

TOP = Path(__file__).resolve().parents[2]


class CheckError(Exception):
    """A check cannot run; the text says why."""


def output(command: list[str], cwd: Path = TOP) -> bytes:
    """Standard output of a command that must succeed."""
    try:
        done = subprocess.run(command, cwd=cwd, capture_output=True, check=False)
    except FileNotFoundError as err:
        raise CheckError(f"{command[0]} is not installed; run scripts/setup check") from err
    if done.returncode:
        raise CheckError(done.stderr.decode(errors="replace").strip() or f"{command[0]} failed")
    return done.stdout


def releases() -> list[str]:
    """Hashes of the released commits, oldest first."""
    return output([str(TOP / "tools/testing/compat/build-release"), "--list"]).decode().split()


def versions() -> list[str]:
    """Version numbers of the releases, oldest first."""
    lines = (TOP / "tools/testing/compat/releases").read_text(encoding="utf-8").splitlines()
    return [line.split()[1] for line in lines if line and not line.startswith("#")]


def git_fields(root: Path, *args: str) -> list[str]:
    """The NUL-separated fields that a git command prints."""
    return [field for field in output(["git", *args], root).decode().split("\0") if field]


def follow(paths: set[str], changes: list[str]) -> None:
    """Apply the renames and deletions of 'git diff --name-status -z' to a set of paths."""
    fields = iter(changes)
    for status in fields:
        path = next(fields)
        target = next(fields) if status.strip().startswith("R") else None
        if path in paths:
            paths.remove(path)
            if target:
                paths.add(target)


def added_since(root: Path, base: str) -> list[str]:
    """Files of the working tree that do not descend from a file of the base commit.

    Renames are followed one commit at a time: a file that was moved and later rewritten
    no longer resembles its origin, but it is still an old file.
    """
    moves = ["-z", "--name-status", "--find-renames", "-l0", "--diff-filter=DR"]
    old = set(git_fields(root, "ls-tree", "-z", "-r", "--name-only", base))
    follow(old, git_fields(root, "log", "--reverse", "--topo-order", "--no-merges", "--format=",
                           *moves, f"{base}..HEAD"))
    follow(old, git_fields(root, "diff", "--cached", *moves, "HEAD"))
    now = git_fields(root, "ls-files", "-z", "--cached", "--others", "--exclude-standard")
    return sorted(path for path in set(now) - old
                  if (root / path).is_file() and not (root / path).is_symlink())
