package bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** One entry of examples/relays/relays.json: a program that copies "orders" to an output, and how to build it. */
record Relay(Map<?, ?> fields) {
    static final Path CATALOG = Path.of("examples/relays/relays.json");

    /** Several relays share a command that prepares them, and it must run only once. */
    private static final Map<String, Optional<String>> PROBLEMS_BY_COMMAND = new HashMap<>();

    enum Variant {
        DEFAULTS,
        SAFE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static List<Relay> readAll() throws IOException {
        return JSON.std.listFrom(CATALOG.toFile()).stream()
                .map(entry -> new Relay((Map<?, ?>) entry))
                .toList();
    }

    String name() {
        return text("name");
    }

    String text(String field) {
        return optional(field).orElseThrow();
    }

    Optional<String> optional(String field) {
        return Optional.ofNullable(fields.get(field)).map(String::valueOf);
    }

    private List<String> texts(String field) {
        return ((List<?>) fields.get(field)).stream().map(String::valueOf).toList();
    }

    boolean has(Variant variant) {
        return fields.containsKey(variant.toString());
    }

    List<String> command(Variant variant) {
        return texts(variant.toString());
    }

    String outputTopic() {
        return optional("outputTopic").orElse("invoices");
    }

    /** Builds or installs the relay, and returns the problem if that fails. */
    Optional<String> prepare() {
        Optional<String> missing =
                texts("needs").stream().filter(program -> !isOnPath(program)).findFirst();
        synchronized (PROBLEMS_BY_COMMAND) {
            return missing.map(program -> "The program '" + program + "' isn't on the PATH.")
                    .or(() -> PROBLEMS_BY_COMMAND.computeIfAbsent(text("prepare"), Relay::tryCommand))
                    .map(problem -> (problem + " " + optional("hint").orElse("")).strip());
        }
    }

    private static boolean isOnPath(String program) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
    }

    private static Optional<String> tryCommand(String line) {
        try {
            Process process = new ProcessBuilder("sh", "-c", line)
                    .redirectInput(new File("/dev/null"))
                    .redirectErrorStream(true)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            return process.onExit().join().exitValue() == 0
                    ? Optional.empty()
                    : Optional.of("'" + line + "' failed:\n" + output);
        } catch (IOException e) {
            return Optional.of("Cannot run '" + line + "': " + e.getMessage());
        }
    }
}
