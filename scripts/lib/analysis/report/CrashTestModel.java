package scripts.lib.analysis.report;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import scripts.lib.checks.app.Judgement;
import scripts.lib.checks.app.VerdictFields;
import scripts.lib.checks.history.HistoryFile;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.EventFields;

/** Collects the events of a crash test for its report. Times are in microseconds. */
final class CrashTestModel {
    private static final int MAX_SAMPLES = 2_000;
    private static final int MAX_INSTANCE_CHANGES = 2_000;

    record Sample(long time, long input, long output, long lag) {}

    record InstanceChange(long time, String state) {}

    final List<Sample> samples = new ArrayList<>();
    final SortedMap<Integer, List<InstanceChange>> instances = new TreeMap<>();
    Optional<CrashTestResult> result = Optional.empty();

    private int instanceChanges;

    void onProgress(Event event) {
        samples.add(new Sample(event.time(), event.whole("input"), event.whole("output"), event.whole("lag")));
        if (samples.size() > MAX_SAMPLES) {
            // Of each two samples, the one with the higher lag stays, so that no peak disappears.
            for (int i = 0; i + 1 < samples.size(); i++) {
                samples.remove(samples.get(i).lag < samples.get(i + 1).lag ? i : i + 1);
            }
        }
    }

    void onInstance(Event event) {
        if (instanceChanges++ < MAX_INSTANCE_CHANGES) {
            instances
                    .computeIfAbsent(event.id("instance"), number -> new ArrayList<>())
                    .add(new InstanceChange(event.time(), event.text("state")));
        }
    }

    void onVerdict(Event event) {
        CrashTestResult candidate = new CrashTestResult(event);

        // These calls throw if the event is damaged, so that the rest of the report can still be shown.
        candidate.verdict();
        candidate.table();
        candidate.crashPointTable();
        candidate.examples(0);
        result = Optional.of(candidate);
    }

    /**
     * Replaces the stored verdict with the one that follows from the run's history. Returns the stored last line if it
     * differs.
     */
    Optional<String> recompute(Path directory) {
        EventFields fields = VerdictFields.of(new Judgement(HistoryFile.read(directory)));
        Optional<CrashTestResult> stored = result;
        stored.flatMap(CrashTestResult::repeatCommand).ifPresent(command -> fields.with("repeat", command));

        CrashTestResult recomputed = new CrashTestResult(new Event(fields.asMap()));
        result = Optional.of(recomputed);
        return stored.map(CrashTestResult::sentence).filter(sentence -> !sentence.equals(recomputed.sentence()));
    }
}
