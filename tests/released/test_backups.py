"""Today's programs restore each point of an encrypted backup that a released version wrote."""
import base64
import hashlib
import json

import confluent_kafka as ck
from confluent_kafka import admin
from harness.certificates import Authority
from released import archives, contents
from released.parameters import for_each_archive

# The keys protect nothing, so they are derived from this text.
KEY_PHRASE = "sealane released backup, throwaway key"
SETTINGS = ("authorizer.class.name: StandardAuthorizer\nsuper.users: ['User:CN=admin,O=here']\n"
            "mirror.principals: ['User:CN=admin,O=here']\nlog.cleaner.enable: false\noffsets.topic.num.partitions: 1\n")  # fmt: skip
COMPARED_SETTINGS = "cleanup.policy", "retention.ms", "max.message.bytes", "message.timestamp.type", "segment.bytes"


def topic_facts(client, access, topic):
    resource = admin.ConfigResource("topic", topic.topic)
    settings = client.describe_configs([resource])[resource].result()
    yield f"settings of {topic.topic}", {key: settings[key].value for key in COMPARED_SETTINGS}
    for partition in topic.partitions:
        for isolation in ["read_committed", "read_uncommitted"] if topic.topic == "payments" else ["read_committed"]:
            start, _, records = contents.read_partition(access | {"isolation.level": isolation}, topic.topic, partition)
            digest = hashlib.sha256(repr(records).encode()).hexdigest()
            yield f"{topic.topic}-{partition} {isolation}", {"start": start, "records": len(records), "digest": digest}


def cluster_facts(access):
    """Yields what a client sees, in the form of the archive's expected.json."""
    client = admin.AdminClient(access)
    for name, topic in client.list_topics(timeout=60).topics.items():
        if not name.startswith("__"):
            yield from topic_facts(client, access, topic)
    for group in (listed.group_id for listed in client.list_consumer_groups().result().valid):
        offsets = client.list_consumer_group_offsets([ck.ConsumerGroupTopicPartitions(group)])[group].result().topic_partitions
        yield f"group {group}", sorted([one.topic, one.partition, one.offset, one.metadata or ""] for one in offsets)
    acls = client.describe_acls(admin.AclBindingFilter("any", None, "any", None, None, "any", "any")).result()
    yield "ACLs", sorted([acl.restype.name, acl.name, acl.resource_pattern_type.name, acl.principal, acl.host, acl.operation.name,
                          acl.permission_type.name] for acl in acls)  # fmt: skip


@for_each_archive("backup")
def test_each_point_of_a_released_backup_is_restored(workspace, archive):
    archives.unpack(archive, workspace.directory)
    keys = (base64.b64encode(hashlib.sha256(f"{KEY_PHRASE} {number}".encode()).digest()).decode() for number in (2, 1))
    workspace.write("key", "".join(f"{key}\n" for key in keys)).chmod(0o600)
    store = workspace.path("store"), f"--key-file={workspace.path('key')}"
    workspace.must("backup", "verify", *store)
    authority = Authority(workspace.directory, "here").issue("admin")
    tls = {"security.protocol": "ssl", "ssl.ca.location": str(authority.ca), "log_level": 0,
           "ssl.certificate.location": str(authority.crt("admin")), "ssl.key.location": str(authority.key("admin"))}  # fmt: skip
    points = json.loads(workspace.path("expected.json").read_text())
    assert points
    for number, point in enumerate(points):
        broker = workspace.broker(f"target{number}", SETTINGS, authority.listener("tls", "admin")).start()
        workspace.must("backup", "restore", *store, f"--bootstrap={broker.address('tls')}", *authority.flags("admin"),
                       f"--time={point['time']}", "--keep-retention", "--yes")  # fmt: skip
        assert dict(cluster_facts(tls | {"bootstrap.servers": broker.address("tls")})) == point["content"], point["what"]
        broker.stop()
