"""The pods of one namespace as the API server reports them, and their logs."""

import http.client
import json
import threading
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from api import Api, send
from machine import require


@dataclass(frozen=True)
class Pod:
    """A pod that has an address, with one container."""

    name: str
    host: str
    address: str
    has_tls: bool
    is_ready: bool
    is_terminating: bool
    restarts: int
    image: str
    container: str

    @staticmethod
    def parse(manifest: Any) -> "Pod":
        """A static pod has the name of its node, as its member has."""
        metadata, spec, status = manifest["metadata"], manifest["spec"], manifest["status"]
        wanted, state = spec["containers"][0], status["containerStatuses"][0]
        name, is_terminating = spec.get("hostname", spec["nodeName"]), "deletionTimestamp" in metadata
        host = f"{name}.{spec['subdomain']}.{metadata['namespace']}.svc.cluster.local" if "subdomain" in spec else name
        has_tls = any(word.startswith("--cert-file") for word in wanted.get("command", []) + wanted.get("args", []))
        return Pod(name, host, status["podIP"], has_tls, state["ready"] and not is_terminating, is_terminating, state["restartCount"],
                   wanted["image"], state.get("containerID", "").removeprefix("containerd://"))

    @property
    def cgroup(self) -> str:
        """A shell word for the container's cgroup on the node."""
        return f"$(find /sys/fs/cgroup/kubepods.slice -name '*{self.container}*')"


class Pods:
    def __init__(self, api: Api, namespace: str, work: Path) -> None:
        self._api, self._work = api, work
        self._path = f"/api/v1/namespaces/{namespace}/pods"
        self._pods: dict[str, Pod] = {}
        self._followed: set[str] = set()
        self._failure: Exception | None = None
        self._stopping = threading.Event()
        work.mkdir(exist_ok=True)
        self._thread = threading.Thread(target=self._run, daemon=True)
        self._thread.start()

    def __call__(self) -> dict[str, Pod]:
        require(self._failure is None, f"the list of pods failed: {self._failure!r}")
        return self._pods

    def log_of(self, name: str) -> str:
        """Returns the output of all containers that pods of this name have had."""
        path = self._work / f"{name}.log"
        return path.read_text(errors="replace") if path.exists() else ""

    def stop(self) -> None:
        self._stopping.set()
        self._thread.join()

    def _run(self) -> None:
        connection = self._api.connect()
        try:
            while not self._stopping.wait(0.5):
                pods = {}
                for manifest in json.loads(send(connection, "GET", self._path)[1])["items"]:
                    if "podIP" in manifest["status"] and "containerStatuses" in manifest["status"]:
                        pod = Pod.parse(manifest)
                        pods[pod.name] = pod
                        if pod.container and pod.container not in self._followed:
                            self._followed.add(pod.container)
                            threading.Thread(target=self._follow, args=(manifest["metadata"]["name"], pod), daemon=True).start()
                self._pods = pods
        except Exception as failure:
            self._failure = failure

    def _follow(self, name: str, pod: Pod) -> None:
        connection = self._api.connect(timeout=None)
        try:
            connection.request("GET", f"{self._path}/{name}/log?follow=true")
            response = connection.getresponse()
            if response.status != 200:
                self._followed.discard(pod.container)
                return
            with (self._work / f"{pod.name}.log").open("ab", buffering=0) as log:
                for line in response:
                    log.write(line)
        except (OSError, http.client.HTTPException):
            pass  # The node was reset.
        finally:
            connection.close()
