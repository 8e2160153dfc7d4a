package scripts.lib.checks.reported;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.checks.delivery.CommittedOffsets;
import scripts.lib.checks.delivery.TopicFilter;
import scripts.lib.checks.verdict.Result;
import scripts.lib.options.checks.StoredOptions;

/** Tests that the check for --processed respects what the ledger says about the topic and the group's offsets. */
class ProcessedEvidenceTest {
    private static final String COMMIT = "{'group':'g','topic':'t','partition':0,%s}\n";

    @TempDir
    Path directory;

    private List<ReportedVerdict> check(String lines, ReportedRecordsCheck.Reader reader) throws Exception {
        Path ledger = Files.writeString(directory.resolve("ledger"), lines.replace('\'', '"'));
        ReportedRecords reported = new ReportedRecords("--processed", Pattern.compile("done (\\d+)"));
        reported.acceptLine("done 1", ReportedRecords.UNKNOWN_TIME, true);

        List<CommittedOffsets> commits = CommittedOffsets.read(List.of(ledger.toFile()), TopicFilter.ALL);
        return ReportedProcessedCheck.check(commits, reported, new StoredOptions().recordId(), null, reader);
    }

    /** The topic reader refuses to read a topic that has a different ID. */
    @Test
    void readsTheTopicThatTheOffsetsBelongTo() throws Exception {
        List<String> topicIds = new ArrayList<>();

        check(
                COMMIT.formatted("'topicId':'deleted','committed':[0,50]")
                        + COMMIT.formatted("'topicId':'current','committed':[0,10]"),
                check -> topicIds.add(check.topicId));

        assertEquals(List.of("deleted", "current"), topicIds);
    }

    @Test
    void isIncompleteIfPreviousOffsetIsUnknown() throws Exception {
        String lines = COMMIT.formatted("'unanswered':[0,10],'lookupError':'denied'")
                + COMMIT.formatted("'committed':[10,20]");

        ReportedVerdict verdict = check(lines, check -> {}).get(0);

        assertEquals(Result.INCOMPLETE, verdict.outcome().result());
        assertTrue(
                verdict.sentence().contains("couldn't fetch the group's previous offset (denied)"), verdict.sentence());
    }
}
