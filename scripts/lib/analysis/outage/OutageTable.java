package scripts.lib.analysis.outage;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.*;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import scripts.lib.analysis.outage.OutageObjective.Figure;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Markdown;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.cli.TextTable;

/** Prints the moments of each outage and the phases of its gaps as tables, in the reader's language. */
public final class OutageTable {
    /** Which gaps of an outage have a row. */
    public enum Gaps {
        LONGEST,
        ALL_PARTITIONS
    }

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("HH:mm:ss.SSS").withZone(ZoneOffset.UTC);
    private static final String NONE = "-";
    private static final int LEFT_COLUMNS = 2;

    private final OutageFindings findings;
    private final Gaps gaps;
    private final Messages words;

    public OutageTable(OutageFindings findings, Gaps gaps, Messages words) {
        this.findings = findings;
        this.gaps = gaps;
        this.words = words;
    }

    public OutageTable(OutageFindings findings, Gaps gaps) {
        this(findings, gaps, Outage.ENGLISH);
    }

    private String heading(Gap.Phase phase) {
        return words.text("phase." + phase);
    }

    public String text() {
        return text(TerminalWidth.NO_LIMIT);
    }

    /** Returns a table of at most so many columns that says when each fault was over; empty without a fault. */
    public String moments(int width) {
        return findings.outages().isEmpty() ? "" : text(tables().get(0), width);
    }

    /** Returns tables of at most so many columns of a terminal, and the remarks. */
    public String text(int width) {
        StringBuilder text = new StringBuilder();
        tables().forEach(rows -> text.append(text(rows, width)).append('\n'));
        if (findings.haveConsumers()) {
            text.append(words.text("outages.consumers")).append('\n');
            text.append(text(consumers(), width)).append('\n');
        }
        remarks()
                .forEach(remark -> text.append(TerminalWidth.wrap(Cli.printable(remark), width))
                        .append('\n'));
        return text.toString();
    }

    private static String text(List<List<String>> rows, int width) {
        List<List<String>> printable =
                new ArrayList<>(rows.stream().map(OutageTable::printable).toList());
        printable.set(0, printable(upperCase(rows.get(0))));
        return TextTable.of(printable, LEFT_COLUMNS, width);
    }

    private static List<String> printable(List<String> row) {
        return row.stream().map(Cli::printable).toList();
    }

    private static List<String> upperCase(List<String> titles) {
        return titles.stream().map(title -> title.toUpperCase(Locale.ROOT)).toList();
    }

    public String markdown() {
        StringBuilder text = new StringBuilder();
        tables().forEach(rows -> text.append(Markdown.table(rows, LEFT_COLUMNS)).append('\n'));
        if (findings.haveConsumers()) {
            text.append(words.text("outages.consumers")).append("\n\n");
            text.append(Markdown.table(consumers(), LEFT_COLUMNS)).append('\n');
        }
        remarks()
                .forEach(remark ->
                        text.append("- ").append(Markdown.text(remark)).append('\n'));
        return text.toString();
    }

    // ---- What it cost the producer ----

    private List<List<List<String>>> tables() {
        if (findings.outages().isEmpty()) return List.of();
        List<List<String>> moments = new ArrayList<>(List.of(momentTitles()));
        List<List<String>> phases = new ArrayList<>(List.of(phaseTitles("gap", Gap.Phase.OF_PRODUCERS)));
        for (Outage outage : findings.outages()) {
            moments.add(momentsOf(outage));
            for (Gap gap : shown(outage.partitions(), outage.all())) {
                phases.add(phasesOf(outage, "", gap, Gap.Phase.OF_PRODUCERS));
            }
        }
        return Stream.of(moments, phases)
                .filter(rows -> rows.size() > 1)
                .map(OutageTable::withValues)
                .toList();
    }

    /** Returns a table without the columns in which no row has a value. */
    private static List<List<String>> withValues(List<List<String>> rows) {
        int[] columns = IntStream.range(0, rows.get(0).size())
                .filter(column ->
                        rows.stream().skip(1).anyMatch(row -> !row.get(column).equals(NONE)))
                .toArray();
        return rows.stream()
                .map(row -> IntStream.of(columns).mapToObj(row::get).toList())
                .toList();
    }

    private List<String> momentTitles() {
        Stream<String> names =
                Stream.of("fault", "at", "controller", "leaders", "first-ack", "last-ack", "in-sync", "longest");
        return Stream.concat(
                        Stream.of("#"),
                        names.map(name ->
                                name.equals("leaders") ? heading(Gap.Phase.LEAD) : words.text("outages." + name)))
                .toList();
    }

    private List<String> momentsOf(Outage outage) {
        Outage.Moments moments = outage.moments();
        boolean isStillDown = moments.restored() == null && moments.inSync() == null;
        return List.of(
                "" + outage.number(),
                outage.fault().in(words),
                TIME.format(outage.fault().applied()),
                elected(outage),
                after(outage, moments.led(), Figure.LEADERS),
                after(outage, moments.firstAck(), Figure.FIRST_WRITABLE),
                after(outage, moments.lastAck(), Figure.ALL_WRITABLE),
                isStillDown ? NONE : after(outage, moments.inSync(), Figure.IN_SYNC),
                cell(
                        outage.figure(Figure.STALL),
                        outage.worst() == null ? null : outage.worst().ms(),
                        "outages.seconds"));
    }

    private String elected(Outage outage) {
        Outage.Elected elected = outage.moments().elected();
        if (elected == null) return NONE;

        // An election that the fault didn't cause has no range.
        boolean isCaused = outage.figure(Figure.CONTROLLER).most() > 0;
        String when = isCaused ? after(outage, elected.at(), Figure.CONTROLLER) : after(outage, elected.at());
        return elected.epoch() == null
                ? words.text("outages.elected", elected.node(), when)
                : words.text("outages.elected-epoch", elected.node(), elected.epoch(), when);
    }

    private String after(Outage outage, Instant moment, Figure figure) {
        return cell(outage.figure(figure), outage.since(moment), "outages.after");
    }

    /**
     * Returns the observed value if the evidence allows no very different one, and the range otherwise.
     *
     * @param observedMs null if nothing was observed
     */
    private String cell(Range range, Double observedMs, String key) {
        if (range.isClose() && observedMs != null) {
            return words.text(key, Math.clamp(observedMs / 1e3, range.least() / 1e6, range.most() / 1e6));
        }
        if (range.isClose()) {
            return range.least() == 0 ? NONE : words.text(key, range.most() / 1e6);
        }
        if (range.isUnknown()) {
            return observedMs == null ? NONE : words.text(key, observedMs / 1e3) + "?";
        }
        return range.describeBounds(words, key);
    }

    private String after(Outage outage, Instant moment) {
        return moment == null ? NONE : words.text("outages.after", outage.since(moment) / 1e3);
    }

    // ---- What it cost the consumers ----

    private List<List<String>> consumers() {
        List<List<String>> rows = new ArrayList<>(List.of(phaseTitles("stall", Gap.Phase.OF_CONSUMERS)));
        rows.getFirst().add(words.text("outages.drained"));
        for (Outage outage : findings.outages()) {
            for (GroupOutage group : outage.consumers()) {
                for (Gap stall : shown(group.partitions(), group.all())) {
                    rows.add(phasesOf(outage, group.group() + ": ", stall, Gap.Phase.OF_CONSUMERS));
                    rows.getLast().add(drained(outage, group.lags().get(stall.of())));
                }
            }
        }
        return withValues(rows);
    }

    private String drained(Outage outage, GroupOutage.Lag lag) {
        boolean isStillBehind = lag.behind() && lag.drained() == null;
        return isStillBehind ? words.text("outages.not-drained") : after(outage, lag.drained());
    }

    // ---- Phases ----

    private List<Gap> shown(List<Gap> partitions, Gap all) {
        Stream<Gap> shown = partitions.stream();
        if (gaps == Gaps.LONGEST) shown = shown.max(Comparator.comparing(Gap::ms)).stream();
        return Stream.concat(shown, Stream.ofNullable(all)).toList();
    }

    private List<String> phaseTitles(String first, List<Gap.Phase> phases) {
        List<String> titles = new ArrayList<>(List.of("#", words.text("outages." + first)));
        phases.forEach(phase -> titles.add(heading(phase)));
        titles.add(words.text("outages.sum"));
        return titles;
    }

    private List<String> phasesOf(Outage outage, String of, Gap gap, List<Gap.Phase> phases) {
        String name = gap.isOfAll() ? words.text("outages.all") : gap.name();
        List<String> row = new ArrayList<>(List.of("" + outage.number(), of + name));
        phases.forEach(phase -> row.add(seconds(gap.phases().ms().get(phase))));
        row.add(seconds(gap.phases().sum()));
        return row;
    }

    private String seconds(Double ms) {
        return ms == null ? NONE : words.text("outages.seconds", ms / 1e3);
    }

    // ---- The remarks ----

    private List<String> remarks() {
        List<String> remarks = new ArrayList<>();
        for (Outage outage : findings.outages()) {
            for (Outage.Note note : outage.remarks()) {
                remarks.add(words.text("outages.remark", outage.number(), note.in(words)));
            }
        }
        remarks.addAll(generalRemarks());
        return remarks;
    }

    /** Returns the remarks that don't belong to a single fault. */
    List<String> generalRemarks() {
        List<String> remarks = new ArrayList<>();
        findings.doubts().forEach(doubt -> remarks.add(words.text(doubt.key)));
        if (findings.availability() != null) remarks.add(findings.availability().sentence(words));
        if (!findings.unattributed().isEmpty()) {
            remarks.add(unexplained(
                    "unattributed",
                    findings.unattributed(),
                    "",
                    findings.unattributed().get(0)));
        }
        if (!findings.stalls().isEmpty()) {
            OutageFindings.Stall longest = findings.stalls().get(0);
            remarks.add(unexplained("stalls", findings.stalls(), longest.group() + ": ", longest.gap()));
        }
        return remarks;
    }

    private String unexplained(String text, List<?> all, String of, Gap longest) {
        String when = TIME.format(longest.from());
        return words.text("outages." + text, all.size(), of + longest.name(), longest.ms() / 1e3, when);
    }
}
