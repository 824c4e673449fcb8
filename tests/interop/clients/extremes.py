"""Writes and reads values of each type: extremes.py URL. Takes a list of tasks as JSON, and prints a list of results.

A task has a format, a topic, the type of the field `a`, its value with scalars as text, and Samsa's bytes for it.
A result has the bytes that this client writes, and whether it reads the value from Samsa's bytes.
"""

import base64
import datetime
import decimal
import functools
import json
import sys
import uuid

from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory

registry = SchemaRegistryClient({"url": sys.argv[1]})
latest = {"auto.register.schemas": False, "use.latest.version": True}
decimal.getcontext().prec = 100


def zoned(text):
    return text if text.endswith("Z") else text + "Z"


def of_avro(type, text):
    kind = type["kind"]
    if kind == "decimal":
        return decimal.Decimal(text)
    if kind == "date":
        return datetime.date.fromisoformat(text)
    if kind == "time":
        return datetime.time.fromisoformat(text)
    if kind.startswith("timestamp"):
        return datetime.datetime.fromisoformat(zoned(text))
    if kind == "uuid":
        return uuid.UUID(text)
    return base64.b64decode(text) if kind == "bytes" else of_json(type, text)


def of_json(type, text):
    kind = type["kind"]
    if kind == "boolean":
        return text == "true"
    return int(text) if "int" in kind else float(text) if "float" in kind else text


def of_protobuf(type, text):
    """Protobuf's JSON mapping."""
    kind = type["kind"]
    if kind in ("decimal", "numeric"):
        scale = len(text.partition(".")[2])
        digits = int(text.replace(".", ""))
        data = digits.to_bytes((digits + (digits < 0)).bit_length() // 8 + 1, "big", signed=True)
        return {"value": base64.b64encode(data).decode(), "scale": scale, "precision": type.get("precision", 0)}
    if kind == "date":
        return dict(zip(("year", "month", "day"), text.split("-")))
    if kind == "time":
        parts = text.replace(".", ":").split(":")
        return dict(zip(("hours", "minutes", "seconds", "nanos"), map(int, parts[:3] + [parts[3].ljust(9, "0")])))
    if kind.startswith("timestamp"):
        return zoned(text)
    return text if text in ("NaN", "Infinity", "-Infinity") else of_json(type, text)


def built(type, value, scalar):
    if value is None:
        return None
    if type["kind"] == "list":
        return [built(type["items"], each, scalar) for each in value]
    if type["kind"] == "map":
        return {key: built(type["values"], each, scalar) for key, each in value}
    if type["kind"] == "struct":
        return {field["name"]: built(field["type"], each, scalar) for field, each in zip(type["fields"], value)}
    return scalar(type, value)


@functools.cache
def message_class(topic):
    """Compiled by the registry. The serializer registers it again, as it does for generated classes."""
    schema = registry.get_latest_version(f"{topic}-value", "serialized").schema
    file = descriptor_pb2.FileDescriptorProto.FromString(base64.b64decode(schema.schema_str))
    file.name = f"{topic}.proto"
    pool = descriptor_pool.Default()
    return message_factory.GetMessageClass(pool.Add(file).message_types_by_name[file.message_type[0].name])


def result(task):
    topic, theirs = task["topic"], bytes.fromhex(task["bytes"])
    context = SerializationContext(topic, MessageField.VALUE)
    scalar = {"AVRO": of_avro, "JSON": of_json, "PROTOBUF": of_protobuf}[task["format"]]
    value = {"a": built(task["type"], task["value"], scalar)}
    if task["format"] == "PROTOBUF":
        Message = message_class(topic)
        value = json_format.ParseDict(value, Message())
        own = SerializationContext(f"python-{topic}", MessageField.VALUE)
        written = ProtobufSerializer(Message, registry, {"use.deprecated.format": False})(value, own)
        read = ProtobufDeserializer(Message, {"use.deprecated.format": False}, registry)(theirs, context)
    elif task["format"] == "JSON":
        written = JSONSerializer(registry.get_latest_version(f"{topic}-value").schema, registry, conf=latest)(value, context)
        read = JSONDeserializer(None, schema_registry_client=registry)(theirs, context)
    else:
        written = AvroSerializer(registry, None, conf=latest)(value, context)
        read = AvroDeserializer(registry)(theirs, context)
    # NaN is not equal to itself.
    return {"bytes": written.hex(), "isRead": read == value or repr(read) == repr(value)}


print(json.dumps([result(task) for task in json.load(sys.stdin)]))
