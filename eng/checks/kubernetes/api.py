"""A client of the Kubernetes API, and the checks of its lists."""

import base64
import http.client
import json
import re
import ssl
from collections.abc import Iterator
from typing import Any

from machine import Machine, require

CONFIG_MAPS = "/api/v1/namespaces/proof/configmaps"


class Api:
    def __init__(self, machine: Machine) -> None:
        self._address = machine.address
        kubeconfig = (machine.config / "super-admin.conf").read_text()
        pem = machine.home / "admin.pem"
        pem.write_bytes(b"".join(base64.b64decode(data) for data in re.findall(r"client-\w+-data: (\S+)", kubeconfig)))
        self._tls = ssl.create_default_context(cafile=machine.config / "pki/ca.crt")
        self._tls.load_cert_chain(pem)

    def connect(self, timeout: float | None = 90) -> http.client.HTTPSConnection:
        return http.client.HTTPSConnection(self._address, 6443, context=self._tls, timeout=timeout)

    def call(self, method: str, path: str, body: object = None) -> Any:
        """Returns the response of a request that must succeed."""
        status, text = send(self.connect(), method, path, body)
        require(status < 300, f"{method} {path}: {status} {text}")
        return json.loads(text)

    def watch(self, query: str, timeout: float | None) -> Iterator[Any]:
        """Yields the events of one watch of the config maps, until the server ends it."""
        connection = self.connect(timeout)
        connection.request("GET", f"{CONFIG_MAPS}?watch=true&{query}")
        for line in connection.getresponse():
            yield json.loads(line)

    def metric(self, name: str, *labels: str) -> float:
        """Adds up the series that have all the labels."""
        lines = send(self.connect(), "GET", "/metrics")[1].splitlines()
        return sum(float(line.split()[-1]) for line in lines if line.startswith(name + "{") and all(label in line for label in labels))

    def check_lists(self) -> None:
        """Checks that consistent lists come from the cache, and that a streaming list is complete."""
        lists = 5
        from_cache = ("apiserver_watch_cache_consistent_read_total", 'resource="configmaps"', 'success="true"', 'fallback="false"')
        before = self.metric(*from_cache)
        for _ in range(lists):
            name = self.call("POST", CONFIG_MAPS, {"metadata": {"generateName": "list-", "labels": {"list": "yes"}}})["metadata"]["name"]

            # The newest revision is now no config map, so the cache needs a progress notification from the member.
            self.call("POST", "/api/v1/namespaces/proof/secrets", {"metadata": {"generateName": "list-"}})
            listed = {item["metadata"]["name"] for item in self.call("GET", f"{CONFIG_MAPS}?labelSelector=list")["items"]}
            require(name in listed, f"a consistent list lacks {name}")
        served = self.metric(*from_cache) - before
        require(served >= lists, f"only {served:.0f} of {lists} consistent lists came from the cache")

        streamed = set()
        query = "labelSelector=list&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true"
        for event in self.watch(query, timeout=90):
            require(event.get("type") in ("ADDED", "BOOKMARK"), f"a streaming list failed: {event}")
            if event["type"] == "BOOKMARK":
                require("k8s.io/initial-events-end" in event["object"]["metadata"]["annotations"], f"an early bookmark: {event}")
                break
            streamed.add(event["object"]["metadata"]["name"])
        require(streamed == listed, f"a streaming list differs in {streamed ^ listed}")


def send(connection: http.client.HTTPSConnection, method: str, path: str, body: object = None) -> tuple[int, str]:
    content_type = "application/merge-patch+json" if method == "PATCH" else "application/json"
    connection.request(method, path, None if body is None else json.dumps(body), {"Content-Type": content_type})
    response = connection.getresponse()
    return response.status, response.read().decode()
