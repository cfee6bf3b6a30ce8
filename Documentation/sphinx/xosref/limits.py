# SPDX-License-Identifier: GPL-2.0-or-later
"""The limits that the agents' headers define as macros."""
import functools
import re
from pathlib import Path
from typing import NamedTuple

from . import csource, rst

DEFINE = re.compile(r"^(/\*(?:(?!\*/).)*\*/\n)?#define (\w+)[ \t]+((?:\\\n|[^\n])+)", re.M | re.S)


class Macro(NamedTuple):
    """A #define with the comment directly above it."""

    name: str
    expression: str
    comment: str
    path: str


@functools.cache
def macros() -> list[Macro]:
    """Return the object-like macros of all headers."""
    return [Macro(name, expression.replace("\\\n", " "), csource.comment_text(comment), path)
            for path in csource.files("agents/**/*.h")
            for comment, name, expression in DEFINE.findall(csource.read(path))]


def value(name: str) -> int:
    """Return the value of a macro. All of its definitions must agree."""
    values = {csource.integer(m.expression, value) for m in macros() if m.name == name}
    if len(values) != 1:
        raise csource.SourceError(f"{name} has {len(values)} different values in agents/**/*.h")
    return values.pop()


def size(count: int) -> str:
    """Format a number of bytes in the largest unit that divides it."""
    for unit, shift in (("GiB", 30), ("MiB", 20), ("KiB", 10)):
        if count > 1024 and count % (1 << shift) == 0:
            return f"{count >> shift} {unit}"
    return f"{count:,} bytes"


def table() -> str:
    """Return the hand-written macros with MAX in their name, one table per component."""
    components: dict[str, list[list[str]]] = {}
    for macro in macros():
        if "MAX" not in macro.name.split("_") or "/generated/" in macro.path:
            continue
        try:
            shown = f"{csource.integer(macro.expression, value):,}"
        except csource.SourceError:
            shown = rst.literal(" ".join(macro.expression.split()))
        components.setdefault("/".join(Path(macro.path).parts[:2]), []).append(
            [rst.literal(macro.name), shown, rst.escape(macro.comment.removeprefix("... "))])
    return "".join(rst.heading(component) + rst.table(["Macro", "Value", "Comment"], rows)
                   for component, rows in components.items())
