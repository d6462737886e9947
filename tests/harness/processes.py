"""Child processes of a test. The harness signals only the processes that it started, by their id."""
import os
import pathlib
import re
import signal
import socket
import subprocess

from .failures import Failed
from .waiting import wait_until

RESERVATIONS_MAX = 256  # more than one test needs, and well below the usual limit of open files
_reservations = []


def free_ports(count):
    """Returns ports that Linux assigns to no other socket, even while their server is down. The server needs SO_REUSEADDR."""
    ports = []
    for _ in range(count):
        if len(_reservations) == RESERVATIONS_MAX:
            _reservations.pop(0).close()
        reservation = socket.socket()
        reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        reservation.bind(("127.0.0.1", 0))
        _reservations.append(reservation)
        ports.append(reservation.getsockname()[1])
    return ports


class Daemon:
    """Any long-running program. Its output goes to DIRECTORY/NAME.log, and it can be started again after it has ended."""

    stop_seconds = 20

    def __init__(self, name, command, directory, env=None, cwd=None):
        self.name, self.command, self.env, self.cwd = name, command, env, cwd
        self.directory = pathlib.Path(directory)
        self.directory.mkdir(parents=True, exist_ok=True)
        self.log_path = self.directory / f"{name}.log"
        self.process = None
        self.lives = 0
        self.paused = self.ended_by_test = False

    def spawn(self, stdout=None):
        """Starts the process and does not wait for it."""
        with self.log_path.open("ab") as log:
            self.process = subprocess.Popen(
                [str(word) for word in self.command], env=self.env, cwd=self.cwd,
                stdin=subprocess.DEVNULL, stdout=stdout or log, stderr=log,
            )  # fmt: skip
        self.lives += 1
        self.paused = self.ended_by_test = False

    def start(self):
        """Starts the process. Subclasses that can tell when it is ready also wait for that."""
        self.spawn()
        return self

    def wait_until(self, is_ready, seconds):
        """Fails with the end of the log if the process ends, or if `is_ready()` is not true in time."""
        if not wait_until(lambda: not self.running() or is_ready(), seconds) or not self.running():
            state = f"was not ready after {seconds} s" if self.running() else "ended"
            raise Failed(f"{self.name} {state}: {self.tail(3000)}")

    def running(self):
        return self.process is not None and self.process.poll() is None

    def crashed(self):
        """Returns whether the process has ended although the test did not end it."""
        return self.process is not None and not self.running() and not self.ended_by_test

    def send(self, number):
        self.process.send_signal(number)

    def pause(self):
        """Returns once every thread has stopped, because a system call in progress can still change a file."""
        self.send(signal.SIGSTOP)
        self.paused = True
        flags = os.WSTOPPED | os.WEXITED | os.WNOHANG | os.WNOWAIT
        if not wait_until(lambda: not self.running() or os.waitid(os.P_PID, self.process.pid, flags), self.stop_seconds, 0.005):
            raise Failed(f"{self.name} has not paused after {self.stop_seconds} s")

    def resume(self):
        self.send(signal.SIGCONT)
        self.paused = False

    def end(self, number=signal.SIGTERM):
        """Sends the signal, and SIGKILL after `stop_seconds`. Returns the exit code, or None if it never started."""
        if self.running():
            self.send(number)
            if self.paused:
                self.resume()
        return self.reap()

    def kill(self):
        self.end(signal.SIGKILL)

    def reap(self):
        """Waits for a process that was asked to end, as `end` does."""
        if self.process is None:
            return None
        self.ended_by_test = True
        try:
            self.process.wait(self.stop_seconds)
        except subprocess.TimeoutExpired:
            self.process.kill()
            self.process.wait()
        if self.process.stdout:
            self.process.stdout.close()
        return self.process.returncode

    def logged(self):
        """Returns the log of all its lives."""
        return self.log_path.read_text(errors="replace") if self.log_path.exists() else ""

    def tail(self, characters=600):
        return self.logged().strip()[-characters:] or "its log is empty"

    def last_line(self):
        return self.tail().splitlines()[-1]

    def memory_bytes(self):
        status = pathlib.Path(f"/proc/{self.process.pid}/status").read_text()
        resident = re.search(r"VmRSS:\s+(\d+)", status)
        if not resident:
            raise Failed(f"{self.name} has ended: {self.tail()}")
        return int(resident[1]) * 1024

    def cpu_seconds(self):
        """Sums the threads that are alive. schedstat counts nanoseconds, where /proc/PID/stat counts clock ticks."""
        tasks = pathlib.Path(f"/proc/{self.process.pid}/task")
        return sum(int((tasks / thread / "schedstat").read_text().split()[0]) for thread in os.listdir(tasks)) / 1e9
