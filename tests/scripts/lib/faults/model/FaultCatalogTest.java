package scripts.lib.faults.model;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.core.cli.Messages;

/** The code builds the keys of a fault's messages at run time, so a search for literal keys can't check them. */
class FaultCatalogTest {
    private static List<String> requiredParts(Fault fault) {
        if (fault instanceof NodeFault) {
            return List.of("title", "question", "done", "usual", "after", "outage", "summary");
        }
        if (fault instanceof NetworkFault) {
            return List.of(
                    "title",
                    fault == NetworkFault.CUT ? "one-way-title" : "title",
                    "question",
                    "done",
                    "usual",
                    "outage");
        }
        if (fault instanceof MemberFault) {
            return List.of("title", "question", "done", "usual", "command");
        }
        return fault instanceof SlowNodeFault
                ? List.of("title", "question", "done", "command")
                : List.of("title", "question", "usual");
    }

    @ParameterizedTest
    @ValueSource(strings = {"en", "ru"})
    void everyFaultHasTheMessagesThatItsFamilyNeeds(String language) {
        for (Fault fault : FaultCatalog.all()) {
            Set<String> keys =
                    Messages.of(language, fault.bundle()).templates("").keySet();
            for (String part : requiredParts(fault)) {
                assertTrue(keys.contains(fault.messageKey(part)), fault.messageKey(part) + " is missing");
            }
        }
    }
}
