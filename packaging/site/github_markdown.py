"""Converts the Markdown of GitHub for MkDocs.

MkDocs needs four spaces for each level of a list, empty lines around a block, and no escape for `|` in the code of a table.
"""

import re

from markdown_it import MarkdownIt

BLOCKS = {"bullet_list_open", "ordered_list_open", "table_open", "fence"}


def on_page_markdown(markdown, **_):
    lines = markdown.split("\n")
    boundaries = set()
    for token in MarkdownIt("commonmark").enable("table").parse(markdown):
        if token.type in BLOCKS:
            boundaries.update(token.map)
        elif token.type == "tr_open":
            row = token.map[0]
            lines[row] = re.sub("`[^`]*`", lambda code: code[0].replace("\\|", "|"), lines[row])
        elif token.type == "list_item_open":
            first, end = token.map
            padding = " " * (4 - len(token.info + token.markup + " "))
            lines[first + 1 : end] = [line and padding + line for line in lines[first + 1 : end]]
            if "" in lines[first:end]:
                boundaries.add(end)
    return "\n".join("\n" + line if number in boundaries else line for number, line in enumerate(lines))
