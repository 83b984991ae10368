"""The scenario "node": the scenarios that need a real node."""

import argparse
from contextlib import ExitStack

from adoption import adopt_volumes, copy_volumes, start_from_snapshot_and_turn_tls_on
from api import Api
from chart import run_life_cycle
from dependency import check_as_dependency
from images import REGISTRY, VERSION
from limits import fill_small_member
from machine import EXTRA_FLAGS, MEMBER_VARIABLES, REPOSITORY, STATIC_PODS, Machine
from namespace import Namespace
from node import SERVICE_SUBNET, Node
from repair import repair_damaged_pods
from scenario import report, scenario
from static_pod import swap_static_pod
from undo import UndoProof, encrypt_secrets
from unit import boot_badly

# "unit" stops the kubelet, so it comes last.
SCENARIOS = ("dependency", "life", "repair", "adopt", "copy", "limits", "undo", "static-pod", "unit")
VOLUMES = 40
CUSTOM_KINDS = {"Certificate": "cert-manager.io", "ServiceMonitor": "monitoring.coreos.com", "PrometheusRule": "monitoring.coreos.com"}
FLAGS = EXTRA_FLAGS | {
    "kube-controller-manager": ["--leader-elect=false", "--node-monitor-grace-period=10m"],  # The node keeps its pods over a reset.
    "kube-scheduler": ["--leader-elect=false"],
}


def start_control_plane(machine: Machine) -> Api:
    (machine.home / "packaging").symlink_to(REPOSITORY / "packaging")
    networking = f"networking: {{serviceSubnet: {SERVICE_SUBNET}}}\netcd:\n"
    machine.follow("A new cluster with stacked members", lambda commands: commands.replace("etcd:\n", networking))
    api = Api(machine)
    for kind, group in CUSTOM_KINDS.items():
        schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
        api.call("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
            "metadata": {"name": f"{kind.lower()}s.{group}"},
            "spec": {"group": group, "scope": "Namespaced", "names": {"kind": kind, "plural": f"{kind.lower()}s"},
                     "versions": [{"name": "v1", "served": True, "storage": True, "schema": schema}]}})
    return api


def run(scenario: str, machine: Machine, api: Api, node: Node) -> None:
    spaces: list[Namespace] = []

    def enter(name: str) -> Namespace:
        spaces.append(Namespace(name, machine, api, node))
        return spaces[-1]

    if scenario == "dependency":
        check_as_dependency(enter("parent").shell)
    elif scenario == "life":
        run_life_cycle(enter("new"))
    elif scenario == "repair":
        repair_damaged_pods(enter("damaged"))
    elif scenario == "adopt":
        adopt_volumes(enter("old"))
    elif scenario == "copy":
        original = enter("original")
        store = start_from_snapshot_and_turn_tls_on(original)
        copy_volumes(original, store, enter("copy"))
    elif scenario == "limits":
        fill_small_member(enter("small"))
    elif scenario == "undo":
        UndoProof(machine, api, machine.home.parent / "backup", f"{REGISTRY}/netcd:{VERSION}").run()
    elif scenario == "static-pod":
        swap_static_pod(api, node)
    else:
        boot_badly(node)
    for space in spaces:
        space.delete()


def main() -> None:
    parser = argparse.ArgumentParser(prog="eng/checks/kubernetes/run.sh node")
    parser.add_argument("scenarios", nargs="*", help=f"of {', '.join(SCENARIOS)}; default: all")
    with scenario(parser) as arguments, ExitStack() as running:
        if unknown := set(arguments.scenarios) - set(SCENARIOS):
            parser.error(f"there is no scenario {min(unknown)}")
        variables = MEMBER_VARIABLES | {"ETCD_BACKUP_URL": str(arguments.work / "backup")}
        flags = encrypt_secrets(arguments.work, FLAGS)
        machine = running.enter_context(Machine(1, arguments.work, arguments.netcd, STATIC_PODS, variables, flags))
        api = start_control_plane(machine)
        node = Node(machine, api, arguments.work / "node")
        running.callback(node.stop)
        node.join()
        node.add_volumes(VOLUMES)
        for name in SCENARIOS:
            if name in (arguments.scenarios or SCENARIOS):
                report(f"== {name}")
                run(name, machine, api, node)


if __name__ == "__main__":
    main()
