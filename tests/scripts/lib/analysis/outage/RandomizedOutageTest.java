package scripts.lib.analysis.outage;

import static org.junit.jupiter.api.Assertions.fail;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import scripts.lib.analysis.outage.OutageModel.Step;
import support.TestOrder;
import toolkit.EventSchema;

/**
 * Checks the outage analysis against randomly generated runs. If a run fails, the test shrinks it to a minimal set of
 * steps and prints its timeline. Set {@code KRAFT_LAB_TRIALS} to try more seeds.
 */
@Order(TestOrder.LONG)
class RandomizedOutageTest {
    private static final int SEED_COUNT = Integer.parseInt(System.getenv().getOrDefault("KRAFT_LAB_TRIALS", "400"));
    private static final int INVARIANT_CHECK_INTERVAL = 3;

    /** Each event type draws one of these treatments. All other values leave the events of that type intact. */
    private static final int TREATMENT_COUNT = 8;

    private static final int DROP_ALL = 0;
    private static final int DROP_SOME = 1;

    @Test
    void findingsMatchTheSimulatedRuns() throws Exception {
        OutageModel sample = new OutageModel(Step.randomSteps(new Random(1)), new Random(1));
        for (Map<String, Object> event : sample.events) {
            EventSchema.validate(event);
        }

        for (int seed = 0; seed < SEED_COUNT; seed++) {
            List<Step> steps = Step.randomSteps(new Random(seed));
            List<String> mismatches = findMismatches(steps, seed);
            if (!mismatches.isEmpty()) {
                fail(shrinkAndDescribe(steps, seed, firstCategory(mismatches)));
            }
        }
    }

    /** Removes steps as long as the run still fails in the same category, and describes the remaining run. */
    static String shrinkAndDescribe(List<Step> steps, int seed, String category) {
        List<Step> remaining = new ArrayList<>(steps);
        int index = 0;
        while (index < remaining.size()) {
            Step removed = remaining.remove(index);
            if (firstCategory(findMismatches(remaining, seed)).equals(category)) {
                index = 0;
            } else {
                remaining.add(index, removed);
                index++;
            }
        }

        String mismatch = findMismatches(remaining, seed).get(0);
        return "seed " + seed + ", " + mismatch + "\n" + new OutageModel(remaining, new Random(seed));
    }

    static String firstCategory(List<String> mismatches) {
        return mismatches.isEmpty() ? "" : mismatches.get(0).replaceFirst("(?s):.*", "");
    }

    /** Compares the findings with the model. For some seeds, also checks invariants that hold for any events. */
    static List<String> findMismatches(List<Step> steps, int seed) {
        OutageModel model = new OutageModel(steps, new Random(seed));
        List<String> mismatches = new OutageOracle(model, OutageEvents.found(model.events)).findMismatches();
        if (!mismatches.isEmpty() || seed % INVARIANT_CHECK_INTERVAL > 0) {
            return mismatches;
        }

        Random random = new Random(seed);
        List<Map<String, Object>> events = random.nextBoolean() ? model.events : degrade(model.events, random);
        OutageFindings findings = OutageEvents.found(events);
        return checkPhaseSums(findings).or(() -> checkOrderIndependence(events, findings, random)).stream()
                .toList();
    }

    /** Drops some or all events of random types, and may truncate the timestamps to tenths of a second. */
    private static List<Map<String, Object>> degrade(List<Map<String, Object>> events, Random random) {
        Map<Object, Integer> treatmentByType = new HashMap<>();
        boolean truncatesTimes = random.nextBoolean();

        List<Map<String, Object>> degraded = new ArrayList<>();
        for (Map<String, Object> event : events) {
            int treatment = treatmentByType.computeIfAbsent(event.get("type"), type -> random.nextInt(TREATMENT_COUNT));
            if (treatment == DROP_ALL || (treatment == DROP_SOME && random.nextInt(4) == 0)) {
                continue;
            }

            Map<String, Object> copy = new LinkedHashMap<>(event);
            if (truncatesTimes) {
                copy.replaceAll((field, value) -> field.matches("ts|at") ? truncateToTenths(value) : value);
            }
            degraded.add(copy);
        }
        return degraded;
    }

    private static String truncateToTenths(Object timestamp) {
        return timestamp.toString().substring(0, "yyyy-MM-ddTHH:mm:ss.S".length()) + "00000Z";
    }

    /** The phases of a gap must not be negative, and must add up to the duration of the gap. */
    private static Optional<String> checkPhaseSums(OutageFindings findings) {
        Stream<Gap> producerGaps = findings.outages().stream()
                .flatMap(outage -> Stream.concat(outage.partitions().stream(), Stream.ofNullable(outage.all())));
        Stream<Gap> consumerGaps = findings.outages().stream()
                .flatMap(outage -> outage.consumers().stream())
                .flatMap(group -> Stream.concat(group.partitions().stream(), Stream.ofNullable(group.all())));

        for (Gap gap : Stream.concat(producerGaps, consumerGaps).toList()) {
            boolean hasNegativePhase = gap.phases().ms().values().stream().anyMatch(ms -> ms < 0);
            if (hasNegativePhase || Math.abs(gap.phases().sum() - gap.ms()) > 0.01) {
                return Optional.of("invalid phases: " + gap);
            }
        }
        return Optional.empty();
    }

    /** The output must not change if the events are interleaved differently or some of them are duplicated. */
    private static Optional<String> checkOrderIndependence(
            List<Map<String, Object>> events, OutageFindings findings, Random random) {
        List<Map<String, Object>> reordered = interleave(events, random);
        events.stream().filter(event -> random.nextInt(3) == 0).forEach(reordered::add);

        List<String> expected = OutageEvents.outputLines(findings);
        List<String> actual = OutageEvents.outputLines(OutageEvents.found(reordered));
        if (expected.equals(actual)) {
            return Optional.empty();
        }

        List<String> missing =
                expected.stream().filter(line -> !actual.contains(line)).toList();
        List<String> unexpected =
                actual.stream().filter(line -> !expected.contains(line)).toList();
        return Optional.of("output depends on order or duplicates: missing " + missing + "\nunexpected " + unexpected);
    }

    /** Shuffles the events, but preserves the order within each source. */
    private static List<Map<String, Object>> interleave(List<Map<String, Object>> events, Random random) {
        Map<Object, Deque<Map<String, Object>>> bySource = new HashMap<>();
        for (Map<String, Object> event : events) {
            bySource.computeIfAbsent(event.get("source"), source -> new ArrayDeque<>())
                    .add(event);
        }

        List<Object> sources = events.stream().map(event -> event.get("source")).collect(Collectors.toList());
        Collections.shuffle(sources, random);
        return sources.stream().map(source -> bySource.get(source).remove()).collect(Collectors.toList());
    }
}
