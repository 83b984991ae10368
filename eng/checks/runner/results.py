"""Keeps the result of each check for as long as its inputs are the same, and a long check's pass for as long as the version is."""

import hashlib
import json
from dataclasses import asdict, dataclass
from pathlib import Path

from check import EVERY_FILE, Check
from samples import git


@dataclass(frozen=True)
class Result:
    verdict: str
    seconds: int
    commit: str
    inputs: str
    outputs: str
    release: str


def hash_files(paths: list[str]) -> str:
    digest = hashlib.sha256()
    for path in map(Path, sorted(paths)):
        if path.is_file():
            digest.update(f"{path} {path.stat().st_mode & 0o100} {hashlib.sha256(path.read_bytes()).hexdigest()}\n".encode())
    return digest.hexdigest()


class Results:
    """Reads the files of the current directory, whether they are committed or not."""

    def __init__(self, folder: Path, checks: list[Check], release: str) -> None:
        """The release is the version, with all else but files that a result depends on."""
        self.folder, self._release = folder, release
        self.commit = git("rev-parse", "--short=8", "HEAD")[0] + ("+" if git("status", "--porcelain") else "")
        self._named = tuple(prefix for check in checks for prefix in check.inputs if prefix != EVERY_FILE)
        folder.mkdir(parents=True, exist_ok=True)

    def log_of(self, check: Check) -> Path:
        return self.folder / f"{check.name}.log"

    def hash_inputs(self, check: Check) -> str:
        files = git("-c", "core.quotePath=false", "ls-files", "--cached", "--others", "--exclude-standard")
        inputs = [file for file in files if file.startswith(check.inputs) or not (file.startswith(self._named) or file.endswith(".md"))]
        return hashlib.sha256(f"{self._release} {check.commands} {hash_files(inputs)}".encode()).hexdigest()

    def find(self, check: Check) -> Result | None:
        """Returns the last result, if it still holds."""
        try:
            result = Result(**json.loads(self._file_of(check).read_text()))
        except (FileNotFoundError, json.JSONDecodeError, TypeError):  # TypeError: an earlier form of the file.
            return None
        if check.is_long and (result.verdict, result.release) == ("passed", self._release):
            return result
        return result if (result.inputs, result.outputs) == (self.hash_inputs(check), hash_files(list(check.outputs))) else None

    def has_passed(self, check: Check) -> bool:
        result = self.find(check)
        return result is not None and result.verdict == "passed"

    def forget(self, check: Check) -> None:
        self._file_of(check).unlink(missing_ok=True)

    def keep(self, check: Check, verdict: str, seconds: int, inputs: str) -> None:
        """The inputs are those from before the programs were built, so an edit during the run voids the result of a short check."""
        result = Result(verdict, seconds, self.commit, inputs, hash_files(list(check.outputs)), self._release)
        if check.is_long or inputs == self.hash_inputs(check):
            self._file_of(check).write_text(json.dumps(asdict(result)))

    def _file_of(self, check: Check) -> Path:
        return self.folder / f"{check.name}.json"
