package scripts.crashtest.input.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TextFile;
import scripts.lib.core.util.JsonText;

/**
 * A schema that the user has named.
 *
 * @param message selects a message type in a Protobuf file
 */
public record SchemaFile(Path file, Schema schema, List<Integer> message) {
    private static final int MAX_CHARACTERS = 4_000_000;

    // These limits count a file once for each chain of imports that leads to it, because each chain causes work.
    private static final int MAX_FILES = 10_000;
    private static final int MAX_TOTAL_CHARACTERS = 64_000_000;

    private static final Pattern WITH_MESSAGE = Pattern.compile("(.+\\.proto):([\\w.]+)");

    // After the start of a line, \s would scan all following blank lines again for each of them.
    private static final Pattern MESSAGE = Pattern.compile("(?m)^\\h*+message\\s++\\w++\\s*+\\{");
    private static final Pattern IMPORT =
            Pattern.compile("(?m)(?:^|;)\\h*+import\\s*+(?:public\\s++|weak\\s++)?[\"']([^\"']++)[\"']");

    /**
     * Throws {@link Cli.Exit} if the file is unreadable or invalid.
     *
     * @param option FILE, or FILE.proto:MESSAGE
     */
    public static SchemaFile read(String option) {
        Matcher parts = WITH_MESSAGE.matcher(option);
        Path file = Path.of(parts.matches() ? parts.group(1) : option);
        Optional<String> message = parts.matches() ? Optional.of(parts.group(2)) : Optional.empty();
        Schema schema = readSchema(file, List.of(), new IntSummaryStatistics());
        try {
            return new SchemaFile(file, schema, schema.codec().findMessage(message));
        } catch (IllegalArgumentException e) {
            String jsonKind = JsonText.isValid(schema.text()) ? "an Avro schema" : "an Avro schema or a JSON Schema";
            String kind = schema.format() == SchemaFormat.PROTOBUF ? "a Protobuf definition" : jsonKind;
            throw new Cli.Exit(Cli.USAGE, "Cannot use " + option + " as " + kind + ": " + sentence(e));
        }
    }

    private static String sentence(IllegalArgumentException problem) {
        return problem.getMessage().strip().replaceFirst("\\.?$", ".");
    }

    /**
     * @param importers the files whose imports have led to this one
     * @param sizes collects the length of each text that is read
     */
    private static Schema readSchema(Path file, List<Path> importers, IntSummaryStatistics sizes) {
        String text = readText(file);
        sizes.accept(text.length());
        if (sizes.getCount() > MAX_FILES || sizes.getSum() > MAX_TOTAL_CHARACTERS) {
            throw new Cli.Exit(
                    Cli.USAGE, importers.get(0) + " has too many imports. Remove those that it doesn't need.");
        }
        if (!file.toString().endsWith(".proto") && !MESSAGE.matcher(text).find()) {
            return new Schema(JsonCodec.isSchema(file, text) ? SchemaFormat.JSON : SchemaFormat.AVRO, text, Map.of());
        }

        Path absolute = file.toAbsolutePath().normalize();
        Cli.require(!importers.contains(absolute), file + " imports itself, directly or through another file.");

        List<Path> chain =
                Stream.concat(importers.stream(), Stream.of(absolute)).toList();
        Map<String, Schema> references = new LinkedHashMap<>();
        importsIn(text).stream()
                .filter(name -> !name.startsWith("google/protobuf/"))
                .forEach(name -> findImport(absolute, name)
                        .ifPresent(imported -> references.put(name, readSchema(imported, chain, sizes))));
        return new Schema(SchemaFormat.PROTOBUF, text, references);
    }

    /** Returns the names of the files that a Protobuf definition imports. */
    public static List<String> importsIn(String definition) {
        return IMPORT.matcher(definition)
                .results()
                .map(match -> match.group(1))
                .distinct()
                .toList();
    }

    /** An import is relative to the root of the definitions, which is the importer's directory or one above it. */
    private static Optional<Path> findImport(Path importer, String name) {
        return Stream.iterate(importer.getParent(), Objects::nonNull, Path::getParent)
                .map(directory -> directory.resolve(name))
                .filter(Files::isRegularFile)
                .findFirst();
    }

    private static String readText(Path file) {
        try (InputStream in = TextFile.open(file.toFile())) {
            String text = new String(in.readNBytes(MAX_CHARACTERS), UTF_8);
            if (text.isBlank() || in.read() >= 0) {
                String tooLarge = "too large for a schema. The limit is " + Quantity.of(MAX_CHARACTERS) + " bytes.";
                throw new Cli.Exit(Cli.USAGE, file + " is " + (text.isBlank() ? "empty." : tooLarge));
            }
            return TextFile.requireUtf8(file, text).replaceAll("\\r\\n?", "\n");
        } catch (IOException e) {
            throw new Cli.Exit(Cli.USAGE, "Cannot read " + file + ": " + TextFile.describeError(e) + ".");
        }
    }

    /** Returns the binary form without a registry's frame. Throws IllegalArgumentException if the JSON doesn't fit. */
    public byte[] encode(byte[] json) {
        return schema.codec().encode(new String(json, UTF_8), message);
    }

    /** Throws {@link Cli.Exit}, which names the field, if the JSON doesn't fit. */
    public void requireFit(byte[] json, String subject) {
        try {
            encode(json);
        } catch (IllegalArgumentException e) {
            String reason = JsonText.findProblem(new String(json, UTF_8))
                    .map(problem -> "It isn't valid JSON. " + JsonText.explain(problem))
                    .orElseGet(() -> sentence(e));
            throw new Cli.Exit(Cli.USAGE, subject + " doesn't fit " + file + ": " + reason);
        }
    }
}
