"""Runs the measurement of bench/kubernetes.sh, inside the namespaces of run.sh."""

import argparse
import os
import statistics
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from api import CONFIG_MAPS, Api, send
from load import Watcher
from machine import Machine, require, wait_until, with_etcd
from proof import connect
from scenario import report, scenario

VALUE_BYTES = 1024

# The method, the path and the body of the request for an object's name.
Request = Callable[[str], tuple[str, str, object]]
REQUESTS: dict[str, Request] = {
    "create": lambda name: ("POST", CONFIG_MAPS, {"metadata": {"name": name}, "data": {"value": "c" * VALUE_BYTES}}),
    "update": lambda name: ("PUT", f"{CONFIG_MAPS}/{name}", {"metadata": {"name": name}, "data": {"value": "u" * VALUE_BYTES}}),
}
FIGURES = (("store CPU us/object", False), ("objects/s", True))  # The name, and whether more is better.


def read_cpu_seconds(process: int) -> float:
    fields = Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()  # From the third field on; see proc(5).
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def write_all(api: Api, request: Request, names: list[str]) -> None:
    connection = api.connect()
    for name in names:
        status, text = send(connection, *request(name))
        require(status < 300, f"{name}: {status} {text}")


def measure(machine: Machine, image: str, objects: int, writers: int) -> dict[str, tuple[float, float]]:
    """Starts a control plane as kubeadm does: mutual TLS, and a watch with prev_kv for each resource. Returns FIGURES by request."""
    machine.follow("A new cluster with stacked members", lambda commands: with_etcd(commands) if image == "etcd" else commands)
    api, store = connect(machine), machine.process_id("etcd")
    watcher = Watcher(api)
    names = [f"object-{number}" for number in range(objects)]
    results = {}
    for kind, request in REQUESTS.items():
        report(f"{image}: {kind}")
        events = len(watcher.changes) + objects
        cpu, start = read_cpu_seconds(store), time.monotonic()
        with ThreadPoolExecutor(writers) as pool:
            for writer in [pool.submit(write_all, api, request, names[first::writers]) for first in range(writers)]:
                writer.result()
        elapsed = time.monotonic() - start
        wait_until("the events of all writes", lambda: watcher.problem or len(watcher.changes) >= events)
        require(not watcher.problem, watcher.problem)
        results[kind] = ((read_cpu_seconds(store) - cpu) * 1e6 / objects, objects / elapsed)
    return results


def print_table(rounds: dict[str, list[dict[str, tuple[float, float]]]]) -> None:
    print("| request | figure | netcd | etcd | ratio | range |\n| --- | --- | ---: | ---: | ---: | --- |")
    for kind in REQUESTS:
        for column, (figure, is_more_better) in enumerate(FIGURES):
            ours, theirs = ([results[kind][column] for results in rounds[image]] for image in ("netcd", "etcd"))
            ratios = [one / other if is_more_better else other / one for one, other in zip(ours, theirs)]
            print(f"| {kind} | {figure} | {statistics.median(ours):,.0f} | {statistics.median(theirs):,.0f} | "
                  f"{statistics.median(ratios):.2f} | {min(ratios):.2f} to {max(ratios):.2f} |")


def main() -> None:
    parser = argparse.ArgumentParser(prog="bench/kubernetes.sh")
    parser.add_argument("--objects", type=int, default=10_000, help="config maps of 1 KB; default: 10000")
    parser.add_argument("--writers", type=int, default=16, help="concurrent clients of the API server; default: 16")
    parser.add_argument("--rounds", type=int, default=1, help="etcd goes first in every other one; default: 1")
    with scenario(parser) as arguments:
        if arguments.objects < 1000 or min(arguments.writers, arguments.rounds) < 1:
            parser.error("--objects must be at least 1000, because CPU time is counted in ticks; --writers and --rounds at least 1")
        rounds: dict[str, list[dict[str, tuple[float, float]]]] = {"netcd": [], "etcd": []}
        for number in range(arguments.rounds):
            for image in sorted(rounds, reverse=number % 2 == 0):
                work = arguments.work / f"{image}-{number + 1}"
                with Machine(1, work, arguments.netcd, pods=("etcd", "kube-apiserver"), member_variables={}, extra_flags={}) as machine:
                    rounds[image].append(measure(machine, image, arguments.objects, arguments.writers))
        print_table(rounds)


if __name__ == "__main__":
    main()
