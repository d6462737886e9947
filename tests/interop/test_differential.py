"""The same random histories leave the same state in Sealane and in Apache Kafka 4.4.

Each history has its own topic, and all of them advance in rounds. Timers that default to days take seconds. After each
round both brokers compact, and new librdkafka consumers read everything at both isolation levels. Only Sealane is
restarted, so Kafka shows what must survive. SEALANE_FIRST_SEED chooses other histories."""
import concurrent.futures
import contextlib
import os
import signal
import time

import confluent_kafka
import pytest
from harness import kafka_jars, producers
from harness.waiting import poll, wait_for, wait_until
from support.histories import History, create_topic

LIST_TRANSACTIONS, OFFSETS_RETENTION_SECONDS = 66, 60
SETTINGS = {
    "log.cleaner.backoff.ms": 700,
    "log.cleaner.dedupe.buffer.size": 2 << 20,
    "log.retention.check.interval.ms": 3000,
    "producer.id.expiration.ms": 10000,
    "transactional.id.expiration.ms": 8000,
    "offsets.retention.minutes": OFFSETS_RETENTION_SECONDS // 60,
    "offsets.topic.num.partitions": 1,
    "transaction.state.log.num.partitions": 1,
}
KAFKA_TIMERS = (
    "log.initial.task.delay.ms",
    "offsets.retention.check.interval.ms",
    "producer.id.expiration.check.interval.ms",
    "transaction.abort.timed.out.transaction.cleanup.interval.ms",
    "transaction.remove.expired.transaction.cleanup.interval.ms",
)
RESTARTS = {2: signal.SIGKILL, 4: signal.SIGTERM}  # by round


@pytest.fixture
def kafka(stage):
    kafka_jars.set_up_broker("4.4")
    broker = kafka_jars.KafkaBroker(stage.work, version="4.4")
    settings = SETTINGS | dict.fromkeys(KAFKA_TIMERS, 1500) | {"log.index.size.max.bytes": 65536}
    with broker.properties.open("a") as file:
        file.writelines(f"{name}={value}\n" for name, value in settings.items())
    broker.start(stage)
    broker.wait_ready()
    yield broker
    broker.daemon.kill()


@pytest.fixture
def sealane(workspace):
    settings = SETTINGS | {"offsets.topic.segment.bytes": 16384}
    return workspace.broker("sealane", "".join(f"{name}: {value}\n" for name, value in settings.items())).start()


def for_each(function, items):
    with concurrent.futures.ThreadPoolExecutor(32) as pool:
        return list(pool.map(function, items))


def await_compaction(address):
    """Returns when the broker has compacted a record that is newer than all records of the histories."""
    def tick():
        return producers.produce(address, "clock", producers.keyed_batch([("tick", "")]))[1]

    first = tick()
    assert poll(lambda: tick() and producers.is_compacted_away(address, "clock", first), bool, 300, 0.25), f"{address} does not compact"


def read_all(histories, committed, may_stall):
    """Returns each topic's (offset, key, value) records, as a new consumer gets them.

    A consumer of Kafka sometimes gets no end of a partition. With `may_stall`, 20 s without a message count as the end.
    """
    settings = {
        "bootstrap.servers": histories[0].address, "group.id": "reader", "enable.auto.commit": False, "check.crcs": True,
        "isolation.level": "read_committed" if committed else "read_uncommitted",
        "enable.partition.eof": True, "auto.offset.reset": "earliest", "fetch.wait.max.ms": 100, "log_level": 3,
    }  # fmt: skip
    records = {history.topic: [] for history in histories}
    unfinished, deadline = set(records), time.monotonic() + 120
    idle_polls = 0
    with contextlib.closing(confluent_kafka.Consumer(settings)) as consumer:
        consumer.list_topics(timeout=60)
        consumer.assign([confluent_kafka.TopicPartition(topic, 0, confluent_kafka.OFFSET_BEGINNING) for topic in records])
        while unfinished and not (may_stall and idle_polls == 10):
            assert time.monotonic() < deadline, f"a consumer with {settings} does not reach the end of {sorted(unfinished)}"
            message = consumer.poll(2)
            idle_polls = 0 if message is not None else idle_polls + 1
            if message is None:
                # Once the start of an open transaction is deleted, a consumer of Kafka may never report the end.
                unfinished -= {history.topic for history in histories if history.topic in unfinished and history.is_empty(committed)}
            elif message.error():
                assert message.error().code() == confluent_kafka.KafkaError._PARTITION_EOF, message.error()
                unfinished.discard(message.topic())
            else:
                records[message.topic()].append((message.offset(), message.key(), message.value()))
    return records


def group_offsets_agree(pair):
    """An offset that is due to expire may be gone at one broker and still be stored at the other."""
    low, high = sorted(history.group_offset() for history in pair)
    return low == high or (low == -1 and time.time() - min(history.committed_at[high] for history in pair) > OFFSETS_RETENTION_SECONDS)


def compare(in_sealane, in_kafka):
    readers = [(side, committed, side is in_kafka) for committed in (True, False) for side in (in_sealane, in_kafka)]
    found = for_each(lambda reader: read_all(*reader), readers)

    def compare_history(pair):
        ours, theirs = pair
        story = "\n".join([f"{ours.topic} ({ours.policy}); Sealane is on the left", *map(str, ours.steps)])
        assert ours.steps == theirs.steps, story
        ends = [(history.list_offset(-1), history.list_offset(-1, committed=True)) for history in (ours, theirs)]
        our_start = ours.list_offset(-2)
        assert ours.trimmed_to <= our_start <= ours.highest_allowed_start(), f"log start of {story}"
        start = max(our_start, theirs.list_offset(-2))
        assert [max(end, start) for end in ends[0]] == [max(end, start) for end in ends[1]], f"end offsets of {story}"
        states = [ours.state(records[ours.topic], start, committed) for records, (_, committed, _) in zip(found, readers, strict=True)]
        assert states[0] == states[1], f"read_committed in {story}"
        assert states[2] == states[3], f"read_uncommitted in {story}"
        assert group_offsets_agree(pair), f"group offset of {story}"

    for_each(compare_history, zip(in_sealane, in_kafka, strict=True))


def play(sealane, kafka, count, rounds):
    first = int(os.environ.get("SEALANE_FIRST_SEED", "0"))
    addresses = (sealane.address(), kafka.bootstrap)
    sides = [[History(seed, address) for seed in range(first, first + count)] for address in addresses]
    histories = [history for pair in zip(*sides, strict=True) for history in pair]
    for address in addresses:
        create_topic(address, "clock", {"cleanup.policy": "compact"})
        producers.coordinator(address, "reader", is_transactional=False)
    for_each(History.create, histories)
    for number in range(rounds):
        for_each(History.play_round, histories)
        for_each(await_compaction, addresses)
        for_each(History.finish_round, histories)
        if number in RESTARTS:
            sealane.end(RESTARTS[number])
            sealane.start()
        compare(*sides)
        print(f"round {number + 1} of {rounds}: no difference", flush=True)
    purged = [sum(map(History.purged_abort_markers, side)) for side in sides]
    print(f"{count} histories, {sum(len(history.steps) for history in sides[0])} steps; abort markers purged (Sealane, Kafka): {purged}")
    assert all(purged), "the histories are too short for compaction to remove an abort marker"
    assert not sealane.errors()
    return sides


def transactional_id_count(address):
    reader = producers.must(address, LIST_TRANSACTIONS, 0, b"\0\1\1\0", 5)
    reader.compact_array(reader.compact_text)
    return reader.varint() - 1


def await_expiry(history):
    where = f"{history.topic} at {history.address}"
    assert wait_until(lambda: history.group_offset() == -1, 3 * OFFSETS_RETENTION_SECONDS, 1), f"the group of {where} does not expire"
    wait_for(f"the records of {where} have expired", lambda: not history.expires or history.list_offset(-2) == history.end, 60)


@pytest.mark.long
def test_a_few_histories(sealane, kafka):
    play(sealane, kafka, count=24, rounds=5)


@pytest.mark.long
@pytest.mark.timeout(3600)
def test_500_histories_until_everything_expires(sealane, kafka):
    ours, theirs = play(sealane, kafka, count=500, rounds=5)
    for_each(History.end_all_transactions, ours + theirs)
    for_each(await_expiry, ours + theirs)
    wait_for("all transactional IDs have expired", lambda: not any(map(transactional_id_count, (sealane.address(), kafka.bootstrap))), 60)
    for_each(History.play_round, ours + theirs)
    for_each(History.finish_round, ours + theirs)
    compare(ours, theirs)
