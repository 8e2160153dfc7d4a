import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Assembles a standalone script from its package in {@code scripts/lib/steps}. The package's {@code NAMECommand}
 * becomes the class {@code NAME}, and the other types are nested in it in the order of {@code outline.txt}.
 */
record StandaloneScript(String name, Path directory) {
    private static final Path STEPS = Path.of("scripts", "lib", "steps");
    private static final String COMMAND_SUFFIX = "Command.java";
    private static final String OUTLINE = "outline.txt";

    /** This prefix lets an outline place a shared class among the step's own. */
    private static final String SHARED = "shared ";

    private static final String READING_ADVICE = """
         *
         * <p>After the script's own code come the Kafka rules and requests that it uses. You can stop reading at
         * "Shared code", which connects to the cluster and lets this file run alone.
         */
        """;

    static List<StandaloneScript> findAll() throws IOException {
        try (Stream<Path> files = Files.walk(STEPS)) {
            return files.filter(StandaloneScript::isCommand)
                    .sorted()
                    .map(file -> new StandaloneScript(
                            file.getFileName().toString().replace(COMMAND_SUFFIX, ""), file.getParent()))
                    .toList();
        }
    }

    /** The command is named after its package, whose other types may end in "Command" too. */
    private static boolean isCommand(Path file) {
        return file.getFileName().toString().equalsIgnoreCase(file.getParent().getFileName() + COMMAND_SUFFIX);
    }

    Path file() {
        return Path.of("scripts", name + ".java");
    }

    /** Returns the text of the script, which still has to be formatted and sealed. */
    String assemble() throws IOException {
        JavaSource command = JavaSource.read(directory.resolve(name + COMMAND_SUFFIX));
        List<String> outline = readOutline();
        List<JavaSource> own = new ArrayList<>(List.of(command));
        for (String line : outline) {
            if (isOwnType(line) && !line.equals(command.name())) {
                own.add(JavaSource.read(directory.resolve(line + ".java")));
            }
        }
        SharedCode shared = SharedCode.usedBy(own);

        StringBuilder code = new StringBuilder(command.declaration().replaceFirst(" \\*/\n", READING_ADVICE));
        int cut = outline.contains(command.name())
                ? command.endInBody("call")
                : command.body().length();
        code.append(command.body(), 0, cut);

        for (String line : outline) {
            if (line.endsWith(":")) {
                code.append("\n\n// ---- ").append(line, 0, line.length() - 1).append(" ----\n");
            } else if (line.equals(command.name())) {
                code.append(command.body().substring(cut));
            } else if (line.startsWith(SHARED)) {
                code.append(shared.take(line.substring(SHARED.length())));
            } else {
                code.append(shared.stepType(line));
            }
        }

        List<JavaSource> all = new ArrayList<>(shared.sources());
        all.addAll(own);
        String body = (code + shared.text()).replaceAll("\\b" + command.name() + "\\b", name);
        return header(all) + "\npackage scripts;\n\n" + ScriptImports.merge(command, all, shared.usedNames()) + "\n"
                + body + "\n}\n";
    }

    private static boolean isOwnType(String line) {
        return !line.endsWith(":") && !line.startsWith(SHARED);
    }

    /**
     * A line that ends with a colon is a heading. The other lines name the types, each exactly once. The command may be
     * left out. If it is listed, its members after {@code call()} go there, so that the engine comes sooner.
     */
    private List<String> readOutline() throws IOException {
        Path outline = directory.resolve(OUTLINE);
        List<String> lines = Files.readAllLines(outline).stream()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();

        Set<String> unlisted = new TreeSet<>();
        try (Stream<Path> files = Files.list(directory)) {
            files.map(file -> file.getFileName().toString())
                    .filter(file -> file.matches("\\w+\\.java"))
                    .forEach(file -> unlisted.add(file.replace(".java", "")));
        }
        for (String line : lines) {
            if (isOwnType(line) && !unlisted.remove(line)) {
                throw new BadSourceException(outline + " lists " + line + ", which is missing or listed twice.");
            }
        }
        unlisted.remove(name + COMMAND_SUFFIX.replace(".java", ""));
        if (!unlisted.isEmpty()) {
            throw new BadSourceException("Add " + String.join(" and ", unlisted) + " to " + outline + ".");
        }
        return lines;
    }

    /** Each source declares its libraries and JVM options. A comment above such a line gives its reason. */
    private String header(List<JavaSource> sources) throws IOException {
        Map<String, String> reasonsByDirective = new LinkedHashMap<>();
        for (JavaSource source : sources) {
            String reason = "";
            for (String line : source.header()) {
                if (line.matches("//(DEPS|RUNTIME_OPTIONS) .*")) {
                    reasonsByDirective.putIfAbsent(line, reason);
                }
                reason = line.startsWith("// ") ? reason + line + "\n" : "";
            }
        }

        StringBuilder header = new StringBuilder("///usr/bin/env jbang \"$0\" \"$@\" ; exit $?\n//JAVA 25+\n");
        header.append("// This file is yours to copy and change. It runs alone in any directory.\n");
        header.append("// A contribution belongs in " + directory + ", from which './jbang format' assembles it.\n");
        header.append(Seal.PLACEHOLDER);
        reasonsByDirective.forEach((directive, reason) -> header.append(reason + directive + "\n"));
        Map.Entry<?, ?> alias = findAlias();
        Map<?, ?> fields = (Map<?, ?>) alias.getValue();
        header.append(
                "// These are the options of the catalog's alias. generators/Catalog.java gives their reasons.\n");
        header.append(Catalog.directivesFor(fields.get("jvm") instanceof String set ? set : "plain"));
        header.append("// Later runs start from a cache of classes, which the class StartCache creates.\n");
        Catalog.cacheDirectives((String) alias.getKey()).forEach(line -> header.append(line + "\n"));
        return header + "//DESCRIPTION " + fields.get("description") + "\n";
    }

    /** The first alias of a script is its main name. */
    private Map.Entry<?, ?> findAlias() throws IOException {
        var aliases = (Map<?, ?>) JSON.std.mapFrom(Catalog.FILE.toFile()).get("aliases");
        for (Map.Entry<?, ?> alias : aliases.entrySet()) {
            if (alias.getValue() instanceof Map<?, ?> fields
                    && file().equals(Path.of((String) fields.get("script-ref")))) {
                return alias;
            }
        }
        throw new BadSourceException("Add an alias for " + file() + " to jbang-catalog.json.");
    }
}
