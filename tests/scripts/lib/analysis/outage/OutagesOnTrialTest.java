package scripts.lib.analysis.outage;

import static org.junit.jupiter.api.Assertions.*;

import java.util.*;
import java.util.stream.*;
import org.junit.jupiter.api.*;
import scripts.lib.analysis.outage.OutageModel.Step;
import toolkit.EventSchema;

/** Lets outages judge runs of which the truth is known, and prints the smallest one where it is wrong. */
@Order(14)
class OutagesOnTrialTest {
    private static final int TRIALS = Integer.parseInt(System.getenv().getOrDefault("KRAFT_LAB_TRIALS", "400"));

    @Test
    void whatIsFoundIsTrue() throws Exception {
        for (Map<String, Object> event : new OutageModel(Step.draw(new Random(1)), new Random(1)).events) {
            EventSchema.validate(event);
        }
        for (int seed = 0; seed < TRIALS; seed++) {
            List<Step> steps = Step.draw(new Random(seed));
            List<String> wrong = judge(steps, seed);
            if (!wrong.isEmpty()) {
                fail(smallest(steps, seed, kind(wrong)));
            }
        }
    }

    /** Leaves out steps for as long as the same is wrong, and describes the run that is left. */
    static String smallest(List<Step> steps, int seed, String kind) {
        List<Step> left = new ArrayList<>(steps);
        for (int i = 0; i < left.size(); ) {
            Step without = left.remove(i);
            if (kind(judge(left, seed)).equals(kind)) {
                i = 0;
            } else {
                left.add(i++, without);
            }
        }
        return "seed " + seed + ", " + judge(left, seed).get(0) + "\n" + new OutageModel(left, new Random(seed));
    }

    static String kind(List<String> wrong) {
        return wrong.isEmpty() ? "" : wrong.get(0).replaceFirst("(?s):.*", "");
    }

    /** Returns what is wrong. What must hold for any events is tried with every third run. */
    static List<String> judge(List<Step> steps, int seed) {
        OutageModel run = new OutageModel(steps, new Random(seed));
        List<String> wrong = new OutageTruth(run, OutageEvents.found(run.events)).wrong();
        if (!wrong.isEmpty() || seed % 3 > 0) {
            return wrong;
        }
        Random random = new Random(seed);
        return unsound(random.nextBoolean() ? run.events : damaged(run.events, random), random);
    }

    /** Returns events without some, or without all of some types; times may be as coarse as a tenth of a second. */
    private static List<Map<String, Object>> damaged(List<Map<String, Object>> events, Random random) {
        Map<Object, Integer> fates = new HashMap<>();
        boolean isCoarse = random.nextBoolean();
        List<Map<String, Object>> left = new ArrayList<>();
        for (Map<String, Object> event : events) {
            int fate = fates.computeIfAbsent(event.get("type"), type -> random.nextInt(8));
            if (fate == 0 || fate == 1 && random.nextInt(4) == 0) {
                continue;
            }
            Map<String, Object> seen = new LinkedHashMap<>(event);
            if (isCoarse) {
                seen.replaceAll((field, value) -> field.matches("ts|at") ? coarse(value) : value);
            }
            left.add(seen);
        }
        return left;
    }

    private static String coarse(Object time) {
        return time.toString().substring(0, 21) + "00000Z";
    }

    private static List<String> unsound(List<Map<String, Object>> events, Random random) {
        OutageFindings found = OutageEvents.found(events);
        Stream<Gap> ofProducers = found.outages().stream()
                .flatMap(outage -> Stream.concat(outage.partitions().stream(), Stream.ofNullable(outage.all())));
        Stream<Gap> ofConsumers = found.outages().stream()
                .flatMap(outage -> outage.consumers().stream())
                .flatMap(group -> Stream.concat(group.partitions().stream(), Stream.ofNullable(group.all())));
        for (Gap gap : Stream.concat(ofProducers, ofConsumers).toList()) {
            boolean isNegative = gap.phases().ms().values().stream().anyMatch(ms -> ms < 0);
            if (isNegative || Math.abs(gap.phases().sum() - gap.ms()) > 0.01) {
                return List.of("sum: " + gap);
            }
        }
        List<Map<String, Object>> others = mixed(events, random);
        events.stream().filter(event -> random.nextInt(3) == 0).forEach(others::add);
        List<String> once = lines(found);
        List<String> again = lines(OutageEvents.found(others));
        if (once.equals(again)) {
            return List.of();
        }
        return List.of("order or copies: "
                + once.stream().filter(line -> !again.contains(line)).toList() + "\nother: "
                + again.stream().filter(line -> !once.contains(line)).toList());
    }

    /** Returns events in another order; those of one source stay in theirs. */
    private static List<Map<String, Object>> mixed(List<Map<String, Object>> events, Random random) {
        Map<Object, Deque<Map<String, Object>>> bySource = new HashMap<>();
        for (Map<String, Object> event : events) {
            bySource.computeIfAbsent(event.get("source"), source -> new ArrayDeque<>())
                    .add(event);
        }
        List<Object> order = events.stream().map(event -> event.get("source")).collect(Collectors.toList());
        Collections.shuffle(order, random);
        return order.stream().map(source -> bySource.get(source).remove()).collect(Collectors.toList());
    }

    /** Returns the events and the tables that outages prints. */
    private static List<String> lines(OutageFindings found) {
        List<String> lines = new ArrayList<>();
        found.emitTo((type, fields) -> lines.add(type + Arrays.asList(fields)));
        lines.addAll(new OutageTable(found, OutageTable.Gaps.ALL_PARTITIONS)
                .text()
                .lines()
                .toList());
        return lines;
    }
}
