# The lab's cluster in Docker: three combined broker and controller nodes with the names, ids, client ports and settings
# of the embedded one (./jbang cluster), so that all scripts work on either. Run it from the repository's root.
# The official images are untested. The tests use an image built from Kafka's jars.
#
# These commands start the nodes with Kafka's timeouts, with shorter outages, or with web UIs on ports 8080 and 8082:
#   docker compose -f compose/compose.yaml up -d --wait
#   KRAFT_LAB_TIMEOUTS=fast docker compose -f compose/compose.yaml up -d --wait
#   docker compose -f compose/compose.yaml --profile ui up -d --wait
#
# This command removes the containers. With -v, it also deletes their data:
#   docker compose -f compose/compose.yaml --profile ui down -t 5
#
# The last nodes of a "down" have no quorum left for a controlled shutdown, and would wait out their grace period of
# 30 s: hence -t 5. "up" also starts nodes that you have killed, even where it names a UI only: to bring back one node,
# use start-node.

name: kraft-lab

x-settings: &settings
  # Any KAFKA_ variable makes the image drop its own server.properties, so this is all of it: KAFKA_FOO_BAR is foo.bar.
  # The id of the data on the volumes: with another one, nodes refuse to start until "down -v".
  CLUSTER_ID: ${CLUSTER_ID:-PFPoqNkRTeOLEm98CY2LJA}
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka01:9093,2@kafka02:9093,3@kafka03:9093
  # CLIENT is for this machine, and BROKER for Docker's network, where the nodes have other names.
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: CLIENT:PLAINTEXT,BROKER:PLAINTEXT,CONTROLLER:PLAINTEXT
  KAFKA_INTER_BROKER_LISTENER_NAME: BROKER
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_LOG_DIRS: /var/lib/kafka/data  # on the volume; the image's default is a folder that goes with the container
  # By default, the image logs elections, fencing, leaders and in-sync replicas only to files in the container. Naming
  # their loggers here adds them to "docker logs".
  KAFKA_LOG4J_LOGGERS: org.apache.kafka.controller=INFO,state.change.logger=INFO
  # The original lab's defaults.
  KAFKA_NUM_PARTITIONS: 8
  KAFKA_DEFAULT_REPLICATION_FACTOR: 3
  KAFKA_MIN_INSYNC_REPLICAS: 2
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 3
  KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS: 8
  KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 3
  KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 2
  KAFKA_TRANSACTION_STATE_LOG_NUM_PARTITIONS: 8
  KAFKA_SHARE_COORDINATOR_STATE_TOPIC_REPLICATION_FACTOR: 3
  KAFKA_SHARE_COORDINATOR_STATE_TOPIC_MIN_ISR: 2
  KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0  # a first consumer does not wait 3 s for company
  KAFKA_GROUP_CONSUMER_MIN_SESSION_TIMEOUT_MS: 6000  # failover-matrix --consumers asks for ten seconds
  # For a small machine, as the embedded nodes: no MBeans, no buffer of 128 MiB for a log cleaner with little to clean,
  # and C1 and the serial collector, with which three nodes on two cores are up in half the time.
  KAFKA_METRIC_REPORTERS: ""
  KAFKA_METRICS_JMX_EXCLUDE: .*
  KAFKA_LOG_CLEANER_DEDUPE_BUFFER_SIZE: 4194304
  KAFKA_HEAP_OPTS: -Xmx512m
  KAFKA_JVM_PERFORMANCE_OPTS: -XX:TieredStopAtLevel=1 -XX:+UseSerialGC

x-node: &node
  image: apache/kafka:4.4.0
  # The timeouts: a file for each choice. Any other value is refused, since there is no file for it.
  env_file: timeouts/${KRAFT_LAB_TIMEOUTS:-default}.env
  # A node that was killed stays down under any policy; but with another one than this, Docker would start a crashed
  # node again within a second, and "always" would start killed ones whenever Docker itself restarts.
  restart: "no"
  stop_grace_period: 30s  # a controlled shutdown moves leaderships first, which takes longer than Docker's 10 s
  mem_limit: 1g           # heap, and as much again for classes, threads and network buffers
  healthcheck:
    # The broker opens its listeners only when it is unfenced, so an open port means "admitted to the cluster". It does
    # not mean that there is a quorum: nodes stay healthy when it is lost. Kafka's own tools would start a JVM each
    # time.
    test: [CMD, bash, -c, "exec 3<> /dev/tcp/127.0.0.1/9092"]
    # How soon "up --wait" returns, and some 0.2 of a core for three nodes; "start_interval" needs Engine 25.
    interval: 2s
    timeout: 3s
    retries: 5
    start_period: 90s     # for slow machines: until then a closed port is not a failure

x-ui: &ui
  profiles: [ui]
  restart: "no"
  depends_on:             # nodes do not depend on each other: each needs a peer to become healthy
    kafka01: {condition: service_healthy}
    kafka02: {condition: service_healthy}
    kafka03: {condition: service_healthy}

services:
  kafka01:
    <<: *node
    hostname: kafka01
    container_name: kafka01
    labels: {kraft-lab.node: "1", kraft-lab.timeouts: "${KRAFT_LAB_TIMEOUTS:-default}"}
    # For this machine only, not its network. Clients come back to the advertised LAB_HOST, so the port must be the same
    # on both sides.
    ports: ["127.0.0.1:29192:29192"]
    volumes: [kafka01:/var/lib/kafka/data]
    environment:
      <<: *settings
      KAFKA_NODE_ID: 1
      KAFKA_BROKER_RACK: rack1
      KAFKA_LISTENERS: CLIENT://:29192,BROKER://:9092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: CLIENT://${LAB_HOST:-localhost}:29192,BROKER://kafka01:9092

  kafka02:
    <<: *node
    hostname: kafka02
    container_name: kafka02
    labels: {kraft-lab.node: "2", kraft-lab.timeouts: "${KRAFT_LAB_TIMEOUTS:-default}"}
    ports: ["127.0.0.1:29292:29292"]
    volumes: [kafka02:/var/lib/kafka/data]
    environment:
      <<: *settings
      KAFKA_NODE_ID: 2
      KAFKA_BROKER_RACK: rack2
      KAFKA_LISTENERS: CLIENT://:29292,BROKER://:9092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: CLIENT://${LAB_HOST:-localhost}:29292,BROKER://kafka02:9092

  kafka03:
    <<: *node
    hostname: kafka03
    container_name: kafka03
    labels: {kraft-lab.node: "3", kraft-lab.timeouts: "${KRAFT_LAB_TIMEOUTS:-default}"}
    ports: ["127.0.0.1:29392:29392"]
    volumes: [kafka03:/var/lib/kafka/data]
    environment:
      <<: *settings
      KAFKA_NODE_ID: 3
      KAFKA_BROKER_RACK: rack3
      KAFKA_LISTENERS: CLIENT://:29392,BROKER://:9092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: CLIENT://${LAB_HOST:-localhost}:29392,BROKER://kafka03:9092

  # Kafka UI polls the cluster every 30 s, and shows the quorum's leader as the controller.
  kafka-ui:
    <<: *ui
    image: ghcr.io/kafbat/kafka-ui:v1.5.1  # the maintained fork of provectuslabs/kafka-ui
    container_name: kafka-ui
    ports: ["127.0.0.1:8080:8080"]
    environment:
      KAFKA_CLUSTERS_0_NAME: kraft-lab
      KAFKA_CLUSTERS_0_BOOTSTRAPSERVERS: kafka01:9092,kafka02:9092,kafka03:9092

  # Log in as superuser, with the password superuser. The user admin can't see topics.
  # Kouncil's development ended in August 2026. It is included because the original lab uses it.
  kouncil:
    <<: *ui
    image: consdata/kouncil:1.10
    platform: linux/amd64  # The project builds no ARM image, so Apple Silicon emulates this one.
    container_name: kouncil
    ports: ["127.0.0.1:8082:8080"]
    environment:
      # Kouncil would show each address of a list as a separate cluster. Once connected, it works without kafka01.
      bootstrapServers: kafka01:9092
      kouncil.auth.active-provider: inmemory  # This is Kouncil's default, which provides the built-in users.

volumes:  # named, because the image's own user may not be permitted to write to folders of this machine
  kafka01:
  kafka02:
  kafka03:
