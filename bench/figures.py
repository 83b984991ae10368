#!/usr/bin/python3
"""Measures netcd beside etcd, and writes the tables of docs/performance.md and the figures and the chart of the READMEs.

Run it as root on an idle machine. NETCD is the binary, with netcdctl beside it. The part "main" takes about ten minutes. The others
take as long or less, but "large" takes that for each round, and needs 40 GB in TMPDIR. "kubernetes" needs TMPDIR on a tmpfs.
A table whose measurement fails stays as it was.
"""
import argparse
import os
import re
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from decimal import Decimal
from functools import cache
from itertools import compress
from pathlib import Path
from typing import NamedTuple

import chart

ROOT = Path(__file__).resolve().parent.parent
PAGE, CHART = ROOT / "docs/performance.md", ROOT / "docs/performance/benchmark.svg"
READMES = [ROOT / "README.md", ROOT / "README.zh-CN.md"]
LOAD_TEST = ROOT / "bench/Netcd.LoadTest"
ETCD_FOR_V2, ETCD_FOR_V3 = Path("/usr/bin/etcd"), ROOT / "artifacts/etcd-3.5/etcd"
GO_CLIENTS, GO_WORKLOADS = ROOT / "artifacts/figures/go-clients", ("handshake", "sessions", "peak")
IMAGE_ROOT, LIBRARIES = ROOT / "artifacts/figures/image", f"usr/lib/{os.uname().machine}-linux-gnu"
IN_IMAGE = " in the image"  # Ends a source of go-clients in which netcd has the libraries of its container image.
OPTIONS = "--seconds 2"
SMOKE_OPTIONS, SMOKE_CLIENTS = "--keys 2000 --pods 3000 --pod-bytes 500 --mb 20", "--clients 100"
README_ROW = re.compile(r"^\| ([^|]+) \|.*(<!-- `([^`]+)`: (.+) -->) \|$", re.MULTILINE)


class MeasurementError(Exception):
    pass


class Figure(NamedTuple):
    """The medians of a metric over the rounds, as the load test prints them."""
    netcd: str
    etcd: str
    ratio: str
    spread: str

    def format_comparison(self, format_value: Callable[[str], str] = str) -> list[str]:
        ratio = format_value(self.ratio)
        return [format_value(self.netcd), format_value(self.etcd), f"**{ratio}**" if self.ratio.startswith("0.") else ratio]


class Round(NamedTuple):
    """The metrics of one round with Go's client."""
    netcd: dict[str, float]
    etcd: dict[str, float]


@dataclass
class Bench:
    """Runs each source once. A source is a workload with its options, of the load test or of go-clients."""
    netcd: Path
    rounds: int
    is_smoke: bool
    results: dict[str, dict[str, Figure]] = field(default_factory=dict)
    go_rounds: dict[str, list[Round]] = field(default_factory=dict)

    def measure(self, source: str, metric: str) -> Figure:
        if source not in self.results:
            began, idle = time.monotonic(), read_idle_seconds()
            self.results[source] = self._run_go_clients(source) if uses_go(source) else self._run_load_test(source)
            seconds = time.monotonic() - began
            busy = 1 - (read_idle_seconds() - idle) / seconds / (os.cpu_count() or 1)
            print(f"figures: {source} took {seconds:.0f} s, and the CPUs were {busy:.0%} busy", file=sys.stderr)
        figures = self.results[source]
        if "INVALID: errors" in figures:
            raise MeasurementError(f"requests failed in {source}")
        if metric not in figures or "-" in (figures[metric].netcd, figures[metric].etcd):
            raise MeasurementError(f"{source} gave no '{metric}' for both programs")
        return figures[metric]

    def compare(self, source: str, metric: str) -> Figure:
        """Measures a figure whose ratio is shown. A ratio to a timeout would say nothing."""
        figure = self.measure(source, metric)
        failed = self.results[source].get(f"{metric.split(',')[0]}, failed requests")
        if failed and (failed.netcd, failed.etcd) != ("0", "0"):
            raise MeasurementError(f"requests failed during '{metric}' of {source}; choose a load that both programs sustain")
        return figure

    def _run_load_test(self, source: str) -> dict[str, Figure]:
        overrides = f"{SMOKE_OPTIONS} {SMOKE_CLIENTS}" if self.is_smoke else ""
        command = [str(LOAD_TEST / "bin/Release/net11.0/Netcd.LoadTest.dll"), "--netcd", str(self.netcd),
                   "--netcdctl", str(self.netcd.with_name("netcdctl")), "--rounds", str(self.rounds),
                   *f"{OPTIONS} --only {source} {overrides}".split()]
        output = subprocess.run(["dotnet", *command], cwd=ROOT, stdout=subprocess.PIPE, text=True, check=False).stdout
        print(output, end="", file=sys.stderr)
        rows = [[cell.strip() for cell in line[1:-1].split("|")] for line in output.splitlines()]
        return {cells[1]: Figure(*cells[2:]) for cells in rows if cells[0] == source.split()[0]}

    def _run_go_clients(self, source: str) -> dict[str, Figure]:
        options = f"--workload {source.removesuffix(IN_IMAGE)} {SMOKE_CLIENTS if self.is_smoke else ''}".split()
        loader = prepare_image_loader() if source.endswith(IN_IMAGE) else []
        sides: list[tuple[str, list[str | Path]]] = [("netcd", [*loader, self.netcd]), ("etcd", [ETCD_FOR_V3])]
        rounds = self.go_rounds[source] = [
            Round(**{name: run_go_clients(options, server) for name, server in (sides[::-1] if number % 2 else sides)})
            for number in range(self.rounds)]
        return {metric: summarize([(one.netcd[metric], one.etcd[metric]) for one in rounds]) for metric in rounds[0].netcd}


@dataclass(frozen=True)
class Comparison:
    """A table with one figure in each row: its title, source and metric. The rows name their sources, unless they have only one."""
    rows: list[tuple[str, str, str]]

    def measure(self, bench: Bench) -> list[list[str]]:
        lines = [["", "netcd", "etcd", "Ratio", "Range", "Workload"], ["---", "---:", "---:", "---:", "---", "---"]]
        for title, source, metric in self.rows:
            figure = bench.compare(source, metric)
            lines.append([title, *figure.format_comparison(), figure.spread, f"`{source}`"])
        is_shown = [True] * 4 + [bench.rounds > 1, len(self.sources) > 1]
        return [list(compress(line, is_shown)) for line in lines]

    @property
    def sources(self) -> list[str]:
        return sorted({source for _, source, _ in self.rows})


@dataclass(frozen=True)
class RoundTable:
    """A table with a row for each round of go-clients, for figures that vary too much for a median alone."""
    source: str
    metrics: dict[str, str]

    def measure(self, bench: Bench) -> list[list[str]]:
        for metric in self.metrics.values():
            bench.measure(self.source, metric)
        lines = format_pair_header(self.metrics)
        for number, one in enumerate(bench.go_rounds[self.source], start=1):
            pairs = [format_pair(f"{one.netcd[metric]:,.0f}", f"{one.etcd[metric]:,.0f}") for metric in self.metrics.values()]
            lines.append([f"round {number}", *[cell for pair in pairs for cell in pair]])
        return lines

    @property
    def sources(self) -> list[str]:
        return [self.source]


@dataclass(frozen=True)
class PeakTable:
    """A table with a row for each load of go-clients' workload "peak", and a chart of some of them."""
    loads: dict[str, str]
    charted: dict[str, str]

    def measure(self, bench: Bench) -> list[list[str]]:
        lines = format_pair_header(["Calls a second", "p99, ms", "CPU, µs"])
        lines[0] += ["Share of etcd's CPU", "With mutual TLS: calls a second", "Share"]
        lines[1] += ["---:"] * 3
        for title, load in self.loads.items():
            rates, p99s, cpus = (read_medians(bench, PLAIN_PEAK, f"{load}: {metric}") for metric in ("calls/s", "p99 ms", "CPU us/call"))
            tls_rates = read_medians(bench, TLS_PEAK, f"{load}: calls/s")
            lines.append([
                title, *[f"{rate:,.0f}" for rate in round_rates(rates)], *format_pair(*[f"{p99:,.1f}" for p99 in p99s]),
                *format_pair(*[f"{cpu:,.0f}" for cpu in cpus]), format_cpu_share(bench, PLAIN_PEAK, load),
                "; ".join(f"{rate:,.0f}" for rate in round_rates(tls_rates)), format_cpu_share(bench, TLS_PEAK, load)])
        return lines

    def draw(self, bench: Bench) -> str:
        def read(metric: str) -> list[tuple[float, float]]:
            return [read_medians(bench, PLAIN_PEAK, f"{load}: {metric}") for load in self.charted.values()]

        return chart.draw("etcd's benchmark: three members and 1,000 clients on two cores", list(self.charted), [
            chart.Panel("Calls a second (more is better)", [round_rates(rates) for rates in read("calls/s")]),
            chart.Panel("CPU time per call, µs (less is better)", read("CPU us/call"))])

    @property
    def sources(self) -> list[str]:
        return [PLAIN_PEAK, TLS_PEAK]


Table = Comparison | RoundTable | PeakTable

PLAIN_PEAK, TLS_PEAK = "peak --plain", "peak"
SLOW_SYNCS, FAR_ZONES = "cloud --sync-delay 2.5", "cloud --round-trip 20"
SUSTAINED = "kubeday --mtls --volume 125,3000,800 --rate 150 --pods 10000 --phases steady,compact,replace"
SESSIONS = "sessions --clients 5000"
LARGE = "v3scale --mb 9000 --steps restart,join,shrink"

# Each table goes between the page's comments "figures: NAME" and "end". The READMEs' figures come first.
PARTS: dict[str, dict[str, Table]] = {
    "main": {
        "calls": Comparison([
            ("a serializable get", "costs", "serializable get: CPU of all us"),
            ("a linearizable get", "costs", "linearizable get: CPU of all us"),
            ("a lease renewal, on a stream of its own", "costs", "renewal: CPU of all us"),
            ("an update with three watchers", "costs", "watched update: CPU of all us"),
            ("a new connection and its first call", "costs", "connection: CPU of all us"),
            ("the p99 latency of a lease renewal, in ms", "costs", "renewal, p99 ms"),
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
        "elections": Comparison([
            (f"the leader is {fault}", "failover", f"leader {fault}: failed v3 writes")
            for fault in ("killed", "frozen", "stopped", "removed")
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
    "peak": {
        "peak": PeakTable(
            {
                "one client: put at the leader": "put1",
                "one client: linearizable get at a follower": "get1",
                "one client: serializable get": "sget1",
                "1,000 clients: put at the leader": "put-leader",
                "1,000 clients: put": "put",
                "1,000 clients: linearizable get": "get",
                "1,000 clients: serializable get": "sget",
                "1,000 clients: Kubernetes' update": "update",
            },
            {"Put": "put", "Linearizable get": "get", "Serializable get": "sget", "Kubernetes' update": "update"}),
    },
    "kubernetes": {
        "kubernetes": Comparison([
            ("12 s without an event", SUSTAINED, "steady, write p99 ms"),
            ("a compaction, and the 20 s after it", SUSTAINED, "compact, write p99 ms"),
            ("the replacement of a member, and the 5 s after it", SUSTAINED, "replace, write p99 ms"),
        ]),
    },
    "large": {
        "large": Comparison([
            ("loading the keys, s", LARGE, "load, s"),
            ("the most memory meanwhile, MB", LARGE, "load, most own memory MB"),
            ("from a kill to the next read, s", LARGE, "start after kill -9, s"),
            ("the memory after that start, MB", LARGE, "start after kill -9, own memory MB"),
            ("a new member joins, s", LARGE, "learner joins, s"),
            ("the longest put meanwhile, ms", LARGE, "learner joins, longest put ms"),
            ("nine tenths are compacted: the longest put, ms", LARGE, "compact nine tenths, longest put ms"),
            ("the file's size afterwards, over that of the data", LARGE, "compact nine tenths, db over content"),
        ]),
    },
    "tls": {
        "tls": Comparison([
            (f"{key}, {title}", f"handshake --key {key}{where}", "CPU ms/connection")
            for key in ("P-256", "RSA") for title, where in (("the host's OpenSSL", ""), ("the image's libraries", IN_IMAGE))
        ]),
    },
    "sessions": {
        "sessions": RoundTable(
            SESSIONS,
            {
                "Sessions lost": "sessions lost",
                "Leader changes": "leader changes",
                "Observed, s": "s observed",
                "No session at the end": "clients without a session at the end",
            }),
    },
}


def read_idle_seconds() -> float:
    idle, io_wait = Path("/proc/stat").read_text().split()[4:6]
    return (int(idle) + int(io_wait)) / os.sysconf("SC_CLK_TCK")


def read_output(*command: str | Path) -> str:
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout


def uses_go(source: str) -> bool:
    return source.split()[0] in GO_WORKLOADS


@cache
def build_go_clients() -> Path:
    subprocess.run([ROOT / "eng/install-test-tools.sh", "golang-etcd-server-dev"], check=True)
    settings = {"GO111MODULE": "off", "GOPATH": "/usr/share/gocode", "GOCACHE": str(ROOT / "artifacts/go-cache"), "CGO_ENABLED": "0"}
    subprocess.run(["/usr/bin/go", "build", "-o", GO_CLIENTS], cwd=ROOT / "bench/go-clients", env=os.environ | settings, check=True)
    return GO_CLIENTS


def run_go_clients(options: list[str], server: list[str | Path]) -> dict[str, float]:
    isolated = ["unshare", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"]
    run = subprocess.run([*isolated, build_go_clients(), *options, *server], stdout=subprocess.PIPE, text=True, check=False)
    if run.returncode != 0:
        raise MeasurementError(f"go-clients {' '.join(options)} failed on {server[-1]}; its reason is above")
    metrics = {name: float(value) for name, value in (line.split("\t") for line in run.stdout.splitlines())}
    print(f"  {server[-1]}: {metrics}", file=sys.stderr)
    return metrics


@cache
def prepare_image_loader() -> list[str | Path]:
    """Unpacks the libraries that eng/build/image.sh takes, and returns a command that runs a program on them."""
    if not IMAGE_ROOT.exists():
        IMAGE_ROOT.parent.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=IMAGE_ROOT.parent) as work:
            for arguments in ("update", "download libc6 libssl3t64 libzstd1 zlib1g"):
                subprocess.run([ROOT / "eng/tools/apt-get-suite.sh", f"{work}/apt", "trixie", *arguments.split()], cwd=work, check=True)
            for package in Path(work).glob("*.deb"):
                subprocess.run(["dpkg-deb", "--extract", package, f"{work}/root"], check=True)
            Path(work, "root").rename(IMAGE_ROOT)
    return [next((IMAGE_ROOT / LIBRARIES).glob("ld-linux-*")), "--library-path", IMAGE_ROOT / LIBRARIES]


def summarize(pairs: list[tuple[float, float]]) -> Figure:
    """Does for go-clients what the load test does for itself. The ratio assumes that lower is better."""
    netcd, etcd = (f"{statistics.median(values):,.2f}" for values in zip(*pairs))
    if any(0 in pair for pair in pairs):
        return Figure(netcd, etcd, "-", "")
    ratios = [theirs / ours for ours, theirs in pairs]
    return Figure(netcd, etcd, f"{statistics.median(ratios):.2f}", f"{min(ratios):.2f} to {max(ratios):.2f}")


def read_medians(bench: Bench, source: str, metric: str) -> tuple[float, float]:
    figure = bench.measure(source, metric)
    return parse_number(figure.netcd), parse_number(figure.etcd)


def round_rates(rates: tuple[float, float]) -> tuple[float, float]:
    """Keeps three digits."""
    return float(f"{rates[0]:.3g}"), float(f"{rates[1]:.3g}")


def format_cpu_share(bench: Bench, source: str, load: str) -> str:
    metric = f"{load}: CPU us/call"
    return f"{statistics.median(one.netcd[metric] / one.etcd[metric] for one in bench.go_rounds[source]):.2f}"


def read_openssl_version(root: Path) -> str:
    version = re.search(rb"OpenSSL (\d+\.\d+\.\d+)", (root / LIBRARIES / "libcrypto.so.3").read_bytes())
    return version[1].decode() if version else "unknown"


def describe_run(table: Table, bench: Bench, setup: str, page: str) -> str:
    """Leaves out the sentences that the page's introduction has too."""
    sources = table.sources
    options = f"--rounds {bench.rounds}"
    sentences = setup.splitlines()
    if uses_go(sources[0]):
        sentences.append(f"The host had OpenSSL {read_openssl_version(Path('/'))}.")
    else:
        options += f" {OPTIONS} --only {sources[0]}" if len(sources) == 1 else f" {OPTIONS}"
    if any(source.endswith(IN_IMAGE) for source in sources):
        sentences.append(f"The image had OpenSSL {read_openssl_version(IMAGE_ROOT)}.")
    introduction = " ".join(page.partition("\n## ")[0].split())
    run = f"Measured at {describe_build(bench.netcd)} with `{options}`."
    return "\n".join([run, *[sentence for sentence in sentences if sentence not in introduction]])


def read_version(program: Path) -> str:
    return read_output(program, "--version").splitlines()[0].split(": ")[1]


def describe_build(netcd: Path) -> str:
    version = read_version(netcd)
    commit = re.search(r"commit \w{8}", version)
    return commit[0] if commit else f"version {version}"


def describe_setup() -> str:
    model = re.search(r"^model name\s*: (.+)$", Path("/proc/cpuinfo").read_text(), re.MULTILINE)
    cpu = re.sub(r"\((R|TM)\)", "", model[1]) if model else os.uname().machine
    memory_gib = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    file_system = read_output("df", "--output=fstype", tempfile.gettempdir()).split()[-1]
    return (f"etcd was {read_version(ETCD_FOR_V3)}, or {read_version(ETCD_FOR_V2)} for v2.\n"
            f"The machine had {os.cpu_count()} CPUs ({cpu}) and {memory_gib:.0f} GiB.\n"
            f"The data was on {file_system}.")


def parse_number(text: str) -> float:
    return float(text.replace(",", ""))


def round_to_two_digits(text: str) -> str:
    if text == "-" or parse_number(text) < 0.1:  # Such a figure has no second digit.
        return text.removesuffix(".00")
    return f"{Decimal(format(parse_number(text), '.1e')):,f}"


def format_pair_header(metrics: Iterable[str]) -> list[list[str]]:
    titles = [title for metric in metrics for title in (f"{metric}: netcd", "etcd")]
    return [["", *titles], ["---", *["---:" for _ in titles]]]


def format_pair(netcd: str, etcd: str) -> list[str]:
    """Formats figures of which the lower is better."""
    return [f"**{netcd}**" if parse_number(netcd) > parse_number(etcd) else netcd, etcd]


def format_row(cells: list[str]) -> str:
    return f"| {' | '.join(cells)} |".replace("|  |", "| |")


def replace_table(page: str, name: str, text: str) -> str:
    before, begin, rest = page.partition(f"<!-- figures: {name} -->\n")
    _, end, after = rest.partition("<!-- end -->\n")
    if not end:
        raise MeasurementError(f"{PAGE.name} has no place for it")
    return f"{before}{begin}\n{text}\n\n{end}{after}"


def replace_readme_rows(page: str, table: Table, bench: Bench) -> str:
    """A row names its source and metric in a comment. It changes with a table that has that source."""
    def replace(row: re.Match[str]) -> str:
        title, comment, source, metric = row.groups()
        if source not in table.sources:
            return row[0]
        netcd, etcd, ratio = bench.compare(source, metric).format_comparison(round_to_two_digits)
        return format_row([title, netcd, etcd, f"{ratio} {comment}"])

    return README_ROW.sub(replace, page)


def measure_pages(name: str, table: Table, bench: Bench, setup: str) -> dict[Path, str]:
    """Measures a table, and returns the pages with its figures."""
    rows = "\n".join(map(format_row, table.measure(bench)))
    page = PAGE.read_text(encoding="utf-8")
    text = f"{rows}\n\n{describe_run(table, bench, setup, page)}"
    print(f"{text}\n", flush=True)
    pages = {PAGE: replace_table(page, name, text)}
    if isinstance(table, PeakTable):
        pages[CHART] = table.draw(bench)
    return pages | {path: replace_readme_rows(path.read_text(encoding="utf-8"), table, bench) for path in READMES}


def main() -> int:
    tables = {name: table for part in PARTS.values() for name, table in part.items()}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("netcd", metavar="NETCD", type=Path)
    parser.add_argument("--only", action="append", choices=list(PARTS | tables), help="a part, or one of its tables; default: main")
    parser.add_argument("--rounds", type=int, default=3, help="default: 3")
    parser.add_argument("--no-build", action="store_true", help="use the load test as it was last built")
    parser.add_argument("--smoke", action="store_true", help="run one round with few keys, pods and clients, and change no page")
    options = parser.parse_args()
    bench = Bench(options.netcd.resolve(), 1 if options.smoke else options.rounds, options.smoke)
    names = [name for chosen in options.only or ["main"] for name in PARTS.get(chosen, [chosen])]
    subprocess.run([ROOT / "eng/tools/etcd35.sh"], check=True)
    for program in (bench.netcd, bench.netcd.with_name("netcdctl"), ETCD_FOR_V2):
        if not program.is_file():
            parser.error(f"{program} is missing")
    if not options.no_build and not all(uses_go(tables[name].sources[0]) for name in names):
        subprocess.run(["dotnet", "build", "-c", "Release", "--disable-build-servers", LOAD_TEST], check=True)

    setup, status = describe_setup(), 0
    for name in names:
        try:
            for path, page in measure_pages(name, tables[name], bench, setup).items():
                if not options.smoke:
                    path.write_text(page, encoding="utf-8")  # An interrupted run keeps the tables that it has finished.
        except MeasurementError as error:
            print(f"figures: the table {name} is unchanged: {error}", file=sys.stderr)
            status = 1
    return status


if __name__ == "__main__":
    sys.exit(main())
