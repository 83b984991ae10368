"""Fills one member until it refuses or dies. Each function returns what it has held, and what is wrong with it then."""

import http.client
import ssl
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

from connection import Connection, field
from member import Build, Member, put_keys, wait_until

CONNECTIONS_MAX, KEYS_MAX, V2_KEYS_MAX = 15_000, 5_000_000, 200_000
WATCHES_PER_CONNECTION = 1000
KEYS_PER_TRANSACTION = 100
SHARED_KEY = b"<shared>"

# The certificates are from "netcdctl cert".
SERVER, CLIENT = "../certs/members/n1", "../certs/clients/client"


def count_tls_clients(build: Build) -> tuple[int, str]:
    tls = ssl.create_default_context(cafile=f"{CLIENT}/client-ca.pem")
    tls.load_cert_chain(f"{CLIENT}/client.pem", f"{CLIENT}/client-key.pem")
    tls.set_alpn_protocols(["h2"])
    with Member(build, 1) as member:
        port = member.port + 2
        start(member, f"--listen-client-urls={member.url},https://127.0.0.1:{port}", f"--cert-file={SERVER}/server.pem",
              f"--key-file={SERVER}/server-key.pem", f"--trusted-ca-file={SERVER}/client-ca.pem", "--client-cert-auth")
        return count_watches_of_clients(member, port, tls, watches=1, at_once=50)


def count_plain_clients(build: Build) -> tuple[int, str]:
    with Member(build, 1) as member:
        start(member)
        return count_watches_of_clients(member, member.port, tls=None, watches=1, at_once=50)


def count_watches(build: Build) -> tuple[int, str]:
    with Member(build, 1) as member:
        start(member)
        return count_watches_of_clients(member, member.port, tls=None, watches=WATCHES_PER_CONNECTION, at_once=5)


def count_keys(build: Build) -> tuple[int, str]:
    with Member(build, 1) as member:
        start(member)
        connection, count = Connection(member.port), 0
        with suppress(OSError):
            while count < KEYS_MAX:
                put_keys(connection, range(count, count + KEYS_PER_TRANSACTION), b"v" * 100)
                count += KEYS_PER_TRANSACTION
        settle()
        return count, member.death


def count_v2_keys(build: Build) -> tuple[int, str]:
    with Member(build, 1) as member:
        start(member, "--enable-v2")
        connection, count = http.client.HTTPConnection("127.0.0.1", member.port, timeout=20), 0
        with suppress(OSError, http.client.HTTPException):
            while count < V2_KEYS_MAX:
                connection.request("PUT", f"/v2/keys/{count}?noValueOnSuccess=true&value={'v' * 4000}")
                with connection.getresponse() as response:
                    if not response.read() or response.status != 201:
                        break
                count += 1
        settle()
        return count, member.death


def start(member: Member, *flags: str) -> None:
    member.start([member], *flags)
    wait_until("the member takes a put", member.put)


def settle() -> None:
    """Gives a full member the time to close connections, or to die."""
    time.sleep(2)


def count_watches_of_clients(member: Member, port: int, tls: ssl.SSLContext | None, watches: int, at_once: int) -> tuple[int, str]:
    """A member may close connections that it has accepted. So only those count that get an event at the end, if it still works."""
    def connect(number: int) -> Connection | None:
        keys = [SHARED_KEY, *(b"/watched/%d/%d" % (number, other) for other in range(1, watches))]
        try:
            connection = Connection(port, tls)
            connection.open("Watch/Watch")
            connection.send([field(1, field(1, key)) for key in keys])
            for _ in keys:
                connection.receive()
            return connection
        except OSError:
            return None

    writer, put = Connection(member.port), field(1, SHARED_KEY)  # A full member may refuse a new one.
    writer.call("KV/Put", put)
    connections: list[Connection] = []
    with ThreadPoolExecutor(at_once) as pool:
        for first in range(0, CONNECTIONS_MAX, at_once):
            before = len(connections)
            connections += filter(None, pool.map(connect, range(first, first + at_once)))
            connections = [connection for connection in connections if not connection.is_closed]
            if len(connections) - before < at_once / 2:
                break
    settle()
    try:
        writer.call("KV/Put", put)
    except OSError:
        return watches * max(before, len(connections)), member.death or "takes no put"
    return watches * sum(map(gets_event, connections)), member.death


def gets_event(connection: Connection) -> bool:
    try:
        return SHARED_KEY in connection.receive()
    except OSError:
        return False
