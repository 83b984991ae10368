"""Runs command-line tools as an operator would, and follows what netcdctl recover prints."""
import re
import shlex
import subprocess
import tempfile
import time
from pathlib import Path

from clock import within

TOOL_SECONDS = 90
MUST_CHOOSE = 5


class StepFailed(Exception):
    """The cluster does not let the operator go on."""


class Terminal:
    """Works in a cluster's folder, and keeps all steps and output in a log."""

    def __init__(self, folder: Path, log: Path) -> None:
        self.folder = folder
        self.log = log

    def note(self, text: str) -> None:
        with self.log.open("a") as log:
            print(time.strftime("%T"), text, file=log)

    def run(self, tool: Path, *arguments: str) -> subprocess.CompletedProcess[str]:
        with tempfile.TemporaryFile("w+") as output:
            with subprocess.Popen([tool, *arguments], cwd=self.folder, stdout=output, stderr=output) as process:
                if not within(TOOL_SECONDS, lambda: process.poll() is not None):
                    process.kill()
            output.seek(0)
            result = subprocess.CompletedProcess(process.args, process.returncode, output.read())
        self.note(f"{tool.name} {shlex.join(arguments)}\n{result.stdout}exit code {result.returncode}")
        return result

    def succeed(self, tool: Path, *arguments: str) -> str:
        result = self.run(tool, *arguments)
        if result.returncode:
            raise StepFailed
        return result.stdout

    def recover(self, netcdctl: Path, arguments: list[str], best_copy: str, initial_cluster: str) -> None:
        """Runs the printed commands. If it must choose, it obeys a last line that names one copy, and else takes the best one."""
        result = self.run(netcdctl, "recover", *arguments)
        plan = result.stdout
        if result.returncode == MUST_CHOOSE:
            proposed = re.findall(r"--from (m\d|backup|[0-9a-f]{8})\b", plan.splitlines()[-1])
            plan = self.succeed(netcdctl, "recover", *arguments, "--from", proposed[0] if len(proposed) == 1 else best_copy)
        elif result.returncode:
            raise StepFailed
        for command in re.findall(r", run: netcdctl (.*)", plan):
            self.succeed(netcdctl, *shlex.split(command.replace("NAME=PEER-URL,...", initial_cluster)))
