package bench;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Compares perf and consumer-perf with Apache's tools on each {@link Workload}, as whole commands. */
final class WorkloadComparison {
    private static final Pattern STEADY_P99 = Pattern.compile("steady state records sent, .* (\\d+) ms 99th");

    /** The broker deletes the records during a run, so that they don't fill the disk. */
    private static final Map<String, String> SHORT_RETENTION =
            Map.of("retention.bytes", "100000000", "segment.bytes", "100000000", "file.delete.delay.ms", "500");

    private enum Tool {
        /** The launcher applies the JVM options in the catalog. */
        CATALOG,
        APACHE
    }

    /** The 99th percentile is known only at a fixed rate. */
    private record Run(Loads.Loaded client, double brokerCores, double p99Ms) {}

    private final Commands commands;
    private final int rounds;

    WorkloadComparison(Commands commands, int rounds) {
        this.commands = commands;
        this.rounds = rounds;
    }

    void compare(List<Workload> workloads) throws Exception {
        System.out.println("Ratios to Apache's tool on Java " + Runtime.version() + ", as median (range)");
        try (PlainBroker broker = new PlainBroker(commands)) {
            broker.createTopic("load", SHORT_RETENTION);
            for (Workload workload : workloads) {
                print(workload, measure(workload, broker));
            }
        }
    }

    private List<Map<Tool, Run>> measure(Workload workload, PlainBroker broker) throws Exception {
        Loads loads = new Loads(commands, rounds, workload.records(), "");
        Map<Tool, String> lines = workload.kind() == Workload.Kind.CONSUMER
                ? prepareConsumers(workload, broker, loads)
                : prepareProducers(workload, broker, loads);

        // This warms the broker up. The first run of a command also builds it, and creates its start cache.
        loads.watch(lines.get(Tool.CATALOG));
        Commands.awaitCaches();

        List<Tool> order = new ArrayList<>(lines.keySet());
        List<Map<Tool, Run>> results = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            Map<Tool, Run> runs = new EnumMap<>(Tool.class);
            for (Tool tool : order) {
                runs.put(tool, run(workload, broker, loads, lines.get(tool)));
            }
            results.add(runs);
            Collections.reverse(order);
        }
        return results;
    }

    private Map<Tool, String> prepareProducers(Workload workload, PlainBroker broker, Loads loads) throws Exception {
        String options = " --topic load" + broker.clientOptions(workload.listener()) + workload.producerOptions();
        return new EnumMap<>(Map.of(
                Tool.CATALOG, commands.jbang() + " perf" + options,
                Tool.APACHE, loads.apacheTool("ProducerPerformance") + options));
    }

    private Map<Tool, String> prepareConsumers(Workload workload, PlainBroker broker, Loads loads) throws Exception {
        String source = " --topic " + workload.name() + broker.clientOptions(workload.listener());
        broker.createTopic(workload.name(), Map.of());
        loads.send(commands.jbang() + " perf" + source + workload.producerOptions());

        String options = source + " --num-records " + workload.records();
        return new EnumMap<>(Map.of(
                Tool.CATALOG, commands.jbang() + " consumer-perf" + options,
                Tool.APACHE, loads.apacheTool("ConsumerPerformance") + options));
    }

    /** Fails unless the tool reports every record, because Apache's tools exit with 0 after errors too. */
    private Run run(Workload workload, PlainBroker broker, Loads loads, String line) throws Exception {
        double brokerSecondsBefore = broker.cpuSeconds();
        Loads.Loaded client = loads.watch(line);
        double brokerCores = (broker.cpuSeconds() - brokerSecondsBefore) * client.perSec() / workload.records();

        String output = Files.readString(commands.home.resolve("out"));
        if (workload.kind() == Workload.Kind.CONSUMER) {
            loads.requireAllRead();
        } else if (output.lines().noneMatch(summary -> summary.startsWith(workload.records() + " records sent, "))) {
            throw new IOException("Not every record of the workload " + workload.name() + " was sent: " + output);
        }

        Matcher p99 = STEADY_P99.matcher(output);
        return new Run(client, brokerCores, p99.find() ? Double.parseDouble(p99.group(1)) : Double.NaN);
    }

    private static void print(Workload workload, List<Map<Tool, Run>> results) {
        boolean isPaced = workload.kind() == Workload.Kind.FIXED_RATE;
        ToDoubleFunction<Run> figure = isPaced ? Run::p99Ms : run -> run.client.perSec();

        System.out.println(workload.name());
        for (Tool tool : results.get(0).keySet()) {
            String name = tool.name().toLowerCase(Locale.ROOT);
            if (tool != Tool.APACHE) {
                System.out.printf(
                        "  %-8s %s %s, CPU %s, memory %s%n",
                        name,
                        isPaced ? "p99" : "speed",
                        ratios(results, tool, figure),
                        ratios(results, tool, run -> run.client.cpuUs()),
                        ratios(results, tool, run -> run.client.mb()));
            }
            System.out.printf(
                    Locale.ROOT,
                    "  %-8s on average %.0f %s, %.0f MB, %.2f cores, and %.2f cores for the broker%n",
                    name,
                    mean(results, tool, figure),
                    isPaced ? "ms" : "records/s",
                    mean(results, tool, run -> run.client.mb()),
                    mean(results, tool, run -> run.client.cpuUs() * run.client.perSec() / 1e6),
                    mean(results, tool, Run::brokerCores));
        }
    }

    private static String ratios(List<Map<Tool, Run>> results, Tool tool, ToDoubleFunction<Run> figure) {
        return Commands.spread(results.stream()
                .map(runs -> figure.applyAsDouble(runs.get(tool)) / figure.applyAsDouble(runs.get(Tool.APACHE)))
                .toList());
    }

    private static double mean(List<Map<Tool, Run>> results, Tool tool, ToDoubleFunction<Run> figure) {
        return results.stream()
                .map(runs -> runs.get(tool))
                .mapToDouble(figure)
                .average()
                .orElseThrow();
    }
}
