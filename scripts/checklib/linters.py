# SPDX-License-Identifier: GPL-2.0-or-later
"""The linters: which files each one takes, and how it is run.

Each linter is a function of the tree and its files that returns what it found, or an
empty string. Configuration and compiler flags always come from this source tree.
"""
import functools
import hashlib
import os
import re
import shlex
import subprocess
import tempfile
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from .history import TOP, CheckError, output

CLANG = "clang-22"
CLANG_TIDY = "clang-tidy-22"
CHECKPATCH_FILES = ("checkpatch.pl", "spelling.txt", "const_structs.checkpatch")
# Program states that the analyzer explores per function. Its default takes several times as long.
QUICK_ANALYSIS = ["-Xclang", "-analyzer-config", "-Xclang", "max-nodes=15000"]


def cache_dir(name: str) -> Path:
    """A directory in the user's cache, which all clones share."""
    xdg = os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache"
    path = Path(os.environ.get("XOS_CACHE") or Path(xdg) / "xos") / name
    path.mkdir(parents=True, exist_ok=True)
    return path


def findings(command: list[str], root: Path) -> str:
    """The output of a linter that fails; nothing when it succeeds."""
    try:
        done = subprocess.run(command, cwd=root, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              text=True, errors="replace", check=False)
    except FileNotFoundError as err:
        raise CheckError(f"{command[0]} is not installed; run scripts/setup ci") from err
    if done.returncode == 0:
        return ""
    return done.stdout or f"{command[0]} ended with status {done.returncode}\n"


def head(root: Path, path: str) -> list[bytes]:
    """The first five lines of a file."""
    with open(root / path, "rb") as file:
        return file.read(1024).split(b"\n")[:5]


def is_generated(root: Path, path: str) -> bool:
    """Does the file say that a generator wrote it?"""
    return any(b"auto-generated" in line for line in head(root, path))


def is_kernel_c(root: Path, path: str) -> bool:
    """Is it source code of a module, or a header that the kernel exports?"""
    return path.endswith((".c", ".h")) and path.startswith(("kernel/", "include/"))


def is_user_c(root: Path, path: str) -> bool:
    """Is it C that runs in userspace, tests included?"""
    # The linter's own cmocka.h is a patch to the real one and does not compile alone.
    return path.endswith((".c", ".h")) and not path.startswith(("kernel/", "include/", "scripts/"))


def is_python(root: Path, path: str) -> bool:
    """Is it Python, by its name or by its interpreter line?"""
    first = head(root, path)[0]
    return path.endswith(".py") or (first.startswith(b"#!") and b"python" in first)


def is_python_not_test(root: Path, path: str) -> bool:
    """Is it Python outside tools/testing and the tests directories?"""
    test = path.startswith("tools/testing/") or "tests" in Path(path).parts
    return is_python(root, path) and not test


@functools.cache
def c_flags(directory: str) -> list[str]:
    """The flags with which the Makefile compiles the files of a directory."""
    command = ["make", "-s", "--no-print-directory", "lint-flags", "VARIANT=asan",
               f"CC={CLANG}", f"LINT_DIR={directory}"]
    return [flag for flag in shlex.split(output(command).decode()) if "sanitize" not in flag]


def own_findings(root: Path, path: str, found: str) -> str:
    """Drop what the analyzer found inside included files: those may be old and exempt."""
    reports = re.split(r"(?m)^(?=\S+:\d+:\d+: error: )", found)[1:]
    if not reports:
        return found
    return "".join(report for report in reports if "[clang-diagnostic-error]" in report
                   or (root / report.split(":")[0]).resolve() == (root / path).resolve())


def tidy_one(root: Path, setup: bytes, path: str) -> str:
    """Run clang-tidy on a file, unless the same input has passed before."""
    flags = ["-x", "c", "-isystem", str(TOP / "scripts/checklib/include"),
             *c_flags(str(Path(path).parent))]
    if not os.environ.get("FULL"):
        flags += QUICK_ANALYSIS
    if path.endswith(".h"):
        flags += ["-Wno-unused-function", "-Wno-unused-const-variable"]
    expanded = subprocess.run([CLANG, "-E", "-P", "-C", *flags, path], cwd=root,
                              capture_output=True, check=False)
    parts = [setup, repr(flags).replace(str(TOP), "").encode(), (root / path).read_bytes(),
             expanded.stdout]
    passed = cache_dir("clang-tidy") / hashlib.sha256(b"\0".join(parts)).hexdigest()
    if expanded.returncode == 0 and passed.exists():
        return ""
    found = findings([CLANG_TIDY, "--quiet", f"--config-file={TOP}/.clang-tidy", path, "--",
                      *flags], root)
    found = own_findings(root, path, found)
    if not found:
        passed.touch()
    return found


def clang_tidy(root: Path, paths: list[str]) -> str:
    """Static analysis of userspace C."""
    version = output([CLANG, "--version"])
    setup = version + (TOP / ".clang-tidy").read_bytes()
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        return "".join(pool.map(functools.partial(tidy_one, root, setup), paths))


def newest(directory: str, pattern: str) -> Path | None:
    """The last match of a pattern, if any."""
    return max(Path(directory).glob(pattern), default=None)


def checkpatch_script() -> Path:
    """Find checkpatch.pl. Debian 12 has it only in the kernel's source archive."""
    installed = newest("/usr/lib", "linux-kbuild-*/scripts/checkpatch.pl")
    if installed:
        return installed
    archive = newest("/usr/src", "linux-source-*.tar.xz")
    if not archive:
        raise CheckError("checkpatch.pl needs the package linux-source-6.1; "
                         "run scripts/setup ci")
    name = archive.name.removesuffix(".tar.xz")
    cached = cache_dir("checkpatch") / name
    cached.mkdir(exist_ok=True)
    if not all((cached / file).exists() for file in CHECKPATCH_FILES):
        with tempfile.TemporaryDirectory(dir=cached) as scratch:
            output(["tar", "-xf", str(archive), "-C", scratch, "--strip-components=2",
                    "--occurrence", *(f"{name}/scripts/{file}" for file in CHECKPATCH_FILES)])
            for file in CHECKPATCH_FILES:
                os.replace(Path(scratch) / file, cached / file)
    return cached / "checkpatch.pl"


def checkpatch(root: Path, paths: list[str]) -> str:
    """The kernel's coding style."""
    command = [str(checkpatch_script()), "--no-tree", "--terse", "--no-summary", "--show-types"]
    found = ""
    for path in paths:
        found += findings([*command, "--file", path], root)
    return found


def kernel_doc(root: Path, paths: list[str]) -> str:
    """Documentation comments of kernel code match what they describe."""
    script = newest("/usr/lib", "linux-kbuild-*/scripts/kernel-doc")
    if not script:
        raise CheckError("kernel-doc needs the package linux-kbuild; run scripts/setup ci")
    return findings([str(script), "-none", "-Werror", *paths], root)


def flake8(root: Path, paths: list[str]) -> str:
    """Style and simple mistakes of Python."""
    return findings(["flake8", f"--config={TOP}/setup.cfg", "--jobs=1", *paths], root)


def mypy(root: Path, paths: list[str]) -> str:
    """Types of Python, one directory at a time: module names repeat between directories."""
    found = ""
    for directory in sorted({Path(path).parent for path in paths}):
        found += findings(["mypy", f"--config-file={TOP}/setup.cfg",
                           f"--cache-dir={TOP}/build/mypy",
                           *(path for path in paths if Path(path).parent == directory)], root)
    return found


LINTERS: dict[str, tuple[Callable[[Path, str], bool], Callable[[Path, list[str]], str]]] = {
    "clang-tidy": (is_user_c, clang_tidy),
    "checkpatch": (is_kernel_c, checkpatch),
    "kernel-doc": (is_kernel_c, kernel_doc),
    "flake8": (is_python, flake8),
    "mypy": (is_python_not_test, mypy),
}
