///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.23.1
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-simple:2.0.20
//SOURCES Relay.java RelayRun.java RelayResult.java RelayTable.java IndependentCount.java
//DESCRIPTION Runs crash-test on the relays in examples/relays, and updates docs/findings/frameworks.md

package bench;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Each finished run is appended to the data file, so the command continues where an interruption has left it. */
@Command(
        name = "frameworks",
        mixinStandardHelpOptions = true,
        description = "Runs 'crash-test --scenario all' on each relay that the data file lacks, and regenerates the"
                + " table. Run it in the repository's root.")
class Frameworks implements Callable<Integer> {
    private static final int USAGE = 2;

    @Parameters(paramLabel = "NAME", description = "The names in examples/relays/relays.json (default: all).")
    List<String> names = List.of();

    @Option(names = "--rounds", description = "The runs that each variant needs (default: 2).")
    int rounds = 2;

    @Option(names = "--again", description = "Discard the earlier results of these relays first.")
    boolean startsAgain;

    @Option(names = "--parallel", description = "How many runs at a time, with at least one core each (default: 1).")
    int parallel = 1;

    /** At crash-test's own default, a relay that starts slowly spends most of a run on its backlog. */
    @Option(names = "--rate", description = "The input records per second (default: 50).")
    int rate = 50;

    @Option(names = "--table-only", description = "Only regenerate the table from the data file.")
    boolean isTableOnly;

    public static void main(String... args) {
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "off");
        System.exit(new CommandLine(new Frameworks()).execute(args));
    }

    @Override
    public Integer call() throws Exception {
        if (!Files.exists(Relay.CATALOG) || rounds < 1 || parallel < 1 || rate < 1) {
            System.err.println("Run this in the repository's root, and pass numbers that are at least 1.");
            return USAGE;
        }

        List<Relay> all = Relay.readAll();
        List<String> known = all.stream().map(Relay::name).toList();
        if (!known.containsAll(names)) {
            System.err.println("A name is unknown. The relays are " + String.join(", ", known) + ".");
            return USAGE;
        }
        if (startsAgain && names.isEmpty()) {
            System.err.println("--again discards results, so name the relays that it should repeat.");
            return USAGE;
        }

        List<Relay> chosen = all.stream()
                .filter(relay -> names.isEmpty() || names.contains(relay.name()))
                .toList();
        boolean isComplete = isTableOnly || runMissing(chosen);
        RelayTable.update(all, RelayResult.readAll());
        return isComplete ? 0 : 1;
    }

    /** Every relay gets its first run before any gets its second. Returns false if a run couldn't be made. */
    private boolean runMissing(List<Relay> relays) throws Exception {
        if (startsAgain) {
            if (!relays.stream().allMatch(this::isPrepared)) {
                return false;
            }
            RelayResult.discard(relays);
        }

        List<RelayResult> earlier = RelayResult.readAll();
        BlockingQueue<Runnable> waiting = new LinkedBlockingQueue<>();
        Runtime.getRuntime().addShutdownHook(new Thread(waiting::clear));
        ExecutorService lanes = new ThreadPoolExecutor(parallel, parallel, 0, TimeUnit.SECONDS, waiting);
        List<Future<Boolean>> runs = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
            for (Relay.Variant variant : Relay.Variant.values()) {
                for (Relay relay : relays) {
                    if (relay.has(variant)
                            && RelayResult.of(earlier, relay, variant).size() < round) {
                        runs.add(lanes.submit(() -> isPrepared(relay) && run(relay, variant)));
                    }
                }
            }
        }

        lanes.shutdown();
        boolean isComplete = true;
        for (Future<Boolean> run : runs) {
            isComplete &= run.get();
        }
        return isComplete;
    }

    private boolean isPrepared(Relay relay) {
        var problem = relay.prepare();
        problem.ifPresent(text -> System.err.println(relay.name() + ": " + text));
        return problem.isEmpty();
    }

    private boolean run(Relay relay, Relay.Variant variant) throws InterruptedException {
        try {
            RelayResult result = new RelayRun(relay, variant, rate).run();
            result.append();
            System.out.println(relay.name() + ", " + variant + ": " + result.lastLine());
            return true;
        } catch (IOException e) {
            System.err.println(relay.name() + ", " + variant + ": " + e.getMessage());
            return false;
        }
    }
}
