package scripts.lib.teaching.grade;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import scripts.lib.checks.verdict.Check;
import scripts.lib.core.cli.Markdown;
import scripts.lib.core.events.Event;
import scripts.lib.core.os.ChecksumFile;

/** Checks a run's checksums, and compares its ledgers, notebooks and report with its events and its verdict. */
final class FileConsistencyCheck {
    /** If a notebook lacks more lines than this, the rest are only counted. */
    private static final int MAX_QUOTED_LINES = 3;

    private final Path directory;
    private final EventSummary events;
    private final List<Remark> remarks = new ArrayList<>();

    private FileConsistencyCheck(Path directory, EventSummary events) {
        this.directory = directory;
        this.events = events;
    }

    /** Returns the problems found. The verdict is the content of verdict.json, if the run has that file. */
    static List<Remark> run(Path directory, EventSummary events, Optional<Event> verdict) throws IOException {
        FileConsistencyCheck check = new FileConsistencyCheck(directory, events);
        check.checkChecksums();
        check.checkLedger();
        check.checkLoadLedger();
        check.checkOutageTimes();
        if (verdict.isPresent()) {
            check.checkNotebook(RunFiles.NOTEBOOK, verdict.get());
            check.checkNotebook(RunFiles.JUPYTER_NOTEBOOK, verdict.get());
            check.checkReport(verdict.get());
        }
        return check.remarks;
    }

    private void checkChecksums() throws IOException {
        Map<String, String> checksums = ChecksumFile.read(directory);
        for (String name : ChecksumFile.findChanged(directory, checksums, RunFiles.IMMUTABLE)) {
            remarks.add(Remark.disagrees("changed", name));
        }
        for (String name : ChecksumFile.findChanged(directory, checksums, RunFiles.EDITABLE)) {
            remarks.add(Remark.note("edited", name));
        }

        for (String name : checksums.keySet()) {
            if (shouldReportIfMissing(name) && !Files.exists(directory.resolve(name))) {
                remarks.add(Remark.missing("file", name));
            }
        }
        if (checksums.isEmpty()) {
            remarks.add(Remark.note("no-sums"));
        }
    }

    /** Other checks report a missing ledger or verdict, and files that grading doesn't read may be absent. */
    private static boolean shouldReportIfMissing(String name) {
        boolean isReportedElsewhere = name.equals(RunFiles.LEDGER) || name.equals(RunFiles.VERDICT);
        return !isReportedElsewhere && (RunFiles.IMMUTABLE.contains(name) || RunFiles.EDITABLE.contains(name));
    }

    private void checkLedger() throws IOException {
        LedgerSummary ledger =
                LedgerSummary.read(directory.resolve(RunFiles.LEDGER)).orElse(null);
        if (ledger == null) {
            // A manual run has no verdict.json, so without a ledger its events can't be compared with anything.
            if (events.hasAcks() || events.steps.isEmpty()) {
                remarks.add(Remark.missing("file", RunFiles.LEDGER));
            }
            return;
        }
        if (!ledger.isFromBuiltInProducer()) {
            return;
        }

        EventSummary.Producer producer = events.producers.get(ledger.producer);
        if (producer == null) {
            String otherProducers = Event.shortened(String.join(", ", events.producers.keySet()));
            remarks.add(Remark.disagrees("producer", ledger.producer, otherProducers));
            return;
        }

        boolean hasProducerFinished = ledger.hasExactTotal() && producer.acknowledged >= 0;
        if (hasProducerFinished) {
            compareAcks(ledger, producer);
        }
        compareTotalWithChecks(RunFiles.LEDGER, ledger, events.checks(Check.DELIVERY));
    }

    private void compareAcks(LedgerSummary ledger, EventSummary.Producer producer) {
        if (ledger.acknowledged != producer.acknowledged) {
            remarks.add(Remark.disagrees("ledger-count", RunFiles.LEDGER, ledger.acknowledged, producer.acknowledged));
        }
        Optional<Long> difference = ledger.acks.firstDifference(producer.acks);
        difference.ifPresent(sequence -> remarks.add(Remark.disagrees("ack", sequence)));
    }

    private void checkLoadLedger() throws IOException {
        LedgerSummary.read(directory.resolve(RunFiles.LOAD_LEDGER))
                .ifPresent(ledger -> compareTotalWithChecks(RunFiles.LOAD_LEDGER, ledger, events.checks(Check.LOAD)));
    }

    /** At least one delivery check must have counted as many acknowledged records as the ledger. */
    private void compareTotalWithChecks(String fileName, LedgerSummary ledger, List<Event> checks) {
        List<Long> totals = checks.stream()
                .filter(check -> check.has("acknowledged"))
                .map(check -> check.whole("acknowledged"))
                .toList();
        if (ledger.hasExactTotal() && !totals.isEmpty() && !totals.contains(ledger.acknowledged)) {
            remarks.add(Remark.disagrees("ledger-count", fileName, ledger.acknowledged, totals.get(0)));
        }
    }

    /** Every outage event must match the time of a fault to the microsecond. */
    private void checkOutageTimes() {
        Set<Long> faultTimesMicros = new HashSet<>();
        for (Event fault : events.faults) {
            faultTimesMicros.add(fault.at());
            faultTimesMicros.add(fault.time());
        }

        if (!faultTimesMicros.containsAll(events.outageTimesMicros)) {
            remarks.add(Remark.disagrees("fault"));
        }
    }

    /** Students may add text to a notebook, but it must still contain all output of the run. */
    private void checkNotebook(String fileName, Event verdict) throws IOException {
        StoredText notebook = StoredText.read(directory.resolve(fileName)).orElse(null);
        if (notebook == null) {
            return;
        }

        String verdictText = verdict.has("text") ? String.valueOf(verdict.value("text")) : "";
        boolean containsVerdict =
                notebook.containsSentence(verdictText) || notebook.containsSentence(Markdown.sentence(verdictText));
        if (!containsVerdict) {
            remarks.add(Remark.disagrees("last-line", fileName, Event.shortened(verdictText)));
        }

        checkStepOutput(fileName, notebook, verdict.objects("steps"));
    }

    private void checkStepOutput(String fileName, StoredText notebook, List<Event> steps) {
        int missingLines = 0;
        for (int i = 0; i < steps.size(); i++) {
            // Runs of 0.5.0 to 0.7.0 stored the notebook's own wording of the lines.
            Event step = steps.get(i);
            for (Object value : step.list(step.has("notebookLines") ? "notebookLines" : "lines")) {
                String line = String.valueOf(value);
                if (notebook.containsLine(line)) {
                    continue;
                }
                missingLines++;
                if (missingLines <= MAX_QUOTED_LINES) {
                    remarks.add(Remark.disagrees("line", fileName, i + 1, Event.shortened(line)));
                }
            }
        }

        if (missingLines > MAX_QUOTED_LINES) {
            remarks.add(Remark.disagrees("lines", fileName, missingLines - MAX_QUOTED_LINES));
        }
    }

    private void checkReport(Event verdict) throws IOException {
        Optional<String> shown =
                StoredText.read(directory.resolve(RunFiles.REPORT)).flatMap(StoredText::reportVerdict);
        String expected = verdict.text("verdict", "");
        if (shown.isPresent() && !shown.get().equals(expected)) {
            remarks.add(Remark.disagrees("page", RunFiles.REPORT, shown.get(), expected));
        }
    }
}
