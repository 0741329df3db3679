"""Adds a page below source/ for each file or directory outside the manual that a page links to."""

import posixpath
import re
from pathlib import Path

from mkdocs.structure.files import File, InclusionLevel

LINK = re.compile(r"(?<=\]\()[^)\s#:/][^)\s#:]*(?=[)#])")
NOT_SEARCHED = "---\nsearch: {exclude: true}\n---\n"

# Maps the path of each page in the site to its path in the repository.
origins = {}


def target_of(link, origin):
    directory = origin if Path(origin).is_dir() else posixpath.dirname(origin)
    return posixpath.normpath(posixpath.join(directory, link))


def site_path(path):
    if path.startswith("docs/"):
        return path.removeprefix("docs/") + ("/README.md" if Path(path).is_dir() else "")
    # Many web servers refuse names that start with a dot.
    page = ("source/" + path).replace("/.", "/_")
    return page if page.endswith(".md") else page + ".md"


def markdown_of(path):
    source = Path(path)
    if source.is_dir():
        names = sorted(entry.name for entry in source.iterdir())
        return f"{NOT_SEARCHED}# `{path}`\n\n" + "".join(f"- [`{name}`]({name})\n" for name in names)
    if source.suffix == ".md":
        return source.read_text()
    return f"{NOT_SEARCHED}# `{path}`\n\n``````\n{source.read_text().rstrip()}\n``````\n"


def has_links(path):
    return path.endswith(".md") or Path(path).is_dir()


def is_in_repository(path):
    return not path.startswith("../") and Path(path).exists()


def on_files(files, config):
    origins.update({page.src_uri: "docs/" + page.src_uri for page in files.documentation_pages()})
    pending = list(origins.values())
    while pending:
        origin = pending.pop()
        for link in LINK.findall(markdown_of(origin)):
            target = target_of(link, origin)
            page = site_path(target)
            if target.startswith("docs/") or page in origins or not is_in_repository(target):
                continue
            origins[page] = target
            files.append(File.generated(config, page, content=markdown_of(target), inclusion=InclusionLevel.NOT_IN_NAV))
            if has_links(target):
                pending.append(target)


def on_page_markdown(markdown, page, **_):
    origin = origins[page.file.src_uri]

    def in_site(link):
        target = target_of(link[0], origin)
        # MkDocs reports a link whose target is missing.
        if not is_in_repository(target):
            return link[0]
        return posixpath.relpath(site_path(target), posixpath.dirname(page.file.src_uri) or ".")

    return LINK.sub(in_site, markdown) if has_links(origin) else markdown
