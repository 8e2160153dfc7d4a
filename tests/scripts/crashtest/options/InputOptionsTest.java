package scripts.crashtest.options;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;
import scripts.crashtest.input.AppRecord;
import scripts.crashtest.input.InputPlan;
import scripts.lib.checks.reported.RecordId;
import scripts.lib.core.cli.Cli;

class InputOptionsTest {
    @TempDir
    Path directory;

    private InputPlan plan(String line) {
        return plan(line, RecordId.KEY);
    }

    private InputPlan plan(String line, RecordId location) {
        InputOptions options = new InputOptions();
        ParseResult result = new CommandLine(options)
                .parseArgs(line.replace("DIR", directory.toString()).split(" "));
        return options.toPlan(result, location);
    }

    private static String describe(InputPlan plan, int topic, int index) {
        AppRecord record = plan.topics().get(topic).records().apply(index);
        String headers = Stream.of(record.headers().toArray())
                .map(header -> " " + header.key() + ":" + new String(header.value(), UTF_8))
                .collect(Collectors.joining());
        return AppRecord.summarize(record.key()) + "=" + AppRecord.summarize(record.value()) + headers;
    }

    @Test
    void eachOptionAppliesToTheInputBeforeIt() {
        InputPlan plan = plan("--input-value a{id} --input a --input b --input-key k --input-header h:{id} --input c"
                + " --input-value c{id}");
        String id = plan.records().id(3);

        assertEquals(id + "=a" + id, describe(plan, 0, 3));
        assertEquals("k={\"id\":\"" + id + "\"} h:" + id, describe(plan, 1, 3));
        assertEquals(id + "=c" + id, describe(plan, 2, 3));
    }

    @Test
    void theFilesOfAJoinArePairedByTheirIds() throws IOException {
        Files.writeString(directory.resolve("orders"), "a:1\nb:2\n");
        Files.writeString(directory.resolve("prices"), "b:20\na:10\n");
        Files.writeString(directory.resolve("others"), "b:20\nc:10\n");
        String first = "--input orders --input-file DIR/orders --input prices ";

        assertEquals("a=10", describe(plan(first + "--input-file DIR/prices"), 1, 0));
        assertEquals("b=for-b", describe(plan(first + "--input-value for-{id}"), 1, 1));
        Cli.Exit refusal = assertThrows(Cli.Exit.class, () -> plan(first + "--input-file DIR/others"));
        assertTrue(refusal.getMessage().contains("no record with the ID 'a'"), refusal.getMessage());
    }

    @Test
    void recordsWithAPlaceholderAreRepeatedWithNewIds() throws IOException {
        Files.writeString(directory.resolve("keyed"), "a:{id}\nb:{id}\n");
        Files.writeString(directory.resolve("events"), "{\"n\":{id}}\n");
        Files.writeString(directory.resolve("mixed"), "a:{id}\nb:1\n");
        InputPlan keyed = plan("--input in --input-file DIR/keyed");
        InputPlan events = plan("--input in --input-file DIR/events");

        assertEquals("a=" + keyed.records().id(2), describe(keyed, 0, 2));
        assertEquals("ID={\"n\":ID}".replace("ID", events.records().id(9)), describe(events, 0, 9));
        assertThrows(Cli.Exit.class, () -> plan("--input in --input-file DIR/mixed"));
    }

    @Test
    void plainEventsAreIdentifiedByAUniqueField() throws IOException {
        Files.writeString(directory.resolve("events"), "{\"userId\":1,\"orderId\":7}\n{\"userId\":1,\"orderId\":8}\n");

        InputPlan plan = plan("--input in --input-file DIR/events --input-key {id}");
        InputPlan renamed =
                plan("--input in --input-file DIR/events", new RecordId(Pattern.compile("order=(\\d+)"), null));

        assertEquals(
                List.of("7", "8"),
                List.of(renamed.records().id(0), renamed.records().id(1)));
        assertEquals("8={\"userId\":1,\"orderId\":8}", describe(plan, 0, 1));
    }
}
