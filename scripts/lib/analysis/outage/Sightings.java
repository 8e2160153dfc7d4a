package scripts.lib.analysis.outage;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;
import scripts.lib.analysis.events.RunEvidence;
import scripts.lib.core.parsed.RunEvent;

/** What the watchers saw, in chronological order. */
final class Sightings {
    final List<RunEvent.Leader> leaders;
    final List<RunEvent.Isr> isrs;

    /** The voters that aren't brokers. The set is empty if the brokers vote, or if no watcher names the voters. */
    final Set<Integer> dedicatedControllers = new HashSet<>();

    final Set<Integer> brokers = new HashSet<>();
    final Set<Integer> nodes = new HashSet<>();
    private final List<RunEvent.Sighting> all;
    private final ToLongFunction<RunEvent.Look> previousLooks;

    Sightings(RunEvidence.Facts facts) {
        all = facts.sightings();
        previousLooks = facts.previousLooks();
        leaders = ofType(RunEvent.Leader.class);
        isrs = ofType(RunEvent.Isr.class);

        leaders.forEach(seen -> nodes.addAll(seen.replicas()));
        isrs.forEach(seen -> brokers.addAll(seen.members().brokers()));
        isrs.forEach(seen -> dedicatedControllers.addAll(seen.members().controllers()));
        nodes.addAll(brokers);
        nodes.addAll(dedicatedControllers);
    }

    <T extends RunEvent.Sighting> List<T> ofType(Class<T> type) {
        return all.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** Returns when the watcher had last seen the state that this one has replaced, or Long.MIN_VALUE. */
    long previousLook(RunEvent.Sighting sighting) {
        return previousLooks.applyAsLong(sighting.look());
    }

    /** Returns the time of a command's last sighting, or Long.MIN_VALUE. */
    long lastOf(String source) {
        return all.reversed().stream()
                .filter(seen -> seen.look().source().equals(source))
                .mapToLong(RunEvent.Sighting::at)
                .findFirst()
                .orElse(Long.MIN_VALUE);
    }
}
