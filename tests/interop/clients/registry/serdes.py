"""Confluent's serializers and deserializers for Avro and JSON Schema, without a broker.

Arguments: encode or decode, AVRO or JSON, the registry's URL, and the topic. The input is a JSON list, and so is the output.
`encode` takes [part, schema, datum], and returns hexadecimal bytes. `decode` takes [part, hexadecimal bytes], reads them with the
subject's latest schema, and returns the datum, or the name of the error.
"""
import json
import sys

from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.serialization import SerializationContext, SerializationError

what, kind, url, topic = sys.argv[1:]
registry = SchemaRegistryClient({"url": url})


def encode(part, schema, datum):
    text = json.dumps(schema)
    serialize = AvroSerializer(registry, text) if kind == "AVRO" else JSONSerializer(text, registry)
    return serialize(datum, SerializationContext(topic, part)).hex()


def decode(part, data):
    latest = {"use.latest.version": True}
    deserialize = (AvroDeserializer(registry, conf=latest) if kind == "AVRO"
                   else JSONDeserializer(None, schema_registry_client=registry, conf=latest))
    try:
        return deserialize(bytes.fromhex(data), SerializationContext(topic, part))
    except (SerializationError, ValueError) as error:
        return type(error).__name__


print(json.dumps([{"encode": encode, "decode": decode}[what](*one) for one in json.load(sys.stdin)], default=str))
