"""Derives the navigation of the site from the headings and tables of the manual's first page."""

import re
from pathlib import Path


def on_config(config):
    config.nav = [{"Contents": "README.md"}]
    sections = [config.nav]
    for line in Path(config.docs_dir, "README.md").read_text().splitlines():
        if heading := re.match(r"#(#+) (.+)", line):
            del sections[len(heading[1]) :]
            pages = []
            sections[-1].append({heading[2]: pages})
            sections.append(pages)
        elif row := re.match(r"\| \[(.+?)\]\((.+?)\)", line):
            sections[-1].append({row[1]: row[2]})
