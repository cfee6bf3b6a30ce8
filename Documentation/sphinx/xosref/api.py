# SPDX-License-Identifier: GPL-2.0-or-later
"""The public headers of libxos."""
import re

from . import csource, kerneldoc, rst

# An optional plain comment, then a macro with a value, a function type or a prototype.
DECLARATION = re.compile(r"""
    ^(?P<comment>/\*(?!\*)(?:(?!\*/).)*\*/\n)?
    (?: \#define\ (?P<macro>XOS_\w+)[ \t]+(?P<value>[^\n]+)
      | (?P<type>typedef\ [\w ]+\(\*(?P<type_name>xos_\w+)\)\([^;]*\));
      | (?P<function>\w[\w *]*[ *](?P<function_name>xos_\w+)\([^;]*\));
    )""", re.M | re.S | re.X)


def separate_tags(text: str) -> str:
    """Give a struct its own namespace if a function has its name; Sphinx has only one."""
    entries = re.split(r"^(?=\.\. c:)", text, flags=re.M)
    for i, entry in enumerate(entries):
        struct = re.match(r"\.\. c:struct:: (\w+)", entry)
        if struct and re.search(rf"^\.\. c:function::.*\b{struct[1]}\(", text, re.M):
            entries[i] = f".. c:namespace-push:: tag\n\n{entry}\n\n.. c:namespace-pop::\n\n"
    return "".join(entries)


def page(header: str) -> str:
    """Return everything that a header declares, with or without a kernel-doc comment."""
    documented = separate_tags(kerneldoc.convert(header))
    macros, others = "", ""
    for found in DECLARATION.finditer(csource.read(header)):
        doc = rst.escape(csource.comment_text(found["comment"] or ""))
        name = found["type_name"] or found["function_name"]
        if found["macro"]:
            macros += rst.block(f"c:macro:: {found['macro']}", f"``{found['value']}``. {doc}")
        elif re.search(rf"^\.\. c:\w+::.*\b{name}\b", documented, re.M):
            continue
        elif found["type"]:
            others += rst.block("c:type:: " + " ".join(found["type"].split()[1:]), doc)
        else:
            if name.endswith("_async"):
                doc = f"Asynchronous variant of :c:func:`{name.removesuffix('_async')}`."
            others += rst.block("c:function:: " + " ".join(found["function"].split()), doc)
    return f"{macros}{documented}\n\n{others}"
