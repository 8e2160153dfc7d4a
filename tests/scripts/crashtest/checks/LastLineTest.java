package scripts.crashtest.checks;

import static scripts.crashtest.checks.FindingAssertions.assertFindings;
import static scripts.crashtest.checks.FindingAssertions.assertLastLine;
import static scripts.crashtest.checks.FindingAssertions.assertTexts;
import static scripts.crashtest.checks.RunScript.history;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.history.History;
import scripts.crashtest.run.Families;

/** Covers how the end of a run, its expectations and its connections reach the result. */
class LastLineTest {
    private final PlantedHistory planted = new PlantedHistory(Compare.IDS, "out").periods(1, "a");

    private History abortedBy(String problem) {
        planted.add(new Entry.End(Entry.Ending.ABORTED, 1, Optional.of(problem), List.of()));
        return new History(planted.entries::forEach, List.of());
    }

    @Test
    void anAbortedRunGivesItsReason() {
        assertLastLine("INCOMPLETE: A companion exited.", Families.judge(abortedBy("A companion exited.")));
    }

    @Test
    void anAbortedReferenceRunGivesItsReason() {
        History run = history("out records", "feed 1; out a");
        History compared = new History(
                visitor -> run.replay((entry, period) -> visitor.accept(entry)),
                List.of(abortedBy("A companion exited.")));

        assertLastLine("INCOMPLETE: A run without faults didn't finish. A companion exited.", Families.judge(compared));
    }

    @Test
    void aLossComesBeforeAnUnmetExpectation() {
        planted.feed(1).drain().add(new Entry.Expectation("met", true)).add(new Entry.Expectation("unmet", false));

        assertTexts(
                "1 of 2 input records * & *'unmet' wasn't met.",
                Families.judge(abortedBy("Failed.")).failures());
    }

    @Test
    void aPassCountsEveryFaultOfAStep() {
        Judgement.FamilyChecks family = Judgement.FamilyChecks.of(run -> List.of(new Finding.FurtherFaults(4)));

        assertLastLine(
                "PASS: * despite 5 faults, *", new Judgement(history("out", "feed 1; out a / feed 1; out b"), family));
    }

    @Test
    void connectionsToAnotherClusterAreReported() {
        planted.add(new Entry.Connections(true, List.of("db:5432"), Optional.of("kafka:9092")));

        assertFindings(
                "addresses=[db:5432] & foreignCluster=kafka:9092",
                new CoverageCheck().check(abortedBy("Failed.")),
                Finding.Field.class);
    }

    @Test
    void aClosedPortIsAClueOnlyBeforeTheFirstFault() {
        planted.add(new Evidence.Symptoms(List.of(), true, List.of(), false, List.of(), List.of(5432), false));
        assertFindings("Clue*port 5432 refused*", Clues.check(new History(planted.entries::forEach, List.of())));

        planted.feed(1);
        assertFindings(null, Clues.check(abortedBy("Failed.")));
    }
}
