package scripts.lib.cluster.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.core.kafka.NodeView;
import scripts.lib.core.kafka.QuorumSample;

/** Checks which differences between two addresses can be explained by time. */
class AddressViewTest {
    /** A sample is written as "LEADER EPOCH HIGH_WATERMARK", and a dash stands for no response. */
    private static Optional<QuorumSample> sample(String text) {
        if (text.equals("-")) {
            return Optional.empty();
        }

        int[] numbers = Stream.of(text.split(" ")).mapToInt(Integer::parseInt).toArray();
        var voters = Stream.of(1, 2, 3).map(id -> new QuorumSample.Replica(id, Uuid.ZERO_UUID, 0, 0, 0));
        return Optional.of(new QuorumSample(numbers[0], numbers[1], numbers[2], voters.toList(), List.of(), List.of()));
    }

    private static AddressView view(int broker, String first, String second) {
        var view = new NodeView("cluster", 0, List.of(new Node(broker, "host", broker)), false, true, true);
        return new AddressView("host:" + broker, view, sample(first), sample(second));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a growing log,    1 5 11, 1 5 13, 1, 1",
        "an election,      1 5 11, 2 6 12, 1, 1",
        "an isolated node, -,      -,      1, 1",
        "another listener, 1 5 10, 1 5 12, 2, 1",
        "another leader,   2 5 10, 2 5 12, 1, 2",
        "a shorter log,    1 5 8,  1 5 9,  1, 2",
        "a later epoch,    1 6 10, 1 6 12, 1, 2",
        "other brokers,    -,      -,      2, 2"
    })
    void countsTheClusters(String situation, String first, String second, int broker, int clusters) {
        List<AddressView> views = List.of(view(1, "1 5 10", "1 5 12"), view(broker, first, second));

        assertEquals(clusters, AddressView.distinctClusters(views).size(), situation);
    }
}
