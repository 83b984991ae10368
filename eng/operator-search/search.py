"""Runs each seed's procedures on etcd, the released netcd and the tested one, side by side. Start it with eng/operator-search.sh."""
import argparse
import shutil
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from cluster import Cluster, StepFailed
from steps import MACHINES, Operator, Procedure, Step

SETTLE_SECONDS = 20
CATCH_UP_SECONDS = 40
BOOTSTRAP = Procedure("bootstrap", [Step("start", MACHINES)], MACHINES)


def settle(cluster: Cluster, procedure: Procedure, wanted: int, seconds: float) -> int:
    """Waits until so many machines serve, or one has lost a write. Returns the last count."""
    deadline = time.monotonic() + seconds
    while 0 <= (count := cluster.count_serving(procedure.serving)) < wanted and time.monotonic() < deadline:
        time.sleep(0.5)
    return count


def follow(cluster: Cluster, procedure: Procedure) -> int | None:
    """Returns how many machines serve afterwards, or None if a step has failed."""
    try:
        for step in procedure.steps:
            cluster.take(step)
    except StepFailed:
        return None
    return settle(cluster, procedure, len(procedure.serving), SETTLE_SECONDS)


def describe(count: int | None) -> str:
    return "refuses a step" if count is None else "loses writes" if count < 0 else f"serves at {count}"


def compare(clusters: dict[str, Cluster], procedures: list[Procedure], report: list[str]) -> bool:
    """Returns whether the tested program keeps up. A program leaves the comparison once a machine of it does not serve."""
    for procedure in procedures:
        with ThreadPoolExecutor() as pool:
            counts = dict(zip(clusters, pool.map(follow, clusters.values(), [procedure] * len(clusters))))
        best = max(count or 0 for name, count in counts.items() if name != "tested")
        wanted = len(MACHINES) if procedure is BOOTSTRAP else 0 if procedure.has_silent_voter else max(best, 0)
        if (tested := counts["tested"]) is not None and 0 <= tested < wanted:
            counts["tested"] = settle(clusters["tested"], procedure, wanted, CATCH_UP_SECONDS)
        report.append(f"  {procedure}: " + "; ".join(f"{name} {describe(count)}" for name, count in counts.items()))
        if (counts["tested"] or 0) < wanted:
            return False
        clusters = {name: cluster for name, cluster in clusters.items() if counts[name] == len(procedure.serving)}
        if "tested" not in clusters or len(clusters) == 1:
            return procedure is not BOOTSTRAP  # Otherwise nothing was compared.
    return True


def run_seed(options: argparse.Namespace, position: int, seed: int) -> bool:
    folder = options.output / str(seed)
    shutil.rmtree(folder, ignore_errors=True)
    programs = {"etcd": options.etcd, "released": options.released, "tested": options.netcd}
    if options.released == options.netcd:
        del programs["released"]
    clusters = {
        name: Cluster(program, options.etcd, folder / name, port=10_000 + 30 * (position % 700) + 10 * number)
        for number, (name, program) in enumerate(programs.items())
    }
    report: list[str] = []
    try:
        passes = compare(clusters, [BOOTSTRAP, *Operator(seed).draw()], report)
    finally:
        for cluster in clusters.values():
            cluster.take(Step("kill", MACHINES))
            cluster.take(Step("wipe", MACHINES))
    if not passes:
        report.append(f"  logs: {folder}\n  replay: eng/operator-search.sh {options.netcd} {seed}")
    print("\n".join([f"seed {seed}: {'passed' if passes else 'FAILED'}", *report]), flush=True)
    return passes


def seed_range(text: str) -> range:
    first, _, last = text.partition("-")
    return range(int(first), int(last or first) + 1)


def program_path(text: str) -> Path:
    if (found := shutil.which(text)) is None:
        raise argparse.ArgumentTypeError(f"{text} is no program; give the path of a server")
    return Path(found).resolve()


def main() -> int:
    parser = argparse.ArgumentParser(prog="eng/operator-search.sh")
    parser.add_argument("--etcd", type=program_path, required=True)
    parser.add_argument("--released", type=program_path, required=True)
    parser.add_argument("--output", type=Path, required=True)
    parser.add_argument("--list", action="store_true", help="print the steps without running them")
    parser.add_argument("--jobs", type=int, default=4, help="how many seeds run at once")
    parser.add_argument("netcd", type=program_path)
    parser.add_argument("seeds", type=seed_range, nargs="*", default=[range(1, 61)])
    options = parser.parse_args()
    seeds = list(dict.fromkeys(seed for given in options.seeds for seed in given))
    if options.list:
        for seed in seeds:
            print(f"seed {seed}:", *Operator(seed).draw(), sep="\n  ")
        return 0

    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    with ThreadPoolExecutor(options.jobs) as pool:
        results = pool.map(lambda job: run_seed(options, *job), enumerate(seeds))
        failed = [seed for seed, passes in zip(seeds, results) if not passes]
    print(f"operator-search: {len(seeds) - len(failed)} passed, {len(failed)} failed {failed}")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
