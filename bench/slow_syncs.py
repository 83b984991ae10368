#!/usr/bin/python3
"""Runs a command whose fsync and fdatasync calls each begin later, as on a network disk: bench/slow_syncs.py MILLISECONDS COMMAND...

A seccomp filter hands those two calls to a child of this script; see seccomp_unotify(2). Unlike strace, that slows no other call. The
command takes over this process. It needs Linux 5.19.
"""
import ctypes
import fcntl
import os
import platform
import select
import socket
import struct
import sys
import time
from collections import deque
from contextlib import suppress

SYSTEM_CALLS = {"x86_64": (317, 74, 75), "aarch64": (277, 82, 83)}  # seccomp, fsync, fdatasync
LOAD_NUMBER, JUMP_IF_EQUAL, RETURN, ALLOW, NOTIFY = 0x20, 0x15, 0x06, 0x7FFF0000, 0x7FC00000
NO_NEW_PRIVS, SET_MODE_FILTER, NEW_LISTENER, WAIT_KILLABLE = 38, 1, 1 << 3, 1 << 5
RECEIVE, NOTIFICATION_BYTES, SEND, CONTINUE = 0xC0502100, 80, 0xC0182101, 1


def install_filter() -> int:
    """Returns the descriptor at which this process's syncs wait."""
    seccomp, fsync, fdatasync = SYSTEM_CALLS[platform.machine()]
    steps = [(LOAD_NUMBER, 0, 0, 0), (JUMP_IF_EQUAL, 2, 0, fsync), (JUMP_IF_EQUAL, 1, 0, fdatasync), (RETURN, 0, 0, ALLOW),
             (RETURN, 0, 0, NOTIFY)]
    code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))
    libc = ctypes.CDLL(None, use_errno=True)
    libc.prctl(NO_NEW_PRIVS, *map(ctypes.c_ulong, (1, 0, 0, 0)))
    program = struct.pack("HP", len(steps), ctypes.addressof(code))
    listener = int(libc.syscall(seccomp, SET_MODE_FILTER, NEW_LISTENER | WAIT_KILLABLE, program))
    if listener < 0:
        raise SystemExit(f"slow_syncs: seccomp failed: {os.strerror(ctypes.get_errno())}")
    return listener


def delay_calls(listener: int, seconds: float) -> None:
    """Lets each call go on after the delay, until the command has exited."""
    waiting: deque[tuple[float, bytes]] = deque()
    poll = select.poll()
    poll.register(listener, select.POLLIN)
    while True:
        if not waiting:
            poll.poll()
        else:
            select.select([listener], [], [], max(waiting[0][0] - time.monotonic(), 0))  # poll() counts whole milliseconds.
        for _, events in poll.poll(0):
            if events & select.POLLHUP:
                return
            notification = bytearray(NOTIFICATION_BYTES)
            with suppress(FileNotFoundError, InterruptedError):  # A signal has interrupted the call.
                fcntl.ioctl(listener, RECEIVE, notification)
                waiting.append((time.monotonic() + seconds, bytes(notification[:8])))
        while waiting and waiting[0][0] <= time.monotonic():
            with suppress(FileNotFoundError):
                fcntl.ioctl(listener, SEND, waiting.popleft()[1] + struct.pack("qiI", 0, 0, CONTINUE))


def main() -> None:
    if len(sys.argv) < 3 or not sys.argv[1].replace(".", "", 1).isdigit():
        raise SystemExit(__doc__)
    parent, child = socket.socketpair()
    if os.fork() == 0:
        parent.close()
        for listener in socket.recv_fds(child, 1, 1)[1]:
            delay_calls(listener, float(sys.argv[1]) / 1000)
        return
    socket.send_fds(parent, [b"."], [install_filter()])
    os.execvp(sys.argv[2], sys.argv[2:])


if __name__ == "__main__":
    main()
