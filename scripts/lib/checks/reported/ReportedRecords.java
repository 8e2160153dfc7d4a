package scripts.lib.checks.reported;

import java.util.*;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import scripts.lib.core.cli.Cli;

/** What a program says of its records: the ids that a pattern finds in its lines. */
public final class ReportedRecords {
    private static final Pattern COLOURS = Pattern.compile("\u001b\\[[0-9;]*[A-Za-z]");

    /** A record that something was said of. */
    static final class ReportedRecord {
        final String id;
        /** Where it was said first. */
        final long line;
        /** When it was said first, in milliseconds since 1970; 0: unknown. */
        final long at;

        /** How often it was said. */
        int times;
        /** How many records have the id, in the topic that has the most of them. */
        int found;

        private int inTopic;

        private ReportedRecord(String id, long line, long at) {
            this.id = id;
            this.line = line;
            this.at = at;
        }
    }

    private final String option;
    private final Pattern pattern;
    private final Map<String, ReportedRecord> byId = new LinkedHashMap<>();
    private long lines;
    private String lastLine = "";

    /** @param option that gave the pattern, whose first group that finds something is the id */
    public ReportedRecords(String option, Pattern pattern) {
        requireGroup(option, pattern);
        this.option = option;
        this.pattern = pattern;
    }

    static void requireGroup(String option, Pattern pattern) {
        if (pattern.matcher("").groupCount() > 0) {
            return;
        }
        throw new Cli.Exit(
                Cli.USAGE,
                option + " needs a group for the record's id, as in 'order (\\S+) stored': '" + pattern
                        + "' has none.");
    }

    /**
     * Takes a line. Returns whether it says something.
     *
     * @param at when it was printed, in milliseconds since 1970; 0: unknown
     */
    synchronized boolean accept(String line, long at) {
        lines++;
        String plain = line.indexOf('\u001b') < 0 ? line : COLOURS.matcher(line).replaceAll("");
        if (!plain.isBlank()) {
            lastLine = plain.strip();
        }
        boolean isSaid = false;
        for (Matcher matcher = pattern.matcher(plain); matcher.find(); ) {
            String id = RecordId.foundBy(matcher);
            if (id == null) {
                continue;
            }
            isSaid = true;
            byId.computeIfAbsent(id, i -> new ReportedRecord(i, lines, at)).times++;
        }
        return isSaid;
    }

    /** Returns of how many records something was said. */
    public synchronized long count() {
        return byId.size();
    }

    /** Returns them in the order in which they were said first. */
    Collection<ReportedRecord> all() {
        return byId.values();
    }

    /** Returns when each was said to be stored first, in milliseconds since 1970, in the order of saying it. */
    public synchronized Map<String, Long> times() {
        Map<String, Long> times = new LinkedHashMap<>();
        byId.values().forEach(said -> times.put(said.id, said.at));
        return times;
    }

    /** Notes a record of the topic that is read. Returns whether something was said of it. */
    boolean found(String id) {
        ReportedRecord said = byId.get(id);
        if (said != null) {
            said.inTopic++;
        }
        return said != null;
    }

    /** Begins with another topic, which may have the same records. */
    void endTopic() {
        for (ReportedRecord said : byId.values()) {
            said.found = Math.max(said.found, said.inTopic);
            said.inTopic = 0;
        }
    }

    /** Forgets what was found. */
    void forgetFound() {
        for (ReportedRecord said : byId.values()) {
            said.found = 0;
        }
    }

    /** Returns why nothing was said. */
    String whyNothing() {
        String last = lastLine.isEmpty() ? "" : ", of which the last is '" + shortened(lastLine) + "'";
        return option + " '" + pattern + "' finds nothing in " + lines + " lines" + last;
    }

    static String shortened(String text) {
        return text.length() <= 100 ? text : text.substring(0, 100) + "...";
    }
}
