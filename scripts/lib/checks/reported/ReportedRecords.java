package scripts.lib.checks.reported;

import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.util.Guarantee;

/** Collects the record IDs that a pattern finds in a program's output, and counts how often each is reported. */
public final class ReportedRecords {
    static final long UNKNOWN_TIME = 0;

    private static final int MAX_DISPLAY_LENGTH = 100;

    /** A record ID that the program reported at least once. */
    static final class ReportedRecord {
        final String id;

        /** The IDs are numbered from zero, in the order of their first report. */
        final int index;

        final long firstLineNumber;

        /** The time of the first report in epoch milliseconds, or {@link #UNKNOWN_TIME}. */
        final long firstReportedAtMs;

        int timesReported;

        private ReportedRecord(String id, int index, long firstLineNumber, long firstReportedAtMs) {
            this.id = id;
            this.index = index;
            this.firstLineNumber = firstLineNumber;
            this.firstReportedAtMs = firstReportedAtMs;
        }
    }

    /** The guarantee that the program claims for these records. */
    public Guarantee guarantee = Guarantee.AT_LEAST_ONCE;

    /** The group whose consumers print the matching lines, if the user has named one. */
    public Optional<String> group = Optional.empty();

    /** The topics in which the records belong. It is empty if the user hasn't named any. */
    public Set<String> intendedTopics = Set.of();

    private final String option;
    private final Pattern pattern;
    private final Map<String, ReportedRecord> recordsById = new LinkedHashMap<>();
    private final List<ReportedRecord> possiblyCutOff = new ArrayList<>();
    private final Set<String> partlyReadReasons = new LinkedHashSet<>();
    private final Set<String> destroyedLineReasons = new LinkedHashSet<>();
    private boolean isCollecting = true;
    private long lineCount;
    private String lastNonBlankLine = "";

    /**
     * @param option the name of the option that supplied the pattern, for use in messages
     * @param pattern matches a report; the first group that takes part in the match is the record's ID
     */
    public ReportedRecords(String option, Pattern pattern) {
        requireCapturingGroup(option, pattern);
        this.option = option;
        this.pattern = pattern;
    }

    public static void requireCapturingGroup(String option, Pattern pattern) {
        Cli.require(
                pattern.matcher("").groupCount() > 0,
                "The " + option + " pattern '" + pattern + "' has no capturing group. Put parentheses"
                        + " around the record's ID, as in 'order (\\S+) stored'.");
    }

    /**
     * Searches one line of output. Returns true if the line reports at least one record.
     *
     * @param printedAtMs when the line was printed in epoch milliseconds, or {@link #UNKNOWN_TIME}
     * @param isTerminated false if the input ended before the line break
     */
    synchronized boolean acceptLine(String line, long printedAtMs, boolean isTerminated) {
        if (!isCollecting) {
            return false;
        }

        lineCount++;
        if (!line.isBlank()) {
            lastNonBlankLine = line.strip();
        }

        boolean reportsRecord = false;
        Matcher matcher = pattern.matcher(line);
        while (matcher.find()) {
            int group = RecordId.firstCapturedGroup(matcher);
            if (group < 0) {
                continue;
            }

            reportsRecord = true;
            ReportedRecord record = recordsById.computeIfAbsent(
                    normalize(matcher.group(group)),
                    id -> new ReportedRecord(id, recordsById.size(), lineCount, printedAtMs));
            record.timesReported++;
            if (!isTerminated && matcher.end(group) == line.length() && record.timesReported == 1) {
                possiblyCutOff.add(record);
            }
        }
        return reportsRecord;
    }

    /** An accented letter can be one character or two, and a tool that handles the log may convert between them. */
    private static String normalize(String id) {
        return Normalizer.normalize(LenientText.simplify(id), Normalizer.Form.NFC);
    }

    /** Ignores all further lines, so that a reader that is still running can't change the records during a check. */
    synchronized void stopCollecting() {
        isCollecting = false;
    }

    /** Records that some of the program's output wasn't searched, which makes every check of it incomplete. */
    synchronized void markPartlyRead(String reason) {
        partlyReadReasons.add(reason);
    }

    synchronized List<String> partlyReadReasons() {
        return List.copyOf(partlyReadReasons);
    }

    /** Records that lines may have been destroyed before they could be read, without leaving a trace. */
    synchronized void markLinesDestroyed(String reason) {
        destroyedLineReasons.add(reason);
    }

    synchronized List<String> destroyedLineReasons() {
        return List.copyOf(destroyedLineReasons);
    }

    /** Returns the IDs at the very end of an input without a final line break. They may be the start of a longer ID. */
    List<ReportedRecord> possiblyCutOff() {
        return possiblyCutOff;
    }

    /** Returns the number of distinct IDs that the program reported. */
    public synchronized long count() {
        return recordsById.size();
    }

    /** Returns the records in the order of their first report. */
    Collection<ReportedRecord> all() {
        return recordsById.values();
    }

    /** Returns the time of each ID's first report in epoch milliseconds, in the order of those reports. */
    public synchronized Map<String, Long> firstReportTimesMs() {
        Map<String, Long> timesById = new LinkedHashMap<>();
        recordsById.values().forEach(record -> timesById.put(record.id, record.firstReportedAtMs));
        return timesById;
    }

    /** Returns null if the program never reported the ID. */
    ReportedRecord find(String id) {
        return recordsById.get(normalize(id));
    }

    /** Returns the message for a pattern that matched no line. It quotes the last line to help with the pattern. */
    String describeNoMatches() {
        String lastLine = lastNonBlankLine.isEmpty() ? "" : ", ending with '" + abbreviate(lastNonBlankLine) + "'";
        return "the " + option + " pattern '" + pattern + "' matches nothing in the program's output ("
                + Quantity.plain(lineCount, "line") + lastLine + ")";
    }

    static String abbreviate(String text) {
        return text.length() <= MAX_DISPLAY_LENGTH ? text : text.substring(0, MAX_DISPLAY_LENGTH) + "...";
    }
}
