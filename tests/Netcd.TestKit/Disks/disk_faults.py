#!/usr/bin/python3
"""Runs a command whose calls on files begin later or fail: disk_faults.py KINDS RULE_FILE COMMAND...

KINDS is the sum of the calls to intercept: 1 for syncs, 2 for reads, 4 for writes. RULE_FILE may be replaced at any time, and has
"KINDS SECONDS ERRNO END_OF_PATH". A seccomp filter hands those calls to a child of this script; see seccomp_unotify(2). Unlike strace,
that slows no other call. The command takes over this process. It needs Linux 5.19.
"""
import ctypes
import fcntl
import os
import select
import socket
import struct
import sys
import time
from contextlib import suppress

SECCOMP, KIND_OF_CALL = {  # fsync, fdatasync, pread64, preadv, pwrite64, pwritev
    "x86_64": (317, {74: 1, 75: 1, 17: 2, 295: 2, 18: 4, 296: 4}),
    "aarch64": (277, {82: 1, 83: 1, 67: 2, 69: 2, 68: 4, 70: 4})}[os.uname().machine]
LOAD_NUMBER, JUMP_IF_EQUAL, RETURN, ALLOW, NOTIFY = 0x20, 0x15, 0x06, 0x7FFF0000, 0x7FC00000
NO_NEW_PRIVS, SET_MODE_FILTER, NEW_LISTENER, WAIT_KILLABLE = 38, 1, 1 << 3, 1 << 5
RECEIVE, NOTIFICATION_BYTES, SEND, CONTINUE = 0xC0502100, 80, 0xC0182101, 1
RULE_SECONDS = 0.05  # How soon a waiting call obeys a new rule.


def install_filter(kinds: int) -> int:
    """Returns the descriptor at which this process's calls wait."""
    calls = [call for call, kind in KIND_OF_CALL.items() if kind & kinds]
    jumps = [(JUMP_IF_EQUAL, len(calls) - position, 0, call) for position, call in enumerate(calls)]
    steps = [(LOAD_NUMBER, 0, 0, 0), *jumps, (RETURN, 0, 0, ALLOW), (RETURN, 0, 0, NOTIFY)]
    code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))
    libc = ctypes.CDLL(None, use_errno=True)
    libc.prctl(NO_NEW_PRIVS, *map(ctypes.c_ulong, (1, 0, 0, 0)))
    program = struct.pack("HP", len(steps), ctypes.addressof(code))
    listener = int(libc.syscall(SECCOMP, SET_MODE_FILTER, NEW_LISTENER | WAIT_KILLABLE, program))
    if listener < 0:
        raise SystemExit(f"disk_faults: seccomp failed: {os.strerror(ctypes.get_errno())}")
    return listener


def respond(listener: int, rule: list[str], notification: bytearray, waited: float) -> float:
    """Lets a call go on or fail if it is due, and returns the seconds that it has yet to wait."""
    identity, thread, call, file = struct.unpack_from("QI4xi12xQ", notification)
    with suppress(OSError):  # Its process is gone.
        path = f"/proc/{thread}/fd/{file}"
        is_hit = KIND_OF_CALL[call] & int(rule[0]) and (not rule[3] or (os.path.islink(path) and os.readlink(path).endswith(rule[3])))
        if is_hit and waited < float(rule[1]):
            return float(rule[1]) - waited
        error = int(rule[2]) if is_hit else 0
        fcntl.ioctl(listener, SEND, struct.pack("QqiI", identity, 0, -error, 0 if error else CONTINUE))
    return 0


def serve(listener: int, rule_file: str) -> None:
    """Returns when the command has exited."""
    waiting: list[tuple[bytearray, float]] = []
    poll, timeout = select.poll(), None
    poll.register(listener, select.POLLIN)
    while True:
        if timeout is None:
            poll.poll()
        else:
            select.select([listener], [], [], timeout)  # poll() counts whole milliseconds.
        for _, events in poll.poll(0):
            if events & select.POLLHUP:
                return
            notification = bytearray(NOTIFICATION_BYTES)
            with suppress(FileNotFoundError, InterruptedError):  # A signal has interrupted the call.
                fcntl.ioctl(listener, RECEIVE, notification)
                waiting.append((notification, time.monotonic()))
        with open(rule_file, "rb", buffering=0) as file:
            rule = file.read().decode().split(" ", 3)
        remaining = [respond(listener, rule, call, time.monotonic() - began) for call, began in waiting]
        waiting = [call for call, seconds in zip(waiting, remaining) if seconds]
        timeout = min(RULE_SECONDS, *filter(None, remaining)) if waiting else None


def main() -> None:
    if len(sys.argv) < 4 or not sys.argv[1].isdigit():
        raise SystemExit(__doc__)
    parent, child = socket.socketpair()
    if os.fork() == 0:
        parent.close()
        os.closerange(0, 3)  # Whoever reads the command's output waits for its end.
        for listener in socket.recv_fds(child, 1, 1)[1]:
            serve(listener, sys.argv[2])
        return
    socket.send_fds(parent, [b"."], [install_filter(int(sys.argv[1]))])
    os.execvp(sys.argv[3], sys.argv[3:])


if __name__ == "__main__":
    main()
