package scripts.crashtest.app.live;

import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.common.KafkaFuture;

/**
 * A new cluster creates its coordinators on first use, and answers with errors until they have loaded. Some clients
 * give up on those errors, which they wouldn't meet on a cluster that has been running for a while.
 */
final class Coordinators {
    /** Names with consecutive hash codes reach every partition of an internal topic that has no more than this many. */
    private static final int NAME_COUNT = 26;

    private static final List<String> NAMES = IntStream.range(0, NAME_COUNT)
            .mapToObj(index -> "crash-test-" + (char) ('a' + index))
            .toList();

    private Coordinators() {}

    /** Looking up a group's offsets doesn't create the group. */
    static KafkaFuture<?> startGroups(Admin admin) {
        return admin.listConsumerGroupOffsets(NAMES.stream()
                        .collect(Collectors.toMap(name -> name, name -> new ListConsumerGroupOffsetsSpec())))
                .all();
    }

    static void awaitTransactions(Admin admin) throws InterruptedException {
        await(admin.describeTransactions(NAMES).all());
    }

    static void await(KafkaFuture<?> responses) throws InterruptedException {
        try {
            responses.get();
        } catch (ExecutionException e) {
            // A coordinator that is ready reports an unknown ID as an error. Any real problem shows in the application.
        }
    }
}
