package scripts.createtopic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scripts.CreateTopic;
import scripts.lib.core.cli.Cli;
import support.TestCluster;

/** Tests the creation of several topics with one create-topic command. */
@Tag("records")
class CreateTopicsTest {
    @Test
    void createsRemainingTopicsWhenOneIsRejected() throws Exception {
        TestCluster.healthy();
        TestCluster.createTopic("many-20", "--partitions", "2");
        List<String> names =
                IntStream.range(0, 40).mapToObj(number -> "many-" + number).toList();
        String[] args = Stream.concat(names.stream(), Stream.of("--partitions", "1", "--json"))
                .toArray(String[]::new);

        TestCluster.Run run = TestCluster.run(CreateTopic::run, args).exits(Cli.FAILED);

        assertTrue(run.err().contains("many-20 already exists with a different layout"), run.err());
        List<Object> created =
                run.events().stream().map(event -> event.get("topic")).toList();
        assertEquals(names.stream().filter(name -> !name.equals("many-20")).toList(), created);
        TestCluster.deleteTopics(names);
    }

    @Test
    void printsTableHeaderWhenFirstTopicIsRejected() throws Exception {
        TestCluster.healthy();
        TestCluster.createTopic("refused", "--partitions", "2");
        String[] args = {"refused", "accepted", "--partitions", "1"};

        TestCluster.Run run = TestCluster.run(CreateTopic::run, args).exits(Cli.FAILED);

        assertTrue(run.out().matches("TOPIC +PARTITION .*\\R(?s)accepted +0 .*"), run.out());
    }
}
