"""The seeds that can meet a fault which docs/known-issues.md describes. Such a failure is expected, and any other still fails the seed."""
from dataclasses import dataclass

from verdict import Outcome


@dataclass(frozen=True)
class KnownLimit:
    position: int  # Of the procedure, from 0.
    outcome: Outcome
    anchor: str  # In docs/known-issues.md.


KNOWN_LIMITS = {
    # Only if its first cluster is killed before it has written to the backup.
    88: KnownLimit(7, Outcome(serving=frozenset({1}), losing=frozenset({2, 3})),
                   "replacements-bootstrap-an-empty-cluster-after-a-second-recovery"),
}
