"""A machine of the cluster: its own /etc/kubernetes and /var/lib/etcd, and a stand-in for its kubelet."""

import json
import os
import re
import subprocess
import threading
import time
import urllib.request
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any, Self

REPOSITORY = Path(__file__).resolve().parents[3]
KUBERNETES = REPOSITORY / "artifacts/kubernetes/bin"
ETCD = Path(os.environ["NETCD_ETCD"])
ETCD_VERSION = subprocess.run([ETCD / "etcd", "--version"], capture_output=True, text=True, check=True).stdout.split()[2]
HAS_FEATURE_GATES = int(ETCD_VERSION.split(".")[1]) >= 6
DEADLINE_SECONDS = 300
DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))
PODS = ("etcd", "kube-apiserver", "kube-controller-manager")
STATIC_PODS = (*PODS, "kube-scheduler", "netcd-backup-agent")

# Both etcd and netcd read these. Long timeouts tolerate a busy machine, and all corruption checks run often.
MEMBER_VARIABLES = {
    "ETCD_HEARTBEAT_INTERVAL": "250",
    "ETCD_ELECTION_TIMEOUT": "5000",
} | ({
    "ETCD_CORRUPT_CHECK_TIME": "5s",
    "ETCD_COMPACT_HASH_CHECK_TIME": "5s",
} if HAS_FEATURE_GATES else {
    "ETCD_EXPERIMENTAL_CORRUPT_CHECK_TIME": "5s",
    "ETCD_EXPERIMENTAL_COMPACT_HASH_CHECK_ENABLED": "true",
    "ETCD_EXPERIMENTAL_COMPACT_HASH_CHECK_TIME": "5s",
})
EXTRA_FLAGS = {
    "etcd": ["--feature-gates=CompactHashCheck=true"] if HAS_FEATURE_GATES else [],
    "kube-apiserver": ["--etcd-compaction-interval=30s"],
    "kube-controller-manager": ["--leader-elect-lease-duration=120s", "--leader-elect-renew-deadline=100s"],
}

# Runs "kubeadm init" without the phases that need a real kubelet. Preflight errors become warnings, since this is no real node.
PRELUDE = r"""
kubeadm() {
    local config=${*: -1}
    if [ "${*: -2:1}" = --config ]; then
        cat "$config" "$HOME/node.yaml" >"$config.node"
        set -- "${@:1:$#-1}" "$config.node"
    fi
    if [ "$1 $2" != "init --config" ]; then
        command kubeadm "$@"
        return
    fi
    command kubeadm init phase preflight "${@:2}" --dry-run --ignore-preflight-errors all --v 1 >"$HOME/preflight.log" 2>&1
    command kubeadm "$@" --skip-phases \
        preflight,kubelet-start,wait-control-plane,upload-config/kubelet,mark-control-plane,kubelet-finalize,addon,show-join-command
}
"""


class ProofError(Exception):
    """A claim does not hold."""


def require(condition: object, problem: str) -> None:
    if not condition:
        raise ProofError(problem)


def with_etcd(commands: str) -> str:
    """Puts the real etcd's image in place of netcd's. kubeadm chooses flags by its tag."""
    return re.sub(r"/netcd\n( *imageTag:) .*", rf"/upstream\n\1 {ETCD_VERSION}-0", commands)


def commands_below(heading: str, name: str = "kubernetes.md") -> str:
    """Returns the commands below a heading of the manual."""
    page = (REPOSITORY / "docs" / name).read_text()
    section = re.search(rf"^#+ {re.escape(heading)}\n(.*?)(?=^##|\Z)", page, re.M | re.S)
    blocks = re.findall(r"^```sh kubernetes\n(.*?)^```", section[1] if section else "", re.M | re.S)
    require(blocks, f"docs/{name} has no commands below '{heading}'")
    return "".join(blocks)


def wait_until(what: str, condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + DEADLINE_SECONDS
    while not condition():
        require(time.monotonic() < deadline, f"waited {DEADLINE_SECONDS} s for {what}")
        time.sleep(0.5)


class Machine:
    """Machines share one network namespace, so each has its own loopback address in place of 127.0.0.1."""

    def __init__(
        self, number: int, work: Path, netcd: Path, pods: tuple[str, ...] = PODS, member_variables: dict[str, str] = MEMBER_VARIABLES,
        extra_flags: dict[str, list[str]] = EXTRA_FLAGS, member_prefix: tuple[str, ...] = (),
    ) -> None:
        self.name, self.address, self._loopback = f"node{number}", f"192.0.2.{number}", f"127.0.0.{number}"
        self.home = work / self.name
        self.config = self.home / "kubernetes"
        self._netcd, self._member_prefix = netcd, member_prefix
        self._pod_names, self._member_variables, self._extra_flags = pods, member_variables, extra_flags
        self._pods: dict[str, tuple[str, subprocess.Popen[bytes]]] = {}
        self._specs: dict[str, Any] = {}
        self._started: dict[str, tuple[str, str]] = {}
        self.restarted_pods: tuple[str, ...] = ()  # The exit of any other pod fails the proof.
        self.exits = 0
        self._failure: Exception | None = None
        self._stopping = threading.Event()
        for folder in ("kubernetes/manifests", "etcd", "bin"):
            (self.home / folder).mkdir(parents=True, mode=0o700)
        (self.home / "bin/netcd").symlink_to(netcd)
        (self.home / "node.yaml").write_text("---\n" + json.dumps({
            "apiVersion": "kubeadm.k8s.io/v1beta4",
            "kind": "InitConfiguration",
            "localAPIEndpoint": {"advertiseAddress": self.address},
            "nodeRegistration": {"name": self.name, "criSocket": f"unix://{self.home}/no-runtime.sock"},
            "timeouts": {"kubernetesAPICall": f"{DEADLINE_SECONDS}s"},
        }))
        self._kubelet = threading.Thread(target=self._run_kubelet, daemon=True)
        self._kubelet.start()

    def follow(self, heading: str, edit: Callable[[str], str] = str) -> None:
        """Runs the commands below a heading of the manual."""
        self.shell(edit(commands_below(heading)).replace("127.0.0.1", self._loopback))

    def shell(self, script: str) -> str:
        """Runs commands on this machine, and returns their output."""
        try:
            done = subprocess.run(
                self._inside(["bash", "-euxc", PRELUDE + script]), cwd=self.home, env=self._variables(), capture_output=True, text=True,
                timeout=2 * DEADLINE_SECONDS)
        except subprocess.TimeoutExpired as late:
            raise ProofError(f"{self.name}: commands did not finish:\n{script}") from late
        with (self.home / "shell.log").open("a") as log:
            log.write(done.stderr + done.stdout)
        self.check_pods()
        require(done.returncode == 0, f"{self.name}: a command failed:\n{done.stderr[-2000:]}")
        return done.stdout

    def check_pods(self) -> None:
        """Fails if a pod has exited unasked."""
        require(self._failure is None, f"{self.name}: {self._failure}")

    def started_manifests(self) -> dict[str, str]:
        """Returns the manifests as JSON by pod: those that run, and those of pods that this machine leaves out."""
        return {pod: parsed for pod, (_, parsed) in self._started.copy().items()}

    def process_id(self, pod: str) -> int:
        return self._pods[pod][1].pid

    def passes_probes(self) -> bool:
        """Runs the startup, liveness and readiness probes of etcd's manifest."""
        self.check_pods()
        if (container := self._specs.get("etcd")) is None:
            return False
        ports = {port["name"]: port["containerPort"] for port in container["ports"]}
        try:
            for kind in ("startupProbe", "livenessProbe", "readinessProbe"):
                probe = container[kind]["httpGet"]
                url = f"http://{self._loopback}:{ports[probe['port']]}{probe['path']}"
                DIRECT.open(url, timeout=container[kind]["timeoutSeconds"]).close()
        except OSError:
            return False
        return True

    def runs_netcd(self) -> bool:
        return "netcd_build_info" in self.shell(f"curl -fsS http://{self._loopback}:2381/metrics | grep _build_info || true")

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    def stop(self) -> None:
        self._stopping.set()
        self._kubelet.join()
        for _, process in self._pods.values():
            process.kill()
            process.wait()

    def _run_kubelet(self) -> None:
        while not self._stopping.wait(0.3) and self._failure is None:
            try:
                for pod in STATIC_PODS:
                    self._sync(pod)
            except (ProofError, OSError, subprocess.SubprocessError) as failure:
                self._failure = failure

    def _sync(self, pod: str) -> None:
        """Starts a pod, or restarts it if its manifest has changed."""
        path = self.config / f"manifests/{pod}.yaml"
        try:
            manifest = path.read_text()
        except FileNotFoundError:
            manifest = ""
        if pod not in self._pod_names:
            if manifest and manifest != self._started.get(pod, ("", ""))[0]:
                self._started[pod] = (manifest, self._to_json(manifest))
            return
        if pod in self._pods:
            running, process = self._pods[pod]
            if process.poll() is not None:
                require(pod in self.restarted_pods, f"{pod} exited with code {process.returncode}: see {self.home}/{pod}.log")
                self.exits += 1
            elif running == manifest:
                return
            process.terminate()
            process.wait(DEADLINE_SECONDS)
            del self._pods[pod]
        # A real kubelet would restart the controller manager until the API server has granted its permissions.
        if manifest and (pod != "kube-controller-manager" or self._is_api_ready()):
            self._pods[pod] = (manifest, self._start(pod, manifest))

    def _is_api_ready(self) -> bool:
        self._stopping.wait(2)
        command = [str(KUBERNETES / "kubectl"), "--kubeconfig", str(self.config / "super-admin.conf"), "get", "--raw", "/readyz"]
        return subprocess.run(command, env=self._variables(), capture_output=True).returncode == 0

    def _to_json(self, manifest: str) -> str:
        to_json = [str(KUBERNETES / "kubectl"), "patch", "--local", "--filename=-", "--type=merge", "--patch={}", "--output=json"]
        return subprocess.run(to_json, input=manifest, env=self._variables(), capture_output=True, text=True, check=True).stdout

    def _start(self, pod: str, manifest: str) -> subprocess.Popen[bytes]:
        parsed = self._to_json(manifest)
        self._started[pod] = (manifest, parsed)
        container = self._specs[pod] = json.loads(parsed)["spec"]["containers"][0]
        program, *flags = (word.replace("127.0.0.1", self._loopback) for word in container["command"])
        if "/netcd/" in container["image"]:
            program = str(self._netcd)
        command = [*(self._member_prefix if pod == "etcd" else ()), program, *flags, *self._extra_flags.get(pod, [])]
        variables = self._variables() | self._member_variables | {one["name"]: one["value"] for one in container.get("env", [])}
        with (self.home / f"{pod}.log").open("ab") as log:
            return subprocess.Popen(self._inside(command), env=variables, stdout=log, stderr=log)

    def _inside(self, command: list[str]) -> list[str]:
        mounts = 'mount --bind "$HOME/kubernetes" /etc/kubernetes && mount --bind "$HOME/etcd" /var/lib/etcd && exec "$@"'
        return ["unshare", "--mount", "sh", "-c", mounts, "sh", *command]

    def _variables(self) -> dict[str, str]:
        return {name: value for name, value in os.environ.items() if name.startswith("DOTNET_")} | {
            "PATH": f"{self.home}/bin:{KUBERNETES}:{ETCD}:{os.environ['PATH']}",
            "HOME": str(self.home),
            "ADDRESS": self.address,
            "NAME": self.name,
            "ETCDCTL_DIAL_TIMEOUT": "30s",  # For a busy machine.
            "ETCDCTL_COMMAND_TIMEOUT": "30s",
        }


@contextmanager
def three_machines(work: Path, netcd: Path, pods: tuple[str, ...] = PODS, **options: Any) -> Iterator[list[Machine]]:
    """The machines share their ports, so only the first one runs more than a member."""
    with ExitStack() as running:
        yield [running.enter_context(Machine(number, work, netcd, pods if number == 1 else ("etcd",), **options)) for number in (1, 2, 3)]
