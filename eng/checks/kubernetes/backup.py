"""Deletes a namespace, and brings it back from the continuous backup: by an undo, and by a restore."""

import os
import shutil
import time
from datetime import UTC, datetime
from pathlib import Path

from api import Api, send
from machine import EXTRA_FLAGS, Machine, require, wait_until
from proof import connect
from scenario import report, scenario
from undo import CONTROLLER_FLAGS, KUBECONFIG, UndoProof, encrypt_secrets

NAMESPACE = "/api/v1/namespaces/proof"
CONFIG_MAP = f"{NAMESPACE}/configmaps/precious"


def prove(machine: Machine, backup: Path) -> None:
    netcdctl, pki = os.environ["NETCDCTL_PROGRAM"], "/etc/kubernetes/pki/etcd"
    machine.follow("A new cluster with stacked members")
    api = connect(machine)
    machine.follow("Turn on the backup", lambda commands: commands.replace("/mnt/netcd-backup", str(backup)))
    require(f'"mountPath": "{backup}"' in machine.started_manifests()["etcd"], "the member's pod does not mount the backup")
    wait_until("the API server", lambda: machine.shell(f"{KUBECONFIG}kubectl get --raw /readyz || true") == "ok")
    UndoProof(machine, api, backup, job_image=None).run()
    created = api.call("POST", f"{NAMESPACE}/configmaps", {"metadata": {"name": "precious"}, "data": {"a": "1"}})
    moment = f"--backup-url {backup} --at {datetime.now(UTC).isoformat(timespec='milliseconds')}"
    time.sleep(1)
    delete_namespace(api)
    wait_until("the deletion in the backup", lambda: "DELETE" in machine.shell(
        f"{netcdctl} archive changes /registry/namespaces/proof --backup-url {backup}"))

    for prefix in ("/registry/namespaces/proof --exact", "/registry/configmaps/proof/"):
        machine.shell(
            f"{netcdctl} --endpoints https://{machine.address}:2379 --ca-file {pki}/ca.crt --cert-file {pki}/healthcheck-client.crt "
            f"--key-file {pki}/healthcheck-client.key undo {prefix} {moment}")
    require_back(api, created["metadata"]["uid"])
    report("the undo has brought the namespace back")

    delete_namespace(api)
    manifest, process = machine.config / "manifests/etcd.yaml", machine.process_id("etcd")
    manifest.rename(machine.home / "etcd.yaml")
    wait_until("the member to stop", lambda: not Path(f"/proc/{process}").exists())
    machine.shell(f"{netcdctl} restore {moment} --output-dir new --initial-cluster {machine.name}=https://{machine.address}:2380")
    shutil.rmtree(machine.home / "etcd/member")
    (machine.home / "new" / machine.name / "member").rename(machine.home / "etcd/member")
    (machine.home / "etcd.yaml").rename(manifest)
    require_back(api, created["metadata"]["uid"])
    report("the restore has brought it back too, under the same API server")


def delete_namespace(api: Api) -> None:
    api.call("DELETE", NAMESPACE)
    wait_until("the namespace to go", lambda: send(api.connect(), "GET", NAMESPACE)[0] == 404)


def require_back(api: Api, uid: str) -> None:
    wait_until("the API server's cache to have it", lambda: uid in send(api.connect(), "GET", f"{CONFIG_MAP}?resourceVersion=0")[1])
    require(api.call("GET", NAMESPACE)["status"]["phase"] == "Active", "the namespace is not active")
    require(api.call("PATCH", CONFIG_MAP, {"data": {"b": "2"}})["data"] == {"a": "1", "b": "2"}, "the config map has other data")


def main() -> None:
    with scenario() as arguments:
        backup = arguments.work / "backup"
        backup.mkdir()
        flags = encrypt_secrets(arguments.work, EXTRA_FLAGS | CONTROLLER_FLAGS)
        with Machine(1, arguments.work, arguments.netcd, extra_flags=flags) as machine:
            prove(machine, backup)
            machine.check_pods()


if __name__ == "__main__":
    main()
