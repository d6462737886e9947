"""Writes and reads orders with Confluent's serializers for Avro, Protobuf and JSON Schema.

The input is a JSON list of steps, each with `bootstrap` and `registry`. A step with `orders` writes them to orders.FORMAT for each
format, with the schemas of its `site` and `version`. A step with `topic` reads that topic, whose name has {} for the format, with the
writer's schemas and with the subject's latest one. The output has the results of those steps.

Every site defines the type Money in its own way. It is a reference in Avro, and in the other formats unless the step has `inline`.
Version 2 adds the field `note`.
"""
import json
import sys

from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory

FORMATS = ("avro", "protobuf", "json")
Field = descriptor_pb2.FieldDescriptorProto


def rotated(items, site):
    return items[site % len(items):] + items[:site % len(items)]


def with_money(registry, kind, name, money, order):
    registry.register_schema(name, Schema(json.dumps(money), kind))
    return Schema(json.dumps(order), kind, [SchemaReference(name, name, 1)])


def avro_serializer(registry, site, version, _inline):
    """Avro encodes no field names, so a wrong schema swaps the values."""
    money = {"type": "record", "name": "Money", "namespace": "shop",
             "fields": rotated([{"name": name, "type": "int"} for name in ("units", "cents", "currency")], site)}
    fields = rotated([{"name": "id", "type": "int"}, {"name": "price", "type": "shop.Money"}], site)
    fields += [{"name": "note", "type": "string", "default": ""}] * (version - 1)
    order = {"type": "record", "name": "Order", "namespace": "shop", "fields": fields}
    return AvroSerializer(registry, with_money(registry, "AVRO", "shop.Money", money, order))


def json_serializer(registry, site, version, inline):
    draft = {"$schema": "http://json-schema.org/draft-07/schema#", "type": "object", "additionalProperties": False}
    money = draft | {"description": f"site {site}", "properties": {name: {"type": "integer"} for name in ("units", "cents", "currency")}}
    order = draft | {"title": "Order", "properties": {"id": {"type": "integer"}, "price": {"$ref": "money.json"}}}
    if version > 1:
        order["properties"]["note"] = {"type": "string"}
    if inline:
        order["properties"]["price"] = money
        return JSONSerializer(json.dumps(order), registry)
    return JSONSerializer(with_money(registry, "JSON", "money.json", money, order), registry)


def order_message(site, version, inline=False):
    def fields(*names):
        return [Field(name=name, number=number, type=Field.TYPE_INT32, label=Field.LABEL_OPTIONAL) for number, name in enumerate(names, 1)]

    money = descriptor_pb2.FileDescriptorProto(name="money.proto", package="shop", syntax="proto3")
    money.message_type.add(name="Money", field=fields("units", "cents", "currency", *(f"local_{i}" for i in range(site))))
    file = descriptor_pb2.FileDescriptorProto(name="order.proto", package="shop", syntax="proto3", dependency=["money.proto"])
    order = file.message_type.add(name="Order", field=fields("id"))
    order.field.add(name="price", number=2, type=Field.TYPE_MESSAGE, type_name=".shop.Money", label=Field.LABEL_OPTIONAL)
    if version > 1:
        order.field.add(name="note", number=3, type=Field.TYPE_STRING, label=Field.LABEL_OPTIONAL)
    if inline:
        file.ClearField("dependency")
        file.message_type.extend(money.message_type)
    pool = descriptor_pool.DescriptorPool()
    for one in [file] if inline else [money, file]:
        pool.Add(one)
    return message_factory.GetMessageClass(pool.FindMessageTypeByName("shop.Order"))


def protobuf_serializer(registry, site, version, inline):
    message = order_message(site, version, inline)
    serialize = ProtobufSerializer(message, registry)
    return lambda order, context: serialize(json_format.ParseDict(order, message()), context)


def write(step, registry):
    producer = Producer({"bootstrap.servers": step["bootstrap"], "compression.type": "lz4"})
    for name in rotated(FORMATS, step["site"]):
        serializer = {"avro": avro_serializer, "protobuf": protobuf_serializer, "json": json_serializer}[name]
        serialize = serializer(registry, step["site"], step["version"], step["inline"])
        context = SerializationContext(f"orders.{name}", MessageField.VALUE)
        for order in step["orders"]:
            producer.produce(context.topic, serialize(order, context), partition=0)
    assert producer.flush(60) == 0


def deserializer(name, registry, settings):
    if name == "avro":
        return AvroDeserializer(registry, conf=settings)
    if name == "json":
        return JSONDeserializer(None, schema_registry_client=registry, conf=settings)
    deserialize = ProtobufDeserializer(order_message(0, 2), settings, registry)
    return lambda data, context: json_format.MessageToDict(deserialize(data, context))


def values_of(bootstrap, topic):
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": "none", "enable.partition.eof": True, "enable.auto.commit": False})
    consumer.assign([TopicPartition(topic, 0, 0)])
    while not (message := consumer.poll(60)).error():
        yield message.value()
    consumer.close()


def read(step, registry):
    found = {}
    for name in FORMATS:
        context = SerializationContext(step["topic"].format(name), MessageField.VALUE)
        values = list(values_of(step["bootstrap"], context.topic))
        for label, settings in (name, {}), (f"{name} with the latest schema", {"use.latest.version": True}):
            try:
                deserialize = deserializer(name, registry, settings)
                found[label] = sorted((deserialize(value, context) for value in values), key=lambda order: order["id"])
            except Exception as error:  # the test shows the results of all formats together
                found[label] = repr(error)
    return found


results = [(write if "orders" in step else read)(step, SchemaRegistryClient({"url": step["registry"]})) for step in json.load(sys.stdin)]
print(json.dumps([one for one in results if one is not None]))
