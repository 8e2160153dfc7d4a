package scripts.lib.faults.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.core.cli.Cli;
import scripts.lib.faults.wire.WireFault.Kind;
import scripts.lib.faults.wire.WireFault.Schedule;
import scripts.lib.faults.wire.WireFault.Target;

/** Tests the syntax of wire faults, and the error messages for invalid faults. */
class WireFaultParserTest {
    private static final Target ALL_REQUESTS = new Target(Set.of(), null, null);
    private static final Schedule ALWAYS = new Schedule(Duration.ZERO, null, 1, Integer.MAX_VALUE);

    @Test
    void acceptsClausesInAnyOrder() {
        for (String text : List.of(
                "delay fetch client app-1 node 2 by 200ms after 5s for 30s each 10th 3 times",
                "delay 3 times each 10th for 30s after 5s by 200ms node 2 client app-1 fetch")) {
            Target target = new Target(Set.of(ApiKeys.FETCH, ApiKeys.SHARE_FETCH), "app-1", 2);
            Schedule schedule = new Schedule(Duration.ofSeconds(5), Duration.ofSeconds(30), 10, 3);

            assertEquals(
                    new WireFault(text, Kind.DELAY, target, schedule, Duration.ofMillis(200), null),
                    WireFaultParser.parse(text));
        }
    }

    @Test
    void omittedClausesMatchEverything() {
        assertEquals(
                new WireFault("silence", Kind.SILENCE, ALL_REQUESTS, ALWAYS, null, null),
                WireFaultParser.parse("silence"));

        Target produce = new Target(Set.of(ApiKeys.PRODUCE), null, null);
        assertEquals(
                new WireFault("drop produce after it is written", Kind.DROP_AFTER, produce, ALWAYS, null, null),
                WireFaultParser.parse("drop produce after it is written"));
    }

    @Test
    void acceptsKafkaApiNames() {
        for (String name : List.of("FindCoordinator", "FIND_COORDINATOR", "findcoordinator")) {
            assertEquals(
                    Set.of(ApiKeys.FIND_COORDINATOR),
                    WireFaultParser.parse("drop " + name).target().apis());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ''                                    | begins with delay, drop, swallow, refuse or silence
        swalow produce                        | begins with delay, drop, swallow, refuse or silence
        drop prodce                           | 'prodce' is not a request; use produce, fetch, commit
        drop produce fetch                    | it has 'request' twice
        drop client a client b                | it has 'client' twice
        drop produce 3                        | '3' is followed by 'times'
        drop produce 0 times                  | '0' is not a number from 1 on
        drop produce once 2 times             | it has 'times' twice
        drop produce each 10                  | '10' is not a number such as 2nd or 10th
        drop produce each                     | 'each' needs a number, as in 'each 10th'
        drop produce node kafka02             | 'kafka02' is not a number from 1 on
        drop produce for ever                 | 'ever' is not a time such as 500ms, 30s or 2m
        drop produce after it                 | 'after it' is for 'drop produce after it is written' alone
        swallow produce after it is written   | 'after it' is for 'drop produce after it is written' alone
        delay fetch                           | delay needs a time, as in 'delay fetch by 200ms'
        delay fetch by 2m                     | a delay is one minute at most
        drop fetch by 1s                      | 'by' is for delay alone
        refuse produce                        | refuse needs a request and an error
        refuse with UNKNOWN_SERVER_ERROR      | refuse needs a request and an error
        refuse produce with NONE              | 'NONE' is not an error of Kafka's
        refuse login with UNKNOWN_SERVER_ERROR | a login cannot be refused, only dropped
        silence produce                       | silence is for everything that passes
        silence client app-1 3 times          | silence is for everything that passes
        """)
    void explainsWhyAFaultIsInvalid(String text, String expectedReason) {
        Cli.Exit exit = assertThrows(Cli.Exit.class, () -> WireFaultParser.parse(text));

        assertEquals(Cli.USAGE, exit.code);
        String expectedPrefix = "The fault '" + text + "' is not understood: ";
        assertTrue(exit.getMessage().startsWith(expectedPrefix), exit.getMessage());
        assertTrue(exit.getMessage().contains(expectedReason), exit.getMessage());
    }
}
