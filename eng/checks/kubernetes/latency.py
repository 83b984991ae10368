"""Times pod updates at a real API server whose three members have slow syncs, inside the namespaces of run.sh."""

import argparse
import random
import time
from concurrent.futures import ThreadPoolExecutor

from api import Api, send
from machine import REPOSITORY, Machine, require, three_machines, with_etcd
from proof import connect, start_external
from scenario import scenario

PODS = "/api/v1/namespaces/proof/pods"
WRITERS, PAUSE_SECONDS = 8, 0.05


def time_updates(api: Api, name: str, seconds: int) -> list[float]:
    """Returns the milliseconds of updates of one pod's label, at random times."""
    pod = api.call("POST", PODS, {
        "metadata": {"name": name}, "spec": {"automountServiceAccountToken": False, "containers": [{"name": "app", "image": "app"}]}})
    del pod["metadata"]["resourceVersion"], pod["metadata"]["managedFields"]
    connection, end = api.connect(), time.monotonic() + seconds
    waits: list[float] = []
    while time.monotonic() < end:
        time.sleep(random.expovariate(1 / PAUSE_SECONDS))
        pod["metadata"]["labels"] = {"update": str(len(waits))}
        began = time.monotonic()
        status, text = send(connection, "PUT", f"{PODS}/{name}", pod)
        require(status < 300, f"{name}: {status} {text}")
        waits.append((time.monotonic() - began) * 1000)
    return waits


def measure(machines: list[Machine], image: str, seconds: int) -> list[float]:
    start_external(machines, edit=lambda commands: with_etcd(commands) if image == "etcd" else commands)
    api = connect(machines[0])
    api.call("POST", "/api/v1/namespaces/proof/serviceaccounts", {"metadata": {"name": "default"}})
    with ThreadPoolExecutor(WRITERS) as pool:
        runs = [pool.submit(time_updates, api, f"pod-{number}", seconds) for number in range(WRITERS)]
        return sorted(wait for run in runs for wait in run.result())


def main() -> None:
    parser = argparse.ArgumentParser(prog="bench/kubernetes.sh latency")
    parser.add_argument("--sync-ms", type=float, default=2.5, help="added to each sync; default: 2.5")
    parser.add_argument("--seconds", type=int, default=20)
    with scenario(parser) as arguments:
        rule = arguments.work / "disk-rule"
        rule.write_text(f"1 {arguments.sync_ms / 1000} 0 ")
        slow = (str(REPOSITORY / "tests/Netcd.TestKit/Disks/disk_faults.py"), "1", str(rule))
        print("| pod update | median ms | p99 ms |\n| --- | ---: | ---: |")
        for image in ("netcd", "etcd"):
            with three_machines(arguments.work / image, arguments.netcd, ("etcd", "kube-apiserver"),
                                member_variables={}, extra_flags={}, member_prefix=slow) as machines:
                waits = measure(machines, image, arguments.seconds)
            print(f"| {image} | {waits[len(waits) // 2]:.1f} | {waits[len(waits) * 99 // 100]:.1f} |", flush=True)


if __name__ == "__main__":
    main()
