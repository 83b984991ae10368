"""Deletes a namespace under all default controllers, and brings it back with the commands of the manual."""

import base64
import json
import os
import re
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from api import Api, send
from machine import REPOSITORY, Machine, commands_below, require, wait_until
from scenario import report

PAGE = "undo.md"
HEADING = "Bring back a namespace"
KUBECONFIG = "export KUBECONFIG=/etc/kubernetes/super-admin.conf\n"
CONTROLLER_FLAGS = {"kube-controller-manager": ["--leader-elect=false"]}  # After its restart, it would wait for its own lease.
PROD = "/api/v1/namespaces/prod"
APPS = "/apis/apps/v1/namespaces/prod"
DATABASES = "/apis/example.com/v1/namespaces/prod/databases"
KINDS = "deploy,rs,sts,controllerrevision,job,svc,pvc,cm,secret,sa,databases"
PAUSE = {"name": "main", "image": "registry.example.com/pause:1"}
NODE_PORT = 30050
CHAINS = 30


def encrypt_secrets(work: Path, flags: dict[str, list[str]]) -> dict[str, list[str]]:
    """Returns the flags of a control plane that encrypts secrets at rest."""
    provider = {"aesgcm": {"keys": [{"name": "proof", "secret": base64.b64encode(os.urandom(32)).decode()}]}}
    (work / "encryption.json").write_text(json.dumps({
        "apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration",
        "resources": [{"resources": ["secrets"], "providers": [provider]}]}))
    return flags | {"kube-apiserver": [*flags["kube-apiserver"], f"--encryption-provider-config={work}/encryption.json"]}


def connection() -> str:
    """Returns the manual's lines that lead netcdctl to the member."""
    return "".join(re.findall(r"^(?:pki=|export ).*\n", commands_below("The first minute", PAGE), re.M))


def restart_controllers(machine: Machine) -> None:
    log = machine.home / "kube-controller-manager.log"
    known = log.stat().st_size
    machine.shell(KUBECONFIG + commands_below("Restart the controller manager", PAGE))
    wait_until("a new controller manager", lambda: b'"Starting" version' in log.read_bytes()[known:])


def workload(name: str, replicas: object) -> dict[str, Any]:
    template = {"metadata": {"labels": {"app": name}}, "spec": {"terminationGracePeriodSeconds": 1, "containers": [PAUSE]}}
    return {"replicas": replicas, "selector": {"matchLabels": {"app": name}}, "template": template}


def service(name: str) -> dict[str, Any]:
    spec = {"type": "NodePort", "selector": {"app": "web"}, "ports": [{"port": 80, "nodePort": NODE_PORT}]}
    return {"apiVersion": "v1", "kind": "Service", "metadata": {"name": name}, "spec": spec}


class UndoProof:
    """Without an image for the job there is no node, so the pods stay pending."""

    def __init__(self, machine: Machine, api: Api, backup: Path, job_image: str | None) -> None:
        self._machine, self._api, self._backup, self._job_image = machine, api, backup, job_image
        (machine.home / "bin/netcdctl").symlink_to(os.environ["NETCDCTL_PROGRAM"])

    def run(self) -> None:
        self._create_release()
        self._create_others()
        self._wait_for_pods(4)
        self._finish_job()
        before = self._read_state()
        with self._neighbour():
            self._shell("kubectl delete namespace prod")
            self._check_manual(self._undo())
            restart_controllers(self._machine)
            self._check_service()
            self._wait_for_pods(4)
            self._require_state(before)
            require(len(self._pods()) == 4, "the job has run again, or pods are doubled")
            require("\n0 objects put back" in self._undo(), "a second run has written objects")
            report("the namespace is back with its UIDs, its volume and its node port")
            self._shell("helm upgrade shop ./shop --namespace prod --set replicas=3")
            self._shell("helm history shop --namespace prod | grep superseded")
            self._wait_for_pods(5)
            report("Helm has upgraded the release")
            self._undo_chains()
        self._shell("kubectl delete namespace prod --wait=false")

    def _create_release(self) -> None:
        chart = self._machine.home / "shop"
        (chart / "templates").mkdir(parents=True)
        (chart / "Chart.yaml").write_text("{apiVersion: v2, name: shop, version: 1.0.0}")
        deployment = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"}, "spec": workload("web", "COUNT")}
        (chart / "templates/web.yaml").write_text(json.dumps(deployment).replace('"COUNT"', "{{ .Values.replicas }}"))
        (chart / "templates/service.yaml").write_text(json.dumps(service("web")))
        self._shell("helm install shop ./shop --namespace prod --create-namespace --set replicas=2")

    def _create_others(self) -> None:
        api = self._api
        api.call("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
            "metadata": {"name": "databases.example.com"},
            "spec": {"group": "example.com", "scope": "Namespaced", "names": {"kind": "Database", "plural": "databases"},
                     "versions": [{"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": {"type": "object"}}}]}})
        disk = {"accessModes": ["ReadWriteOnce"], "storageClassName": "retained"}
        api.call("POST", "/api/v1/persistentvolumes", {"metadata": {"name": "retained"}, "spec": disk | {
            "capacity": {"storage": "1Gi"}, "hostPath": {"path": "/srv/retained", "type": "DirectoryOrCreate"}}})
        spec = workload("db", 1)
        spec["template"]["spec"]["containers"] = [PAUSE | {"volumeMounts": [{"name": "data", "mountPath": "/data"}]}]
        spec["volumeClaimTemplates"] = [{"metadata": {"name": "data"}, "spec": disk | {"resources": {"requests": {"storage": "1Gi"}}}}]
        api.call("POST", f"{APPS}/statefulsets", {"metadata": {"name": "db"}, "spec": spec})
        for path in (DATABASES, f"{PROD}/serviceaccounts/default"):
            self._wait_for(path)
        api.call("POST", f"{PROD}/secrets", {"metadata": self._create_owner("orders"), "stringData": {"password": "proof"}})
        api.call("POST", f"{PROD}/pods", workload("debug", 1)["template"] | {"metadata": {"name": "debug"}})

    def _create_owner(self, name: str) -> dict[str, object]:
        """Creates a custom resource, and returns the metadata of an object that it owns."""
        kind = {"apiVersion": "example.com/v1", "kind": "Database"}
        uid = self._api.call("POST", DATABASES, kind | {"metadata": {"name": name}})["metadata"]["uid"]
        return {"name": name, "ownerReferences": [kind | {"name": name, "uid": uid, "controller": True}]}

    def _finish_job(self) -> None:
        container = {"name": "main", "image": self._job_image or "none", "command": ["netcd", "--version"]}
        self._api.call("POST", "/apis/batch/v1/namespaces/prod/jobs", {
            "metadata": {"name": "schema"}, "spec": {"template": {"spec": {"restartPolicy": "Never", "containers": [container]}}}})
        if not self._job_image:
            self._wait_for_pods(5)
            pod = next(name for name in self._pods() if name.startswith("schema"))
            self._api.call("PATCH", f"{PROD}/pods/{pod}/status", {"status": {"phase": "Succeeded"}})
        self._shell("""kubectl wait --namespace prod --timeout 5m --for condition=Complete job/schema
            kubectl wait --namespace prod --timeout 5m --for 'jsonpath={.status.phase}=Bound' pvc/data-db-0""")

    def _undo_chains(self) -> None:
        """The garbage collector remembers owners that are deleted before their dependents."""
        names = [f"chain-{number}" for number in range(CHAINS)]
        for name in names:
            self._api.call("POST", f"{APPS}/deployments", {"metadata": self._create_owner(name), "spec": workload(name, 0)})
        wait_until("the replica sets", lambda: len(self._api.call("GET", f"{APPS}/replicasets")["items"]) == CHAINS + 1)
        before, revision = self._read_state(), self._api.call("GET", f"{APPS}/replicasets")["metadata"]["resourceVersion"]
        self._shell(f"kubectl delete --namespace prod databases {' '.join(names)}")
        wait_until("the garbage collector", lambda: len(self._api.call("GET", f"{APPS}/replicasets")["items"]) == 1)
        self._undo(f"--revision {revision}")
        self._require_state(before)
        report(f"{CHAINS} custom resources are back in the existing namespace, with their deployments and replica sets")

    def _undo(self, flags: str = "") -> str:
        """Returns the output of the dry run, and of the real one."""
        mark = self._api.call("POST", "/api/v1/namespaces/default/configmaps", {"metadata": {"generateName": "mark-"}})["metadata"]["name"]
        wait_until("the backup", lambda: self._shell(
            f"netcdctl archive changes /registry/configmaps/default/{mark} --backup-url {self._backup}"))
        commands = commands_below(HEADING, PAGE).replace("--snapshot undo.db", f"--backup-url {self._backup} {flags}")
        return self._shell(connection() + commands)

    def _check_manual(self, output: str) -> None:
        def without_numbers(text: str) -> str:
            return re.sub(r"-[0-9a-z]{8,10}$|\d+", "", text, flags=re.M)

        section = (REPOSITORY / "docs" / PAGE).read_text().split(HEADING + "\n")[1]
        shown = section.split("```text\n")[1].split("```")[0]
        output = re.sub(r"at \S+ \((revision \d+).*\)", r"at \1", output)  # The manual's source has no times.
        require(without_numbers(output).endswith(without_numbers(shown)), f"the manual shows another output than:\n{output}")

    def _check_service(self) -> None:
        address = self._api.call("GET", f"{PROD}/services/web")["spec"]["clusterIP"]
        for other in (service("other"), service("other") | {"spec": {"clusterIP": address, "ports": [{"port": 80}]}}):
            _, text = send(self._api.connect(), "POST", "/api/v1/namespaces/default/services", other)
            require("already allocated" in text, f"an address or a node port was given out twice: {text}")

    def _read_state(self) -> set[str]:
        columns = ":.kind,:.metadata.name,:.metadata.uid,:.metadata.ownerReferences[*].uid,:.status.phase,:.data.password"
        get = f"kubectl get --namespace prod --no-headers --output 'custom-columns={columns}'"
        return {" ".join(line.split()) for line in self._shell(f"{get} {KINDS} && {get} pv/retained ns/prod pod/debug").splitlines()}

    def _require_state(self, before: set[str]) -> None:
        time.sleep(20)  # The controllers get time to do harm, and the volume controller looks every 15 s.
        require(not (changed := self._read_state() ^ before), f"these differ: {sorted(changed)}")

    def _pods(self) -> dict[str, Any]:
        return {pod["metadata"]["name"]: pod["status"] for pod in self._api.call("GET", f"{PROD}/pods")["items"]}

    def _wait_for_pods(self, count: int) -> None:
        def is_running(status: Any) -> bool:
            return not self._job_image or any(container["ready"] for container in status.get("containerStatuses", []))

        wait_until(f"{count} pods", lambda: sum(map(is_running, self._pods().values())) == count)

    def _wait_for(self, path: str) -> None:
        wait_until(path, lambda: send(self._api.connect(), "GET", path)[0] == 200)

    @contextmanager
    def _neighbour(self) -> Iterator[None]:
        """Counts up in prod-eu. Each write names the version of the last, so it fails if anybody else has touched the object."""
        maps, stop = "/api/v1/namespaces/prod-eu/configmaps", threading.Event()
        self._api.call("POST", "/api/v1/namespaces", {"metadata": {"name": "prod-eu"}})

        def count() -> list[float]:
            counter = self._api.call("POST", maps, {"metadata": {"name": "prod"}})
            waits: list[float] = []
            while not stop.wait(0.1):
                began = time.monotonic()
                counter = self._api.call("PUT", f"{maps}/prod", counter | {"data": {"count": str(len(waits))}})
                waits.append(time.monotonic() - began)
            return waits

        with ThreadPoolExecutor() as pool:
            counting = pool.submit(count)
            try:
                yield
            finally:
                stop.set()
        report(f"a neighbour has made {len(counting.result())} writes meanwhile; the longest took {max(counting.result()):.2f} s")

    def _shell(self, script: str) -> str:
        return self._machine.shell(KUBECONFIG + script)
