#!/usr/bin/python3
"""Measures the CPU time that the leader spends on each write in work that only one thread can do, for netcd and for etcd 3.5.

The longest such time limits the writes a second on a machine with any number of cores.
Run it as root on an idle machine, with perf installed. NETCD is the native binary, with netcd.dbg beside it. It takes four minutes.
"""
import argparse
import os
import re
import statistics
import subprocess
import tempfile
import time
import urllib.request
from collections import Counter
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import NamedTuple

from figures import ETCD_FOR_V3, ROOT, build_go_clients, describe_build, describe_setup, format_row, read_output

LOADS = {"put-leader": "A put, µs", "update": "Kubernetes' update, µs"}
CLIENT_PORT, METRICS_PORT = 19500, 19520  # Of the first member of go-clients.
PROFILE_SECONDS, PERF_SAMPLES_PER_SECOND = 6, 1000
WARM_WRITES = 2000


class Server(NamedTuple):
    name: str
    program: Path
    record: Callable[[int, int, Path], None]  # Profiles a member of a go-clients process into a file.
    read: Callable[[Path], Iterator[tuple[float, str]]]  # Returns the seconds and the stack of each sample.
    stages: dict[str, str]  # Each runs on one thread at a time. A sample counts for the first stage whose function is in its stack.


def record_with_perf(member: int, parent: int, file: Path) -> None:
    pid = read_output("pgrep", "--parent", str(parent), "--full", "--", f"--name=m{member}").strip()
    subprocess.run(["perf", "record", "--quiet", "-g", "--event=cpu-clock", f"--freq={PERF_SAMPLES_PER_SECOND}", f"--pid={pid}",
                    f"--output={file}", "--", "sleep", str(PROFILE_SECONDS)], check=True)


def read_perf(file: Path) -> Iterator[tuple[float, str]]:
    for stack in read_output("perf", "script", f"--input={file}", "--fields=ip,sym", "--no-inline").split("\n\n"):
        yield 1 / PERF_SAMPLES_PER_SECOND, stack


def record_with_pprof(member: int, _parent: int, file: Path) -> None:
    urllib.request.urlretrieve(f"http://127.0.0.1:{CLIENT_PORT + member}/debug/pprof/profile?seconds={PROFILE_SECONDS}", file)


def read_pprof(file: Path) -> Iterator[tuple[float, str]]:
    for stack in read_output("/usr/bin/go", "tool", "pprof", "-traces", "-unit=ms", "-symbolize=none", file).split("-+-")[1:]:
        if milliseconds := re.search(r"(\d+)ms ", stack):
            yield int(milliseconds[1]) / 1000, stack


def read_metric(member: int, name: str) -> float:
    """Returns 0 while the member does not respond."""
    try:
        with urllib.request.urlopen(f"http://127.0.0.1:{METRICS_PORT + member}/metrics", timeout=10) as response:
            found = re.search(rf"^etcd_server_{name} (\S+)$", response.read().decode(), re.MULTILINE)
    except OSError:
        return 0
    return float(found[1]) if found else 0


def wait_for_load(clients: subprocess.Popen[bytes]) -> int:
    """Returns the leader, once it is under load."""
    while clients.poll() is None:
        for member in range(3):
            if read_metric(member, "is_leader") and read_metric(member, "proposals_applied_total") > WARM_WRITES:
                return member
        time.sleep(0.2)
    raise SystemExit("serial_time: go-clients has ended before its load began; its reason is above")


def measure(server: Server, load: str) -> dict[str, float]:
    """Returns the microseconds of each stage for one write."""
    command = [str(build_go_clients()), "--workload=peak", "--plain", f"--loads={load}", f"--duration={PROFILE_SECONDS + 6}s"]
    with tempfile.TemporaryDirectory() as folder:
        file, settings = Path(folder, "profile"), {"ETCD_ENABLE_PPROF": "true"} if server.record is record_with_pprof else {}
        with subprocess.Popen([*command, server.program], env=os.environ | settings, stdout=subprocess.DEVNULL) as clients:
            leader = wait_for_load(clients)
            applied, began = read_metric(leader, "proposals_applied_total"), time.monotonic()
            server.record(leader, clients.pid, file)
            rate = (read_metric(leader, "proposals_applied_total") - applied) / (time.monotonic() - began)
        if clients.returncode != 0 or rate <= 0:
            raise SystemExit(f"serial_time: the load on {server.name} has failed, or has ended before its profile")
        microseconds: Counter[str] = Counter()
        for sample_seconds, stack in server.read(file):
            if stage := next((stage for stage, function in server.stages.items() if function in stack), None):
                microseconds[stage] += round(1e6 * sample_seconds)
    if missing := [stage for stage in server.stages if stage not in microseconds]:
        raise SystemExit(f"serial_time: the profile of {server.name} has no sample of {missing[0]}; check that it has symbols")
    return {stage: microseconds[stage] / (rate * PROFILE_SECONDS) for stage in server.stages}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("netcd", metavar="NETCD", type=Path)
    parser.add_argument("--rounds", type=int, default=3, help="default: 3")
    options = parser.parse_args()
    subprocess.run([ROOT / "eng/tools/etcd35.sh"], check=True)
    servers = [
        Server("netcd", options.netcd.resolve(), record_with_perf, read_perf, {
            "garbage collections, which pause all threads": "GarbageCollectGeneration",
            "the driver, which runs Raft and applies": "DriverLoop__Run",
            "writing the WAL": "WalWriteJob__Run",
            "committing to the backend database": "BackendCommitter__TryCommit",
        }),
        Server("etcd", ETCD_FOR_V3, record_with_pprof, read_pprof, {
            "the apply loop": "(*EtcdServer).applyAll",
            "the Raft state machine": "(*node).run",
            "the Raft loop, which writes the WAL": "(*raftNode).start.func1",
        }),
    ]
    print(format_row(["", *LOADS.values()]), format_row(["---", *["---:" for _ in LOADS]]), sep="\n")
    for server in servers:
        loads = [[measure(server, load) for _ in range(options.rounds)] for load in LOADS]
        for stage in server.stages:
            medians = [statistics.median(one[stage] for one in rounds) for rounds in loads]
            print(format_row([f"{server.name}: {stage}", *[f"{median:.1f}" for median in medians]]))
    print(f"\nThe options were `--rounds {options.rounds}`.\nnetcd was at {describe_build(options.netcd.resolve())}.\n{describe_setup()}")


if __name__ == "__main__":
    main()
