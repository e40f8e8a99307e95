"""Knows which tests belong to which area, and fails if Maven's reports in the working directory show that tests were left out.

reports.py lists          each test class has an area, and it/tiers names only classes that exist
reports.py select AREA…   prints the classes of these areas, for Maven
reports.py areas AREA…    each of these classes has passed, or it/tiers says where it runs
reports.py tier FILE      each test of this file has run, and none was skipped
"""

import os
import re
import sys
from collections import Counter
from pathlib import Path
from typing import NamedTuple
from xml.etree import ElementTree

AREAS = "it/tiers/areas.txt"
ELSEWHERE = "it/tiers/elsewhere.txt"
LIVE = "it/tiers/pg_tde.txt"

# If root runs .ci/full, no test may be skipped for one of these.
PROVIDED = re.compile(
    r"needs: (tinyproxy|sshd|strace|python3|cryptography|pykmip|patroni|promtool|zstd|shellcheck|dash|pg_createcluster|mount|setpriv|root"
    r"|debootstrap|rpmbuild|-Dtidemark.older-deb|-Dtidemark.installation)|micromamba"
)
TEST_METHOD = re.compile(r"^\s*@(Test|ParameterizedTest|RepeatedTest|TestFactory|ArchTest)\b", re.MULTILINE)


class Result(NamedTuple):
    """One test of a report. A text is empty if the test was not skipped, needed no second try, or has not failed."""

    test_class: str
    method: str
    skipped: str
    first_failure: str
    failure: str


def simple(test_class: str) -> str:
    return test_class.rpartition(".")[2]


def message(element: ElementTree.Element | None) -> str:
    """The message is in an attribute or, in newer versions of surefire, in the text after the exception's name."""
    if element is None:
        return ""
    text = element.get("message") or re.sub(r"^[\w.]+: ", "", element.text or "")
    return text.strip().partition("\n")[0] or "without a reason"


def read() -> list[Result]:
    """Nested classes count for their outer class."""
    return [
        Result(
            case.get("classname", "").partition("$")[0],
            re.split(r"\W", case.get("name", ""))[0],
            message(case.find("skipped")),
            message(case.find("flakyFailure")) or message(case.find("flakyError")),
            message(case.find("failure")) or message(case.find("error")),
        )
        for report in Path().glob("**/target/*-reports/TEST-*.xml")
        for case in ElementTree.parse(report).iter("testcase")
    ]


def entries(file: str) -> list[str]:
    return [line.strip() for line in Path(file).read_text().splitlines() if line.strip() and not line.startswith("#")]


def tier(file: str) -> set[tuple[str, str]]:
    """Returns the classes and methods that a file for failsafe names. An empty method stands for all of the class."""
    named = (line.removeprefix("**/").removesuffix(".java").partition("#") for line in entries(file))
    return {(name, method) for name, _, methods in named for method in methods.split("+")}


def names(result: Result) -> set[tuple[str, str]]:
    """Returns the entries of a tier that select this test."""
    return {(simple(result.test_class), ""), (simple(result.test_class), result.method)}


def test_classes() -> set[str]:
    """A class with a test method counts whatever its name is, because Maven passes over other names in silence."""
    found = set()
    for sources in Path().glob("**/src/test/java"):
        for file in sources.rglob("*.java"):
            text = file.read_text()
            has_tests = (file.stem.endswith("Test") and f"class {file.stem} extends" in text) or TEST_METHOD.search(text)
            if has_tests and f"abstract class {file.stem}" not in text:
                found.add(".".join(file.relative_to(sources).with_suffix("").parts))
    return found


def table(file: str) -> dict[str, str]:
    return {name: text for name, _, text in (line.partition(": ") for line in entries(file))}


def areas() -> dict[str, str]:
    """Returns the area of each test class: that of the nearest package above it. The text is empty if there is none."""
    packages = {f"io.tidemark.{package}.": area for area, line in table(AREAS).items() for package in line.split()}
    return {name: packages.get(max(filter(name.startswith, packages), key=len, default=""), "") for name in test_classes()}


def classes_of(wanted: list[str]) -> set[str]:
    return {name for name, area in areas().items() if area in wanted}


def excused() -> set[str]:
    return set(table(ELSEWHERE)) | {name for name, _ in tier(LIVE)}


def faults_of_lists() -> list[str]:
    classes = areas()
    return (
        [f"{name} belongs to no area: add its package to {AREAS}" for name, area in classes.items() if not area]
        + [f"it/tiers names {name}, which is not a test class" for name in excused() - set(map(simple, classes))]
        + [f"{ELSEWHERE} gives no reason for {name}" for name, reason in table(ELSEWHERE).items() if not reason]
    )


def forgotten(results: list[Result], classes: set[str]) -> list[str]:
    live = tier(LIVE)
    not_run = classes - {result.test_class for result in results if not result.skipped}
    faults = [f"{name} has not run: run it, or give the reason in {ELSEWHERE}" for name in not_run if simple(name) not in excused()]
    for result in results:
        if "-Dtidemark.pg_tde" in result.skipped and not names(result) & live:
            faults.append(f"{result.test_class}#{result.method} needs pg_tde: add it to {LIVE}")
        if os.geteuid() == 0 and PROVIDED.search(result.skipped):
            faults.append(f"{result.test_class} was skipped for something that this run must have: {result.skipped}")
    return faults


def left_out(results: list[Result], wanted: set[tuple[str, str]]) -> list[str]:
    reported = {entry for result in results for entry in names(result)}
    return [f"{name}#{method or '*'} has not run" for name, method in wanted - reported] + [
        f"{result.test_class}#{result.method} was skipped: {result.skipped}" for result in results if result.skipped
    ]


def show(results: list[Result]) -> None:
    print("ci: skipped tests and why")
    for reason, count in Counter(result.skipped for result in results if result.skipped).most_common():
        print(f"{count:7} {reason}")
    print("ci: tests that failed, and passed when they ran again: each has a fault to be fixed")
    for result in results:
        if result.first_failure:
            print(f"  {result.test_class}#{result.method}: {result.first_failure[:400]}")


def main(arguments: list[str]) -> int:
    faults = []
    match arguments:
        case ["lists"]:
            faults = faults_of_lists()
        case ["select", *wanted]:
            print("\n".join(name.replace(".", "/") + ".java" for name in sorted(classes_of(wanted))))
        case ["areas", *wanted]:
            classes = classes_of(wanted)
            of_others = test_classes() - classes
            results = [result for result in read() if result.test_class not in of_others]
            show(results)
            faults = forgotten(results, classes)
            faults += [f"{result.test_class}#{result.method}: {result.failure[:400]}" for result in results if result.failure]
        case ["tier", file]:
            faults = left_out(read(), tier(file))
        case _:
            sys.exit(__doc__)
    for fault in sorted(set(faults)):
        print(f"ci: FAILED: {fault}")
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
