package scripts.lib.checks.reported;

import java.util.Optional;
import scripts.lib.checks.reported.ReportedRecords.ReportedRecord;

/** Explains why repeated IDs make a check inconclusive if their numbers of lines and records differ. */
final class RepeatedIds {
    private static final String ADVICE = "capture an id that is unique to each record (see --id-in-value and"
            + " --id-in-header), and match only one line for each record";

    private String firstShortage;
    private String firstSurplus;

    /** Adds an ID whose counts look like a loss. */
    void addShortage(ReportedRecord record, int records) {
        if (firstShortage == null) {
            firstShortage = describeCounts(record, records);
        }
    }

    /** Adds an ID whose counts could hide a loss. */
    void addSurplus(ReportedRecord record, int records) {
        if (firstSurplus == null) {
            firstSurplus = describeCounts(record, records);
        }
    }

    private static String describeCounts(ReportedRecord record, int records) {
        return "id " + ReportedRecords.abbreviate(record.id) + " is in " + quantity(record.timesReported, "line")
                + " and " + quantity(records, "record");
    }

    private static String quantity(int count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    /** Describes the first shortage, or else the first surplus. Returns empty if all counts agree. */
    Optional<String> describe(String shortageMeaning, String surplusMeaning) {
        if (firstShortage != null) {
            return Optional.of(firstShortage + ", so " + shortageMeaning + ": " + ADVICE);
        }
        return Optional.ofNullable(firstSurplus).map(counts -> counts + ", so " + surplusMeaning + ": " + ADVICE);
    }
}
