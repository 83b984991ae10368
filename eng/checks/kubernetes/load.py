"""Writes and watches config maps, and checks that nothing is lost."""

import http.client
import itertools
import json
import threading

from api import CONFIG_MAPS, Api, send
from machine import require, wait_until

WRITERS = 2
WATCHERS = 2
PAUSE_SECONDS = 0.1

# The type, the name, and the resource version. The response to a deletion has no version, and no name is used twice.
Change = tuple[str, str, int | None]


class Watcher:
    """Lists once, and then keeps one watch open. The API server ends it if its own watch of the members breaks."""

    def __init__(self, api: Api) -> None:
        listed = api.call("GET", CONFIG_MAPS)
        self.versions = {item["metadata"]["name"]: int(item["metadata"]["resourceVersion"]) for item in listed["items"]}
        self.changes: set[Change] = set()
        self.problem = ""
        threading.Thread(target=self._run, args=(api, int(listed["metadata"]["resourceVersion"])), daemon=True).start()

    def _run(self, api: Api, last: int) -> None:
        problem = "the watch ended"
        try:
            for event in api.watch(f"resourceVersion={last}&timeoutSeconds=86400", timeout=None):
                metadata = event.get("object", {}).get("metadata", {})
                version = int(metadata.get("resourceVersion", 0))
                if version <= last:
                    problem = f"after version {last} the watch got {event}"
                    break
                last, name = version, metadata["name"]
                if event["type"] == "DELETED":
                    self.versions.pop(name, None)
                else:
                    self.versions[name] = version
                self.changes.add((event["type"], name, None if event["type"] == "DELETED" else version))
        except (OSError, http.client.HTTPException) as failure:
            problem = f"the watch broke: {failure!r}"
        self.problem = problem


class Load:
    def __init__(self, api: Api) -> None:
        self._api = api
        self.acknowledged: list[Change] = []
        self.failures: list[str] = []
        self._stopping = threading.Event()
        self._watchers = [Watcher(api) for _ in range(WATCHERS)]
        self._writers = [threading.Thread(target=self._write, args=(number,), daemon=True) for number in range(WRITERS)]
        for writer in self._writers:
            writer.start()

    def wait_for_writes(self, count: int) -> None:
        """Waits for more writes, and until each watch has delivered all acknowledged ones."""
        wanted = len(self.acknowledged) + count
        wait_until(f"{count} more writes", lambda: len(self.acknowledged) >= wanted)
        self._wait_for_events()

    def finish(self) -> dict[str, int]:
        """Stops writing. Returns the versions of the config maps that the events lead to."""
        self._stopping.set()
        for writer in self._writers:
            writer.join()
        last = self._api.call("POST", CONFIG_MAPS, {"metadata": {"name": "last"}})["metadata"]
        self.acknowledged.append(("ADDED", "last", int(last["resourceVersion"])))
        self._wait_for_events()
        require(all(watcher.changes == self._watchers[0].changes for watcher in self._watchers), "the watches got different events")
        return self._watchers[0].versions

    def _wait_for_events(self) -> None:
        expected = set(self.acknowledged)
        for watcher in self._watchers:
            wait_until("the events of all acknowledged writes", lambda: watcher.problem or expected <= watcher.changes)
            require(not watcher.problem, watcher.problem)

    def _write(self, writer: int) -> None:
        """Creates and updates config maps, and deletes every second one. Leaves one alone after a failure."""
        connection = self._api.connect()
        for number in itertools.count():
            name = f"load-{writer}-{number}"
            requests = [
                ("ADDED", "POST", CONFIG_MAPS, {"metadata": {"name": name}, "data": {"value": "first"}}),
                ("MODIFIED", "PATCH", f"{CONFIG_MAPS}/{name}", {"data": {"value": "second" * 200}}),
                ("DELETED", "DELETE", f"{CONFIG_MAPS}/{name}", None),
            ]
            for kind, method, path, body in requests[:2 + number % 2]:
                if self._stopping.wait(PAUSE_SECONDS):
                    return
                try:
                    status, text = send(connection, method, path, body)
                except (OSError, http.client.HTTPException) as failure:
                    status, text = 0, repr(failure)
                    connection.close()
                if not 200 <= status < 300:
                    self.failures.append(f"{method} {name}: {status} {text.strip()}")
                    break
                self.acknowledged.append((kind, name, None if kind == "DELETED" else int(json.loads(text)["metadata"]["resourceVersion"])))
