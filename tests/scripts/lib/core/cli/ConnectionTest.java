package scripts.lib.core.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.*;
import org.junit.jupiter.api.Test;
import support.TestCluster;

class ConnectionTest {
    @Test
    void eventsNameTheScriptThatWasNotNeeded() {
        List<Map<String, Object>> events = new ArrayList<>();
        Cli.Common common =
                Connection.of("check-delivery", TestCluster.quiet(), events::add, List.of("-b", "localhost:1"));
        common.emit("verdict");
        assertEquals(
                List.of("localhost:1", "check-delivery"),
                List.of(common.options.bootstrapServer, events.get(0).get("source")));
    }
}
