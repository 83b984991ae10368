"""A stand-in for the scheduler, the kubelet, the volume provisioner and the DNS of one Kubernetes namespace."""

import base64
import os
import re
import shutil
import threading
import time
import urllib.request
from pathlib import Path
from typing import Any

from api import Api, send
from containers import Container, Process, Runtime
from machine import ETCD, ProofError, require

RESTART_DELAY_SECONDS = 2
DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))


class Pod:
    """One pod with one container. Its network namespace and address last until it is deleted."""

    def __init__(self, manifest: Any, runtime: Runtime, process: Process, log: Path) -> None:
        metadata, spec = manifest["metadata"], manifest["spec"]
        self.name: str = metadata["name"]
        self.host = f"{spec['hostname']}.{spec['subdomain']}.{metadata['namespace']}.svc.cluster.local"
        self.address = runtime.add_host(self.host)
        self.has_tls = any(argument.startswith("--cert-file") for argument in process.arguments)
        self.is_ready = False
        self.restarts = 0
        self.kill_at: float | None = None
        self._spec, self._runtime, self._process, self._log = spec["containers"][0], runtime, process, log
        self._restart_at: float | None = None
        self.container: Container = runtime.start(self.host, process, log)

    def restart_if_exited(self) -> None:
        if self.container.exit_code() is not None:
            self._restart_at = self._restart_at or time.monotonic() + RESTART_DELAY_SECONDS
            if time.monotonic() > self._restart_at:
                self.container, self._restart_at = self._runtime.start(self.host, self._process, self._log), None
                self.restarts += 1

    def passes(self, kind: str) -> bool:
        if (probe := self._spec.get(kind)) is None:
            return True
        port = next(port["containerPort"] for port in self._spec["ports"] if port["name"] == probe["httpGet"]["port"])
        try:
            DIRECT.open(f"http://{self.address}:{port}{probe['httpGet']['path']}", timeout=probe["timeoutSeconds"]).close()
        except OSError:
            return False
        return True


class Kubelet:
    def __init__(self, api: Api, api_address: str, namespace: str, runtime: Runtime, work: Path) -> None:
        self._api, self._api_address, self._runtime, self._work = api, api_address, runtime, work
        self._base = f"/api/v1/namespaces/{namespace}"
        self._pods: dict[str, Pod] = {}
        self._failure: Exception | None = None
        self._stopping = threading.Event()
        work.mkdir()
        self._thread = threading.Thread(target=self._run, daemon=True)
        self._thread.start()

    def pods(self) -> dict[str, Pod]:
        require(self._failure is None, f"the kubelet failed: {self._failure!r}")
        return {pod.name: pod for pod in self._pods.copy().values()}

    def log_of(self, name: str) -> Path:
        return self._work / f"{name}.log"

    def folder_of(self, claim: str) -> Path:
        uid: str = self._api.call("GET", f"{self._base}/persistentvolumeclaims/{claim}")["metadata"]["uid"]
        return self._work / "volumes" / uid

    def stop(self) -> None:
        self._stopping.set()
        self._thread.join()
        for pod in self._pods.values():
            pod.container.remove()

    def _run(self) -> None:
        try:
            while not self._stopping.wait(0.5):
                for manifest in self._api.call("GET", f"{self._base}/pods")["items"]:
                    self._sync(manifest)
        except Exception as failure:
            self._failure = failure

    def _sync(self, manifest: Any) -> None:
        metadata = manifest["metadata"]
        path, pod = f"{self._base}/pods/{metadata['name']}", self._pods.get(metadata["uid"])
        if "deletionTimestamp" in metadata:
            if pod is None or self._terminate(pod, metadata["deletionGracePeriodSeconds"]):
                self._pods.pop(metadata["uid"], None)
                send(self._api.connect(), "DELETE", path, {"gracePeriodSeconds": 0, "preconditions": {"uid": metadata["uid"]}})
        elif not manifest["spec"].get("nodeName"):
            if self._has_claims(manifest):
                self._bind_claims(manifest)
                send(self._api.connect(), "POST", f"{path}/binding", {"metadata": {"name": metadata["name"]}, "target": {"name": "node"}})
        elif pod is None:
            pod = self._pods[metadata["uid"]] = Pod(manifest, self._runtime, self._process_of(manifest), self.log_of(metadata["name"]))
            threading.Thread(target=self._probe, args=(pod, metadata["uid"], path), daemon=True).start()
        else:
            pod.restart_if_exited()

    def _terminate(self, pod: Pod, grace_seconds: int) -> bool:
        if pod.kill_at is None:
            pod.kill_at, pod.is_ready = time.monotonic() + grace_seconds, False
            pod.container.signal("TERM")
        if pod.container.exit_code() is None and time.monotonic() < pod.kill_at:
            return False
        pod.container.remove()
        self._runtime.remove_host(pod.host)
        return True

    def _probe(self, pod: Pod, uid: str, path: str) -> None:
        reported = None
        while pod.kill_at is None and not self._stopping.wait(1):
            pod.is_ready = all(map(pod.passes, ("startupProbe", "livenessProbe", "readinessProbe"))) and pod.kill_at is None
            if pod.is_ready != reported:
                now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
                ready = {"type": "Ready", "status": str(pod.is_ready), "lastTransitionTime": now}
                status = {"metadata": {"uid": uid}, "status": {"phase": "Running", "podIP": pod.address, "conditions": [ready]}}
                reported = pod.is_ready if send(self._api.connect(), "PATCH", f"{path}/status", status)[0] == 200 else None

    def _has_claims(self, manifest: Any) -> bool:
        usable = {claim["metadata"]["name"] for claim in self._api.call("GET", f"{self._base}/persistentvolumeclaims")["items"]
                  if "deletionTimestamp" not in claim["metadata"]}
        return all(volume["persistentVolumeClaim"]["claimName"] in usable
                   for volume in manifest["spec"]["volumes"] if "persistentVolumeClaim" in volume)

    def _bind_claims(self, manifest: Any) -> None:
        """A claim without a volume's name tells the members that it holds no data."""
        for volume in manifest["spec"]["volumes"]:
            if claim := volume.get("persistentVolumeClaim"):
                path = f"{self._base}/persistentvolumeclaims/{claim['claimName']}"
                send(self._api.connect(), "PATCH", path, {"spec": {"volumeName": claim["claimName"]}})

    def _process_of(self, manifest: Any) -> Process:
        """The image called "etcd" is netcd's with the real etcd in it."""
        spec = manifest["spec"]
        container, security = spec["containers"][0], spec["securityContext"]
        variables = {"KUBERNETES_SERVICE_HOST": self._api_address, "KUBERNETES_SERVICE_PORT": "6443"}

        def expand(text: str) -> str:
            return re.sub(r"\$\((\w+)\)", lambda name: variables[name[1]], text)

        for variable in container.get("env", []):
            variables[variable["name"]] = manifest["metadata"]["name"] if "valueFrom" in variable else expand(variable["value"])
        volumes = {volume["name"]: volume for volume in spec["volumes"]}
        mounts = {mount["mountPath"]: (self._provide(volumes[mount["name"]], manifest, security["fsGroup"]), mount.get("readOnly", False))
                  for mount in container["volumeMounts"]}
        if container["image"] == "etcd":
            mounts["/opt/etcd"] = (ETCD, True)
        arguments = [expand(word) for word in container["command"] + container.get("args", [])]
        return Process(arguments, variables, security["runAsUser"], security["runAsGroup"], mounts)

    def _provide(self, volume: Any, manifest: Any, group: int) -> Path:
        """Returns a folder that belongs to root and the pod's group, as a volume does."""
        files: dict[str, bytes] = {}
        folder = self._work / "volumes" / f"{manifest['metadata']['uid']}-{volume['name']}"
        if claim := volume.get("persistentVolumeClaim"):
            folder = self.folder_of(claim["claimName"])
        elif secret := volume.get("secret"):
            data = self._api.call("GET", f"{self._base}/secrets/{secret['secretName']}")["data"]
            items = secret.get("items") or [{"key": key, "path": key} for key in data]
            files = {item["path"]: base64.b64decode(data[item["key"]]) for item in items}
        elif "projected" in volume:
            account = f"{self._base}/serviceaccounts/{manifest['spec']['serviceAccountName']}"
            files = {
                "token": self._api.call("POST", f"{account}/token", {"spec": {}})["status"]["token"].encode(),
                "ca.crt": self._api.call("GET", f"{self._base}/configmaps/kube-root-ca.crt")["data"]["ca.crt"].encode(),
                "namespace": manifest["metadata"]["namespace"].encode(),
            }
        elif "emptyDir" not in volume:
            raise ProofError(f"the stand-in cannot provide {volume}")
        folder.mkdir(parents=True, exist_ok=True)
        for name, content in files.items():
            (folder / name).write_bytes(content)
            os.chown(folder / name, 0, group)
            (folder / name).chmod(volume.get("secret", {}).get("defaultMode", 0o644))
        shutil.chown(folder, 0, group)
        folder.chmod(0o2775)
        return folder
