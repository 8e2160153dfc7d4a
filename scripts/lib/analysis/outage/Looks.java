package scripts.lib.analysis.outage;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Knows when each watcher began to look at the cluster. Whatever it saw first had happened at some time before.
 *
 * <p>A watcher reports everything at its start, and only changes afterwards. An event that repeats a state therefore
 * marks another start.
 */
final class Looks {
    /** A watcher's first events follow each other within this time. */
    private static final long FIRST_LOOK_MICROS = 1_000_000;

    static final String KILL_NODE = "kill-node";

    /** These commands look only once. */
    private static final Set<String> SINGLE_LOOKS = Set.of("find-controller", KILL_NODE);

    /** The state is empty if a watcher may repeat it without starting again. */
    private record Observation(String source, Object subject, Optional<Object> state, long at) {}

    private final Set<Observation> observations = new HashSet<>();
    private final Map<Long, String> sourcesByTime = new HashMap<>();
    private final Map<String, NavigableSet<Long>> timesBySource = new HashMap<>();
    private final Map<String, NavigableSet<Long>> startsBySource = new HashMap<>();

    void add(String source, Object subject, Optional<Object> state, long at) {
        observations.add(new Observation(source, subject, state, at));
        sourcesByTime.put(at, source);
        timesBySource.computeIfAbsent(source, unused -> new TreeSet<>()).add(at);
        startsBySource.clear();
    }

    /**
     * Returns since when nobody had been looking, if a watcher saw a change at its first look. That is never earlier
     * than the fault.
     */
    Optional<Long> blindSince(long faultAt, long seenAt) {
        String source = sourcesByTime.get(seenAt);
        if (source == null) {
            return Optional.empty();
        }

        NavigableSet<Long> starts = startsBySource.computeIfAbsent(source, this::findStarts);
        Long start = starts.ceiling(Math.max(faultAt, seenAt - FIRST_LOOK_MICROS));
        if (start == null || start > seenAt) {
            return Optional.empty();
        }

        Long lastLook = timesBySource.get(source).lower(start - FIRST_LOOK_MICROS);
        return Optional.of(lastLook == null ? faultAt : Math.max(faultAt, lastLook));
    }

    private NavigableSet<Long> findStarts(String source) {
        List<Observation> inOrder = observations.stream()
                .filter(observation -> observation.source.equals(source))
                .sorted(Comparator.comparingLong(Observation::at))
                .toList();

        NavigableSet<Long> starts = new TreeSet<>(List.of(inOrder.get(0).at));
        Map<Object, Object> states = new HashMap<>();
        for (Observation observation : inOrder) {
            boolean isRepeated = observation
                    .state
                    .filter(state -> state.equals(states.put(observation.subject, state)))
                    .isPresent();
            if (isRepeated || SINGLE_LOOKS.contains(source)) {
                starts.add(observation.at);
            }
        }
        return starts;
    }
}
