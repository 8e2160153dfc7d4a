///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS com.palantir.javaformat:palantir-java-format:2.103.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.23.1
// ScriptImports looks up which classes Kafka's packages contain.
//DEPS org.apache.kafka:kafka-clients:4.4.0
//SOURCES *.java ../scripts/lib/core/cli/Jvm.java
// The formatter parses with the JDK's own compiler, whose packages are not exported.
//RUNTIME_OPTIONS --add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED
//RUNTIME_OPTIONS --add-exports=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED
//RUNTIME_OPTIONS --add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED
//RUNTIME_OPTIONS --add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED
//RUNTIME_OPTIONS --add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED
//RUNTIME_OPTIONS --add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED
// It ends before the optimizing compiler would pay.
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmn256m
//DESCRIPTION Formats the Java sources, or checks that they are formatted

import com.palantir.javaformat.java.FormatterException;
import java.io.IOException;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.Callable;
import java.util.regex.*;
import java.util.stream.*;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Formats the Java sources with palantir-java-format. It then regenerates the standalone scripts, the lists in
 * scripts/sources, and parts of pom.xml and of the catalog.
 *
 * <p>JBang's directives stay as they are: the formatter would change {@code //DEPS} into {@code // DEPS} and wrap long
 * ones, and JBang would read neither.
 */
@Command(
        name = "format",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        description = "Formats the Java sources, and updates the generated files.")
class Format implements Callable<Integer> {
    private static final List<String> FOLDERS = List.of("scripts", "tests", "bench", "generators");
    private static final int EXIT_EDITED = 12;
    private static final int EXIT_OUT_OF_DATE = 15;

    @Option(names = "--check", description = "Only list the files that are out of date, and exit with 15 if any are.")
    boolean check;

    @Option(names = "--force", description = "Overwrite a standalone script even if it has been edited.")
    boolean force;

    @Parameters(paramLabel = "FILE", arity = "0..*", description = "The files to format (default: all).")
    List<Path> files = List.of();

    @Spec
    CommandSpec spec;

    private final List<Path> changed = new ArrayList<>();
    private boolean hasKeptEdits;

    public static void main(String... args) {
        System.exit(new CommandLine(new Format()).execute(args));
    }

    @Override
    public Integer call() throws Exception {
        Optional<Checkout> checkout = Checkout.find();
        if (checkout.isEmpty()) {
            spec.commandLine().getErr().println("Run 'format' in a clone of kraft-lab, or in one of its directories.");
            return CommandLine.ExitCode.USAGE;
        }
        return checkout.get().isWorkingDirectory()
                ? formatInRoot()
                : checkout.get().runInRoot(Format.class, arguments());
    }

    /** Returns the same arguments for another working directory. */
    private List<String> arguments() {
        List<String> arguments = new ArrayList<>();
        spec.commandLine().getParseResult().matchedOptions().forEach(option -> arguments.add(option.longestName()));
        files.forEach(file -> arguments.add(file.toAbsolutePath().normalize().toString()));
        return arguments;
    }

    private int formatInRoot() throws Exception {
        FormatCache cache = new FormatCache();
        try {
            formatAndAssemble(cache);
            if (files.isEmpty()) {
                (check ? SourceLists.findOutdated() : SourceLists.update()).forEach(this::report);
                update(Pom.FILE, Files.readString(Pom.FILE), Pom.generate());
                update(Catalog.FILE, Files.readString(Catalog.FILE), Catalog.generate());
                String jars = readIfPresent(JarLists.FILE);
                update(JarLists.FILE, jars, JarLists.generate(jars));
            } else {
                cache.keepEarlierEntries();
                if (files.stream().anyMatch(file -> isBelow("scripts", file)) && Files.isDirectory(SourceLists.LISTS)) {
                    SourceLists.findOutdated().forEach(this::reportStale);
                }
            }
        } catch (BadSourceException e) {
            cache.keepEarlierEntries();
            spec.commandLine().getErr().println(e.getMessage());
            return CommandLine.ExitCode.SOFTWARE;
        } finally {
            cache.save();
        }

        if (check && !changed.isEmpty()) {
            return EXIT_OUT_OF_DATE;
        }
        return hasKeptEdits ? EXIT_EDITED : CommandLine.ExitCode.OK;
    }

    /** The scripts come last, because they are assembled from the formatted sources. */
    private void formatAndAssemble(FormatCache cache) throws Exception {
        List<StandaloneScript> scripts = StandaloneScript.findAll();
        List<Path> selected = files.isEmpty() ? sources(Path.of("")) : files;
        for (Path file : selected) {
            if (scripts.stream().noneMatch(script -> isSameFile(script.file(), file))) {
                formatSource(file, cache);
            }
        }

        for (StandaloneScript script : scripts) {
            if (files.isEmpty() || files.stream().anyMatch(file -> isSameFile(script.file(), file))) {
                assemble(script, cache);
            } else if (files.stream().anyMatch(file -> isBelow("scripts/lib", file)) && isStale(script, cache)) {
                reportStale(script.file());
            }
        }
    }

    /** Reports a generated file that the command line hasn't named, and that therefore stays as it is. */
    private void reportStale(Path generated) {
        changed.add(generated);
        String message = "%s is out of date. To update it, run './jbang format' without a file.%n";
        spec.commandLine().getErr().printf(message, generated);
    }

    private static boolean isBelow(String directory, Path file) {
        return file.toAbsolutePath().normalize().startsWith(Path.of(directory).toAbsolutePath());
    }

    private static boolean isStale(StandaloneScript script, FormatCache cache) throws Exception {
        String current = readIfPresent(script.file());
        String assembled = script.assemble();
        return !cache.contains(assembled, current) && !current.equals(finish(script, assembled, cache));
    }

    private static String readIfPresent(Path file) throws IOException {
        return Files.exists(file) ? Files.readString(file) : "";
    }

    /** Formats and seals the text of a script. */
    private static String finish(StandaloneScript script, String assembled, FormatCache cache) throws Exception {
        String finished = Seal.apply(ScriptImports.withBaseModule(format(script.file(), assembled)));
        cache.add(assembled, finished);
        return finished;
    }

    private static boolean isSameFile(Path first, Path second) {
        return first.toAbsolutePath().normalize().equals(second.toAbsolutePath().normalize());
    }

    private void formatSource(Path file, FormatCache cache) throws Exception {
        if (!Files.isRegularFile(file)) {
            throw new CommandLine.ParameterException(spec.commandLine(), file + " isn't a file.");
        }

        String text = Files.readString(file);
        if (!cache.contains(text, text)) {
            String formatted = format(file, text);
            cache.add(formatted, formatted);
            update(file, text, formatted);
        }
    }

    private void assemble(StandaloneScript script, FormatCache cache) throws Exception {
        String current = readIfPresent(script.file());
        String assembled = script.assemble();
        if (cache.contains(assembled, current)) {
            return;
        }

        String expected = finish(script, assembled, cache);
        if (!force && !current.isEmpty() && !Seal.isIntact(current)) {
            hasKeptEdits = true;
            String message = "%s has been edited, so it isn't overwritten. Make the change in %s instead, or copy the"
                    + " script elsewhere. Then run './jbang format --force'.%n";
            spec.commandLine().getErr().printf(message, script.file(), script.directory());
            if (!check) {
                return;
            }
        }
        update(script.file(), current, expected);
        if (!check) {
            script.file().toFile().setExecutable(true, false);
        }
    }

    private void update(Path file, String current, String expected) throws IOException {
        if (!current.equals(expected)) {
            report(file);
            if (!check) {
                Files.writeString(file, expected);
            }
        }
    }

    private void report(Path outdated) {
        changed.add(outdated);
        spec.commandLine().getOut().println(outdated);
    }

    /** Returns all Java sources below a checkout, in order. */
    static List<Path> sources(Path checkout) throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String folder : FOLDERS) {
            try (Stream<Path> files = Files.walk(checkout.resolve(folder))) {
                files.filter(file -> file.toString().endsWith(".java") && !SourceLists.isList(file))
                        .sorted()
                        .forEach(sources::add);
            }
        }
        return sources;
    }

    /** Returns a source with everything below its header formatted. */
    static String format(Path file, String source) throws BadSourceException {
        int end = headerEnd(source);
        String header = source.substring(0, end);
        String separator = header.isEmpty() ? "" : "\n";
        // Blank lines take the place of the header, so that a syntax error has the right line number.
        String body = "\n".repeat((int) header.lines().count()) + source.substring(end);
        // Repeated until nothing changes: wrapped lines may be formatted differently the next time.
        for (String before = ""; !before.equals(body); ) {
            before = body;
            try {
                body = FormatterPass.apply(before);
            } catch (FormatterException e) {
                throw new BadSourceException(file + ":" + e.getMessage());
            }
        }
        return header + separator + JavadocLines.wrap(body);
    }

    /** The header is the comment lines that the file begins with: the directives that JBang reads. */
    private static int headerEnd(String source) {
        int end = 0;
        while (source.startsWith("//", end)) {
            int lineEnd = source.indexOf('\n', end);
            end = lineEnd < 0 ? source.length() : lineEnd + 1;
        }
        return end;
    }
}
