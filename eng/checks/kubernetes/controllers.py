"""Checks the data, the claims and the pods once the controllers have acted on an export or an undo."""

import base64
import json
import os
import re
import tempfile
from pathlib import Path

from machine import Machine, require, wait_until
from mistakes import Manifest, manifest
from proof import connect
from scenario import report, scenario
from undo import CONTROLLER_FLAGS, KUBECONFIG, PAUSE, connection, restart_controllers, workload

ROWS = "orders\n"
CLAIM = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
ONCE = {"template": {"spec": {"restartPolicy": "Never", "containers": [PAUSE]}}}
LONG_AGO = """--subresource status --type merge --patch '{"status":{"lastScheduleTime":"2020-01-01T00:00:00Z"}}'"""
# Pods are counted by their creations in the old revisions.
FLAGS = CONTROLLER_FLAGS | {"kube-apiserver": ["--etcd-compaction-interval=0"]}


def volume(folder: Path, **fields: object) -> Manifest:
    """The controller manager deletes such a volume itself, if it lies below /tmp."""
    folder.mkdir(exist_ok=True)
    return manifest("v1", "PersistentVolume", folder.name, spec={
        "accessModes": ["ReadWriteOnce"], "capacity": {"storage": "1Gi"}, "persistentVolumeReclaimPolicy": "Delete",
        "hostPath": {"path": str(folder)}} | fields)


def token(name: str, account: str, **annotations: str) -> Manifest:
    named = {f"kubernetes.io/service-account.{key}": value for key, value in (annotations | {"name": account}).items()}
    return manifest("v1", "Secret", name, metadata={"name": name, "annotations": named}, type="kubernetes.io/service-account-token")


def yearly(name: str) -> Manifest:
    return manifest("batch/v1", "CronJob", name, spec={
        "schedule": "0 0 1 1 *", "jobTemplate": {"spec": ONCE | {"ttlSecondsAfterFinished": 0}}})


class Shop:
    """A cluster with the namespace shop, whose data is in the folder of the volume "disk"."""

    def __init__(self, machine: Machine, disks: Path) -> None:
        self.machine, self.disks, self.rows = machine, disks, disks / "disk/rows"
        self._canaries = 0
        (machine.home / "bin/netcdctl").symlink_to(os.environ["NETCDCTL_PROGRAM"])
        machine.follow("A new cluster with stacked members")
        connect(machine)

    def install(self) -> None:
        schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
        self.create(
            manifest("v1", "Namespace", "shop"), volume(self.disks / "disk"), manifest("v1", "ServiceAccount", "ci"),
            manifest("apiextensions.k8s.io/v1", "CustomResourceDefinition", "dbs.example.com", spec={
                "group": "example.com", "scope": "Namespaced", "names": {"plural": "dbs", "kind": "Db"},
                "versions": [{"name": "v1", "served": True, "storage": True, "schema": schema}]}))
        self.rows.write_text(ROWS)
        self.shell("kubectl wait --timeout 5m --for condition=established crd/dbs.example.com")
        wait_until("the default account", lambda: "default" in self.kubectl("get serviceaccounts"))
        self.create(manifest("example.com/v1", "Db", "orders"))
        owner = {"apiVersion": "example.com/v1", "kind": "Db", "name": "orders", "uid": self.field("db/orders", ".metadata.uid")}
        owned = {"ownerReferences": [owner | {"controller": True}]}
        self.create(
            manifest("v1", "Secret", "", metadata={"name": "login"} | owned, stringData={"password": "generated"}),
            manifest("v1", "PersistentVolumeClaim", "", metadata={"name": "data"} | owned, spec=CLAIM),
            token("ci", "ci"), manifest("v1", "ConfigMap", "large", data={"text": "x" * 300_000}),
            manifest("v1", "Pod", "tool", spec={"serviceAccountName": "ci", "containers": [PAUSE]}),
            manifest("v1", "Pod", "once", **ONCE["template"]), manifest("batch/v1", "Job", "migrate", spec=ONCE),
            manifest("apps/v1", "Deployment", "web", spec=workload("web", 1)),
            manifest("v1", "Service", "web", spec={"selector": {"app": "web"}, "ports": [{"port": 80}]}))
        self.kubectl(f"debug tool --profile general --image {PAUSE['image']}")
        self.finish("once")
        self.finish("migrate")
        wait_until("the job to finish", lambda: self.field("job/migrate", ".status.completionTime"))
        self.require_after(0, ["migrate", "once", "tool", "web"])
        self.kubectl("create quota small --hard pods=100,persistentvolumeclaims=10")

    def require_after(self, revision: int, pods: list[str], disk: str = "disk") -> None:
        """Waits until the controllers have acted. Then checks the data, the claim, and the pods that were created after a revision."""
        wait_until(f"the claim to get {disk}", lambda: self.field("pvc/data", ".status.phase} {.spec.volumeName") == f"Bound {disk}")
        wait_until(f"the pods {pods}", lambda: len(self._pods_after(revision)) >= len(pods))
        self.await_controllers()
        require(self._pods_after(revision) == pods, f"the pods {self._pods_after(revision)} were started, and not {pods}")
        require(disk != "disk" or (self.rows.exists() and self.rows.read_text() == ROWS), "the volume's data is gone")
        require(self.field("pvc/data", ".status.phase") == "Bound", "the claim has lost its volume")
        require(base64.b64decode(self.field("secret/login", ".data.password")) == b"generated", "the operator's password has changed")
        wait_until("the account's token", lambda: self.field("secret/ci", ".data.token"))

    def await_controllers(self) -> None:
        """Gives new work to each controller that could do harm. Their queues are in order, so they have seen all older work then."""
        self._canaries += 1
        name = f"canary{self._canaries}-{self.machine.home.parent.name}"
        gone = {"namespace": "proof", "name": "gone", "uid": "gone"}
        self.create(volume(self.disks / name, claimRef=gone), token(name, "default", uid="gone"), yearly(name), space="proof")
        self.shell(f"kubectl --namespace proof patch cronjob/{name} {LONG_AGO}")

        def has_acted() -> bool:
            names = self.shell("kubectl --namespace proof get pods,secrets,pv --output name")
            return re.findall(rf"^(\w+)/{name}", names, re.M) == ["pod"]

        wait_until("the controllers", has_acted)
        require(not (self.disks / name).exists(), "the controller manager deletes no data, so the checks cannot fail")

    def finish(self, pod: str) -> None:
        wait_until(f"the pod {pod}", lambda: f"pod/{pod}" in self.kubectl("get pods --output name"))
        name = next(line for line in self.kubectl("get pods --output name").split() if line.startswith(f"pod/{pod}"))
        self.kubectl(f"""patch {name} --subresource status --patch '{{"status":{{"phase":"Succeeded"}}}}'""")

    def set_policy(self, policy: str) -> None:
        self.kubectl(f"""patch pv disk --patch '{{"spec":{{"persistentVolumeReclaimPolicy":"{policy}"}}}}'""")

    def create(self, *items: Manifest, space: str = "shop") -> None:
        (self.machine.home / "objects.json").write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": items}))
        self.shell(f"kubectl --namespace {space} create --filename objects.json")

    def revision(self) -> int:
        return int(json.loads(self.shell("netcdctl get x --write-out json"))["header"]["revision"])

    def field(self, name: str, path: str) -> str:
        return self.kubectl(f"get {name} --ignore-not-found --output 'jsonpath={{{path}}}'")

    def kubectl(self, arguments: str) -> str:
        return self.shell(f"kubectl --namespace shop {arguments}")

    def shell(self, script: str) -> str:
        return self.machine.shell(f"set -o pipefail\n{KUBECONFIG}{connection()}export ETCDCTL_API=3\n{script}")

    def _pods_after(self, revision: int) -> list[str]:
        created = re.findall(r"revision (\d+)  CREATE pods/([a-z]+)", self.shell("netcdctl archive changes --namespace shop --only pods"))
        return sorted(name for at, name in created if int(at) > revision)


def export(shop: Shop, arguments: str, file: Path) -> tuple[str, str]:
    """Returns what netcdctl says, and the commands that apply the file."""
    said = shop.shell(f"netcdctl export {arguments} {file} --manifests 2>&1")
    return said, "\n".join(re.findall(r"^  (.*)", said, re.M)) or f"kubectl apply --filename {file}"


def apply_in_the_same_cluster(shop: Shop) -> None:
    said, apply = export(shop, "--namespace shop /registry/", shop.disks / "shop.yaml")
    _, apply_volume = export(shop, re.findall(r"For the old data, export (\S+)", said)[0], shop.disks / "disk.yaml")
    revision = shop.revision()
    shop.shell(apply)
    shop.require_after(revision, [])
    report("the export changes nothing in the namespace that it comes from")

    shop.set_policy("Retain")
    shop.shell("kubectl delete namespace/shop crd/dbs.example.com")
    shop.create(volume(shop.disks / "spare"))
    wait_until("the volume to be released", lambda: shop.field("pv/disk", ".status.phase") == "Released")
    revision = shop.revision()
    shop.shell("\n".join([re.findall(r"free it with: (.*)", said)[0].replace("NAME", "disk"), apply_volume, apply]))
    shop.require_after(revision, ["tool", "web"])
    report("by the printed steps, a deleted namespace gets its retained volume, and nothing that had finished runs again")

    shop.set_policy("Delete")
    shop.shell("kubectl delete namespace shop")
    wait_until("the volume to be deleted", lambda: not shop.rows.exists())
    revision = shop.revision()
    shop.shell(apply)
    shop.require_after(revision, ["tool", "web"], disk="spare")
    report("the claim of a deleted volume is bound to another")


def undo_changes(shop: Shop) -> None:
    shop.create(yearly("billing"))
    due = shop.kubectl(f"patch cronjob/billing {LONG_AGO} --output jsonpath={{.metadata.resourceVersion}}")
    shop.finish("billing")
    wait_until("the job to expire", lambda: not shop.kubectl("get jobs --output name"))
    for target in ("/registry/cronjobs/shop/billing --exact", "/registry/cronjobs/shop/"):
        shop.kubectl("set image cronjob/billing '*=wrong'")
        revision = shop.revision()
        shop.shell(f"netcdctl undo {target} --revision {due}")
        shop.require_after(revision, [])
        require(shop.field("cronjob/billing", "..image") == PAUSE["image"], "the cron job keeps the wrong image")

    shop.create(manifest("batch/v1", "Job", "report", spec=ONCE))
    running = shop.revision()
    shop.finish("report")
    wait_until("the job to finish", lambda: shop.field("job/report", ".status.completionTime"))
    shop.kubectl("delete pods --selector job-name=report")
    shop.kubectl("label job/report wrong=yes")
    shop.kubectl("scale deployment/web --replicas 0")
    wait_until("the pod to go", lambda: not shop.kubectl("get pods --selector app=web --output name"))
    revision, generation = shop.revision(), int(shop.field("deployment/web", ".metadata.generation"))
    for key in ("jobs/shop/report", "deployments/shop/web"):
        shop.shell(f"netcdctl undo /registry/{key} --exact --revision {running}")
    shop.require_after(revision, ["web"])
    require(not shop.field("job/report", ".metadata.labels.wrong"), "the job keeps the wrong label")
    require(int(shop.field("deployment/web", ".status.observedGeneration")) > generation, "the generation has not risen")
    report("the undo of a cron job and of a job runs nothing again, and that of a deployment raises its generation")


def undo_encrypted(shop: Shop) -> None:
    shop.kubectl("create poddisruptionbudget web --selector app=web --min-available 1")
    revision = shop.revision()
    shop.kubectl("""patch secret/login --patch '{"stringData":{"password":"wrong"}}'""")
    shop.kubectl("label poddisruptionbudget/web wrong=yes")
    shop.shell(f"netcdctl undo /registry/secrets/shop/login --exact --revision {revision}")
    undo = f"netcdctl undo /registry/poddisruptionbudgets/shop/web --exact --revision {revision}"
    require("cannot keep its live status" in shop.shell(f"! {undo} 2>&1"), "an encrypted status was rewound")
    shop.shell(f"{undo} --allow-conflicts")
    shop.require_after(revision, [])
    report("an encrypted Secret is undone, and an encrypted object with a status only if asked")


def undo_deletion(shop: Shop) -> None:
    shop.set_policy("Delete")
    undo_volume = f"netcdctl undo /registry/persistentvolumes/disk --exact --revision {shop.revision()}"
    shop.set_policy("Retain")
    shop.shell("kubectl delete namespace shop")
    require("would delete the data" in shop.shell(f"! {undo_volume} 2>&1"), "a released volume has got the policy Delete")
    revision = shop.revision()
    shop.shell("netcdctl undo /registry/ --namespace shop")
    restart_controllers(shop.machine)
    shop.require_after(revision, ["tool", "web"])
    shop.shell(undo_volume)
    shop.require_after(revision, ["tool", "web"])
    require(shop.field("pv/disk", ".spec.persistentVolumeReclaimPolicy") == "Delete", "the volume is not as it was")
    report("a deleted namespace comes back with its data, and its volume gets the policy Delete only after that")


def encrypting_flags(work: Path) -> dict[str, list[str]]:
    provider = {"aesgcm": {"keys": [{"name": "proof", "secret": base64.b64encode(os.urandom(32)).decode()}]}}
    (work / "encryption.json").write_text(json.dumps({
        "apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration",
        "resources": [{"resources": ["secrets", "poddisruptionbudgets.policy"], "providers": [provider]}]}))
    return FLAGS | {"kube-apiserver": [*FLAGS["kube-apiserver"], f"--encryption-provider-config={work}/encryption.json"]}


def run(first: Machine, second: Machine, disks: Path) -> None:
    old = Shop(first, disks)
    old.install()
    _, apply = export(old, "/registry/", disks / "all.yaml")
    apply_in_the_same_cluster(old)
    first.check_pods()
    first.stop()

    new = Shop(second, disks)
    new.rows.parent.mkdir()
    new.rows.write_text(ROWS)  # As when the export was made.
    new.shell(apply)
    new.require_after(0, ["tool", "web"])
    report("a new cluster takes the export of the whole old one, binds the claim, and keeps the data")
    undo_changes(new)
    undo_encrypted(new)
    undo_deletion(new)
    second.check_pods()


def main() -> None:
    # One machine runs after the other, at the same address.
    with (scenario() as arguments,
          Machine(1, arguments.work / "old", arguments.netcd, extra_flags=FLAGS) as first,
          Machine(1, arguments.work / "new", arguments.netcd, extra_flags=encrypting_flags(arguments.work)) as second,
          tempfile.TemporaryDirectory(dir="/tmp") as disks):
        run(first, second, Path(disks))


if __name__ == "__main__":
    main()
