package bench;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** One line of the data file, which describes one run of a relay. */
record RelayResult(Map<String, Object> fields) {
    private static final Path FILE = Path.of("docs/findings/frameworks.jsonl");

    static List<RelayResult> readAll() throws IOException {
        List<RelayResult> results = new ArrayList<>();
        for (String line : Files.exists(FILE) ? Files.readAllLines(FILE) : List.<String>of()) {
            if (!line.isBlank()) {
                results.add(new RelayResult(JSON.std.mapFrom(line)));
            }
        }
        return results;
    }

    /** The results for another version of the framework don't count. */
    static List<RelayResult> of(List<RelayResult> all, Relay relay, Relay.Variant variant) {
        return all.stream()
                .filter(result -> result.belongsTo(relay)
                        && result.fields.get("version").equals(relay.text("version"))
                        && result.fields.get("variant").equals(variant.toString()))
                .toList();
    }

    static void discard(List<Relay> relays) throws IOException {
        List<String> kept = new ArrayList<>();
        for (RelayResult result : readAll()) {
            if (relays.stream().noneMatch(result::belongsTo)) {
                kept.add(JSON.std.asString(result.fields));
            }
        }
        Files.write(FILE, kept);
    }

    private boolean belongsTo(Relay relay) {
        return fields.get("name").equals(relay.name());
    }

    void append() throws IOException {
        synchronized (FILE) {
            Files.writeString(
                    FILE, JSON.std.asString(fields) + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }
    }

    String verdict() {
        return String.valueOf(fields.get("verdict"));
    }

    String lastLine() {
        return fields.get("text") + (isConfirmed() ? "" : " The independent count disagrees.");
    }

    boolean isConfirmed() {
        return Boolean.TRUE.equals(((Map<?, ?>) fields.get("count")).get("confirmsVerdict"));
    }

    List<Map<?, ?>> faults() {
        return ((List<?>) fields.get("faults"))
                .stream().<Map<?, ?>>map(fault -> (Map<?, ?>) fault).toList();
    }
}
