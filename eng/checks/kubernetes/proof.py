"""Runs the scenarios of run.sh, inside its namespaces."""

import argparse
import json
import os
import shutil
from collections.abc import Callable

from api import Api
from load import Load
from machine import ETCD_VERSION, Machine, require, three_machines, wait_until, with_etcd
from members import Members
from mirror import Mirror
from scenario import report, scenario

DEPLOYMENT = "/apis/apps/v1/namespaces/proof/deployments"
WRITES_PER_STEP = 150


def stacked(machines: list[Machine]) -> None:
    machines[0].follow("A new cluster with stacked members")
    Members(machines[:1]).check()
    require(machines[0].runs_netcd(), "the member is no netcd")
    check_control_plane(connect(machines[0]))


def external(machines: list[Machine]) -> None:
    start_external(machines, edit=str)
    report("kubeadm accepts netcd as an external etcd")
    Members(machines).check()
    check_control_plane(connect(machines[0]))


def certificates(machines: list[Machine]) -> None:
    """Two netcds and an etcd start from the files of "netcdctl cert", and the API server gets one of its client certificates."""
    first, netcdctl = machines[0], os.environ["NETCDCTL_PROGRAM"]
    cluster = ",".join(f"{machine.name}=https://{machine.address}:2380" for machine in machines)
    first.shell(f'"{netcdctl}" cert init --initial-cluster {cluster} --install-root "$HOME/certs/members" --data-root /var/lib/etcd')
    first.follow("With netcdctl's certificates", lambda commands: commands.replace("netcdctl", f'"{netcdctl}"'))
    for machine, image in zip(machines, ("netcd", "netcd", "upstream")):
        settings = first.home / "certs/members" / machine.name / "netcd.yml"
        settings.write_text(settings.read_text() + "heartbeat-interval: 250\nelection-timeout: 5000\n")  # For a busy machine.
        container = {"name": "etcd", "image": f"registry.example.com/{image}/etcd", "command": ["etcd", "--config-file", str(settings)]}
        pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "etcd"}, "spec": {"containers": [container]}}
        (machine.config / "manifests/etcd.yaml").write_text(json.dumps(pod))
    client = "certs/clients/kube-apiserver"
    curl = f"curl -fsS --cacert {client}/client-ca.pem --cert {client}/client.pem --key {client}/client-key.pem"
    for machine in machines:
        first.shell(f"{curl} --retry 60 --retry-delay 1 --retry-all-errors https://{machine.address}:2379/health")
    start_control_plane(first)
    api = connect(first)
    check_control_plane(api)

    first.shell(f'"{netcdctl}" cert renew')
    process = first.process_id("kube-apiserver")
    with (first.config / "manifests/kube-apiserver.yaml").open("a") as manifest:
        manifest.write("# A change restarts the pod, so that it meets the renewed certificates.\n")
    first.shell(f"while kill -0 {process}; do sleep 1; done\n"
                "until kubectl --kubeconfig /etc/kubernetes/super-admin.conf get --raw /readyz; do sleep 1; done")
    api.check_lists()
    report("the API server accepts the certificates of netcdctl cert, also after a renewal")


def replace(machines: list[Machine]) -> None:
    start_external(machines, edit=with_etcd)
    api, members = connect(machines[0]), Members(machines)
    check_control_plane(api)
    cache_fills = api.metric("apiserver_watch_cache_initializations_total")
    require(cache_fills > 0, "the API server does not count how often it fills its caches")
    load = Load(api)
    for heading, program in (("Replace a member", "netcd"), ("Go back to etcd", f"etcd {ETCD_VERSION}")):
        for number, machine in enumerate(machines):
            machine.follow(heading)
            members.move_leader(machines[(0, 2, 1)[number]])  # Each program leads a mixed cluster in each direction.
            load.wait_for_writes(WRITES_PER_STEP)
            revision, compacted = members.check()
            scale(api, replicas=number + 2)
            fills = api.metric("apiserver_watch_cache_initializations_total")
            require(fills == cache_fills, f"the API server listed again for {fills - cache_fills:.0f} of its watches")
            report(f"{machine.name} runs {program}: equal hashes at revision {revision} (compacted: {compacted}), no watch listed again")
        api.check_lists()
        report(f"on {program} alone, consistent lists come from the cache, and streaming lists work")

    finish(load, members, machines)


def finish(load: Load, members: Members, machines: list[Machine]) -> None:
    versions = load.finish()
    for machine in machines:
        stored = members.read_versions(machine, "/registry/configmaps/proof/")
        require(stored == versions, f"{machine.name} and the watches disagree on {set(stored.items()) ^ set(versions.items())}")
    report(f"all {len(load.acknowledged)} acknowledged writes reached each watch and member; {len(load.failures)} requests failed")
    for failure in load.failures[:5]:
        report(f"  {failure}")


def kubeadm(machines: list[Machine]) -> None:
    first, second, third = machines
    endpoint = f"controlPlaneEndpoint: {first.address}:6443\netcd:\n"
    first.follow("A new cluster with stacked members", lambda commands: with_etcd(commands).replace("etcd:\n", endpoint))
    require(not first.runs_netcd(), "kubeadm did not install etcd")
    api = connect(first)
    mirror = Mirror(api, machines)
    try:
        first.shell("kubeadm init phase upload-config kubelet --config kubeadm.yaml")
        first.follow("Replace a member")
        load = Load(api)
        join(second, first)
        require(not second.runs_netcd(), f"{second.name} runs netcd before kubeadm was told")
        Members(machines[:2]).check()
        report(f"kubeadm join has added etcd {ETCD_VERSION} to a netcd")

        first.follow("Tell kubeadm")
        join(third, first)
        second.follow("Replace a member")
        members = Members(machines)
        members.check()
        require(all(machine.runs_netcd() for machine in machines), "a member is no netcd")
        report("kubeadm join has added a netcd to both; all three run netcd")

        first.follow("Tell kubeadm", lambda commands: commands.replace("3.6.14-1", "3.6.14-2"))
        for machine in machines:
            process = machine.process_id("etcd")
            command = "apply $(command kubeadm version --output short) --yes" if machine is first else "node"
            output = machine.shell(f"kubeadm upgrade {command} --skip-phases preflight,kubelet-config,addon,post-upgrade")
            require('Component "etcd" upgraded successfully' in output, f"kubeadm left the member alone:\n{output}")
            require("/netcd/etcd:3.6.14-2" in machine.started_manifests()["etcd"], f"{machine.name} lacks the new image")
            require(machine.process_id("etcd") != process and machine.runs_netcd(), f"{machine.name} runs no new netcd")
            load.wait_for_writes(WRITES_PER_STEP // 5)
            report(f"kubeadm upgrade {command.split()[0]} has restarted {machine.name}: equal hashes at revision {members.check()[0]}")

        finish(load, members, machines)
    finally:
        mirror.stop()


def join(machine: Machine, first: Machine) -> None:
    """Runs "kubeadm join --control-plane" without the phases that need a real kubelet."""
    for name in ("ca.crt", "ca.key", "sa.key", "sa.pub", "front-proxy-ca.crt", "front-proxy-ca.key", "etcd/ca.crt", "etcd/ca.key"):
        (machine.config / "pki" / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(first.config / "pki" / name, machine.config / "pki" / name)
    (machine.home / "join.yaml").write_text(json.dumps({
        "apiVersion": "kubeadm.k8s.io/v1beta4",
        "kind": "JoinConfiguration",
        "discovery": {"file": {"kubeConfigPath": str(first.config / "super-admin.conf")}},
        "controlPlane": {"localAPIEndpoint": {"advertiseAddress": machine.address}},
        "nodeRegistration": {"name": machine.name, "criSocket": f"unix://{machine.home}/no-runtime.sock"},
    }))
    output = machine.shell(
        "command kubeadm join --config join.yaml --v 1 --skip-phases "
        "preflight,kubelet-start,kubelet-wait-bootstrap,wait-control-plane,control-plane-join/mark-control-plane\n"
        f"command kubeadm init phase kubeconfig kubelet --node-name {machine.name} --apiserver-advertise-address {first.address} "
        "--kubernetes-version $(command kubeadm version --output short)")
    require("Announced new etcd member joining" in output, f"kubeadm added no member:\n{output}")


def start_external(machines: list[Machine], edit: Callable[[str], str]) -> None:
    machines[0].follow("The certificate authority")
    for machine in machines[1:]:
        shutil.copytree(machines[0].config / "pki/etcd", machine.config / "pki/etcd")
    for machine in machines:
        machine.follow("The members", edit)
    for machine in machines:
        wait_until(f"the probes of {machine.name}", machine.passes_probes)
    start_control_plane(machines[0])


def start_control_plane(machine: Machine) -> None:
    machine.follow("The control plane")
    preflight = (machine.home / "preflight.log").read_text()
    require("validating the external etcd version" in preflight, f"kubeadm did not check the version:\n{preflight}")
    require("ExternalEtcd" not in preflight, "kubeadm refuses the members:\n" + "\n".join(
        line for line in preflight.splitlines() if "ExternalEtcd" in line))


def connect(machine: Machine) -> Api:
    api = Api(machine)
    api.call("POST", "/api/v1/namespaces", {"metadata": {"name": "proof"}})
    return api


def check_control_plane(api: Api) -> None:
    labels = {"app": "proof"}
    template = {"metadata": {"labels": labels}, "spec": {"containers": [{"name": "none", "image": "none"}]}}
    api.call("POST", DEPLOYMENT, {"metadata": {"name": "proof"}, "spec": {"selector": {"matchLabels": labels}, "template": template}})
    scale(api, replicas=1)
    api.check_lists()
    report("the controller manager works, consistent lists come from the cache, and streaming lists work")


def scale(api: Api, replicas: int) -> None:
    """Checks that the controller manager's watches and writes work. The pods are never scheduled."""
    api.call("PATCH", f"{DEPLOYMENT}/proof", {"spec": {"replicas": replicas}})
    wait_until(f"{replicas} pods", lambda: len(api.call("GET", "/api/v1/namespaces/proof/pods")["items"]) == replicas)


def main() -> None:
    proofs = {proof.__name__: proof for proof in (stacked, external, certificates, replace, kubeadm)}
    parser = argparse.ArgumentParser(prog="eng/checks/kubernetes/run.sh")
    parser.add_argument("scenario", nargs="*", help=f"{', '.join(proofs)}; default: all")
    with scenario(parser) as arguments:
        if unknown := set(arguments.scenario) - proofs.keys():
            parser.error(f"no scenario {unknown.pop()}: choose from {', '.join(proofs)}")
        for name in dict.fromkeys(arguments.scenario or proofs):
            report(f"== {name}")
            with three_machines(arguments.work / name, arguments.netcd) as machines:
                proofs[name](machines)
                for machine in machines:
                    machine.check_pods()


if __name__ == "__main__":
    main()
