"""A client of the members that run in pods. It writes all the time, and checks that no write is lost."""

import base64
import http.client
import itertools
import json
import socket
import ssl
import threading
import time
from typing import Any

from machine import require, wait_until
from pods import Pod, Pods

TIMEOUT_SECONDS = 20


def encode(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


class Store:
    def __init__(self, pods: Pods, tls: ssl.SSLContext | None, password: str) -> None:
        self._pods, self._tls, self.password = pods, tls, password
        self._stopping = threading.Event()
        self._threads: list[threading.Thread] = []
        self._connections: dict[tuple[int, str], http.client.HTTPConnection] = {}
        self.acknowledged: dict[str, float] = {}
        self.failures = 0
        self.anonymous_statuses: set[int] = set()

    def connect(self, pod: Pod) -> socket.socket:
        plain = socket.create_connection((pod.address, 2379), TIMEOUT_SECONDS)
        plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return self._tls.wrap_socket(plain, server_hostname=pod.host) if self._tls and pod.has_tls else plain

    def call(self, pod: Pod, path: str, request: object, is_root: bool = True) -> tuple[int, Any]:
        """Returns the status 0 without a response. Each thread keeps its connections: an emulated CPU makes few handshakes."""
        key = (threading.get_ident(), pod.container)
        connection = self._connections.pop(key, None) or http.client.HTTPConnection(pod.address, 2379, TIMEOUT_SECONDS)
        try:
            connection.sock = connection.sock or self.connect(pod)
            login = {"Authorization": "Basic " + encode(f"root:{self.password}")} if is_root and self.password else {}
            connection.request("POST", f"/v3/{path}", json.dumps(request), login)
            response = connection.getresponse()
            result = response.status, json.loads(response.read())
        except (OSError, http.client.HTTPException, ValueError):
            connection.close()
            return 0, None
        self._connections[key] = connection
        return result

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
            pods = list(self._pods().values())
            if len(pods) != replicas or not all(pod.is_ready for pod in pods):
                return False
            status, response = self.call(pods[0], "cluster/member/list", {"linearizable": True})
            members[:] = response["members"] if status == 200 else []
            return sorted(member.get("name", "") for member in members if not member.get("isLearner")) == sorted(
                pod.name for pod in pods) and len(members) == replicas

        wait_until(f"{replicas} ready members", is_settled)
        count = len(self.acknowledged)
        wait_until("more writes", lambda: len(self.acknowledged) >= count + 5)
        expected = set(self.acknowledged.copy())
        for pod in self._pods().values():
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
            if self._stopping.wait(1):
                return
            if ready := [pod for pod in self._pods().values() if pod.is_ready]:
                if self.call(ready[number % len(ready)], "kv/put", {"key": encode(f"/w/{number}"), "value": encode("x")})[0] == 200:
                    self.acknowledged[f"/w/{number}"] = time.monotonic()
                else:
                    self.failures += 1

    def _write_anonymously(self) -> None:
        """Tries each pod from its start, ready or not. A connection waits at the port until the member serves it."""
        tried: set[str] = set()
        while self.password and not self._stopping.wait(0.2):
            for pod in self._pods().values():
                if pod.container not in tried:
                    if status := self.call(pod, "kv/put", {"key": encode("/anonymous")}, is_root=False)[0]:
                        tried.add(pod.container)
                        self.anonymous_statuses.add(status)
