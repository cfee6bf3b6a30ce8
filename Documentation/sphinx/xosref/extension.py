# SPDX-License-Identifier: GPL-2.0-or-later
"""The directive and the role that connect the generators to Sphinx."""
from collections.abc import Callable

from docutils import nodes
from sphinx.application import Sphinx
from sphinx.util import logging
from sphinx.util.docutils import SphinxDirective, SphinxRole

from . import api, commands, grammar, limits, manpage, metrics, mutants, options
from .csource import SourceError

# A generator takes the directive's argument and content, and returns reStructuredText.
GENERATORS: dict[str, Callable[[str, list[str]], str]] = {
    "api": lambda header, _: api.page(header),
    "commands": lambda *_: commands.synopsis(),
    "counters": lambda agent, _: metrics.counters(agent),
    "gauges": lambda *_: metrics.gauges(),
    "grammar": lambda *_: grammar.productions(),
    "gridfile": lambda *_: commands.file_keys(),
    "limits": lambda *_: limits.table(),
    "man": lambda path, _: manpage.html(path),
    "mutants": lambda *_: mutants.table(),
    "options": lambda agent, _: options.agent_options(agent),
}


class Generate(SphinxDirective):
    """Insert the output of a generator into the page."""

    required_arguments = 1
    optional_arguments = 1
    has_content = True

    def run(self) -> list[nodes.Node]:
        """Report a failed generator as an error at the directive."""
        kind, argument = (*self.arguments, "")[:2]
        if kind not in GENERATORS:
            raise self.error(f"unknown generator {kind}; use one of {', '.join(GENERATORS)}")
        try:
            text = GENERATORS[kind](argument, list(self.content))
        except SourceError as err:
            raise self.error(str(err)) from err
        self.state_machine.insert_input([*text.splitlines(), ""], f"generated {kind} {argument}")
        return []


class Limit(SphinxRole):
    """The value of a macro. A name that ends in ",B" is shown as a size in bytes."""

    def run(self) -> tuple[list[nodes.Node], list[nodes.system_message]]:
        """Report an unknown macro as a warning at the role."""
        name, _, unit = self.text.partition(",")
        try:
            value = limits.value(name)
        except SourceError as err:
            logging.getLogger(__name__).warning(str(err), location=self.get_location())
            return [], []
        return [nodes.Text(limits.size(value) if unit == "B" else f"{value:,}")], []


def setup(app: Sphinx) -> dict[str, bool]:
    """Register the extension."""
    app.add_directive("xos-generate", Generate)
    app.add_role("limit", Limit())
    return {"parallel_read_safe": True}
