package scripts.lib.checks.reported;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import scripts.lib.core.cli.Cli;

/** Collects the record IDs that a pattern finds in a program's output, and counts how often each is in the log. */
public final class ReportedRecords {
    static final long UNKNOWN_TIME = 0;

    private static final char ESCAPE = '\u001b';
    private static final Pattern ANSI_ESCAPE_SEQUENCE = Pattern.compile("\u001b\\[[0-9;]*[A-Za-z]");
    private static final int MAX_DISPLAY_LENGTH = 100;

    /** A record ID that the program reported at least once. */
    static final class ReportedRecord {
        final String id;
        final long firstLineNumber;

        /** The time of the first report in epoch milliseconds, or {@link #UNKNOWN_TIME}. */
        final long firstReportedAtMs;

        int timesReported;

        /** The number of records with this ID. If several topics were read, this is the highest count in one topic. */
        int timesInLog;

        private int timesInCurrentTopic;

        private ReportedRecord(String id, long firstLineNumber, long firstReportedAtMs) {
            this.id = id;
            this.firstLineNumber = firstLineNumber;
            this.firstReportedAtMs = firstReportedAtMs;
        }
    }

    private final String option;
    private final Pattern pattern;
    private final Map<String, ReportedRecord> recordsById = new LinkedHashMap<>();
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

    static void requireCapturingGroup(String option, Pattern pattern) {
        if (pattern.matcher("").groupCount() > 0) {
            return;
        }
        throw new Cli.Exit(
                Cli.USAGE,
                option + " needs a group for the record's id, as in 'order (\\S+) stored': '" + pattern
                        + "' has none.");
    }

    /**
     * Searches one line of output. Returns true if the line reports at least one record.
     *
     * @param printedAtMs when the line was printed in epoch milliseconds, or {@link #UNKNOWN_TIME}
     */
    synchronized boolean acceptLine(String line, long printedAtMs) {
        lineCount++;
        String plainText = line.indexOf(ESCAPE) < 0
                ? line
                : ANSI_ESCAPE_SEQUENCE.matcher(line).replaceAll("");
        if (!plainText.isBlank()) {
            lastNonBlankLine = plainText.strip();
        }

        boolean reportsRecord = false;
        Matcher matcher = pattern.matcher(plainText);
        while (matcher.find()) {
            String id = RecordId.firstCapturedGroup(matcher);
            if (id == null) {
                continue;
            }
            reportsRecord = true;
            ReportedRecord record =
                    recordsById.computeIfAbsent(id, key -> new ReportedRecord(key, lineCount, printedAtMs));
            record.timesReported++;
        }
        return reportsRecord;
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

    /** Counts a record of the topic that is being read. Returns false if the program never reported its ID. */
    boolean countLogRecord(String id) {
        ReportedRecord record = recordsById.get(id);
        if (record == null) {
            return false;
        }
        record.timesInCurrentTopic++;
        return true;
    }

    /** Ends the current topic. Counts aren't summed across topics, because one record may be written to several. */
    void finishTopic() {
        for (ReportedRecord record : recordsById.values()) {
            record.timesInLog = Math.max(record.timesInLog, record.timesInCurrentTopic);
            record.timesInCurrentTopic = 0;
        }
    }

    void resetLogCounts() {
        for (ReportedRecord record : recordsById.values()) {
            record.timesInLog = 0;
        }
    }

    /** Returns the message for a pattern that matched no line. It quotes the last line to help with the pattern. */
    String describeNoMatches() {
        String lastLine =
                lastNonBlankLine.isEmpty() ? "" : ", of which the last is '" + abbreviate(lastNonBlankLine) + "'";
        return option + " '" + pattern + "' finds nothing in " + lineCount + " lines" + lastLine;
    }

    static String abbreviate(String text) {
        return text.length() <= MAX_DISPLAY_LENGTH ? text : text.substring(0, MAX_DISPLAY_LENGTH) + "...";
    }
}
