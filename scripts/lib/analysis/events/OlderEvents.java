package scripts.lib.analysis.events;

import static scripts.lib.core.parsed.RunEvent.UNKNOWN;
import static scripts.lib.core.writes.Stall.UNKNOWN_PARTITION;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.parsed.RunEvent;
import scripts.lib.core.parsed.RunEvent.Coverage;
import scripts.lib.core.parsed.RunEvent.LoadWindow;
import scripts.lib.core.parsed.RunEvent.Look;
import scripts.lib.core.parsed.RunEvent.Stall;

/** Derives what the writers and watchers of release 0.8.0 and earlier didn't record, as far as their events allow. */
final class OlderEvents {
    /** A writer's own report of a stall differs by at most this much from the stall that its sends show. */
    private static final long SAME_STALL_MICROS = 200_000;

    /** An interval that lasts this many times as long as the others contains a time in which perf didn't run. */
    private static final double MAX_INTERVAL_GROWTH = 1.5;

    /** A watcher's first events follow each other within this time. */
    private static final long FIRST_LOOK_MICROS = 1_000_000;

    /** Only these commands looked repeatedly, by default at these intervals. */
    private static final Map<String, Long> POLL_MICROS = Map.of("watch-isr", 500_000L, "watch-leaders", 100_000L);

    private final Map<RunEvent.Writer, RecordedSends> sends = new HashMap<>();
    private final Set<Stall> reportedStalls = new LinkedHashSet<>();
    private final Set<Stall> earlyStalls = new LinkedHashSet<>();
    private final Map<String, NavigableMap<Long, LoadWindow>> windowsByRun = new HashMap<>();
    private final Map<String, Long> recordsByRun = new HashMap<>();
    private final Set<String> started = new HashSet<>();
    private final Set<String> ended = new HashSet<>();
    private final Set<String> withoutAcks = new HashSet<>();

    /** Returns a name that only one process has used, or an empty string. */
    static String processOf(RunEvent event) {
        return switch (event) {
            case LoadWindow window -> window.run();
            case RunEvent.Ack ack -> ack.send().producer();
            case Coverage coverage -> coverage.writer().name();
            default -> "";
        };
    }

    /** Returns false if the event doesn't concern an older writer. */
    boolean add(RunEvent event) {
        switch (event) {
            case RunEvent.Ack ack
            when ack.send().writer().isEmpty() -> sendsOf(ack.send()).add(ack.send(), true);
            case RunEvent.SendError error ->
                error.send()
                        .filter(send -> send.writer().isEmpty() && !withoutAcks.contains(send.producer()))
                        .ifPresent(send -> sendsOf(send).add(send, false));
            case Stall stall when stall.writer().isEmpty() -> reportedStalls.add(stall);
            case RunEvent.EarlyStall early -> earlyStalls.add(early.stall());
            case LoadWindow window
            when window.recordsStalls() ->
                windowsByRun.computeIfAbsent(window.run(), _ -> new TreeMap<>()).put(window.to(), window);
            case RunEvent.LoadSummary summary
            when !summary.isSteady() -> recordsByRun.put(summary.run(), summary.records());
            case RunEvent.Producer producer -> {
                (producer.isStart() ? started : ended).add(producer.name());
                if (producer.acks().equals("0")) {
                    withoutAcks.add(producer.name());
                }
            }
            default -> {
                return false;
            }
        }

        return true;
    }

    /** The clients of the witness proxy count as one writer. */
    private RecordedSends sendsOf(RunEvent.Send send) {
        String name = send.source().equals("witness") ? send.source() : send.producer();
        return sends.computeIfAbsent(new RunEvent.Writer(name, send.partition().topic(), ""), RecordedSends::new);
    }

    /**
     * Passes on the coverage and the stalls of the older writers, and adds the doubts about them.
     *
     * @param coveredRuns the load tests that have recorded their coverage themselves
     */
    void upgradeWriters(
            Set<String> coveredRuns, Consumer<Coverage> coverages, Consumer<Stall> stalls, Set<Doubt> doubts) {
        Map<TopicPartition, NavigableMap<Long, Stall>> measured = new HashMap<>();
        Consumer<Stall> index = stall -> measured.computeIfAbsent(stall.partition(), _ -> new TreeMap<>())
                .put(stall.to(), stall);
        sends.forEach((writer, recorded) -> {
            boolean hasEnded = ended.contains(writer.name()) || !started.contains(writer.name());
            coverages.accept(recorded.replay(stalls.andThen(index), hasEnded));
        });

        // A stall of all partitions used to start at the previous acknowledgement, so the sends give it better.
        Set<String> topicsWithSends =
                sends.keySet().stream().map(RunEvent.Writer::topic).collect(Collectors.toSet());
        for (Stall stall :
                Stream.concat(reportedStalls.stream(), earlyStalls.stream()).toList()) {
            boolean hasSends = topicsWithSends.contains(stall.partition().topic());
            Collection<Stall> sameEnd = measured.getOrDefault(stall.partition(), new TreeMap<>())
                    .subMap(stall.to() - SAME_STALL_MICROS, stall.to() + SAME_STALL_MICROS)
                    .values();
            boolean isMeasured = sameEnd.stream().anyMatch(other -> other.from() <= stall.from() + SAME_STALL_MICROS);
            boolean isOpen = earlyStalls.contains(stall) && hasSends && sameEnd.isEmpty();
            if (!isMeasured && !(hasSends && stall.partition().partition() < 0 && stall.ended() && !isOpen)) {
                stalls.accept(new Stall("", stall.partition(), stall.from(), stall.to(), stall.ended() && !isOpen));
            }
        }

        windowsByRun.forEach((run, windows) -> {
            if (!coveredRuns.contains(run)) {
                upgradeLoadTest(run, List.copyOf(windows.values()), coverages, doubts);
            }
        });
        if (!started.containsAll(ended)) {
            doubts.add(Doubt.MISSING_LINES);
        }
        if (!ended.containsAll(started)) {
            doubts.add(Doubt.UNFINISHED_WRITER);
        }
    }

    /** An interval shows that perf was sending, but not to which partitions. */
    private void upgradeLoadTest(
            String run, List<LoadWindow> windows, Consumer<Coverage> coverages, Set<Doubt> doubts) {
        if (windows.stream().mapToDouble(LoadWindow::records).sum() < recordsByRun.getOrDefault(run, 0L)) {
            doubts.add(Doubt.MISSING_LINES);
        }

        // The last interval ends early.
        long usualMicros = windows.stream()
                .limit(Math.max(1, windows.size() - 1))
                .mapToLong(window -> window.to() - window.from())
                .min()
                .orElseThrow();
        var writer = new RunEvent.Writer(run, "", run);
        for (int i = 0; i < windows.size(); i++) {
            LoadWindow window = windows.get(i);
            boolean isRegular = window.to() - window.from() <= MAX_INTERVAL_GROWTH * usualMicros;
            long[] spans = isRegular && window.records() > 0
                    ? new long[] {UNKNOWN_PARTITION, window.from(), window.to()}
                    : new long[0];
            boolean isLast = i == windows.size() - 1 && recordsByRun.containsKey(run);
            long slowest = Math.round(window.latency().max() * 1000);
            coverages.accept(
                    new Coverage(writer, i + 1, isLast, window.from(), window.to(), 0, slowest, 0, spans, List.of()));
        }
    }

    /**
     * Returns a function that tells when an older watcher had last seen the previous state. A watcher reports
     * everything at its start, and only changes afterwards, so an event that repeats a state marks another start.
     *
     * @param sightings in chronological order
     */
    static ToLongFunction<Look> previousLooks(Collection<RunEvent.Sighting> sightings) {
        Map<String, NavigableSet<Long>> startsBySource = new HashMap<>();
        Map<List<Object>, Object> states = new HashMap<>();
        Set<Look> untimed = new HashSet<>();
        for (RunEvent.Sighting sighting : sightings) {
            String source = sighting.look().source();
            NavigableSet<Long> starts =
                    startsBySource.computeIfAbsent(source, _ -> new TreeSet<>(Set.of(sighting.at())));
            boolean isRepeated = switch (sighting) {
                case RunEvent.Controller seen -> {
                    // A watcher that asks the brokers can miss an election for a long time.
                    if (!seen.isTimed()) {
                        untimed.add(seen.look());
                    }
                    yield isRepeat(states, List.of(source), seen.node() + "/" + seen.epoch()) && seen.node() >= 0;
                }
                case RunEvent.Node seen -> isRepeat(states, List.of(source, seen.ids()), seen.state());
                case RunEvent.Leader _, RunEvent.Isr _, RunEvent.VoterBack _ -> false;
            };
            if (isRepeated) {
                starts.add(sighting.at());
            }
        }

        return look -> {
            Long pollMicros = POLL_MICROS.get(look.source());
            boolean isUnknown = pollMicros == null
                    || untimed.contains(look)
                    || !startsBySource
                            .get(look.source())
                            .subSet(look.at() - FIRST_LOOK_MICROS, look.at() + FIRST_LOOK_MICROS)
                            .isEmpty();
            return isUnknown ? UNKNOWN : look.at() - pollMicros;
        };
    }

    private static boolean isRepeat(Map<List<Object>, Object> states, List<Object> subject, Object state) {
        return state.equals(states.put(subject, state));
    }
}
