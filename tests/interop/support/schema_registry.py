"""A mock of Confluent's Schema Registry API, and records in its wire format."""
import json
import struct

from confluent_kafka import Consumer, Producer, TopicPartition
from harness.clouds import WebServer


class MockRegistry(WebServer):
    """The subjects in `frozen` find every new version incompatible. It stores texts as `rewrite` returns them."""

    def __init__(self, certificate=None):
        self.schemas, self.subjects, self.frozen, self.rewrite = [], {}, set(), str
        super().__init__(certificate)

    def entry(self, text, references, kind):
        return {"schema": self.rewrite(text), "references": list(references)} | ({} if kind == "AVRO" else {"schemaType": kind})

    def add(self, subject, text, references=(), kind="AVRO"):
        schema, versions = self.entry(text, references, kind), self.subjects.setdefault(subject, [])
        if schema not in self.schemas:
            self.schemas.append(schema)
        if (number := self.schemas.index(schema) + 1) not in versions:
            versions.append(number)
        return number

    def texts(self, subject):
        return [self.schemas[number - 1]["schema"] for number in self.subjects[subject]]

    def find(self, subject, body):
        schema = self.entry(body["schema"], body["references"], body["schemaType"])
        versions = enumerate(self.subjects.get(subject, []), 1)
        found = ({"id": number, "version": version} for version, number in versions if self.schemas[number - 1:number] == [schema])
        return next(found, None)

    def respond(self, request):
        body = {"references": [], "schemaType": "AVRO"} | json.loads(request.body or "{}")
        match request.method, *request.path.split("/")[1:]:
            case "GET", "schemas", "ids", number if 0 < int(number) <= len(self.schemas):
                return 200, self.schemas[int(number) - 1]
            case "GET", "schemas", "ids", number, "versions" if 0 < int(number) <= len(self.schemas):
                return 200, json.dumps([{"subject": subject, "version": numbers.index(int(number)) + 1}
                                        for subject, numbers in self.subjects.items() if int(number) in numbers])
            case "GET", "subjects", subject, "versions" if subject in self.subjects:
                return 200, json.dumps(list(range(1, len(self.subjects[subject]) + 1)))
            case "GET", "subjects", subject, "versions", version:
                place = len(self.subjects[subject]) if version == "latest" else int(version)
                number = self.subjects[subject][place - 1]
                return 200, self.schemas[number - 1] | {"id": number, "subject": subject, "version": place}
            case "POST", "subjects", subject, "versions":
                if subject in self.frozen and not self.find(subject, body):
                    return 409, {"message": "incompatible"}
                return 200, {"id": self.add(subject, body["schema"], body["references"], body["schemaType"])}
            case "POST", "subjects", subject if found := self.find(subject, body):
                return 200, found
        return 404, {"message": "Schema not found"}

    def decode(self, data):
        """Returns the schema's text and the payload, or else the data."""
        return (self.schemas[int.from_bytes(data[1:5], "big") - 1]["schema"], data[5:]) if data and data[:2] == bytes(2) else data


def framed(number, payload=b"payload"):
    return struct.pack(">bi", 0, number) + payload


def produce(address, *values, codec="none", key=None, topic="orders", headers=()):
    producer = Producer({"bootstrap.servers": address, "compression.type": codec})
    for value in values:
        producer.produce(topic, value, key, partition=0, headers=list(headers))
    assert producer.flush(30) == 0


def stored(address, topic="orders"):
    """Returns the key and the value of each record."""
    consumer = Consumer({"bootstrap.servers": address, "group.id": "none", "enable.partition.eof": True, "enable.auto.commit": False,
                         "fetch.wait.max.ms": 10, "check.crcs": True})
    consumer.assign([TopicPartition(topic, 0, 0)])
    records = []
    while not (message := consumer.poll(30)).error():
        records.append((message.key(), message.value()))
    consumer.close()
    return records


def decoded(address, registry, topic="orders"):
    return [(registry.decode(key), registry.decode(value)) for key, value in stored(address, topic)]


def clusters_with_registries(estate, *names):
    """Starts a broker and a registry for each name. Returns the clusters' keys, and each address with its registry."""
    sites = [(estate.broker(name).address(), estate.space.add(MockRegistry())) for name in names]
    return {name: {"bootstrap": address, "schema_registry": {"url": registry.endpoint}}
            for name, (address, registry) in zip(names, sites, strict=True)}, *sites
