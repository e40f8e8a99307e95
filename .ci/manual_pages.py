"""Copies docs, whose pages are written to be read on GitHub, into the directory from which Zensical builds the site.

A link may lead out of docs, for example to the benchmark. The site then gets that file too, below source/, and so on for the links of
that file. So the site needs no address of the repository, and Zensical checks these anchors like all others.

Zensical checks neither the navigation nor links to files that are not pages, so this script fails for those.
"""

import os
import re
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
DOCS = ROOT / "docs"
COPY = ROOT / "target" / "manual-pages"

# Code comes first, so that text in it is not taken for a link. Group 2 is the path of a relative link.
CODE_OR_LINK = re.compile(r"(?ms)^ *```.*?^ *```$|(`+).+?\1|(?<=\]\()([^)#:\s]+)(?=[#)])")
TABLE_ROW = re.compile(r"(?m)^\|.*\|$")
NAVIGATION_ENTRY = re.compile(r"(?m)^ +- (?:.*: )?(\S+\.md)$")


def place_in_site(file: Path) -> Path:
    return COPY / file.relative_to(DOCS) if file.is_relative_to(DOCS) else COPY / "source" / file.relative_to(ROOT)


def linked_file(page: Path, link: str) -> Path | None:
    """Returns the file of this repository that a link leads to. A directory stands for its first page."""
    target = (page.parent / link).resolve()
    if target.is_dir():
        target = min(target.glob("*.md"), key=lambda file: (file.name != "README.md", file.name), default=target)
    return target if target.is_file() and target.is_relative_to(ROOT) else None


def page_for_site(page: Path, files: list[Path], faults: list[str]) -> str:
    """Returns the text of a page with the site's links. Adds the files that it links to, and its broken links, to the two lists."""

    def replacement(match: re.Match[str]) -> str:
        if not match[2]:
            return match[0]
        target = linked_file(page, match[2])
        if not target:
            faults.append(f"{page.relative_to(ROOT)} links to {match[2]}, which does not exist")
            return match[0]
        if target not in files:
            files.append(target)
        return os.path.relpath(place_in_site(target), place_in_site(page).parent)

    return TABLE_ROW.sub(without_escapes_in_code, CODE_OR_LINK.sub(replacement, page.read_text(encoding="utf-8")))


def without_escapes_in_code(row: re.Match[str]) -> str:
    """In a table, GitHub needs a backslash before each bar, also in code. The site would show it there."""
    return re.sub(r"`[^`]+`", lambda code: code[0].replace("\\|", "|"), row[0])


def anchor_of_github(heading: str, separator: str) -> str:
    """Names a heading as GitHub does, so that a link works in both places. mkdocs.yml gives this function to Zensical."""
    return re.sub(r"[^\w -]", "", heading.lower()).replace(" ", separator)


def faults_of_navigation() -> list[str]:
    listed = set(NAVIGATION_ENTRY.findall((ROOT / "mkdocs.yml").read_text(encoding="utf-8")))
    pages = {str(page.relative_to(DOCS)) for page in DOCS.rglob("*.md")}
    return [f"the nav of mkdocs.yml lacks {page}" for page in sorted(pages - listed)] + [
        f"the nav of mkdocs.yml has {page}, which does not exist" for page in sorted(listed - pages)
    ]


def main() -> int:
    faults = faults_of_navigation()
    files = sorted(file for file in DOCS.rglob("*") if file.is_file())
    # The list grows while the loop runs.
    for file in files:
        content = page_for_site(file, files, faults).encode() if file.suffix == ".md" else file.read_bytes()
        copy = place_in_site(file)
        # While it serves the site, Zensical builds each file again that is written.
        if not copy.is_file() or copy.read_bytes() != content:
            copy.parent.mkdir(parents=True, exist_ok=True)
            copy.write_bytes(content)
    for fault in faults:
        print(f"manual: {fault}", file=sys.stderr)
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main())
