"""The applications of the sites and of the pair. They remember every record that was acknowledged."""
import collections
import contextlib
import itertools
import struct
import subprocess
import threading
import time
import zlib

from harness import kcat, producers
from harness.failures import Failed
from harness.questions import Reader
from harness.waiting import wait_for
from harness.wire import PRODUCE, Wire, string

from .region import PRIMARY, SITES, STANDBY, TIMEOUT

LOGS, ORDERS, REPORTS = KEPT = "app.logs", "app.orders", "app.reports"  # the pair never deletes their records
RECENT, SESSIONS = "app.recent", "app.sessions"  # limited by retention.bytes; compacted
UNCOMPACTED = (*KEPT, RECENT)
PARTITIONS = {LOGS: 3, ORDERS: 1, REPORTS: 1, RECENT: 1, SESSIONS: 1}
STEP_SECONDS = 0.15
OFFSET_COMMIT = 8


def topic_settings(day):
    segment_bytes = max(int(day * 50_000), 16384)
    settings = {topic: {"segment.bytes": segment_bytes} for topic in PARTITIONS}
    settings[RECENT] |= {"retention.bytes": 4 * segment_bytes, "retention.ms": -1}
    settings[SESSIONS] = {"cleanup.policy": "compact", "segment.bytes": 16384}
    return settings


def retry(what, action):
    """Repeats an action that a stalled broker has failed, and returns its result."""
    def attempt():
        try:
            return [action()]
        except (Failed, subprocess.TimeoutExpired) as error:
            raise RuntimeError(str(error)) from error

    return wait_for(what, attempt, TIMEOUT, pause=0.5)[0]


def read(address, topic):
    """Returns the committed values of each key, in order. A tombstone is None."""
    done = kcat.run(address, "-C", "-t", topic, "-e", "-q", "-f", "%k %s\n", "-X", "fetch.wait.max.ms=10", timeout=TIMEOUT)
    if done.returncode != 0:
        raise RuntimeError(f"kcat cannot read {topic}: {done.stderr.strip()[-300:]}")
    found = collections.defaultdict(list)
    for line in done.stdout.split("\n")[:-1]:
        key, _, value = line.partition(" ")
        found[key].append(value or None)
    return dict(found)


def array(items):
    return struct.pack(">i", len(items)) + b"".join(items)


class KeyedProducer:
    """An idempotent producer with its own connection. It sends one request for each call, with a batch for each partition."""

    def __init__(self, address):
        identity = producers.Producer(address, None)
        retry("a producer gets its ID", identity.init)
        self.address, self.id, self.sequences, self.wire = address, identity.id, collections.Counter(), None

    def send(self, records):
        """`records` maps topics to lists of (key, value)."""
        body = array([string(topic) + array(list(self._batches(topic, pairs))) for topic, pairs in records.items()])
        retry(f"{self.address} acknowledges a write", lambda: self._request(struct.pack(">hhi", -1, -1, TIMEOUT * 1000) + body))

    def _batches(self, topic, pairs):
        by_partition = collections.defaultdict(list)
        for key, value in pairs:
            by_partition[zlib.crc32(key.encode()) % PARTITIONS.get(topic, 1)].append((key, value))
        for partition, records in by_partition.items():
            batch = producers.keyed_batch(records, self.id, self.sequences[topic, partition])
            self.sequences[topic, partition] += len(records)
            yield struct.pack(">ii", partition, len(batch)) + batch

    def _request(self, body):
        self.wire = self.wire or Wire(self.address, timeout=TIMEOUT)
        try:
            response = Reader(self.wire.request(PRODUCE, 4, body))
        except OSError:
            self.close()
            raise
        codes = dict(response.array(lambda: (response.text(), response.array(lambda: response.take("ihqq")[1]))))
        if any(map(any, codes.values())):
            raise RuntimeError(f"error codes {codes}")

    def close(self):
        if self.wire:
            self.wire.socket.close()
        self.wire = None


class Application:
    """Its keys begin with the name of its cluster, and its values with a serial number."""

    def __init__(self, workload, cluster):
        self.workload, self.cluster, self.address = workload, cluster, workload.region.address(cluster)
        self.serials, self.steps = itertools.count(), 0
        self.transactional = {}  # by topic

    def record(self, keys):
        serial = next(self.serials)
        return f"{self.cluster}-{serial % keys}", f"{serial} {self.workload.lines[serial % len(self.workload.lines)]}"

    def transact(self, topic, records, commit, group=None):
        """Returns the offset of the first record. Each day has new transactional IDs."""
        name = f"{self.cluster}-{topic}-{self.steps // self.workload.steps_a_day}"

        def write():
            # After a failure, a new producer with the same ID aborts what the old one has written.
            producer = self.transactional.pop(topic, None)
            if not producer or producer.transactional_id != name:
                producer = producers.TransactionalProducer(self.address, topic, name)
            offset = producer.send(records)
            if group:
                producer.send_offset(group, offset)
            self.transactional[topic] = producer
            return offset

        offset = retry(f"{name} writes", write)
        retry(f"{name} ends its transaction", lambda: self.transactional[topic].end(commit))
        if commit:
            self.workload.remember({topic: records})
        return offset


class Site(Application):
    def __init__(self, workload, cluster):
        super().__init__(workload, cluster)
        self.producer, self.last_order = None, 0

    def step(self):
        day, step_of_day = divmod(self.steps, self.workload.steps_a_day)
        records = {LOGS: [self.record(101) for _ in range(3)], RECENT: [self.record(1)], SESSIONS: [self.record(7)]}
        if self.steps % 7 == 0:
            self.last_order = self.transact(ORDERS, [self.record(101), self.record(101)], commit=self.steps % 3 != 1)
            self.commit(f"{self.cluster}-billing")
        if self.steps % 40 == 0:
            self.transact(SESSIONS, [self.record(7)], commit=self.steps % 3 != 1)
        if step_of_day == 0:
            if self.producer:
                self.producer.close()
            self.producer = KeyedProducer(self.address)
            self.commit(f"{self.cluster}-day-{day}")
            records[SESSIONS] += [(f"{self.cluster}-day-{day}", "open"), (f"{self.cluster}-day-{day - 1}", None)]
        self.producer.send(records)
        self.workload.remember(records)

    def commit(self, group):
        body = string(group) + struct.pack(">i", -1) + string("") + producers.partition_zero(ORDERS)
        body += struct.pack(">qi", self.last_order, -1) + string("")
        retry(f"{group} commits", lambda: producers.must(producers.coordinator(self.address, group, False), OFFSET_COMMIT, 6, body, -2))


class Reporting(Application):
    """Uses the pair's own coordinators, whose logs the standby replicates."""

    def step(self):
        if self.steps % 7 == 0:
            group = f"reporting-{self.steps // self.workload.steps_a_day}"
            self.transact(REPORTS, [self.record(101)], commit=self.steps % 3 != 1, group=group)


class Workload:
    def __init__(self, region, lines):
        self.region, self.lines = region, lines
        self.steps_a_day = max(round(region.day / STEP_SECONDS), 1)
        self.acknowledged = {topic: {} for topic in PARTITIONS}  # the values of each key
        self.applications = [Reporting(self, PRIMARY), *(Site(self, site) for site in SITES)]
        self.jobs, self.last_job = 0, {}  # the latter by site
        self.errors = []
        for cluster in (PRIMARY, *SITES):
            for topic, partitions in PARTITIONS.items():
                if topic != REPORTS or cluster == PRIMARY:
                    region.create_topic(cluster, topic, partitions, region.settings_at(cluster, topic))

    @property
    def steps(self):
        return min(one.steps for one in self.applications if one.cluster in SITES)

    @property
    def records(self):
        return sum(len(values) for keys in self.acknowledged.values() for values in list(keys.values()))

    def remember(self, records):
        for topic, pairs in records.items():
            for key, value in pairs:
                self.acknowledged[topic].setdefault(key, []).append(value)

    @contextlib.contextmanager
    def running(self):
        """The applications work inside the block. An application that fails adds to `errors`."""
        stop = threading.Event()

        def repeat(action, seconds, *arguments):
            # Steps that a stall has skipped are not made up for, so the load stays even.
            try:
                action(*arguments)
                while not stop.wait(seconds - time.monotonic() % seconds):
                    action(*arguments)
            except Exception as error:
                self.errors.append(error)

        tasks = [(self._step, STEP_SECONDS, application) for application in self.applications] + [(self._job, max(self.region.day, 2))]
        threads = [threading.Thread(target=repeat, args=task, daemon=True) for task in tasks]
        for thread in threads:
            thread.start()
        try:
            yield
        finally:
            stop.set()
        for thread in threads:
            thread.join()
        if self.errors:
            raise self.errors[0]

    @staticmethod
    def _step(application):
        application.step()
        application.steps += 1

    def _job(self):
        """A site creates and fills a topic, and deletes it when the standby has its records. A new group reads it at the pair."""
        region, site, topic = self.region, SITES[self.jobs % len(SITES)], f"app.job-{self.jobs}"
        values = [f"{topic} {line}" for line in self.lines[:20]]
        region.create_topic(site, topic, 1, {"retention.ms": -1})
        with contextlib.closing(KeyedProducer(region.address(site))) as producer:
            producer.send({topic: [(site, value) for value in values]})

        def has_arrived():
            return topic in region.topics(STANDBY) and read(region.address(STANDBY), topic) == {site: values}

        wait_for(f"the standby has the records of {topic}", has_arrived, TIMEOUT, pause=0.5)
        if region.tiers:
            region.tier_topic(topic, days=0.5)  # the pair keeps the topic for three days
        groups = (f"{topic}-{attempt}" for attempt in itertools.count())

        def consume():
            options = "-e", "-q", "-X", "auto.offset.reset=earliest", "-X", "fetch.wait.max.ms=10"
            return kcat.kcat(region.address(PRIMARY), *options, "-G", next(groups), topic, seconds=TIMEOUT).split("\n")[:-1] == values

        wait_for(f"a group reads {topic} at the pair", consume, TIMEOUT, pause=0.5)
        region.delete_topic(site, topic)
        # The link has seen by now that the site's previous topic is gone, and does not recreate its copy.
        if site in self.last_job:
            region.delete_topic(PRIMARY, self.last_job[site])
        self.last_job[site] = topic
        self.jobs += 1
