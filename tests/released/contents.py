"""What is in a broker, as clients see it: runs with the interpreter that has confluent-kafka.

    contents.py read ADDRESS     prints topics, settings, digests of records, offsets of groups
    contents.py fill ADDRESS     writes some of everything first
"""
import hashlib
import json
import sys

from confluent_kafka import Consumer, ConsumerGroupTopicPartitions, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, ConfigResource, NewTopic

OWN_GROUP = "contents"
SET_FOR_THE_TOPIC = 1


def read_partition(settings, topic, partition):
    """Returns the start offset, the end offset and every record that a consumer with these settings gets."""
    reader = Consumer(settings | {"group.id": OWN_GROUP, "enable.auto.commit": False, "enable.partition.eof": True,
                                  "fetch.wait.max.ms": 10})  # fmt: skip
    low, high = reader.get_watermark_offsets(TopicPartition(topic, partition), timeout=10)
    reader.assign([TopicPartition(topic, partition, low)])
    records = []
    while True:
        record = reader.poll(20)
        if record is None:
            sys.exit(f"{topic}-{partition} stands still after {len(records)} records, below offset {high}")
        if record.error():
            break  # the end; others come as exceptions
        records.append((record.offset(), record.timestamp(), record.key(), record.value(), record.headers()))
    reader.close()
    return low, high, records


def partition_of(address, topic, partition):
    """Everything that a reader of committed records gets."""
    low, high, records = read_partition({"bootstrap.servers": address, "isolation.level": "read_committed"}, topic, partition)
    digest = hashlib.sha256("".join(map(repr, records)).encode())
    return {"start": low, "end": high, "records": len(records), "digest": digest.hexdigest()}


def read(address):
    admin = AdminClient({"bootstrap.servers": address})
    topics = {}
    for name, topic in sorted(admin.list_topics(timeout=10).topics.items()):
        if name.startswith("__"):
            continue
        resource = ConfigResource(ConfigResource.Type.TOPIC, name)
        settings = admin.describe_configs([resource])[resource].result()
        topics[name] = {
            "settings": {key: one.value for key, one in settings.items() if one.source == SET_FOR_THE_TOPIC},
            "partitions": {str(number): partition_of(address, name, number) for number in topic.partitions},
        }
    groups = {}
    for group in admin.list_consumer_groups().result().valid:
        if group.group_id == OWN_GROUP:
            continue
        asked = admin.list_consumer_group_offsets([ConsumerGroupTopicPartitions(group.group_id)])
        offsets = asked[group.group_id].result().topic_partitions
        groups[group.group_id] = sorted([one.topic, one.partition, one.offset] for one in offsets)
    return {"topics": topics, "groups": groups}


def fill(address):
    admin = AdminClient({"bootstrap.servers": address})
    for_ever = {"retention.ms": "-1"}
    made = admin.create_topics([
        NewTopic("readings", 2, 1, config={**for_ever, "max.message.bytes": "2000000"}),
        NewTopic("states", 1, 1, config={**for_ever, "cleanup.policy": "compact"}),
        NewTopic("transfers", 1, 1, config=for_ever),
        NewTopic("undated", 1, 1, config=for_ever),
    ])  # fmt: skip
    for topic in made.values():
        topic.result()
    for codec in "none", "gzip", "snappy", "lz4", "zstd":
        writer = Producer({"bootstrap.servers": address, "compression.type": codec, "enable.idempotence": True})
        for i in range(60):
            value = f"{codec} {i} " * (1 + i % 7)
            writer.produce("readings", key=f"sensor-{i % 9}", value=value, headers={"codec": codec})
            writer.produce("states", key=f"door-{i % 11}", value=None if i % 13 == 12 else f"{codec} {i}")
        writer.flush()
    till = Producer({"bootstrap.servers": address, "transactional.id": "till"})
    till.init_transactions()
    for number in range(6):
        till.begin_transaction()
        for i in range(5):
            till.produce("transfers", key=str(i), value=f"transfer {number}.{i}")
        till.flush()
        if number % 3 == 1:
            till.abort_transaction()
        else:
            till.commit_transaction()
    for group, at in ("dashboard", 40), ("archive", 3):
        member = Consumer({"bootstrap.servers": address, "group.id": group})
        member.commit(offsets=[TopicPartition("readings", p, at + p) for p in range(2)], asynchronous=False)
        member.close()


if __name__ == "__main__":
    what, where = sys.argv[1:]
    if what == "fill":
        fill(where)
    else:
        json.dump(read(where), sys.stdout, indent=1, sort_keys=True)
