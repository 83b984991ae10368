"""The scenario "compose": the services of the compose file as compose resolves them.

The members run from the image, with runc in place of Docker. Prometheus is Debian's. Grafana is not run.
"""

import json
import os
import shutil
import subprocess
from pathlib import Path
from typing import Any

from containers import Container, Process, Runtime, run
from machine import DIRECT, KUBERNETES, REPOSITORY, require, wait_until
from scenario import report, scenario

MEMBERS = ("n1", "n2", "n3")
PROMETHEUS = "http://127.0.0.1:9090/api/v1"


def fetch(url: str) -> bytes:
    try:
        with DIRECT.open(url, timeout=10) as response:
            return bytes(response.read())
    except OSError:
        return b""


def start_member(runtime: Runtime, name: str, service: Any, work: Path) -> Container:
    volume = work / name
    volume.mkdir(exist_ok=True)
    shutil.copymode(work / "runtime/image/rootfs" / service["volumes"][0]["target"].lstrip("/"), volume)  # As Docker does.
    user, group = map(int, service["user"].split(":"))
    process = Process(service["command"], service["environment"], user, group, {service["volumes"][0]["target"]: (volume, False)})
    return runtime.start(name, process, work / f"{name}.log")


def check(runtime: Runtime, services: Any, work: Path, containers: dict[str, Container]) -> None:
    def start_all() -> None:
        containers.update({name: start_member(runtime, name, services[name], work) for name in MEMBERS})
        for name, container in containers.items():
            wait_until(f"{name} to be healthy", lambda: container.execute(*services[name]["healthcheck"]["test"][1:]).returncode == 0)

    for name in MEMBERS:
        runtime.add_host(name)
    start_all()
    require(containers["n1"].execute("etcdctl", "put", "foo", "bar").stdout == "OK\n", "etcdctl does not write a v3 key")
    for container in containers.values():
        container.remove()
    start_all()
    require(containers["n3"].execute("etcdctl", "get", "foo").stdout == "foo\nbar\n", "the key has not survived new containers")
    require(b"<title>netcd" in fetch(f"http://{run('getent', 'hosts', 'n1').split()[0]}:2378/console/"), "there is no console")
    report("three members are healthy, keep a key in their volumes, and serve the console")

    for name in ("prometheus", "grafana"):
        for mount in services[name]["volumes"]:
            shutil.copy(mount["source"], work / Path(mount["target"]).name)
    with (work / "prometheus.log").open("wb") as log:
        prometheus = subprocess.Popen(
            ["prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=tsdb", "--web.listen-address=127.0.0.1:9090"],
            cwd=work, stderr=log)
    try:
        wait_until("three scraped members", lambda: b',"3"]' in fetch(f"{PROMETHEUS}/query?query=sum(etcd_server_has_leader)"))
        require(b"NetcdNoLeader" in fetch(f"{PROMETHEUS}/rules"), "Prometheus has not loaded the rules")
    finally:
        prometheus.kill()
        prometheus.wait()
    report("Prometheus scrapes them, and has the rules")


def main() -> None:
    resolved = run(KUBERNETES / "docker-compose", "--file", REPOSITORY / "packaging/compose/compose.yaml", "config", "--format", "json")
    containers: dict[str, Container] = {}
    with scenario() as arguments:
        runtime = Runtime(Path(os.environ["NETCD_IMAGE_ARCHIVE"]), arguments.work / "runtime")
        try:
            check(runtime, json.loads(resolved)["services"], arguments.work, containers)
        finally:
            for container in containers.values():
                container.remove()


if __name__ == "__main__":
    main()
