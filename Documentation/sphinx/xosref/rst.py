# SPDX-License-Identifier: GPL-2.0-or-later
"""Write reStructuredText."""
import re
import textwrap

from .csource import SourceError


def escape(text: str) -> str:
    """Protect plain text from being read as markup."""
    return re.sub(r"([\\*`_|])", r"\\\1", text)


def sentence(text: str) -> str:
    """Escape a description, and give it a capital letter and a full stop."""
    if not text:
        return ""
    return escape(text[0].upper() + text[1:].removesuffix(".") + ".")


def literal(text: str) -> str:
    """Mark text as code."""
    return f"``{text}``" if text else ""


def heading(title: str) -> str:
    """Return a heading of the second level below the page's title."""
    return f"{title}\n{'-' * len(title)}\n\n"


def block(directive: str, content: str) -> str:
    """Return a directive with content."""
    return f".. {directive}\n\n{textwrap.indent(content, '   ')}\n\n"


def table(header: list[str], rows: list[list[str]]) -> str:
    """Return a table. An empty one means that a generator no longer matches the sources."""
    if not rows:
        raise SourceError(f"found no rows for the table with the columns {', '.join(header)}")
    lines = ["* - " + "\n  - ".join(row) for row in [header, *rows]]
    return block("list-table::\n   :header-rows: 1", "\n".join(lines))
