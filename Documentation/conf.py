# SPDX-License-Identifier: GPL-2.0-or-later
"""Sphinx configuration of the XOS manual. Build it with `make docs`."""

project = "XOS"
root_doc = "index"

# Literal blocks hold commands, configuration and diagrams. Typographic
# quotes and dashes would corrupt options such as --join.
highlight_language = "none"
smartquotes = False

html_title = "XOS manual"
html_show_copyright = False
html_copy_source = False
html_theme = "alabaster"
html_theme_options = {"page_width": "1200px", "body_max_width": "none"}
