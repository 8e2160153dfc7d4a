"""Writes a record every 20 ms, and says so when it is stored: kafka-python.py TOPIC [SETTING=VALUE...]."""
import os
import signal
import sys
import time
from functools import partial

from kafka import KafkaProducer

topic, *settings = sys.argv[1:]


def parse(setting):
    name, value = setting.split('=', 1)
    return name, int(value) if value.isdigit() else value


producer = KafkaProducer(
    bootstrap_servers=os.environ['KAFKA_BOOTSTRAP'].split(','),
    key_serializer=str.encode,
    value_serializer=str.encode,
    **dict(map(parse, settings)),
)
is_ending = False


def end(*_):
    global is_ending
    is_ending = True


def on_stored(key, _):
    print('stored', key, flush=True)


def on_failed(key, error):
    print(f'failed {key}: {error!r}', flush=True)


signal.signal(signal.SIGTERM, end)
n = 0
while not is_ending:
    n += 1
    key = str(n)
    sent = producer.send(topic, key=key, value=f'record {n}')
    sent.add_callback(partial(on_stored, key)).add_errback(partial(on_failed, key))
    time.sleep(0.02)
producer.close(timeout=8)
