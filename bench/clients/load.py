"""Load by librdkafka for the benchmarks; each verb prints one JSON line.

produce BOOTSTRAP TOPIC TOTAL_BYTES RECORD_BYTES|FILE [SETTING=VALUE...]   the file has a value on each line
orders  BOOTSTRAP TOPIC FILE RECORDS CODEC          four idempotent producers with keys, and a group of two consumers
single  BOOTSTRAP TOPIC COUNT                       one 100-byte record per request
keyless BOOTSTRAP TOPIC RECORDS RECORD_BYTES        settings and partitioner are librdkafka's own
consume BOOTSTRAP TOPIC TOTAL_RECORDS [SETTING=VALUE...]
consume_partitions BOOTSTRAP TOPIC PARTITIONS TOTAL_RECORDS
latency BOOTSTRAP TOPIC RATE SECONDS                produce -> consume, in one process by one clock
tail    BOOTSTRAP TOPIC CONSUMERS MB_PER_SECOND SECONDS   a paced producer, each consumer reads everything at the tail
paced   BOOTSTRAP TOPIC KEYS MB_PER_SECOND SECONDS  a paced producer of 1 KB records; KEYS > 0: over so many keys
readers BOOTSTRAP TOPIC RECORDS READERS MB_PER_SECOND SECONDS   each reader has a pace and a part of the log of its own
many    BOOTSTRAP FRAME CONNECTIONS EVERY_MS SECONDS   each connection sends the frame (in hex) every so often; no librdkafka
"""
import gc
import json
import os
import select
import socket
import sys
import threading
import time
from collections import deque

from confluent_kafka import Consumer, KafkaError, Producer, TopicPartition


def settings(arguments):
    return dict(argument.split("=", 1) for argument in arguments)


def flush(producer):
    left = producer.flush(300)
    if left:
        sys.exit(f"{left} not delivered")


def end_if_failed(error, _message):
    if error is not None:
        sys.exit(f"not delivered: {error}")


def hand_over_one(producer, topic, value, **options):
    """Waits for a place where the broker is slower than this process."""
    while True:
        try:
            return producer.produce(topic, value, partition=0, **options)
        except BufferError:
            producer.poll(0.001)


def send_all(producer, topic, values, count):
    for index in range(count):
        hand_over_one(producer, topic, values[index % len(values)], on_delivery=end_if_failed)
    flush(producer)


def send_in_batches(producer, topic, values, count, partition=0):
    """As `send_all`, with as little work of Python's as there can be: a client that is slower than either broker measures itself. Only failures are reported."""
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


def produce(bootstrap, topic, total_bytes, record_bytes, *extra):
    values = [os.urandom(int(record_bytes)) for _ in range(1000)] if record_bytes.isdigit() else lines_of(record_bytes)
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
            **settings(extra),
        }
    )
    count = int(total_bytes) // size
    started = time.monotonic()
    send_in_batches(producer, topic, values, count)
    print(json.dumps({"seconds": time.monotonic() - started, "bytes": count * size, "records": count}))


def lines_of(path):
    with open(path, "rb") as file:
        return file.read().splitlines()


def orders(bootstrap, topic, path, records, codec):
    values, total = lines_of(path), int(records)
    group = {"bootstrap.servers": bootstrap, "group.id": topic, "auto.offset.reset": "earliest", "heartbeat.interval.ms": 100, "fetch.queue.backoff.ms": 10}
    consumers = [Consumer(group) for _ in range(2)]
    producing = {"bootstrap.servers": bootstrap, "enable.idempotence": True, "compression.type": codec, "linger.ms": 50, "queue.buffering.max.messages": total, "delivery.report.only.error": True}
    producers = [Producer(producing) for _ in range(4)]

    def consume_some(timeout):
        # The records with which the topic was prepared have no key.
        return sum(message.key() is not None for consumer in consumers for message in consumer.consume(10_000, timeout))

    for consumer in consumers:
        consumer.subscribe([topic])
    for producer in producers:
        producer.list_topics(topic, 30)
    while not all(consumer.assignment() for consumer in consumers):
        consume_some(0.01)
    started, seen = time.monotonic(), 0
    for index in range(total):
        producers[index % 4].produce(topic, values[index % len(values)], f"customer-{index}", headers=[("source", b"shop")], on_delivery=end_if_failed)
        if index % 1000 == 0:
            seen += consume_some(0)
    for producer in producers:
        flush(producer)
    while seen < total:
        seen += consume_some(0.005)
    print(json.dumps({"seconds": time.monotonic() - started, "records": seen}))
    for consumer in consumers:
        consumer.close()


def keyless(bootstrap, topic, records, record_bytes):
    values = [os.urandom(int(record_bytes)) for _ in range(1000)]
    producer = Producer({"bootstrap.servers": bootstrap, "acks": "all", "delivery.report.only.error": True})
    send_in_batches(producer, topic, values, int(records), partition=-1)
    print(json.dumps({"records": int(records)}))


def single(bootstrap, topic, count):
    producer = Producer(
        {"bootstrap.servers": bootstrap, "acks": "all", "linger.ms": 0, "batch.num.messages": 1, "max.in.flight.requests.per.connection": 5}
    )
    started = time.monotonic()
    send_all(producer, topic, [os.urandom(100)], int(count))
    print(json.dumps({"seconds": time.monotonic() - started, "requests": int(count)}))


def assigned(bootstrap, topic, offset, **extra):
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": "unused", "enable.auto.commit": False, **extra})
    consumer.assign([TopicPartition(topic, 0, offset)])
    return consumer


def consume(bootstrap, topic, total, *extra):
    consumer = assigned(bootstrap, topic, 0, **{"fetch.message.max.bytes": 10_000_000, "queued.max.messages.kbytes": 65536, **settings(extra)})
    read_all(consumer, total)


def consume_partitions(bootstrap, topic, partitions, total):
    """librdkafka's default sizes. By default it also pauses for a second whenever its queue is full."""
    consumer = assigned(bootstrap, topic, 0, **{"fetch.queue.backoff.ms": 10})
    consumer.assign([TopicPartition(topic, partition, 0) for partition in range(int(partitions))])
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


def latency(bootstrap, topic, rate, seconds):
    total = int(float(rate) * float(seconds))
    consumer = assigned(bootstrap, topic, -1, **{"fetch.wait.max.ms": 500})
    delays = []
    ready = threading.Event()

    def read():
        while len(delays) < total:
            message = consumer.poll(0.05)
            if message is None:
                continue
            if message.error() is not None:
                sys.exit(str(message.error()))
            value = message.value()
            if value == b"ready":
                ready.set()
            else:
                delays.append(time.perf_counter() - float(value))

    reader = threading.Thread(target=read, daemon=True)
    reader.start()
    producer = Producer({"bootstrap.servers": bootstrap, "acks": "all", "linger.ms": 0})
    while not ready.is_set():
        producer.produce(topic, b"ready", partition=0)
        producer.flush(5)
        ready.wait(0.2)
    started = time.perf_counter()
    for index in range(total):
        due = started + index / float(rate)
        while True:
            left = due - time.perf_counter()
            if left <= 0:
                break
            time.sleep(left)
        hand_over_one(producer, topic, repr(time.perf_counter()).encode())
        producer.poll(0)
    flush(producer)
    reader.join(30)
    if len(delays) < total:
        sys.exit(f"{len(delays)} of {total} records came back")
    print(json.dumps(percentiles(delays)))


def send_paced(producer, topic, keys, rate_mb, seconds):
    """Hands over what is due, at most every two milliseconds."""
    value = os.urandom(512) + bytes(512)
    per_second = float(rate_mb) * 1e6 / len(value)
    total = int(per_second * float(seconds))
    messages = [{"value": value, "key": str(index * 7919 % keys).encode() if keys else None} for index in range(keys or 1000)]
    started = time.monotonic()
    sent = 0
    while sent < total:
        due = min(total, int((time.monotonic() - started) * per_second)) - sent
        batch = [messages[(sent + index) % len(messages)] for index in range(min(due, len(messages)))]
        hand_over(producer, topic, batch, 0)
        sent += len(batch)
        producer.poll(0.002)
    flush(producer)
    return total, total * len(value)


def paced_producer(bootstrap):
    return Producer({"bootstrap.servers": bootstrap, "acks": "all", "linger.ms": 5, "batch.size": 1_000_000, "batch.num.messages": 100_000, "delivery.report.only.error": True})


def paced(bootstrap, topic, keys, rate_mb, seconds):
    records, size = send_paced(paced_producer(bootstrap), topic, int(keys), rate_mb, seconds)
    print(json.dumps({"bytes": size, "records": records}))


def tail(bootstrap, topic, consumers, rate_mb, seconds):
    counts = [0] * int(consumers)
    ready = [threading.Event() for _ in counts]
    over = threading.Event()
    expected = []

    def read(index):
        consumer = assigned(bootstrap, topic, -1, **{"fetch.wait.max.ms": 500})
        while not over.is_set() and not (expected and counts[index] >= expected[0]):
            for message in consumer.consume(10_000, 0.05):
                if message.error() is not None:
                    sys.exit(str(message.error()))
                if message.key() == b"ready":
                    ready[index].set()
                else:
                    counts[index] += 1

    threads = [threading.Thread(target=read, args=(index,), daemon=True) for index in range(len(counts))]
    for thread in threads:
        thread.start()
    producer = paced_producer(bootstrap)
    while not all(event.is_set() for event in ready):
        producer.produce(topic, b"", key=b"ready", partition=0)
        producer.flush(5)
        time.sleep(0.1)
    records, size = send_paced(producer, topic, 0, rate_mb, seconds)
    expected.append(records)
    for thread in threads:
        thread.join(30)
    over.set()
    if any(count < records for count in counts):
        sys.exit(f"{counts} of {records} records came")
    print(json.dumps({"bytes": size, "delivered": size * len(counts)}))


def readers(bootstrap, topic, records, count, rate_mb, seconds):
    sizes = [0] * int(count)
    failures = []
    started = time.monotonic()

    def read(index):
        start = int(records) * index // len(sizes)
        consumer = assigned(bootstrap, topic, start, **{"fetch.message.max.bytes": 1_000_000, "queued.max.messages.kbytes": 1024})
        while (passed := time.monotonic() - started) < float(seconds):
            ahead = sizes[index] / (float(rate_mb) * 1e6) - passed
            if ahead > 0:
                time.sleep(ahead)
            for message in consumer.consume(200, 1.0):
                if message.error() is not None:
                    failures.append(str(message.error()))
                    return
                sizes[index] += len(message.value())
        consumer.close()

    threads = [threading.Thread(target=read, args=(index,), daemon=True) for index in range(len(sizes))]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    if failures:
        sys.exit(failures[0])
    print(json.dumps({"bytes": sum(sizes), "least": min(sizes)}))


class Sender:
    """One connection of `many`: a request every so often, the next one when the last is answered. What is late because of that counts from when it was due."""

    def __init__(self, bootstrap, frame):
        host, port = bootstrap.split(":")
        self.socket = socket.create_connection((host, int(port)))
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.socket.setblocking(False)
        self.frame = frame
        self.due = deque()
        self.answer = b""

    def add(self, due):
        self.due.append(due)
        if len(self.due) == 1:
            self.send()

    def send(self):
        if self.socket.send(self.frame) != len(self.frame):
            sys.exit("a request did not fit into an empty socket")

    def delay_of_answer(self):
        """None when there is more of it to come."""
        chunk = self.socket.recv(65536)
        if not chunk:
            sys.exit("the broker closed a connection")
        self.answer += chunk
        if len(self.answer) < 4 or len(self.answer) < 4 + int.from_bytes(self.answer[:4], "big"):
            return None
        self.answer = b""
        delay = time.perf_counter() - self.due.popleft()
        if self.due:
            self.send()
        return delay


def many(bootstrap, frame, connections, every_ms, seconds):
    senders = [Sender(bootstrap, bytes.fromhex(frame)) for _ in range(int(connections))]
    by_descriptor = {sender.socket.fileno(): sender for sender in senders}
    poll = select.epoll()
    for descriptor in by_descriptor:
        poll.register(descriptor, select.EPOLLIN)
    gc.disable()
    total = int(len(senders) * float(seconds) * 1000 / float(every_ms))
    delays = []
    begun = 0
    due = started = time.perf_counter()
    while len(delays) < total:
        while begun < total and due <= time.perf_counter():
            senders[begun % len(senders)].add(due)
            begun += 1
            due = started + begun * float(seconds) / total
        patience = max(0.0, due - time.perf_counter()) if begun < total else 30.0
        # The patience of epoll itself is counted in milliseconds.
        if not select.select([poll], [], [], patience)[0] and begun == total:
            sys.exit(f"{total - len(delays)} of {total} requests were not answered")
        for descriptor, _ in poll.poll(0):
            delay = by_descriptor[descriptor].delay_of_answer()
            if delay is not None:
                delays.append(delay)
    print(json.dumps({"records": total, **percentiles(delays)}))


def percentiles(delays):
    delays.sort()
    at = lambda share: delays[min(len(delays) - 1, int(len(delays) * share))] * 1000
    return {"p50Ms": at(0.5), "p99Ms": at(0.99), "p999Ms": at(0.999)}


verbs = {"produce": produce, "orders": orders, "keyless": keyless, "single": single, "consume": consume, "consume_partitions": consume_partitions, "latency": latency, "tail": tail, "paced": paced, "readers": readers, "many": many}
verbs[sys.argv[1]](*sys.argv[2:])
