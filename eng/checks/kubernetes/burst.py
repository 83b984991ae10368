"""The scenario "burst": the API server writes more than the quota between two of its compactions."""

import json
import random
import time

from api import CONFIG_MAPS, Api, send
from load import Watcher
from machine import MEMBER_VARIABLES, Machine, require, wait_until
from members import Members
from proof import connect
from scenario import report, scenario

QUOTA_BYTES = 8 << 20
REVISIONS_KEPT = 30
OBJECTS = 10
VALUE_BYTES = 100_000
QUOTAS_WRITTEN = 4
SEED = 1
COMPACTION_SECONDS = 45
FLAGS = {
    "etcd": [f"--quota-backend-bytes={QUOTA_BYTES}", f"--compact-near-quota={REVISIONS_KEPT}"],
    "kube-apiserver": [f"--etcd-compaction-interval={COMPACTION_SECONDS}s"],
}


class OrderedMachine(Machine):
    """The API server exits if its member needs 20 s to start, as on a busy machine. A real kubelet would restart it."""

    def _sync(self, pod: str) -> None:
        if pod != "kube-apiserver" or pod in self._pods or self.passes_probes():
            super()._sync(pod)


def count_lists(api: Api) -> float:
    """The API server lists again if its watch of the member is canceled."""
    return api.metric("apiserver_watch_cache_initializations_total", 'resource="configmaps"')


def count_compactions(machine: Machine) -> tuple[int, int]:
    """Returns the compactions that the member has started, and the rounds of the API server's compactor."""
    own = (machine.home / "etcd.log").read_text().count("because the v3 store is nearly full")
    pki = "/etc/kubernetes/pki/etcd"
    response = machine.shell(
        f"etcdctl --endpoints https://{machine.address}:2379 --cacert {pki}/ca.crt --cert {pki}/healthcheck-client.crt "
        f"--key {pki}/healthcheck-client.key get compact_rev_key --write-out json")
    return own, sum(int(pair["version"]) for pair in json.loads(response).get("kvs", []))


def burst(machine: Machine) -> None:
    machine.follow("A new cluster with stacked members")
    api = connect(machine)
    for number in range(OBJECTS):
        api.call("POST", CONFIG_MAPS, {"metadata": {"name": f"object-{number}"}})
    watcher, connection, values = Watcher(api), api.connect(), random.Random(SEED)
    lists = count_lists(api)
    require(lists > 0, "the API server does not count its lists")

    wait_until("a round of the API server's compactor", lambda: count_compactions(machine)[1] > 0)
    rounds, started, updates = count_compactions(machine)[1], time.monotonic(), set()
    for number in range(QUOTAS_WRITTEN * QUOTA_BYTES // VALUE_BYTES):
        name = f"object-{number % OBJECTS}"
        body = {"metadata": {"name": name}, "data": {"value": values.randbytes(VALUE_BYTES // 2).hex()}}
        status, text = send(connection, "PUT", f"{CONFIG_MAPS}/{name}", body)
        require(status == 200, f"update {number} failed: {status} {text}")
        updates.add(("MODIFIED", name, int(json.loads(text)["metadata"]["resourceVersion"])))
    own, rounds_after = count_compactions(machine)
    report(f"{len(updates)} updates of {QUOTAS_WRITTEN} times the quota took {time.monotonic() - started:.0f} s, and none failed")
    report(f"meanwhile the member compacted {own} times, and the API server {rounds_after - rounds} times")
    require(rounds_after - rounds < QUOTAS_WRITTEN - 1, "the updates were too slow to fill the quota between two compactions")

    wait_until("the events of all updates", lambda: watcher.problem or updates <= watcher.changes)
    require(not watcher.problem, watcher.problem)
    wait_until("the API server's next compaction", lambda: count_compactions(machine)[1] > rounds_after)
    api.check_lists()
    require(count_lists(api) == lists, "the API server has listed again")
    require("raising the NOSPACE alarm" not in (machine.home / "etcd.log").read_text(), "the member has raised NOSPACE")
    Members([machine]).check()
    report("every update has reached the watch, the API server has not listed again, and its compactor goes on")


def main() -> None:
    with scenario() as arguments:
        with OrderedMachine(1, arguments.work / "burst", arguments.netcd, ("etcd", "kube-apiserver"), MEMBER_VARIABLES, FLAGS) as machine:
            burst(machine)


if __name__ == "__main__":
    main()
