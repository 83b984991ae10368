"""Follows docs/trial.md on three etcds under an API server, while the learner fails."""

import os
import re
import shutil
import signal

from load import Load
from machine import Machine, commands_below, require, three_machines, wait_until, with_etcd
from members import Members
from proof import WRITES_PER_STEP, connect, start_external
from scenario import report, scenario

PAGE = "trial.md"


class Trial:
    """The learner and its operator, on the first machine."""

    def __init__(self, machine: Machine) -> None:
        self._machine = machine
        self.backup = machine.home / "backup"
        self._begin = commands_below("On kubeadm", PAGE)
        self._process = 0
        (machine.home / "bin/netcdctl").symlink_to(os.environ["NETCDCTL_PROGRAM"])

    def shell(self, commands: str) -> str:
        connection = "".join(re.findall(r"^(?:pki=|export ).*\n", self._begin, re.M))
        return self._machine.shell(connection + commands.replace("/mnt/netcd-backup", str(self.backup)))

    def start(self) -> None:
        """After the first time, "trial begin" finds that nothing is left to do."""
        self._process = int(self.shell(self._begin + "echo $!").split()[-1])

    def send(self, number: signal.Signals) -> None:
        os.kill(self._process, number)

    def wait_for_report(self) -> None:
        """Waits until the keys were equal at a revision from after this call, and the backup is current."""
        revision = int(self.shell("etcdctl get x --write-out fields | grep -oP '\"Revision\" : \\K\\d+'"))

        def is_good() -> bool:
            text = self.shell("netcdctl trial report || true")
            require("STOP" not in text, text)
            compared = [int(last) for last in re.findall(r"equal for .* to (\d+);", text)]
            return "nothing against a swap" in text and "The backup is current" in text and min(compared) >= revision

        wait_until("a report without a difference", is_good)


def prove(machines: list[Machine]) -> None:
    start_external(machines, with_etcd)
    api, members, trial = connect(machines[0]), Members(machines), Trial(machines[0])
    before = trial.shell("etcdctl member list")
    load = Load(api)

    def check(step: str) -> None:
        load.wait_for_writes(WRITES_PER_STEP)
        require(not load.failures, f"{step}: requests failed: {load.failures[:3]}")
        require(re.search(r"netcd-trial.*, true$", trial.shell("etcdctl member list"), re.M), f"{step}: netcd is no learner")
        members.check()
        report(f"{step}: no request has failed, and there is no alarm")

    trial.start()
    trial.wait_for_report()
    check("the trial has begun")
    trial.send(signal.SIGKILL)
    check("the learner is killed")
    trial.start()
    trial.wait_for_report()
    trial.send(signal.SIGSTOP)
    check("the learner is frozen")
    trial.send(signal.SIGCONT)
    shutil.move(trial.backup, trial.backup.with_name("lost"))
    check("the backup is lost")
    wait_until("a new base", lambda: "base" in trial.shell("netcdctl archive list --backup-url /mnt/netcd-backup || true"))
    trial.wait_for_report()
    load.finish()
    trial.shell("netcdctl trial end\nnetcdctl archive verify --backup-url /mnt/netcd-backup")
    require(trial.shell("etcdctl member list") == before, "the members are not as before the trial")
    members.check()
    report("the trial has ended, and its backup restores")


def main() -> None:
    with scenario() as arguments, three_machines(arguments.work, arguments.netcd) as machines:
        prove(machines)


if __name__ == "__main__":
    main()
