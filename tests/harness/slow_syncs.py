"""Delays or hangs the fsync and fdatasync calls of a program, as a volume does that stops responding.

Run as a script, this file installs a seccomp filter and executes the program. The kernel then holds each of those calls
until a supervisor lets it continue (seccomp_unotify(2), Linux 5.5). This needs no privileges."""
import contextlib
import ctypes
import fcntl
import math
import os
import platform
import select
import socket
import struct
import subprocess
import sys
import threading
import time
import uuid
import weakref

SYSCALLS = {
    "x86_64": {"seccomp": 317, "syncs": (74, 75), "writes": (296,)},
    "aarch64": {"seccomp": 277, "syncs": (82, 83), "writes": (70,)},
}
PR_SET_NO_NEW_PRIVS, SET_MODE_FILTER, FLAG_NEW_LISTENER, FLAG_CONTINUE = 38, 1, 8, 1
BPF_LOAD, BPF_JUMP_IF_EQUAL, BPF_RETURN = 0x20, 0x15, 0x06
RET_ALLOW, RET_USER_NOTIF = 0x7FFF0000, 0x7FC00000
NOTIF_RECV, NOTIF_SEND, NOTIF_BYTES = 0xC0502100, 0xC0182101, 80


class SlowSyncs:
    """Put `wrapper` before the program's command. `delay` then sets how long each of the `calls` (syncs or writes) takes."""

    def __init__(self, calls="syncs"):
        name, script = uuid.uuid4().hex, [sys.executable, "-I", __file__]
        self.wrapper = [*script, name, calls]
        self._supervisor = subprocess.Popen([*script, "--supervise", name], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        weakref.finalize(self, self._supervisor.communicate)
        self.heal()  # returns once the supervisor listens

    def delay(self, seconds):
        print(seconds, file=self._supervisor.stdin, flush=True)
        assert self._supervisor.stdout.readline(), "the supervisor of the delayed calls has exited"

    def hang(self):
        self.delay(math.inf)

    def heal(self):
        self.delay(0)


class Supervisor:
    """Lets the held calls continue. It has a process of its own, because a busy test would starve a thread and stall the disk."""

    def __init__(self, name):
        self.seconds = 0
        self._socket = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self._socket.bind(f"\0{name}")

    def run(self):
        """Applies and acknowledges each delay from the standard input, until that is closed."""
        threading.Thread(target=self._serve_each_start, daemon=True).start()
        for line in sys.stdin:
            self.seconds = float(line)
            print(flush=True)

    def _serve_each_start(self):
        while True:
            _, (listener,), _, _ = socket.recv_fds(self._socket, 1, 1)
            self._serve(listener)

    def _serve(self, listener):
        events, held = select.poll(), []
        events.register(listener, select.POLLIN)
        while not (ready := dict(events.poll(50)).get(listener, 0)) & select.POLLHUP:
            with contextlib.suppress(FileNotFoundError):  # a signal has interrupted the call
                if ready:
                    notification = fcntl.ioctl(listener, NOTIF_RECV, bytes(NOTIF_BYTES))
                    held.append((time.monotonic(), struct.unpack_from("Q", notification)[0]))
                while held and time.monotonic() - held[0][0] >= self.seconds:
                    fcntl.ioctl(listener, NOTIF_SEND, struct.pack("QqiI", held.pop(0)[1], 0, 0, FLAG_CONTINUE))
        os.close(listener)


def install_filter(calls):
    """Returns the descriptor on which the kernel announces these calls."""
    numbers, instruction = SYSCALLS[platform.machine()], struct.Struct("HBBI")
    code = instruction.pack(BPF_LOAD, 0, 0, 0)
    for number in numbers[calls]:
        code += instruction.pack(BPF_JUMP_IF_EQUAL, 0, 1, number) + instruction.pack(BPF_RETURN, 0, 0, RET_USER_NOTIF)
    code += instruction.pack(BPF_RETURN, 0, 0, RET_ALLOW)
    buffer, libc = ctypes.create_string_buffer(code), ctypes.CDLL(None, use_errno=True)
    program = struct.pack("HP", len(code) // instruction.size, ctypes.addressof(buffer))
    libc.prctl(PR_SET_NO_NEW_PRIVS, ctypes.c_ulong(1), None, None, None)
    listener = libc.syscall(numbers["seccomp"], SET_MODE_FILTER, FLAG_NEW_LISTENER, program)
    if listener < 0:
        raise OSError(ctypes.get_errno(), "cannot install a seccomp filter with a listener")
    return listener


def execute_filtered(name, calls, *command):
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as supervisor:
        supervisor.connect(f"\0{name}")
        socket.send_fds(supervisor, [b"\0"], [install_filter(calls)])
    os.execvp(command[0], command)


if __name__ == "__main__":
    if sys.argv[1] == "--supervise":
        Supervisor(sys.argv[2]).run()
    else:
        execute_filtered(*sys.argv[1:])
