package scripts.lib.steps.watchisr;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.common.commandline.EscapeTest;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.kafka.QuorumStatus;
import support.PlantedIncident;

/** Tests how watch-isr presents an incident in a large cluster. */
class IsrScreenTest {
    private static final String NAMES = "prod.payments.settlement.events.region-%03d";

    @Test
    void leadsWithTheConsequence() {
        List<String> lines = new Screen(PlantedIncident.withOthers(418, NAMES), 79, 23).lines(0);

        assertEquals(
                "Node 3 is down. vault-0 is offline. half-1 refuses acks=all. 418 other partitions lack a replica.",
                lines.get(0) + " " + lines.get(1).strip());
        assertEquals(
                List.of(
                        "TOPIC-PARTITION STATE LEADER ISR MIN",
                        "vault-0 no leader none none 1",
                        "half-1 under min ISR 2 2 2"),
                lines.subList(4, 7).stream()
                        .map(line -> line.replaceAll(" +", " "))
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({"79, 23", "79, 15", "69, 23", "199, 59"})
    void showsOrCountsEveryPartitionWithItsWholeName(int width, int height) {
        String names = "a.very.long.prefix.for.a.topic.%03d.and.an.equally.long.suffix";
        List<String> lines = new Screen(PlantedIncident.withOthers(418, names), width, height).lines(0);

        String screen = String.join("\n", lines);
        long shown = lines.stream()
                .filter(line -> line.matches("(vault|half|a\\.very\\S*suffix)-\\d.*"))
                .count();
        assertTrue(shown > 0 && screen.contains("... and " + (420 - shown) + " more partitions"), screen);
        assertTrue(lines.size() <= height && lines.stream().allMatch(line -> line.length() <= width), screen);
    }

    @Test
    void noLineGrowsWithTheNumberOfTopics() {
        String few = StateText.describe(PlantedIncident.withOthers(10, NAMES)).toString();
        String many = StateText.describe(PlantedIncident.withOthers(900, NAMES)).toString();

        assertEquals(few.replaceAll("\\d+", "N"), many.replaceAll("\\d+", "N"));
        assertTrue(many.contains("(vault 0 of 1, half 3 of 4, "), many);
    }

    @Test
    void theDashboardHasTheSameSentences() {
        Map<String, String> expected = new TreeMap<>();
        for (Finding.Sentence sentence : Finding.Sentence.values()) {
            expected.put("web.finding." + sentence.key(), sentence.template);
        }

        assertEquals(expected, Messages.of("en", "report-messages").templates("web.finding."));
    }

    @Test
    void frozenMetadataDoesNotContradictTheHeadline() {
        Snapshot before = PlantedIncident.withOthers(0, NAMES);
        var lost = new Snapshot.Quorum(QuorumStatus.LOST, -1, -1, Instant.now(), false);
        var ports = Map.of(1, Snapshot.Port.ANSWERS, 2, Snapshot.Port.REFUSES, 3, Snapshot.Port.REFUSES);
        var now = new Snapshot(before.ts(), lost, before.brokers(), ports, Set.of(), before.topics());

        String screen = String.join("\n", new Screen(now, 199, 40).lines(0)).replaceAll(" +", " ");

        assertTrue(
                screen.startsWith(
                        "The quorum is lost. Nodes 2, 3 are down. half-1, vault-0 are offline. In 1 partition,"
                                + " acks=all waits"),
                screen);
        assertTrue(screen.contains("half-1 no leader 2 (down)"), screen);
        assertTrue(screen.contains("offline 2 of 4\nmetadata still lists 3 online, 4 in sync\n"), screen);
        assertTrue(screen.contains("half 1 of 4 2 1"), screen);
    }

    @Test
    void topicsThatAreWatchedAreHarmless() {
        Snapshot seen = new Snapshot(
                "2026-11-23T12:00:00.000000Z",
                Snapshot.Quorum.ledBy(1, 1),
                List.of(1),
                Map.of(1, Snapshot.Port.ANSWERS),
                Set.of(),
                Map.of(EscapeTest.HOSTILE, List.of()));
        String state = String.join(" | ", StateText.describe(seen));
        EscapeTest.assertHarmless(state);
        assertEquals(1, state.lines().count(), state);
    }

    @Test
    void onlyWhatIsWrongIsRed() {
        assertEquals("\033[31mNo active controller\033[m, 1 of 3", Screen.paint("No active controller, 1 of 3"));
        assertTrue(Screen.paint("Active: active controller 2").contains("\033[32mactive controller"));
    }
}
