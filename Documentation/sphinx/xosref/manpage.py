# SPDX-License-Identifier: GPL-2.0-or-later
"""Man pages, converted by mandoc."""
import re

from . import csource, rst


def html(path: str) -> str:
    """Return a man page without header and footer, as subsections of the current section."""
    page = csource.run("mandoc", "-T", "html", "-O", "fragment", path)
    page = re.sub(r'<table class="(head|foot)">.*?</table>', "", page, flags=re.S)
    page = re.sub(r"<(/?)h([12])\b", lambda tag: f"<{tag[1]}h{int(tag[2]) + 2}", page)
    return rst.block("raw:: html", page)
