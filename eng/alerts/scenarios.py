"""For each alert: its cause, what its runbook's commands must show, and the steps that the runbook gives in words."""

import itertools
import json
import shutil
import signal
import socket
import subprocess
import time
from collections.abc import Callable
from pathlib import Path

from cluster import Loop, Member, Network, encode, fetch, fill, mount, wait_until
from drill import REPOSITORY, Drill

Scenario = Callable[[Drill], None]
SCENARIOS: dict[str, Scenario] = {}

MIB = 1 << 20
LARGE_VALUE = "x" * 100_000
PRECIOUS_VALUE = "precious " * 100


def provokes(*alerts: str) -> Callable[[Scenario], Scenario]:
    def register(scenario: Scenario) -> Scenario:
        SCENARIOS.update(dict.fromkeys(alerts, scenario))
        return scenario

    return register


def repeat_until(what: str, action: Callable[[], object], condition: Callable[[], bool]) -> None:
    def try_some() -> bool:
        for _ in range(50):
            if condition():
                return True
            action()
        return False

    wait_until(what, try_some)


def start_with_small_heaps(drill: Drill, *flags: str) -> None:
    for member in drill.members:
        member.variables["DOTNET_GCHeapHardLimit"] = f"{128 * MIB:X}"
    drill.start("--enable-v2", *flags)


def add_revisions(member: Member, count: int) -> None:
    """Long keys fill the index quickly."""
    member.call("kv/txn", success=[{"request_put": {"key": encode(f"/app/{number:02000}")}} for number in range(count)])


def index_share(member: Member) -> float:
    return member.metric("netcd_mvcc_index_memory_in_bytes") / member.metric("netcd_mvcc_index_memory_limit_in_bytes")


def store_precious_value(member: Member) -> None:
    wait_until("a put", lambda: member.put("/app/precious", PRECIOUS_VALUE))
    wait_until("a commit", lambda: PRECIOUS_VALUE.encode() in (member.data / "member/snap/db").read_bytes())


def rejoin_on_new_disk(member: Member, through: Member) -> None:
    member.stop()
    member.data.rename(f"{member.name}.old")
    member.start(f"--rejoin={through.url}")
    member.wait_until_healthy()


def move_wal(drill: Drill) -> None:
    """The syncs are slow only for the process that stops here."""
    drill.member.stop()
    drill.variables["WAL"] = "wal"
    drill.run_fixes(section="NetcdSlowDisk")
    drill.member.start("--wal-dir=wal")
    drill.member.wait_until_healthy()


@provokes("NetcdMemberDown")
def member_down(drill: Drill) -> None:
    drill.start()
    drill.member.stop(signal.SIGKILL)
    drill.confirm("2 of 3 members are healthy", is_named_by_doctor=True)
    drill.fix("start the member")
    drill.member.start()


@provokes("NetcdNoLeader")
def no_leader(drill: Drill) -> None:
    drill.start()
    for member in drill.members[1:]:
        member.stop(signal.SIGKILL)
    drill.confirm('"reachableVoters": ?1', is_named_by_doctor=True)
    drill.fix("start the others")
    for member in drill.members[1:]:
        member.start()


@provokes("NetcdLeaderChanges")
def leader_changes(drill: Drill) -> None:
    def pause_leader() -> None:
        for member in drill.members:
            if member.leads():
                process = member.process
                process.send_signal(signal.SIGSTOP)
                time.sleep(2.5)
                process.send_signal(signal.SIGCONT)
                return

    drill.start("--election-timeout=1000", "--heartbeat-interval=100")
    Loop(1, pause_leader)
    drill.confirm("leader .* at term")
    drill.fix("raise --election-timeout, while the pauses go on")
    for member in drill.members:
        member.restart("--election-timeout=6000")


@provokes("NetcdSlowNetwork")
def slow_network(drill: Drill) -> None:
    network = Network(drill.members)
    drill.start()
    network.delay_seconds = 0.15
    drill.confirm("round_trip_time_seconds_sum", "n2")
    drill.fix("relieve the link")
    network.delay_seconds = 0


@provokes("NetcdRefusesWrites")
def refuses_writes(drill: Drill) -> None:
    drill.member.mount_disk(256)
    drill.start()
    fill(drill.member.data / "member.before-rejoin-1/db", free_bytes=MIB)
    writer = Loop(0.2, lambda: drill.member.put(value=LARGE_VALUE))
    drill.confirm(r"\[-\]disk_space", "(?i)no space left", "100%", is_named_by_doctor=True)
    writer.stop()
    drill.fix("free space")
    drill.run_fixes()
    drill.wait_until_cleared()

    fault = drill.member.fail_writes("member/snap/db")
    Loop(1, drill.members[1].put)
    drill.confirm("db cannot be written", "could not update .*(?i:input/output error)", is_named_by_doctor=True)
    drill.fix("after failed commits, repair the disk")
    fault.terminate()


@provokes("NetcdDiskAlmostFull")
def disk_almost_full(drill: Drill) -> None:
    drill.member.mount_disk(256)
    drill.start()
    fill(drill.member.data / "member.before-rejoin-1/db", free_bytes=20 * MIB)
    drill.confirm(r"9\d%", "member.before-rejoin-1", is_named_by_doctor=True)
    drill.fix("free space")
    drill.run_fixes()


@provokes("NetcdSlowDisk")
def slow_disk(drill: Drill) -> None:
    drill.start()
    drill.member.delay_syncs(0.7)
    Loop(0.5, drill.members[1].put)
    drill.confirm("fsync_duration_seconds_sum", is_named_by_doctor=True)
    drill.fix("restart with --wal-dir")
    move_wal(drill)


@provokes("NetcdSlowDiskHandover")
def slow_disk_handover(drill: Drill) -> None:
    drill.start()
    drill.make_leader(drill.member)
    drill.member.delay_syncs(2.5)
    Loop(0.3, drill.members[1].put)
    drill.confirm("disk is slow", is_named_by_doctor=True)
    drill.fix("restart with --wal-dir")
    move_wal(drill)


@provokes("NetcdDiskStalled")
def disk_stalled(drill: Drill) -> None:
    drill.start()
    drill.make_leader(drill.members[1])
    delay = drill.member.delay_syncs(600)
    Loop(1, drill.members[1].put)
    drill.confirm("disk hangs", r"wal_wait_seconds \d\d", is_named_by_doctor=True)
    drill.fix("make the disk respond")
    delay.terminate()


@provokes("NetcdSlowCommits")
def slow_commits(drill: Drill) -> None:
    drill.start()
    delay = drill.member.delay_syncs(1.2, "member/snap/db")
    Loop(1, drill.member.put)
    drill.confirm("commit_duration_seconds_sum")
    drill.fix("relieve the disk")
    delay.terminate()


@provokes("NetcdFilesDamaged")
def files_damaged(drill: Drill) -> None:
    drill.start("--auto-repair=false")
    store_precious_value(drill.member)
    drill.member.damage(PRECIOUS_VALUE)
    drill.shell("netcdctl scrub --now", must_succeed=False)
    drill.confirm("found damage", is_named_by_doctor=True)
    drill.fix("restart without --auto-repair=false")
    drill.member.flags.remove("--auto-repair=false")
    drill.member.restart()
    drill.shell("netcdctl get /app/precious --consistency s | grep -c '^precious precious'")


@provokes("NetcdFilesRepaired")
def files_repaired(drill: Drill) -> None:
    drill.start()
    store_precious_value(drill.member)
    drill.member.damage(PRECIOUS_VALUE)
    drill.shell("netcdctl scrub --now", must_succeed=False)
    drill.confirm("found damage", "repair:", is_named_by_doctor=True)
    drill.fix("--rejoin on a new disk")
    rejoin_on_new_disk(drill.member, through=drill.members[1])


@provokes("NetcdKeysDiffer")
def keys_differ(drill: Drill) -> None:
    """An etcd has no checksums, so it serves a damaged value."""
    etcd = drill.members[2]
    etcd.program = str(REPOSITORY / "artifacts/etcd-3.5/etcd")
    drill.start()
    store_precious_value(etcd)
    etcd.stop()
    etcd.damage(PRECIOUS_VALUE)
    etcd.start()
    drill.confirm(r"hash \d+ at n3\b", is_named_by_doctor=True)
    drill.fix("replace the etcd by a netcd with --rejoin")
    etcd.program = drill.member.program
    rejoin_on_new_disk(etcd, through=drill.member)


@provokes("NetcdAlarmRaised")
def alarm_raised(drill: Drill) -> None:
    def fill_and_fix(limit: str, write: Callable[[], object]) -> None:
        repeat_until("NOSPACE", write, lambda: drill.member.metric("netcd_mvcc_alarm") > 0)
        drill.confirm("alarm:NOSPACE", "netcd_mvcc_size_in_bytes", "index_memory_limit", is_named_by_doctor=True)
        drill.fix(f"NOSPACE by {limit}")
        drill.run_fixes()

    start_with_small_heaps(drill, f"--quota-backend-bytes={4 * MIB}")
    fill_and_fix("quota", lambda: drill.member.put(value=LARGE_VALUE))
    drill.wait_until_cleared()

    for member in drill.members:
        member.restart(f"--quota-backend-bytes={1024 * MIB}")
    fill_and_fix("memory", lambda: add_revisions(drill.member, 128))


@provokes("NetcdQuotaAlmostUsed")
def quota_almost_used(drill: Drill) -> None:
    drill.start(f"--quota-backend-bytes={8 * MIB}")
    member = drill.member
    repeat_until("85 % of the quota", lambda: member.put(value=LARGE_VALUE), lambda: member.metric("netcd_mvcc_size_in_bytes") > 6.8 * MIB)
    drill.confirm("/app", is_named_by_doctor=True)
    drill.fix("compact")
    drill.run_fixes()


@provokes("NetcdQuotaFillsSoon")
def quota_fills_soon(drill: Drill) -> None:
    drill.start(f"--quota-backend-bytes={32 * MIB}")
    writer = Loop(0.4, lambda: drill.member.put(value=LARGE_VALUE))
    drill.confirm("/app", "127.0.0.1")
    drill.fix("stop the client")
    writer.stop()
    drill.run_fixes()


@provokes("NetcdV3MemoryAlmostUsed")
def v3_memory_almost_used(drill: Drill) -> None:
    start_with_small_heaps(drill)
    repeat_until("85 % of the memory", lambda: add_revisions(drill.member, 128), lambda: index_share(drill.member) > 0.85)
    drill.confirm("index_memory_limit_in_bytes", "keys_total 128$", is_named_by_doctor=True)
    drill.fix("compact")
    drill.run_fixes()


@provokes("NetcdV3MemoryFillsSoon")
def v3_memory_fills_soon(drill: Drill) -> None:
    start_with_small_heaps(drill)
    began = time.monotonic()

    def grow() -> None:
        if index_share(drill.member) < min(0.9, (time.monotonic() - began) / 150):
            add_revisions(drill.member, 128)

    writer = Loop(0.3, grow)
    drill.confirm("index_memory_limit_in_bytes", "127.0.0.1")
    drill.fix("stop the client")
    writer.stop()
    drill.run_fixes()


@provokes("NetcdV2MemoryAlmostUsed")
def v2_memory_almost_used(drill: Drill) -> None:
    drill.variables["UNUSED"] = "/old"
    start_with_small_heaps(drill)
    member = drill.member
    numbers = itertools.count()
    repeat_until(
        "85 % of the memory",
        lambda: fetch(member.port, "PUT", f"/v2/keys/old/{next(numbers)}", f"value={LARGE_VALUE * 3}"),
        lambda: member.metric("netcd_v2_memory_bytes") > 0.85 * member.metric("netcd_v2_memory_limit_bytes"))
    drill.confirm("/old", is_named_by_doctor=True)
    drill.fix("delete keys")
    drill.run_fixes()


@provokes("NetcdManyLeases")
def many_leases(drill: Drill) -> None:
    drill.start()
    Path("grant").write_bytes(bytes.fromhex("00 00000003 08901c"))  # A gRPC frame with a LeaseGrantRequest for an hour.
    subprocess.run(
        ["h2load", "--requests=99990", "--max-concurrent-streams=500", "--data=grant", "--header=content-type: application/grpc",
         "--header=te: trailers", f"{drill.member.url}/etcdserverpb.Lease/LeaseGrant"], check=True)
    client = Loop(0.2, lambda: drill.member.call("lease/grant", TTL=30))
    drill.confirm(r"netcd_mvcc_leases 100\d\d\d", "127.0.0.1")
    drill.fix("stop the client's grants")
    client.stop()


@provokes("NetcdFailedV3Requests")
def failed_v3_requests(drill: Drill) -> None:
    limits = Path("limits")
    limits.write_text("network 127.0.0.1 requests=1\n")
    drill.start(f"--client-limits-file={limits}")
    Loop(0.2, drill.member.put)
    drill.confirm("ResourceExhausted", "over_limit_total.* [1-9]")
    drill.fix("raise the client's limit")
    limits.write_text("network 127.0.0.1 requests=100\n")


@provokes("NetcdSlowV3Requests")
def slow_v3_requests(drill: Drill) -> None:
    network = Network(drill.members)
    drill.start()
    network.delay_seconds = 0.35
    Loop(0.3, drill.member.put)
    drill.confirm('handling_seconds_sum.*"Put"')
    drill.fix("relieve the network")
    network.delay_seconds = 0


@provokes("NetcdSlowWatchers")
def slow_watchers(drill: Drill) -> None:
    drill.start()
    request = json.dumps({"create_request": {"key": encode("/app/key")}})
    with socket.create_connection(("127.0.0.1", drill.member.port)) as client:
        client.sendall(f"POST /v3/watch HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: {len(request)}\r\n\r\n{request}".encode())
        writer = Loop(0.2, lambda: drill.member.put(value=LARGE_VALUE * 3))
        wait_until("the watch to lag", lambda: drill.member.metric("etcd_debugging_mvcc_slow_watcher_total"))
        writer.stop()
        drill.confirm("slow_watcher_total 1", r"ESTAB +\d+ +\d{5}")
        drill.fix("restart the client")


@provokes("NetcdLimitsFileInvalid")
def limits_file_invalid(drill: Drill) -> None:
    limits = Path("limits")
    limits.write_text("user batch requests=200\n")
    drill.variables["LIMITS"] = str(limits)
    drill.start(f"--client-limits-file={limits}")
    limits.write_text("user batch requests=many\n")
    drill.confirm("line 1|limits:1", is_named_by_doctor=True)
    drill.fix("correct the line")
    limits.write_text("user batch requests=300\n")


@provokes("NetcdBackupBehind")
def backup_behind(drill: Drill) -> None:
    store = Path("store").resolve()
    mount(store, 16)
    drill.variables["BACKUP"] = str(store / "backup")
    drill.start(f"--backup-url={store}/backup")
    drill.make_leader(drill.member)
    Loop(1, drill.member.put)
    wait_until("the first upload", lambda: drill.member.metric("netcd_backup_last_write_age_seconds"))
    fill(store / "other", free_bytes=0)
    drill.confirm(r"lag_seconds \d\d", "(?i)no space left", is_named_by_doctor=True)
    drill.fix("free space in the backup's directory")
    (store / "other").unlink()
    drill.run_fixes()


@provokes("NetcdBackupWithoutWriter")
def backup_without_writer(drill: Drill) -> None:
    """The only member that has the key is down."""
    Path("key").write_text("a" * 64)
    flag = f"--backup-key-file={Path('key').resolve()}"
    writer = drill.members[2]
    writer.flags.append(flag)
    drill.start(f"--backup-url={Path('backup').resolve()}")
    drill.make_leader(drill.member)
    wait_until("the member with the key to write", lambda: writer.metric("netcd_backup_is_writer"))
    writer.stop()
    drill.confirm("netcd_backup_is_writer 0", "has_leader 1", is_named_by_doctor=True)
    drill.fix("start that member, and restart the others with --backup-key-file")
    writer.start()
    writer.wait_until_healthy()
    for member in drill.members[:2]:
        member.restart(flag)


def start_with_own_backup(drill: Drill, url: str) -> str:
    """The first member follows, and has another --backup-url. Returns the flag of the others."""
    flag = f"--backup-url={Path('backup').resolve()}"
    drill.member.flags += [f"--backup-url={url}", "--avoid-leadership"]
    for member in drill.members[1:]:
        member.flags.append(flag)
    drill.start()
    return flag


@provokes("NetcdBackupUnreachable")
def backup_unreachable(drill: Drill) -> None:
    """Its endpoint is no S3 server."""
    drill.member.variables |= {
        "AWS_ENDPOINT_URL_S3": drill.members[1].url, "AWS_REGION": "test", "AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test",
        "AWS_EC2_METADATA_DISABLED": "true", "no_proxy": "127.0.0.1"}
    flag = start_with_own_backup(drill, "s3://backup")
    drill.confirm("cannot use its --backup-url", is_named_by_doctor=True)
    drill.fix("restart with the access that the others have")
    drill.member.restart(flag)


@provokes("NetcdBackupApart")
def backup_apart(drill: Drill) -> None:
    flag = start_with_own_backup(drill, "own")
    drill.confirm("is_apart 1", is_named_by_doctor=True)
    drill.fix("restart with the --backup-url of the others")
    drill.member.restart(flag)


@provokes("NetcdBackupGap")
def backup_gap(drill: Drill) -> None:
    store = Path("store").resolve()
    mount(store, 64)
    drill.variables["BACKUP"] = str(store / "backup")
    start_with_small_heaps(drill, f"--backup-url={store}/backup")
    drill.make_leader(drill.member)
    wait_until("the first upload", lambda: drill.member.metric("netcd_backup_last_write_age_seconds"))
    fill(store / "other", free_bytes=0)
    for _ in range(150):
        drill.member.put(value=LARGE_VALUE)
    (store / "other").unlink()
    drill.confirm("lacks the moments between")
    drill.fix("verify the backup, and wait")
    drill.run_fixes()


@provokes("NetcdSettingsDiffer")
def settings_differ(drill: Drill) -> None:
    flag = f"--quota-backend-bytes={64 * MIB}"
    drill.member.flags.append(flag)
    drill.start()
    drill.confirm(f"--quota-backend-bytes: .*{64 * MIB} at n1", is_named_by_doctor=True)
    drill.fix("restart with the value of the others")
    drill.member.flags.remove(flag)
    drill.member.restart()


@provokes("NetcdDuplicatePeer")
def duplicate_peer(drill: Drill) -> None:
    drill.start()
    original, clone = drill.members[1], Member(4)
    original.stop()
    shutil.copytree(original.data, clone.data)
    original.start()
    original.wait_until_healthy()
    clone.start()

    def find_reporter() -> Member | None:
        """After one refusal, the clone leaves the other peers alone."""
        return next((member for member in drill.members if member.metric("netcd_network_duplicate_peer")), None)

    wait_until("a refusal", find_reporter)
    drill.member = find_reporter() or drill.member
    drill.variables |= {"M": drill.member.url, "LOG": str(drill.member.log)}
    drill.confirm("duplicate_peer.* 1$", "127.0.0.1", is_named_by_doctor=True)
    drill.fix("stop the copy")
    clone.stop()


@provokes("NetcdScrubOverdue")
def scrub_overdue(drill: Drill) -> None:
    drill.start("--scrub-interval=5s")
    store_precious_value(drill.member)
    stall = drill.member.stall_reads("member/snap/db")
    drill.confirm("scrub_interval_seconds 5")
    drill.fix("make the disk respond")
    stall.terminate()
    drill.run_fixes()


@provokes("NetcdCertificateExpiresSoon", "NetcdCertificateExpires")
def certificate_expires(drill: Drill) -> None:
    """The peers use the certificates, and keep their connections while those are renewed."""
    for member in drill.members:
        member.peer_url = member.listen_peer_url = member.peer_url.replace("http:", "https:")
        files = f"certs/members/{member.name}"
        member.flags += [f"--peer-cert-file={files}/peer.pem", f"--peer-key-file={files}/peer-key.pem",
                         f"--peer-trusted-ca-file={files}/peer-ca.pem", "--peer-client-cert-auth"]
    cluster = ",".join(f"{member.name}={member.peer_url}" for member in drill.members)
    drill.shell(f"netcdctl cert init --initial-cluster {cluster} --days {20 if drill.alert.endswith('Soon') else 3}")
    drill.start()
    drill.confirm(r"expiry_timestamp_seconds.*peer\.pem")
    drill.fix("renew")
    drill.run_fixes()
