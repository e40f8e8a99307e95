"""Lets MkDocs build pages that are written to be read on GitHub.

A link may lead out of docs, for example to the benchmark. The site then gets that file too, below source/, and so on for the links of
that file. So the site needs no address of the repository, and MkDocs checks these links and their anchors like all others.
"""

import os
import re
from collections import Counter
from collections.abc import Callable
from pathlib import Path
from typing import Any

from mkdocs.structure.files import File, Files, InclusionLevel  # type: ignore[import-not-found]

ROOT = Path(__file__).resolve().parent.parent
DOCS = ROOT / "docs"

# Code comes first, so that text in it is not taken for a link. Group 2 is the path of a relative link.
CODE_OR_LINK = re.compile(r"(?ms)^ *```.*?^ *```$|(`+).+?\1|(?<=\]\()([^)#:\s]+)(?=[#)])")
TABLE_ROW = re.compile(r"(?m)^\|.*\|$")


def place_in_site(file: Path) -> str:
    return str(file.relative_to(DOCS)) if file.is_relative_to(DOCS) else f"source/{file.relative_to(ROOT)}"


def linked_file(page: Path, link: str) -> Path | None:
    """Returns the file of this repository that a link leads to. A directory stands for its first page."""
    target = (page.parent / link).resolve()
    if target.is_dir():
        target = min(target.glob("*.md"), key=lambda file: (file.name != "README.md", file.name), default=target)
    return target if target.is_file() and target.is_relative_to(ROOT) else None


def on_files(files: Files, config: Any) -> Files:
    # MkDocs does not fail on a link to an excluded page, but it does on a link to an absent one.
    for file in [file for file in files if file.inclusion.is_excluded()]:
        files.remove(file)

    pages = [Path(file.abs_src_path).resolve() for file in files.documentation_pages()]
    while pages:
        page = pages.pop()
        for match in CODE_OR_LINK.finditer(page.read_text(encoding="utf-8")):
            target = linked_file(page, match[2]) if match[2] else None
            if target and not target.is_relative_to(DOCS) and not files.get_file_from_path(place_in_site(target)):
                files.append(File.generated(config, place_in_site(target), abs_src_path=str(target), inclusion=InclusionLevel.NOT_IN_NAV))
                if target.suffix == ".md":
                    pages.append(target)
    return files


def on_page_markdown(markdown: str, page: Any, config: Any, **_: Any) -> str:
    config.mdx_configs["toc"]["slugify"] = anchors_of_github()
    source = Path(page.file.abs_src_path).resolve()
    directory = os.path.dirname(page.file.src_uri) or "."

    def replacement(match: re.Match[str]) -> str:
        target = linked_file(source, match[2]) if match[2] else None
        # A broken link stays as it is, and MkDocs reports it.
        return os.path.relpath(place_in_site(target), directory) if target else match[0]

    return TABLE_ROW.sub(without_escapes_in_code, CODE_OR_LINK.sub(replacement, markdown))


def anchors_of_github() -> Callable[[str, str], str]:
    """Returns a function that names the headings of one page as GitHub does, so that a link works in both places."""
    seen: Counter[str] = Counter()

    def anchor(heading: str, separator: str) -> str:
        name = re.sub(r"[^\w -]", "", heading.lower()).replace(" ", separator)
        seen[name] += 1
        return name if seen[name] == 1 else f"{name}-{seen[name] - 1}"

    return anchor


def without_escapes_in_code(row: re.Match[str]) -> str:
    """In a table, GitHub needs a backslash before each bar, also in code. MkDocs would show it there."""
    return re.sub(r"`[^`]+`", lambda code: code[0].replace("\\|", "|"), row[0])
