"""Seeded random histories of one partition. A seed makes the same requests at any broker."""
import random
import struct
import time

from harness import producers, questions
from harness.producers import NULL, Producer, TransactionalProducer, partition_zero
from harness.waiting import wait_for
from harness.wire import DELETE_RECORDS, LIST_OFFSETS, Wire, string

OFFSET_COMMIT, OFFSET_FETCH = 8, 9
RETENTION_SECONDS, TRANSACTION_TIMEOUT_MS = 12, 4000
COMPACTION = {"segment.ms": "200", "min.cleanable.dirty.ratio": "0.001", "file.delete.delay.ms": "100"}
# cleanup.policy, and whether records expire
POLICIES = [("compact", False)] * 4 + [("compact,delete", False), ("compact,delete", True), ("delete", False), ("delete", True)]


def create_topic(address, name, settings):
    with Wire(address, timeout=60) as wire:
        assert questions.create_topic(wire, name, 1, 1, list((COMPACTION | settings).items())) == 0


class History:
    """Plays one seed at one broker. `steps` lists what it did and what the broker returned."""

    def __init__(self, seed, address):
        self.random, self.address, self.topic = random.Random(seed), address, f"history-{seed}"
        self.policy, self.expires = POLICIES[seed % len(POLICIES)]
        self.key_count = self.random.choice([3, 10, 100])
        self.idempotent = Producer(address, self.topic)
        self.transactional = [TransactionalProducer(address, self.topic, f"{self.topic}-{n}") for n in range(self.random.randint(1, 3))]
        self.steps, self.end, self.trimmed_to = [], 0, 0
        self.open, self.aborted, self.abort_markers = {}, set(), []  # offsets; the open ones by producer
        self.written_at, self.committed_at = {}, {}  # by offset, and by committed offset
        self.abandoned = None

    def create(self):
        create_topic(self.address, self.topic, {
            "cleanup.policy": self.policy,
            "retention.ms": str(RETENTION_SECONDS * 1000 if self.expires else -1),
            "delete.retention.ms": str(self.random.choice([1000, 3000])),
        })  # fmt: skip

    def play_round(self):
        weights = {
            self.write: 2, self.write_idempotent: 2, self.write_transactional: 3, self.whole_transaction: 5,
            self.end_transaction: 4, self.fence: 1, self.commit_offset: 1, self.trim: 1,
        }  # fmt: skip
        for step in [self.write, *self.random.choices(list(weights), list(weights.values()), k=self.random.randint(1, 7))]:
            self.steps.append((step.__name__, step()))
        if self.random.random() < 0.1:
            self.steps.append(("abandon", self.abandon()))

    def finish_round(self):
        if self.abandoned:
            self._await_marker(self.abandoned, commit=False)
            self.abandoned = None

    def _send(self, send):
        values = [None if self.random.random() < 0.2 else f"v{self.end + n}" for n in range(self.random.randint(1, 4))]
        records = [(f"k{self.random.randrange(self.key_count)}", value) for value in values]
        self.written_at[self.end] = time.time()
        self.end += len(records)
        return send(records), records

    def _await_marker(self, producer, commit):
        offsets = self.open.pop(producer)
        if not commit:
            self.aborted.update(offsets)
            self.abort_markers.append(self.end)
        self.end += 1
        wait_for(f"a marker in {self.topic} at {self.address}", lambda: self.list_offset(-1) == self.end, 60)

    def write(self):
        return self._send(lambda records: producers.produce(self.address, self.topic, producers.keyed_batch(records)))

    def write_idempotent(self):
        return self._send(self.idempotent.send), self.random.random() < 0.3 and self.idempotent.retry()

    def write_transactional(self, producer=None):
        producer = producer or self.random.choice(self.transactional)
        offset, records = self._send(producer.send)
        self.open.setdefault(producer, []).extend(range(offset, self.end))
        return producer.transactional_id, offset, records

    def whole_transaction(self):
        producer = self.random.choice(self.transactional)
        return self.write_transactional(producer), self.end_transaction(producer)

    def end_transaction(self, producer=None):
        if not self.open:
            return None
        producer, commit = producer or next(iter(self.open)), self.random.random() < 0.6
        if self.random.random() < 0.2:
            self.committed_at.setdefault(self.end, time.time())
            producer.send_offset(self.topic, self.end)
        producer.end(commit)
        self._await_marker(producer, commit)
        return producer.transactional_id, "commit" if commit else "abort"

    def end_all_transactions(self):
        while self.open:
            self.steps.append(("end_transaction", self.end_transaction()))

    def fence(self):
        producer = self.random.choice(self.transactional)
        producer.init()
        if producer in self.open:
            self._await_marker(producer, commit=False)
        return producer.transactional_id

    def abandon(self):
        """Leaves a transaction to time out. Nothing else is written until then, so its marker has a known offset."""
        self.abandoned = TransactionalProducer(self.address, self.topic, f"{self.topic}-abandoned")
        self.abandoned.init(TRANSACTION_TIMEOUT_MS)
        return self.write_transactional(self.abandoned)

    def commit_offset(self):
        self.committed_at.setdefault(self.end, time.time())
        body = string(self.topic) + struct.pack(">ih", -1, 0) + partition_zero(self.topic) + struct.pack(">q", self.end) + NULL
        return producers.request(self.address, OFFSET_COMMIT, 5, body, -2)[0], self.end

    def trim(self):
        before = self.random.randint(0, self.end)
        code, _ = producers.request(self.address, DELETE_RECORDS, 0, partition_zero(self.topic) + struct.pack(">qi", before, 60000), -2)
        if code == 0:
            self.trimmed_to = max(self.trimmed_to, before)
        return code, before

    def list_offset(self, timestamp, committed=False):
        body = struct.pack(">ib", -1, committed) + partition_zero(self.topic) + struct.pack(">q", timestamp)
        return producers.must(self.address, LIST_OFFSETS, 2, body, -18).take("qq")[1]

    def is_empty(self, committed):
        return self.list_offset(-1, committed) <= self.list_offset(-2)

    def group_offset(self):
        reader = producers.must(self.address, OFFSET_FETCH, 2, string(self.topic) + partition_zero(self.topic), -2)
        return questions.Reader(reader.data, 14 + len(self.topic)).take("q")

    def highest_allowed_start(self):
        if not self.expires:
            return self.trimmed_to
        young = (offset for offset, at in self.written_at.items() if at > time.time() - RETENTION_SECONDS)
        return max(self.trimmed_to, min(young, default=self.end))

    def state(self, records, start, committed):
        """Reduces (offset, key, value) records to what does not depend on when the broker compacts and deletes."""
        records = [record for record in records if record[0] >= start]
        if "compact" not in self.policy:
            return records
        # A read_uncommitted consumer gets aborted records until compaction removes them.
        latest = {key: (offset, key, value) for offset, key, value in records if committed or offset not in self.aborted}
        return sorted(record for record in latest.values() if record[2] is not None)

    def purged_abort_markers(self):
        markers = self.abort_markers if self.policy == "compact" else []
        return sum(producers.is_compacted_away(self.address, self.topic, offset) for offset in markers)
