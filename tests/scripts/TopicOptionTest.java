package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Tests that --topic accepts several topics in the forms that Kafka users expect. */
class TopicOptionTest {
    @ParameterizedTest
    @ValueSource(
            classes = {CheckTopic.class, CheckReplicas.class, WatchIsr.class, WatchLeaders.class, CheckDelivery.class})
    void acceptsCommaSeparatedAndRepeatedTopics(Class<?> script) throws Exception {
        CommandLine commandLine =
                new CommandLine(script.getDeclaredConstructor().newInstance());

        commandLine.parseArgs("--topic", "orders,payments, refunds", "--topic", "returns");

        CommandLine.Model.OptionSpec option = commandLine.getCommandSpec().findOption("--topic");
        assertEquals(Set.of("orders", "payments", "refunds", "returns"), option.getValue());
        assertEquals(
                "@topics", Completion.values(commandLine.getCommandName(), option), "Tab should complete topic names");
    }
}
