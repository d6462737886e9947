"""Confluent's serializer and deserializer for Protobuf, with the arguments and the input of ../registry/serdes.py.

A schema is the text of a .proto file. `encode` writes its last message, and `decode` reads the first one of the subject's latest schema.
"""
import base64
import json
import pathlib
import sys
import tempfile

import grpc_tools.protoc
from confluent_kafka.schema_registry import Schema, SchemaRegistryClient
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory

what, _, url, topic = sys.argv[1:]


def compiled(text):
    """Returns the descriptors of the file's imports, and then its own."""
    with tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder, "schema.proto").write_text(text)
        standard = pathlib.Path(grpc_tools.__file__).parent / "_proto"
        options = [f"-I{folder}", f"-I{standard}", "--include_imports", f"-o{folder}/set"]
        assert grpc_tools.protoc.main(["protoc", *options, "schema.proto"]) == 0
        return descriptor_pb2.FileDescriptorSet.FromString(pathlib.Path(folder, "set").read_bytes()).file


def message_class(text, index):
    pool, files = descriptor_pool.DescriptorPool(), compiled(text)
    for file in files:
        pool.Add(file)
    return message_factory.GetMessageClass(pool.FindFileByName("schema.proto").message_types_by_name[files[-1].message_type[index].name])


class CompilingClient(SchemaRegistryClient):
    """The deserializer asks for format=serialized, which the mock registry lacks."""

    def get_schema(self, schema_id, *_, **__):
        descriptor = compiled(super().get_schema(schema_id).schema_str)[-1]
        return Schema(base64.b64encode(descriptor.SerializeToString()).decode(), "PROTOBUF")


def encode(part, text, datum):
    kind = message_class(text, -1)
    serialize = ProtobufSerializer(kind, SchemaRegistryClient({"url": url}))
    return serialize(json_format.ParseDict(datum, kind()), SerializationContext(topic, part)).hex()


def decode(part, data):
    registry = CompilingClient({"url": url})
    kind = message_class(registry.get_latest_version(f"{topic}-{part}").schema.schema_str, 0)
    message = ProtobufDeserializer(kind, schema_registry_client=registry)(bytes.fromhex(data), SerializationContext(topic, part))
    return json_format.MessageToDict(message, always_print_fields_with_no_presence=True, preserving_proto_field_name=True)


print(json.dumps([{"encode": encode, "decode": decode}[what](*one) for one in json.load(sys.stdin)]))
