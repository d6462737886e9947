"""What processes and all their descendants cost: CPU seconds, memory now and at most (/proc)."""

import contextlib
import os
import pathlib
import time

TICKS = os.sysconf("SC_CLK_TCK")


def _stat(pid):
    """Parent, and CPU seconds with those of children that have ended; None when it is gone."""
    try:
        with open(f"/proc/{pid}/stat", encoding="ascii", errors="replace") as file:
            words = file.read().rpartition(")")[2].split()
        # Its own to the nanosecond: the clock of clock_getcpuclockid(3).
        own = time.clock_gettime((~int(pid) << 3) | 2)
    except OSError:
        return None
    return int(words[1]), own + sum(map(int, words[13:15])) / TICKS


class Tree:
    def __init__(self, roots):
        self.roots = list(roots)

    def pids(self):
        parents = {int(pid): stat[0] for pid in os.listdir("/proc") if pid.isdigit() and (stat := _stat(pid))}
        found = set(self.roots)
        while more := {pid for pid, parent in parents.items() if parent in found} - found:
            found |= more
        return found

    def cpu_seconds(self):
        return sum(stat[1] for pid in self.pids() if (stat := _stat(pid)))

    def thread_seconds(self, named=""):
        """Returns the CPU time of each live thread whose name contains `named`, by thread id."""
        found = {}
        for pid in self.pids():
            for thread in pathlib.Path(f"/proc/{pid}/task").glob("*"):
                with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                    if named in (thread / "comm").read_text():
                        found[thread.name] = int((thread / "schedstat").read_text().split()[0]) / 1e9
        return found

    def running_seconds(self, named=""):
        """Sums thread_seconds(). It is finer than clock ticks, for processes that hardly run."""
        return sum(self.thread_seconds(named).values())

    def jit_seconds(self):
        """Returns the CPU time of the JVMs' compiler threads."""
        return self.running_seconds("CompilerThre")

    def _status(self, key):
        total = 0
        for pid in self.pids():
            try:
                with open(f"/proc/{pid}/status", encoding="ascii", errors="replace") as file:
                    total += sum(int(line.split()[1]) * 1024 for line in file if line.startswith(key))
            except (FileNotFoundError, ProcessLookupError):
                continue
        return total

    def memory_bytes(self):
        return self._status("VmRSS:")

    def forget_peak(self):
        """Peaks count from now on (needs the rights of the process's owner)."""
        for pid in self.pids():
            try:
                with open(f"/proc/{pid}/clear_refs", "w", encoding="ascii") as file:
                    file.write("5")
            except OSError:
                continue

    def peak_bytes(self):
        return self._status("VmHWM:")
