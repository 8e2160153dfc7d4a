package scripts.lab;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Path;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import scripts.Health;
import scripts.WatchLeaders;
import scripts.lib.cluster.embedded.LocalCluster;
import scripts.lib.core.events.Event;
import support.TestCluster;

/**
 * Solves a mystery by following docs/guides/teaching.md. It uses only the lab's output and the commands a student can
 * run.
 */
final class MysterySolver {
    /** The choices of the first question, in the order in which the lab lists them. */
    private enum Fault {
        DEAD_BROKER,
        DEAD_CONTROLLER,
        PAUSED,
        TWO_DEAD,
        CUT_OFF,
        ONE_WAY,
        SLOW_LINK
    }

    /** The choices of the last question, in the order in which the lab lists them. */
    private enum Remedy {
        SESSION,
        CLIENT,
        LAG,
        VOTERS,
        LINK,
        ACKS
    }

    private record Solution(Fault fault, Collection<Integer> nodes, LocalTime startTime, Remedy remedy) {}

    /** One of the lines that the lab prints every second. */
    private record RateLine(LocalTime time, long maxLatencyMs) {}

    private static final String RATE_LINE_REGEX =
            "(?m)^ +(\\d\\d:\\d\\d:\\d\\d) (?:-|0 acknowledged|.*, max latency ([\\d,]+) ms)(?:; .*)?$";
    private static final String LEADER_REGEX = "critical_data-(\\d) leader (\\d)";

    /** The latency of a second without acknowledgements. */
    private static final long NO_WRITES = -1;

    private static final long SLOW_WRITE_MS = 250;
    private static final int NODE_COUNT = 3;
    private static final int PARTITION_COUNT = 8;

    /** The approximate time between a fault and the fencing of the broker. */
    private static final int FENCING_DELAY_SECONDS = 3;

    private final Path dataDir;
    private final String labOutput;
    private final String bootstrap;
    private final List<RateLine> rateLines;

    MysterySolver(Path dataDir, String labOutput) throws Exception {
        this.dataDir = dataDir;
        this.labOutput = labOutput;
        bootstrap = new LocalCluster(dataDir).shape().bootstrap();
        rateLines = findAll(RATE_LINE_REGEX, labOutput).stream()
                .map(MysterySolver::parseRateLine)
                .toList();
    }

    /** Returns one line of input for each question. */
    String answers() throws Exception {
        Solution solution = solve();

        String startTime = DateTimeFormatter.ofPattern("HH:mm:ss").format(solution.startTime);
        String lost = solution.remedy == Remedy.ACKS ? "yes" : "no";
        return String.join(
                "\n",
                choiceNumber(solution.fault),
                solution.nodes.toString(),
                startTime,
                lost,
                choiceNumber(solution.remedy),
                "");
    }

    private Solution solve() throws Exception {
        Event health = new Event(
                TestCluster.run(Health::run, "--json", "-b", bootstrap).event("health"));
        if (health.text("state").equals("no-quorum")) {
            return new Solution(Fault.TWO_DEAD, health.ids("deadVoters"), firstSecondWithoutWrites(), Remedy.VOTERS);
        }

        for (Event problem : health.objects("nodeFaults")) {
            if (problem.text("fault").endsWith("-broker")) {
                return diagnoseBroker(problem.id("node"), problem.text("fault"));
            }
        }

        List<Event> partitionProblems = health.objects("partitionFaults");
        if (!partitionProblems.isEmpty()) {
            Event partition = partitionProblems.get(0);
            List<Integer> nodes =
                    List.of(partition.id("leader"), partition.ids("missing").get(0));
            return new Solution(Fault.ONE_WAY, nodes, startOfLongestStall(), Remedy.LAG);
        }

        return new Solution(Fault.SLOW_LINK, leadersOfSlowPartitions(), startOfSlowWrites(), Remedy.LINK);
    }

    private Solution diagnoseBroker(int node, String problem) {
        int healthyNode = node % NODE_COUNT + 1;
        String log = TestCluster.cluster(dataDir, "logs", String.valueOf(healthyNode), "--explain")
                .out();
        List<MatchResult> fencings = findAll("(\\S{8})\\.\\d+ Broker " + node + " was fenced", log);
        assertFalse(fencings.isEmpty(), log);

        LocalTime fencedTime = LocalTime.parse(fencings.get(fencings.size() - 1).group(1));
        LocalTime startTime = fencedTime.minusSeconds(FENCING_DELAY_SECONDS);

        if (problem.equals("silent-broker")) {
            return new Solution(Fault.PAUSED, List.of(node), startTime, Remedy.CLIENT);
        }
        if (problem.equals("fenced-broker")) {
            boolean usesAcks1 = labOutput.contains(" ms with acks=1.");
            return new Solution(Fault.CUT_OFF, List.of(node), startTime, usesAcks1 ? Remedy.ACKS : Remedy.CLIENT);
        }

        boolean wasController = labOutput.contains("Active controller: node " + node + ",");
        Fault fault = wasController ? Fault.DEAD_CONTROLLER : Fault.DEAD_BROKER;
        return new Solution(fault, List.of(node), startTime, Remedy.SESSION);
    }

    private LocalTime firstSecondWithoutWrites() {
        return rateLines.stream()
                .filter(line -> line.maxLatencyMs == NO_WRITES)
                .findFirst()
                .orElseThrow()
                .time;
    }

    private LocalTime startOfLongestStall() {
        RateLine slowest = Collections.max(rateLines, Comparator.comparing(RateLine::maxLatencyMs));
        return slowest.time.minus(slowest.maxLatencyMs, ChronoUnit.MILLIS);
    }

    private LocalTime startOfSlowWrites() {
        int firstSlow = rateLines.size() - 1;
        while (rateLines.get(firstSlow - 1).maxLatencyMs >= SLOW_WRITE_MS) {
            firstSlow--;
        }
        return rateLines.get(firstSlow).time;
    }

    private Set<Integer> leadersOfSlowPartitions() throws Exception {
        TestCluster.Child watcher = TestCluster.child(WatchLeaders.class, "--topic", "critical_data", "-b", bootstrap);
        TestCluster.await(
                "every leader", () -> findAll(LEADER_REGEX, watcher.text()).size() >= PARTITION_COUNT);
        watcher.interrupt();

        String latencySummary = labOutput.substring(labOutput.indexOf("latency per partition"));
        Set<Long> slowPartitions = findAll("(\\d): ([\\d,]+) ms", latencySummary).stream()
                .filter(latency -> parseGroup(latency, 2) >= SLOW_WRITE_MS)
                .map(latency -> parseGroup(latency, 1))
                .collect(Collectors.toSet());

        return findAll(LEADER_REGEX, watcher.text()).stream()
                .filter(leader -> slowPartitions.contains(parseGroup(leader, 1)))
                .map(leader -> (int) parseGroup(leader, 2))
                .collect(Collectors.toSet());
    }

    private static RateLine parseRateLine(MatchResult line) {
        long maxLatencyMs = line.group(2) == null ? NO_WRITES : parseGroup(line, 2);
        return new RateLine(LocalTime.parse(line.group(1)), maxLatencyMs);
    }

    private static List<MatchResult> findAll(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().toList();
    }

    private static long parseGroup(MatchResult match, int group) {
        return Long.parseLong(match.group(group).replace(",", ""));
    }

    private static String choiceNumber(Enum<?> choice) {
        return String.valueOf(choice.ordinal() + 1);
    }
}
