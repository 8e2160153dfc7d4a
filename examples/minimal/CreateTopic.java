///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka-clients:4.4.0

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/** Step 1 creates a topic. Run it as: jbang CreateTopic.java TOPIC [HOST:PORT] */
void main(String[] args) throws InterruptedException {
    if (args.length == 0) {
        fail("Name the topic.");
    }
    String servers = args.length > 1 ? args[1] : "localhost:29192,localhost:29292,localhost:29392";

    // Each partition has three copies. A write with acks=all needs two, so one broker may die.
    var topic = new NewTopic(args[0], 8, (short) 3).configs(Map.of("min.insync.replicas", "2"));

    try (Admin admin = Admin.create(
            Map.of("bootstrap.servers", servers, "request.timeout.ms", 5_000, "default.api.timeout.ms", 15_000))) {
        // Every call returns a future at once. Only get() waits, and reports an error or the timeout.
        admin.createTopics(List.of(topic)).all().get();
        IO.println("Created " + topic.name() + " with 8 partitions and 3 replicas.");
    } catch (ExecutionException e) {
        fail("The topic wasn't created: " + e.getCause().getMessage());
    }
}

void fail(String message) {
    System.err.println(message);
    System.exit(1);
}

// What goes wrong in a failure: The controller answers once it has stored the topic, but the brokers may not have
// heard of it yet, and a dead broker can still get replicas. After a timeout, the topic may or may not exist.
// scripts/CreateTopic.java waits until every replica is in sync.
