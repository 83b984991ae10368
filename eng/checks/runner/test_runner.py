"""Tests the kept results and the schedule with small checks in a scratch repository. KeptResultTests runs it."""

import asyncio
import contextlib
import glob
import io
import os
import tempfile
import unittest
from dataclasses import replace
from pathlib import Path

from check import Check, Need
from checks import list_quick_checks, list_release_checks
from main import choose_due, list_unchanged
from results import Results
from samples import git
from schedule import Schedule
from subjects import SUBJECTS

AUTHOR = ("-c", "user.name=test", "-c", "user.email=test@example.com")
BUILD = Check("build", Need.SET_UP, ("cp src/a out/program",), outputs=("out/program",))
ONE = Check("one", Need.TIME, ("true",), ("tests/one/",))
TWO = Check("two", Need.MACHINE, ("true",), ("tests/two/", "docs/"))


def write(path: str, text: str) -> None:
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    Path(path).write_text(text)


class ListTests(unittest.TestCase):
    def setUp(self) -> None:
        self.enterContext(contextlib.chdir(Path(__file__).resolve().parents[3]))
        self.checks = list_release_checks(is_exhaustive=True)

    def test_each_subject_and_input_exists_so_that_a_moved_folder_cannot_turn_a_check_off(self) -> None:
        inputs = {prefix for check in (*self.checks, *list_quick_checks("HEAD")) for prefix in check.inputs}
        self.assertEqual([], sorted(prefix for prefix in inputs.union(*SUBJECTS.values()) if not glob.glob(f"{prefix}*")))

    def test_the_simulator_the_searches_and_chaos_always_run(self) -> None:
        names = {check.name for check in self.checks}
        self.assertLessEqual(SUBJECTS.keys(), names)
        self.assertLessEqual({"simulator", "random", "operator-search", "load-search", "chaos"}, names - SUBJECTS.keys())


class RunnerTests(unittest.TestCase):
    def setUp(self) -> None:
        self.enterContext(contextlib.chdir(self.enterContext(tempfile.TemporaryDirectory())))
        self.enterContext(contextlib.redirect_stdout(io.StringIO()))
        for path in ("src/a", "tests/one/a", "tests/two/a", "docs/a", ".gitignore"):
            write(path, "out\n")
        git("init", "--quiet")
        git("add", ".")
        git(*AUTHOR, "commit", "--quiet", "--message", "test")

    def run_checks(self, *checks: Check, limit_seconds: float = 300) -> Results:
        results = Results(Path("out"), list(checks), release="")
        asyncio.run(Schedule(list(checks), results, limit_seconds).run())
        return results

    def list_due(self, *checks: Check, release: str = "") -> list[str]:
        return [check.name for check in choose_due(list(checks), list(checks), Results(Path("out"), list(checks), release), again=False)]

    def test_a_change_repeats_the_checks_that_name_the_file_or_else_all(self) -> None:
        everything = ["build", "one", "two"]
        for path, due in (("tests/one/a", ["one"]), ("docs/new", ["two"]), ("src/README.md", []), ("src/a", everything),
                          ("new/é", everything)):
            self.run_checks(BUILD, ONE, TWO)
            self.assertEqual([], self.list_due(BUILD, ONE, TWO))
            write(path, "changed")
            self.assertEqual(due, self.list_due(BUILD, ONE, TWO), path)

    def test_a_check_whose_log_shows_a_crash_has_not_passed(self) -> None:
        crashing = replace(ONE, commands=("printf 'Process %s.' terminated",))
        self.assertFalse(self.run_checks(crashing).has_passed(crashing))

    def test_a_deleted_file_another_command_and_another_release_are_changes(self) -> None:
        self.run_checks(ONE)
        self.assertEqual(["one"], self.list_due(replace(ONE, commands=("true --all",))))
        self.assertEqual(["one"], self.list_due(ONE, release="another"))
        os.remove("src/a")
        self.assertEqual(["one"], self.list_due(ONE))

    def test_the_pass_of_a_long_check_holds_until_the_version_changes_and_names_its_commit(self) -> None:
        passing, failing = replace(ONE, is_long=True), replace(TWO, commands=("false",), is_long=True)
        commit = self.run_checks(BUILD, passing, failing).commit
        write("src/a", "fixed")
        git(*AUTHOR, "commit", "--quiet", "--all", "--message", "fix")
        self.assertEqual(["build", "two"], self.list_due(BUILD, passing, failing))
        self.assertEqual(["one"], self.list_due(passing, release="another"))
        results = Results(Path("out"), [passing], release="")
        result = results.find(passing)
        self.assertEqual(commit, result and result.commit)
        self.assertNotEqual(commit, results.commit)

    def test_a_check_with_a_subject_is_left_out_until_that_or_its_script_changes(self) -> None:
        narrow = replace(ONE, inputs=("eng/one",), subject=("src/one/",))
        for path, is_left_out in (("src/a", True), ("src/one/README.md", True), ("src/one/é", False), ("eng/one.sh", False)):
            write(path, "changed")
            self.assertEqual([narrow] if is_left_out else [], list_unchanged([narrow, TWO], "HEAD"), path)
            git("add", ".")
            self.assertEqual([narrow] if is_left_out else [], list_unchanged([narrow, TWO], "HEAD"), path)
            git(*AUTHOR, "commit", "--quiet", "--message", path)

    def test_a_program_that_was_overwritten_is_built_again(self) -> None:
        self.run_checks(BUILD, ONE)
        write("out/program", "other")
        self.assertEqual(["build"], self.list_due(BUILD, ONE))

    def test_a_source_that_changes_after_the_build_leaves_no_result(self) -> None:
        editing = replace(ONE, commands=("echo changed >src/a",))
        self.run_checks(BUILD, editing, TWO)
        self.assertEqual(["build", "one", "two"], self.list_due(BUILD, editing, TWO))

    def test_a_check_fails_at_its_first_failed_command_and_is_the_only_one_repeated(self) -> None:
        failing = replace(ONE, commands=("false", "true"))
        self.run_checks(BUILD, failing, TWO)
        self.assertEqual(["one"], self.list_due(BUILD, failing, TWO))

    def test_nothing_runs_after_a_failed_build(self) -> None:
        self.assertIsNone(self.run_checks(replace(BUILD, commands=("false",)), ONE).find(ONE))

    def test_a_check_that_hangs_is_ended(self) -> None:
        hanging = replace(ONE, commands=("tail -f /dev/null",))
        result = self.run_checks(hanging, limit_seconds=0).find(hanging)
        self.assertEqual("TIMED OUT", result and result.verdict)

    def test_checks_with_different_needs_run_together_and_before_one_that_needs_idle_cores(self) -> None:
        results = self.run_checks(
            Check("set-up", Need.SET_UP, ("mkfifo out/pipe",)), idle := Check("idle", Need.MACHINE, ("grep -x 19 out/niceness",)),
            Check("writer", Need.CORE, ("nice >out/pipe",)), Check("reader", Need.TIME, ("cat out/pipe >out/niceness",)))
        self.assertTrue(results.has_passed(idle))
