package scripts.lib.cluster.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import scripts.lib.cluster.probe.ProbeAnswer.Outcome;

class ProbeTableTest {
    static Stream<Arguments> details() {
        return Stream.of(
                arguments(
                        ProbeCoordinators.noTopicYet("__consumer_offsets"),
                        "This check would create the internal topic __consumer_offsets. Add --all to run it."),
                arguments(
                        new ProbeDetail.Brokers(List.of(1, 2), List.of(2)),
                        "The metadata lists brokers 1,2. Broker 2 doesn't respond."),
                arguments(
                        new ProbeDetail.Replicas(500, 600, 8, 9, 0, true),
                        "In 500 topics, 8 of 9 replicas are listed as in sync. Without a controller, this metadata"
                                + " can't be updated. The cluster has 600 topics in all."),
                arguments(
                        new ProbeDetail.Replicas(5, 5, 8, 9, 3, false),
                        "In 5 topics, 8 of 9 replicas are listed as in sync. Nodes that don't respond hold 3 of the"
                                + " in-sync ones."),
                arguments(
                        new ProbeDetail.Quorum(1, 4, 2, 3),
                        "Node 1 is the active controller in epoch 4, with 2 of 3 voters in contact."),
                arguments(ProbeDetail.Simple.SENT, "The record was sent, but acks=0 doesn't confirm its arrival."));
    }

    @ParameterizedTest
    @MethodSource("details")
    void aDetailIsASentence(ProbeDetail detail, String readable) {
        List<ProbeAnswer> answers = answers(new ProbeAnswer.Result(Outcome.OK, null, detail));

        assertEquals(readable, lastCell(ProbeTable.lines(answers, "en")));
    }

    @Test
    void zeroIsTheIdOfABroker() {
        String row = ProbeTable.lines(answers(new ProbeAnswer.Result(Outcome.OK, null, "")))
                .get(1);

        assertTrue(row.matches("check +0 .*"), row);
    }

    @Test
    void aBrokersMessageIsNeverReworded() {
        List<ProbeAnswer> answers = answers(new ProbeAnswer.Result(Outcome.FAILS, "ApiException", "denied; no answer"));

        assertEquals("ApiException: denied; no answer", lastCell(ProbeTable.lines(answers, "en")));
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void everySimpleDetailIsTranslated(ProbeDetail.Simple detail) {
        String cell = lastCell(ProbeTable.lines(answers(new ProbeAnswer.Result(Outcome.HANGS, null, detail)), "ru"));

        assertTrue(cell.matches(".*\\p{IsCyrillic}.*"), cell);
    }

    private static List<ProbeAnswer> answers(ProbeAnswer.Result result) {
        return List.of(new ProbeAnswer("check", 0, result, 7, ProbeAnswer.Offsets.NONE));
    }

    private static String lastCell(List<String> table) {
        return table.get(1).split(" 7  ", 2)[1];
    }
}
