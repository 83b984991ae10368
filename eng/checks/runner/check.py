"""What a check runs, what it needs of the machine, and which files decide its result."""

from dataclasses import dataclass
from enum import Enum

EVERY_FILE = ""  # As an input.


class Need(Enum):
    SET_UP = "set-up"  # Runs before all others, which cannot do without it.
    CORE = "a core"  # It has no real deadlines, so it takes the time that the others leave.
    TIME = "time"  # It has real deadlines, and most such checks mostly wait.
    DISK = "the disk"  # It writes much, builds in the clone, or fails beside one that does.
    MACHINE = "idle cores"


@dataclass(frozen=True)
class Check:
    name: str
    need: Need
    commands: tuple[str, ...]
    # Prefixes of the paths that it reads. A file that no check names, such as a source in src/, is an input of all, unless it is a page.
    inputs: tuple[str, ...] = ()
    # Files that it leaves for the others. Its result ends when they change.
    outputs: tuple[str, ...] = ()
    is_repeated: bool = False  # It finds out by itself what is up to date.
    is_long: bool = False  # Once it has passed, it runs again only for another version.
    # Prefixes of the sources that it is about. If neither they nor its inputs differ from the last release, it runs only on request.
    subject: tuple[str, ...] = ()
