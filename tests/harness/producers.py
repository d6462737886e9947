"""Idempotent and transactional producers for partition 0 of one topic, over wire.py.

Unlike a client library, they send one batch for each call and start no threads. So the same calls give the same offsets
on any broker, and a test can have thousands of them."""
import collections
import contextlib
import select
import struct
import time

from .failures import check
from .questions import Reader
from .waiting import poll
from .wire import FETCH, PRODUCE, Wire, crc32c, string, varint

FIND_COORDINATOR, INIT_PRODUCER_ID, ADD_PARTITIONS, ADD_OFFSETS, END_TXN, TXN_OFFSET_COMMIT = 10, 22, 24, 25, 26, 28
INVALID_PRODUCER_ID_MAPPING = 49
# The partition or the coordinator is not ready, or the previous transaction is still ending. Nothing was written.
RETRIABLE = {3, 5, 6, 14, 15, 16, 19, 51}
TRANSACTIONAL, NULL = 0x10, struct.pack(">h", -1)
_idle_connections = collections.defaultdict(list)  # by address


def partition_zero(topic):
    """Returns the start of a request's list of topics."""
    return struct.pack(">i", 1) + string(topic) + struct.pack(">ii", 1, 0)


def keyed_batch(records, producer=(-1, -1), sequence=-1, attributes=0):
    """Encodes (key, value) pairs. A value of None is a tombstone."""
    body = b""
    for index, pair in enumerate(records):
        fields = b"".join(varint(-1) if text is None else varint(len(text)) + text.encode() for text in pair)
        record = b"\0\0" + varint(index) + fields + b"\0"
        body += varint(len(record)) + record
    now = int(time.time() * 1000)
    checked = struct.pack(">hiqqqhii", attributes, len(records) - 1, now, now, *producer, sequence, len(records)) + body
    return struct.pack(">qiibI", 0, len(checked) + 9, -1, 2, crc32c(checked)) + checked


def _connection(address):
    """Returns an idle connection that the broker has not closed, or else a new one."""
    with contextlib.suppress(IndexError):
        while wire := _idle_connections[address].pop():
            events = select.poll()
            events.register(wire.socket, select.POLLIN)
            if not events.poll(0):
                return wire
            wire.socket.close()
    return Wire(address, timeout=60)


def request(address, api, version, body, error_at):
    """Repeats a request while its error code, at the byte `error_at`, is retriable. Returns the code and a Reader after it."""
    def ask():
        response = wire.request(api, version, body)
        reader = Reader(response, error_at % len(response))
        return reader.take("h"), reader

    wire = _connection(address)
    found = poll(ask, lambda found: found[0] not in RETRIABLE, 60, 0.05)
    _idle_connections[address].append(wire)
    return found


def must(address, api, version, body, error_at):
    code, reader = request(address, api, version, body, error_at)
    check(code == 0, f"{address} returned error {code} to a request with API key {api}")
    return reader


def produce(address, topic, batch, transactional_id=NULL):
    """Returns the error code and the base offset."""
    body = transactional_id + struct.pack(">hi", -1, 60000) + partition_zero(topic) + struct.pack(">i", len(batch)) + batch
    code, reader = request(address, PRODUCE, 4, body, 14 + len(topic))
    return code, reader.take("q")


def coordinator(address, key, is_transactional):
    reader = must(address, FIND_COORDINATOR, 1, string(key) + struct.pack(">b", is_transactional), 4)
    _, _, host, port = reader.text(), reader.take("i"), reader.text(), reader.take("i")
    return f"{host}:{port}"


def is_compacted_away(address, topic, offset):
    """Returns whether compaction has removed the only record of the batch at `offset`, which may be a marker."""
    body = struct.pack(">iiiib", -1, 0, 0, 1, 0) + partition_zero(topic) + struct.pack(">qi", offset, 1)
    reader = must(address, FETCH, 4, body, 18 + len(topic))
    _, _, _, size = reader.take("qqii")
    if size <= 0:
        return False
    base, count = reader.take("q49xi")
    return base > offset or count == 0


class Producer:
    """An idempotent producer. `leader` is the address of the partition's leader."""

    attributes = 0

    def __init__(self, leader, topic):
        self.leader, self.topic, self.name = leader, topic, NULL
        self.id, self.sequence, self.last_batch = None, 0, None

    def coordinator(self):
        return self.leader

    def init(self, timeout_ms=900_000):
        self.id = must(self.coordinator(), INIT_PRODUCER_ID, 1, self.name + struct.pack(">i", timeout_ms), 4).take("qh")
        self.sequence = 0

    def send(self, records):
        """Returns the offset of the first record."""
        if self.id is None:
            self.init()
        self.last_batch = keyed_batch(records, self.id, self.sequence, self.attributes)
        self.sequence += len(records)
        return self.retry()

    def retry(self):
        """Sends the last batch again, as if its response had been lost."""
        code, offset = produce(self.leader, self.topic, self.last_batch, self.name)
        check(code == 0, f"{self.leader} returned error {code} to a write to {self.topic}")
        return offset


class TransactionalProducer(Producer):
    """`send` begins a transaction if none is open. `init` aborts an open one."""

    attributes = TRANSACTIONAL

    def __init__(self, leader, topic, transactional_id):
        super().__init__(leader, topic)
        self.transactional_id, self.name, self.is_open = transactional_id, string(transactional_id), False
        self.coordinators = {}

    def coordinator(self):
        """Is looked up again when the test changes `leader`."""
        if self.leader not in self.coordinators:
            self.coordinators = {self.leader: coordinator(self.leader, self.transactional_id, True)}
        return self.coordinators[self.leader]

    def init(self, timeout_ms=900_000):
        super().init(timeout_ms)
        self.is_open = False

    def _header(self):
        return self.name + struct.pack(">qh", *self.id)

    def _add_partition(self):
        return request(self.coordinator(), ADD_PARTITIONS, 1, self._header() + partition_zero(self.topic), -2)[0]

    def send(self, records):
        if not self.is_open:
            if self.id is None or (code := self._add_partition()) == INVALID_PRODUCER_ID_MAPPING:
                self.init()  # the transactional ID is new or has expired
                code = self._add_partition()
            check(code == 0, f"{self.transactional_id} cannot begin a transaction at {self.leader}: error {code}")
            self.is_open = True
        return super().send(records)

    def send_offset(self, group, offset):
        group_coordinator = coordinator(self.leader, group, False)
        must(self.coordinator(), ADD_OFFSETS, 1, self._header() + string(group), -2)
        body = self.name + string(group) + struct.pack(">qh", *self.id) + partition_zero(self.topic)
        must(group_coordinator, TXN_OFFSET_COMMIT, 1, body + struct.pack(">q", offset) + NULL, -2)

    def end(self, commit):
        """The coordinator may write the marker after it has responded."""
        must(self.coordinator(), END_TXN, 1, self._header() + struct.pack(">b", commit), -2)
        self.is_open = False
