#!/usr/bin/python3
"""Measures the figures of docs/performance.md, bench/README.md and the READMEs, and writes them there.

    bench/figures.py [--only PATTERNS] NETCD

A row names its own source in its last cell, or in a comment there: "`WORKLOAD OPTIONS`: METRIC" is a row of Netcd.LoadTest. In
bench/README.md, a row begins with workload and metric, and the command above its table has the options. Three tables combine
several metrics, and follow the comments "day", "cloud" and "flood". All of it takes an hour, as root on an idle machine.
"""
import argparse
import re
import subprocess
import sys
from collections.abc import Callable
from fnmatch import fnmatch
from functools import cache
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
PAGES = [ROOT / "docs/performance.md", ROOT / "README.md", ROOT / "README.zh-CN.md", ROOT / "bench/README.md"]
LOAD_TEST = "bench/Netcd.LoadTest"
SOURCE = re.compile(r"`([^`]+)`: ([^|]+?)(?: -->)? \|$")
COMMAND = re.compile(r"^dotnet run .*Netcd.LoadTest -- --only '?([^' ]+)'? ?(.*)$")
DEFAULTS = re.compile(r" --rounds 3\b| --seconds 2\b")
COMBINED_TABLE = re.compile(r"(<!-- (day|cloud|flood) -->\n\n.*\n.*\n)(?:\|.*\n)+")
ONCE = "--rounds 1 --seconds 10"
DAY = "kubeday --rounds 1 --seconds 3 --mtls --volume 125,3000,800 --rate 300"
PHASES = {
    "no event": "steady",
    "a compaction of 300 MB": "compact",
    "`snapshot save`": "snapshot",
    "a list of all pods": "list",
    "a follower starts after 30 s, with an empty page cache": "reboot",
    "the leader restarts": "leader",
    "a member is replaced": "replace",
    "a list from an empty page cache": "coldlist",
}
CLOUDS = {
    "syncs of 11 ms": "cloud --sync-delay 10.5",
    "syncs of 3 ms": "cloud --sync-delay 2.5",
    "a follower's syncs of 200 ms": "cloudslow --sync-delay 10.5",
    "round trips of 20 ms": "cloud --round-trip 20",
}
FLOODS = {
    "p99 alone, ms": ("floodput", "alone, p99 ms"),
    "p99 beside 2,000 small puts in flight, ms": ("floodput", "beside it, p99 ms"),
    "p99 beside 64 puts of 100 KB, ms": ("floodlargeput", "beside it, p99 ms"),
    "p99 beside 16 lists of 50,000 keys, ms": ("floodlist", "beside it, p99 ms"),
    "p99 beside 2,000 small gets in flight, ms": ("floodget", "beside it, p99 ms"),
    "median from 3 s after the leader's syncs begin to take 200 ms, ms": ("diskleader", "after 3 s, p50 ms"),
    "longest wait from 0.5 s after the leader's disk stalls, ms": ("diskstall", "at first, longest ms"),
}


def run(*command: str) -> str:
    print("figures:", *command, file=sys.stderr)
    output = subprocess.run(command, cwd=ROOT, stdout=subprocess.PIPE, text=True, check=False).stdout
    print(output, file=sys.stderr)
    return output


def is_match(name: str, patterns: str) -> bool:
    return any(fnmatch(name, pattern) for pattern in patterns.split(","))


def split_cells(row: str) -> list[str]:
    return [cell.strip() for cell in row.strip()[1:-1].split("|")]


@cache
def run_workload(netcd: str, source: str) -> dict[str, list[str]]:
    """Returns netcd's value, etcd's, the ratio and its range, by metric. Failed requests of netcd end the run."""
    workload, *options = source.split()
    output = run("dotnet", "run", "-c", "Release", "--no-build", "--project", LOAD_TEST, "--", "--netcd", netcd, "--only", workload,
                 "--rounds", "3", "--seconds", "2", *options)
    rows = {cells[1]: cells[2:] for cells in map(split_cells, output.splitlines()) if cells[0] == workload}
    if rows.get("INVALID: errors", ["0"])[0] != "0":
        raise SystemExit(f"figures: requests to netcd failed in {source}:\n{output}")
    return rows


def measure(netcd: str, source: str, metric: str) -> list[str]:
    """Returns the cells of a row: netcd's value, etcd's, the ratio and its range."""
    if not (values := run_workload(netcd, source).get(metric)):
        raise SystemExit(f"figures: {source} has no metric '{metric}'")
    ours, theirs, ratio, spread = values
    return [ours, theirs, f"**{ratio}**" if ratio.startswith("0.") else ratio, "one round" if "--rounds 1" in source else spread]


def fill_workload_row(row: str, above: list[str], netcd: str, is_chosen: Callable[[str], bool]) -> str:
    """Replaces the cells after a workload and its metric, if the table compares with etcd and a command of its section runs that."""
    section = above[max((number for number, line in enumerate(above) if line.startswith("#")), default=0):]
    if not row.startswith("| ") or not any(line.startswith("| workload | metric | netcd | etcd |") for line in section):
        return row
    title, metric, *old = split_cells(row)
    workload = title.removesuffix(", TLS")
    for command in filter(None, map(COMMAND.match, section)):
        if is_match(workload, command[1]) and ("--tls" in command[2]) == (title != workload) and is_chosen(workload):
            source = DEFAULTS.sub("", f"{workload} {command[2]}").strip()
            return f"| {' | '.join([title, metric, *measure(netcd, source, metric)[:len(old)]])} |"
    return row


def fill_row(row: str, netcd: str, is_chosen: Callable[[str], bool]) -> str:
    """Replaces the cells between a row's title and its source."""
    if not (match := SOURCE.search(row)) or not is_chosen(match[1]):
        return row
    ours, theirs, ratio, spread = measure(netcd, match[1], match[2])
    title, *old, last = split_cells(row)
    if last.endswith("-->"):
        return f"| {title} | {ours} | {theirs} | {ratio} {last[last.index('<!--'):]} |"
    return f"| {' | '.join([title, *[ours, theirs, ratio, spread][:len(old)], last])} |"


def measure_once(netcd: str, source: str, metric: str) -> list[str]:
    return measure(netcd, f"{source} {ONCE}", metric)[:2]


def measure_day(netcd: str) -> dict[str, list[str]]:
    def measure_cell(metric: str) -> str:
        return "-" if metric == "steady, s" else "; ".join(measure(netcd, DAY, metric)[:2])

    return {title: [measure_cell(f"{phase}, {metric}") for metric in ("s", "write p99 ms", "failed requests")]
            for title, phase in PHASES.items()}


def measure_clouds(netcd: str) -> dict[str, list[str]]:
    def measure_cells(source: str, call: str) -> list[str]:
        columns = zip(*(measure_once(netcd, source, f"{call} at {member}, {percentile} ms")
                        for member in ("the leader", "a follower") for percentile in ("p50", "p99")))
        return ["{} ({}) / {} ({})".format(*column) for column in columns]

    rows = {f"{title}: {call}": measure_cells(source, call)
            for title, source in CLOUDS.items() for call in ("put", "linearizable get", "lease renewal", "watch event")}
    return rows | {"updates/s of 64 clients, syncs of 3 ms": measure_once(netcd, "v3update64 --members 3 --sync-delay 2.5", "requests/s")}


def measure_floods(netcd: str) -> dict[str, list[str]]:
    return {title: measure_once(netcd, *source) for title, source in FLOODS.items()}


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("netcd", type=lambda path: str(Path(path).resolve(strict=True)))
    parser.add_argument("--only", default="*", help="workloads and tables, separated by commas, with wildcards: 'v3update*,flood'")
    options = parser.parse_args()
    tables = {"day": measure_day, "cloud": measure_clouds, "flood": measure_floods}

    def is_chosen(source: str) -> bool:
        return is_match(source.split()[0], options.only)

    def fill_table(match: re.Match[str]) -> str:
        if not is_chosen(match[2]):
            return match[0]
        titles = [split_cells(row)[0] for row in match[0].removeprefix(match[1]).splitlines()]  # They may be translated.
        measured = zip(titles, tables[match[2]](options.netcd).values(), strict=True)
        return match[1] + "".join(f"| {title} | {' | '.join(cells)} |\n" for title, cells in measured)

    run("eng/etcd35.sh")
    subprocess.run(["dotnet", "build", "-c", "Release", LOAD_TEST], cwd=ROOT, check=True)
    for page in PAGES:
        rows = page.read_text(encoding="utf-8").split("\n")
        for number, row in enumerate(rows):
            rows[number] = fill_workload_row(fill_row(row, options.netcd, is_chosen), rows[:number], options.netcd, is_chosen)
            page.write_text("\n".join(rows), encoding="utf-8")  # An interrupted run keeps what it has measured.
        page.write_text(COMBINED_TABLE.sub(fill_table, "\n".join(rows)), encoding="utf-8")


if __name__ == "__main__":
    main()
