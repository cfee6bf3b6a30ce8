# SPDX-License-Identifier: GPL-2.0-or-later
"""The agents' configuration options."""
from . import csource, rst

KINDS = {"CONFIG_STRING": "text", "CONFIG_BOOL": "yes or no", "CONFIG_LIST": "text, repeatable",
         "CONFIG_PAIRS": "any names"}
UNITS = {"CONFIG_MS": " ms", "CONFIG_SECONDS": " s", "CONFIG_MINUTES": " min",
         "CONFIG_DAYS": " days", "CONFIG_BYTES": " bytes", "CONFIG_KIB": " KiB",
         "CONFIG_MIB": " MiB"}
SCOPES = {"CONFIG_MACHINE": "machine", "CONFIG_LIVE": "grid", "CONFIG_RESTART": "restart",
          "CONFIG_FIXED": "fixed", "CONFIG_SHARED": "shared"}


def agent_options(agent: str) -> str:
    """Return one table per section, from the agent's array of struct config_option."""
    sections: dict[str, list[list[str]]] = {}
    for row in csource.rows(csource.preprocess(f"agents/{agent}/config.c"), f"{agent}_options"):
        if len(row) != 10:
            raise csource.SourceError(f"struct config_option has changed: {row}")
        section, name, kind, _, default, least, most, _, doc, scope = row
        if scope == "CONFIG_REMOVED":
            continue
        values = KINDS.get(kind) or f"{csource.integer(least):,} to {csource.integer(most):,}"
        sections.setdefault(csource.string(section), []).append([
            rst.literal(csource.string(name) or "NAME"), rst.literal(csource.string(default)),
            values + UNITS.get(kind, ""),
            ", ".join(SCOPES[flag.strip()] for flag in scope.split("|")),
            rst.sentence(csource.string(doc))])
    return "".join(rst.heading(f"[{section}]")
                   + rst.table(["Option", "Default", "Values", "Scope", "Description"], rows)
                   for section, rows in sections.items())
