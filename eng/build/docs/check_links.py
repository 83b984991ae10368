#!/usr/bin/env python3
"""Fails if a link within the built site leads to no file, or to no anchor. Run by eng/docs.sh.

DocFX checks only the links of the Markdown pages, and not those that it generates for the API reference.
"""

import sys
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit


class Page(HTMLParser):
    def __init__(self, file: Path) -> None:
        super().__init__()
        self.links: set[str] = set()
        self.anchors: set[str] = set()
        self.feed(file.read_text(encoding="utf-8"))

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.links.update(value for name, value in attrs if value and name in ("href", "src"))
        self.anchors.update(value for name, value in attrs if value and name == "id")


def is_dead(file: Path, link: str, pages: dict[Path, Page]) -> bool:
    url = urlsplit(link)
    if url.scheme or url.netloc:
        return False
    target = (file.parent / unquote(url.path)).resolve() if url.path else file
    if target in pages and url.fragment:
        return unquote(url.fragment) not in pages[target].anchors
    return not target.is_file()


def main(site: Path) -> int:
    pages = {file: Page(file) for file in sorted(site.rglob("*.html"))}
    dead = [(file, link) for file, page in pages.items() for link in sorted(page.links) if is_dead(file, link, pages)]
    for file, link in dead:
        print(f"{file.relative_to(site)}: dead link to {link}", file=sys.stderr)
    print(f"{len(pages)} pages, {len(dead)} dead links")
    return 1 if dead or not pages else 0


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]).resolve()))
