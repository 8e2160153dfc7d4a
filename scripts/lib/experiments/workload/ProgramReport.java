package scripts.lib.experiments.workload;

import java.time.Instant;
import java.util.*;
import java.util.stream.Collectors;
import scripts.lib.checks.delivery.ClientSettings;
import scripts.lib.core.events.EventFields;

/**
 * What is known of a producer of the user's own when it has run.
 *
 * @param clients how it is set up, as far as that is seen from outside
 * @param end how it ended, if it did so by itself
 */
public record ProgramReport(String command, List<ClientSettings> clients, Optional<ProgramExit> end) {
    /** Reads what {@link #fields()} has written; null from null. */
    public static ProgramReport of(Map<?, ?> fields) {
        if (fields == null) {
            return null;
        }
        List<ClientSettings> clients = new ArrayList<>();
        for (Object client : (List<?>) fields.get("clients")) {
            ClientSettings.of((Map<?, ?>) client).ifPresent(clients::add);
        }
        Optional<ProgramExit> end = fields.get("exitCode") instanceof Integer code
                ? Optional.of(new ProgramExit(
                        code, Instant.parse(fields.get("endedAt").toString()), null))
                : Optional.empty();
        return new ProgramReport((String) fields.get("command"), clients, end);
    }

    public EventFields fields() {
        List<EventFields> settings =
                clients.stream().map(ClientSettings::fields).toList();
        EventFields fields = new EventFields().with("command", command).with("clients", settings);
        end.ifPresent(e -> fields.with("exitCode", e.code()).with("endedAt", e.at().toString()));
        return fields;
    }

    /** Returns whether the program gave up. */
    public boolean hasFailed() {
        return end.map(ProgramExit::isFailure).orElse(false);
    }

    /** Returns the settings as a part of a sentence. */
    public String settings() {
        return clients.stream().map(ClientSettings::toString).distinct().collect(Collectors.joining("; "));
    }
}
