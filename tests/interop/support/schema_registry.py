"""A mock of Confluent's Schema Registry API, and records in its wire format."""
import hashlib
import json
import os
import struct
import uuid

from confluent_kafka import Consumer, Producer, TopicPartition
from harness.clouds import WebServer
from harness.kafka_jars import java
from harness.processes import Daemon, free_ports
from harness.setting_up import APICURIO, apicurio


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


class HostedRegistry(WebServer):
    """Follows the source of Confluent's registry for GUIDs, metadata, modes, levels and soft deletes.

    `versions` goes by (subject, version), and `levels` by subject, with "" for the default."""

    def __init__(self):
        self.schemas, self.versions, self.deleted, self.mode = {}, {}, set(), "READWRITE"
        self.levels = {"": "BACKWARD"}
        super().__init__()

    @staticmethod
    def content(body):
        return {key: body[key] for key in ("schema", "references", "metadata", "ruleSet") if body.get(key)}

    def guid(self, number):
        return uuid.UUID(bytes=hashlib.sha256(json.dumps(self.schemas[number], sort_keys=True).encode()).digest()[:16])

    def describe(self, place):
        number = self.versions[place]
        return self.schemas[number] | {"subject": place[0], "version": place[1], "id": number, "guid": str(self.guid(number))}

    def find(self, subject, body):
        places = (place for place, number in self.versions.items() if place[0] == subject and self.schemas[number] == self.content(body))
        return next(places, None)

    def register(self, subject, body):
        content = self.content(body)
        if self.mode != ("IMPORT" if "id" in body else "READWRITE"):
            return 422, {"message": f"Subject {subject} is in {self.mode} mode"}
        if any((one["subject"], one["version"]) not in self.versions.keys() - self.deleted for one in content.get("references", [])):
            return 422, {"message": "Invalid reference"}
        known = (number for number, schema in self.schemas.items() if schema == content)
        number = body.get("id") or next(known, max(self.schemas, default=0) + 1)
        if self.schemas.setdefault(number, content) != content:
            return 422, {"message": f"Overwrite new schema with id {number} is not permitted"}
        latest = max((version for name, version in self.versions if name == subject), default=0)
        place = (subject, body["version"]) if "version" in body else self.find(subject, body) or (subject, latest + 1)
        self.versions[place] = number
        self.deleted.discard(place)
        return 200, {"id": number}

    def add(self, subject, text, **more):
        status, body = self.register(subject, {"schema": text} | more)
        assert status == 200, body
        return body["id"]

    def respond(self, request):
        body, query = json.loads(request.body or "{}"), request.query
        match request.method, *request.path.split("/")[1:]:
            case "GET", "mode":
                return 200, {"mode": self.mode}
            case "PUT", "mode":
                if body["mode"] == "IMPORT" and self.versions and query.get("force") != "true":
                    return 422, {"message": "Cannot import since found existing subjects"}
                self.mode = body["mode"]
                return 200, body
            case "GET", "config", *name if "".join(name) in self.levels:
                return 200, {"compatibilityLevel": self.levels["".join(name)]}
            case "PUT", "config", *name:
                self.levels["".join(name)] = body["compatibility"]
                return 200, body
            case "DELETE", "config", subject if subject in self.levels:
                return 200, {"compatibilityLevel": self.levels.pop(subject)}
            case "GET", "schemas":
                places = sorted(self.versions.keys() - (set() if query["deleted"] == "true" else self.deleted))
                return 200, json.dumps([self.describe(place) for place in places[int(query["offset"]):][:5]])  # a low search limit
            case "GET", "schemas", "ids", number if int(number) in self.schemas:
                return 200, self.schemas[int(number)] | {"guid": str(self.guid(int(number)))}
            case "GET", "schemas", "ids", number, "versions" if int(number) in self.schemas:
                return 200, json.dumps([self.describe(place) for place, one in self.versions.items() if one == int(number)])
            case "GET", "schemas", "guids", guid, "ids":
                return 200, json.dumps([{"context": ".", "id": number} for number in self.schemas if str(self.guid(number)) == guid])
            case "GET", "subjects", subject, "versions" if found := [version for name, version in self.versions if name == subject]:
                return 200, json.dumps(found)
            case "GET", "subjects", subject, "versions", version if (subject, int(version)) in self.versions:
                return 200, self.describe((subject, int(version)))
            case "DELETE", "subjects", subject, "versions", version:
                self.deleted.add((subject, int(version)))
                return 200, version
            case "POST", "subjects", subject, "versions":
                return self.register(subject, body)
            case "POST", "subjects", subject if place := self.find(subject, body):
                return 200, self.describe(place)
        return 404, {"message": "Schema not found"}


def start_apicurio(stage, name, version=APICURIO):
    port = free_ports(1)[0]
    env = os.environ | {"QUARKUS_HTTP_HOST": "127.0.0.1", "QUARKUS_HTTP_PORT": str(port)}
    command = java(*apicurio(version), memory="512m")
    stage.start(Daemon(name, command, stage.work, env=env, cwd=stage.work))
    return f"http://127.0.0.1:{port}/apis/ccompat/v7"


def framed(number, payload=b"payload"):
    return struct.pack(">bi", 0, number) + payload


def produce(address, *values, codec="none", key=None, topic="orders", headers=()):
    producer = Producer({"bootstrap.servers": address, "compression.type": codec})
    for value in values:
        producer.produce(topic, value, key, partition=0, headers=list(headers))
    assert producer.flush(30) == 0


def stored(address, topic="orders"):
    """Returns the key and the value of each record."""
    return [(message.key(), message.value()) for message in messages(address, topic)]


def messages(address, topic="orders"):
    consumer = Consumer({"bootstrap.servers": address, "group.id": "none", "enable.partition.eof": True, "enable.auto.commit": False,
                         "fetch.wait.max.ms": 10, "check.crcs": True})
    consumer.assign([TopicPartition(topic, 0, 0)])
    records = []
    while not (message := consumer.poll(30)).error():
        records.append(message)
    consumer.close()
    return records


def decoded(address, registry, topic="orders"):
    return [(registry.decode(key), registry.decode(value)) for key, value in stored(address, topic)]


def clusters_with_registries(estate, *names, kind=MockRegistry):
    """Starts a broker and a registry for each name. Returns the clusters' keys, and each address with its registry."""
    sites = [(estate.broker(name).address(), estate.space.add(kind())) for name in names]
    return {name: {"bootstrap": address, "schema_registry": {"url": registry.endpoint}}
            for name, (address, registry) in zip(names, sites, strict=True)}, *sites
