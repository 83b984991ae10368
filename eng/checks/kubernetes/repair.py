"""Pods with damaged files repair themselves, with TLS and users on."""

from machine import DIRECT, require, wait_until
from namespace import PASSWORD, SLOW_ELECTIONS, Namespace
from pods import Pod
from scenario import report
from store import Store


def repair_damaged_pods(space: Namespace) -> None:
    """No flag names the peers, so a pod that has lost its whole log must find them by their names."""
    store = Store(space.pods, space.create_authority(), PASSWORD)
    store.start()
    space.follow("Install", f"--set tls.issuerRef.name=proof {SLOW_ELECTIONS}")
    before = store.check(3)
    damage_and_await_repair(space, "store-netcd-1", is_log_lost=False)
    require(store.check(3) == before, "the repair of db and of the middle of the log has replaced a member")
    damage_and_await_repair(space, "store-netcd-0", is_log_lost=True)
    require(store.check(3) == before, "the repair of db and of the whole log has replaced a member")
    store.stop()
    require(200 not in store.anonymous_statuses, "a pod has served an anonymous write")
    report(f"damaged pods have repaired themselves, with the same members and all {len(store.acknowledged)} writes")


def damage_and_await_repair(space: Namespace, name: str, is_log_lost: bool) -> None:
    pod = space.pods()[name]
    space.signal("STOP", name)
    space.node.shell(f"""
        damage() {{ head -c "$3" /dev/zero | tr '\\0' '!' | dd of="$1" seek="$2" oflag=seek_bytes conv=notrunc status=none; }}
        cd {space.folder_of(f"data-{name}")}/data/member
        wal=$(ls wal/*.wal | tail -n 1) size=$(stat --format %s snap/db)
        damage snap/db 0 $((size < 1048576 ? size : 1048576))
        damage "$wal" {"0 1048576" if is_log_lost else "$(grep --text --byte-offset --only-matching -m 1 /w/ $wal | sed -n '1s/:.*//p') 1"}
        kill -KILL $(cat {pod.cgroup}/cgroup.procs)""")
    was_live = False

    def is_repaired() -> bool:
        """A kubelet waits for the first sign of life, and kills a container that loses it for a minute."""
        nonlocal was_live
        now_live = is_live(pod)
        require(now_live or not was_live, f"{name} has failed its liveness probe during the repair")
        was_live = now_live
        return now_live and "repair: finished" in space.pods.log_of(name)

    wait_until(f"{name} to repair itself", is_repaired)
    way = "fetching all data" if is_log_lost else "fetching a snapshot"
    require(f"repair: {way}" in space.pods.log_of(name), f"{name} was not repaired by {way}")
    starts = space.pods()[name].restarts - pod.restarts
    require(starts == 1, f"{name} has needed {starts} starts")


def is_live(pod: Pod) -> bool:
    try:
        DIRECT.open(f"http://{pod.address}:2381/livez", timeout=10).close()
    except OSError:
        return False
    return True
