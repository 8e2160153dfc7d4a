package scripts.lib.experiments.workload;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import scripts.lib.checks.delivery.ClientSettings;
import scripts.lib.core.events.EventFields;

/**
 * Summarizes a run of the user's program.
 *
 * @param clients the producer settings that the witness proxy observed
 * @param exit present if the program exited before the lab stopped it
 */
public record ProgramReport(String command, List<ClientSettings> clients, Optional<ProgramExit> exit) {
    /** Parses the output of {@link #fields()}. Returns null if {@code fields} is null. */
    public static ProgramReport fromFields(Map<?, ?> fields) {
        if (fields == null) {
            return null;
        }

        List<ClientSettings> clients = new ArrayList<>();
        for (Object client : (List<?>) fields.get("clients")) {
            ClientSettings.of((Map<?, ?>) client).ifPresent(clients::add);
        }
        return new ProgramReport((String) fields.get("command"), clients, parseExit(fields));
    }

    /** The fields don't include the path of the output file, so that path is null in the result. */
    private static Optional<ProgramExit> parseExit(Map<?, ?> fields) {
        if (fields.get("exitCode") instanceof Integer code) {
            Instant exitedAt = Instant.parse(fields.get("endedAt").toString());
            return Optional.of(new ProgramExit(code, exitedAt, null, null));
        }
        return Optional.empty();
    }

    public EventFields fields() {
        List<EventFields> clientFields =
                clients.stream().map(ClientSettings::fields).toList();
        EventFields fields = new EventFields().with("command", command).with("clients", clientFields);

        exit.ifPresent(programExit -> {
            fields.with("exitCode", programExit.code());
            fields.with("endedAt", programExit.at().toString());
        });
        return fields;
    }

    /** Returns the exit if the program exited with an error before the lab stopped it. */
    public Optional<ProgramExit> failure() {
        return exit.filter(programExit -> programExit.code() != 0);
    }

    /** Formats the distinct client settings for use inside a sentence. */
    public String describeSettings() {
        return clients.stream().map(ClientSettings::toString).distinct().collect(Collectors.joining("; "));
    }
}
