package scripts.lib.core.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.core.kafka.NodeView;

/** Checks which of several clusters a list of addresses means. */
class ClusterChoiceTest {
    /** Each response is a letter for the cluster's ID, followed by the one-digit ports that it advertises. */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "two clusters,                         a1 b2,          ''",
        "a majority alone isn't enough,        a1 b23 b23,     ''",
        "a dead node's port is taken,          b1 a123 a123,   a",
        "a second node is dead,                b1 a123,        a",
        "both were set up with the same ports, b123 a123 a123, ''",
        "most ports are taken,                 a123 b23 b23,   ''"
    })
    void choosesACluster(String situation, String responses, String expected) {
        ClusterChoice choice = new ClusterChoice();
        for (String response : responses.split(" ")) {
            List<Node> brokers = response.substring(1)
                    .chars()
                    .mapToObj(digit -> new Node(digit - '0', "localhost", digit - '0'))
                    .toList();
            String id = response.substring(0, 1);
            choice.views.put("127.0.0.1:" + (choice.views.size() + 1), new NodeView(id, 0, brokers, false, true, true));
        }

        String meant = choice.views.values().stream()
                .filter(choice::isMeant)
                .map(NodeView::clusterId)
                .distinct()
                .collect(Collectors.joining());
        assertEquals(expected, meant, situation);
    }
}
