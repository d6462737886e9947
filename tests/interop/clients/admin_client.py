"""Admin clients that stay connected; tests/interop/test_pair_admin.py has the contract.

    admin_client.py confluent-kafka|kafka-python
"""
import collections
import os
import sys

import confluent_kafka
import kafka
from confluent_kafka import admin as rd
from kafka import admin as py
from steady_client import Confluent, KafkaPython


def confluent_call(client, api, topic, _broker):
    scram = rd.ScramCredentialInfo(rd.ScramMechanism.SCRAM_SHA_512, 4096)
    setting = rd.ConfigEntry("retention.ms", "86400000", incremental_operation=rd.AlterConfigOpType.SET)
    acls = rd.AclBindingFilter(rd.ResourceType.TOPIC, topic, rd.ResourcePatternType.LITERAL, None, None,
                               rd.AclOperation.ANY, rd.AclPermissionType.ANY)  # fmt: skip
    futures = {
        "create": lambda: client.create_topics([rd.NewTopic(topic, 1)]),
        "grow": lambda: client.create_partitions([rd.NewPartitions(topic, 2)]),
        "configure": lambda: client.incremental_alter_configs([rd.ConfigResource("topic", topic, incremental_configs=[setting])]),
        "elect": lambda: {topic: client.elect_leaders(confluent_kafka.ElectionType.PREFERRED, [confluent_kafka.TopicPartition(topic, 0)])},
        "delete-acls": lambda: client.delete_acls([acls]),
        "set-user": lambda: client.alter_user_scram_credentials([rd.UserScramCredentialUpsertion(topic, scram, b"example")]),
        "delete": lambda: client.delete_topics([topic]),
    }[api]()
    for future in futures.values():
        future.result()


def kafka_python_call(client, api, topic, broker):
    pattern = py.ResourcePatternFilter(py.ResourceType.TOPIC, topic, py.ACLResourcePatternType.LITERAL)
    acls = py.ACLFilter(None, None, py.ACLOperation.ANY, py.ACLPermissionType.ANY, pattern)
    setting = py.ConfigResource("TOPIC", topic, {"retention.ms": "86400000"})
    user = py.UserScramCredentialUpsertion(topic, py.ScramMechanism.SCRAM_SHA_512, "example")
    result = {
        "create": lambda: client.create_topics({topic: {"num_partitions": 1, "replication_factor": 1}}),
        "grow": lambda: client.create_partitions({topic: 2}),
        "configure": lambda: client.alter_configs([setting], raise_on_unknown=False),
        "elect": lambda: client.elect_leaders(0, {topic: [0]}),
        "reassign": lambda: client.alter_partition_reassignments({kafka.TopicPartition(topic, 0): [broker]}),
        "list-reassignments": client.list_partition_reassignments,
        "delete-acls": lambda: client.delete_acls([acls]),
        "set-user": lambda: client.alter_user_scram_credentials([user]),
        "delete": lambda: client.delete_topics([topic]),
    }[api]()
    if api in ("reassign", "set-user") and any(result.values()):
        raise kafka.errors.KafkaError(result)


if __name__ == "__main__":
    advised = {"topic_metadata_refresh_interval_ms": 10000} if "REFRESHES_METADATA" in os.environ else {}
    connect, call = {
        "confluent-kafka": (lambda: rd.AdminClient(Confluent("admin").settings(**advised)), confluent_call),
        "kafka-python": (lambda: kafka.KafkaAdminClient(**KafkaPython.settings()), kafka_python_call),
    }[sys.argv[1]]
    clients = collections.defaultdict(connect)
    for line in sys.stdin:
        name, subject, node = line.split()
        try:
            call(clients[name], name, subject, int(node))
            print("ok", flush=True)
        except (confluent_kafka.KafkaException, kafka.errors.KafkaError) as error:
            print("failed", repr(error), flush=True)
