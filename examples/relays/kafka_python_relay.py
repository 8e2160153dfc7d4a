"""Relays with kafka-python. With the argument "safe", it uses acks=all, and commits each batch after its writes."""
import json
import os
import sys

from kafka import KafkaConsumer, KafkaProducer

SERVERS = os.environ["KAFKA_BOOTSTRAP"]


def invoice_for(order: bytes) -> bytes:
    return json.loads(order)["id"].encode()


def relay() -> None:
    producer = KafkaProducer(bootstrap_servers=SERVERS)
    for order in KafkaConsumer("orders", bootstrap_servers=SERVERS, group_id="relay"):
        producer.send("invoices", invoice_for(order.value), order.key)


def relay_safely() -> None:
    producer = KafkaProducer(bootstrap_servers=SERVERS, acks="all")
    consumer = KafkaConsumer(
        "orders", bootstrap_servers=SERVERS, group_id="relay", enable_auto_commit=False, auto_offset_reset="earliest")
    while True:
        orders = [order for batch in consumer.poll(timeout_ms=100).values() for order in batch]
        writes = [producer.send("invoices", invoice_for(order.value), order.key) for order in orders]
        for write in writes:
            write.get()
        if writes:
            consumer.commit()


if __name__ == "__main__":
    if "safe" in sys.argv:
        relay_safely()
    else:
        relay()
