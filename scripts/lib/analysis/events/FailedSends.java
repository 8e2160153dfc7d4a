package scripts.lib.analysis.events;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import scripts.lib.core.parsed.RunEvent;
import scripts.lib.core.parsed.RunEvent.GivenUp;

/** Collects the records whose last attempt has failed. */
final class FailedSends {
    /** The other source of send errors is the proxy, which sees the requests that a client goes on to retry. */
    private static final String PRODUCER = "resilient-producer";

    /** An event that is read twice has the same key. */
    private final Map<List<Object>, GivenUp> byKey = new LinkedHashMap<>();

    void add(RunEvent event) {
        switch (event) {
            case RunEvent.SendError error ->
                error.send()
                        .filter(send -> send.source().equals(PRODUCER))
                        .ifPresent(send ->
                                byKey.put(keyOf(send, error.seq()), new GivenUp(error.at(), 1, error.description())));
            case RunEvent.Ack ack when !byKey.isEmpty() -> byKey.remove(keyOf(ack.send(), ack.seq()));
            case RunEvent.LoadWindow window
            when window.failed() > 0 ->
                byKey.put(List.of(window.run(), window.to()), new GivenUp(window.to(), window.failed(), ""));
            default -> {}
        }
    }

    private static List<Object> keyOf(RunEvent.Send send, long seq) {
        return List.of(send.source(), send.producer(), seq);
    }

    Collection<GivenUp> all() {
        return List.copyOf(byKey.values());
    }
}
