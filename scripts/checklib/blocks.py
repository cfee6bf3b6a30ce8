# SPDX-License-Identifier: GPL-2.0-or-later
"""The literal blocks of a page of the manual, for the tests that run them.

  blocks.py text PAGE PHRASE          print the one block that contains the phrase
  blocks.py commands PAGE [PHRASE]    print its commands, or those of all console blocks, each
                                      followed by its expected output; a NUL ends each field
"""
import re
import shlex
import sys
import textwrap
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import takewhile
from pathlib import Path

MARK = re.compile(r"\.\. (not-run|stand-in):(.*)")
DIRECTIVE = re.compile(r"\.\. (?:code-block|code|sourcecode|parsed-literal)::\s*(.*)")
PROMPTS = ("$ ", "# ")
ANY_OUTPUT = "..."


@dataclass(frozen=True)
class Block:
    """A block, with the comment ".. MARK: REASON" that precedes it."""

    line: int
    language: str
    text: str
    mark: str
    reason: str


def indented(lines: list[str], column: int) -> list[str]:
    """Return the leading lines that are empty or begin to the right of the column."""
    return list(takewhile(lambda line: not line[:column + 1].strip(), lines))


def read(page: Path) -> Iterator[Block]:
    """Yield the blocks of a page."""
    lines = page.read_text(encoding="utf-8").splitlines()
    mark = reason = ""
    number = 0
    while number < len(lines):
        line = lines[number]
        number += 1
        content = re.sub(r"^ *(([-*]|[0-9#]+\.) +)?", "", line)
        body = indented(lines[number:], len(line) - len(content))
        directive = DIRECTIVE.fullmatch(content)
        if comment := MARK.fullmatch(content):
            mark, reason = comment[1], " ".join([comment[2], *body]).strip()
        elif directive or (content.rstrip().endswith("::") and not content.startswith(".. ")):
            text = textwrap.dedent("\n".join(body)).strip("\n")
            yield Block(number, directive[1] if directive else "", text, mark, reason)
            mark = reason = ""
            number += len(body)


def find(blocks: list[Block], phrase: str) -> Block:
    """Return the only block that contains the phrase."""
    found = [block for block in blocks if phrase in block.text]
    if len(found) != 1:
        raise LookupError(f"{len(found)} blocks contain '{phrase}'")
    return found[0]


def is_complete(command: str) -> bool:
    """Return whether a command has no open quote and no final backslash."""
    try:
        shlex.split(command, comments=True)
    except ValueError:
        return False
    return True


def commands(block: Block) -> Iterator[tuple[str, str]]:
    """Yield each command with its output. Only in a console block does none mean silence."""
    lines = [line for line in block.text.splitlines() if line]
    has_prompts = block.text.startswith(PROMPTS)
    while lines:
        command = lines.pop(0)[2 if has_prompts else 0:]
        while lines and not is_complete(command):
            command += "\n" + lines.pop(0)
        output = []
        while has_prompts and lines and not lines[0].startswith(PROMPTS):
            output.append(lines.pop(0))
        yield command, "\n".join(output) if output or block.language == "console" else ANY_OUTPUT


def main(action: str, page: str, phrase: str = "") -> None:
    """Print what the module's description says."""
    blocks = list(read(Path(page)))
    for block in [find(blocks, phrase)] if phrase else blocks:
        if action == "text":
            print(block.text)
        elif block.mark != "not-run" and (phrase or block.language == "console"):
            for command, output in commands(block):
                print(command, output, sep="\0", end="\0")


if __name__ == "__main__":
    try:
        main(*sys.argv[1:])
    except LookupError as err:
        sys.exit(str(err))
