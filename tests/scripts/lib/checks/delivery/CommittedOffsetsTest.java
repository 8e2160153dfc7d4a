package scripts.lib.checks.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which commits of a witness ledger reach the processing check, and with which caveats. */
class CommittedOffsetsTest extends LedgerFixture {
    private List<CommittedOffsets> read(TopicFilter topics, String... lines) throws Exception {
        String end = with(CONSUMERS_END, "'commitTimes':[20,10]");
        return CommittedOffsets.read(List.of(ledger(CONSUMER, String.join("\n", lines), end)), topics);
    }

    @ParameterizedTest
    @CsvSource({", t", "g-x-repartition, g-x-repartition"})
    void includesAnInternalTopicOnlyOnRequest(String selected, String expected) throws Exception {
        List<CommittedOffsets> commits = read(
                selected == null ? only() : only(selected),
                "{'consumer':1,'streams':'g'}",
                committed("t", 0, 1),
                committed("g-x-repartition", 0, 1),
                committed("uncertain", 0, 1).replace("committed", "unanswered"));

        assertEquals(
                List.of(expected), commits.stream().map(CommittedOffsets::topic).toList());
        assertEquals(Set.of(10L, 20L), commits.get(0).commitTimesMs());
    }

    @Test
    void reportsACommitWhosePreviousOffsetIsUnknown() throws Exception {
        String line = "{'group':'g','topic':'t','partition':0,'unanswered':[0,5],'lookupError':'DENIED'}";

        assertEquals(
                List.of("the group committed offset 5 in partition 0, but the witness proxy couldn't fetch the group's"
                        + " previous offset (DENIED)"),
                read(only(), line).get(0).incomplete());
    }

    @ParameterizedTest
    @CsvSource({"h, 0, 3, false, 1", "'', 0, 3, false, 0", "h, 3, 3, false, 0", "h, 0, 0, false, 0", "h, 0, 3, true, 0"
    })
    void aSharedClientIdMattersOnlyIfTheStartIsUnknown(
            String otherGroup, int resumed, int first, boolean sawStart, int caveats) throws Exception {
        String partition = "{'group':'g','topic':'t','partition':0}";

        List<CommittedOffsets> commits = read(
                only(),
                "{'consumer':1,'group':'" + otherGroup + "'}",
                "{'ledger':4,'consumer':2,'client':'unrelated'}",
                "{'consumer':2,'group':'i'}",
                with(partition, "'resumed':[" + resumed + "]"),
                sawStart ? with(partition, "'began':3") : "",
                committed("t", first, 5));

        assertEquals(caveats, commits.get(0).incomplete().size());
    }

    @Test
    void anotherGroupIsAReaderOnlyIfItReceivedRecordsOfTheTopic() throws Exception {
        CommittedOffsets commits = read(
                        only(),
                        delivered("t", 0, 5),
                        committed("t", 0, 5),
                        "{'ledger':4,'consumer':2,'client':'d'}",
                        "{'consumer':2,'group':'busy'}",
                        "{'consumer':2,'topic':'t','partition':0,'delivered':[0,5]}",
                        "{'ledger':4,'consumer':3,'client':'e'}",
                        "{'consumer':3,'group':'idle'}",
                        "{'consumer':3,'topic':'t','partition':0,'delivered':[5,5]}",
                        "{'consumer':1,'unchecked':'share-group','subject':'queue'}",
                        "{'consumer':1,'unchecked':'reset','subject':'rewound'}")
                .get(0);

        assertEquals(Set.of("busy", "queue"), commits.otherReaders());
        assertEquals(Map.of(), commits.redelivered());
    }
}
