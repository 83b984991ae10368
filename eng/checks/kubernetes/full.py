"""The scenario "full": a control plane at its default intervals gets out of a full store or prefix."""

import json
import subprocess
import time
from contextlib import ExitStack
from pathlib import Path

from machine import KUBERNETES, require, wait_until
from scenario import report, scenario
from tenants import CONFIG_MAPS, TOKEN, Tenant, ask, create_credentials, is_healthy, start

STORE_BYTES = 5_000_000
PREFIX_BYTES = 2_000_000
OBJECT_BYTES = 300_000
LEASE = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-controller-manager"

# Every five minutes, the API server compacts to the revision of its round before.
DEADLINE_SECONDS = 2 * 300 + 60


class ControlPlane:
    """A member that never compacts unasked, an API server and a controller manager. Nothing restarts them."""

    def __init__(self, name: str, number: int, limit: str, netcd: Path, work: Path, processes: ExitStack) -> None:
        self.name, self._member = name, f"http://127.0.0.1:{2379 + 100 * number}"
        self._work, self._processes, self._port = work, processes, 6443 + number
        self._manager: subprocess.Popen[bytes] | None = None
        start(processes, work / f"{name}-member.log", [
            str(netcd), f"--data-dir={work}/{name}-data", f"--listen-peer-urls=http://127.0.0.1:{2380 + 100 * number}",
            f"--listen-client-urls={self._member}", f"--advertise-client-urls={self._member}", limit])
        wait_until("a member", lambda: is_healthy(self._member))
        self._api = Tenant(name, self._port, work, processes, [f"--etcd-servers={self._member}"])

    def start_manager(self) -> None:
        wait_until("an API server", self._api.is_ready)
        cluster = {"server": f"https://127.0.0.1:{self._port}", "certificate-authority": f"{self._work}/{self.name}/apiserver.crt"}
        config = self._work / f"{self.name}.conf"
        config.write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "c", "clusters": [{"name": "c", "cluster": cluster}],
            "contexts": [{"name": "c", "context": {"cluster": "c", "user": "u"}}], "users": [{"name": "u", "user": {"token": TOKEN}}],
        }))
        self._manager = start(self._processes, self._work / f"{self.name}-manager.log", [
            str(KUBERNETES / "kube-controller-manager"), f"--kubeconfig={config}", "--secure-port=0"])

    def fill(self, refusal: str) -> None:
        wait_until("a leader", lambda: self._api.send("GET", LEASE)[0] == 200)
        self._api.call("POST", "/api/v1/namespaces", {"metadata": {"name": "proof"}})
        self._api.call("POST", CONFIG_MAPS, {"metadata": {"name": "loop"}})
        for number in range(2 * STORE_BYTES // OBJECT_BYTES):
            status, text = self._api.send("PATCH", f"{CONFIG_MAPS}/loop", {"data": {"value": f"{number:x>{OBJECT_BYTES}}"}})
            if status >= 300:
                break
        require(refusal in text and not self.takes_writes(), f"the {self.name} is not full: {text[:300]}")
        report(f"the {self.name} is full")

    def takes_writes(self) -> bool:
        require(self._manager is not None and self._manager.poll() is None, f"the controller manager of the {self.name} has exited")
        status, _ = self._api.send("POST", CONFIG_MAPS, {"metadata": {"generateName": "new-"}, "data": {"value": "x" * OBJECT_BYTES}})
        return status < 300 and "NOSPACE" not in ask("/v3/maintenance/alarm", {}, self._member)


def prove(netcd: Path, work: Path, processes: ExitStack) -> None:
    create_credentials(work)
    (work / "limits").write_text(f"prefix /prefix/ bytes={PREFIX_BYTES}\n")
    store = ControlPlane("store", 0, f"--quota-backend-bytes={STORE_BYTES}", netcd, work, processes)
    prefix = ControlPlane("prefix", 1, f"--client-limits-file={work}/limits", netcd, work, processes)
    full = [store, prefix]
    for plane in full:
        plane.start_manager()
    store.fill("database space exceeded")
    prefix.fill("quota exceeded")

    started = time.monotonic()
    while full:
        time.sleep(5)
        seconds = time.monotonic() - started
        require(seconds < DEADLINE_SECONDS, f"the {full[0].name} is still full")
        for plane in [plane for plane in full if plane.takes_writes()]:
            full.remove(plane)
            report(f"the {plane.name} takes writes again after {seconds:.0f} s, and its controller manager has kept the lead")


def main() -> None:
    with scenario() as arguments, ExitStack() as processes:
        prove(arguments.netcd, arguments.work, processes)


if __name__ == "__main__":
    main()
