"""A client of the members that the chart runs. It writes all the time, and checks that no write is lost."""

import base64
import http.client
import itertools
import json
import ssl
import threading
import time
from typing import Any

from kubelet import Kubelet, Pod
from machine import require, wait_until


def encode(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


class Store:
    def __init__(self, kubelet: Kubelet, tls: ssl.SSLContext | None, password: str) -> None:
        self._kubelet, self._tls, self.password = kubelet, tls, password
        self._stopping = threading.Event()
        self._threads: list[threading.Thread] = []
        self.acknowledged: dict[str, float] = {}
        self.failures = 0
        self.anonymous_statuses: set[int] = set()

    def call(self, pod: Pod, path: str, request: object, is_root: bool = True) -> tuple[int, Any]:
        """Returns the status 0 without a response."""
        connection = (http.client.HTTPSConnection(pod.host, 2379, context=self._tls, timeout=10) if pod.has_tls
                      else http.client.HTTPConnection(pod.host, 2379, timeout=10))
        try:
            login = {"Authorization": "Basic " + encode(f"root:{self.password}")} if is_root and self.password else {}
            connection.request("POST", f"/v3/{path}", json.dumps(request), login)
            response = connection.getresponse()
            return response.status, json.loads(response.read())
        except (OSError, http.client.HTTPException, ValueError):
            return 0, None
        finally:
            connection.close()

    def start(self) -> None:
        self._threads = [threading.Thread(target=work, daemon=True) for work in (self._write, self._write_anonymously)]
        for thread in self._threads:
            thread.start()

    def stop(self) -> None:
        self._stopping.set()
        for thread in self._threads:
            thread.join()

    def check(self, replicas: int) -> dict[str, str]:
        """Waits until exactly these pods are ready voters and take writes. Each must have all writes. Returns the IDs by name."""
        members: list[Any] = []

        def is_settled() -> bool:
            pods = list(self._kubelet.pods().values())
            if len(pods) != replicas or not all(pod.is_ready for pod in pods):
                return False
            status, response = self.call(pods[0], "cluster/member/list", {"linearizable": True})
            members[:] = response["members"] if status == 200 else []
            return sorted(member.get("name", "") for member in members if not member.get("isLearner")) == sorted(
                pod.name for pod in pods) and len(members) == replicas

        wait_until(f"{replicas} ready members", is_settled)
        count = len(self.acknowledged)
        wait_until("more writes", lambda: len(self.acknowledged) >= count + 20)
        expected = set(self.acknowledged.copy())
        for pod in self._kubelet.pods().values():
            lost = expected - self.read_keys(pod)
            require(not lost, f"{pod.name} lacks {len(lost)} acknowledged writes, such as {sorted(lost)[:3]}")
        return {member["name"]: member["ID"] for member in members}

    def read_keys(self, pod: Pod) -> set[str]:
        pairs: list[Any] = []

        def read() -> bool:
            status, response = self.call(pod, "kv/range", {"key": encode("/w/"), "range_end": encode("/w0"), "keys_only": True})
            pairs[:] = response.get("kvs", []) if status == 200 else []
            return status == 200

        wait_until(f"a read at {pod.name}", read)
        return {base64.b64decode(pair["key"]).decode() for pair in pairs}

    def _write(self) -> None:
        """Uses the ready pods in turn, as the service does."""
        for number in itertools.count():
            if self._stopping.wait(0.1):
                return
            if ready := [pod for pod in self._kubelet.pods().values() if pod.is_ready]:
                if self.call(ready[number % len(ready)], "kv/put", {"key": encode(f"/w/{number}"), "value": encode("x")})[0] == 200:
                    self.acknowledged[f"/w/{number}"] = time.monotonic()
                else:
                    self.failures += 1

    def _write_anonymously(self) -> None:
        """Tries each pod from its start, ready or not. A connection waits at the port until the member serves it."""
        tried: set[tuple[str, int]] = set()
        while self.password and not self._stopping.wait(0.05):
            for pod in self._kubelet.pods().values():
                if (run := (pod.address, pod.restarts)) not in tried:
                    if status := self.call(pod, "kv/put", {"key": encode("/anonymous")}, is_root=False)[0]:
                        tried.add(run)
                        self.anonymous_statuses.add(status)
