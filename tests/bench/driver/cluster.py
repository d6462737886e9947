"""A cluster under measurement, and a producer that reports how long it waited for acknowledgements."""

import os
import shutil
import subprocess
import tempfile
import threading
import time

from driver.daemons import PARTITIONS, QUIET, Measured
from harness.cluster import Cluster
from harness.failures import check
from harness.waiting import wait_resolved

LOOK = 0.02  # seconds between two polls


def now():
    """Returns the time on the clock of sealane-chaos-client: monotonic nanoseconds, offset to nineteen digits."""
    return 10**18 + time.monotonic_ns()


class MeasuredCluster(Cluster):
    """A context: the cluster is healthy when it is entered, and gone when it is left. It has the default settings."""

    base_settings, with_admin, poll_seconds = "", False, LOOK

    def __init__(self, bench, brokers=3, **options):
        super().__init__(bench.programs, tempfile.mkdtemp(prefix="cluster-", dir=bench.directory), brokers, **options)
        self.bench = bench
        for node in self.all:
            node.arguments.append(QUIET)
            node.start_seconds, node.stop_seconds = Measured.start_seconds, Measured.stop_seconds

    def __enter__(self):
        try:
            self.start().wait_whole()
        except Exception:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        self.kill()
        if "SEALANE_KEEP" not in os.environ:
            shutil.rmtree(self.directory, ignore_errors=True)

    def flags(self, _tls=False):
        return [f"--bootstrap={self.bootstrap}"]

    def cpu_seconds(self):
        return sum(node.cpu_seconds() for node in self.running)

    def controller_node(self):
        number = self.controller()
        check(number is not None, "no active controller")
        return self.nodes[number]

    def leader(self, topic="bench"):
        """Returns a broker that leads partitions of the topic, if possible not the controller."""
        controller = self.controller_node().number
        leaders = sorted({part.leader for part in self.partitions() if part.topic == topic})
        return self.nodes[([n for n in leaders if n != controller] or leaders)[0]]

    def wait_whole(self, seconds=120):
        return super().wait_whole(seconds)

    def spread_leaders(self):
        super().spread_leaders()
        self.wait_whole()


class Writer:
    """Our own client as an idempotent writer with acks=all at a fixed rate; a context."""

    GAP_TOLD_MS = 100  # it keeps shorter gaps for itself

    def __init__(self, cluster, topic="bench", rate=2000):
        self.gaps, self.errors, self.oldest = [], [], 0
        at = cluster.directory
        with open(f"{at}/writer.err", "wb") as err:
            self.process = subprocess.Popen(
                [f"{cluster.bench.programs}/sealane-chaos-client", *cluster.flags(), f"--topic={topic}",
                 f"--partitions={PARTITIONS}", f"--rate={rate}", f"--history={at}/writer.history", "write"],
                stdout=subprocess.PIPE, stderr=err, text=True)
        self.listener = threading.Thread(target=self._listen, daemon=True)
        self.listener.start()

    def _listen(self):
        for line in self.process.stdout:
            word, _, rest = line.strip().partition(" ")
            if word == "gap":
                _, begin, end = map(int, rest.split())
                self.gaps.append((begin, end))
            elif word == "error":
                self.errors.append(rest)
            elif word == "oldest":
                self.oldest = int(rest)

    def settle(self, seconds=60):
        """Until every partition was acknowledged after this call."""
        since = now()
        wait_resolved("acknowledged on every partition",
                      lambda: "" if self.oldest > since else "some partition waits", seconds)

    def longest_gap_ms(self, since):
        """Of the gaps that were not over at `since`; none: as long as those it does not tell."""
        return max([(end - begin) / 1e6 for begin, end in self.gaps if end > since],
                   default=self.GAP_TOLD_MS)

    def __enter__(self):
        self.settle()
        return self

    def __exit__(self, *_):
        self.process.terminate()
        try:
            self.process.wait(90)
        except subprocess.TimeoutExpired:
            self.process.kill()
            self.process.wait()
        self.listener.join(5)
        self.process.stdout.close()
