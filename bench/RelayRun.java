package bench;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** One run of crash-test on a relay, followed by a count that doesn't use crash-test's checks. */
final class RelayRun {
    private static final Path RUNS = Path.of("runs/frameworks");
    private static final Pattern KEPT_CLUSTER = Pattern.compile("The cluster is still running at (\\S+)\\. ");
    private static final List<String> FAULT_FIELDS = List.of("fault", "result", "lost", "note");

    private final Relay relay;
    private final Relay.Variant variant;
    private final int rate;
    private final Path directory;
    private final Path run;
    private Optional<Process> crashTest = Optional.empty();

    RelayRun(Relay relay, Relay.Variant variant, int rate) throws IOException {
        this.relay = relay;
        this.variant = variant;
        this.rate = rate;
        directory = Files.createTempDirectory(Files.createDirectories(RUNS), relay.name() + "-" + variant + "-");
        run = directory.resolve("run");
        shareCache();
    }

    /** Each run has its own KRAFT_LAB_HOME. Without the user's cache, its brokers would need twice as long to start. */
    private void shareCache() throws IOException {
        String home = System.getenv().getOrDefault("KRAFT_LAB_HOME", System.getProperty("user.home") + "/.kraft-lab");
        Path cache = Path.of(home, "cache").toAbsolutePath();
        if (Files.isDirectory(cache)) {
            Files.createSymbolicLink(
                    Files.createDirectory(directory.resolve("home")).resolve("cache"), cache);
        }
    }

    RelayResult run() throws IOException, InterruptedException {
        List<String> arguments =
                new ArrayList<>(List.of("crash-test", "--scenario", "all", "--keep", "--out", run.toString()));
        arguments.addAll(List.of("--startup-timeout", "2m", "--input", "orders", "--compare", "ids"));
        arguments.addAll(List.of("--rate", String.valueOf(rate), "--allow-rescue"));
        arguments.addAll(relay.optional("outputFile")
                .map(file -> List.of("--output-command", "cat {state}/" + file, "--id-in-value", "(\\d{10})"))
                .orElse(List.of("--output", relay.outputTopic())));
        arguments.add("--");
        arguments.addAll(relay.command(variant));

        Instant start = Instant.now();
        try {
            start(arguments).waitFor();
            return toResult(Duration.between(start, Instant.now()));
        } finally {
            cleanUp();
        }
    }

    /** Once the JVM is shutting down, it refuses the hook, so no process can start without one. */
    private synchronized Process start(List<String> arguments) throws IOException {
        Runtime.getRuntime().addShutdownHook(new Thread(this::cleanUp));
        crashTest = Optional.of(jbang(arguments, "output.txt"));
        return crashTest.get();
    }

    private Process jbang(List<String> arguments, String log) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("./jbang")
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(log).toFile());
        builder.command().addAll(arguments);
        builder.environment()
                .put(
                        "KRAFT_LAB_HOME",
                        directory.resolve("home").toAbsolutePath().toString());
        return builder.start();
    }

    /** crash-test stops its relay when it gets SIGTERM, but --keep leaves its cluster running. */
    private synchronized void cleanUp() {
        if (crashTest.isEmpty()) {
            return;
        }
        crashTest.get().destroy();
        crashTest.get().onExit().join();
        crashTest = Optional.empty();

        Path cluster = directory.resolve("home/crash-test/cluster-1");
        try {
            jbang(List.of("cluster", "delete", "--data-dir", cluster.toString()), "deletion.txt")
                    .onExit()
                    .join();
        } catch (IOException e) {
            System.err.println("Cannot delete the cluster in " + cluster + ": " + e.getMessage());
        }
    }

    private RelayResult toResult(Duration took) throws IOException {
        Path output = directory.resolve("output.txt");
        Matcher cluster = KEPT_CLUSTER.matcher(Files.readString(output));
        if (!cluster.find() || Files.readString(output).contains("\nINTERRUPTED: ")) {
            throw new IOException("crash-test reached no verdict. See " + output);
        }

        Map<String, Object> verdict =
                JSON.std.mapFrom(run.resolve("verdict.json").toFile());
        if (!List.of("pass", "fail").contains(verdict.get("verdict"))) {
            throw new IOException(verdict.get("text") + " See " + output);
        }

        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", relay.name());
        fields.put("variant", variant.toString());
        fields.put("version", relay.text("version"));
        fields.put("date", LocalDate.now(ZoneOffset.UTC).toString());
        fields.put("rate", rate);
        fields.put("seconds", took.toSeconds());
        fields.putAll(select(verdict, List.of("verdict", "text", "input", "lost")));
        fields.put("count", count(cluster.group(1), verdict));
        fields.put(
                "faults",
                ((List<?>) verdict.get("faults"))
                        .stream()
                                .map(fault -> select((Map<?, ?>) fault, FAULT_FIELDS))
                                .toList());
        return new RelayResult(fields);
    }

    private static Map<String, Object> select(Map<?, ?> fields, List<String> names) {
        Map<String, Object> selected = new LinkedHashMap<>();
        names.stream().filter(fields::containsKey).forEach(name -> selected.put(name, fields.get(name)));
        return selected;
    }

    /** The count also includes the orders that crash-test skipped at a bad record, and those after a stall. */
    private Map<String, Object> count(String bootstrap, Map<String, Object> verdict) throws IOException {
        IndependentCount topics = new IndependentCount(bootstrap);
        Set<String> absent = topics.validOrders();
        Optional<Path> file = relay.optional("outputFile").map(run.resolve("state-1")::resolve);
        absent.removeAll(file.isPresent() ? IndependentCount.idsIn(file.get()) : topics.idsIn(relay.outputTopic()));

        Path missing = run.resolve("missing.txt");
        Set<String> reported = (Files.exists(missing) ? Files.readAllLines(missing) : List.<String>of())
                .stream().map(line -> line.replaceFirst("\t.*", "")).collect(Collectors.toSet());
        boolean areOthersExplained = verdict.containsKey("stall")
                ? !absent.isEmpty()
                : absent.size() <= reported.size() + countSkippedAtBadRecords();
        return Map.of("absent", absent.size(), "confirmsVerdict", absent.containsAll(reported) && areOthersExplained);
    }

    private int countSkippedAtBadRecords() throws IOException {
        int skipped = 0;
        for (String line : Files.readAllLines(run.resolve("history.jsonl"))) {
            if (line.startsWith("{\"op\":\"unblocked\"")) {
                skipped += ((List<?>) JSON.std.mapFrom(line).get("skipped")).size();
            }
        }
        return skipped;
    }
}
