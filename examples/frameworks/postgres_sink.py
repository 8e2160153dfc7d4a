"""Stores each order in PostgreSQL. The variables PGHOST, PGUSER and so on select the database."""

import json
import os

import psycopg2
from confluent_kafka import Consumer, KafkaException, Message


def row_of(order: Message) -> tuple[str, str] | None:
    """Returns None for a record that isn't an order, which would otherwise stop the service at every start."""
    try:
        json.loads(order.value())
        return order.key().decode(), order.value().decode()
    except (AttributeError, TypeError, ValueError):
        print(f"Skipping the invalid record at offset {order.offset()}.")
        return None


def main() -> None:
    database = psycopg2.connect("")
    with database, database.cursor() as cursor:
        cursor.execute("CREATE TABLE IF NOT EXISTS orders (id text PRIMARY KEY, body jsonb NOT NULL)")

    consumer = Consumer({
        "bootstrap.servers": os.environ["KAFKA_BOOTSTRAP"],
        "group.id": "order-store",
        "auto.offset.reset": "earliest",
        # By default, an offset can be committed as soon as poll() has returned its record.
        "enable.auto.offset.store": False,
        "auto.commit.interval.ms": 500,
    })
    consumer.subscribe(["orders"])

    while True:
        order = consumer.poll(1)
        if order is None:
            continue
        if order.error():
            raise KafkaException(order.error())

        if row := row_of(order):
            with database, database.cursor() as cursor:
                cursor.execute("INSERT INTO orders VALUES (%s, %s) ON CONFLICT DO NOTHING", row)
        consumer.store_offsets(order)


if __name__ == "__main__":
    main()
