"""The applications of fault-recipes.interop.test.ts with librdkafka: recipes.py ACTION BROKERS."""
import sys
from confluent_kafka import Consumer, KafkaException, Producer

action, brokers = sys.argv[1:]
common = {"bootstrap.servers": brokers, "log_level": 0}
member = {**common, "group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False}


def produce(idempotent):
    producer = Producer({**common, "enable.idempotence": idempotent})
    producer.produce("orders", b"book")
    assert producer.flush(60) == 0


def commit():
    consumer = Consumer(member)
    consumer.subscribe(["orders"])
    try:
        consumer.commit(consumer.poll(60), asynchronous=False)
    finally:
        consumer.close()


def transact():
    producer = Producer({**common, "transactional.id": "shop"})
    producer.init_transactions(60)
    producer.begin_transaction()
    producer.produce("orders", b"book")
    producer.commit_transaction(60)


def join_twice():
    assignments = []
    consumer = Consumer({**member, "heartbeat.interval.ms": 100})
    consumer.subscribe(["orders"], on_assign=lambda _, partitions: assignments.append(partitions))
    while len(assignments) < 2:
        consumer.poll(0.1)
    consumer.close()


actions = {
    "produce": lambda: produce(False),
    "produce-once": lambda: produce(True),
    "commit": commit,
    "transact": transact,
    "join-twice": join_twice,
}
try:
    actions[action]()
except KafkaException as error:
    sys.exit(error.args[0].name())
