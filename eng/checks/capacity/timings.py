"""Times snapshots and repairs. Each function returns seconds, and raises TimeoutError at the deadline."""

import os
import random
import re
import shutil
import subprocess
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path

from connection import Connection
from member import DEADLINE_SECONDS, Build, Member, encode, key_of, put_keys, wait_until

KEYS, VALUE_BYTES, KEYS_PER_TRANSACTION, DAMAGED_KEYS = 4000, 12_000, 50, 50
PUT_INTERVAL_SECONDS = 0.05

# The log is cut short, so that an empty member needs a snapshot.
FLAGS = ("--snapshot-count=20", "--snapshot-catchup-entries=5", "--max-wals=1")

# Every 40th sync of a thread takes 0.2 s: one in two seconds under these puts. With -D the member stays our child.
STALLING_DISK = ("/usr/bin/strace", "-D", "-f", "--seccomp-bpf", "-o", os.devnull, "-e", "trace=fdatasync",
                 "-e", "inject=fdatasync:delay_enter=200ms:when=10+40")


def time_save(build: Build) -> float:
    with stopped_cluster(build, size=1) as (member,):
        member.start([member], *FLAGS)
        with writer(member):
            return save(member)


def time_save_on_stalling_disk(build: Build) -> float:
    with stopped_cluster(build, size=1) as (member,):
        member.start([member], *FLAGS, "--heartbeat-interval=500", "--election-timeout=5000", launcher=STALLING_DISK)
        with writer(member):
            time.sleep(2)  # The member has seen a stall, and the next one comes soon.
            return save(member)


def time_join(build: Build) -> float:
    with stopped_cluster(build, size=1) as (leader,), Member(build, 2) as learner:
        leader.start([leader], *FLAGS)
        with writer(leader):
            wait_until("the learner is added", lambda: leader.call("cluster/member/add", peerURLs=[learner.peer_url], isLearner=True))
            learner.start([leader, learner], *FLAGS, "--initial-cluster-state=existing")
            return time_until(lambda: lists(learner, KEYS - DAMAGED_KEYS, is_serializable=True))


def time_lost_db(build: Build) -> float:
    return time_repair_of_one(build, lambda member: member.db.unlink())


def time_damaged_values(build: Build) -> float:
    return time_repair_of_one(build, lambda member: damage_values(member, first=1000))


def time_damage_at_all(build: Build) -> float:
    with stopped_cluster(build, size=3) as members:
        places = dict(zip(members, (1000, 2000, 3000)))
        for member, first in places.items():
            damage_values(member, first)
        for member in members:
            member.start(members, *FLAGS)
        return time_until(lambda: all([lists(member, first) for member, first in places.items()]))


def time_repair_of_one(build: Build, damage: Callable[[Member], None]) -> float:
    with stopped_cluster(build, size=3) as members:
        *sound, damaged = members
        for member in sound:
            member.start(members, *FLAGS)
        damage(damaged)
        with writer(sound[0]):
            damaged.start(members, *FLAGS)
            return time_until(lambda: lists(damaged, first=1000))


@contextmanager
def stopped_cluster(build: Build, size: int) -> Iterator[Sequence[Member]]:
    """Each build fills a cluster of each size once. A round gets a copy of its files."""
    original = Path(f"../{build.name}-{size}")
    with ExitStack() as stack:
        members = [stack.enter_context(Member(build, number + 1)) for number in range(size)]
        if original.exists():
            shutil.copytree(original, ".", dirs_exist_ok=True)
        else:
            fill(members)
            shutil.copytree(".", original, ignore=shutil.ignore_patterns("*.log"))
        yield members


def fill(members: Sequence[Member]) -> None:
    for member in members:
        member.start(members, *FLAGS)
    wait_until("the new cluster takes a put", members[0].put)
    connection, value = Connection(members[0].port), random.Random(0).randbytes(VALUE_BYTES)
    for first in range(0, KEYS, KEYS_PER_TRANSACTION):
        put_keys(connection, range(first, first + KEYS_PER_TRANSACTION), value)
    wait_until("all members have the keys", lambda: all(lists(member, KEYS - DAMAGED_KEYS) for member in members))
    for member in members:
        member.stop()


@contextmanager
def writer(member: Member) -> Iterator[None]:
    """Members pace their background work only beside writes."""
    def write() -> None:
        while not done.wait(PUT_INTERVAL_SECONDS):
            member.put()

    wait_until("the cluster takes a put", member.put)
    done, thread = threading.Event(), threading.Thread(target=write)
    thread.start()
    try:
        yield
    finally:
        done.set()
        thread.join()


def time_until(condition: Callable[[], bool]) -> float:
    began = time.monotonic()
    wait_until("the keys are read", condition)
    return time.monotonic() - began


def save(member: Member) -> float:
    began = time.monotonic()
    try:
        subprocess.run(["/usr/bin/etcdctl", f"--endpoints={member.url}", "snapshot", "save", "saved.db"], env={"ETCDCTL_API": "3"},
                       capture_output=True, check=True, timeout=DEADLINE_SECONDS)
    except subprocess.TimeoutExpired as timeout:
        raise TimeoutError(f"waited {DEADLINE_SECONDS} s until the snapshot is saved") from timeout
    return time.monotonic() - began


def lists(member: Member, first: int, is_serializable: bool = False) -> bool:
    keys = {"key": encode(key_of(first)), "range_end": encode(key_of(first + DAMAGED_KEYS))}
    values = [pair["value"] for pair in member.call("kv/range", **keys, serializable=is_serializable).get("kvs", [])]
    return len(values) == DAMAGED_KEYS and len(set(values)) == 1


def damage_values(member: Member, first: int) -> None:
    keys = re.compile(b"|".join(key_of(number) for number in range(first, first + DAMAGED_KEYS)))
    with member.db.open("r+b") as file:
        places = [found.end() + 200 for found in keys.finditer(file.read())]
        if len(places) < DAMAGED_KEYS:
            raise ValueError(f"{member.db} lacks keys to damage")
        for place in places:
            os.pwrite(file.fileno(), b"????", place)
