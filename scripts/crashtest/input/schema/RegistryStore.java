package scripts.crashtest.input.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import scripts.lib.core.cli.Cli;

/** The schemas and subjects of the built-in registry. It accepts any new version. This class is thread-safe. */
final class RegistryStore {
    /** A failure, with the error code of Confluent's API. Its first three digits are the HTTP status. */
    static final class Refusal extends RuntimeException {
        static final int UNKNOWN_PATH = 40400;
        static final int UNKNOWN_SUBJECT = 40401;
        static final int UNKNOWN_VERSION = 40402;
        static final int UNKNOWN_SCHEMA = 40403;
        static final int NO_SUBJECT_LEVEL = 40408;
        static final int NO_SUBJECT_MODE = 40409;
        static final int INVALID_SCHEMA = 42201;

        private static final long serialVersionUID = 1;

        final int code;

        Refusal(int code, String message) {
            super(message);
            this.code = code;
        }
    }

    /** @param references the JSON objects that name the subjects and versions of the imported schemas */
    record Stored(int id, Schema schema, List<?> references) {
        /** Newer serializers can put this into a header, instead of putting the ID before the payload. */
        UUID guid() {
            return UUID.nameUUIDFromBytes((id + schema.text()).getBytes(UTF_8));
        }
    }

    /** @param metadata the JSON object that a client has attached, which may be empty */
    record Version(String subject, int number, Stored stored, Map<?, ?> metadata) {}

    private final Map<String, Stored> byIdentity = new LinkedHashMap<>();
    private final List<Version> versions = new ArrayList<>();

    synchronized Version register(String subject, Schema schema, List<?> references, Map<?, ?> metadata) {
        Stored stored = byIdentity.computeIfAbsent(
                identityOf(schema), unused -> new Stored(byIdentity.size() + 1, schema, references));
        return find(subject, stored, metadata).orElseGet(() -> {
            long earlier = versions.stream()
                    .filter(version -> version.subject.equals(subject))
                    .count();
            versions.add(new Version(subject, (int) earlier + 1, stored, metadata));
            return versions.getLast();
        });
    }

    synchronized Version lookUp(String subject, Schema schema, Map<?, ?> metadata) {
        versionsOf(subject);
        return find(subject, byIdentity.get(identityOf(schema)), metadata)
                .orElseThrow(() -> new Refusal(Refusal.UNKNOWN_SCHEMA, "Schema not found"));
    }

    private Optional<Version> find(String subject, Stored stored, Map<?, ?> metadata) {
        return versions.stream()
                .filter(version -> version.subject.equals(subject) && version.stored.equals(stored))
                .filter(version -> metadata.isEmpty() || metadata.equals(version.metadata))
                .findFirst();
    }

    /** The application's own library has accepted its schema, so one that our codec can't read is stored anyway. */
    private static String identityOf(Schema schema) {
        try {
            return schema.format() + schema.codec().identity();
        } catch (IllegalArgumentException | Cli.Exit e) {
            return schema.format() + schema.text();
        }
    }

    synchronized Stored schema(Predicate<Stored> isWanted) {
        return byIdentity.values().stream()
                .filter(isWanted)
                .findFirst()
                .orElseThrow(() -> new Refusal(Refusal.UNKNOWN_SCHEMA, "Schema not found"));
    }

    synchronized List<Version> allVersions() {
        return List.copyOf(versions);
    }

    List<Version> versionsOf(String subject) {
        List<Version> found = allVersions().stream()
                .filter(version -> version.subject.equals(subject))
                .toList();
        if (found.isEmpty()) {
            throw new Refusal(Refusal.UNKNOWN_SUBJECT, "Subject '" + subject + "' not found.");
        }
        return found;
    }

    /** Returns the latest version whose metadata has all of these properties. */
    Version latestWith(String subject, Map<String, String> properties) {
        return versionsOf(subject).stream()
                .filter(version -> version.metadata.get("properties") instanceof Map<?, ?> own
                        && own.entrySet().containsAll(properties.entrySet()))
                .reduce((first, second) -> second)
                .orElseThrow(() -> new Refusal(Refusal.UNKNOWN_SCHEMA, "Schema not found"));
    }

    /** @param name a number, or "latest" or "-1" */
    Version version(String subject, String name) {
        return versionsOf(subject).stream()
                .filter(version ->
                        List.of("latest", "-1", String.valueOf(version.number)).contains(name))
                .reduce((first, second) -> second)
                .orElseThrow(() -> new Refusal(Refusal.UNKNOWN_VERSION, "Version " + name + " not found."));
    }
}
