"""Takes orders, and writes each to Kafka."""
import itertools
import os
import sys
import time

from confluent_kafka import Producer

producer = Producer({
    'bootstrap.servers': os.environ['KAFKA_BOOTSTRAP'],
    'acks': 1,
})


def note(error, record):
    print(record.key().decode(), 'failed' if error else 'stored', flush=True)


for number in itertools.count(1):
    producer.produce(sys.argv[1], key=f'order-{number}', value='two books', on_delivery=note)
    producer.poll(0)
    time.sleep(0.01)
