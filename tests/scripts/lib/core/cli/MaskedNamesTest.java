package scripts.lib.core.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import support.TestOrder;

/** Runs a command with and without a password that is a part of the names in its output. */
@Order(TestOrder.LONG)
class MaskedNamesTest {
    private static final int SEEDS = 150;
    private static final List<String> WEAK_PASSWORDS = List.of(
            "order-service",
            "kafka01",
            "orders",
            "127.0.0.1",
            "29192",
            "48151623",
            "postgres",
            "OrderService",
            "e2e_eu.1",
            "ack");
    private static final List<String> PREFIXES = List.of("", "", "eu.", "x", "prod-", "__");
    private static final List<String> SUFFIXES = List.of("", "", ".events", "-1", "7", "_dlq", "/eu/1", ":9092");

    /** The user has typed none of the names that this command prints, as if a cluster had reported them. */
    @Command(name = "sample")
    static final class Sample implements Callable<Integer> {
        @Option(names = "--property")
        String property;

        @Option(names = "--kill-command", paramLabel = "COMMAND")
        String command;

        @Mixin
        Cli.Common common = new Cli.Common();

        List<String> names;
        String rejected;

        @Override
        public Integer call() {
            for (String name : names) {
                common.emit("ack", "topic", name, "member", name, "runs", names, "topics", Map.of(name, name));
                if (!common.json) {
                    common.out.print(TextTable.of(List.of(List.of("TOPIC", "GROUP"), List.of(name, name))));
                }
            }

            String problem = "PROBLEM: '" + property + "' and '" + command + "' failed, and " + rejected + " is wrong.";
            common.emit("note", "text", problem);
            common.print(problem);
            common.say("%s", problem);
            return Cli.OK;
        }
    }

    @Tag("slow")
    @Test
    void theDataStaysEqualAndAStrongPasswordAppearsNowhereElse() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            boolean isStrong = seed % 2 == 0;
            String password = isStrong
                    ? "Zq7" + pick(random, List.of("", "-", "_", ".")) + Long.toHexString(random.nextLong())
                    : pick(random, WEAK_PASSWORDS);
            List<String> names = Stream.generate(() -> pick(random, PREFIXES) + password + pick(random, SUFFIXES))
                    .limit(6)
                    .toList();
            String option = pick(
                    random,
                    List.of(
                            "--property=ssl.key.password=%s",
                            "--property=kafka://user:%s@host:1",
                            "--property=sasl.jaas.config=a.PlainLoginModule required password=\"%s\";",
                            "--kill-command=PASSWORD=%s tool",
                            "--kill-command=redis-cli -a '%s' ping"));

            for (List<String> format : List.of(List.<String>of(), List.of("--json"))) {
                List<String> without = run(names, password, "--property=acks=1", format);
                List<String> with = run(names, password, option.formatted(password), format);

                assertEquals(data(without), data(with), "seed " + seed);
                List<String> problems =
                        with.stream().filter(line -> line.contains("PROBLEM")).toList();
                assertEquals(2, problems.size());
                for (String line : problems) {
                    assertTrue(line.contains("***"), line);
                    assertFalse(isStrong && line.contains(password), line);
                }
            }
        }
    }

    private static String pick(Random random, List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static List<String> data(List<String> lines) {
        return lines.stream()
                .filter(line -> !line.contains("PROBLEM"))
                .map(line -> line.replaceFirst("\"ts\":\"[^\"]*\"", ""))
                .toList();
    }

    private static List<String> run(List<String> names, String rejected, String option, List<String> format) {
        Sample sample = new Sample();
        sample.names = names;
        sample.rejected = rejected;
        List<String> arguments = new ArrayList<>(format);
        arguments.add(option);

        StringWriter text = new StringWriter();
        PrintWriter both = new PrintWriter(text);
        assertEquals(Cli.OK, sample.common.run(sample, both, both, arguments.toArray(String[]::new)), text::toString);
        return text.toString().lines().toList();
    }
}
