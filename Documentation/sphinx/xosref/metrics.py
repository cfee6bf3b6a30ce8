# SPDX-License-Identifier: GPL-2.0-or-later
"""The counters and gauges that the agents report."""
import functools
import re

from . import csource, rst


@functools.cache
def declared_help() -> dict[str, str]:
    """Return the descriptions that /metrics gives as HELP, by counter name."""
    table = csource.run("scripts/counter-help", *csource.files("agents/**/*.h", "_counters - "),
                        "agents/common/daemon/counters.txt")
    pairs = (csource.split(line.strip()) for line in table.splitlines())
    return {csource.string(name): csource.string(text) for name, text in pairs}


def counter_names(agent: str) -> set[str]:
    """Return the names that an agent passes to its counter callbacks."""
    if agent == "handoffd":
        return {name for name in declared_help()
                if re.match("(kernel_)?handoff_|kernel_lookup_", name)} - counter_names("xosd")
    names: set[str] = set()
    for path in csource.files("agents/**/*.c", r"node_counter_fn|say_counter\("):
        if path.startswith("agents/vnoded/") == (agent == "vnoded"):
            for arguments in csource.calls(csource.preprocess(path), "visit|say_counter"):
                names.update(filter(None, map(csource.string, arguments)))
    return names


def counters(agent: str, extra: list[str]) -> str:
    """Return a table of the counters of an agent.

    extra has lines "name: text" for the counters that are not in a struct *_counters.
    """
    names = counter_names(agent)
    described = dict(line.split(": ", 1) for line in extra if line)
    if unknown := sorted(set(described) - names):
        raise csource.SourceError(f"{agent} does not report {', '.join(unknown)}")
    texts = declared_help() | described
    return rst.table(["Counter", "Description"],
                     [[rst.literal(name), rst.sentence(texts.get(name, ""))]
                      for name in sorted(names)])


def gauges() -> str:
    """Return the metrics that are not counters of a subsystem."""
    rows = []
    for path in csource.files("agents/**/*.c", r"\b(metrics_gauge|metrics_info)\("):
        text = csource.read(path)
        for function, form in (("metrics_gauge", "xos_{}"), ("metrics_info", "xos_{}_info"),
                               ("metrics_gauge_family", "xos_{}"), ("metrics_histogram", "xos_{}"),
                               ("put_head", "{}")):
            for _, name, *more in csource.calls(text, function):
                texts = list(filter(None, map(csource.string, more)))
                if csource.string(name) and texts:
                    total = "_total" if "counter" in texts else ""
                    rows.append([form.format(csource.string(name)) + total, texts[-1]])
    problems = re.sub(r"/\*.*?\*/", "", csource.read("agents/common/daemon/health.def"), flags=re.S)
    rows += [[f"xos_problem_{name}", f"{csource.string(doc)} 0: absent, 1: warning, 2: critical."]
             for name, doc, *_ in csource.calls(problems, "HEALTH_DEF")]
    return rst.table(["Metric", "Description"],
                     [[rst.literal(name), rst.escape(doc)] for name, doc in sorted(rows)])
