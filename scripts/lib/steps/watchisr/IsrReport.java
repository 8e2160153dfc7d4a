package scripts.lib.steps.watchisr;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import scripts.lib.core.cli.Output;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.core.cli.StatusArea;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.kafka.AffectedPartition;
import scripts.lib.core.util.Phrases;

/** Prints the whole state for each change. A terminal shows only the news, above a view of the state. */
final class IsrReport extends IsrEvents implements AutoCloseable {
    private static final int NOTEBOOK_COLUMNS = 100;
    private static final int ONCE_TABLE_LINES = 12;

    private final Output output;
    private final StatusArea screen;
    private final long startNanos = System.nanoTime();
    private List<Recovery> reportedRecoveries = List.of();
    private int changes;
    Supplier<String> clusterId = () -> null;

    IsrReport(Output output, StatusArea screen) {
        super(output::emit);
        this.output = output;
        this.screen = screen;
        screen.colorizer = line -> StatusArea.COLOR_ENABLED ? Screen.paint(line) : line;
    }

    void printOnce(Snapshot now) {
        output.emit("isr", isrFields(now));

        Findings findings = new Findings(now);
        findings.headlineText().ifPresent(output::printSentence);
        StateText.describe(now).forEach(line -> output.printSentence(line));
        findings.notes().forEach(note -> output.printSentence(note.text()));
        if (!findings.listed.isEmpty()) {
            output.print("");
            Screen.partitionTable(findings.listed, TerminalWidth.of(output.out), ONCE_TABLE_LINES)
                    .forEach(output::print);
        }
    }

    /** An experiment's events leave these fields out, because its report derives the partitions' states itself. */
    @Override
    Map<String, Object> isrFields(Snapshot now) {
        Map<String, Object> event = super.isrFields(now);
        if (output.json || output.events != null) {
            Findings findings = new Findings(now);
            event.put("summary", findings.headlineText().orElse(""));
            event.put(
                    "partitionFaults",
                    findings.listed.stream().map(AffectedPartition::eventFields).toList());
            event.put("clusterId", clusterId.get());
            event.put("reassignments", now.reassigned().size());
            event.put("recoveries", now.recoveries());
            event.put(
                    "notShown", findings.unknowns().stream().map(Finding::text).toList());
        }
        return event;
    }

    @Override
    public void onChange(Snapshot before, Snapshot now) {
        super.onChange(before, now);
        changes += before.equals(Snapshot.EMPTY) ? 0 : 1;
        if (screen.isOn()) {
            screen.clear();
            StateText.news(before, now, screen.width()).forEach(output::print);
        } else {
            Findings findings = new Findings(now);
            List<String> parts = StateText.describe(now);
            parts.addAll(StateText.isrMoves(before, now));
            findings.headlineText().ifPresent(headline -> parts.add(0, headline));
            findings.unknowns().forEach(unknown -> parts.add(unknown.text()));
            printChange(now.ts() + " ", parts);
        }
    }

    /** A log gets one line for each change, but that is too long for the reader of a notebook. */
    private void printChange(String time, List<String> parts) {
        if (!StandardStream.isNotebookCell()) {
            output.print(time + String.join(" | ", parts));
            return;
        }

        output.print(time.strip());
        for (String part : parts) {
            TerminalWidth.wrap("  " + part, NOTEBOOK_COLUMNS).lines().forEach(output::print);
        }
    }

    @Override
    public void onSnapshot(Snapshot now) {
        super.onSnapshot(now);
        reportRecoveries(now);
        if (screen.isOn()) {
            screen.draw(new Screen(now, screen.width(), screen.height()).lines((long) seconds()));
        }
    }

    /** The number of partitions changes between the estimates too, but the state's own line covers that. */
    private void reportRecoveries(Snapshot now) {
        for (Recovery recovery : now.recoveries()) {
            boolean isKnown = reportedRecoveries.stream()
                    .anyMatch(old -> old.node() == recovery.node()
                            && old.progress() == recovery.progress()
                            && Objects.equals(old.bytes(), recovery.bytes()));
            if (!isKnown && recovery.progress() != Recovery.Progress.MEASURING) {
                output.emit("recovery", recovery);
                if (!screen.isOn()) {
                    output.print(now.ts() + " " + Findings.describe(recovery).text());
                }
            }
        }
        reportedRecoveries = now.recoveries();
    }

    void sayWhatWasChecked(Snapshot now, boolean mayHideTopics) {
        int partitions = now.total().partitions();
        if (partitions > 0) {
            String scope =
                    Phrases.countOf(now.topics().size(), "topic") + " with " + Phrases.countOf(partitions, "partition");
            String limit = " Only topics that the principal is authorized to see are included.";
            output.say("Checked %s.%s", scope, mayHideTopics ? limit : "");
        }
    }

    void sayInterrupted() {
        output.say("Watched for %.1f s and saw %s.", seconds(), Phrases.countOf(changes, "change"));
    }

    private double seconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    @Override
    public void close() {
        screen.closeKeepingContent();
    }
}
