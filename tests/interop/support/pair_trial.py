"""Running applications of a pair: the pause that each one sees in an event, and a count of their records."""
import collections
import math
import time

from harness.waiting import wait_for, wait_until

from . import applications

SECONDS = 180
# A consumer notices a new coordinator only with its next heartbeat, which is 5 s away at most.
SETTLE_SECONDS = 5
# They write without idempotence by default, so a retry may duplicate a record.
MAY_DUPLICATE = ("sarama", "kafka-go", "kafkajs")

Seen = collections.namedtuple("Seen", "pause resumed errors")


def percentile(values, percent):
    return sorted(values)[math.ceil(len(values) * percent / 100) - 1]


class Trial:
    def __init__(self, stage, sites):
        self.stage, self.checks, self.sites = stage, stage.checks, sites
        self.running, self.stopped, self.programs = [], [], []

    def start(self, libraries, short_timeouts, prefix=""):
        """Starts the applications of these libraries, and waits until they all work."""
        settings = self.sites.client_settings(short_timeouts)
        if "streams" in libraries:
            self.sites.create_topic(f"{applications.TOPIC}-{prefix}streams-counts")
        # JVMs that start side by side are too slow for the advised timeout of a connection.
        for library in libraries:
            self.programs.append(applications.start(self.stage, library, settings, prefix + library))
            self.adopt(list(self.programs[-1].applications.values()))

    def stop(self):
        """Ends the applications of start(). Later checks still count their records."""
        for program in self.programs:
            program.kill()
        self.stopped += self.running
        self.running, self.programs = [], []

    def adopt(self, started):
        self.running += started
        wait_until(lambda: all(one.fatal or one.works_since(0) for one in started), SECONDS)
        wait_for("every application works", lambda: not self.stuck(0), 0, lambda: self.stuck(0))

    def stuck(self, since):
        return {one.name: one.fatal or one.errors[-2:] for one in self.running if not one.works_since(since)}

    def event(self, what, happen, excused=()):
        """Calls `happen`, checks that every application works afterwards, and returns what each one saw.

        An application whose name starts with a word of `excused` may stay behind, but must not end with a fatal error."""
        began, errors = time.monotonic(), {one: len(one.errors) for one in self.running}
        happen()
        settled = time.monotonic() + SETTLE_SECONDS
        wait_until(lambda: all(one.fatal or one.works_since(settled) for one in self.running), SECONDS)
        stuck = self.stuck(settled)
        tolerated = {one.name for one in self.running if one.name.startswith(tuple(excused)) and not one.fatal}
        unexcused = {name: why for name, why in stuck.items() if name not in tolerated}
        self.checks.equal(f"{len(self.running) - len(stuck)} of {len(self.running)} applications continue after {what}", unexcused, {})
        return {one: Seen(*one.longest_pause(began), one.errors[errors[one]:]) for one in self.running}

    def check_records(self, salvaged=frozenset(), in_doubt=()):
        """Every acknowledged record is stored once, or else is among the `salvaged` ones.

        `salvage produce` has written the records `in_doubt`, which their writers have repeated or given up."""
        acknowledged, aborted = self._written()
        self._count(self.sites.values(applications.TOPIC), acknowledged, aborted, salvaged, in_doubt)

    def repeated_or_given_up(self, salvaged):
        """Returns those of the `salvaged` records that their writers have since stored at the new primary, or aborted."""
        return set(salvaged) & (set(self.sites.values(applications.TOPIC)) | self._written()[1])

    def check_copy(self, name, read):
        """The same for a copy, whose committed values `read` returns. It waits until the copy has caught up."""
        acknowledged, aborted = self._written()
        wait_until(lambda: acknowledged <= set(read()), SECONDS, 2)
        print(f"      at {name}:")
        self._count(read(), acknowledged, aborted, frozenset())

    def _written(self):
        writers = [one for one in self.stopped + self.running if one.role in ("producer", "transactions", "load")]
        acknowledged = set().union(*(one.acknowledged.copy() for one in writers))
        return acknowledged, set().union(*(one.failed.copy() for one in writers if one.role == "transactions"))

    def _count(self, values, acknowledged, aborted, salvaged, in_doubt=()):
        stored = collections.Counter(values)
        missing = acknowledged - stored.keys()
        self.checks.equal(f"of {len(acknowledged)} acknowledged records {len(missing)} are missing, and the salvage has {len(salvaged)}",
                          sorted(missing - salvaged), [])  # fmt: skip
        stored -= collections.Counter(in_doubt)
        duplicated = [value for value, count in stored.items() if count > 1 and not any(name in value for name in MAY_DUPLICATE)]
        self.checks.equal("no idempotent producer's record is stored twice", duplicated, [])
        self.checks.equal(f"none of {len(aborted)} aborted records is visible", sorted(aborted & stored.keys()), [])

    def check_readers(self, markers=frozenset()):
        """`markers` has the (partition, offset) of the feed's transaction markers, which no consumer gets."""
        readers = [one for one in self.running if one.role.startswith("consumer") or one.role == applications.CONNECT]
        skipped = {}
        for one in readers:
            read = one.read.copy()
            read |= {(partition, offset) for partition, offset in markers if (partition, offset + 1) in read}
            if gaps := [(partition, offset - 1) for partition, offset in read if offset and (partition, offset - 1) not in read]:
                skipped[one.name] = gaps
        self.checks.equal(f"none of {len(readers)} consumers skipped a record", skipped, {})
        if again := {one.name: one.reread for one in readers if one.reread}:
            print(f"      read twice: {again}")

    def check_counts(self, feed, prefix=""):
        """Stops the feed. Streams must then have written the counts 1, 2, 3 ... for each digit, up to the feed's total."""
        feed.kill()
        wanted = collections.Counter(value[-1] for value in self.sites.values(applications.FEED))

        def wrong_digits():
            found = collections.defaultdict(list)
            for digit, count in map(str.split, self.sites.values(f"{applications.TOPIC}-{prefix}streams-counts")):
                found[digit].append(int(count))
            return {digit: (len(found[digit]), total) for digit, total in wanted.items() if found[digit] != list(range(1, total + 1))}

        self.checks.settles(f"Streams counted each of {wanted.total()} records once", wrong_digits, {})
        feed.start()
