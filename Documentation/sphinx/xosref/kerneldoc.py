# SPDX-License-Identifier: GPL-2.0-or-later
"""Convert comments in the kernel-doc format, so that the manual needs no kernel package."""
import re
import textwrap

from . import csource, rst

ENTRY = re.compile(r"^/\*\*\n(?P<comment>.*?)^ \*/\n(?P<code>[^;{]*(?:\{.*?^\})?);", re.M | re.S)
TITLE = re.compile(r"(?:(?P<kind>struct|enum|typedef) )?(?P<name>\w+)(?:\(\))? - (?P<brief>.*)",
                   re.S)


def prose(text: str) -> str:
    """Return one paragraph, with @names in bold and links to the library's functions."""
    parts = re.split(r"((?<!\w)@\w+|\bxos_\w+\(\))", " ".join(text.split()))
    parts[0::2] = map(rst.escape, parts[0::2])
    parts[1::2] = [rf"\ **{name[1:]}**\ " if name[0] == "@" else rf"\ :c:func:`{name[:-2]}`\ "
                   for name in parts[1::2]]
    return "".join(parts).removesuffix("\\ ")


def paragraph(text: str) -> str:
    """Return an indented example, the return value, or plain text."""
    if text.startswith("\t"):
        return rst.block("code-block:: none", textwrap.dedent(text).expandtabs())
    return re.sub(r"^Return:", "**Return:**", prose(text)) + "\n\n"


def entry(comment: str, code: str) -> str:
    """Return the directive for one documented declaration."""
    head, *body = re.sub(r"^ \* ?", "", comment, flags=re.M).strip().split("\n\n")
    first, *fields = re.split(r"^@([\w.]+):", head, flags=re.M)
    title = TITLE.fullmatch(first)
    if not title or not re.search(rf"\b{title['name']}\b", code):
        raise csource.SourceError(f"'{first.strip()}' does not name the declaration that follows")
    content = paragraph(title["brief"])
    if title["kind"] in ("struct", "enum"):
        directive = f"c:{title['kind']}:: {title['name']}"
        content += rst.block("code-block:: c", code.expandtabs() + ";")
    else:
        kind = "type" if title["kind"] else "function"
        directive = f"c:{kind}:: " + " ".join(code.removeprefix("typedef").split())
    for name, text in zip(fields[0::2], fields[1::2]):
        content += f"{rst.literal(name)}\n   {prose(text)}\n\n"
    return rst.block(directive, content + "".join(map(paragraph, body)))


def convert(header: str) -> str:
    """Return what a header documents in kernel-doc comments."""
    text = csource.read(header)
    entries = ENTRY.findall(text)
    if len(entries) != text.count("\n/**\n"):
        raise csource.SourceError(f"{header}: a kernel-doc comment has no declaration after it")
    return "".join(entry(comment, code) for comment, code in entries)
