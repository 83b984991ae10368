"""Runs "bench/kubernetes.sh flood", inside the namespaces of run.sh."""

import argparse
import json
import re
import statistics
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime
from pathlib import Path

from api import Api, send
from machine import PODS, Machine, ProofError, require, wait_until, with_etcd
from proof import connect
from scenario import report, scenario

LEASES = "/apis/coordination.k8s.io/v1/namespaces/{}/leases"
ELECTION = LEASES.format("kube-system") + "/kube-controller-manager"
RENEW_DEADLINE_SECONDS = 10  # A controller manager that has not renewed for so long exits.
EVENT_WRITERS = 16

# h2load has no client certificate, so the member gets a plain port too. The election keeps its default timeouts.
PLAIN_URL = "http://127.0.0.1:2479"
FLAGS = {"etcd": [f"--listen-client-urls=https://127.0.0.1:2379,https://192.0.2.1:2379,{PLAIN_URL}"]}

# The method, the two byte fields of its request, the connections, and the calls at once on each.
FLOODS = [("Put", (b"noise", b"x" * 100), 8, 250), ("Range", (b"/registry/", b"/registry0"), 4, 4)]
FIGURES = (
    "lease kept", "longest gap between its renewals, s", "update of another lease, median ms", "the longest, ms", "events/s", "puts/s",
    "lists/s")


def run_flood(home: Path, method: str, fields: tuple[bytes, bytes], connections: int, streams: int, seconds: int) -> float:
    """Returns the requests per second."""
    body = b"".join(bytes([tag, len(field)]) + field for tag, field in zip((0x0a, 0x12), fields))
    (home / method).write_bytes(len(body).to_bytes(5, "big") + body)
    summary = subprocess.run(
        ["h2load", "-c", str(connections), "-m", str(streams), "-D", str(seconds), "-d", str(home / method), "-H", "te: trailers",
         "-H", "content-type: application/grpc", f"{PLAIN_URL}/etcdserverpb.KV/{method}"], capture_output=True, text=True).stdout
    rate = re.search(r"finished in \S+ (\S+) req/s", summary)
    if not rate or float(rate[1]) == 0:
        raise ProofError(f"h2load got no responses:\n{summary}")
    return float(rate[1])


def write_events(api: Api, end: float) -> int:
    """The API server sends these over the same certificate as the leases. Returns how many it has stored."""
    connection, stored = api.connect(), 0
    event = {"metadata": {"generateName": "flood-"}, "involvedObject": {"namespace": "proof"}, "message": "m" * 1024}
    while time.monotonic() < end:
        stored += send(connection, "POST", "/api/v1/namespaces/proof/events", event)[0] < 300
    return stored


def time_lease_updates(api: Api, end: float) -> list[float]:
    connection, waits = api.connect(), list[float]()
    while (began := time.monotonic()) < end:
        status, text = send(connection, "PATCH", LEASES.format("proof") + "/timed", {"spec": {"holderIdentity": str(len(waits))}})
        require(status < 300, f"a lease was not updated: {status} {text}")
        waits.append((time.monotonic() - began) * 1000)
        time.sleep(.1)
    return waits


def read_election(api: Api) -> tuple[str, float]:
    """Returns the holder of the controller manager's lease, and the time of its last renewal. No holder is ""."""
    status, text = send(api.connect(), "GET", ELECTION)
    lease = json.loads(text)["spec"] if status == 200 else {}
    return lease.get("holderIdentity", ""), datetime.fromisoformat(lease["renewTime"]).timestamp() if lease else 0


def measure(machine: Machine, image: str, seconds: int) -> list[str]:
    """Returns FIGURES."""
    machine.follow("A new cluster with stacked members", lambda commands: with_etcd(commands) if image == "etcd" else commands)
    api = connect(machine)
    api.call("POST", LEASES.format("proof"), {"metadata": {"name": "timed"}})
    wait_until("the controller manager to lead", lambda: read_election(api)[0])
    report(f"{image}: flood")
    samples, end = [read_election(api)], time.monotonic() + seconds
    with ThreadPoolExecutor(len(FLOODS) + EVENT_WRITERS + 1) as pool:
        floods = [pool.submit(run_flood, machine.home, *flood, seconds) for flood in FLOODS]
        events = [pool.submit(write_events, api, end) for _ in range(EVENT_WRITERS)]
        waits = pool.submit(time_lease_updates, api, end)
        while time.monotonic() < end:
            time.sleep(.5)
            samples.append(read_election(api))
    stopped_at = time.time()
    samples.append(read_election(api))
    renewals = sorted({renewed for _, renewed in samples} | {stopped_at})
    gap = max(later - earlier for earlier, later in zip(renewals, renewals[1:]))
    is_kept = len({holder for holder, _ in samples}) == 1 and gap < RENEW_DEADLINE_SECONDS
    stored = sum(writer.result() for writer in events)
    require(stored, "the API server stored no event")
    return ["yes" if is_kept else "no", f"{gap:.1f}", *(f"{figure:,.0f}" for figure in (
        statistics.median(waits.result()), max(waits.result()), stored / seconds, *(flood.result() for flood in floods)))]


def main() -> None:
    parser = argparse.ArgumentParser(prog="bench/kubernetes.sh flood")
    parser.add_argument("--seconds", type=int, default=30, help="default: 30")
    with scenario(parser) as arguments:
        if arguments.seconds < 20:
            parser.error("--seconds must be at least 20, because the lease lasts 15")
        results = {}
        for image in "netcd", "etcd":
            with Machine(1, arguments.work / image, arguments.netcd, PODS, member_variables={}, extra_flags=FLAGS) as machine:
                try:
                    results[image] = measure(machine, image, arguments.seconds)
                except (ProofError, OSError) as failure:
                    print(f"kubernetes: the run on {image} failed: {failure}\nThe logs are in {machine.home}.", file=sys.stderr)
                    results[image] = ["failed"] * len(FIGURES)
        print("| figure | netcd | etcd |\n| --- | ---: | ---: |")
        for row in zip(FIGURES, results["netcd"], results["etcd"]):
            print(f"| {' | '.join(row)} |")
        require(results["netcd"][0] == "yes", "the controller manager has not kept its lease on netcd")


if __name__ == "__main__":
    main()
