"""The life of a cluster under the Helm chart, with TLS, users and a backup, under writes."""

import json
import ssl

from images import LAST_RELEASE, VERSION
from machine import require, wait_until
from namespace import PASSWORD, SLOW_ELECTIONS, Namespace
from scenario import report
from store import Store

BACKUP_LAG_SECONDS = 10

# On top of the manual's values: one member of the last release, and everything that the chart can create.
VALUES = {
    "replicas": 1,
    "image": {"tag": "last"},
    "tls": {"issuerRef": {"name": "proof"}},
    "backup": {"claimName": "backup"},
    "monitoring": {"prometheus": True, "dashboard": True},
    "networkPolicy": {"enabled": True},
}


def run_life_cycle(space: Namespace) -> None:
    space.create_claim("backup")
    (space.home / "more.json").write_text(json.dumps(VALUES))
    store = Store(space.pods, space.create_authority(), PASSWORD)
    store.start()
    for step in (install_and_upgrade, use_tools_in_pod, scale, renew_certificate, lose_volume, reset_machine, lose_quorum_and_survive,
                 lose_quorum_and_restore):
        step(space, store)
    space.shell("kubectl scale statefulset store-netcd --replicas 1")
    settle(store, 1, "scaled down by kubectl, by a majority")
    store.stop()
    require(store.anonymous_statuses and 200 not in store.anonymous_statuses, f"anonymous writes got {store.anonymous_statuses}")
    report("no pod has ever served an anonymous write")


def settle(store: Store, replicas: int, step: str) -> dict[str, str]:
    members = store.check(replicas)
    report(f"{step}: {replicas} members have all {len(store.acknowledged)} writes; {store.failures} requests have failed")
    return members


def install_and_upgrade(space: Namespace, store: Store) -> None:
    space.follow("Install", f"--values more.json {SLOW_ELECTIONS}",
                 lambda commands: commands.replace("packaging/chart", f"{LAST_RELEASE}/chart"))
    settle(store, 1, "installed the last release")
    space.shell(f"helm upgrade store {LAST_RELEASE}/chart --reuse-values --set replicas=3")
    members = settle(store, 3, "scaled up")

    addresses = {pod.address for pod in space.pods().values()}
    space.shell(f"helm upgrade store packaging/chart --reuse-values --set image.tag={VERSION} --wait")
    space.wait_for_pods("new pods at new addresses", 3, lambda pod: pod.image.endswith(VERSION) and pod.address not in addresses)
    require(settle(store, 3, "rolling upgrade") == members, "the upgrade has replaced a member")


def use_tools_in_pod(space: Namespace, _: Store) -> None:
    run = 'kubectl exec store-netcd-0 -- {} --user "root:$ROOT_PASSWORD" '.format
    listed = space.shell(run("etcdctl") + "--dial-timeout 1m --command-timeout 1m member list")
    require("store-netcd-2" in listed, f"etcdctl in a pod lists: {listed}")
    findings = space.shell(run("netcdctl") + "doctor 2>&1 || true")  # An emulated CPU may miss its timeout, and it must say that.
    require("client certificate" not in findings and "unreachable" not in findings, f"doctor names a wrong cause:\n{findings}")
    findings = space.shell(run("netcdctl") + "--timeout 1m doctor")
    report(f"etcdctl and doctor work in a pod: {findings.splitlines()[-1]}")


def scale(space: Namespace, store: Store) -> None:
    """To four, since the handshakes of five members are too much for two emulated CPUs."""
    members = store.check(3)
    space.follow("Scale and upgrade", edit=lambda commands: commands.replace("replicas=5", "replicas=4"))
    settle(store, 4, "scaled up")
    space.signal("STOP", "store-netcd-3")  # It cannot leave, so the leader must remove it.
    space.shell("helm upgrade store packaging/chart --reuse-values --set replicas=2")
    space.wait_for_log("store-netcd-2", "leaving the cluster")
    space.signal("KILL", "store-netcd-3")
    require(settle(store, 2, "scaled down, with one pod hung").items() <= members.items(), "the scale-down has replaced a member")
    space.shell("kubectl scale statefulset store-netcd --replicas 3")
    settle(store, 3, "scaled up by kubectl, onto the volume of a removed member")


def renew_certificate(space: Namespace, store: Store) -> None:
    """The kubelet replaces the files of a secret by turning a symbolic link."""
    before, renewed = space.pods(), space.issue_certificate()

    def presents_renewed(name: str) -> bool:
        with store.connect(before[name]) as connection:
            return isinstance(connection, ssl.SSLSocket) and connection.getpeercert(binary_form=True) == renewed

    for name in before:
        wait_until(f"{name} to present the renewed certificate", lambda: presents_renewed(name))
    settle(store, 3, "the secret was renewed")
    require(all(pod.container == before[name].container for name, pod in space.pods().items()), "the renewal has restarted a pod")


def lose_volume(space: Namespace, store: Store) -> None:
    before = store.check(3)
    space.lose_volumes("store-netcd-0")
    after = settle(store, 3, "the volume of pod 0 was lost")
    require([name for name in before if before[name] != after[name]] == ["store-netcd-0"], f"the members are {after}, were {before}")


def reset_machine(space: Namespace, store: Store) -> None:
    """All pods lose their page cache at once, and get new addresses."""
    members, containers = store.check(3), {pod.container for pod in space.pods().values()}
    space.node.monitor("system_reset")
    space.node.wait_for_boot()
    space.wait_for_pods("all restarts", 3, lambda pod: pod.container not in containers)
    require(settle(store, 3, "the machine was reset") == members, "the reset has replaced a member")


def lose_quorum_and_survive(space: Namespace, store: Store) -> None:
    """The survivor may lack the very last writes, as the manual says."""
    lost_at = space.lose_volumes("store-netcd-0", "store-netcd-2")
    space.wait_for_log("store-netcd-2", "the quorum is gone")
    written = store.acknowledged.copy()
    space.follow("Continue from a survivor", "--force-conflicts --set replicas=3")  # Helm does not know that kubectl has scaled it.
    excuse_last_writes(space, store, written, lost_at, seconds=1)
    settle(store, 3, "went on from pod 1")


def lose_quorum_and_restore(space: Namespace, store: Store) -> None:
    lost_at = space.lose_volumes("store-netcd-0", "store-netcd-1")
    space.shell("kubectl scale statefulset store-netcd --replicas 1")
    wait_until("the survivor to be told to stop", lambda: space.pods()["store-netcd-2"].is_terminating)
    space.signal("KILL", "store-netcd-2")  # It cannot leave, and would try for its whole grace period.
    space.wait_for_log("store-netcd-0", "the claim data-store-netcd-2 has no pod")
    require(space.pods.log_of("store-netcd-0").count("founding the cluster") == 1, "a second cluster was founded")
    report("the quorum was lost: pod 0 waits, also when it is alone, and says why")

    written = store.acknowledged.copy()
    space.follow("Restore", "--force-conflicts")
    space.wait_for_log("store-netcd-0", "restored the backup")
    excuse_last_writes(space, store, written, lost_at, BACKUP_LAG_SECONDS)
    settle(store, 3, "restored")


def excuse_last_writes(space: Namespace, store: Store, written: dict[str, float], lost_at: float, seconds: int) -> None:
    space.wait_for_pods("ready pods", 3, lambda pod: pod.is_ready)
    lost = written.keys() - store.read_keys(space.pods()["store-netcd-0"])
    age = max((lost_at - written[key] for key in lost), default=0.0)
    require(age <= seconds, f"a write from {age:.0f} s before the loss is missing")
    report(f"{len(lost)} writes are missing, of the last {age:.1f} s before the loss")
    for key in lost:
        del store.acknowledged[key]
