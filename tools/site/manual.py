"""Reads the manual's Markdown pages, and derives the site's navigation from docs/README.md."""

import posixpath
import re
from pathlib import Path

import markdown

from links import Page, link_errors, target_of

HOME = "README.md"
INDEX = "docs/README.md"
BENCHMARKS = [f"bench/{page}.md" for page in "README results costs scoreboard clusters".split()]
OUTSIDE_DOCS = [HOME, "CHANGELOG.md", "CONTRIBUTING.md", *BENCHMARKS, "tools/packaging/README.md"]

# The `nav` setting of MkDocs: a page, a page with a title, or a section.
Navigation = list["str | dict[str, str | Navigation]"]


def github_anchor(heading: str, separator: str) -> str:
    """Names an anchor as GitHub does, so that one link works there and on the site."""
    return re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", separator)


def read_page(file: Path) -> Page:
    extensions = ["fenced_code", "tables", "toc"]
    settings = {"toc": {"slugify": github_anchor}}
    text = file.read_text(encoding="utf-8")
    return Page(markdown.markdown(text, extensions=extensions, extension_configs=settings))


def paths_in(navigation: Navigation) -> set[str]:
    paths = set()
    for entry in navigation:
        for value in [entry] if isinstance(entry, str) else entry.values():
            paths |= {value} if isinstance(value, str) else paths_in(value)
    return paths


class Manual:
    """All paths are relative to the repository's root."""

    def __init__(self, root: Path) -> None:
        self.root = root
        files = [root / path for path in OUTSIDE_DOCS] + sorted(root.glob("docs/**/*.md"))
        self.pages = {file.relative_to(root).as_posix(): read_page(file) for file in files}

    def targets_of(self, path: str) -> list[str]:
        """Returns the files that a page links to or shows, in order."""
        page = self.pages[path]
        targets = (target_of(path, link) for link in page.links + page.assets)
        return [target for target in dict.fromkeys(targets) if target is not None]

    def navigation(self) -> Navigation:
        """Each heading of the index is a section, and each list item's first link is an entry.

        A directory's README.md brings the pages of that directory that it links to, unless the
        index lists them itself.
        """
        section: Navigation = [{"Overview": HOME}, {"Contents": INDEX}]
        navigation: Navigation = [{"Home": section}]
        group = section
        listed = self.targets_of(INDEX)
        for line in (self.root / INDEX).read_text(encoding="utf-8").splitlines():
            if line.startswith("## "):
                section = group = []
                navigation.append({line[3:]: section})
            elif line.startswith("### "):
                group = []
                section.append({line[4:]: group})
            elif item := re.match(r"(?:-|\d+\.) \[(.+?)\]\((.+?)\)", line):
                path = target_of(INDEX, item[2]) or item[2]
                below = [page for page in self.pages_below(path) if page not in listed]
                group.append({item[1]: [path, *below] if below else path})
        return navigation

    def pages_below(self, path: str) -> list[str]:
        directory, name = posixpath.split(path)
        if name != "README.md" or path not in self.pages:
            return []
        linked = [page for page in self.targets_of(path) if page in self.pages]
        return [page for page in linked if posixpath.dirname(page) == directory]

    def errors(self) -> list[str]:
        unlisted = sorted(self.pages.keys() - paths_in(self.navigation()))
        errors = link_errors(self.pages, lambda path: (self.root / path).is_file())
        return errors + [f"{path}: not in the navigation; list it in {INDEX}" for path in unlisted]
