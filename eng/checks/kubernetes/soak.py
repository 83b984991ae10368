"""The scenario "soak": under a steady load, the member's memory and its file must level off."""

import argparse
import http.client
import itertools
import json
import random
import time
from pathlib import Path
from typing import NamedTuple

from api import CONFIG_MAPS, send
from load import Watcher
from machine import Machine, require, wait_until
from measure import read_cpu_seconds
from members import Members
from proof import connect
from scenario import report, scenario

OBJECTS = 1000
VALUE_BYTES = 16 * 1024
UPDATES_PER_SECOND = 8
SEED = 1
GROWTH_MAX = 1.1

# The heap of a container with 1 GiB. The load fills its value cache in six minutes.
MEMBER_VARIABLES = {"DOTNET_GCHeapHardLimit": f"{768 << 20:X}"}
FLAGS = {"kube-apiserver": ["--etcd-compaction-interval=30s", "--event-ttl=1m"]}


class Sample(NamedTuple):
    own_mb: float
    file_mb: float


class SteadyLoad:
    """Replaces config maps without changing their number. The older half is never updated, so its values leave the member's cache."""

    def __init__(self, connection: http.client.HTTPSConnection) -> None:
        self._connection = connection
        self._random = random.Random(SEED)
        self._numbers = itertools.count()
        self.versions: dict[str, int] = {}  # Oldest first.
        self.written_mb = 0.0
        for _ in range(OBJECTS):
            self._create()

    def run_second(self) -> None:
        oldest = next(iter(self.versions))
        self._send("DELETE", f"{CONFIG_MAPS}/{oldest}")
        del self.versions[oldest]
        self._create()
        for name in self._random.sample(list(self.versions)[OBJECTS // 2:], UPDATES_PER_SECOND):
            self._write("PUT", f"{CONFIG_MAPS}/{name}", name)
        event = {"metadata": {"generateName": "soak-"}, "involvedObject": {"namespace": "proof"}, "message": oldest}
        self._send("POST", "/api/v1/namespaces/proof/events", event)  # Events have leases.

    def _create(self) -> None:
        self._write("POST", CONFIG_MAPS, f"object-{next(self._numbers)}")

    def _write(self, method: str, path: str, name: str) -> None:
        body = {"metadata": {"name": name}, "data": {"value": self._random.randbytes(VALUE_BYTES // 2).hex()}}
        self.versions[name] = int(json.loads(self._send(method, path, body))["metadata"]["resourceVersion"])
        self.written_mb += VALUE_BYTES / 1e6

    def _send(self, method: str, path: str, body: object = None) -> str:
        status, text = send(self._connection, method, path, body)
        require(status < 300, f"{method} {path}: {status} {text}")
        return text


def take_sample(machine: Machine) -> Sample:
    machine.check_pods()
    own_kib = Path(f"/proc/{machine.process_id('etcd')}/status").read_text().partition("RssAnon:")[2].split()[0]
    return Sample(int(own_kib) * 1024 / 1e6, (machine.home / "etcd/member/snap/db").stat().st_size / 1e6)


def highest(samples: list[Sample]) -> Sample:
    return Sample(max(sample.own_mb for sample in samples), max(sample.file_mb for sample in samples))


def soak(machine: Machine, minutes: int) -> None:
    machine.follow("A new cluster with stacked members")
    api = connect(machine)
    watcher, load = Watcher(api), SteadyLoad(api.connect())
    report(f"seed {SEED}; each row has the highest figures of its minute")
    print("| minute | written MB | own memory MB | db MB | CPU s of netcd | of the API server |\n|" + " ---: |" * 6)
    peaks = []
    for minute in range(1, minutes + 1):
        samples, end = [], time.monotonic() + 60
        while (started := time.monotonic()) < end:
            load.run_second()
            samples.append(take_sample(machine))
            time.sleep(max(0, started + 1 - time.monotonic()))
        peaks.append(highest(samples))
        cpu = " | ".join(f"{read_cpu_seconds(machine.process_id(pod)):.0f}" for pod in ("etcd", "kube-apiserver"))
        print(f"| {minute} | {load.written_mb:.0f} | {peaks[-1].own_mb:.1f} | {peaks[-1].file_mb:.1f} | {cpu} |", flush=True)

    wait_until("the events of all writes", lambda: watcher.problem or watcher.versions == load.versions)
    require(not watcher.problem, watcher.problem)
    members = Members([machine])
    members.check()  # The hash reads every value.
    require(members.read_versions(machine, "/registry/configmaps/proof/") == load.versions, "the member lacks acknowledged writes")

    # Both figures rise and fall with collections and compactions, so only peaks compare. The first third fills the caches.
    third = minutes // 3
    for name, before, after in zip(("own memory", "db"), highest(peaks[third:-third]), highest(peaks[-third:])):
        report(f"{name}: at most {before:.1f} MB in the second third, and {after:.1f} MB in the last")
        require(after <= before * GROWTH_MAX, f"{name} has not levelled off")


def main() -> None:
    parser = argparse.ArgumentParser(prog="eng/checks/kubernetes/run.sh soak")
    parser.add_argument("--minutes", type=int, default=30, help="below 15, the caches are still filling; default: 30")
    with scenario(parser) as arguments:
        if arguments.minutes < 3:
            parser.error("--minutes must be at least 3")
        with Machine(1, arguments.work / "soak", arguments.netcd, ("etcd", "kube-apiserver"), MEMBER_VARIABLES, FLAGS) as machine:
            soak(machine, arguments.minutes)


if __name__ == "__main__":
    main()
