"""Runs "eng/check.sh": the checks that have no result yet, and then prints the table of all."""

import argparse
import asyncio
import fcntl
import os
import platform
import signal
import subprocess
import sys
import time
from pathlib import Path

from check import Check, Need
from checks import NATIVE, list_quick_checks, list_release_checks
from results import Results
from samples import draw_seed, git, list_changed_files, read_last_release, read_version
from schedule import Schedule

QUICK_LIMIT_MINUTES, LIMIT_MINUTES, EXHAUSTIVE_LIMIT_MINUTES = 30, 120, 240  # For one check.
ROW = "{:<16} {:<10} {:>8}  {:<10} {}"


def parse_arguments() -> tuple[argparse.Namespace, list[Check]]:
    parser = argparse.ArgumentParser(prog="eng/check.sh")
    extent = parser.add_mutually_exclusive_group()
    extent.add_argument("--quick", action="store_true", help="only compare this build with the last release")
    extent.add_argument("--exhaustive", action="store_true", help="run all checks in full, not a sample of each")
    parser.add_argument("--release", metavar="COMMIT", help="with --quick: compare with this release")
    parser.add_argument("--again", action="store_true", help="also repeat the checks that have passed")
    parser.add_argument("--list", action="store_true", help="print what would run, and run nothing")
    parser.add_argument("names", nargs="*", metavar="CHECK", help="default: all but those whose subject is unchanged")
    arguments = parser.parse_intermixed_args()
    if arguments.release and not arguments.quick:
        parser.error("--release needs --quick, since a release is checked against the last one")
    checks = list_quick_checks(arguments.release or read_last_release()) if arguments.quick else list_release_checks(arguments.exhaustive)
    known = [check.name for check in checks]
    if unknown := set(arguments.names) - set(known):
        parser.error(f"unknown check '{min(unknown)}'; there are: {' '.join(known)}")
    if not arguments.list and os.geteuid() != 0:
        parser.error("run it as root: the checks install packages and create namespaces")
    return arguments, checks


def set_variables(is_exhaustive: bool) -> None:
    """Drops the caller's NETCD_ variables, since one could shorten a check, or name another program."""
    for name in [name for name in os.environ if name.startswith("NETCD")]:
        del os.environ[name]
    os.environ.update(
        DOTNET_CLI_TELEMETRY_OPTOUT="1", DOTNET_NOLOGO="1", NETCD_EXHAUSTIVE=str(int(is_exhaustive)), NETCD_COMMIT_SEED=str(draw_seed()),
        MSBUILDDISABLENODEREUSE="1",  # A shared node would keep the priority of one check, and end with it.
        NETCD_PROGRAM=os.path.abspath(f"{NATIVE}/netcd"), NETCDCTL_PROGRAM=os.path.abspath(f"{NATIVE}/netcdctl"))


def list_unchanged(checks: list[Check], release: str) -> list[Check]:
    """Returns the checks whose subject is as in a release."""
    changed = list_changed_files(release)
    return [check for check in checks if check.subject and not any(file.startswith(check.subject + check.inputs) for file in changed)]


def choose_due(chosen: list[Check], checks: list[Check], results: Results, again: bool) -> list[Check]:
    due = [check for check in chosen if again or not results.has_passed(check)]
    set_up = [check for check in checks if check.need is Need.SET_UP and (check.is_repeated or not results.has_passed(check))]
    return [check for check in checks if check in due or (due and check in set_up)]


def print_table(checks: list[Check], unchanged: list[Check], results: Results) -> None:
    print("commit", *git("rev-parse", "HEAD"), *(["with uncommitted changes"] if git("status", "--porcelain") else []))
    print(ROW.format("check", "result", "seconds", "ran at", "log"))
    for check in checks:
        result = results.find(check)
        absence = "unchanged" if check in unchanged else "not run"
        cells = (result.verdict, result.seconds, result.commit, results.log_of(check)) if result else (absence, "", "", "")
        print(ROW.format(check.name, *cells).rstrip())


def main() -> int:
    os.chdir(Path(__file__).resolve().parents[3])
    arguments, checks = parse_arguments()
    set_variables(arguments.exhaustive)
    sdk = subprocess.run(["dotnet", "--version"], stdout=subprocess.PIPE, text=True, check=True).stdout
    release = f"{read_version()} {sdk} {platform.machine()} {read_last_release()} {arguments.exhaustive}"
    results = Results(Path("artifacts/checks", "quick" if arguments.quick else "release"), checks, release)
    unchanged = list_unchanged(checks, read_last_release())
    chosen = [check for check in checks if (check.name in arguments.names if arguments.names else check not in unchanged)]
    due = choose_due(chosen, checks, results, arguments.again)
    if arguments.list:
        for check in due:
            print(f"{check.name} ({check.need.value})", *check.commands, sep="\n    ")
        return 0

    lock = (results.folder.parent / "lock").open("w")
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        print("check: it is already running in this clone; wait until that run has ended", file=sys.stderr)
        return 2

    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    limit_minutes = QUICK_LIMIT_MINUTES if arguments.quick else EXHAUSTIVE_LIMIT_MINUTES if arguments.exhaustive else LIMIT_MINUTES
    started = time.monotonic()
    try:
        asyncio.run(Schedule(due, results, 60 * limit_minutes).run())
    except KeyboardInterrupt:
        print("check: interrupted; the same command resumes it")
    print_table(checks, unchanged, results)
    print(f"this run took {time.monotonic() - started:.0f} s")
    return 0 if all(map(results.has_passed, {*chosen, *due})) else 1


if __name__ == "__main__":
    sys.exit(main())
