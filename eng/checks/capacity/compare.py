"""Runs the comparison of eng/checks/capacity/run.sh, inside its namespaces, and prints the table."""

import argparse
import contextlib
import math
import resource
import shutil
import statistics
import subprocess
import sys
from collections.abc import Callable, Iterator
from pathlib import Path

import counts
import timings
from member import DEADLINE_SECONDS, Build

FEWER_PERCENT = 5
SLOWER_PERCENT, SLOWER_SECONDS = 25, 0.2

ARTIFACTS = Path(__file__).resolve().parents[3] / "artifacts/capacity"
COUNTS = {
    "clients with mutual TLS": counts.count_tls_clients,
    "clients without TLS": counts.count_plain_clients,
    "watches": counts.count_watches,
    "v3 keys": counts.count_keys,
    "v2 keys": counts.count_v2_keys,
}
TIMINGS = {
    "snapshot save, s": timings.time_save,
    "snapshot save on a disk that stalls, s": timings.time_save_on_stalling_disk,
    "snapshot to a new member, s": timings.time_join,
    "repair of a lost db, s": timings.time_lost_db,
    "repair of damaged values, s": timings.time_damaged_values,
    "repair of damaged values at all members, s": timings.time_damage_at_all,
}


def isolate(netcdctl: Path) -> None:
    shutil.rmtree(ARTIFACTS, ignore_errors=True)
    work = ARTIFACTS / "work"
    work.mkdir(parents=True)
    subprocess.run(["/usr/sbin/ip", "link", "set", "lo", "up"], check=True)
    subprocess.run(["mount", "-t", "tmpfs", "tmpfs", work], check=True)  # A shared disk is too noisy.
    # Else the runtime compares the memory of our whole cgroup with a member's limit.
    subprocess.run(["mount", "-t", "tmpfs", "tmpfs", "/sys/fs/cgroup"], check=True)
    files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (files, files))
    for command in ["init", "--initial-cluster=n1=https://127.0.0.1:20011"], ["add-client", "client"]:
        subprocess.run([netcdctl, "cert", *command], cwd=work, capture_output=True, check=True)


@contextlib.contextmanager
def empty_folder(row: str, build: Build) -> Iterator[None]:
    """Keeps only the members' logs."""
    folder = ARTIFACTS / "work/round"
    folder.mkdir()
    try:
        with contextlib.chdir(folder):
            yield
    finally:
        for log in sorted(folder.glob("*.log")):
            with open(ARTIFACTS / f"{build.name}.log", "ab") as kept:
                kept.write(f"== {row}: {log.stem}\n".encode() + log.read_bytes())
        shutil.rmtree(folder)


def compare_counts(row: str, count: Callable[[Build], tuple[int, str]], builds: list[Build]) -> tuple[list[str], bool]:
    """Returns the cells, and whether the new build passes."""
    results = []
    for build in builds:
        with empty_folder(row, build):
            results.append(count(build))
    (old, _), (new, death) = results
    cells = [f"{held:,}" + (f", {why}" if why else "") for held, why in results]
    return cells, not death and old > 0 and new >= old * (1 - FEWER_PERCENT / 100)


def compare_times(row: str, measure: Callable[[Build], float], builds: list[Build], rounds: int) -> tuple[list[str], bool]:
    """The builds take turns at going first. One that has missed the deadline gets no further round."""
    times: dict[Build, list[float]] = {build: [] for build in builds}
    for number in range(rounds):
        for build in reversed(builds) if number % 2 else builds:
            if math.inf not in times[build]:
                with empty_folder(row, build):
                    try:
                        times[build].append(measure(build))
                    except TimeoutError as timeout:
                        print(f"capacity: {build.name} {timeout}", file=sys.stderr)
                        times[build].append(math.inf)
    old, new = medians = [math.inf if math.inf in each else statistics.median(each) for each in times.values()]
    cells = [f"over {DEADLINE_SECONDS}" if median == math.inf else f"{median:.2f} ({min(each):.2f} to {max(each):.2f})"
             for median, each in zip(medians, times.values())]
    return cells, new < old * (1 + SLOWER_PERCENT / 100) + SLOWER_SECONDS


def main() -> int:
    parser = argparse.ArgumentParser(prog="eng/checks/capacity/run.sh [COMMIT]")
    parser.add_argument("release", type=Path, help=argparse.SUPPRESS)
    parser.add_argument("netcd", type=Path, help=argparse.SUPPRESS)
    parser.add_argument("--only", default="", metavar="WORDS", help="the rows that have one of these comma-separated words")
    parser.add_argument("--rounds", type=int, default=5, help="of each timing; default: 5")
    parser.add_argument("--memory", type=int, default=256, metavar="MIB", help="of each member; default: 256")
    parser.add_argument("--new-memory", type=int, metavar="MIB", help="of the new build alone, to see the check fail")
    arguments = parser.parse_args()
    rows = [row for row in (*COUNTS, *TIMINGS) if any(word in row for word in arguments.only.split(","))]
    if not rows or arguments.rounds < 1:
        parser.error("--only must match a row, and --rounds must be at least 1")

    release = arguments.release.resolve()
    builds = [Build(release.name, release / "netcd", arguments.memory),
              Build("new", arguments.netcd.resolve(), arguments.new_memory or arguments.memory)]
    isolate(release / "netcdctl")
    table, failures = [], 0
    for row in rows:
        cells, passes = (compare_counts(row, COUNTS[row], builds) if row in COUNTS
                         else compare_times(row, TIMINGS[row], builds, arguments.rounds))
        print(f"capacity: {row}: {'; '.join(cells)}", file=sys.stderr)
        table.append(f"| {row} | {' | '.join(cells)} | {'passed' if passes else 'FAILED'} |")
        failures += not passes
    names = " | ".join(f"{build.name}, {build.memory_mib} MiB" for build in builds)
    print(f"| figure | {names} | result |", "| --- | ---: | ---: | --- |", *table, sep="\n")
    print(f"Tolerance: {FEWER_PERCENT} % fewer; {SLOWER_PERCENT} % and {SLOWER_SECONDS} s slower. The members' logs are in {ARTIFACTS}.")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
