package scripts.lib.checks.reported;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import scripts.lib.checks.reported.ReportedRecords.ReportedRecord;

/**
 * Counts the records of one topic by reported ID.
 *
 * <p>A single record doesn't reveal its encoding: any four bytes are both text and an integer. This class therefore
 * counts in every encoding, and uses the one that finds the most reported IDs for the whole topic.
 */
final class TopicMatches {
    private static final int MAX_SAMPLES = 100;

    /** The matches in one encoding, indexed by {@link ReportedRecord#index}. */
    private static final class Tally {
        final int[] counts;
        final int[] firstValueHashes;
        final BitSet hasDifferentValues = new BitSet();
        int matchedIds;
        long matchedRecords;

        Tally(int reportedIds) {
            counts = new int[reportedIds];
            firstValueHashes = new int[reportedIds];
        }

        void add(int index, int valueHash) {
            if (counts[index] == 0) {
                matchedIds++;
                firstValueHashes[index] = valueHash;
            } else if (firstValueHashes[index] != valueHash) {
                hasDifferentValues.set(index);
            }
            counts[index]++;
            matchedRecords++;
        }
    }

    final ReportedRecords reported;
    final RecordId recordId;

    private final Map<IdEncoding, Tally> tallies = new EnumMap<>(IdEncoding.class);
    private final List<RecordContent> unmatchedSamples = new ArrayList<>();
    private final BitSet startsOfLongerIds = new BitSet();
    private IdEncoding encoding = IdEncoding.TEXT;
    private long records;
    private long recordsMatchedInAnyEncoding;
    private long recordsWithoutId;

    TopicMatches(ReportedRecords reported, RecordId recordId) {
        this.reported = reported;
        this.recordId = recordId;
    }

    /** Counts a record, and returns its report. The result is empty if it has no reported ID in any encoding. */
    Optional<ReportedRecord> add(RecordContent record) {
        records++;
        Map<IdEncoding, String> ids = recordId.readings(record);

        ReportedRecord report = null;
        for (Map.Entry<IdEncoding, String> id : ids.entrySet()) {
            ReportedRecord match = reported.find(id.getValue());
            if (match != null) {
                addMatch(id.getKey(), match, Arrays.hashCode(record.value()));
                report = report == null || id.getKey() == encoding ? match : report;
            }
        }

        if (report != null) {
            recordsMatchedInAnyEncoding++;
        } else {
            addUnmatched(record, ids);
        }
        return Optional.ofNullable(report);
    }

    private void addMatch(IdEncoding candidate, ReportedRecord match, int valueHash) {
        Tally tally = tallies.computeIfAbsent(candidate, ignored -> new Tally((int) reported.count()));
        tally.add(match.index, valueHash);

        int lead = tally.matchedIds - matchedIds();
        if (lead > 0 || (lead == 0 && candidate.compareTo(encoding) < 0)) {
            encoding = candidate;
        }
    }

    private void addUnmatched(RecordContent record, Map<IdEncoding, String> ids) {
        if (ids.isEmpty()) {
            recordsWithoutId++;
        }
        if (unmatchedSamples.size() < MAX_SAMPLES) {
            unmatchedSamples.add(record);
        }

        for (ReportedRecord cutOff : reported.possiblyCutOff()) {
            String id = ids.get(encoding);
            if (id != null && id.startsWith(cutOff.id)) {
                startsOfLongerIds.set(cutOff.index);
            }
        }
    }

    /** Returns the encoding that fits the records so far. */
    IdEncoding encoding() {
        return encoding;
    }

    int count(ReportedRecord record) {
        return hasMatches() ? tallies.get(encoding).counts[record.index] : 0;
    }

    /** Returns true if the records with this ID aren't all copies of one record. */
    boolean hasDifferentValues(ReportedRecord record) {
        return hasMatches() && tallies.get(encoding).hasDifferentValues.get(record.index);
    }

    boolean hasMatches() {
        return !tallies.isEmpty();
    }

    int matchedIds() {
        return tallies.containsKey(encoding) ? tallies.get(encoding).matchedIds : 0;
    }

    long matchedRecords() {
        return hasMatches() ? tallies.get(encoding).matchedRecords : 0;
    }

    long records() {
        return records;
    }

    long recordsWithoutId() {
        return recordsWithoutId;
    }

    /** Returns true if the topic has records and none matches, which usually means that the ID is somewhere else. */
    boolean isIdMismatch() {
        return records > 0 && !hasMatches();
    }

    boolean hasMixedEncodings() {
        return recordsMatchedInAnyEncoding > matchedRecords();
    }

    /** Returns true if the ID is missing in the topic's encoding, but another encoding finds it. */
    boolean isInOtherEncoding(ReportedRecord record) {
        return hasMixedEncodings()
                && count(record) == 0
                && tallies.values().stream().anyMatch(tally -> tally.counts[record.index] > 0);
    }

    /** Returns true if the ID may be cut off, and an unreported ID starts with it. */
    boolean isStartOfLongerId(ReportedRecord record) {
        return startsOfLongerIds.get(record.index);
    }

    List<RecordContent> unmatchedSamples() {
        return unmatchedSamples;
    }
}
