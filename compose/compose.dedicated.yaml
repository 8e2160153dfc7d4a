# The lab's cluster in Docker with dedicated controllers: the brokers kafka01 to kafka03 of compose.yaml, and kafka11 to
# kafka13, which have no client port. Names, ids and ports are those of "./jbang cluster up --brokers 3 --controllers 3"
# (docs/guides/local-clusters.md). It is the same project as compose.yaml: end one before you start the other.
# The official images are untested. The tests use an image built from Kafka's jars.
#
#   docker compose -f compose/compose.dedicated.yaml up -d --wait
#   ./jbang lab --runtime docker --records 100000
#   docker compose -f compose/compose.dedicated.yaml down -v -t 5
#
# "!override" takes Compose 2.24 or newer.

name: kraft-lab

x-voters: &voters
  KAFKA_CONTROLLER_QUORUM_VOTERS: 11@kafka11:30193,12@kafka12:30293,13@kafka13:30393

x-controller: &controller
  <<: *voters
  KAFKA_PROCESS_ROLES: controller
  KAFKA_ADVERTISED_LISTENERS: ""  # the image refuses to start a controller that has them
  KAFKA_HEAP_OPTS: -Xmx256m

services:
  kafka01:
    extends: {file: compose.yaml, service: kafka01}
    environment:
      <<: *voters
      KAFKA_PROCESS_ROLES: broker
      KAFKA_LISTENERS: CLIENT://:29192,BROKER://:9092

  kafka02:
    extends: {file: compose.yaml, service: kafka02}
    environment:
      <<: *voters
      KAFKA_PROCESS_ROLES: broker
      KAFKA_LISTENERS: CLIENT://:29292,BROKER://:9092

  kafka03:
    extends: {file: compose.yaml, service: kafka03}
    environment:
      <<: *voters
      KAFKA_PROCESS_ROLES: broker
      KAFKA_LISTENERS: CLIENT://:29392,BROKER://:9092

  kafka11:
    extends: {file: compose.yaml, service: kafka01}
    hostname: kafka11
    container_name: kafka11
    labels: {kraft-lab.node: "11"}
    ports: !override ["127.0.0.1:30193:30193"]
    volumes: !override [kafka11:/var/lib/kafka/data]
    healthcheck: {test: [CMD, bash, -c, "exec 3<> /dev/tcp/127.0.0.1/30193"]}
    environment:
      <<: *controller
      KAFKA_NODE_ID: 11
      KAFKA_LISTENERS: CONTROLLER://:30193

  kafka12:
    extends: {file: compose.yaml, service: kafka01}
    hostname: kafka12
    container_name: kafka12
    labels: {kraft-lab.node: "12"}
    ports: !override ["127.0.0.1:30293:30293"]
    volumes: !override [kafka12:/var/lib/kafka/data]
    healthcheck: {test: [CMD, bash, -c, "exec 3<> /dev/tcp/127.0.0.1/30293"]}
    environment:
      <<: *controller
      KAFKA_NODE_ID: 12
      KAFKA_LISTENERS: CONTROLLER://:30293

  kafka13:
    extends: {file: compose.yaml, service: kafka01}
    hostname: kafka13
    container_name: kafka13
    labels: {kraft-lab.node: "13"}
    ports: !override ["127.0.0.1:30393:30393"]
    volumes: !override [kafka13:/var/lib/kafka/data]
    healthcheck: {test: [CMD, bash, -c, "exec 3<> /dev/tcp/127.0.0.1/30393"]}
    environment:
      <<: *controller
      KAFKA_NODE_ID: 13
      KAFKA_LISTENERS: CONTROLLER://:30393

volumes:
  kafka01:
  kafka02:
  kafka03:
  kafka11:
  kafka12:
  kafka13:
