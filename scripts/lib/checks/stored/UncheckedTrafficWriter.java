package scripts.lib.checks.stored;

import java.util.List;
import scripts.lib.checks.delivery.UncheckedTraffic;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.util.Reporter;

/** Emits the kinds of a witnessed program's traffic that no check covers. */
public final class UncheckedTrafficWriter {
    private UncheckedTrafficWriter() {}

    /** Emits an event for each kind of traffic, and returns their sentences. */
    public static List<String> emit(List<UncheckedTraffic> unchecked, Messages messages, Reporter events) {
        for (UncheckedTraffic traffic : unchecked) {
            String text = traffic.describe(messages);
            events.emit("unchecked", "kind", traffic.kind(), "subject", traffic.subject(), "text", text);
        }
        return unchecked.stream().map(traffic -> traffic.describe(messages)).toList();
    }
}
