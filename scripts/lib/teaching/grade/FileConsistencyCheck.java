package scripts.lib.teaching.grade;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.*;
import scripts.lib.core.cli.Markdown;
import scripts.lib.core.events.Event;
import scripts.lib.core.os.ChecksumFile;

/** Compares the other files of a run with its stream and its verdict. */
final class FileConsistencyCheck {
    private static final int MOST_LINES = 3;

    private final Path folder;
    private final EventSummary stream;
    private final List<Remark> remarks = new ArrayList<>();

    private FileConsistencyCheck(Path folder, EventSummary stream) {
        this.folder = folder;
        this.stream = stream;
    }

    static List<Remark> of(Path folder, EventSummary stream, Optional<Event> verdict) throws IOException {
        FileConsistencyCheck agreement = new FileConsistencyCheck(folder, stream);
        agreement.sums();
        agreement.ledger();
        agreement.load();
        agreement.faults();
        if (verdict.isPresent()) {
            agreement.notebook(RunFiles.NOTEBOOK, verdict.get());
            agreement.notebook(RunFiles.JUPYTER, verdict.get());
            agreement.page(verdict.get());
        }
        return agreement.remarks;
    }

    private void sums() throws IOException {
        Map<String, String> noted = ChecksumFile.noted(folder);
        for (String name : ChecksumFile.changed(folder, noted, RunFiles.RECORDED)) {
            remarks.add(Remark.disagrees("changed", name));
        }
        for (String name : ChecksumFile.changed(folder, noted, RunFiles.EDITED)) {
            remarks.add(Remark.note("edited", name));
        }
        for (String name : noted.keySet()) {
            if (isLookedAt(name) && !Files.exists(folder.resolve(name))) {
                remarks.add(Remark.missing("file", name));
            }
        }
        if (noted.isEmpty()) {
            remarks.add(Remark.note("no-sums"));
        }
    }

    /** Returns whether nobody else says that a file is missing. */
    private static boolean isLookedAt(String name) {
        boolean isNeeded = name.equals(RunFiles.LEDGER) || name.equals(RunFiles.VERDICT);
        return !isNeeded && (RunFiles.RECORDED.contains(name) || RunFiles.EDITED.contains(name));
    }

    // ---- Ledgers ----

    private void ledger() throws IOException {
        Optional<LedgerFacts> read = LedgerFacts.read(folder.resolve(RunFiles.LEDGER));
        if (read.isEmpty()) {
            if (stream.hasAcks()) {
                remarks.add(Remark.missing("file", RunFiles.LEDGER));
            }
            return;
        }
        LedgerFacts ledger = read.get();
        if (!ledger.isOfLab()) {
            return;
        }
        EventSummary.Producer producer = stream.producers.get(ledger.producer);
        if (producer == null) {
            String others = Event.shortened(String.join(", ", stream.producers.keySet()));
            remarks.add(Remark.disagrees("producer", ledger.producer, others));
            return;
        }
        boolean hasEnded = ledger.isCounted() && producer.acknowledged >= 0;
        if (hasEnded && ledger.acknowledged != producer.acknowledged) {
            remarks.add(Remark.disagrees("ledger-count", RunFiles.LEDGER, ledger.acknowledged, producer.acknowledged));
        }
        Optional<Long> difference = hasEnded ? ledger.acks.firstDifference(producer.acks) : Optional.empty();
        difference.ifPresent(sequence -> remarks.add(Remark.disagrees("ack", sequence)));
        checked(RunFiles.LEDGER, ledger, stream.checks("verdict"));
    }

    private void load() throws IOException {
        Optional<LedgerFacts> load = LedgerFacts.read(folder.resolve(RunFiles.LOAD_LEDGER));
        load.ifPresent(ledger -> checked(RunFiles.LOAD_LEDGER, ledger, stream.checks("load-verdict")));
    }

    /** Compares what a ledger has with what was checked of it. */
    private void checked(String name, LedgerFacts ledger, List<Event> checks) {
        List<Long> counted = checks.stream()
                .filter(check -> check.has("acknowledged"))
                .map(check -> check.whole("acknowledged"))
                .toList();
        if (ledger.isCounted() && !counted.isEmpty() && !counted.contains(ledger.acknowledged)) {
            remarks.add(Remark.disagrees("ledger-count", name, ledger.acknowledged, counted.get(0)));
        }
    }

    /** Each outage that the lab has taken apart is that of a fault, to the microsecond. */
    private void faults() {
        Set<Long> known = new HashSet<>();
        for (Event fault : stream.faults) {
            known.addAll(List.of(fault.at(), fault.time()));
        }
        boolean isMoved = !known.containsAll(stream.outages);
        if (isMoved) {
            remarks.add(Remark.disagrees("fault"));
        }
    }

    // ---- What people read ----

    /** A student may write into the notebook; what the run printed stays in it. */
    private void notebook(String name, Event verdict) throws IOException {
        Optional<StoredText> notebook = StoredText.read(folder.resolve(name));
        if (notebook.isEmpty()) {
            return;
        }
        String text = verdict.has("text") ? "" + verdict.value("text") : "";
        boolean isSaid = notebook.get().says(text) || notebook.get().says(Markdown.sentence(text));
        if (!isSaid) {
            remarks.add(Remark.disagrees("last-line", name, Event.shortened(text)));
        }
        int missing = 0;
        List<Event> steps = verdict.objects("steps");
        for (int i = 0; i < steps.size(); i++) {
            for (Object line : steps.get(i).list("lines")) {
                if (notebook.get().has("" + line)) {
                    continue;
                }
                if (missing++ < MOST_LINES) {
                    remarks.add(Remark.disagrees("line", name, i + 1, Event.shortened("" + line)));
                }
            }
        }
        if (missing > MOST_LINES) {
            remarks.add(Remark.disagrees("lines", name, missing - MOST_LINES));
        }
    }

    private void page(Event verdict) throws IOException {
        Optional<StoredText> page = StoredText.read(folder.resolve(RunFiles.PAGE));
        Optional<String> outcome = page.flatMap(StoredText::outcome);
        if (outcome.isPresent() && !outcome.get().equals(verdict.text("verdict", ""))) {
            remarks.add(Remark.disagrees("page", RunFiles.PAGE, outcome.get(), verdict.text("verdict", "")));
        }
    }
}
