#!/usr/bin/env python3
"""Writes FirstMethods.txt of netcd and netcdctl: which methods of the native file a start and everyday requests call, in that order.

The compiler puts them side by side. Else the 4,000 of them lie all over the file, and with each comes what lies around it: four
times as much code in memory, and a slower start.

    eng/package.sh linux-x64 && eng/first-methods.py     (then commit the lists, and publish again)

Worth a run after larger changes: methods that the list lacks only cost memory, and names that are gone do nothing. Needs Linux
on an x64 processor, binutils, and the etcdctl of eng/install-test-tools.sh. Its servers listen on this machine only.
"""

import ctypes
import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time
import urllib.error
import urllib.request

ROOT = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
BINARY = os.path.join(ROOT, "artifacts/native/linux-x64/netcd")
LIST = os.path.join(ROOT, "src/Netcd/FirstMethods.txt")
CTL_BINARY = os.path.join(ROOT, "artifacts/native/linux-x64/netcdctl")
CTL_LIST = os.path.join(ROOT, "src/Netcd.Ctl/FirstMethods.txt")
EVERYDAY_COMMANDS = (["put", "key", "1"], ["get", "key"], ["get", "", "--prefix"], ["del", "key"], ["lease", "grant", "60"],
                     ["endpoint", "status"], ["member", "list"])

BREAKPOINT = 0xCC
TRACEME, CONT, GETREGS, SETREGS, SETOPTIONS = 0, 7, 12, 13, 0x4200  # Of ptrace(2), so with the next two.
TRACECLONE, EXITKILL = 0x8, 0x100000
ALL_THREADS = 0x40000000  # __WALL of waitpid(2).


class Registers(ctypes.Structure):
    _fields_ = [(name, ctypes.c_ulong) for name in (
        "r15 r14 r13 r12 rbp rbx r11 r10 r9 r8 rax rcx rdx rsi rdi orig_rax rip cs eflags rsp ss fs_base gs_base ds es fs gs").split()]


libc = ctypes.CDLL(None, use_errno=True)
libc.ptrace.argtypes = [ctypes.c_long, ctypes.c_long, ctypes.c_void_p, ctypes.c_void_p]


def methods_of(symbols):
    """Where the compiled methods begin and end, and their names by address."""
    sections = subprocess.run(["readelf", "-SW", symbols], capture_output=True, text=True, check=True).stdout
    start, size = re.search(r"__managedcode\s+\S+\s+([0-9a-f]+) [0-9a-f]+ ([0-9a-f]+)", sections).groups()
    start, size = int(start, 16), int(size, 16)
    names = {}
    for line in subprocess.run(["nm", symbols], capture_output=True, text=True, check=True).stdout.splitlines():
        address, kind, name = line.split(" ", 2) if line[0] != " " else ("0", "", "")
        if kind in ("t", "T") and start <= int(address, 16) < start + size:
            names.setdefault(int(address, 16), []).append(name)
    return start, size, names


def trace(command, requests, methods):
    """Runs a server while another thread sends it requests. Returns the methods that it called, in the order of their first calls.

    Without requests, it runs a command to its end.
    """
    start, size, names = methods
    server = os.fork()
    if server == 0:
        null = os.open(os.devnull, os.O_RDWR)
        for stream in range(3):
            os.dup2(null, stream)
        libc.ptrace(TRACEME, 0, None, None)
        os.execv(command[0], command)

    os.waitpid(server, 0)  # It stops before its first instruction.
    libc.ptrace(SETOPTIONS, server, None, TRACECLONE | EXITKILL)
    memory = os.open(f"/proc/{server}/mem", os.O_RDWR)
    original = os.pread(memory, size, start)
    code = bytearray(original)
    for address in names:
        code[address - start] = BREAKPOINT
    os.pwrite(memory, bytes(code), start)
    called = {}

    def talk():
        if requests is None:
            return
        try:
            requests()
        finally:
            os.kill(server, signal.SIGKILL)

    libc.ptrace(CONT, server, None, None)
    talking = threading.Thread(target=talk)
    talking.start()
    while True:
        thread, status = os.waitpid(-1, ALL_THREADS)
        if os.WIFEXITED(status) or os.WIFSIGNALED(status):
            if thread == server:
                break
            continue
        passed_on = os.WSTOPSIG(status)
        if passed_on == signal.SIGTRAP and status >> 16 == 0:
            registers = Registers()
            libc.ptrace(GETREGS, thread, None, ctypes.byref(registers))
            address = registers.rip - 1
            if address in names:
                if address not in called:  # Else another thread came here at the same time.
                    called[address] = True
                    os.pwrite(memory, original[address - start:address - start + 1], address)
                registers.rip = address
                libc.ptrace(SETREGS, thread, None, ctypes.byref(registers))
        libc.ptrace(CONT, thread, None, None if passed_on in (signal.SIGTRAP, signal.SIGSTOP) else passed_on)
    talking.join()
    os.close(memory)
    return [name for address in called for name in names[address]]


class Cluster:
    """The command lines of members that found a cluster, on free ports of this machine."""

    def __init__(self, directory, size):
        self._sockets = []
        self.clients = [self._free_url() for _ in range(size)]
        peers = [self._free_url() for _ in range(size)]
        for taken in self._sockets:
            taken.close()
        everybody = ",".join(f"m{number}={url}" for number, url in enumerate(peers))
        self.commands = [[
            BINARY, "--name", f"m{number}", "--data-dir", os.path.join(directory, f"m{number}"),
            "--listen-client-urls", self.clients[number], "--advertise-client-urls", self.clients[number],
            "--listen-peer-urls", peers[number], "--initial-advertise-peer-urls", peers[number],
            "--initial-cluster", everybody] for number in range(size)]

    def _free_url(self):
        for port in range(21000, 32000):
            try:
                taken = socket.create_server(("127.0.0.1", port))
            except OSError:
                continue
            self._sockets.append(taken)
            return f"http://127.0.0.1:{port}"
        sys.exit("first-methods: no port from 21000 to 32000 is free")


def ask(method, url, body=None):
    try:
        with urllib.request.urlopen(urllib.request.Request(url, data=body, method=method), timeout=30) as answer:
            return answer.read()
    except urllib.error.HTTPError as refusal:
        return refusal.read()


def wait_for(url):
    """Until it takes a write."""
    while True:
        try:
            if b"errorCode" not in ask("PUT", f"{url}/v2/keys/first", b"value=1"):
                return
        except OSError:
            pass
        time.sleep(0.05)


def everyday_requests(url):
    wait_for(url)
    time.sleep(3)  # What an idle member does from time to time.
    keys = f"{url}/v2/keys"
    for number in range(50):
        ask("PUT", f"{keys}/directory/{number}", b"value=1")
        ask("GET", f"{keys}/directory/{number}")
    for path in ("directory?recursive=true&sorted=true", "directory?quorum=true", "missing"):
        ask("GET", f"{keys}/{path}")
    ask("POST", f"{keys}/queue", b"value=1")
    ask("PUT", f"{keys}/lock?prevExist=false", b"value=1&ttl=1")
    ask("PUT", f"{keys}/lock?prevValue=1", b"value=2&ttl=1")
    ask("PUT", f"{keys}/lock?prevValue=1", b"value=2")
    ask("DELETE", f"{keys}/directory/1")
    watching = threading.Thread(target=ask, args=("GET", f"{keys}/watched?wait=true&recursive=true"))
    watching.start()
    time.sleep(0.5)
    ask("PUT", f"{keys}/watched/key", b"value=1")
    watching.join()
    for path in ("health", "version", "metrics", "v2/members", "v2/stats/self"):
        ask("GET", f"{url}/{path}")
    time.sleep(2)  # For the key that expires.
    for arguments in EVERYDAY_COMMANDS:
        subprocess.run(["etcdctl", "--endpoints", url, *arguments], env={**os.environ, "ETCDCTL_API": "3"},
                       stdout=subprocess.DEVNULL, check=True)


def trace_commands(directory):
    methods = methods_of(CTL_BINARY + ".dbg")
    alone = Cluster(directory, 1)
    server = subprocess.Popen(alone.commands[0], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    try:
        wait_for(alone.clients[0])
        commands = [*EVERYDAY_COMMANDS, ["endpoint", "health"], ["endpoint", "status", "-w", "json"], ["member", "list", "-w", "table"],
                    ["lock", "name", "true"]]
        os.environ["ETCDCTL_API"] = "3"
        return [name for arguments in commands for name in trace([CTL_BINARY, "--endpoints", alone.clients[0], *arguments], None, methods)]
    finally:
        server.kill()
        server.wait()


def write(path, called):
    called = list(dict.fromkeys(called))
    with open(path, "w", encoding="utf-8") as file:
        file.writelines(name + "\n" for name in called)
    print(f"{len(called)} methods in {path}")


def main():
    if shutil.which("etcdctl") is None:
        sys.exit("first-methods: etcdctl is missing; eng/install-test-tools.sh installs it")
    if not os.path.exists(BINARY):
        sys.exit(f"first-methods: there is no {BINARY}; eng/package.sh linux-x64 builds it")
    methods = methods_of(BINARY + ".dbg")
    with tempfile.TemporaryDirectory() as directory:
        alone = Cluster(os.path.join(directory, "alone"), 1)
        called = trace(alone.commands[0], lambda: everyday_requests(alone.clients[0]), methods)
        three = Cluster(os.path.join(directory, "three"), 3)
        others = [subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) for command in three.commands[1:]]
        try:
            called += trace(three.commands[0], lambda: everyday_requests(three.clients[0]), methods)
        finally:
            for other in others:
                other.kill()
                other.wait()
        write(LIST, called)
        write(CTL_LIST, trace_commands(os.path.join(directory, "commands")))


if __name__ == "__main__":
    main()
