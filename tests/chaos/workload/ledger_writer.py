"""A producer that shows every error code, which client libraries hide behind their retries."""
import collections
import contextlib
import itertools
import threading

from harness import kcat, wire
from harness.waiting import wait_for

# A client looks for the new leader after these, and so does this writer.
LEADER_MOVED = {5, 6}
CONNECTION_LOST = -1


def produce_to_leader(cluster, part, batch):
    """Returns the error code and the base offset."""
    if part.leader in cluster.nodes:
        with contextlib.suppress(OSError, RuntimeError), cluster.nodes[part.leader].wire(timeout=8) as connection:
            return connection.produce(part.topic, part.number, batch)
    return CONNECTION_LOST, -1


class LedgerWriter:
    """Writes numbered records to all partitions of a topic with acks=all, in a thread, until it is stopped."""

    def __init__(self, cluster, topic):
        self.cluster, self.topic = cluster, topic
        self.acknowledged = {}  # (partition, offset) -> value
        self.overwritten = []  # values whose offset was acknowledged again for another one
        self.counts = collections.Counter()  # acknowledgements by partition
        self.errors = collections.Counter()  # by error code
        self._stopping = threading.Event()
        self._thread = threading.Thread(target=self._run, daemon=True)
        self._thread.start()

    def _run(self):
        numbers = itertools.count()
        while not self._stopping.wait(0.02):
            for part in self.cluster.partitions():
                if part.topic == self.topic:
                    self._write(part, f"record-{next(numbers)}")

    def _write(self, part, value):
        code, offset = produce_to_leader(self.cluster, part, wire.batch([value.encode()]))
        if code == wire.NONE:
            if (part.number, offset) in self.acknowledged:
                self.overwritten.append(self.acknowledged[part.number, offset])
            self.acknowledged[part.number, offset] = value
            self.counts[part.number] += 1
        elif code != CONNECTION_LOST and code not in LEADER_MOVED:
            self.errors[code] += 1

    def wait_for_progress(self, partitions):
        before = dict(self.counts)
        wait_for(
            f"an acknowledgement from every partition of {self.topic}",
            lambda: all(self.counts[number] > before.get(number, 0) for number in range(partitions)),
            30,
        )

    def stop(self):
        self._stopping.set()
        self._thread.join()

    def lost(self):
        """Returns the acknowledged values that a consumer does not find at their offsets."""
        lines = kcat.kcat(self.cluster.bootstrap, "-C", "-t", self.topic, "-e", "-q", "-f", "%p %o %s\\n").splitlines()
        stored = {(int(part), int(offset)): value for part, offset, value in map(str.split, lines)}
        return self.overwritten + [value for place, value in self.acknowledged.items() if stored.get(place) != value]
