"""Two sites whose registries both assign ID 1, aggregated into one topic."""
import functools
import json
import os
import struct
import subprocess
import urllib.request

import pytest
from confluent_kafka import Consumer, Producer, TopicPartition
from harness.clouds import WebServer
from harness.kafka_jars import java
from harness.processes import Daemon, free_ports
from harness.setting_up import CLIENTS, apicurio, python
from harness.waiting import wait_for
from support.estate import Estate


class MockRegistry(WebServer):
    """Refuses a second version of a subject until its compatibility is NONE."""

    def __init__(self):
        self.schemas, self.subjects, self.unchecked = [], {}, set()
        super().__init__()

    def add(self, subject, text, references=()):
        schema, versions = {"schema": text, "references": list(references)}, self.subjects.setdefault(subject, [])
        if schema not in self.schemas:
            self.schemas.append(schema)
        if (number := self.schemas.index(schema) + 1) not in versions:
            versions.append(number)
        return number

    def respond(self, request):
        body = json.loads(request.body or "{}")
        match request.method, *request.path.split("/")[1:]:
            case "GET", "schemas", "ids", number if int(number) <= len(self.schemas):
                return 200, self.schemas[int(number) - 1]
            case "GET", "subjects", subject, "versions", version:
                number = self.subjects[subject][int(version) - 1]
                return 200, self.schemas[number - 1] | {"id": number}
            case "PUT", "config", subject:
                self.unchecked.add(subject)
                return 200, body
            case "POST", "subjects", subject, *_:
                texts = [self.schemas[number - 1]["schema"] for number in self.subjects.get(subject, [])]
                if texts and body["schema"] not in texts and subject not in self.unchecked:
                    return 409, {"message": "incompatible"}
                number = self.add(subject, body["schema"], body["references"])
                return 200, {"id": number, "version": self.subjects[subject].index(number) + 1}
        return 404, {"message": "Schema not found"}

    def decode(self, data):
        """Returns the schema's text and the payload, or else the data."""
        return (self.schemas[int.from_bytes(data[1:5], "big") - 1]["schema"], data[5:]) if data and data[:2] == bytes(2) else data


def framed(number, payload=b"payload"):
    return struct.pack(">bi", 0, number) + payload


def produce(address, *values, codec="none", key=None):
    producer = Producer({"bootstrap.servers": address, "compression.type": codec})
    for value in values:
        producer.produce("orders", value, key, partition=0)
    assert producer.flush(30) == 0


def decoded(address, registry):
    consumer = Consumer({"bootstrap.servers": address, "group.id": "none", "enable.partition.eof": True, "enable.auto.commit": False,
                         "fetch.wait.max.ms": 10, "check.crcs": True})
    consumer.assign([TopicPartition("orders", 0, 0)])
    records = []
    while not (message := consumer.poll(30)).error():
        records.append((registry.decode(message.key()), registry.decode(message.value())))
    consumer.close()
    return records


@pytest.mark.parametrize("target", ["sealane", "kafka"])
def test_ids_are_translated_or_the_partition_waits(workspace, target):
    estate, ours, theirs = Estate(workspace), workspace.add(MockRegistry()), workspace.add(MockRegistry())
    site, hub = estate.broker("site").address(), (estate.broker("hub") if target == "kafka" else workspace.broker("hub").start()).address()
    login = {"user": "mirror", "secret_file": estate.secret("password", "pencil")}
    clusters = {"site": {"bootstrap": site, "schema_registry": {"url": ours.endpoint}},
                "hub": {"bootstrap": hub, "schema_registry": {"url": theirs.endpoint} | login}}
    link = {"from": "site", "to": "hub", "schemas": {"values": ["orders"], "keys": ["orders"]}}
    theirs.add("orders-value", "the hub's own")
    first, key = ours.add("orders-value", "first"), ours.add("orders-key", "key")
    ours.add("money", "money")
    second = ours.add("orders-value", "second", [{"name": "Money", "subject": "money", "version": 1}])
    for codec in ("none", "gzip", "snappy", "lz4", "zstd"):
        produce(site, framed(first, b"a" * 500), framed(second), None, codec=codec, key=framed(key))
    estate.deploy(clusters, [link])
    estate.wait_verified(15)
    assert sorted(theirs.subjects) == ["orders-value", "site.money", "site.orders-key", "site.orders-value"]
    assert [{"name": "Money", "subject": "site.money", "version": 1}] in [schema["references"] for schema in theirs.schemas]
    assert {request.headers["authorization"] for request in ours.requests} == {None}
    assert {request.headers["authorization"] for request in theirs.requests} == {"Basic bWlycm9yOnBlbmNpbA=="}

    produce(site, framed(second + 1))
    produce(site, framed(first))
    estate.wait_status("STALLED", "cannot read schema 5 of offset 15", "404")
    theirs.hook = lambda request: (503, "") if request.method == "POST" else None
    ours.add("orders-value", "third")
    estate.wait_status("STALLED", "cannot register", "503")
    assert len(decoded(hub, theirs)) == 15
    theirs.hook = lambda request: None
    estate.wait_verified(17)

    produce(site, b"confidential")
    assert "confidential" not in estate.wait_status("STALLED", "offset 17 does not begin with a schema ID")
    produce(site, framed(second))
    link["schemas"]["copy_unframed"] = True
    estate.deploy(clusters, [link])
    estate.wait_verified(19)
    estate.deploy(clusters, [{"from": "site", "to": "hub"}])
    produce(site, framed(first))
    estate.wait_status("STALLED", "its schema IDs were translated so far")
    estate.deploy(clusters, [link])
    estate.wait_verified(20)
    assert decoded(hub, theirs) == decoded(site, ours)

    theirs.schemas[theirs.subjects["site.money"][0] - 1]["schema"] = "other money"
    code, out = estate.sealane("link", "verify", "--output=json")
    assert (code, json.loads(out)["links"][0]["different"]) == (65, 6), out
    estate.wait_status("STALLED", "the registry of hub has lost or changed schema")


@pytest.mark.parametrize("part", ["keys", "values"])
def test_compaction_does_not_excuse_untranslated_records(workspace, part):
    estate, clusters = Estate(workspace), {}
    for name in ("site", "hub"):
        registry = workspace.add(MockRegistry())
        registry.add("orders-value", name)
        clusters[name] = {"bootstrap": estate.broker(name).address(), "schema_registry": {"url": registry.endpoint}}
    site, link = clusters["site"]["bootstrap"], {"from": "site", "to": "hub"}
    estate.at(site, "topic", "create", "orders", "--config=cleanup.policy=compact")
    produce(site, framed(1), key=framed(1))
    estate.deploy(clusters, [link])
    estate.wait_verified(1)
    estate.deploy(clusters, [link | {"schemas": {part: ["orders"]}}])
    assert estate.sealane("link", "verify")[0] == 65
    if part == "keys":
        estate.wait_status("STALLED", "added to the link's schemas.keys")


@pytest.mark.parametrize("target", ["sealane", pytest.param("kafka", marks=pytest.mark.long)])
def test_a_key_of_a_compacted_topic_keeps_its_id_or_the_link_stops(workspace, target):
    estate, ours, theirs = Estate(workspace), workspace.add(MockRegistry()), workspace.add(MockRegistry())
    site, hub = estate.broker("site").address(), (estate.broker("hub") if target == "kafka" else workspace.broker("hub").start()).address()
    clusters = {"site": {"bootstrap": site, "schema_registry": {"url": ours.endpoint}},
                "hub": {"bootstrap": hub, "schema_registry": {"url": theirs.endpoint}}}
    plain = {"from": "site", "to": "hub"}
    link = plain | {"schemas": {"keys": ["orders"], "deleted_ids": [1]}}
    theirs.add("other", "the hub's own")
    estate.at(site, "topic", "create", "orders", "--config=cleanup.policy=compact")
    produce(site, b"value", key=framed(ours.add("orders-key", "key")))
    estate.deploy(clusters, [link])
    estate.wait_verified(1)

    estate.deploy(clusters, [plain])
    produce(site, None, key=framed(1))
    estate.wait_status("STALLED", "removed from the link's schemas.keys")
    ours.schemas = []
    estate.deploy(clusters, [link])
    estate.wait_verified(2)
    assert dict(decoded(hub, theirs)) == {("key", b"payload"): None}

    ours.add("orders-key", "another key")
    estate.deploy(clusters, [link])
    produce(site, b"again", key=framed(1))
    estate.wait_status("STALLED", "key schema 1 translates to another ID")
    if target == "kafka":
        estate.at(hub, "topic", "delete", "orders", "--yes")
        estate.wait_verified(3)


@pytest.mark.long
def test_replaced_registries_and_a_deleted_schema(workspace):
    estate, ours, theirs = Estate(workspace), workspace.add(MockRegistry()), workspace.add(MockRegistry())
    site, hub = estate.broker("site").address(), workspace.broker("hub").start().address()
    clusters = {"site": {"bootstrap": site, "schema_registry": {"url": ours.endpoint}},
                "hub": {"bootstrap": hub, "schema_registry": {"url": theirs.endpoint}}}
    link = {"from": "site", "to": "hub", "schemas": {"values": ["orders"]}}
    produce(site, framed(ours.add("orders-value", "first")))
    estate.deploy(clusters, [link])
    estate.wait_verified(1)

    theirs.schemas, theirs.subjects = [], {}
    theirs.add("other", "the hub's own")
    estate.wait_status("STALLED", "has lost or changed schema 1")
    produce(site, framed(1))
    estate.deploy(clusters, [link])
    estate.wait_status("STALLED", "has lost or changed schema 1")
    assert len(decoded(hub, theirs)) == 1
    estate.at(hub, "topic", "delete", "orders", "--yes")
    estate.wait_verified(2)

    produce(site, framed(7), framed(1))
    estate.wait_status("STALLED", "cannot read schema 7", "deleted_ids")
    link["schemas"]["deleted_ids"] = [7]
    estate.deploy(clusters, [link])
    estate.wait_verified(4)
    assert decoded(hub, theirs)[2][1] == framed(-7)

    def is_translated_anew():
        produce(site, framed(1))
        return decoded(hub, theirs)[-1][1][0] == "second"

    ours.schemas[0]["schema"] = "second"
    wait_for("the source's new schema 1 arrives", is_translated_anew, 60, pause=1)


def start_apicurio(stage, name):
    port = free_ports(1)[0]
    env = os.environ | {"QUARKUS_HTTP_HOST": "127.0.0.1", "QUARKUS_HTTP_PORT": str(port)}
    command = java("-jar", next(apicurio().glob("*-runner.jar")), memory="512m")
    stage.start(Daemon(name, command, stage.work, env=env, cwd=stage.work))
    return f"http://127.0.0.1:{port}/apis/ccompat/v7"


@pytest.mark.long
def test_a_stock_deserializer_reads_both_sites_with_real_registries(stage, workspace):
    estate, program = Estate(workspace), python("registry", CLIENTS / "registry/requirements.txt")
    # Busan shares its registry with the aggregate.
    registries = {"seoul": start_apicurio(stage, "registry-1")} | dict.fromkeys(("busan", "hub"), start_apicurio(stage, "registry-2"))
    at = {name: workspace.broker(name).start().address() for name in registries}
    for url in registries.values():
        wait_for("the registry responds", functools.partial(urllib.request.urlopen, f"{url}/subjects", timeout=60), 600, pause=1).close()
    account, amount = {"name": "account", "type": "long"}, {"name": "amount", "type": "long"}
    note = {"name": "note", "type": "string", "default": ""}

    def avro(what, cluster, fields, records=()):
        schema = workspace.write("schema.avsc", json.dumps({"type": "record", "name": "Order", "fields": fields}))
        env = os.environ | {"BOOTSTRAP": at[cluster], "REGISTRY": registries[cluster], "TOPIC": "orders"}
        return subprocess.check_output([program, CLIENTS / "registry/avro_client.py", what, schema], env=env, text=True,
                                       input="".join(json.dumps(one) + "\n" for one in records))

    orders = [{"account": i, "amount": 1000 + i} | ({"note": f"n{i}"} if i >= 100 else {}) for i in range(150)]
    avro("write", "seoul", [account, amount], orders[:50])
    avro("write", "busan", [amount, account], orders[50:100])
    estate.deploy({name: {"bootstrap": at[name], "schema_registry": {"url": url}} for name, url in registries.items()},
                  [{"from": "seoul", "to": "hub", "schemas": {"values": ["orders"]}}, {"from": "busan", "to": "hub"}])
    estate.wait_verified(100)
    estate.mirror.kill()
    avro("write", "seoul", [note, account, amount], orders[100:])
    estate.mirror.start()
    estate.wait_verified(150)
    found = map(json.loads, avro("read", "hub", [account, amount, note]).splitlines())
    assert sorted(found, key=lambda one: one["account"]) == [{"note": ""} | one for one in orders]
