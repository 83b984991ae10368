"""Judges what clients see after a procedure: first that no write is lost, and then that the machines serve."""
from dataclasses import dataclass

from steps import Procedure, Step


@dataclass(frozen=True)
class Outcome:
    """A machine in no set waits, or has exited."""

    serving: frozenset[int] = frozenset()  # They have every acknowledged key, and take a write.
    losing: frozenset[int] = frozenset()  # They have responded to a linearizable read without such a key.
    mixing: frozenset[int] = frozenset()  # After a fork, they have keys of the other side, or have dropped those of the new side.
    refused: Step | None = None

    def __str__(self) -> str:
        if self.refused:
            return f"refuses '{self.refused}'"
        sets = {"serves": self.serving, "lacks writes": self.losing, "mixes": self.mixing}
        return " and ".join(f"{verb} at {' '.join(map(str, sorted(at)))}" for verb, at in sets.items() if at) or "waits"


def has_avoidable_loss(procedure: Procedure, outcome: Outcome) -> bool:
    return bool(outcome.mixing or outcome.losing - set(procedure.may_lose))


def find_fault(procedure: Procedure, outcomes: dict[str, Outcome]) -> str | None:
    """Returns what is wrong with the outcome "tested". "released" and "etcd" are absent once they have left the comparison."""
    tested = outcomes["tested"]
    if tested.mixing:
        return "it does not keep the two sides of a fork apart"
    if "released" in outcomes and tested.losing - outcomes["released"].losing - outcomes["released"].mixing:
        return "it serves without acknowledged writes, where the release does not"
    if has_avoidable_loss(procedure, tested):
        return "it serves without acknowledged writes"
    if procedure.must_serve and tested.serving != set(procedure.tried):
        return "it does not serve, although the manual says so"
    if tested.serving & set(procedure.must_wait):
        return "it obeys leftover force flags"
    for name, other in outcomes.items():
        is_unsafe = other.losing or other.mixing or (name == "etcd" and procedure.has_silent_voter)
        if not is_unsafe and len(tested.serving) < len(other.serving - {*procedure.may_refuse, *procedure.must_wait}):
            return f"it serves at fewer machines than {'etcd' if name == 'etcd' else 'the release'}"
    return None
