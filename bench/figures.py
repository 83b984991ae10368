#!/usr/bin/python3
"""Measures netcd beside etcd, and writes the tables of docs/performance.md and the figures of the READMEs.

Run it as root on an idle machine. NETCD is the native file, with netcdctl beside it. The part "main" takes about ten minutes. The others
take up to an hour each; "day" and "millions" need TMPDIR on a tmpfs. A table whose measurement fails stays as it was.
"""
import argparse
import os
import re
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass, field
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parent.parent
PAGE = ROOT / "docs/performance.md"
READMES = [ROOT / "README.md", ROOT / "README.zh-CN.md"]
LOAD_TEST = ROOT / "bench/Netcd.LoadTest"
ETCD_FOR_V2, ETCD_FOR_V3 = Path("/usr/bin/etcd"), ROOT / "artifacts/etcd-3.5/etcd"
OPTIONS = "--seconds 2"
SMOKE_OPTIONS = "--rounds 1 --keys 2000 --pods 3000 --pod-bytes 500 --reports 10000 --clients 100"
README_ROW = re.compile(r"^\| ([^|]+) \|.*(<!-- `([^`]+)`: (.+) -->) \|$", re.MULTILINE)


class MeasurementError(Exception):
    pass


class Figure(NamedTuple):
    """The medians of a metric over the rounds, as the load test prints them."""
    netcd: str
    etcd: str
    ratio: str
    spread: str

    def format_comparison(self) -> list[str]:
        return [self.netcd, self.etcd, f"**{self.ratio}**" if self.ratio.startswith("0.") else self.ratio]


@dataclass
class LoadTest:
    """Runs each source once. A source is a workload with its options."""
    netcd: Path
    rounds: int
    overrides: str
    results: dict[str, dict[str, Figure]] = field(default_factory=dict)

    def measure(self, source: str, metric: str) -> Figure:
        if source not in self.results:
            self.results[source] = self._run(source)
        figures = self.results[source]
        if "INVALID: errors" in figures:
            raise MeasurementError(f"requests failed in {source}")
        if metric not in figures or "-" in (figures[metric].netcd, figures[metric].etcd):
            raise MeasurementError(f"{source} gave no '{metric}' for both programs")
        return figures[metric]

    def _run(self, source: str) -> dict[str, Figure]:
        command = [str(LOAD_TEST / "bin/Release/net10.0/Netcd.LoadTest.dll"), "--netcd", str(self.netcd),
                   "--netcdctl", str(self.netcd.with_name("netcdctl")), "--rounds", str(self.rounds),
                   *f"{OPTIONS} --only {source} {self.overrides}".split()]
        began, idle = time.monotonic(), read_idle_seconds()
        output = subprocess.run(["dotnet", *command], cwd=ROOT, stdout=subprocess.PIPE, text=True, check=False).stdout
        seconds = time.monotonic() - began
        busy = 1 - (read_idle_seconds() - idle) / seconds / (os.cpu_count() or 1)
        print(f"{output}figures: {source} took {seconds:.0f} s, and the CPUs were {busy:.0%} busy", file=sys.stderr)
        rows = [[cell.strip() for cell in line[1:-1].split("|")] for line in output.splitlines()]
        return {cells[1]: Figure(*cells[2:]) for cells in rows if cells[0] == source.split()[0]}


@dataclass(frozen=True)
class Comparison:
    """A table with one figure in each row: its title, source and metric."""
    rows: list[tuple[str, str, str]]

    def measure(self, test: LoadTest) -> list[list[str]]:
        lines = [["", "netcd", "etcd", "Ratio", "Range", "Workload"], ["---", "---:", "---:", "---:", "---", "---"]]
        for title, source, metric in self.rows:
            figure = test.measure(source, metric)
            lines.append([title, *figure.format_comparison(), figure.spread, f"`{source}`"])
        return lines

    def describe_command(self) -> str:
        return OPTIONS


@dataclass(frozen=True)
class EventTable:
    """A table with a row for each event, and a column for each metric. In the source and the metrics, {} stands for the event."""
    source: str
    events: dict[str, str]
    metrics: dict[str, str]

    def measure(self, test: LoadTest) -> list[list[str]]:
        lines = [["netcd; etcd", *self.metrics], ["---", *["---:" for _ in self.metrics]]]
        for title, event in self.events.items():
            figures = [test.measure(self.source.format(event), metric.format(event)) for metric in self.metrics.values()]
            lines.append([title, *[f"{figure.netcd}; {figure.etcd}" for figure in figures]])
        return lines

    def describe_command(self) -> str:
        return f"{OPTIONS} --only {self.source.format('EVENT')}"


SLOW_SYNCS, FAR_ZONES = "cloud --sync-delay 2.5", "cloud --round-trip 20"
KUBERNETES = "kubeday --mtls --volume 125,3000,800 --rate 300"
MILLIONS = f"{KUBERNETES} --pods 2000 --reports 2000000 --phases leader,purge"
CROWD = "crowd --clients 1000 --events {}"

# Each table goes between the page's comments "figures: NAME" and "end". The READMEs' figures come first.
PARTS: dict[str, dict[str, Comparison | EventTable]] = {
    "main": {
        "calls": Comparison([
            ("a serializable get", "costs", "serializable get: CPU of all us"),
            ("a linearizable get", "costs", "linearizable get: CPU of all us"),
            ("a lease renewal, on a stream of its own", "costs", "renewal: CPU of all us"),
            ("an update with three watchers", "costs", "watched update: CPU of all us"),
            ("a new connection and its first call", "costs", "connection: CPU of all us"),
        ]),
        "client": Comparison([
            ("Kubernetes' updates a second", "v3update1", "requests/s"),
            ("v2 writes a second", "put1", "requests/s"),
            ("v2 reads a second", "get1", "requests/s"),
        ]),
        "memory": Comparison([
            ("an idle member, MB (v2)", "startup", "idle RSS MB"),
            ("at the end of 100,000 puts, MB", "v3load", "RSS MB under load"),
            ("five seconds later, MB", "v3load", "RSS MB"),
            ("a watch, on top of 100,000 others, kB", "v3watchmore", "memory kB/further watch"),
        ]),
        "faults": Comparison([
            ("from the leader's kill to the next write, ms (v2)", "failover", "ms to next write"),
            ("a put and a get, once the leader's syncs take 200 ms, ms", "diskleader", "after 3 s, p50 ms"),
            ("from a first start to the first write, ms (v2)", "startup", "first PUT ms"),
            ("from a kill to the next read, with 100,000 keys, ms", "v3load", "recovery ms"),
        ]),
        "cloud": Comparison([
            ("slow syncs: a put", SLOW_SYNCS, "put at a follower, p50 ms"),
            ("slow syncs: a linearizable get", SLOW_SYNCS, "linearizable get at a follower, p50 ms"),
            ("slow syncs: from a put to its watch event", SLOW_SYNCS, "watch event at a follower, p50 ms"),
            ("far zones: a put", FAR_ZONES, "put at a follower, p50 ms"),
            ("far zones: a linearizable get", FAR_ZONES, "linearizable get at a follower, p50 ms"),
            ("far zones: a lease renewal", FAR_ZONES, "lease renewal at a follower, p50 ms"),
            ("far zones: a lease renewal at the leader", FAR_ZONES, "lease renewal at the leader, p50 ms"),
        ]),
    },
    "day": {
        "day": EventTable(
            f"{KUBERNETES} --pods 30000",
            {
                "no event": "steady",
                "a compaction": "compact",
                "`snapshot save`": "snapshot",
                "a list of all pods": "list",
                "a follower starts after 30 s, with an empty page cache": "reboot",
                "the leader restarts": "leader",
                "a member is replaced": "replace",
                "a list from an empty page cache": "coldlist",
            },
            {"Takes, s": "{}, s", "Write p99, ms": "{}, write p99 ms", "Failed requests": "{}, failed requests"}),
    },
    "crowd": {
        "crowd-at-rest": Comparison([
            ("memory of the members for each client, kB", CROWD.format("hiccup"), "memory kB/client"),
            ("their CPU time to let it in, ms", CROWD.format("hiccup"), "server CPU ms/client to connect"),
        ]),
        "crowd": EventTable(
            CROWD,
            {
                "the leader pauses for 0.7 s": "hiccup",
                "the leader pauses for 5 s": "pause",
                "the leader is killed": "kill",
                "all members restart in turn": "restart",
                "all clients reconnect": "reconnect",
                "the name server is silent": "dns",
                "100,000 watched keys are deleted": "delete",
            },
            {
                "Leases lost": "{}: leases lost",
                "Late while connected": "{}: leases late while connected",
                "Late while reconnecting": "{}: leases late while reconnecting",
                "Events missed": "{}: events missed",
                "All are settled, s": "{}: s until all are settled",
            }),
    },
    "millions": {
        "millions": EventTable(
            MILLIONS,
            {"the leader restarts": "leader", "two million keys are deleted": "purge"},
            {
                "Takes, s": "{}, s",
                "Longest write, ms": "{}, longest write ms",
                "Get p99, ms": "{}, get p99 ms",
                "Failed requests": "{}, failed requests",
            }),
    },
}


def read_idle_seconds() -> float:
    idle, io_wait = Path("/proc/stat").read_text().split()[4:6]
    return (int(idle) + int(io_wait)) / os.sysconf("SC_CLK_TCK")


def read_output(*command: str | Path) -> str:
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout


def describe_setup(netcd: Path) -> str:
    def read_version(program: Path) -> str:
        version = read_output(program, "--version").splitlines()[0].split(": ")[1]
        return re.sub(r"(?<=commit \w{8})\w+", "", version)

    model = re.search(r"^model name\s*: (.+)$", Path("/proc/cpuinfo").read_text(), re.MULTILINE)
    cpu = re.sub(r"\((R|TM)\)", "", model[1]) if model else os.uname().machine
    memory_gib = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    file_system = read_output("df", "--output=fstype", tempfile.gettempdir()).split()[-1]
    return (f"netcd {read_version(netcd)}, etcd {read_version(ETCD_FOR_V3)}, and {read_version(ETCD_FOR_V2)} for v2.\n"
            f"{os.cpu_count()} CPUs ({cpu}), {memory_gib:.0f} GiB, {file_system}.")


def format_row(cells: list[str]) -> str:
    return f"| {' | '.join(cells)} |".replace("|  |", "| |")


def replace_table(page: str, name: str, text: str) -> str:
    before, begin, rest = page.partition(f"<!-- figures: {name} -->\n")
    _, end, after = rest.partition("<!-- end -->\n")
    if not end:
        raise MeasurementError(f"{PAGE.name} has no place for it")
    return f"{before}{begin}\n{text}\n\n{end}{after}"


def replace_readme_rows(page: str, test: LoadTest) -> str:
    """A row names its source and metric in a comment. It changes only if this run has measured that source."""
    def replace(row: re.Match[str]) -> str:
        title, comment, source, metric = row.groups()
        if source not in test.results:
            return row[0]
        netcd, etcd, ratio = test.measure(source, metric).format_comparison()
        return format_row([title, netcd, etcd, f"{ratio} {comment}"])

    return README_ROW.sub(replace, page)


def measure_pages(name: str, table: Comparison | EventTable, test: LoadTest, setup: str) -> dict[Path, str]:
    """Measures a table, and returns the pages with its figures."""
    text = "\n".join(map(format_row, table.measure(test))) + f"\n\n`--rounds {test.rounds} {table.describe_command()}`: {setup}"
    print(f"{text}\n", flush=True)
    pages = {PAGE: replace_table(PAGE.read_text(encoding="utf-8"), name, text)}
    return pages | {path: replace_readme_rows(path.read_text(encoding="utf-8"), test) for path in READMES}


def main() -> int:
    tables = {name: table for part in PARTS.values() for name, table in part.items()}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("netcd", metavar="NETCD", type=Path)
    parser.add_argument("--only", action="append", choices=list(PARTS | tables), help="a part, or one of its tables; default: main")
    parser.add_argument("--rounds", type=int, default=3, help="default: 3")
    parser.add_argument("--no-build", action="store_true", help="use the load test as it was last built")
    parser.add_argument("--smoke", action="store_true", help="run one round with few keys, pods and clients, and change no page")
    options = parser.parse_args()
    test = LoadTest(options.netcd.resolve(), options.rounds, SMOKE_OPTIONS if options.smoke else "")
    subprocess.run([ROOT / "eng/etcd35.sh"], check=True)
    for program in (test.netcd, test.netcd.with_name("netcdctl"), ETCD_FOR_V2):
        if not program.is_file():
            parser.error(f"{program} is missing")
    if not options.no_build:
        subprocess.run(["dotnet", "build", "-c", "Release", "--disable-build-servers", LOAD_TEST], check=True)

    setup, status = describe_setup(test.netcd), 0
    for name in [name for chosen in options.only or ["main"] for name in PARTS.get(chosen, [chosen])]:
        try:
            for path, page in measure_pages(name, tables[name], test, setup).items():
                if not options.smoke:
                    path.write_text(page, encoding="utf-8")  # An interrupted run keeps the tables that it has finished.
        except MeasurementError as error:
            print(f"figures: the table {name} is unchanged: {error}", file=sys.stderr)
            status = 1
    return status


if __name__ == "__main__":
    sys.exit(main())
