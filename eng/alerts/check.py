#!/usr/bin/env python3
"""Provokes each alert on three members under Prometheus, follows its runbook until it clears, and ends with a table.

Needs root, prometheus, strace, h2load and eng/etcd35.sh. NETCD_PROGRAM and NETCDCTL_PROGRAM name the programs.
Each alert gets its own cluster, in its own namespaces, and keeps its logs in artifacts/alerts.

The rules run in time lapse: each minute of a "for", a range or a forecast becomes a second, and a range lasts 30 seconds at least.
Their thresholds are the shipped ones.
"""

import argparse
import os
import re
import shutil
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from drill import REPOSITORY, RULES, Drill
from scenarios import SCENARIOS

LOGS = REPOSITORY / "artifacts/alerts"
SCENARIO_SECONDS_MAX = 1200
ROW = "{:<28} {:<8} {:<8} {:>7}  {}"


def run_inside(alert: str) -> None:
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    drill = Drill(alert)
    SCENARIOS[alert](drill)
    drill.wait_until_cleared()


def run_isolated(alert: str) -> tuple[bool, str]:
    """Returns whether the scenario passed, and its row. Its processes and mounts end with its namespaces."""
    folder = LOGS / alert
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    began = time.monotonic()
    with (folder / "drill.log").open("w") as log:
        status = subprocess.run(
            ["timeout", "--signal=KILL", str(SCENARIO_SECONDS_MAX), "unshare", "--net", "--pid", "--mount-proc", "--kill-child",
             sys.executable, "-B", "-u", Path(__file__).resolve(), "--inside", alert],
            cwd=folder, stdin=subprocess.DEVNULL, stdout=log, stderr=log).returncode
    text = (folder / "drill.log").read_text(errors="replace")
    if status == 0:
        for data in filter(Path.is_dir, folder.iterdir()):
            shutil.rmtree(data)
    note = "; ".join(re.findall("^== fix: (.*)", text, re.M)) if status == 0 else f"FAILED, see {folder / 'drill.log'}"
    row = ROW.format(alert, "yes" if "== fired" in text else "NO", "yes" if status == 0 else "NO", round(time.monotonic() - began), note)
    print(row, file=sys.stderr, flush=True)
    return status == 0, row


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("alerts", nargs="*", metavar="ALERT", help="default: all")
    parser.add_argument("--jobs", type=int, default=2, help="clusters at a time (default 2)")
    parser.add_argument("--inside", help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    if arguments.inside:
        run_inside(arguments.inside)
        return 0

    rules = re.findall(r"- alert: (\w+)", RULES.read_text())
    for problem, names in (
        ("rules without a scenario", set(rules) - set(SCENARIOS)),
        ("scenarios without a rule", set(SCENARIOS) - set(rules)),
        ("unknown alerts", set(arguments.alerts) - set(rules)),
        ("missing programs", {name for name in ("prometheus", "strace", "h2load", "curl", "ss") if not shutil.which(name)}),
        ("variables without a program", {name for name in ("NETCD_PROGRAM", "NETCDCTL_PROGRAM") if not shutil.which(os.getenv(name, ""))}),
    ):
        if names:
            sys.exit(f"alerts: {problem}: {', '.join(sorted(names))}")
    for name in ("NETCD_PROGRAM", "NETCDCTL_PROGRAM"):
        os.environ[name] = os.path.abspath(os.environ[name])

    with ThreadPoolExecutor(arguments.jobs) as pool:
        results = list(pool.map(run_isolated, arguments.alerts or rules))
    print("The rules ran in time lapse: a second for each minute, and ranges of 30 seconds at least.")
    print(ROW.format("alert", "fired", "cleared", "seconds", "fix"), *(row for _, row in results), sep="\n")
    return 0 if all(passed for passed, _ in results) else 1


if __name__ == "__main__":
    sys.exit(main())
