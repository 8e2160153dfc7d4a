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
    private static final Target ALL_REQUESTS = new Target(Set.of(), null, null, null);
    private static final Schedule ALWAYS = new Schedule(Duration.ZERO, null, 1, Integer.MAX_VALUE);

    @Test
    void acceptsClausesInAnyOrder() {
        for (String text : List.of(
                "delay fetch client app-1 node 2 by 200ms after 5s for 30s each 10th 3 times",
                "delay 3 times each 10th for 30s after 5s by 200ms node 2 client app-1 fetch")) {
            Target target = new Target(Set.of(ApiKeys.FETCH, ApiKeys.SHARE_FETCH), "app-1", 2, null);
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

        Target produce = new Target(Set.of(ApiKeys.PRODUCE), null, null, null);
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
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        ``                                    | must start with delay, drop, swallow, refuse or silence
        swalow produce                        | must start with delay, drop, swallow, refuse or silence
        drop prodce                           | 'prodce' isn't a request type. Use produce, fetch, commit
        drop produce fetch                    | more than one 'request' clause
        drop client a client b                | more than one 'client' clause
        drop produce 3                        | The number 3 must be followed by 'times'
        drop produce 0 times                  | Use a whole number of at least 1 instead of '0'
        drop produce once 2 times             | more than one 'times' clause
        drop produce each 10                  | '10' isn't an ordinal number. Use a value such as 2nd or 10th
        drop produce each                     | 'each' must be followed by an ordinal number, as in 'each 10th'
        drop produce node kafka02             | Use a whole number of at least 1 instead of 'kafka02'
        drop produce for ever                 | 'ever' isn't a valid duration. Use a positive value such as \
        500ms, 30s or 2m
        drop produce after it                 | You can use 'after it' only with 'drop', as in \
        'drop produce after it is written'
        swallow produce after it is written   | You can use 'after it' only with 'drop', as in \
        'drop produce after it is written'
        delay fetch                           | A delay needs a duration, as in 'delay fetch by 200ms'
        delay fetch by 2m                     | A delay can't be longer than one minute
        drop fetch by 1s                      | Only a 'delay' fault can have a 'by' clause
        refuse produce                        | Specify both a request type and an error
        refuse with UNKNOWN_SERVER_ERROR      | Specify both a request type and an error
        refuse produce with NONE              | 'NONE' isn't a Kafka error
        refuse login with UNKNOWN_SERVER_ERROR | can't use 'refuse' for authentication requests. Use 'drop' instead
        silence produce                       | The 'silence' action affects all request types
        silence client app-1 3 times          | The 'silence' action affects all request types
        """)
    void explainsWhyAFaultIsInvalid(String text, String expectedReason) {
        Cli.Exit exit = assertThrows(Cli.Exit.class, () -> WireFaultParser.parse(text));

        assertEquals(Cli.USAGE, exit.code);
        String expectedPrefix = "The fault '" + text + "' is invalid. ";
        assertTrue(exit.getMessage().startsWith(expectedPrefix), exit.getMessage());
        assertTrue(exit.getMessage().contains(expectedReason), exit.getMessage());
    }
}
