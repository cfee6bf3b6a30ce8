# SPDX-License-Identifier: GPL-2.0-or-later
"""Find the names in hand-written pages that the source tree does not have."""
import fnmatch
import re
from collections.abc import Iterator
from pathlib import Path

from . import history

# Names that belong to other software.
FOREIGN = {"GENL_DONT_VALIDATE", "NF_QUEUE", "net/gso.h", "netif_rx()", "nf_ct_netns_get()",
           "run_kselftest.sh", "sqlite_version()"}
# Kernel options, names that the build generates, the reader's own files, and placeholders.
EXEMPT = re.compile(r"^(CONFIG_|WIRE_|wire_\w+\(|build/|\.?/)|/generated\b"
                    r"|\b(FAMILY|NAME|NAME_test|test_NAME)\b")

PAGES = (".rst", ".md")
MANUAL_PAGES = (".3", ".8")
MUTANTS = "agents/common/base/mutants.def"
# An inline literal of either markup, or a test's name in any context.
CANDIDATE = re.compile(r"`([\w./*-]+(?:\(\))?(?=`|,B`)|[\w./-]+\.sh\b)"
                       r"|\b(test_\w+|\w+_test)\b(?![.*])")
# Manual pages have no markup for literals, so every word is a candidate.
ROFF_ESCAPE = re.compile(r"\\(f.)?")
ROFF_WORD = re.compile(r"([\w./-]*\w)(\(| \(\))?")
SOURCE = re.compile(r"(agents|Documentation|kernel|scripts|tools)/.*|.*[\w*]\.(c|h|mk|pml|py|sh)")
CONSTANT = re.compile(r"[A-Z][A-Z0-9]*(_[A-Z0-9*]+)+")
IDENTIFIER = re.compile(r"[a-z][a-z0-9]*(_[a-z0-9*]+)+")
# Splitting after this translation is several times as fast as a regular expression.
WORD_BYTES = bytes(c if bytes([c]).isalnum() or c == ord("_") else ord(" ") for c in range(256))


def matches(pattern: str, names: set[str]) -> bool:
    """Is the name in the set? It may contain the wildcard '*'."""
    return bool(fnmatch.filter(names, pattern)) if "*" in pattern else pattern in names


class Tree:
    """The paths of a tree, and the words of its files other than documentation."""

    def __init__(self, root: Path, files: list[str]) -> None:
        self.paths: set[str] = set()
        self.tests: set[str] = set()
        words: set[bytes] = set()
        for path in files:
            parts = path.split("/")
            self.paths.update("/".join(parts[start:end + 1])
                              for end in range(len(parts)) for start in range(end + 1))
            if path.endswith(PAGES + MANUAL_PAGES):
                continue
            data = (root / path).read_bytes()
            words.update(data.translate(WORD_BYTES).split())
            if path.endswith(("_test.c", ".py")):
                self.tests.update(re.findall(r" (test_\w+)\(", data.decode()))
        self.words = {word.decode() for word in words}
        self.words.update(path.partition(".")[0] for path in self.paths)
        self.layers = set(re.findall(r"^MUTANT_DEF\(([^_]+)", (root / MUTANTS).read_text(), re.M))

    def lacks(self, name: str) -> str | None:
        """Return the kind of a name that should exist and does not."""
        if SOURCE.fullmatch(name):
            kind, found = "file", matches(name.replace("../", "").rstrip("/"), self.paths)
        elif name.endswith("_test"):
            kind, found = "test program", matches(f"{name}.c", self.paths)
        elif name.startswith("test_"):
            kind, found = "test", matches(name.removesuffix("()"), self.tests)
        elif CONSTANT.fullmatch(name):
            kind, found = "constant", matches(name, self.words)
        elif name.endswith("()") and IDENTIFIER.fullmatch(name[:-2]):
            kind, found = "function", matches(name[:-2], self.words)
        elif IDENTIFIER.fullmatch(name) and name.partition("_")[0] in self.layers:
            kind, found = "mutant or counter", matches(name, self.words)
        else:
            return None
        return None if found or name in FOREIGN or EXEMPT.search(name) else kind


def candidates(page: str, line: str) -> list[str]:
    """Return the words in a line of a page that may name something in the tree."""
    if page.endswith(MANUAL_PAGES):
        return [f"{word}()" if call else word
                for word, call in ROFF_WORD.findall(ROFF_ESCAPE.sub("", line))]
    return [literal or test for literal, test in CANDIDATE.findall(line)]


def missing(root: Path) -> Iterator[str]:
    """Report each missing name with its page and line."""
    listed = history.git_fields(root, "ls-files", "-z", "-co", "--exclude-standard")
    files = sorted(path for path in set(listed) if (root / path).is_file())
    tree = Tree(root, files)
    for page in (path for path in files if path.endswith(PAGES + MANUAL_PAGES)):
        text = (root / page).read_text()
        # The changelog names what has been removed.
        if "\n.. Do not edit directly" in text or page == "CHANGELOG.md":
            continue
        for number, line in enumerate(text.splitlines(), 1):
            for name in candidates(page, line):
                if kind := tree.lacks(name):
                    yield f"{page}:{number}: there is no {kind} {name}"
