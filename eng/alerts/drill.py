"""One alert's cluster and Prometheus, and the operator who follows its runbook."""

import json
import os
import re
import subprocess
import time
from pathlib import Path
from typing import Any
from urllib.parse import quote, urlsplit

from cluster import DEADLINE_SECONDS, Member, fetch, require, wait_until

REPOSITORY = Path(__file__).resolve().parents[2]
RULES = REPOSITORY / "packaging/monitoring/netcd.rules.yml"
RUNBOOKS = REPOSITORY / "docs/runbooks.md"
PROMETHEUS_PORT = 9090
RANGE_SECONDS_MIN = 30
QUIET_SECONDS = 10
PATIENCE = 'netcdctl() { command netcdctl --timeout=60s --total-timeout=60s "$@"; }\n'  # For a busy machine.
MINUTES = {"m": 1, "h": 60, "d": 1440}


def in_time_lapse(rules: str) -> str:
    rules = re.sub(r"for: (\d+)([mhd])", lambda found: f"for: {int(found[1]) * MINUTES[found[2]]}s", rules)
    rules = re.sub(r"\[(\d+)([mhd])\]", lambda found: f"[{max(RANGE_SECONDS_MIN, int(found[1]) * MINUTES[found[2]])}s]", rules)
    return re.sub(r"(predict_linear\(.*, \d+) \* 3600\)", r"\1 * 60)", rules)


def blocks_of(text: str) -> list[str]:
    return re.findall(r"^```sh alert\n(.*?)^```", text, re.M | re.S)


class Drill:
    """The first member is the one in trouble. A section's first block confirms the alert, and the others fix it."""

    def __init__(self, alert: str) -> None:
        self.alert = alert
        self.members = [Member(number) for number in (1, 2, 3)]
        self.member = self.members[0]
        self.variables = {"M": self.member.url, "OTHER": self.members[1].url, "DATA": str(self.member.data), "LOG": str(self.member.log)}
        introduction, *sections = RUNBOOKS.read_text().split("\n## ")
        self._prelude = PATIENCE + "".join(blocks_of(introduction))
        self._blocks = {section.split("\n")[0]: blocks_of(section) for section in sections}
        self._has_fired = self._has_run_fixes = False
        Path("bin").mkdir()
        Path("bin/netcd").symlink_to(os.environ["NETCD_PROGRAM"])
        Path("bin/netcdctl").symlink_to(os.environ["NETCDCTL_PROGRAM"])

    def start(self, *flags: str) -> None:
        """Starts the members with these flags, and then Prometheus."""
        cluster = ",".join(f"{member.name}={member.peer_url}" for member in self.members)
        for member in self.members:
            member.flags += [f"--initial-cluster={cluster}", *flags]
            member.start()
        for member in self.members:
            member.wait_until_healthy()
        Path("rules.yml").write_text(in_time_lapse(RULES.read_text()))
        Path("prometheus.yml").write_text(json.dumps({
            "global": {"scrape_interval": "3s", "evaluation_interval": "2s"},
            "rule_files": ["rules.yml"],
            "scrape_configs": [{"job_name": "netcd", "static_configs": [
                {"targets": [f"127.0.0.1:{member.port}"], "labels": {"instance": member.name}} for member in self.members]}],
        }))
        with Path("prometheus.log").open("wb") as log:
            subprocess.Popen(
                ["prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=tsdb", f"--web.user-assets={RUNBOOKS.parent}",
                 f"--web.listen-address=127.0.0.1:{PROMETHEUS_PORT}", f"--web.external-url=http://127.0.0.1:{PROMETHEUS_PORT}"], stderr=log)
        wait_until("Prometheus to scrape the members", self._are_all_scraped)

    def make_leader(self, successor: Member) -> None:
        def move() -> bool:
            target = successor.call("maintenance/status")["header"]["member_id"]
            for member in self.members:
                if member is not successor and member.leads():
                    member.call("maintenance/transfer-leadership", targetID=target)
            return successor.leads()

        wait_until(f"{successor.name} to lead", move)

    def confirm(self, *patterns: str, is_named_by_doctor: bool = False) -> None:
        """Waits for the alert. The runbook's first block must then print all patterns."""
        self._wait_until_fired()
        output = self.shell(self._blocks[self.alert][0], must_succeed=False)
        for pattern in patterns:
            require(re.search(pattern, output, re.M), f"the runbook's commands do not print {pattern}")
        if is_named_by_doctor:
            report = output if "Runbook:" in output else self.shell("netcdctl doctor", must_succeed=False)
            require(f"Runbook: runbooks.md#{self.alert.lower()}\n" in report, "doctor does not name the runbook")

    def fix(self, step: str) -> None:
        """Announces a step that the runbook gives in words. The alert must not have ended without it."""
        require(self._active_alerts(), "the alert has cleared before its fix")
        print("== fix:", step)

    def run_fixes(self, section: str | None = None) -> None:
        """Runs the fixes of the alert's section, or of one that it links to."""
        print("== fix: the runbook's commands")
        for block in self._blocks[section or self.alert][1:]:
            self.shell(block)
        self._has_run_fixes = True

    def shell(self, script: str, must_succeed: bool = True) -> str:
        done = subprocess.run(
            ["bash", "-euc" if must_succeed else "-uc", self._prelude + script], timeout=DEADLINE_SECONDS, text=True,
            env=os.environ | self.variables | {"PATH": f"{Path('bin').resolve()}:{os.environ['PATH']}"},
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        print(f"$ {script.strip()}\n{done.stdout}")
        require(done.returncode == 0 or not must_succeed, f"the commands exit with {done.returncode}")
        require("command not found" not in done.stdout and "unbound variable" not in done.stdout, "the commands cannot run")
        return done.stdout

    def wait_until_cleared(self) -> None:
        """An alert also ends when its member is down, so all must be scraped meanwhile, and take writes afterwards."""
        require(self._has_fired, "the scenario has not waited for the alert")
        require(self._has_run_fixes or len(self._blocks[self.alert]) == 1, "the scenario has not run all commands of the runbook")
        quiet_since = time.monotonic()

        def has_cleared() -> bool:
            nonlocal quiet_since
            if self._active_alerts() or not self._are_all_scraped():
                quiet_since = time.monotonic()
            return time.monotonic() - quiet_since > QUIET_SECONDS

        wait_until("the alert to clear", has_cleared)
        for member in self.members:
            wait_until(f"{member.name} to take a write", member.put)
        print("== cleared")
        self._has_fired = False

    def _wait_until_fired(self) -> None:
        """Also follows the alert's link."""
        def has_fired() -> bool:
            for alert in self._active_alerts():
                if alert["state"] == "firing" and alert["labels"].get("instance") in (self.member.name, None):
                    print("== fired:", json.dumps(alert))
                    link = urlsplit(alert["annotations"]["runbook_url"])
                    headings = re.findall("^## (.*)", fetch(link.port or 80, "GET", link.path)[1].lower(), re.M)
                    require(link.fragment == self.alert.lower() and link.fragment in headings, f"{link.geturl()} is not the runbook")
                    return True
            return False

        wait_until("the alert to fire", has_fired)
        self._has_fired = True

    def _active_alerts(self) -> list[Any]:
        """Returns those that are pending too."""
        return [alert for alert in self._ask("alerts")["alerts"] if alert["labels"]["alertname"] == self.alert]

    def _are_all_scraped(self) -> bool:
        return len(self._ask("query?query=" + quote("up == 1"))["result"]) == len(self.members)

    @staticmethod
    def _ask(path: str) -> Any:
        status, body = fetch(PROMETHEUS_PORT, "GET", f"/api/v1/{path}")
        if status != 200:
            raise ConnectionError(f"Prometheus responds with {status}")
        return json.loads(body)["data"]
