package toolkit;

import static org.junit.jupiter.api.Assertions.*;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import scripts.KillNode;
import scripts.ResilientProducer;
import scripts.lib.core.cli.Cli;
import support.MarkedPassword;
import support.PlantedBrokers;
import support.TestCluster;

/**
 * Passes a password to every option that accepts a property, a URL or a command. The options come from picocli's model,
 * so a new one with free text fails this test until it has a sample or an exemption.
 */
@Isolated("It replaces System.err.")
class SecretOptionsTest {
    private static final String PASSWORD = MarkedPassword.VALUE;
    private static final String DEAD_ADDRESS = "localhost:1";

    private static final List<String> ADDRESSES =
            List.of("kafka://user:" + PASSWORD + "@localhost:1", "user:" + PASSWORD + "@localhost:1");
    private static final List<String> PROPERTIES = List.of(
            "ssl.key.password=" + PASSWORD,
            "sasl.jaas.config=a.PlainLoginModule required user_admin=" + MarkedPassword.IN_JAAS + ";",
            "sasl.jaas.config=a.PlainLoginModule required password=" + PASSWORD);
    private static final List<String> COMMANDS = List.of(
            "PASSWORD=" + MarkedPassword.IN_SHELL + " false",
            "false --token " + MarkedPassword.IN_SHELL,
            "false db://user:" + MarkedPassword.IN_SHELL + "@localhost/shop");
    private static final List<String> URLS = List.of(
            "http://%s@localhost:1/".formatted("user:" + PASSWORD),
            "http://localhost:1/?token=" + PASSWORD.replace("&", ""));

    /** The samples for each label that an option's value has in the help. */
    private static final Map<String, List<String>> SAMPLES = Map.ofEntries(
            Map.entry("HOST:PORT,...", ADDRESSES),
            Map.entry("HOST:PORT", ADDRESSES),
            Map.entry("[HOST:]PORT", ADDRESSES),
            Map.entry("NAME=HOST:PORT", List.of("db=" + ADDRESSES.get(0), "db=" + ADDRESSES.get(1))),
            Map.entry("NAME=VALUE", PROPERTIES),
            Map.entry("KEY=VALUE", PROPERTIES),
            Map.entry("'NAME=VALUE ...'", List.of("acks=1 " + PROPERTIES.get(0), PROPERTIES.get(0))),
            Map.entry("COMMAND", COMMANDS),
            Map.entry("URL", URLS),
            Map.entry("URL|built-in|none", URLS),
            Map.entry("NAME:TEMPLATE", List.of("Authorization: Bearer " + PASSWORD)),
            Map.entry("TEMPLATE", List.of("{\"id\":\"{id}\",\"password\":" + MarkedPassword.IN_JAAS + "}")));

    /** The options and arguments that can't contain a secret, by the reason. */
    private static final Map<String, String> EXEMPT = Map.of(
            "It names something that the output has to show.",
            "--topic --output-topic --input --output --create-topic --group --processed-group --transactional-id"
                    + " --member --student --again --racks --restart --id-in-header --ignore-field --producer-id"
                    + " --run-id TOPIC NODE",
            "It names a file.",
            "--scenario --preload --input-schema --output-schema RUN FILE",
            "It has a fixed syntax, without room for a password.",
            "--acks --kafka --lang --protocol --input-method --fault --heap --controller-heap --replica-assignment"
                    + " --payload-delimiter --date-format --unit --slo QUESTION=GUESS|FILE");

    /** These arguments make a command fail before it starts a cluster. */
    private static final Map<String, String> EARLY_ENDS = Map.of(
            "lab", "--runtime external",
            "failover-matrix", "--runtime external",
            "crash-test", "--input in --output out --scenario no-such-file",
            "cluster", "status",
            "power-off", "1",
            "completion", "topics");

    record Place(ContractTest.Alias command, ArgSpec argument) {
        String name() {
            return argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
        }

        List<String> samples() {
            return SAMPLES.getOrDefault(argument.paramLabel(), List.of());
        }

        boolean isCovered() {
            return !samples().isEmpty();
        }

        @Override
        public String toString() {
            return command + " " + name();
        }
    }

    private static List<Place> freeText() throws Exception {
        List<Place> places = new ArrayList<>();
        for (ContractTest.Alias command : ContractTest.scripts()) {
            for (ArgSpec argument : command.model().args()) {
                if (List.of(argument.auxiliaryTypes()).contains(String.class)) {
                    places.add(new Place(command, argument));
                }
            }
        }
        return places;
    }

    static List<Place> covered() throws Exception {
        return freeText().stream().filter(Place::isCovered).toList();
    }

    @Test
    void everyOptionWithFreeTextIsCoveredOrExempt() throws Exception {
        Set<String> exempt = new TreeSet<>();
        EXEMPT.values().forEach(names -> exempt.addAll(List.of(names.split(" "))));

        Set<String> uncovered = new TreeSet<>();
        freeText().stream().filter(place -> !place.isCovered()).forEach(place -> uncovered.add(place.name()));
        assertEquals(exempt, uncovered, "Add a sample for the option's label, or exempt the option with a reason.");
    }

    @Tag("slow")
    @ParameterizedTest(name = "{0}")
    @MethodSource("covered")
    void noOutputContainsThePassword(Place place, @TempDir Path directory) throws Exception {
        Path results = Files.createDirectory(directory.resolve("results"));
        for (String sample : place.samples()) {
            List<String> arguments = place.argument.isPositional()
                    ? List.of("--", "no-such-program", "-c", sample)
                    : List.of(place.name(), sample);
            ContractTest.Ended run = run(place, withEarlyEnd(place, arguments, directory, results));
            MarkedPassword.assertAbsent(run.out() + run.err(), "The output");
            MarkedPassword.assertAbsentBelow(results);
        }
    }

    /** This error always repeats the value, so it shows that the password is masked and not merely left out. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("covered")
    void aUsageErrorRepeatsTheValueWithoutThePassword(Place place) throws Exception {
        for (String sample : place.samples()) {
            List<String> own =
                    place.argument.isPositional() ? List.of("--", "sh", "-c", sample) : List.of(place.name(), sample);
            List<String> arguments = Stream.concat(Stream.of("--timeout", "not " + sample), own.stream())
                    .toList();
            ContractTest.Ended run = run(place, arguments);

            assertEquals(Cli.USAGE, run.code(), run.err());
            assertTrue(run.err().contains("***"), run.err());
            MarkedPassword.assertAbsent(run.err(), "The error");
        }
    }

    @Test
    void aFailedKillCommandIsQuotedWithoutItsPassword() throws Exception {
        try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            String command =
                    "TOKEN=sunflower PASSWORD=" + MarkedPassword.IN_SHELL + " sh -c 'printenv PASSWORD TOKEN; exit 3'";
            TestCluster.Run run =
                    TestCluster.run(KillNode::run, "3", "-b", brokers.address(), "--kill-command", command, "-v");

            assertTrue(run.exits(Cli.FAILED).err().contains("exited with code 3: *** / ***"), run.err());
            MarkedPassword.assertAbsent(run.toString(), "The output");
        }
    }

    @Test
    void theClientsOwnLogIsMasked(@TempDir Path directory) throws Exception {
        // The client logs the value of a setting that it doesn't consider secret.
        Path file = Files.writeString(directory.resolve("client"), "ssl.key.password=Zq7start\nclient.rack=Zq7start\n");
        try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            String[] arguments = {"-v", "--count=1", "--topic=t", "--timeout=1s", "-b", brokers.address()};
            TestCluster.Child child = TestCluster.child(
                    ResilientProducer.class,
                    TestCluster.with(arguments, "--command-config=" + file, "--command-property=client.id=Zq7start"));
            TestCluster.await("the client's settings", () -> child.text().contains("client.id = "));
            child.process().destroyForcibly().waitFor();

            MarkedPassword.assertAbsent(child.text(), "The log");
        }
    }

    @Test
    void aMalformedJaasSettingIsNotQuoted() throws Exception {
        try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            TestCluster.Run run = TestCluster.run(
                    ResilientProducer::run,
                    "--bootstrap-server=" + brokers.address(),
                    "--command-property=security.protocol=SASL_PLAINTEXT",
                    "--command-property=sasl.jaas.config=a.PlainLoginModule required password=red sunflower;");

            assertTrue(run.exits(Cli.USAGE).err().contains("sasl.jaas.config is malformed"), run.err());
            assertFalse(run.err().contains("sunflower"), run.err());
        }
    }

    private static ContractTest.Ended run(Place place, List<String> arguments) throws Exception {
        // A library may print to the process's stderr instead of the command's stream.
        PrintStream stderr = System.err;
        ByteArrayOutputStream logged = new ByteArrayOutputStream();
        System.setErr(new PrintStream(logged, true, StandardCharsets.UTF_8));
        try {
            return ContractTest.run(place.command, arguments.toArray(String[]::new));
        } finally {
            System.setErr(stderr);
            MarkedPassword.assertAbsent(logged.toString(StandardCharsets.UTF_8), "The process's stderr");
        }
    }

    private static List<String> withEarlyEnd(Place place, List<String> own, Path inputs, Path results) {
        String name = place.command.name();
        List<String> arguments = new ArrayList<>(List.of("-v", "--events=" + results.resolve("events.jsonl")));
        Map<String, String> further = Map.of(
                "--junit", results.resolve("junit.xml").toString(),
                "--data-dir", inputs.resolve("no-cluster").toString(),
                "--bootstrap-server", DEAD_ADDRESS,
                "--out", results.resolve("run").toString());
        further.forEach((option, value) -> {
            boolean isRefused = name.equals("crash-test") && option.equals("--bootstrap-server")
                    || name.equals("lab") && option.equals("--data-dir");
            if (place.argument.command().findOption(option) != null && !option.equals(place.name()) && !isRefused) {
                arguments.add(option + "=" + value);
            }
        });

        List<String> required = EARLY_ENDS.containsKey(name)
                ? List.of(EARLY_ENDS.get(name).split(" "))
                : CommandTable.row(name).requiredArguments().stream()
                        .map(argument -> argument.replace("{}", inputs.toString()))
                        .toList();
        required.stream().takeWhile(argument -> !argument.equals("--")).forEach(arguments::add);
        arguments.addAll(own);
        if (name.matches("crash-test|witness") && place.argument.isOption()) {
            arguments.addAll(List.of("--", "true"));
        }
        return arguments;
    }
}
