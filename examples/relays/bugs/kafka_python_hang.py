"""Shows without crash-test that kafka-python hangs if Kafka answers TxnOffsetCommit with any error.

The error in this example is OFFSET_METADATA_TOO_LARGE. It needs a cluster that creates topics automatically.
"""
import logging
import os
import threading
import uuid

from kafka import KafkaProducer, OffsetAndMetadata, TopicPartition
from kafka.errors import KafkaError

PATIENCE_SECONDS = 30
TOO_MUCH_METADATA = "x" * 5000


def add_offset(producer: KafkaProducer, name: str) -> None:
    try:
        offsets = {TopicPartition(name, 0): OffsetAndMetadata(1, TOO_MUCH_METADATA, -1)}
        producer.send_offsets_to_transaction(offsets, name)
    except KafkaError as error:
        print(f"The call reported its error: {error}")


def main() -> None:
    logging.basicConfig(level=logging.ERROR)
    name = f"demo-{uuid.uuid4()}"
    producer = KafkaProducer(bootstrap_servers=os.environ["KAFKA_BOOTSTRAP"], transactional_id=name)
    producer.init_transactions()
    producer.begin_transaction()
    producer.send(name, b"order").get()

    call = threading.Thread(target=add_offset, args=(producer, name), daemon=True)
    call.start()
    call.join(PATIENCE_SECONDS)
    if call.is_alive():
        print(f"send_offsets_to_transaction hasn't returned after {PATIENCE_SECONDS} s.")


if __name__ == "__main__":
    main()
