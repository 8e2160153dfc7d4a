package scripts.lib.analysis.outage;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import scripts.lib.core.events.Event;
import scripts.lib.core.parsed.RunEvent.GivenUp;

/** The records that a producer has given up on. Each belongs to the latest fault before it failed. */
public record AbandonedRecords(Collection<GivenUp> all, List<Outage> outages) {
    /** Returns the records of a fault. Without one, returns those that failed before the first fault. */
    public List<GivenUp> of(Optional<Outage> outage) {
        long from = outage.map(AbandonedRecords::startOf).orElse(Long.MIN_VALUE);
        long until = outages.stream()
                .mapToLong(AbandonedRecords::startOf)
                .filter(start -> start > from)
                .min()
                .orElse(Long.MAX_VALUE);
        return all.stream()
                .filter(each -> each.at() >= from && each.at() < until)
                .toList();
    }

    static long count(Collection<GivenUp> records) {
        return records.stream().mapToLong(GivenUp::records).sum();
    }

    private static long startOf(Outage outage) {
        return Event.micros(outage.fault().applied());
    }
}
