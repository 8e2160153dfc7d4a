"""Relays with aiokafka. With the argument "safe", it uses acks=all, and commits each batch after its writes."""
import asyncio
import json
import os
import sys

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer

SERVERS = os.environ["KAFKA_BOOTSTRAP"]


def invoice_for(order: bytes) -> bytes:
    return json.loads(order)["id"].encode()


async def relay() -> None:
    consumer = AIOKafkaConsumer("orders", bootstrap_servers=SERVERS, group_id="relay")
    async with AIOKafkaProducer(bootstrap_servers=SERVERS) as producer, consumer:
        async for order in consumer:
            await producer.send_and_wait("invoices", invoice_for(order.value), key=order.key)


async def relay_safely() -> None:
    consumer = AIOKafkaConsumer(
        "orders", bootstrap_servers=SERVERS, group_id="relay", enable_auto_commit=False, auto_offset_reset="earliest")
    async with AIOKafkaProducer(bootstrap_servers=SERVERS, acks="all") as producer, consumer:
        while True:
            batches = await consumer.getmany(timeout_ms=100)
            orders = [order for batch in batches.values() for order in batch]
            writes = [await producer.send("invoices", invoice_for(order.value), key=order.key) for order in orders]
            if writes:
                await asyncio.gather(*writes)
                await consumer.commit()


if __name__ == "__main__":
    asyncio.run(relay_safely() if "safe" in sys.argv else relay())
