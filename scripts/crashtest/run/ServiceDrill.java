package scripts.crashtest.run;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import scripts.crashtest.app.live.AppSession;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.history.HistoryFile;
import scripts.crashtest.history.Period;
import scripts.lib.analysis.outage.OutageAnalysis;
import scripts.lib.analysis.outage.Wait;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.events.Event;
import scripts.lib.experiments.drill.ServiceAdvice;
import scripts.lib.experiments.drill.ServiceAdvice.Paragraph;
import scripts.lib.experiments.drill.SettingsTrial;
import scripts.lib.experiments.drill.ShippedCluster;
import scripts.lib.experiments.drill.ShippedFile;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.Rig;

/** Makes the cluster and its faults those of the user's system, and explains the stalls that were too long. */
final class ServiceDrill {
    private static final long MICROS_PER_MS = 1_000;

    private final LabJournal journal;
    private final SettingsTrial trial;
    private final HistoryFile history;

    private record Delay(int period, Paragraph paragraph) {}

    ServiceDrill(Rig rig, HistoryFile history) {
        journal = rig.journal();
        this.history = history;
        trial = new SettingsTrial(rig, () -> history.accept(new Entry.Note(journal.text("failover.only-paused"))));
    }

    /** Call this once the cluster is up. Returns sentences about what the run has taken from the user's files. */
    List<String> adopt(ExperimentCluster cluster, List<ShippedFile> files, ShippedCluster shipped) throws IOException {
        int brokers = cluster.roles().brokers().size();
        journal.controllerSettings = SettingsTrial.controllerSettings(cluster);
        journal.topicReplicas = OptionalInt.of(
                shipped.topicReplicas(brokers).orElse(cluster.roles().replicas()));
        return trial.describeSetup(files, shipped);
    }

    Optional<Duration> limitOfClientWaits(Optional<Duration> maxStall) {
        return maxStall.flatMap(trial::limitOfClientWaits);
    }

    /** Records one paragraph for each cause, starting with the one that took the most time. */
    void recordAdvice(Path events, AppSession session) {
        List<Period> missed = history.read().periods().stream()
                .filter(period -> findMiss(period).isPresent())
                .toList();
        if (missed.isEmpty()) {
            return;
        }

        var advice = new ServiceAdvice(
                OutageAnalysis.of(events.toFile()).outages(), session.namedClients(), session.longWaits(), journal);
        missed.stream()
                .flatMap(period ->
                        explain(period, advice).stream().map(paragraph -> new Delay(period.number, paragraph)))
                .sorted(Comparator.comparing(delay -> -delay.paragraph.ms()))
                .collect(Collectors.groupingBy(
                        delay -> delay.paragraph.advice(), LinkedHashMap::new, Collectors.toList()))
                .values()
                .forEach(this::recordParagraph);
        if (journal.machine.isOverloaded()) {
            history.accept(new Entry.Note(journal.text("change.overloaded")));
        }
    }

    private static Optional<Entry.NodeFailure> findMiss(Period period) {
        return period.all(Entry.NodeFailure.class).stream()
                .filter(failure -> failure.limitMs()
                        .filter(limit -> failure.leastMs() > limit)
                        .isPresent())
                .findFirst();
    }

    private static List<Paragraph> explain(Period period, ServiceAdvice advice) {
        Entry.NodeFailure miss = findMiss(period).orElseThrow();
        if (period.all(Entry.Instance.class).stream()
                .anyMatch(change -> change.state().equals(Entry.Instance.EXITED))) {
            return List.of(advice.explainExit(miss.leastMs()));
        }

        long fromMicros = Event.micros(miss.stalledAt());
        Wait stall = new Wait(
                fromMicros,
                fromMicros + miss.leastMs() * MICROS_PER_MS,
                period.end().isPresent());
        return advice.explain(
                period.start.at(), stall, Duration.ofMillis(miss.limitMs().orElseThrow()));
    }

    private void recordParagraph(List<Delay> longestFirst) {
        List<Integer> periods =
                longestFirst.stream().map(Delay::period).distinct().sorted().toList();
        String faults = (periods.size() == 1 ? "Fault " : "Faults ")
                + periods.stream().map(String::valueOf).collect(Collectors.joining(", "));
        Paragraph longest = longestFirst.getFirst().paragraph;
        history.accept(new Evidence.StallAdvice(periods, faults + ": " + longest.sentence() + " " + longest.advice()));
    }
}
