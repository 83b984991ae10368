#!/usr/bin/env python3
"""Adds the site's navigation to a copy of the manual. Run by eng/docs.sh.

The sidebar is made from the front page: a heading becomes a group, and each line below it an entry. A folder gets a page that lists
its files, because a link to a folder has no other target on a site.
"""

import json
import re
import sys
from pathlib import Path

Entry = dict[str, object]

FRONT_PAGE_LINE = re.compile(r"^- \[([^]]+)\]\(([^)]+)\)", re.MULTILINE)
LINK = re.compile(r"\]\((?![a-z]+:)([^)\s#]+)\)")


def write_toc(folder: Path, entries: list[Entry]) -> None:
    (folder / "toc.yml").write_text(json.dumps(entries, indent=2), encoding="utf-8")  # JSON is YAML.


def title_of(file: Path) -> str:
    return file.read_text(encoding="utf-8").partition("\n")[0].removeprefix("# ") if file.suffix == ".md" else file.name


def write_index(folder: Path, title: str) -> list[Path]:
    """Writes the page that lists a folder's files, unless its README does, and returns those files."""
    readme, index = folder / "README.md", folder / "index.md"
    files = sorted(file for file in folder.iterdir() if file.is_file() and file not in (readme, index))
    if readme.exists():
        readme.rename(index)
    elif not index.exists():
        lines = "".join(f"- [{title_of(file)}]({file.name})\n" for file in files)
        index.write_text(f"# {title}\n\n{lines}", encoding="utf-8")
    return files


def entry_for(manual: Path, name: str, target: str) -> Entry:
    if not target.endswith("/"):
        return {"name": name, "href": target}
    pages = [{"name": title_of(file).replace("`", ""), "href": target + file.name} for file in write_index(manual / target, name)]
    return {"name": name, "href": f"{target}index.md", "items": pages}


def write_sidebar(manual: Path) -> None:
    sidebar: list[Entry] = [{"name": "Overview", "href": "README.md"}]
    for group in (manual / "README.md").read_text(encoding="utf-8").split("\n## ")[1:]:
        entries = [entry_for(manual, name, target) for name, target in FRONT_PAGE_LINE.findall(group)]
        sidebar.append({"name": group.partition("\n")[0], "items": entries})
    write_toc(manual, sidebar)


def link_to_indexes(page: Path) -> None:
    def replace(link: re.Match[str]) -> str:
        return f"]({link[1].rstrip('/')}/index.md)" if (page.parent / link[1]).is_dir() else link[0]

    page.write_text(LINK.sub(replace, page.read_text(encoding="utf-8")), encoding="utf-8")


def main(source: Path) -> None:
    (source / "README.md").unlink()  # The packages' README. The site begins at the front page.
    (source / "index.md").write_text("---\nredirect_url: docs/README.html\n---\n", encoding="utf-8")
    write_toc(source, [{"name": "Manual", "href": "docs/"}, {"name": ".NET API", "href": "api/"}])
    write_sidebar(source / "docs")
    write_index(source / "monitoring", "Files for monitoring")
    for page in source.rglob("*.md"):
        link_to_indexes(page)


if __name__ == "__main__":
    main(Path(sys.argv[1]))
