"""Chooses the part of each long check that a release runs."""

import random
import re
import subprocess
from pathlib import Path

FAILED_LOAD_SEEDS = "9 12 21 32 41 60 61 83 89 1001-1004"  # Each has failed on some build.
NEW_LOAD_SEEDS = 20

# The chart's own version changes with each release, and "life" installs the rules and follows the page.
CHART = ("packaging/chart/templates", "packaging/chart/values.yaml")
NODE_SCENARIOS = {
    "dependency": (*CHART, "packaging/chart/values.schema.json", "eng/checks/kubernetes/dependency.py"),
    "repair": (*CHART, "eng/checks/kubernetes/repair.py"),
    "adopt": (*CHART, "eng/checks/kubernetes/adoption.py"),
    "copy": (*CHART, "eng/checks/kubernetes/adoption.py"),
    "limits": (*CHART, "eng/checks/kubernetes/limits.py"),
    "undo": ("eng/checks/kubernetes/undo.py",),
    "static-pod": ("docs/kubernetes.md", "eng/build/image.sh", "eng/checks/kubernetes/static_pod.py"),
    "unit": ("packaging/netcd.service", "packaging/netcd.default", "packaging/debian", "eng/checks/kubernetes/unit.py"),
}


def git(*arguments: str) -> list[str]:
    return subprocess.run(["git", *arguments], stdout=subprocess.PIPE, text=True, check=True).stdout.splitlines()


def read_last_release() -> str:
    return str(re.findall(r"^release=(\w+)", Path("eng/checks/last-release/run.sh").read_text(), re.M)[0])


def read_version() -> str:
    return str(re.findall(r"<Version>(.+)</Version>", Path("Directory.Build.props").read_text())[0])


def draw_seed() -> int:
    """Depends on the version alone, so a check that is repeated after a fix meets the same inputs."""
    return random.Random(read_version()).getrandbits(28)


def list_load_seeds() -> list[str]:
    """Seeds above 1000 draw other kinds of load."""
    first = 1 + draw_seed() % (1000 - NEW_LOAD_SEEDS)
    return [FAILED_LOAD_SEEDS, f"{first}-{first + NEW_LOAD_SEEDS - 1}"]


def list_changed_files(release: str) -> list[str]:
    """Committed or not. Tests do not count, since nearly every release changes some that each check is built from."""
    files = [*git("-c", "core.quotePath=false", "diff", "--name-only", "--no-renames", release, "--"),
             *git("-c", "core.quotePath=false", "ls-files", "--others", "--exclude-standard")]
    return [file for file in files if not (file.startswith("tests/") or file.endswith("README.md"))]


def list_node_scenarios() -> list[str]:
    without_comments = ("diff", "--ignore-matching-lines=^ *# ", read_last_release(), "--")
    return ["life", *(name for name, paths in NODE_SCENARIOS.items() if git(*without_comments, *paths))]


def list_random_classes() -> list[str]:
    return [f".{file.name.partition('.')[0]}." for file in _list_random_files()]


def list_random_projects() -> tuple[str, ...]:
    return tuple(sorted({f"tests/{file.parts[1]}" for file in _list_random_files()} - {"tests/Netcd.EndToEnd.Tests"}))


def _list_random_files() -> list[Path]:
    """Only these classes draw fewer inputs in eng/test.sh."""
    return list(map(Path, git("grep", "--untracked", "-lE", r"LongRun\.(Inputs|Variants)", "--", "tests/*.cs")))
