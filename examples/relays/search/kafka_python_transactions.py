"""Relays each batch in a transaction with kafka-python, and exits after any error. Pass the transactional ID."""
import os
import sys

from kafka import KafkaConsumer, KafkaProducer, OffsetAndMetadata

SERVERS = os.environ["KAFKA_BOOTSTRAP"]
NO_LEADER_EPOCH = -1


def relay(transactional_id: str) -> None:
    producer = KafkaProducer(bootstrap_servers=SERVERS, transactional_id=transactional_id)
    producer.init_transactions()
    consumer = KafkaConsumer(
        "orders", bootstrap_servers=SERVERS, group_id="relay", enable_auto_commit=False, auto_offset_reset="earliest",
        isolation_level="read_committed")

    while True:
        batches = consumer.poll(timeout_ms=100)
        if batches:
            producer.begin_transaction()
            offsets = {}
            for partition, orders in batches.items():
                for order in orders:
                    producer.send("invoices", order.value, order.key)
                offsets[partition] = OffsetAndMetadata(orders[-1].offset + 1, "", NO_LEADER_EPOCH)
            producer.send_offsets_to_transaction(offsets, "relay")
            producer.commit_transaction()


if __name__ == "__main__":
    relay(sys.argv[1])
