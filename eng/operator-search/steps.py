"""Draws an operator's procedures for three machines. The draw depends on the seed alone."""
import random
from dataclasses import dataclass

MACHINES = (1, 2, 3)
PROCEDURES_PER_SEED = 3


@dataclass(frozen=True)
class Step:
    """One of the actions of Cluster.take, on some machines."""

    action: str
    machines: tuple[int, ...] = ()

    def __str__(self) -> str:
        return " ".join([self.action, *map(str, self.machines)])


@dataclass(frozen=True)
class Procedure:
    """Steps after which the operator expects some machines to serve."""

    name: str
    steps: list[Step]
    serving: tuple[int, ...]
    has_silent_voter: bool = False

    def __str__(self) -> str:
        return f"{self.name} ({', '.join(map(str, self.steps))})"


def each(machines: tuple[int, ...], *actions: str) -> list[Step]:
    """Takes all actions on one machine before the next."""
    return [Step(action, (machine,)) for machine in machines for action in actions]


class Operator:
    """Remembers the membership that the procedures so far should have left."""

    def __init__(self, seed: int) -> None:
        self.random = random.Random(seed)
        self.members: tuple[int, ...] = MACHINES

    def draw(self) -> list[Procedure]:
        kinds = [self.restart, self.wipe, self.wipe, self.replace, self.fail_over, self.restore, self.reinstall]
        procedures: list[Procedure] = []
        while len(procedures) < PROCEDURES_PER_SEED and (not procedures or len(procedures[-1].serving) == len(self.members)):
            procedures.append(self.random.choice(kinds)())
        return procedures

    def shuffled(self) -> tuple[int, ...]:
        return tuple(self.random.sample(self.members, len(self.members)))

    def restart(self) -> Procedure:
        first, *later = self.shuffled()
        ending = self.random.choice([[Step("kill", self.members)], each(self.shuffled(), "stop")])
        delay = [Step("wait")] * self.random.choice([0, 4])
        return Procedure("restart", [*ending, Step("start", (first,)), *delay, *each(tuple(later), "start")], self.members)

    def wipe(self) -> Procedure:
        order = self.shuffled()
        count = self.random.randrange(1, len(order))
        wiped, others = order[:count], order[count:]
        steps = [Step("kill", wiped), Step("wipe", wiped), Step("wait")]
        if count == 1 and self.random.random() < 0.5:
            returning = others[:self.random.randint(1, len(others))]
            steps += [Step("kill", others), Step("start", wiped), *each(returning, "start")]
            return Procedure("wipe", steps, wiped + returning, has_silent_voter=returning != others)
        return Procedure("wipe", steps + each(wiped, self.random.choice(["start", "join", "join"])), self.members)

    def replace(self) -> Procedure:
        return Procedure("replace", each(self.shuffled()[:1], "remove", "stop", "wipe", "add", "join"), self.members)

    def fail_over(self) -> Procedure:
        survivor = self.shuffled()[:1]
        others = tuple(machine for machine in MACHINES if machine not in survivor)
        steps = []
        for _ in range(self.random.randint(1, 2)):
            added = others[:self.random.randint(1, 2)]
            steps += [Step("kill", others), Step("wipe", others), *each(survivor, "stop", "force"), *each(added, "add", "join")]
            steps.append(Step("wait"))
            self.members = survivor + added
        return Procedure("fail over", steps, self.members)

    def restore(self) -> Procedure:
        steps = [Step("save")]
        for _ in range(self.random.randint(1, 2)):
            order = self.shuffled()
            steps.append(Step("delete-keys"))
            if self.random.random() < 0.5:
                steps += each(order, "stop", "wipe", "restore", "start", "wait")
            else:
                restored = order[:self.random.randint(2, len(order))]
                steps += [Step("stop", order), Step("wipe", order), Step("restore", restored), *each(self.shuffled(), "start")]
        return Procedure("restore", steps, self.members)

    def reinstall(self) -> Procedure:
        self.members = MACHINES
        order = self.shuffled()
        old, new = order[:1], order[1:]
        if self.random.random() < 0.5:
            steps = [Step("stop", order), Step("wipe", order), *each(old, "start-alone", "wait"), *each(new, "start")]
        else:
            steps = [*each(new, "stop", "wipe", "start"), Step("stop", old)]
        return Procedure("reinstall", [Step("new-token"), *steps], new)
