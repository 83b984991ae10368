"""Runs each seed's procedures on etcd, the released netcd and the tested one, side by side. run.sh starts it."""
import argparse
import os
import shutil
import subprocess
import sys
import time
from collections.abc import Callable, Collection
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

import network
from cluster import Cluster, Programs
from known_limits import KNOWN_LIMITS
from steps import Operator, Procedure
from tools import StepFailed
from verdict import Outcome, find_fault, has_avoidable_loss

SETTLE_SECONDS = 25  # Well over the 15 s for which a start waits at most.
CATCH_UP_SECONDS = 40


class Failure(NamedTuple):
    """Where the tested program has failed."""

    position: int
    procedure: Procedure
    outcome: Outcome


def side_by_side(names: Collection[str], action: Callable[[str], Outcome]) -> dict[str, Outcome]:
    with ThreadPoolExecutor(len(names)) as pool:
        return dict(zip(names, pool.map(action, names)))


def follow(cluster: Cluster, procedure: Procedure) -> Outcome:
    for step in procedure.steps:
        try:
            cluster.take(step)
        except StepFailed:
            return Outcome(refused=step)
    return cluster.observe(procedure.tried, SETTLE_SECONDS, Outcome())


def follow_all(clusters: dict[str, Cluster], procedure: Procedure) -> dict[str, Outcome]:
    """Before a wait counts against the tested program, all get more time."""
    outcomes = side_by_side(clusters, lambda name: follow(clusters[name], procedure))
    if not find_fault(procedure, outcomes) or has_avoidable_loss(procedure, outcomes["tested"]):
        return outcomes
    return side_by_side(clusters, lambda name: clusters[name].observe(procedure.tried, CATCH_UP_SECONDS, outcomes[name]))


def compare(clusters: dict[str, Cluster], procedures: list[Procedure], report: list[str]) -> Failure | None:
    """Returns where the tested program has failed, if it has. Closes and removes the clusters that cannot go on."""
    outcomes: dict[str, Outcome] = {}
    for position, (previous, procedure) in enumerate(zip([procedures[0], *procedures], procedures)):
        for name, outcome in outcomes.items():
            if outcome.refused or (outcome.serving != set(previous.tried) and not procedure.is_remedy):
                clusters.pop(name).close()
        if "tested" not in clusters:
            break
        outcomes = follow_all(clusters, procedure)
        report.append(f"  {procedure}: " + "; ".join(f"{name} {outcome}" for name, outcome in outcomes.items()))
        fault = find_fault(procedure, outcomes)
        if procedure is procedures[0] and not all(outcome.serving for outcome in outcomes.values()):
            fault = "a program does not start, so nothing was compared"
        if fault:
            report.append(f"  fault: {fault}")
            return Failure(position, procedure, outcomes["tested"])
    return None


def run_once(programs: dict[str, Programs], seed: int, folder: Path, report: list[str]) -> Failure | None:
    operator = Operator(seed)
    clusters = {name: Cluster(programs[name], operator.site, folder / name) for name in programs}
    try:
        if failure := compare(clusters, operator.draw(), report):
            report.append(f"  logs: {folder}")
        return failure
    finally:
        for cluster in clusters.values():
            cluster.close()


def run_seed(programs: dict[str, Programs], seed: int, folder: Path) -> str:
    """A lost write is proof. Any other fault may come from a race or from busy cores, and must show in a second run too."""
    shutil.rmtree(folder, ignore_errors=True)
    started = time.monotonic()
    report: list[str] = []
    if (failure := run_once(programs, seed, folder / "first", report)) is None:
        result = "passed"
    elif (limit := KNOWN_LIMITS.get(seed)) and (failure.position, failure.outcome) == (limit.position, limit.outcome):
        result = "expected failure"
        report.append(f"  known issue: docs/known-issues.md#{limit.anchor}")
    elif has_avoidable_loss(failure.procedure, failure.outcome) or run_once(programs, seed, folder / "second", report):
        result = "FAILED"
    else:
        result = "unconfirmed"
    print("\n".join([f"seed {seed}: {result} in {time.monotonic() - started:.0f} s ({Operator(seed).site})", *report]), flush=True)
    return result


def seed_range(text: str) -> range:
    first, _, last = text.partition("-")
    return range(int(first), int(last or first) + 1)


def program_path(text: str) -> Path:
    if (found := shutil.which(text)) is None:
        raise argparse.ArgumentTypeError(f"{text} is no program; give the path of a server")
    return Path(found).resolve()


def main() -> int:
    parser = argparse.ArgumentParser(prog="eng/checks/operator-search/run.sh")
    parser.add_argument("--etcd", type=program_path, required=True)
    parser.add_argument("--released", type=program_path, required=True)
    parser.add_argument("--output", type=Path, required=True)
    parser.add_argument("--list", action="store_true", help="print the steps without running them")
    parser.add_argument("--jobs", type=int, default=8, help="how many seeds run at once")
    parser.add_argument("netcd", type=program_path)
    parser.add_argument("seeds", type=seed_range, nargs="*", default=[range(1, 101)])
    options = parser.parse_args()
    seeds = list(dict.fromkeys(seed for given in options.seeds for seed in given))
    if options.list:
        for seed in seeds:
            print(f"seed {seed} ({Operator(seed).site}):", *Operator(seed).draw(), sep="\n  ")
        return 0

    etcd, released = options.etcd, options.released
    netcdctl = Path(os.environ.get("NETCDCTL_PROGRAM") or options.netcd.with_name("netcdctl")).absolute()
    programs = {
        "etcd": Programs(etcd, netcdctl=None, release=etcd, etcd=etcd),
        "released": Programs(released, released.with_name("netcdctl"), released, etcd),
        "tested": Programs(options.netcd, netcdctl, released, etcd),
    }
    for each in programs.values():
        if each.netcdctl and not each.netcdctl.is_file():
            parser.error(f"there is no {each.netcdctl}; put netcdctl beside its server, or name the tested one in NETCDCTL_PROGRAM")

    subprocess.run(["mount", "-t", "tmpfs", "tmpfs", "/run"], check=True)  # For the names of namespaces, and the members' files.
    network.become_router()
    with ThreadPoolExecutor(options.jobs) as pool:
        results = list(pool.map(lambda seed: run_seed(programs, seed, options.output.absolute() / str(seed)), seeds))
    failed, unconfirmed, expected = ([seed for seed, result in zip(seeds, results) if result == wanted]
                                     for wanted in ("FAILED", "unconfirmed", "expected failure"))
    if failed or unconfirmed:
        print(f"replay: eng/checks/operator-search/run.sh --released {released} {options.netcd}", *failed, *unconfirmed)
    print(f"operator-search: {results.count('passed')} passed, {len(failed)} failed {failed}, {len(unconfirmed)} unconfirmed {unconfirmed}"
          + (f", {len(expected)} expected to fail {expected}" if expected else ""))
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
