package scripts.lib.faults.model;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.core.cli.Messages;

/** The code builds the keys of a fault's messages at run time, so a search for literal keys can't check them. */
class FaultCatalogTest {
    private static List<String> requiredParts(Fault fault) {
        return switch (fault.target) {
            case NODE, MACHINES -> List.of("title", "question", "done", "usual", "after", "outage", "summary");
            case NODE_FOR_DURATION -> List.of("title", "question", "done");
            case LINKS -> List.of("title", "one-way-title", "question", "done", "usual", "outage");
            case LINKS_WITH_DELAY -> List.of("title", "question", "done", "usual", "outage");
            case REQUESTS, APP -> List.of("title", "question", "usual");
            case MEMBER, MEMBER_FOR_DURATION -> List.of("title", "question", "done", "usual");
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"en", "ru"})
    void everyFaultHasTheMessagesThatItsTargetNeeds(String language) {
        Messages messages = Messages.of(language, Fault.MESSAGES);
        for (Fault fault : FaultCatalog.all()) {
            Set<String> keys =
                    Messages.of(language, fault.bundle()).templates("").keySet();
            for (String part : requiredParts(fault)) {
                assertTrue(keys.contains(fault.messageKey(part)), fault.messageKey(part) + " is missing");
            }
            assertDoesNotThrow(() -> fault.command(messages, ""), fault.name);
        }
    }
}
