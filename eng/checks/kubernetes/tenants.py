"""The scenario "tenants": of two API servers on one cluster, one runs away into its prefix's quota."""

import http.client
import json
import re
import ssl
import subprocess
import threading
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path
from typing import Any

from machine import KUBERNETES, require, wait_until
from scenario import report, scenario

STORE_BYTES = 8_000_000
PREFIX_BYTES = 2_000_000
OBJECT_BYTES = 50_000
MEMBERS = [f"http://127.0.0.1:{port}" for port in (2379, 2479, 2579)]
PEERS = [f"http://127.0.0.1:{port}" for port in (2380, 2480, 2580)]
NAMESPACE = "/api/v1/namespaces/proof"
CONFIG_MAPS = f"{NAMESPACE}/configmaps"
THINGS = "/apis/example.com/v1/namespaces/proof/things"
FINALIZERS = ["example.com/one", "example.com/two"]
TOKEN = "proof"


class Tenant:
    """An API server with a prefix of its own."""

    def __init__(self, name: str, port: int, work: Path, processes: ExitStack, flags: list[str]) -> None:
        self._port, self._certificate = port, work / name / "apiserver.crt"
        start(processes, work / f"{name}.log", [
            str(KUBERNETES / "kube-apiserver"), *flags, f"--etcd-prefix=/{name}", f"--secure-port={port}",
            "--bind-address=127.0.0.1", "--advertise-address=192.0.2.1", f"--cert-dir={work / name}",
            f"--token-auth-file={work}/tokens", "--service-account-issuer=proof", f"--service-account-key-file={work}/key",
            f"--service-account-signing-key-file={work}/key", "--service-cluster-ip-range=10.0.0.0/24",
            "--disable-admission-plugins=ServiceAccount"])

    def send(self, method: str, path: str, body: object = None) -> tuple[int, str]:
        tls = ssl.create_default_context(cafile=self._certificate)
        connection = http.client.HTTPSConnection("127.0.0.1", self._port, context=tls, timeout=90)
        content_type = "application/merge-patch+json" if method == "PATCH" else "application/json"
        try:
            headers = {"Content-Type": content_type, "Authorization": f"Bearer {TOKEN}"}
            connection.request(method, path, None if body is None else json.dumps(body), headers)
            response = connection.getresponse()
            return response.status, response.read().decode()
        finally:
            connection.close()

    def call(self, method: str, path: str, body: object = None) -> Any:
        status, text = self.send(method, path, body)
        require(status < 300, f"{method} {path}: {status} {text[:500]}")
        return json.loads(text)

    def is_ready(self) -> bool:
        try:
            return self.send("GET", "/readyz")[0] == 200
        except OSError:
            return False


def start(processes: ExitStack, log: Path, command: list[str]) -> subprocess.Popen[bytes]:
    with log.open("wb") as output:
        process = processes.enter_context(subprocess.Popen(command, stdout=output, stderr=output))
    processes.callback(process.kill)
    return process


def ask(path: str, request: object = None, member: str = MEMBERS[0]) -> str:
    body = None if request is None else json.dumps(request).encode()
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(member + path, body, timeout=30) as response:
        return str(response.read().decode())


def is_healthy(member: str) -> bool:
    try:
        return "true" in ask("/health", member=member)
    except OSError:
        return False


def read_used_bytes() -> float:
    found = re.search(r'^netcd_prefix_bytes{prefix="/runaway/"} (\S+)', ask("/metrics"), re.M)
    return float(found[1]) if found else 0


def start_cluster(netcd: Path, work: Path, processes: ExitStack) -> None:
    (work / "limits").write_text(f"prefix /runaway/ bytes={PREFIX_BYTES}\nprefix /steady/ bytes={PREFIX_BYTES}\n")
    cluster = ",".join(f"m{number}={peer}" for number, peer in enumerate(PEERS))
    for number, (client, peer) in enumerate(zip(MEMBERS, PEERS)):
        start(processes, work / f"m{number}.log", [
            str(netcd), f"--name=m{number}", f"--data-dir={work}/m{number}", f"--initial-cluster={cluster}", f"--listen-peer-urls={peer}",
            f"--initial-advertise-peer-urls={peer}", f"--listen-client-urls={client}", f"--advertise-client-urls={client}",
            "--heartbeat-interval=250", "--election-timeout=5000", f"--quota-backend-bytes={STORE_BYTES}",
            f"--client-limits-file={work}/limits"])
    wait_until("the members", lambda: all(map(is_healthy, MEMBERS)))


def create_objects(tenant: Tenant) -> None:
    """Kubernetes deletes each of these by updating it first."""
    tenant.call("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
        "metadata": {"name": "things.example.com"},
        "spec": {
            "group": "example.com", "scope": "Namespaced", "names": {"plural": "things", "kind": "Thing"},
            "versions": [{"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": {"type": "object"}}}],
        },
    })
    tenant.call("POST", CONFIG_MAPS, {"metadata": {"name": "loop", "finalizers": FINALIZERS}})
    pod = {"metadata": {"name": "pod"}, "spec": {"nodeName": "node", "containers": [{"name": "main", "image": "none"}]}}
    tenant.call("POST", f"{NAMESPACE}/pods", pod)
    wait_until("the custom resource", lambda: tenant.send("GET", THINGS)[0] == 200)
    tenant.call("POST", THINGS, {"apiVersion": "example.com/v1", "kind": "Thing", "metadata": {"name": "loop", "finalizers": FINALIZERS}})


def run_away(tenant: Tenant) -> None:
    """Tries to write twice the quota of the whole store, by updates and by creations."""
    attempts, refusals = 2 * STORE_BYTES // OBJECT_BYTES, 0
    for number in range(attempts):
        annotations = {"annotations": {"data": f"{number:x>{OBJECT_BYTES}}"}}
        method, path, metadata = [
            ("PATCH", f"{CONFIG_MAPS}/loop", annotations), ("PATCH", f"{THINGS}/loop", annotations),
            ("POST", CONFIG_MAPS, {"generateName": "junk-", "labels": {"junk": "yes"}} | annotations),
        ][number % 3]
        status, text = tenant.send(method, path, {"metadata": metadata})
        require(status < 300 or f"limit bytes={PREFIX_BYTES} of prefix /runaway/" in text, f"another error: {status} {text[:500]}")
        refusals += status >= 300
    used = read_used_bytes()
    report(f"{refusals} of {attempts} writes were refused, and the prefix has {used / PREFIX_BYTES:.2f} times its quota")
    require(PREFIX_BYTES < used < 1.25 * PREFIX_BYTES, f"the prefix has {used:.0f} bytes")


def get_out(tenant: Tenant) -> None:
    for path in f"{CONFIG_MAPS}/loop", f"{THINGS}/loop":
        tenant.call("DELETE", path)
        for left in FINALIZERS[1:], []:
            tenant.call("PATCH", path, {"metadata": {"finalizers": left}})
    tenant.call("DELETE", f"{NAMESPACE}/pods/pod")
    tenant.call("PATCH", f"{NAMESPACE}/pods/pod/status", {"status": {"phase": "Succeeded"}})
    tenant.call("DELETE", f"{NAMESPACE}/pods/pod?gracePeriodSeconds=0")
    tenant.call("DELETE", f"{CONFIG_MAPS}?labelSelector=junk")
    namespace = tenant.call("DELETE", NAMESPACE)
    tenant.call("PUT", f"{NAMESPACE}/finalize", namespace | {"spec": {"finalizers": []}})
    for path in f"{CONFIG_MAPS}/loop", f"{THINGS}/loop", f"{NAMESPACE}/pods/pod", NAMESPACE:
        require(tenant.send("GET", path)[0] == 404, f"{path} is not deleted")

    again = {"metadata": {"name": "again"}}
    require("quota exceeded" in tenant.send("POST", "/api/v1/namespaces", again)[1], "the prefix was not full during the deletions")
    ask("/v3/kv/compaction", {"revision": json.loads(ask("/v3/kv/range", {"key": "AA=="}))["header"]["revision"]})
    tenant.call("POST", "/api/v1/namespaces", again)
    report("the owner has deleted its objects in the full prefix, and writes again after a compaction")


def write_steadily(tenant: Tenant, stopping: threading.Event) -> int:
    tenant.call("POST", CONFIG_MAPS, {"metadata": {"name": "steady"}})
    writes = 1
    while not stopping.wait(0.1):
        tenant.call("PATCH", f"{CONFIG_MAPS}/steady", {"data": {"count": str(writes)}})
        writes += 1
    return writes


def create_credentials(work: Path) -> None:
    (work / "tokens").write_text(f"{TOKEN},admin,admin,system:masters\n")
    subprocess.run(["openssl", "genrsa", "-out", str(work / "key"), "2048"], check=True, capture_output=True)


def prove(netcd: Path, work: Path, processes: ExitStack) -> None:
    start_cluster(netcd, work, processes)
    create_credentials(work)
    flags = [f"--etcd-servers={','.join(MEMBERS)}", "--etcd-compaction-interval=0"]  # A full prefix stays full.
    steady, runaway = Tenant("steady", 6443, work, processes, flags), Tenant("runaway", 6444, work, processes, flags)
    for tenant in steady, runaway:
        wait_until("an API server", tenant.is_ready)
        tenant.call("POST", "/api/v1/namespaces", {"metadata": {"name": "proof"}})
    create_objects(runaway)

    stopping = threading.Event()
    with ThreadPoolExecutor() as pool:
        writes = pool.submit(write_steadily, steady, stopping)
        try:
            run_away(runaway)
            get_out(runaway)
        finally:
            stopping.set()
    require(not any("NOSPACE" in log.read_text() for log in work.glob("m?.log")), "a member has raised NOSPACE")
    report(f"no alarm was raised, and all {writes.result()} writes of the other API server succeeded")


def main() -> None:
    with scenario() as arguments, ExitStack() as processes:
        prove(arguments.netcd, arguments.work, processes)


if __name__ == "__main__":
    main()
