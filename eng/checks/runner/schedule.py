"""Runs checks side by side, as far as their needs allow."""

import asyncio
import contextlib
import os
import shutil
import signal
import subprocess
import time

from check import Check, Need
from results import Results

AT_ONCE = {Need.SET_UP: 1, Need.CORE: 1, Need.TIME: 3, Need.DISK: 1, Need.MACHINE: 1}
LOG_LINES = 20
CRASH = b"Process terminated"  # The runtime has ended a program, which a check may have restarted.


class Schedule:
    def __init__(self, checks: list[Check], results: Results, limit_seconds: float) -> None:
        self._checks, self._results, self._limit_seconds = checks, results, limit_seconds
        self._inputs = {check: results.hash_inputs(check) for check in checks}
        self._slots = {need: asyncio.Semaphore(count) for need, count in AT_ONCE.items()}

    async def run(self) -> None:
        for check in self._having(Need.SET_UP):
            if not await self._run_in_turn(check):
                return
        for needs in ((Need.CORE, Need.TIME, Need.DISK), (Need.MACHINE,)):
            await asyncio.gather(*map(self._run_in_turn, self._having(*needs)))

    def _having(self, *needs: Need) -> list[Check]:
        return [check for check in self._checks if check.need in needs]

    async def _run_in_turn(self, check: Check) -> bool:
        async with self._slots[check.need]:
            print(f"check: {check.name} begins", flush=True)
            self._results.forget(check)
            started = time.monotonic()
            verdict = await self._run_commands(check)
            seconds = round(time.monotonic() - started)
        self._results.keep(check, verdict, seconds, self._inputs[check])
        tail = [] if verdict == "passed" else self._results.log_of(check).read_text(errors="replace").splitlines()[-LOG_LINES:]
        print(f"check: {check.name} {verdict} after {seconds} s", *tail, sep="\n    ", flush=True)
        return verdict == "passed"

    async def _run_commands(self, check: Check) -> str:
        folder = self._results.folder.absolute() / check.name
        shutil.rmtree(folder, ignore_errors=True)
        with self._results.log_of(check).open("wb") as log:
            # A shell has its background jobs ignore Ctrl-C, which tests send to netcdctl. In a session of its own, nice would do nothing.
            process = await asyncio.create_subprocess_exec(
                "env", "--default-signal=INT", f"RESULTS={folder}", "nice", "-n", "19" if check.need is Need.CORE else "0",
                "bash", "-exc", "\n".join(check.commands), stdin=subprocess.DEVNULL, stdout=log, stderr=log, process_group=0)
        try:
            status = await asyncio.wait_for(process.wait(), self._limit_seconds)
            return "CRASHED" if CRASH in self._results.log_of(check).read_bytes() else "passed" if status == 0 else "FAILED"
        except asyncio.TimeoutError:
            return "TIMED OUT"
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)  # The first process of a PID namespace ends only by this signal.
            await process.wait()
