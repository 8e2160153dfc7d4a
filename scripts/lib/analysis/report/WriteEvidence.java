package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.analysis.outage.Track;
import scripts.lib.analysis.outage.Writes;
import scripts.lib.core.events.Event;
import scripts.lib.core.parsed.RunEvent;
import scripts.lib.core.writes.Stall;

/** Tells the dashboard which writers are running, and whether their writes are acknowledged. */
final class WriteEvidence {
    /** An acknowledgement this soon after a disruption may be for a record that was replicated before it. */
    private static final long IN_FLIGHT_US = Stall.MIN_MS * 1_000;

    private final RunModel run;
    private final Writes writes;

    WriteEvidence(RunModel run) {
        this.run = run;
        writes = run.analysis().writes;
    }

    boolean isAnyRunning() {
        return writes.writers.stream().anyMatch(writer -> !writer.hasEnded());
    }

    /** Returns true if every partition that a running writer has used has acknowledged a record after this time too. */
    boolean areAllWrittenSince(long timeUs) {
        long confirmed = countWrittenSince(timeUs);
        return confirmed > 0 && confirmed == written().count();
    }

    private Stream<Track> written() {
        Set<String> topics = writes.writers.stream()
                .filter(writer -> !writer.hasEnded() || !isAnyRunning())
                .map(Writes.Writer::topic)
                .collect(Collectors.toSet());
        return writes.partitions.entrySet().stream()
                .filter(partition -> topics.contains(partition.getKey().topic()))
                .map(Map.Entry::getValue)
                .filter(track -> track.lastProgress() > 0);
    }

    private long countWrittenSince(long timeUs) {
        return written()
                .filter(track -> track.lastProgress() > timeUs + IN_FLIGHT_US)
                .count();
    }

    List<Map<String, Object>> writers() {
        return writes.writers.stream().map(this::toReportJson).toList();
    }

    private Map<String, Object> toReportJson(Writes.Writer writer) {
        Map<String, Object> json = new HashMap<>(Map.of(
                "from", run.seconds(writer.from()), "to", run.seconds(writer.to()), "hasEnded", writer.hasEnded()));
        for (RunEvent.Stall stall : writer.waiting()) {
            String field =
                    stall.partition().partition() == Stall.ALL_PARTITIONS ? "allStalledSince" : "someStalledSince";
            json.merge(field, run.seconds(stall.from()), (one, other) -> Math.min((Double) one, (Double) other));
        }

        return json;
    }

    /** Counts the partitions that accept writes despite the current disruption. The result is empty without one. */
    Optional<Map<String, Object>> despiteDisruption() {
        List<Long> disruptionsUs = new ArrayList<>();
        for (Outage outage : run.outages()) {
            if (outage.moments().restored() == null) {
                disruptionsUs.add(Event.micros(outage.fault().completed()));
            }
        }
        findControllerLossUs().ifPresent(disruptionsUs::add);

        return disruptionsUs.stream()
                .max(Long::compare)
                .map(sinceUs -> Map.of(
                        "since",
                        run.seconds(sinceUs),
                        "confirmed",
                        countWrittenSince(sinceUs),
                        "total",
                        written().count()));
    }

    /** Returns the time since which no controller has been active. Several watchers may report the same loss. */
    private Optional<Long> findControllerLossUs() {
        Optional<Long> lossUs = Optional.empty();
        for (StateChanges.Change<RunModel.Controller> change : run.controllers.inOrder()) {
            if (change.state().node() >= 0) {
                lossUs = Optional.empty();
            } else if (lossUs.isEmpty()) {
                lossUs = Optional.of(change.time());
            }
        }
        return lossUs;
    }
}
