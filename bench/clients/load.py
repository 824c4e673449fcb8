"""Load by librdkafka for the benchmarks; each verb prints one JSON line.

produce BOOTSTRAP TOPIC TOTAL_BYTES RECORD_BYTES
consume BOOTSTRAP TOPIC TOTAL_RECORDS
"""
import json
import os
import sys
import time

from confluent_kafka import Consumer, KafkaError, Producer, TopicPartition


def flush(producer):
    left = producer.flush(300)
    if left:
        sys.exit(f"{left} not delivered")


def end_if_failed(error, _message):
    if error is not None:
        sys.exit(f"not delivered: {error}")


def send_in_batches(producer, topic, values, count, partition=0):
    """Sends with as little work of Python's as there can be: a client that is slower than either broker measures itself. Only failures are reported."""
    messages = [{"value": value} for value in values]
    left = count
    while left > 0:
        batch = messages if left >= len(messages) else messages[:left]
        left -= len(batch)
        hand_over(producer, topic, batch, partition)
    flush(producer)


def hand_over(producer, topic, batch, partition):
    """The messages must be different objects: each is told by itself what became of it."""
    while producer.produce_batch(topic, batch, partition=partition, on_delivery=end_if_failed) < len(batch):
        # What found the queue full is tried again when there is room.
        errors = [message.pop("_error", None) for message in batch]
        batch = [message for message, error in zip(batch, errors) if error is not None]
        others = [error for error in errors if error is not None and error.code() != KafkaError._QUEUE_FULL]
        if others:
            sys.exit(f"not queued: {others[0]}")
        producer.poll(0.05)


def produce(bootstrap, topic, total_bytes, record_bytes):
    values = [os.urandom(int(record_bytes)) for _ in range(1000)]
    size = sum(map(len, values)) // len(values)
    producer = Producer(
        {
            "bootstrap.servers": bootstrap,
            "acks": "all",
            "linger.ms": 50,
            "batch.size": 1_000_000,
            "batch.num.messages": 100_000,
            "queue.buffering.max.kbytes": 65536,
            "delivery.report.only.error": True,
        }
    )
    count = int(total_bytes) // size
    started = time.monotonic()
    send_in_batches(producer, topic, values, count)
    print(json.dumps({"seconds": time.monotonic() - started, "bytes": count * size, "records": count}))


def assigned(bootstrap, topic, offset, **extra):
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": "unused", "enable.auto.commit": False, **extra})
    consumer.assign([TopicPartition(topic, 0, offset)])
    return consumer


def consume(bootstrap, topic, total):
    consumer = assigned(bootstrap, topic, 0, **{"fetch.message.max.bytes": 10_000_000, "queued.max.messages.kbytes": 65536})
    read_all(consumer, total)


def read_all(consumer, total):
    seen = size = 0
    started = time.monotonic()
    while seen < int(total):
        for message in consumer.consume(10_000, 1.0):
            if message.error() is not None:
                sys.exit(str(message.error()))
            seen += 1
            size += len(message.value())
    print(json.dumps({"seconds": time.monotonic() - started, "bytes": size, "records": seen}))


verbs = {"produce": produce, "consume": consume}
verbs[sys.argv[1]](*sys.argv[2:])
