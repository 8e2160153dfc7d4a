package scripts;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.file.Path;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.*;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import scripts.lib.cluster.embedded.LocalCluster;
import scripts.lib.core.events.Event;
import support.TestCluster;

/** A student who knows docs/mystery.md: reads what the lab has printed, asks the cluster, and answers. */
final class MysterySolver {
    /** The choices, as the lab numbers them. */
    private enum What {
        DEAD_BROKER,
        DEAD_CONTROLLER,
        FROZEN,
        TWO_DEAD,
        CUT_OFF,
        ONE_WAY,
        SLOW_LINK
    }

    private enum Help {
        SESSION,
        CLIENT,
        LAG,
        VOTERS,
        LINK,
        ACKS
    }

    private record Finding(What what, Collection<Integer> nodes, LocalTime when, Help help) {}

    /** A line of the lab. @param slowestMs -1: nothing was acknowledged */
    private record Second(LocalTime time, long slowestMs) {}

    private static final long SLOW_MS = 250;

    private final Path data;
    private final String printed;
    private final String bootstrap;
    private final List<Second> seconds;

    MysterySolver(Path data, String printed) throws Exception {
        this.data = data;
        this.printed = printed;
        bootstrap = new LocalCluster(data).shape().bootstrap();
        seconds = all("(?m)^ +(\\d\\d:\\d\\d:\\d\\d) (?:-|.* after ([\\d,]+) ms)$", printed).stream()
                .map(line -> new Second(LocalTime.parse(line.group(1)), line.group(2) == null ? -1 : number(line, 2)))
                .toList();
    }

    /** Returns a line for each question. */
    String answers() throws Exception {
        Finding found = find();
        String when = DateTimeFormatter.ofPattern("HH:mm:ss").format(found.when);
        String lost = found.help == Help.ACKS ? "yes" : "no";
        return String.join("\n", number(found.what), "" + found.nodes, when, lost, number(found.help), "");
    }

    private Finding find() throws Exception {
        Event health = new Event(
                TestCluster.run(Health::run, "--json", "-b", bootstrap).event("health"));
        if (health.text("state").equals("no-quorum")) {
            return new Finding(What.TWO_DEAD, health.ids("deadVoters"), firstSilence(), Help.VOTERS);
        }
        for (Event fault : health.objects("nodeFaults")) {
            if (fault.text("fault").endsWith("-broker")) {
                return ofNode(fault.id("node"), fault.text("fault"));
            }
        }
        for (Event partition : health.objects("partitionFaults")) {
            List<Integer> nodes =
                    List.of(partition.id("leader"), partition.ids("missing").get(0));
            return new Finding(What.ONE_WAY, nodes, beginOfLongestWait(), Help.LAG);
        }
        return new Finding(What.SLOW_LINK, leadersOfSlowPartitions(), beginOfSlowness(), Help.LINK);
    }

    private Finding ofNode(int node, String fault) {
        String log = TestCluster.cluster(data, "logs", "" + (node % 3 + 1), "--explain")
                .out();
        List<MatchResult> fenced = all("(\\S{8})\\.\\d+ Broker " + node + " was fenced", log);
        assertFalse(fenced.isEmpty(), log);
        LocalTime when = LocalTime.parse(fenced.get(fenced.size() - 1).group(1)).minusSeconds(3);
        if (fault.equals("silent-broker")) {
            return new Finding(What.FROZEN, List.of(node), when, Help.CLIENT);
        }
        if (fault.equals("fenced-broker")) {
            boolean isUnsafe = printed.contains(" ms, acks=1;");
            return new Finding(What.CUT_OFF, List.of(node), when, isUnsafe ? Help.ACKS : Help.CLIENT);
        }
        boolean wasActive = printed.contains("Active controller: node " + node + ",");
        return new Finding(wasActive ? What.DEAD_CONTROLLER : What.DEAD_BROKER, List.of(node), when, Help.SESSION);
    }

    // ---- What the lab has printed ----

    private LocalTime firstSilence() {
        return seconds.stream()
                .filter(second -> second.slowestMs < 0)
                .findFirst()
                .orElseThrow()
                .time;
    }

    private LocalTime beginOfLongestWait() {
        Second longest = Collections.max(seconds, Comparator.comparing(Second::slowestMs));
        return longest.time.minus(longest.slowestMs, ChronoUnit.MILLIS);
    }

    private LocalTime beginOfSlowness() {
        int first = seconds.size() - 1;
        while (seconds.get(first - 1).slowestMs >= SLOW_MS) {
            first--;
        }
        return seconds.get(first).time;
    }

    private Set<Integer> leadersOfSlowPartitions() throws Exception {
        TestCluster.Child watch = TestCluster.child(WatchLeaders.class, "--topic", "critical_data", "-b", bootstrap);
        String leader = "critical_data-(\\d) leader (\\d)";
        TestCluster.await("every leader", () -> all(leader, watch.text()).size() >= 8);
        watch.interrupt();
        String slowest = printed.substring(printed.indexOf("by partition:"));
        Set<Long> slow = all("(\\d): ([\\d,]+) ms", slowest).stream()
                .filter(partition -> number(partition, 2) >= SLOW_MS)
                .map(partition -> number(partition, 1))
                .collect(Collectors.toSet());
        return all(leader, watch.text()).stream()
                .filter(led -> slow.contains(number(led, 1)))
                .map(led -> (int) number(led, 2))
                .collect(Collectors.toSet());
    }

    private static List<MatchResult> all(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results().toList();
    }

    private static long number(MatchResult found, int group) {
        return Long.parseLong(found.group(group).replace(",", ""));
    }

    private static String number(Enum<?> choice) {
        return "" + (choice.ordinal() + 1);
    }
}
