///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka-clients:4.4.0

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartitionInfo;

/** The in-sync replicas (ISR) of a partition are those that have kept up with its leader. */
record Replicas(int inSync, int all) {
    static Replicas of(List<TopicPartitionInfo> partitions) {
        return new Replicas(
                partitions.stream().mapToInt(each -> each.isr().size()).sum(),
                partitions.stream().mapToInt(each -> each.replicas().size()).sum());
    }
}

/** Step 6 watches the ISRs shrink and recover. Run it as: jbang WatchIsr.java TOPIC [HOST:PORT] */
void main(String[] args) throws InterruptedException {
    if (args.length == 0) {
        fail("Name the topic.");
    }
    String servers = args.length > 1 ? args[1] : "localhost:29192,localhost:29292,localhost:29392";

    try (Admin admin = Admin.create(
            Map.of("bootstrap.servers", servers, "request.timeout.ms", 5_000, "default.api.timeout.ms", 30_000))) {
        Replicas previous = null;
        for (Instant end = Instant.now().plusSeconds(300); Instant.now().isBefore(end); Thread.sleep(500)) {
            var topics = admin.describeTopics(List.of(args[0])).allTopicNames().get();
            Replicas now = Replicas.of(topics.get(args[0]).partitions());
            if (!now.equals(previous)) {
                IO.println(now.inSync() + " of " + now.all() + " replicas are in sync.");
            }

            // A dead broker stays in the ISRs until it is fenced, so full ISRs count only after smaller ones.
            if (previous != null && previous.inSync() < previous.all() && now.inSync() == now.all()) {
                return;
            }
            previous = now;
        }
        fail("The ISRs didn't shrink and recover within five minutes.");
    } catch (ExecutionException e) {
        fail("The topic couldn't be described: " + e.getCause().getMessage());
    }
}

void fail(String message) {
    System.err.println(message);
    System.exit(1);
}

// What goes wrong in a failure: Only the active controller changes an ISR. Without a quorum, the metadata freezes, and
// this script shows dead replicas as in sync. scripts/WatchIsr.java also tries each node's port and the quorum, and
// counts a dead broker's replicas as missing at once.
