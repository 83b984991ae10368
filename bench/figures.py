#!/usr/bin/python3
"""Measures the figures of docs/performance.md, bench/README.md and the READMEs, and writes them there.

    bench/figures.py [--only PATTERNS] NETCD

A row names its own source in its last cell, or in a comment there: "`WORKLOAD OPTIONS`: METRIC" is a row of Netcd.LoadTest. In
bench/README.md, a row begins with workload and metric, and the command above its table has the options. The tables of disks.py and
neighbours.py follow a comment with the script's name. All of it takes an hour, as root on an idle machine.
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
ETCD = str(ROOT / "artifacts/etcd-3.5/etcd")
SOURCE = re.compile(r"`([^`]+)`: ([^|]+?)(?: -->)? \|$")
COMMAND = re.compile(r"^dotnet run .*Netcd.LoadTest -- --only '?([^' ]+)'? ?(.*)$")
DEFAULTS = re.compile(r" --rounds 3\b| --seconds 2\b")
SCRIPT_TABLE = re.compile(r"(<!-- (\w+\.py) -->\n\n.*\n.*\n)(?:\|.*\n)+")
FLOODS = {
    "small puts": "2,000 small puts in flight",
    "large puts": "64 puts of 100 KB",
    "lists": "16 lists of 50,000 keys",
    "small gets": "2,000 small gets in flight",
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


def measure_disks(netcd: str) -> list[str]:
    return run("bench/disks.py", netcd, ETCD).splitlines()[2:]


def measure_neighbours(netcd: str) -> list[str]:
    def find(output: str, pattern: str) -> str:
        if not (match := re.search(pattern, output, re.MULTILINE)):
            raise SystemExit(f"figures: neighbours.py has printed no {pattern}:\n{output}")
        return match[1]

    patterns = {f"p99 beside {title}, ms": rf"^{name} .*? p99 +(\S+)" for name, title in FLOODS.items()}
    patterns = {"p99 alone, ms": r"^alone .* p99 +(\S+)", **patterns,
                "median from 3 s after the leader's syncs begin to take 200 ms, ms": r"^slow leader .*\n.* p50 +(\S+)",
                "longest wait from 0.5 s after the leader's disk stalls, ms": r"^stalled leader .* max +(\S+)"}
    outputs = [run("bench/neighbours.py", server, "--only", ",".join([*FLOODS, "*leader"])) for server in (netcd, ETCD)]
    return [f"| {title} | {' | '.join(find(output, pattern) for output in outputs)} |" for title, pattern in patterns.items()]


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("netcd", type=lambda path: str(Path(path).resolve(strict=True)))
    parser.add_argument("--only", default="*", help="workloads and scripts, separated by commas, with wildcards: 'v3update*,disks.py'")
    options = parser.parse_args()
    scripts = {"disks.py": measure_disks, "neighbours.py": measure_neighbours}

    def is_chosen(source: str) -> bool:
        return is_match(source.split()[0], options.only)

    def fill_table(match: re.Match[str]) -> str:
        if not is_chosen(match[2]):
            return match[0]
        if not (rows := scripts[match[2]](options.netcd)):
            raise SystemExit(f"figures: {match[2]} has failed")
        return match[1] + "".join(f"{row}\n" for row in rows)

    run("eng/etcd35.sh")
    subprocess.run(["dotnet", "build", "-c", "Release", LOAD_TEST], cwd=ROOT, check=True)
    for page in PAGES:
        rows = page.read_text(encoding="utf-8").split("\n")
        for number, row in enumerate(rows):
            rows[number] = fill_workload_row(fill_row(row, options.netcd, is_chosen), rows[:number], options.netcd, is_chosen)
            page.write_text("\n".join(rows), encoding="utf-8")  # An interrupted run keeps what it has measured.
        page.write_text(SCRIPT_TABLE.sub(fill_table, "\n".join(rows)), encoding="utf-8")


if __name__ == "__main__":
    main()
