"""Relays with confluent-kafka. With the argument "safe", it stores a batch's offsets only after its writes."""
import json
import os
import sys
from typing import Optional

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer

IS_SAFE = "safe" in sys.argv


def on_delivery(error: Optional[KafkaError], _: Message) -> None:
    if error is not None and IS_SAFE:
        raise KafkaException(error)
    if error is not None:
        print("A write failed:", error)


def main() -> None:
    shared = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP"]}
    safe = {"enable.auto.offset.store": "false", "auto.offset.reset": "earliest"} if IS_SAFE else {}
    producer = Producer(shared)
    consumer = Consumer({**shared, **safe, "group.id": "relay"})
    consumer.subscribe(["orders"])

    while True:
        orders = [order for order in consumer.consume(100 if IS_SAFE else 1, 0.1) if not order.error()]
        for order in orders:
            producer.produce("invoices", json.loads(order.value())["id"], order.key(), on_delivery=on_delivery)
        producer.poll(0)

        if IS_SAFE:
            producer.flush()
            for order in orders:
                consumer.store_offsets(order)


if __name__ == "__main__":
    main()
