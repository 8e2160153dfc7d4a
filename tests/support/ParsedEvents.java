package support;

import java.util.HashMap;
import java.util.Map;
import scripts.lib.core.events.Event;
import scripts.lib.core.parsed.EventParser;
import scripts.lib.core.parsed.RunEvent;

/** Parses events of which a test states only the fields that matter to it. */
public final class ParsedEvents {
    private static final Map<String, Object> DEFAULTS = Map.of(
            "ts",
            "2027-01-01T00:00:00Z",
            "topic",
            "t",
            "partition",
            0,
            "latencyUs",
            1_000,
            "node",
            1,
            "mode",
            "kill",
            "nodes",
            3,
            "controllers",
            0,
            "maxMs",
            1);

    private ParsedEvents() {}

    public static RunEvent of(Map<String, ?> fields) {
        Map<String, Object> complete = new HashMap<>(DEFAULTS);
        if ("processed".equals(fields.get("type"))) {
            complete.putAll(Map.of("offset", 1_000, "sent", DEFAULTS.get("ts"), "from", DEFAULTS.get("ts")));
        }
        complete.putAll(fields);
        return EventParser.parse(new Event(complete));
    }
}
