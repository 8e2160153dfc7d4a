"""Kills a partition's leader from inside a pytest test. Run it with: pytest examples/test-suites"""

import json
import os
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from confluent_kafka import Producer

JBANG = Path(__file__).resolve().parents[2] / "jbang"


class Cluster:
    """Three Kafka nodes in a directory of their own."""

    def __init__(self, home: Path) -> None:
        # The KAFKA_ variables could point the commands to another cluster.
        inherited = {name: value for name, value in os.environ.items() if not name.startswith("KAFKA_")}
        self.environment = {**inherited, "KRAFT_LAB_HOME": str(home)}

    def run(self, *arguments: str) -> list[dict[str, Any]]:
        """Runs a kraft-lab command, and returns its events."""
        command = [str(JBANG), *arguments, "--json"]
        result = subprocess.run(command, env=self.environment, stdout=subprocess.PIPE, text=True, check=True)
        return [json.loads(line) for line in result.stdout.splitlines()]

    def bootstrap(self) -> str:
        return ",".join(f"localhost:{event['port']}" for event in self.run("cluster", "status") if "port" in event)

    def kill_leader(self, partition: str) -> int:
        events = self.run("kill-node", f"leader:{partition}", "--runtime", "embedded")
        return next(int(event["node"]) for event in events if event["type"] == "fault")

    def restart(self, node: int) -> None:
        self.run("start-node", str(node), "--runtime", "embedded", "--timeout", "2m")
        self.run("watch-isr", "--until", "in-sync", "--timeout", "2m")


@pytest.fixture
def cluster(tmp_path: Path) -> Iterator[Cluster]:
    started = Cluster(tmp_path)
    try:
        started.run("cluster", "up", "--timeouts", "fast")
        yield started
    finally:
        started.run("cluster", "delete")


def test_writes_survive_the_death_of_the_leader(cluster: Cluster) -> None:
    cluster.run("create-topic", "orders", "--partitions", "1")
    producer = Producer({"bootstrap.servers": cluster.bootstrap(), "enable.idempotence": True})
    results = []

    def write(value: str) -> None:
        producer.produce("orders", value, on_delivery=lambda error, record: results.append(error or record.offset()))
        producer.flush(60)

    write("before")
    leader = cluster.kill_leader("orders-0")
    write("while the leader is down")
    cluster.restart(leader)
    write("after")

    assert results == [0, 1, 2]
