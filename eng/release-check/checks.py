"""The checks of a release. Among those with the same need, the longest come first."""

import platform
import re
from dataclasses import replace
from pathlib import Path

import samples
from check import EVERY_FILE, Check, Need

TARGET = "linux-arm64" if platform.machine() == "aarch64" else "linux-x64"
NATIVE = f"artifacts/native/{TARGET}"
LONG = ("node", "kubernetes-soak", "soak", "disasters", "simulator", "alerts", "operator-search", "load-search", "random", "wine", "full",
        "large-backup", "client-runtimes")

SERVER = "src/internal/Netcd.Server"
RUNTIME = ("global.json", "src/NativeProgram.props", "Directory.Packages.props")
STORE = ("src/internal/Netcd.Mvcc/", "src/internal/Netcd.Disk/")
SUBJECTS = {
    "kubernetes-soak": (*STORE, "src/internal/Netcd.Api.V3/", "src/internal/Netcd.Http/", f"{SERVER}/Memory/", f"{SERVER}/Snapshots/"),
    "alerts": ("packaging/monitoring/", "src/internal/Netcd.Api/Metrics/", f"{SERVER}/Metrics/", f"{SERVER}/Counters/",
               "src/Netcd.Ctl/Tools/Diagnosis/"),
    "wine": ("src/internal/Netcd.Platform/", "src/internal/Netcd.Disk/", "src/Netcd/Hosting/", "src/Netcd/Logging/", "src/Netcd/Tls/"),
    "full": ("src/internal/Netcd.Mvcc/", f"{SERVER}/Quotas/"),
    "large-backup": (*STORE, f"{SERVER}/Backup/", "src/internal/Netcd.S3/", "src/Netcd.Ctl/Tools/Archive/",
                     "src/Netcd.Ctl/Tools/Recovery/"),
    "client-runtimes": ("src/Netcd.Client", "src/Netcd.Extensions.", "src/Netcd.Embedded/", "src/internal/SharedSource/", "proto/"),
}
KUBERNETES = ("eng/kubernetes", "eng/capacity/connection.py", "docs/kubernetes.md")
# No program is built from these, so a change repeats only the checks that read them.
NO_PRODUCT = ("docs/", "tests/", "bench/", "samples/", ".github/", "README", "CHANGELOG.md", "CONTRIBUTING.md", "SECURITY.md",
              "eng/release-check", "eng/test.sh", "eng/stress.sh", "eng/compare-release.sh", "eng/fuzz", "eng/lint")


def list_sources(*projects: str) -> tuple[str, ...]:
    """Returns the folders of test projects, and what their project files take from other tests."""
    texts = " ".join(file.read_text() for project in projects for file in Path(project).glob("*.csproj"))
    sources = {f"{project}/" for project in projects} | {"tests/Directory.", "tests/HangWatchdog.cs"}
    for path in re.findall(r'[";]\.\./([A-Za-z][^";*]*)', texts):
        sources.update(list_sources(f"tests/{Path(path).parent}") if path.endswith(".csproj") else [f"tests/{path}"])
    return tuple(sorted(sources))


def run_tests(selection: str, project: str = "tests/Netcd.EndToEnd.Tests") -> tuple[str, ...]:
    return (f"dotnet test {project} --no-build --filter '{selection}' --logger trx --results-directory \"$RESULTS\"",
            '/usr/bin/python3 eng/sum-test-results.py "$RESULTS"')


def named(*parts: str) -> str:
    return "|".join(f"FullyQualifiedName~{part}" for part in parts)


def without(*parts: str) -> str:
    return "".join(f"&FullyQualifiedName!~{part}" for part in parts)


def on_kubernetes(name: str, need: Need, arguments: str, *inputs: str) -> Check:
    return Check(name, need, (f"eng/kubernetes.sh {arguments}",), (*KUBERNETES, *inputs))


def list_checks(is_exhaustive: bool) -> list[Check]:
    def sample(arguments: list[str]) -> str:
        return "" if is_exhaustive else " ".join(arguments)

    end_to_end = list_sources("tests/Netcd.EndToEnd.Tests")
    large_backup = "A_large_store_is_archived"
    simulator = "The_seeds_of_this_commit_pass"
    checks = [
        Check("tools", Need.SET_UP, (
            "eng/install-test-tools.sh nghttp2-client podman qemu-system-x86 qemu-user runc skopeo strace umoci",
            "eng/etcd35.sh", "eng/azurite.sh", "eng/debian-root.sh", "eng/build-release.sh",
            "[ -x artifacts/seaweedfs/bin/weed ] || micromamba create --yes --quiet --prefix \"$PWD/artifacts/seaweedfs\" "
            "--override-channels --channel conda-forge seaweedfs"), is_repeated=True),
        # The packages name their commit.
        Check("package", Need.SET_UP, (f"NETCD_REUSE_NATIVE=1 eng/package.sh image rpm {TARGET} # {samples.git('rev-parse', 'HEAD')[0]}",),
              NO_PRODUCT, outputs=("artifacts/packages/SHA256SUMS", f"{NATIVE}/netcd", f"{NATIVE}/netcdctl")),
        Check("build", Need.SET_UP, ("dotnet build netcd.slnx", "eng/run.sh --version"), is_repeated=True),

        Check("disasters", Need.CORE, run_tests(named("Netcd.Simulation.Disasters."), "tests/Netcd.Simulation"),
              list_sources("tests/Netcd.Simulation")),
        Check("simulator", Need.CORE, run_tests(named(simulator), "tests/Netcd.Simulation"), list_sources("tests/Netcd.Simulation")),

        Check("last-release", Need.DISK, ("eng/last-release.sh",), ("eng/last-release.sh",)),
        Check("wine", Need.DISK, ("eng/wine.sh",), ("eng/wine",)),
        Check("large-backup", Need.DISK, run_tests(named(large_backup)), end_to_end),
        Check("replace", Need.DISK, ("NETCD_NO_BUILD=1 eng/replace.sh",), (*end_to_end, "eng/replace.sh")),
        Check("client-runtimes", Need.DISK, ('eng/client-runtimes.sh "$NETCD_PROGRAM"',), ("eng/client-runtimes",)),

        on_kubernetes("kubernetes-soak", Need.TIME, "soak"),
        # Some of these tests have real deadlines, which they miss at the lowest priority.
        Check("random", Need.TIME, run_tests(
            f"Tier!=Release&({named(*samples.list_random_classes())}){without('.Disasters.', '.EndToEnd.Tests.')}", "netcd.slnx"),
            list_sources(*samples.list_random_projects())),
        Check("alerts", Need.TIME, run_tests(named("EndToEnd.Tests.Alerts.")), (*end_to_end, "docs/runbooks.md")),
        Check("backup", Need.TIME, run_tests(named("EndToEnd.Tests.Backup.") + without(large_backup)), end_to_end),
        Check("operator-search", Need.TIME, ('eng/operator-search.sh "$NETCD_PROGRAM"',), ("eng/operator-search",)),
        Check("chaos", Need.TIME, tuple(f"NETCD_NO_BUILD=1 eng/chaos.sh {flags} --seconds 300" for flags in (
            "--seed 141", "--seed 3 --etcds 2")), (*end_to_end, "eng/chaos.sh")),
        on_kubernetes("full", Need.TIME, "full"),
        Check("upgrade", Need.TIME, ("NETCD_NO_BUILD=1 eng/upgrade-check.sh",), (*end_to_end, "eng/upgrade-check.sh")),
        on_kubernetes("kubernetes", Need.TIME, ""),
        Check("undo", Need.TIME, tuple(f"eng/kubernetes.sh {scenario}" for scenario in (
            "backup", "mistakes etcd", "mistakes netcd", "controllers", "past", "trial", "agent")),
            (*KUBERNETES, "docs/undo.md", "docs/past.md", "docs/trial.md", "docs/backup-agent.md",
             "packaging/netcd-backup-agent.yaml", "packaging/agent-chart")),
        Check("soak", Need.TIME, run_tests(named("SoakTests", "Faults.KillTests")), end_to_end),
        Check("recover", Need.TIME, run_tests(named("DisasterSampleTests"), "tests/Netcd.Ctl.Tests"),
              list_sources("tests/Netcd.Ctl.Tests")),
        on_kubernetes("burst", Need.TIME, "burst"),
        on_kubernetes("tenants", Need.TIME, "tenants"),
        Check("old-linux", Need.TIME, ("eng/old-linux.sh",), ("eng/old-linux.sh",)),

        # Its builds and simulations make other tests miss their deadlines, and miss their own beside other checks.
        Check("packages", Need.MACHINE, run_tests("Tier=Release" + without(
            "SoakTests", "Cluster.Releases.", "EndToEnd.Tests.Alerts.", "EndToEnd.Tests.Backup.", "Netcd.Simulation.Disasters.",
            "DisasterSampleTests", simulator), "netcd.slnx"), (EVERY_FILE,)),
        on_kubernetes("compose", Need.MACHINE, "compose"),
        Check("capacity", Need.MACHINE, ("eng/capacity.sh",), ("eng/capacity",)),
        # One of etcd's tests starts etcdctl 400 times within its own limit of 60 s.
        Check("etcd-e2e", Need.MACHINE, ("eng/etcd-e2e.sh",), ("eng/etcd-e2e.sh", "docs/dev/differences.md")),
        Check("load-search", Need.MACHINE, (f'eng/load-search.sh "$NETCD_PROGRAM" {sample(samples.list_load_seeds())}',),
              ("eng/load-search",)),
        on_kubernetes("node", Need.MACHINE, f"node {sample(samples.list_node_scenarios())}",
                      "docs/helm.md", "docs/bitnami.md", "docs/undo.md"),
    ]
    subjects = {} if is_exhaustive else {name: (*folders, *RUNTIME) for name, folders in SUBJECTS.items()}
    return [replace(check, is_long=check.name in LONG, subject=subjects.get(check.name, ())) for check in checks]
