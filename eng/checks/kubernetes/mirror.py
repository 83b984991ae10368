"""The part of a kubelet that kubeadm reads through the API: a node, and a mirror pod for each static pod."""

import hashlib
import http.client
import json
import threading

from api import Api, send
from machine import Machine

PODS = "/api/v1/namespaces/kube-system/pods"


class Mirror:
    def __init__(self, api: Api, machines: list[Machine]) -> None:
        self._api, self._machines = api, machines
        self._hashes: dict[str, str] = {}
        self._stopping = threading.Event()
        for machine in machines:
            api.call("POST", "/api/v1/nodes", {"metadata": {"name": machine.name}})
        self._thread = threading.Thread(target=self._run, daemon=True)
        self._thread.start()

    def stop(self) -> None:
        self._stopping.set()
        self._thread.join()

    def _run(self) -> None:
        while not self._stopping.wait(0.5):
            for machine in self._machines:
                for pod, manifest in machine.started_manifests().items():
                    try:
                        self._publish(machine, f"{pod}-{machine.name}", manifest)
                    except (OSError, http.client.HTTPException):
                        pass  # The API is down while its member restarts.

    def _publish(self, machine: Machine, name: str, manifest: str) -> None:
        digest = hashlib.sha256(manifest.encode()).hexdigest()
        if self._hashes.get(name) == digest:
            return
        pod = json.loads(manifest)
        pod["metadata"]["name"] = name
        pod["metadata"].setdefault("annotations", {}).update({"kubernetes.io/config.hash": digest, "kubernetes.io/config.mirror": digest})
        pod["spec"].update({"nodeName": machine.name, "tolerations": [{"operator": "Exists"}]})
        send(self._api.connect(), "DELETE", f"{PODS}/{name}?gracePeriodSeconds=0")
        created, _ = send(self._api.connect(), "POST", PODS, pod)
        if created < 300 and send(self._api.connect(), "PATCH", f"{PODS}/{name}/status", {"status": {"phase": "Running"}})[0] < 300:
            self._hashes[name] = digest
