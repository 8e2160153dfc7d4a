"""Writes an invoice for each order, and commits a batch once Kafka has acknowledged all of its invoices."""

import os
from typing import Optional

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer


def exit_on_error(error: Optional[KafkaError], _: Message) -> None:
    """The restarted process reads the uncommitted orders again."""
    if error is not None:
        raise KafkaException(error)


def main() -> None:
    servers = os.environ["KAFKA_BOOTSTRAP"]
    producer = Producer({"bootstrap.servers": servers, "enable.idempotence": True})
    consumer = Consumer({
        "bootstrap.servers": servers,
        "group.id": "invoicer",
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
    })
    consumer.subscribe(["orders"])

    while True:
        orders = [order for order in consumer.consume(500, 0.1) if not order.error()]
        for order in orders:
            producer.produce("invoices", order.value(), order.key(), on_delivery=exit_on_error)
        producer.flush()

        try:
            if orders:
                consumer.commit(asynchronous=False)
        except KafkaException as error:
            print("The commit failed, so these orders may arrive again:", error)


if __name__ == "__main__":
    main()
