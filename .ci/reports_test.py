"""Runs reports.py on small source trees."""

import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

LIVE = "it/tiers/pg_tde.txt"
ELSEWHERE = "it/tiers/elsewhere.txt"


class ReportsTest(unittest.TestCase):
    def setUp(self) -> None:
        self.tree = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.write("it/tiers/areas.txt", "first: a\nsecond: a.below")
        self.write(LIVE, "")
        self.write(ELSEWHERE, "")
        self.write("it/src/test/java/io/tidemark/a/OneTest.java", "final class OneTest {\n    @Test\n}")
        self.report("")

    def write(self, name: str, text: str) -> None:
        (self.tree / name).parent.mkdir(parents=True, exist_ok=True)
        (self.tree / name).write_text(text)

    def report(self, outcome: str, name: str = "io.tidemark.a.OneTest") -> None:
        case = f'<testcase classname="{name}" name="works(Path)[1]">{outcome}</testcase>'
        self.write("it/target/failsafe-reports/TEST-a.OneTest.xml", f"<testsuite>{case}</testsuite>")

    def faults(self, *arguments: str) -> str:
        script = Path(__file__).resolve().with_name("reports.py")
        done = subprocess.run([sys.executable, script, *arguments], cwd=self.tree, capture_output=True, text=True, check=False)
        faults = done.stdout.partition("FAILED")[2]
        self.assertEqual(done.returncode, 1 if faults else 0, done.stderr)
        return faults

    def test_class_with_a_name_that_maven_ignores_fails(self) -> None:
        self.assertEqual(self.faults("areas", "first"), "")
        self.write("it/src/test/java/io/tidemark/a/Other.java", "final class Other {\n    @Test\n}")
        self.assertIn("a.Other has not run", self.faults("areas", "first"))

    def test_failure_fails_its_own_area(self) -> None:
        for outcome in ('<failure message="wrong rows"/>', "<error/>"):
            self.report(outcome)
            self.assertIn("OneTest#works", self.faults("areas", "first"))
            self.assertEqual(self.faults("areas", "second"), "")

    def test_nested_class_counts_for_the_class(self) -> None:
        self.report("", "io.tidemark.a.OneTest$Inner")
        self.assertEqual(self.faults("areas", "first"), "")

    def test_class_belongs_to_the_area_of_its_nearest_package(self) -> None:
        self.write("it/src/test/java/io/tidemark/a/below/deep/TwoTest.java", "@Test")
        self.assertEqual(self.faults("lists") + self.faults("areas", "first"), "")
        self.assertIn("TwoTest has not run", self.faults("areas", "second"))

    def test_class_in_a_new_package_needs_an_area(self) -> None:
        self.write("it/src/test/java/io/tidemark/another/TwoTest.java", "@Test")
        self.assertIn("TwoTest belongs to no area", self.faults("lists"))

    def test_skipped_class_needs_a_reason(self) -> None:
        self.report('<skipped message="too long"/>')
        self.assertIn("a.OneTest has not run", self.faults("areas", "first"))
        self.write(ELSEWHERE, "OneTest\nGoneTest: it takes a day")
        self.assertRegex(self.faults("lists"), "(?s)names GoneTest.*no reason for OneTest")
        self.write(ELSEWHERE, "OneTest: it takes an hour")
        self.assertEqual(self.faults("areas", "first"), "")

    def test_test_that_needs_pg_tde_must_be_in_that_tier_and_run_there(self) -> None:
        self.report("<skipped>a.Aborted: needs -Dtidemark.pg_tde</skipped>")
        self.write(LIVE, "**/OneTest#other")
        self.assertIn("add it to", self.faults("areas", "first"))
        self.assertIn("OneTest#other has not run", self.faults("tier", LIVE))
        self.write(LIVE, "**/OneTest#works")
        self.assertEqual(self.faults("areas", "first"), "")
        self.assertIn("was skipped", self.faults("tier", LIVE))
        self.report("")
        self.assertEqual(self.faults("tier", LIVE), "")


if __name__ == "__main__":
    unittest.main()
