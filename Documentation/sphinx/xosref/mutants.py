# SPDX-License-Identifier: GPL-2.0-or-later
"""The mutants, each with the scenario that detects it."""
import re

from . import csource, rst

DEFINITIONS = "agents/common/base/mutants.def"
SCENARIOS = "tools/testing/mutants/table"


def table() -> str:
    """Return all mutants in the order of their names, which begin with the layer."""
    scenarios: dict[str, list[str]] = {}
    for name, program, test in re.findall(r"^(\w+) +(\S+) +(\S+)", csource.read(SCENARIOS), re.M):
        scenarios.setdefault(name, []).append(rst.literal(f"{program} {test}"))
    mutants = re.findall(r'^MUTANT_DEF\((\w+), "(.*)"\)$', csource.read(DEFINITIONS), re.M)
    rows = []
    for name, fault in sorted(mutants):
        if name not in scenarios:
            raise csource.SourceError(f"the mutant {name} has no scenario in {SCENARIOS}")
        rows.append([rst.literal(name), rst.sentence(fault), ", ".join(scenarios[name])])
    return rst.table(["Mutant", "Fault", "Scenario"], rows)
