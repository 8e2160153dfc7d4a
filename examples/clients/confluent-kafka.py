"""Writes a record every 20 ms, and says so when it is stored: confluent-kafka.py TOPIC [SETTING=VALUE...]."""
import os
import signal
import sys
import time

from confluent_kafka import Producer

topic, *settings = sys.argv[1:]
producer = Producer({
    'bootstrap.servers': os.environ['KAFKA_BOOTSTRAP'],
    **dict(setting.split('=', 1) for setting in settings),
})
is_ending = False


def end(*_):
    global is_ending
    is_ending = True


def on_delivery(error, record):
    key = record.key().decode()
    print(f'failed {key}: {error}' if error else f'stored {key}', flush=True)


signal.signal(signal.SIGTERM, end)
n = 0
while not is_ending:
    n += 1
    producer.produce(topic, key=str(n), value=f'record {n}', on_delivery=on_delivery)
    producer.poll(0)
    time.sleep(0.02)
producer.flush(8)
