"""The checks of a release, and the few that compare a change with the last release.

Among those with the same need, the longest come first.
"""

import platform
import re
import shlex
from dataclasses import replace
from pathlib import Path

import samples
from check import EVERY_FILE, Check, Need
from subjects import SUBJECTS

TARGET = "linux-arm64" if platform.machine() == "aarch64" else "linux-x64"
NATIVE = f"artifacts/native/{TARGET}"
END_TO_END = "tests/Netcd.EndToEnd.Tests"
UPGRADE = "A_netcd_cluster_upgrades_member_by_member"
LONG = ("node", "kubernetes-soak", "soak", "disasters", "simulator", "alerts", "operator-search", "load-search", "random", "wine", "full",
        "large-backup", "client-runtimes")

OPERATOR_SEEDS = "42 3 50 2 44 13 398 171 21 132 59 6 30 14 25 31"  # Together they have every procedure. The longest are first.
LOAD_SEEDS = "12 21 60 61 83 89 1001-1004"

KUBERNETES = ("eng/checks/kubernetes/", "eng/checks/capacity/connection.py", "docs/kubernetes.md")
# No program is built from these, so a change repeats only the checks that read them.
NO_PRODUCT = ("docs/", "tests/", "bench/", "samples/", ".github/", "README", "CHANGELOG.md", "CONTRIBUTING.md", "SECURITY.md",
              "eng/check.sh", "eng/checks/runner/", "eng/checks/fuzz/", "eng/test.sh", "eng/stress.sh", "eng/lint.sh", "eng/tools/lint/")


def list_sources(*projects: str) -> tuple[str, ...]:
    """Returns the folders of test projects, and what their project files take from other tests."""
    texts = " ".join(file.read_text() for project in projects for file in Path(project).glob("*.csproj"))
    sources = {f"{project}/" for project in projects} | {"tests/Directory.", "tests/HangWatchdog.cs"}
    for path in re.findall(r'[";]\.\./([A-Za-z][^";*]*)', texts):
        sources.update(list_sources(f"tests/{Path(path).parent}") if path.endswith(".csproj") else [f"tests/{path}"])
    return tuple(sorted(sources))


def run_tests(selection: str, project: str = END_TO_END) -> tuple[str, ...]:
    return (f"dotnet test {project} --no-build --filter '{selection}' --logger trx --results-directory \"$RESULTS\"",
            '/usr/bin/python3 eng/sum-test-results.py "$RESULTS"')


def named(*parts: str) -> str:
    return "|".join(f"FullyQualifiedName~{part}" for part in parts)


def without(*parts: str) -> str:
    return "".join(f"&FullyQualifiedName!~{part}" for part in parts)


def on_kubernetes(name: str, need: Need, arguments: str, *inputs: str) -> Check:
    return Check(name, need, (f"eng/checks/kubernetes/run.sh {arguments}",), (*KUBERNETES, *inputs))


def from_folder(name: str, need: Need, arguments: str = "", *inputs: str) -> Check:
    return Check(name, need, (f"eng/checks/{name}/run.sh {arguments}",), (f"eng/checks/{name}/", *inputs))


def beside_release(name: str, test: str, release: str) -> Check:
    return Check(name, Need.TIME, (f"export NETCD_OLDER_COMMIT={shlex.quote(release)}", *run_tests(named(test))), list_sources(END_TO_END))


def list_quick_checks(release: str) -> list[Check]:
    commit = shlex.quote(release)
    programs = f'--released "$(eng/tools/build-release.sh {commit})/netcd" "$NETCD_PROGRAM"'
    return [
        Check("tools", Need.SET_UP, ("eng/install-test-tools.sh strace", "eng/tools/etcd35.sh"), is_repeated=True),
        Check("release", Need.SET_UP, (f"eng/tools/build-release.sh {commit}",), is_repeated=True),
        Check("binaries", Need.SET_UP, (f"NETCD_REUSE_NATIVE=1 eng/package.sh --publish-only {TARGET}",), NO_PRODUCT, is_repeated=True),
        Check("build", Need.SET_UP, (f"dotnet build {END_TO_END} -p:RunAnalyzers=false",), is_repeated=True),

        from_folder("operator-search", Need.TIME, f"{programs} {OPERATOR_SEEDS}"),
        beside_release("same-state", "SameStateTests", release),
        beside_release("upgrade", UPGRADE, release),

        from_folder("load-search", Need.MACHINE, f"{programs} {LOAD_SEEDS}"),
        from_folder("capacity", Need.MACHINE, f"{commit} --only 'without TLS,watches,v3 keys,new member' --rounds 3"),
    ]


def list_release_checks(is_exhaustive: bool) -> list[Check]:
    def sample(arguments: list[str]) -> str:
        return "" if is_exhaustive else " ".join(arguments)

    end_to_end = list_sources(END_TO_END)
    large_backup = "A_large_store_is_archived"
    simulator = "The_seeds_of_this_commit_pass"
    checks = [
        Check("tools", Need.SET_UP, (
            "eng/install-test-tools.sh nghttp2-client podman qemu-system-x86 qemu-user runc skopeo strace umoci",
            "eng/tools/etcd35.sh", "eng/tools/azurite.sh", "eng/debian-root.sh", "eng/tools/build-release.sh",
            "[ -x artifacts/seaweedfs/bin/weed ] || micromamba create --yes --quiet --prefix \"$PWD/artifacts/seaweedfs\" "
            "--override-channels --channel conda-forge seaweedfs"), is_repeated=True),
        # The packages name their commit.
        Check("package", Need.SET_UP, (f"NETCD_REUSE_NATIVE=1 eng/package.sh image rpm {TARGET} # {samples.git('rev-parse', 'HEAD')[0]}",),
              NO_PRODUCT, outputs=("artifacts/packages/SHA256SUMS", f"{NATIVE}/netcd", f"{NATIVE}/netcdctl")),
        Check("build", Need.SET_UP, ("dotnet build netcd.slnx", "eng/run.sh --version"), is_repeated=True),

        Check("disasters", Need.CORE, run_tests(named("Netcd.Simulation.Disasters."), "tests/Netcd.Simulation"),
              list_sources("tests/Netcd.Simulation")),
        Check("simulator", Need.CORE, run_tests(named(simulator), "tests/Netcd.Simulation"), list_sources("tests/Netcd.Simulation")),

        from_folder("last-release", Need.DISK),
        from_folder("wine", Need.DISK),
        Check("large-backup", Need.DISK, run_tests(named(large_backup)), end_to_end),
        Check("replace", Need.DISK, ("NETCD_NO_BUILD=1 eng/checks/replace/run.sh",), (*end_to_end, "eng/checks/replace/")),
        from_folder("client-runtimes", Need.DISK, '"$NETCD_PROGRAM"'),

        on_kubernetes("kubernetes-soak", Need.TIME, "soak"),
        # Some of these tests have real deadlines, which they miss at the lowest priority.
        Check("random", Need.TIME, run_tests(
            f"Tier!=Release&({named(*samples.list_random_classes())}){without('.Disasters.', '.EndToEnd.Tests.')}", "netcd.slnx"),
            list_sources(*samples.list_random_projects())),
        Check("alerts", Need.TIME, run_tests(named("EndToEnd.Tests.Alerts.")), (*end_to_end, "docs/runbooks.md")),
        Check("backup", Need.TIME, run_tests(named("EndToEnd.Tests.Backup.") + without(large_backup)), end_to_end),
        from_folder("operator-search", Need.TIME, '"$NETCD_PROGRAM"'),
        Check("chaos", Need.TIME, tuple(f"NETCD_NO_BUILD=1 eng/chaos.sh {flags} --seconds 300" for flags in (
            "--seed 141", "--seed 3 --etcds 2")), (*end_to_end, "eng/chaos.sh")),
        on_kubernetes("full", Need.TIME, "full"),
        beside_release("upgrade", UPGRADE, samples.read_last_release()),
        on_kubernetes("kubernetes", Need.TIME, ""),
        Check("undo", Need.TIME, tuple(f"eng/checks/kubernetes/run.sh {scenario}" for scenario in (
            "backup", "mistakes etcd", "mistakes netcd", "controllers", "past", "trial", "agent")),
            (*KUBERNETES, "docs/undo.md", "docs/past.md", "docs/trial.md", "docs/backup-agent.md",
             "packaging/netcd-backup-agent.yaml", "packaging/agent-chart")),
        Check("soak", Need.TIME, run_tests(named("SoakTests", "Faults.KillTests")), end_to_end),
        Check("recover", Need.TIME, run_tests(named("DisasterSampleTests"), "tests/Netcd.Ctl.Tests"),
              list_sources("tests/Netcd.Ctl.Tests")),
        on_kubernetes("burst", Need.TIME, "burst"),
        on_kubernetes("tenants", Need.TIME, "tenants"),
        from_folder("old-linux", Need.TIME),

        # Its builds and simulations make other tests miss their deadlines, and miss their own beside other checks.
        Check("packages", Need.MACHINE, run_tests("Tier=Release" + without(
            "SoakTests", "Cluster.Releases.", "EndToEnd.Tests.Alerts.", "EndToEnd.Tests.Backup.", "Netcd.Simulation.Disasters.",
            "DisasterSampleTests", simulator), "netcd.slnx"), (EVERY_FILE,)),
        on_kubernetes("compose", Need.MACHINE, "compose"),
        from_folder("capacity", Need.MACHINE),
        # One of etcd's tests starts etcdctl 400 times within its own limit of 60 s.
        from_folder("etcd-e2e", Need.MACHINE, "", "docs/dev/differences.md"),
        from_folder("load-search", Need.MACHINE, f'"$NETCD_PROGRAM" {sample(samples.list_load_seeds())}'),
        on_kubernetes("node", Need.MACHINE, f"node {sample(samples.list_node_scenarios())}",
                      "docs/helm.md", "docs/bitnami.md", "docs/undo.md"),
    ]
    subjects = {} if is_exhaustive else SUBJECTS
    return [replace(check, is_long=check.name in LONG, subject=subjects.get(check.name, ())) for check in checks]
