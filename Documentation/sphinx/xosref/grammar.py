# SPDX-License-Identifier: GPL-2.0-or-later
"""The grammar of the query language, from the comment in the parser's header."""
import re

from . import csource, rst

HEADER = "agents/select/lang/query.h"


def productions() -> str:
    """Return the indented block of the comment that starts with the rule for query."""
    found = re.search(r"^ \*\tquery .*\n( \*\t.*\n)+", csource.read(HEADER), re.M)
    if not found:
        raise csource.SourceError(f"no grammar found in {HEADER}")
    return rst.block("code-block:: none", found[0].replace(" *\t", ""))
