"""Runs "eng/kubernetes.sh chart", inside its namespaces: the Helm chart under a real API server and StatefulSet controller."""

import argparse
import base64
import json
import os
import ssl
import sys
import time
from pathlib import Path

from api import Api
from containers import Runtime, run
from dependency import check_as_dependency
from kubelet import Kubelet
from machine import ETCD, EXTRA_FLAGS, REPOSITORY, Machine, ProofError, require, wait_until
from proof import isolate, report
from store import Store, encode

PASSWORD = "a secret"
BACKUP_LAG_SECONDS = 10
SCENARIOS = ("life", "repair", "adopt", "copy", "dependency")
SLOW_ELECTIONS = "--set 'extraArgs={--election-timeout=3000}'"

# There is no node, and these would take the pods of one that is missing.
FLAGS = EXTRA_FLAGS | {"kube-controller-manager": [
    *EXTRA_FLAGS["kube-controller-manager"], "--controllers=-node-lifecycle-controller,-pod-garbage-collector-controller"]}

# On top of the manual's values: one member, everything that the chart can create, and timeouts for a busy machine.
VALUES = {
    "replicas": 1,
    "tls": {"issuerRef": {"name": "proof"}},
    "backup": {"claimName": "backup"},
    "monitoring": {"prometheus": True, "dashboard": True},
    "networkPolicy": {"enabled": True},
    "extraArgs": ["--election-timeout=3000"],
}
CUSTOM_KINDS = {"Certificate": "cert-manager.io", "ServiceMonitor": "monitoring.coreos.com", "PrometheusRule": "monitoring.coreos.com"}


class Namespace:
    """A namespace that enforces the restricted security profile, with its kubelet."""

    def __init__(self, name: str, machine: Machine, api: Api, runtime: Runtime) -> None:
        self.name, self._machine, self.api = name, machine, api
        api.call("POST", "/api/v1/namespaces", {"metadata": {"name": name, "labels": {"pod-security.kubernetes.io/enforce": "restricted"}}})
        self.kubelet = Kubelet(api, machine.address, name, runtime, machine.home.parent / name)
        self._prelude = f"export KUBECONFIG=/etc/kubernetes/super-admin.conf ROOT_PASSWORD='{PASSWORD}'\n"
        self.shell(f"kubectl config set-context --current --namespace {name}")

    def shell(self, script: str) -> str:
        return self._machine.shell(self._prelude + script)

    def follow(self, heading: str, flags: str = "") -> None:
        """Runs the commands below a heading of the manual, with more flags for helm."""
        self._machine.follow(heading, lambda text: self._prelude + text.replace("packaging/chart", f"packaging/chart {flags}"), "helm.md")

    def create_claim(self, name: str) -> Path:
        """Returns the folder of its volume, which does not exist yet."""
        spec = {"accessModes": ["ReadWriteMany"], "resources": {"requests": {"storage": "1Gi"}}}
        self.api.call("POST", f"/api/v1/namespaces/{self.name}/persistentvolumeclaims", {"metadata": {"name": name}, "spec": spec})
        folder = self.kubelet.folder_of(name)
        folder.parent.mkdir(exist_ok=True)
        return folder

    def wait_for_log(self, pod: str, text: str) -> None:
        log = self.kubelet.log_of(pod)
        wait_until(f"{pod} to log '{text}'", lambda: log.exists() and text in log.read_text())

    def lose_volumes(self, *pods: str) -> None:
        """Kills the pods first: a dying machine hands nothing over."""
        old = self.kubelet.pods()
        self.shell("kubectl delete --wait=false pvc " + " ".join(f"data-{pod}" for pod in pods))
        for pod in pods:
            old[pod].container.signal("KILL")
        self.shell("kubectl delete pod " + " ".join(pods))


def define_custom_kinds(api: Api) -> None:
    for kind, group in CUSTOM_KINDS.items():
        schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
        api.call("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
            "metadata": {"name": f"{kind.lower()}s.{group}"},
            "spec": {"group": group, "scope": "Namespaced", "names": {"kind": kind, "plural": f"{kind.lower()}s"},
                     "versions": [{"name": "v1", "served": True, "storage": True, "schema": schema}]}})


def issue_certificate(space: Namespace, home: Path) -> ssl.SSLContext:
    """Stands in for cert-manager: makes the secret that the chart's Certificate asks for."""
    rendered = space.shell(
        "helm template store packaging/chart --set tls.issuerRef.name=proof --show-only templates/certificate.yaml "
        "| kubectl create --dry-run=client --output json --filename -")
    spec = json.loads(rendered)["spec"]
    names = ",".join([*(f"DNS:{name}" for name in spec["dnsNames"]), *(f"IP:{address}" for address in spec["ipAddresses"])])
    key = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc"
    space.shell(f"""
        openssl req -x509 {key} -keyout ca.key -out ca.crt -subj /CN=proof
        openssl req -x509 {key} -keyout tls.key -out tls.crt -subj /CN={spec['commonName']} -CA ca.crt -CAkey ca.key \
            -addext basicConstraints=CA:FALSE -addext extendedKeyUsage=serverAuth,clientAuth -addext 'subjectAltName={names}'
        kubectl create secret generic {spec['secretName']} --from-file ca.crt --from-file tls.crt --from-file tls.key""")
    return ssl.create_default_context(cafile=home / "ca.crt")


def run_life_cycle(space: Namespace, home: Path) -> None:
    kubelet = space.kubelet
    space.create_claim("backup")
    (home / "more.json").write_text(json.dumps(VALUES))
    store = Store(kubelet, issue_certificate(space, home), PASSWORD)
    store.start()

    def settle(replicas: int, step: str) -> dict[str, str]:
        members = store.check(replicas)
        report(f"{step}: {replicas} members have all {len(store.acknowledged)} writes; {store.failures} requests have failed")
        return members

    space.follow("Install", "--values more.json")
    settle(1, "installed")
    listed = kubelet.pods()["store-netcd-0"].container.execute("etcdctl", "--user", f"root:{PASSWORD}", "member", "list")
    require("store-netcd-0" in listed.stdout, f"etcdctl fails in the pod: {listed.stderr}")
    space.shell("helm upgrade store packaging/chart --reuse-values --set replicas=3")
    first = settle(3, "scaled up")
    space.follow("Scale and upgrade")
    settle(5, "scaled up")
    kubelet.pods()["store-netcd-4"].container.signal("STOP")  # It cannot leave, so the leader must remove it.
    space.shell("helm upgrade store packaging/chart --reuse-values --set replicas=3")
    space.wait_for_log("store-netcd-3", "leaving the cluster")
    kubelet.pods()["store-netcd-4"].container.signal("KILL")
    require(settle(3, "scaled down, with one pod hung") == first, "the scale-down has replaced a member that stays")
    space.shell("kubectl scale statefulset store-netcd --replicas 5")
    settle(5, "scaled up onto the volumes of removed members")
    space.shell("kubectl scale statefulset store-netcd --replicas 3")
    settle(3, "scaled down by kubectl")

    addresses = {pod.address for pod in kubelet.pods().values()}
    space.shell("helm upgrade store packaging/chart --reuse-values --set image.tag=next --force-conflicts --wait")
    wait_until("new pods", lambda: not addresses & {pod.address for pod in kubelet.pods().values()})
    require(settle(3, "rolling upgrade") == first, "the upgrade has replaced a member")

    space.lose_volumes("store-netcd-0")
    replaced = settle(3, "the volume of pod 0 was lost")
    require([name for name in first if first[name] != replaced[name]] == ["store-netcd-0"], f"the members are {replaced}, were {first}")

    for pod in kubelet.pods().values():
        pod.container.signal("KILL")
    wait_until("all restarts", lambda: all(pod.restarts > 0 for pod in kubelet.pods().values()))
    require(settle(3, "all pods were killed") == replaced, "the restart has replaced a member")

    lose_quorum_and_survive(space, store)
    settle(3, "went on from pod 1")
    lose_quorum_and_restore(space, store)
    settle(3, "restored")
    space.shell("helm upgrade store packaging/chart --reuse-values --set replicas=1")
    settle(1, "scaled down by a majority")
    store.stop()
    require(store.anonymous_statuses and 200 not in store.anonymous_statuses, f"anonymous writes got {store.anonymous_statuses}")
    report("no pod has ever served an anonymous write")


def lose_quorum_and_survive(space: Namespace, store: Store) -> None:
    """The survivor may lack the very last writes, as the manual says."""
    lost_at = time.monotonic()
    space.lose_volumes("store-netcd-0", "store-netcd-2")
    space.wait_for_log("store-netcd-2", "the quorum is gone")
    written = store.acknowledged.copy()
    space.follow("Go on from a survivor", "--force-conflicts")
    excuse_last_writes(space, store, written, lost_at, seconds=1)


def excuse_last_writes(space: Namespace, store: Store, written: dict[str, float], lost_at: float, seconds: int) -> None:
    lost = written.keys() - store.read_keys(space.kubelet.pods()["store-netcd-0"])
    age = max((lost_at - written[key] for key in lost), default=0.0)
    require(age <= seconds, f"a write from {age:.0f} s before the loss is missing")
    report(f"{len(lost)} writes are missing, of the last {age:.1f} s before the loss")
    for key in lost:
        del store.acknowledged[key]


def lose_quorum_and_restore(space: Namespace, store: Store) -> None:
    lost_at = time.monotonic()
    space.lose_volumes("store-netcd-0", "store-netcd-1")
    space.shell("kubectl scale statefulset store-netcd --replicas 1")
    survivor = space.kubelet.pods()["store-netcd-2"]
    wait_until("the survivor to be told to stop", lambda: survivor.kill_at)
    survivor.container.signal("KILL")  # It cannot leave, and would try for its whole grace period.
    space.wait_for_log("store-netcd-0", "the claim data-store-netcd-2 has no pod")
    require(space.kubelet.log_of("store-netcd-0").read_text().count("founding the cluster") == 1, "a second cluster was founded")
    report("the quorum was lost: pod 0 waits, also when it is alone, and says why")

    written = store.acknowledged.copy()
    space.follow("Restore", "--force-conflicts")
    space.wait_for_log("store-netcd-0", "restored the backup")
    excuse_last_writes(space, store, written, lost_at, BACKUP_LAG_SECONDS)


def repair_damaged_pods(space: Namespace, home: Path) -> None:
    """With TLS and users on. No flag names the peers, so a pod that has lost its whole log must find them by their names."""
    store = Store(space.kubelet, issue_certificate(space, home), PASSWORD)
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
    pod, log = space.kubelet.pods()[name], space.kubelet.log_of(name)
    member = space.kubelet.folder_of(f"data-{name}") / "data/member"
    restarts = pod.restarts
    pod.container.signal("STOP")
    for path, length in ((member / "snap/db", None), (max(member.glob("wal/*.wal")), None if is_log_lost else 1)):
        with path.open("r+b") as file:
            content = file.read(1 << 20)
            file.seek(content.index(b"/w/") if length else 0)
            file.write(b"!" * (length or len(content)))
    pod.container.signal("KILL")
    was_live = False

    def is_repaired() -> bool:
        """A kubelet waits for the first sign of life, and kills a container that loses it."""
        nonlocal was_live
        is_live = pod.restarts > restarts and pod.passes("livenessProbe")
        require(is_live or not was_live, f"{name} has failed its liveness probe during the repair")
        was_live = is_live
        return is_live and "repair: finished" in log.read_text()

    wait_until(f"{name} to repair itself", is_repaired)
    way = "fetching all data" if is_log_lost else "fetching a snapshot"
    require(f"repair: {way}" in log.read_text(), f"{name} was not repaired by {way}")
    require(pod.restarts == restarts + 1, f"{name} has needed {pod.restarts - restarts} starts")


def adopt_volumes(space: Namespace) -> None:
    """Begins with etcd in a StatefulSet that has the names, the paths and the user of Bitnami's chart."""
    domain = f"store-etcd-headless.{space.name}.svc.cluster.local"
    variables = {
        "NAME": "$(POD)", "DATA_DIR": "/bitnami/etcd/data", "ELECTION_TIMEOUT": "3000",
        "LISTEN_CLIENT_URLS": "http://0.0.0.0:2379", "ADVERTISE_CLIENT_URLS": f"http://$(POD).{domain}:2379",
        "LISTEN_PEER_URLS": "http://0.0.0.0:2380", "INITIAL_ADVERTISE_PEER_URLS": f"http://$(POD).{domain}:2380",
        "INITIAL_CLUSTER": ",".join(f"store-etcd-{number}=http://store-etcd-{number}.{domain}:2380" for number in range(3)),
    }
    container = {
        "name": "etcd", "image": "etcd", "command": ["/opt/etcd/etcd"], "volumeMounts": [{"name": "data", "mountPath": "/bitnami/etcd"}],
        "env": [{"name": "POD", "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}},
                *({"name": f"ETCD_{name}", "value": value} for name, value in variables.items())],
        "securityContext": {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}},
    }
    security = {"runAsUser": 1001, "runAsGroup": 1001, "fsGroup": 1001, "runAsNonRoot": True, "seccompProfile": {"type": "RuntimeDefault"}}
    labels = {"app.kubernetes.io/name": "etcd"}
    claim = {"metadata": {"name": "data"}, "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "8Gi"}}}}
    template = {"metadata": {"labels": labels}, "spec": {"securityContext": security, "containers": [container]}}
    manifest = json.dumps({"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "store-etcd"}, "spec": {
        "replicas": 3, "serviceName": "store-etcd-headless", "podManagementPolicy": "Parallel", "selector": {"matchLabels": labels},
        "template": template, "volumeClaimTemplates": [claim]}})
    space.shell(f"""
        mkdir -p old/templates && printf 'apiVersion: v2\\nname: etcd\\nversion: 1.0.0\\n' >old/Chart.yaml
        echo {base64.b64encode(manifest.encode()).decode()} | base64 -d >old/templates/statefulset.json
        helm install store old""")
    store = Store(space.kubelet, tls=None, password="")
    store.start()
    before = store.check(3)
    space.shell('kubectl create secret generic store-root --from-literal=password="$ROOT_PASSWORD"')
    space.follow("From Bitnami's chart", SLOW_ELECTIONS)
    store.password = PASSWORD
    space.wait_for_log("store-etcd-0", "netcd")
    require(store.check(3) == before, "the members have changed")
    store.stop()
    report(f"netcd has taken over etcd's volumes, with the same members and all {len(store.acknowledged)} writes")


def start_from_snapshot_and_turn_tls_on(space: Namespace, home: Path) -> Store:
    """Returns a client that goes on writing."""
    folder = space.create_claim("snapshots")
    folder.mkdir()
    space.shell(f"""
        {ETCD}/etcd --data-dir source --listen-client-urls http://127.0.0.1:12379 --advertise-client-urls http://127.0.0.1:12379 \
            --listen-peer-urls http://127.0.0.1:12380 >source.log 2>&1 &
        {ETCD}/etcdctl --endpoints 127.0.0.1:12379 put /w/saved x
        {ETCD}/etcdctl --endpoints 127.0.0.1:12379 snapshot save {folder}/etcd.db
        kill $! && chmod 644 {folder}/etcd.db""")
    store = Store(space.kubelet, issue_certificate(space, home), password="")
    space.follow("Start from a snapshot", SLOW_ELECTIONS)
    store.acknowledged["/w/saved"] = time.monotonic()
    store.start()
    before = store.check(3)
    report("started from a snapshot of etcd")

    space.follow("Turn TLS on")

    def peer_urls() -> list[str]:
        status, response = store.call(space.kubelet.pods()["store-netcd-0"], "cluster/member/list", {})
        return [url for member in response["members"] for url in member["peerURLs"]] if status == 200 else []

    wait_until("https peer URLs", lambda: [url[:6] for url in peer_urls()] == ["https:"] * 3)
    require(store.check(3) == before, "the members have changed")
    report(f"TLS is on, with the same members and all {len(store.acknowledged)} writes; {store.failures} requests have failed")
    return store


def copy_volumes(original: Namespace, store: Store, copy: Namespace) -> None:
    before = store.check(3)
    copied = set(store.acknowledged.copy())
    for name, pod in original.kubelet.pods().items():
        pod.container.signal("STOP")
        run("cp", "--archive", original.kubelet.folder_of(f"data-{name}"), copy.create_claim(f"data-{name}"))
        pod.container.signal("CONT")
    copy.shell(f"helm install store packaging/chart {SLOW_ELECTIONS}")
    for name in before:
        copy.wait_for_log(name, "its volume belongs to the member at")
    copy.follow("Go on from a survivor")
    client = Store(copy.kubelet, tls=None, password="")
    pod = copy.kubelet.pods()["store-netcd-0"]
    require(copied <= client.read_keys(pod), "the copy lacks keys")
    wait_until("a write to the copy", lambda: client.call(pod, "kv/put", {"key": encode("/w/copy")})[0] == 200)
    require(store.check(3) == before, "the copy has changed the original's members")
    require("/w/copy" not in store.read_keys(original.kubelet.pods()["store-netcd-0"]), "the copy has written into the original")
    store.stop()
    report("copied volumes have waited, and become a cluster of their own")

    copy.shell("""
        kubectl scale statefulset store-netcd --replicas 0
        kubectl wait --for=delete pod --selector app.kubernetes.io/instance=store --timeout=5m
        kubectl scale statefulset store-netcd --replicas 1""")
    copy.wait_for_log("store-netcd-0", "Scale up to 3")
    report("one pod of three members asks to be scaled up")


def main() -> int:
    parser = argparse.ArgumentParser(prog="eng/kubernetes.sh chart")
    parser.add_argument("--netcd", type=Path, required=True, help=argparse.SUPPRESS)
    parser.add_argument("--work", type=Path, required=True, help=argparse.SUPPRESS)
    parser.add_argument("scenarios", nargs="*", help=f"of {', '.join(SCENARIOS)}; default: all")
    arguments = parser.parse_args()
    if unknown := set(arguments.scenarios) - set(SCENARIOS):
        parser.error(f"there is no scenario {min(unknown)}")
    isolate(arguments.work)
    machine = Machine(1, arguments.work, arguments.netcd, extra_flags=FLAGS)
    (machine.home / "packaging").symlink_to(REPOSITORY / "packaging")
    spaces: list[Namespace] = []
    try:
        runtime = Runtime(Path(os.environ["NETCD_IMAGE_ARCHIVE"]), arguments.work / "runtime")
        machine.follow("A new cluster with stacked members")
        api = Api(machine)
        define_custom_kinds(api)

        def enter(name: str) -> Namespace:
            spaces.append(Namespace(name, machine, api, runtime))
            return spaces[-1]

        for scenario in arguments.scenarios or SCENARIOS:
            if scenario == "life":
                run_life_cycle(enter("new"), machine.home)
            elif scenario == "repair":
                repair_damaged_pods(enter("damaged"), machine.home)
            elif scenario == "adopt":
                adopt_volumes(enter("old"))
            elif scenario == "copy":
                original = enter("original")
                copy_volumes(original, start_from_snapshot_and_turn_tls_on(original, machine.home), enter("copy"))
            else:
                check_as_dependency(enter("parent").shell)
            while spaces:
                spaces.pop().kubelet.stop()
    except (ProofError, OSError) as failure:
        print(f"kubernetes: the chart failed: {failure}\nThe logs are in {arguments.work}.", file=sys.stderr)
        return 1
    finally:
        for space in spaces:
            space.kubelet.stop()
        machine.stop()
    report("passed")
    return 0


if __name__ == "__main__":
    sys.exit(main())
