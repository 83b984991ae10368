"""Draws an operator's procedures for three machines. The draw depends on the seed alone."""
import random
from collections.abc import Callable
from dataclasses import dataclass

Machines = tuple[int, ...]
MACHINES: Machines = (1, 2, 3)


@dataclass(frozen=True)
class Site:
    """What holds for all procedures of a seed."""

    has_supervisor: bool
    has_backup: bool
    has_mount_points: bool  # A wipe then leaves the data directory itself.

    def __str__(self) -> str:
        parts = {"supervisor": self.has_supervisor, "backup": self.has_backup, "mount points": self.has_mount_points}
        return ", ".join(name if is_there else f"no {name}" for name, is_there in parts.items())


@dataclass(frozen=True)
class Step:
    """One of the actions of Cluster.take, on some machines."""

    action: str
    machines: Machines = ()

    def __str__(self) -> str:
        return " ".join([self.action, *map(str, self.machines)])


@dataclass(frozen=True)
class Procedure:
    """Steps after which clients try some machines."""

    name: str
    steps: list[Step]
    tried: Machines
    may_lose: Machines = ()  # They start empty while no member that knows their cluster runs, so they cannot know of any write.
    may_refuse: Machines = ()  # They start empty beside their cluster's backup, and then need --rejoin.
    must_wait: Machines = ()  # They reach no other voter, so they could serve only by obeying their leftover force flags.
    has_silent_voter: bool = False  # It could have newer writes, for which etcd does not wait.
    must_serve: bool = False  # The manual promises it, whatever the other programs do.
    is_remedy: bool = False  # It is taken even if the procedure before has left machines that do not serve.

    def __str__(self) -> str:
        return f"{self.name} ({', '.join(map(str, self.steps))})"


def each(machines: Machines, *actions: str) -> list[Step]:
    """Takes all actions on one machine before the next."""
    return [Step(action, (machine,)) for machine in machines for action in actions]


def together(machines: Machines, *actions: str) -> list[Step]:
    """Takes one action on all machines before the next."""
    return [Step(action, machines) for action in actions]


class Operator:
    """Remembers the membership that the procedures so far should have left."""

    def __init__(self, seed: int) -> None:
        self.random = random.Random(seed)
        self.site = Site(has_supervisor=self.chance(0.6), has_backup=self.chance(0.5), has_mount_points=self.chance(0.5))
        self.members = MACHINES
        self.forced: Machines = ()
        self.joined_after_recovery: Machines = ()  # Their directories do not name the first cluster.

    def draw(self) -> list[Procedure]:
        procedures = self.install()
        for _ in range(self.random.choice([2, 2, 3])):
            if len(procedures[-1].tried) < len(self.members):
                break
            leader = Step("lead", self.shuffled()[:1])
            drawn = self.random.choice(self.list_kinds())()
            drawn[0].steps.insert(0, leader)
            procedures += drawn
        return procedures

    def list_kinds(self) -> list[Callable[[], list[Procedure]]]:
        kinds = [self.restart, self.copy, self.wipe, self.wipe, self.replace, self.fail_over, self.fail_over, self.restore,
                 self.reinstall, self.start_over]
        if self.forced:  # Leftover flags matter only at a start.
            kinds += [self.restart, self.cut_off, self.cut_off] * 4
        if len(self.members) == len(MACHINES):
            kinds += [self.cut_off, self.fork, self.fork, self.outdate, self.lose_majority, self.lose_majority]
        if self.site.has_backup:
            kinds.append(self.lose_all)
        return kinds

    def chance(self, probability: float) -> bool:
        return self.random.random() < probability

    def maybe(self, steps: list[Step]) -> list[Step]:
        return steps if self.chance(0.5) else []

    def shuffled(self) -> Machines:
        return tuple(self.random.sample(self.members, len(self.members)))

    def one_and_others(self) -> tuple[Machines, Machines]:
        order = self.shuffled()
        return order[:1], order[1:]

    def install(self) -> list[Procedure]:
        origin = self.random.choice(["own", "own", "etcd", "etcd", "release"])
        steps = [Step(f"install-{origin}"), Step("start", MACHINES), Step("write")]
        if origin != "own":
            steps += [*self.maybe([Step("save"), *together(MACHINES, "kill", "wipe", "restore", "start")]), Step("install-own")]
        bootstrap = Procedure("bootstrap", steps, MACHINES, must_serve=True)
        if origin == "own":
            return [bootstrap]
        if self.chance(0.15):
            return [bootstrap, *self.fork()]
        swap = self.random.choice([each(self.shuffled(), "stop", "start", "write"), together(self.shuffled(), "stop", "start")])
        return [bootstrap, Procedure("swap", swap, MACHINES, must_serve=True)]

    def restart(self) -> list[Procedure]:
        first, later = self.one_and_others()
        ending = self.random.choice([[Step("kill", self.members)], each(self.shuffled(), "stop")])
        delay = self.maybe([Step("wait")] * 4)
        steps = [*ending, Step("start", first), *delay, Step("start", later)]
        return [Procedure("restart", steps, self.members)]

    def copy(self) -> list[Procedure]:
        copied = self.shuffled()[:self.random.randint(1, len(self.members))]
        return [Procedure("copy", self.random.choice([each, together])(copied, "stop", "copy", "start"), self.members)]

    def wipe(self) -> list[Procedure]:
        order = self.shuffled()
        count = self.random.randrange(1, len(order))
        wiped, others = order[:count], order[count:]
        steps = [*together(wiped, "kill", "wipe"), Step("wait")]
        if count == 1 and self.chance(0.7):
            returning = others[:self.random.choice([1, 2, 2])]
            steps += [Step("kill", others), Step("start", wiped), Step("wait"), Step("start", returning)]
            may_refuse = wiped if self.site.has_backup else ()
            return [Procedure("wipe", steps, wiped + returning, may_refuse=may_refuse, has_silent_voter=returning != others)]
        return [Procedure("wipe", steps + each(wiped, self.random.choice(["start", "join", "join"])), self.members)]

    def replace(self) -> list[Procedure]:
        return [Procedure("replace", each(self.shuffled()[:1], "remove", "stop", "wipe", "add", "join"), self.members)]

    def fail_over(self) -> list[Procedure]:
        survivor = self.shuffled()[:1]
        others = tuple(machine for machine in MACHINES if machine not in survivor)
        steps = []
        for _ in range(self.random.randint(1, 2)):
            steps += [*together(others, "kill", "wipe"), Step("stop", survivor)]
            if survivor == self.forced:  # Leftover flags have no effect.
                steps += each(survivor, "remove-flags", "start", "wait", "stop")
            added = others[:self.random.choice([1, 2, 2])]
            steps += [Step("force", survivor), *each(added, "add", "join"), Step("wait")]
            self.members = survivor + added
            self.forced = survivor
        return [Procedure("fail over", steps, self.members)]

    def cut_off(self) -> list[Procedure]:
        lone = self.forced or self.shuffled()[:1]
        steps = [Step("cut", lone), Step("wait"), Step("wait")]
        if len(self.members) > 2:
            steps.append(Step("write"))
        restarts = self.chance(0.8)
        if restarts:
            steps += each(lone, self.random.choice(["stop", "kill"]), "start")
        return [
            Procedure("cut off", steps, self.members, must_wait=self.forced),
            Procedure("reconnect", [Step("reconnect", lone)], self.members, is_remedy=True),
        ]

    def restore(self) -> list[Procedure]:
        steps = [Step("save")]
        for _ in range(self.random.randint(1, 2)):
            order = self.shuffled()
            steps.append(Step("delete-keys"))
            if self.chance(0.5):
                steps += each(order, "stop", "wipe", "restore", "start", "wait")
            else:
                restored = order[:self.random.randint(2, len(order))]
                steps += [*together(order, "stop", "wipe"), Step("restore", restored), Step("start", self.shuffled())]
        self.forced = ()
        return [Procedure("restore", steps, self.members)]

    def reinstall(self) -> list[Procedure]:
        self.members = MACHINES
        old, new = self.one_and_others()
        if self.chance(0.5):
            steps = [*together(MACHINES, "stop", "wipe"), *each(old, "start-alone", "wait"), Step("start", new)]
        else:
            steps = [*each(new, "stop", "wipe", "start"), Step("stop", old)]
        return [Procedure("reinstall", [Step("give-up-keys"), Step("new-token"), *steps], new)]

    def start_over(self) -> list[Procedure]:
        """Stop all, empty all, start all. Before that, the operator may have tried it member by member."""
        attempt = each(self.shuffled()[self.random.choice([1, 1, 2, 3]):], "stop", "empty", "start", "wait")
        steps = [Step("give-up-keys"), *attempt, *together(self.members, "stop", "empty")]
        steps += [Step("change-token")] if self.site.has_backup else []  # As the refusal beside a backup advises.
        steps += each(self.shuffled(), "start", "wait")
        self.forced = ()
        return [Procedure("start over", steps, self.members)]

    def fork(self) -> list[Procedure]:
        """A majority bootstraps again while the survivor is down. Its log stays shorter than the survivor's, or gets longer."""
        survivor, lost = self.one_and_others()
        steps = [Step("kill", MACHINES), *self.maybe([Step("copy", survivor)]), *together(lost, "wipe", "start")]
        steps += [Step(self.random.choice(["write-few-uncounted", "write-many-uncounted"]), lost), Step("start", survivor)]
        return [Procedure("fork", steps, MACHINES, may_lose=lost, has_silent_voter=survivor == self.forced), self.recover(survivor)]

    def outdate(self) -> list[Procedure]:
        """The survivor has missed writes. They count only if the backup has them."""
        survivor, lost = self.one_and_others()
        writes = [Step("write"), Step("await-backup")] if self.site.has_backup else [Step("write-few-uncounted")]
        steps = [Step("stop", survivor), *(writes if self.chance(0.75) else []), *together(lost, "kill", "wipe")]
        outdate = Procedure("outdate", [*steps, *each(survivor, "start", "wait"), Step("join", lost)], MACHINES)
        return [outdate, self.recover(survivor=())] if Step("await-backup") in steps else [outdate]

    def lose_majority(self) -> list[Procedure]:
        survivor, lost = self.one_and_others()
        loss = together(lost, "kill", "wipe")
        if self.chance(0.5):
            return [Procedure("lose a majority", loss + self.recover(survivor).steps, MACHINES, must_serve=True)]
        may_lose = lost if survivor[0] in self.joined_after_recovery else ()
        self.joined_after_recovery = lost
        return [
            Procedure("lose machines", [*loss, *each(survivor, "stop", "recover-alone", "start")], survivor, must_serve=True),
            Procedure("boot replacements", [Step("start-as-at-first", lost)], MACHINES, may_lose=may_lose),
            Procedure("grow", [*together(lost, "stop", "wipe"), *each(lost, "add", "join")], MACHINES, must_serve=True, is_remedy=True),
        ]

    def lose_all(self) -> list[Procedure]:
        steps = [Step("write"), Step("await-backup"), *together(self.members, "kill", "wipe", "start")]
        steps += [*self.maybe([Step("write-few-uncounted")]), Step("wait")]
        self.forced = ()
        return [Procedure("lose all", steps, self.members, may_lose=self.members), self.recover(survivor=())]

    def recover(self, survivor: Machines) -> Procedure:
        steps = [Step("stop", self.members), Step("recover", survivor), Step("start", self.shuffled())]
        return Procedure("recover", steps, self.members, must_serve=True, is_remedy=True)
