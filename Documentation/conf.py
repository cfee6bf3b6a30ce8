# SPDX-License-Identifier: GPL-2.0-or-later
"""Sphinx configuration of the XOS manual. Build it with `make docs`."""
import sys
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).parent / "sphinx"))

project = "XOS"
root_doc = "index"
extensions = ["xosref.extension"]

# Literal blocks hold commands, configuration and diagrams. Typographic
# quotes and dashes would corrupt options such as --join.
highlight_language = "none"
smartquotes = False

html_title = "XOS manual"
html_show_copyright = False
html_copy_source = False
html_theme = "alabaster"
html_theme_options = {"page_width": "1200px", "body_max_width": "none"}
