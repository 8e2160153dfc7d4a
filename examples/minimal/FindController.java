///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka-clients:4.4.0

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo;

/** Step 4 prints the ID of the active controller. Run it as: jbang FindController.java [HOST:PORT] */
void main(String[] args) throws InterruptedException {
    String servers = args.length > 0 ? args[0] : "localhost:29192,localhost:29292,localhost:29392";

    try (Admin admin = Admin.create(
            Map.of("bootstrap.servers", servers, "request.timeout.ms", 5_000, "default.api.timeout.ms", 15_000))) {
        // The active controller is the leader of the metadata quorum. Don't use describeCluster().controller(),
        // which names a random broker in KRaft.
        QuorumInfo quorum = admin.describeMetadataQuorum().quorumInfo().get();
        IO.println(quorum.leaderId());
    } catch (ExecutionException e) {
        System.err.println("No active controller has answered: " + e.getCause().getMessage());
        System.exit(1);
    }
}

// What goes wrong in a failure: A broker forwards this request to the controller that it knows, so the same timeout
// can mean an election, a lost quorum or a dead broker. scripts/FindController.java asks every node, and tells these
// apart by its exit code.
