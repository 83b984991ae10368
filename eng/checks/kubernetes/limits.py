"""A member with 256 MiB and half a CPU, which the node's kernel enforces, is filled with clients and then with keys."""

import re
import ssl
from collections.abc import Callable
from contextlib import suppress

from connection import Connection, field
from machine import require, wait_until
from namespace import SLOW_ELECTIONS, Namespace
from pods import Pod
from scenario import report
from store import Store, encode

LIMIT_MIB = 256
CLIENTS_PER_ROUND, CLIENTS_MAX, KEYS_MAX = 40, 10_000, 5_000_000
KEYS_PER_TRANSACTION = 100
PREFIX, END = "/registry/configmaps/default/", "/registry/configmaps/default0"
SIZING_RULE_KEYS = ((LIMIT_MIB - 200) << 20) // 600  # A few more than docs/sizing.md allows.


def fill_small_member(space: Namespace) -> None:
    store, grpc = Store(space.pods, space.create_authority(), password=""), ssl.create_default_context(cafile=space.home / "ca.crt")
    grpc.set_alpn_protocols(["h2"])
    space.shell(f"""helm install store packaging/chart --wait --set image.repository=registry.example.com/netcd {SLOW_ELECTIONS} \
        --set replicas=1,tls.secretName=store-netcd-tls,resources.limits.memory={LIMIT_MIB}Mi,resources.limits.cpu=500m""")
    space.wait_for_pods("a ready pod", 1, lambda pod: pod.is_ready)
    pod = space.pods()["store-netcd-0"]
    require(space.node.shell(f"cd {pod.cgroup} && cat memory.max cpu.max").split() == [str(LIMIT_MIB << 20), "50000", "100000"],
            "the kernel does not enforce the limits")

    def connect() -> Connection:
        return Connection(2379, grpc, pod.address, timeout_seconds=120)

    writer = connect()
    writer.call("KV/Range", field(1, b"watched"))
    clients = add_clients(connect)
    used = check_alive(space, pod)
    require(used > LIMIT_MIB / 2, f"the member refuses after {len(clients)} clients, and uses only {used} MiB")
    space.wait_for_log(pod.name, "too little memory for another connection")
    require(store.call(pod, "kv/put", {"key": encode("watched")})[0] == 200, "the full member refuses a command")
    report(f"the member takes {len(clients)} clients with TLS and a watch, uses {used} MiB, and still serves a command")

    keys = 0
    with suppress(OSError):
        while keys < KEYS_MAX:
            puts = (field(1, f"{PREFIX}{number:08}".encode()) + field(2, b"v" * 100) for number in range(keys, keys + KEYS_PER_TRANSACTION))
            writer.call("KV/Txn", b"".join(field(2, field(2, put)) for put in puts))
            keys += KEYS_PER_TRANSACTION
    used = check_alive(space, pod)
    wait_until("the alarm", lambda: "NOSPACE" in str(store.call(pod, "maintenance/alarm", {})[1]))
    require(keys >= SIZING_RULE_KEYS and used > LIMIT_MIB / 2, f"the member refuses after {keys} keys, and uses {used} MiB")
    kept = sum(not client.is_closed for client in clients)
    report(f"then it takes {keys} keys, keeps {kept} of the clients, uses {used} MiB, and raises NOSPACE")

    space.shell(f"kubectl delete pod {pod.name}")
    space.wait_for_pods("the full member to restart", 1, lambda new: new.is_ready and new.container != pod.container)
    pod = space.pods()[pod.name]
    empty(store, pod, keys)
    check_alive(space, pod)
    report("it restarts while it is full, and takes writes again after a deletion and a compaction; it was never killed")


def add_clients(connect: Callable[[], Connection]) -> list[Connection]:
    """A full member still accepts a client, and closes another for it. So this ends when their number stops growing."""
    clients: list[Connection] = []
    while len(clients) < CLIENTS_MAX:
        before = len(clients)
        for _ in range(CLIENTS_PER_ROUND):
            with suppress(OSError):
                client = connect()
                client.open("Watch/Watch")
                client.send([field(1, field(1, b"watched"))])
                client.receive()
                clients.append(client)
        clients = [client for client in clients if not client.is_closed]
        if len(clients) - before < CLIENTS_PER_ROUND / 2:
            break
    return clients


def empty(store: Store, pod: Pod, keys: int) -> None:
    def count() -> tuple[int, int]:
        status, response = store.call(pod, "kv/range", {"key": encode(PREFIX), "range_end": encode(END), "count_only": True})
        return (int(response.get("count", 0)), int(response["header"]["revision"])) if status == 200 else (-1, 0)

    require(count()[0] >= keys, "the member has lost keys")
    store.call(pod, "kv/deleterange", {"key": encode(PREFIX), "range_end": encode(END)})  # An emulated CPU may miss the timeout.
    wait_until("the deletion", lambda: count()[0] == 0)
    store.call(pod, "kv/compaction", {"revision": count()[1]})
    wait_until("a write", lambda: store.call(pod, "kv/put", {"key": encode("again")})[0] == 200)


def check_alive(space: Namespace, pod: Pod) -> int:
    """Returns the memory that the kernel cannot reclaim, in MiB."""
    require(pod.restarts == 0 and space.pods()[pod.name].container == pod.container, "the member was restarted")
    counters = dict(re.findall(r"(\w+) (\d+)", space.node.shell(f"cd {pod.cgroup} && cat memory.stat memory.events")))
    require(counters["oom_kill"] == "0" and counters["anon"] != "0", "the member was killed")
    return sum(int(counters[name]) for name in ("anon", "sock", "slab_unreclaimable")) >> 20
