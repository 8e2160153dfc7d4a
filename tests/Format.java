///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 17+
//DEPS com.palantir.javaformat:palantir-java-format:2.103.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.21.7
//SOURCES SourceLists.java Pom.java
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

import com.palantir.javaformat.java.Formatter;
import com.palantir.javaformat.java.FormatterException;
import com.palantir.javaformat.java.JavaFormatterOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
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
 * Formats the Java sources with palantir-java-format, copies the common code from scripts/lib/core/cli into the
 * standalone scripts, and regenerates the source lists in scripts/sources and the generated parts of pom.xml.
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
    private static final List<String> FOLDERS = List.of("scripts", "tests", "bench");
    private static final int EXIT_OUT_OF_DATE = 15;

    @Option(names = "--check", description = "Only list the files that are out of date, and exit with 15 if any are.")
    boolean check;

    @Parameters(paramLabel = "FILE", arity = "0..*", description = "The files to format (default: all).")
    List<Path> files = List.of();

    @Spec
    CommandSpec spec;

    public static void main(String... args) {
        System.exit(new CommandLine(new Format()).execute(args));
    }

    @Override
    public Integer call() throws Exception {
        PrintWriter out = spec.commandLine().getOut();
        List<Path> changed = new ArrayList<>();
        List<Block> blocks = List.of();
        Formatted known = new Formatted();
        for (Path file : files.isEmpty() ? sources(Path.of("")) : files) {
            String text = Files.readString(file);
            if (known.contains(text)) continue;
            if (blocks.isEmpty() && text.contains(Block.MARK)) blocks = blocks();
            String copied = text;
            for (Block block : blocks) copied = block.copyInto(copied, file);
            String formatted = format(copied);
            if (formatted.equals(text)) {
                known.add(text);
                continue;
            }
            changed.add(file);
            if (!check) Files.writeString(file, formatted);
            out.println(file);
        }
        known.keep(files.isEmpty());

        if (files.isEmpty()) {
            List<Path> outdated = check ? SourceLists.findOutdated() : SourceLists.update();
            outdated.forEach(out::println);
            changed.addAll(outdated);

            String pom = Pom.generate();
            if (!pom.equals(Files.readString(Pom.FILE))) {
                changed.add(Pom.FILE);
                out.println(Pom.FILE);
                if (!check) {
                    Files.writeString(Pom.FILE, pom);
                }
            }
        }
        return check && !changed.isEmpty() ? EXIT_OUT_OF_DATE : 0;
    }

    private static List<Block> blocks() throws Exception {
        return List.of(
                Block.common(),
                Block.nested("ClusterNodes", "ask for nodes"),
                Block.nested("Voters", "ask for the quorum"),
                Block.nested("MinIsrCap", "predict writes"),
                Block.nested("MinIsrSetting", "read min ISR"),
                Block.nested("ImpactModel", "predict an impact"),
                Block.nested("Numbers", "take numbers"),
                Block.nested("ByteSize", "take sizes"),
                Block.nested("NodeName", "take nodes"),
                Block.nested("OperatingSystem", "control processes"),
                Block.nested("WindowsAcl", "trust files"),
                Block.nested("Terminal", "show progress"),
                Block.nested("StatusArea", "draw"),
                Block.nested("BrokenPipeDetector", "watch"),
                Block.nested("ClientHints", "take properties"),
                Block.nested("Printer", "measure"));
    }

    /** The checksums of texts that this formatter has left as they were: all sources take half a minute. */
    private static final class Formatted {
        private static final Path FILE = Path.of(System.getProperty("user.home"), ".kraft-lab", "cache", "formatted");

        /** What decides the format: this source, with the formatter's version in it, and the JDK's parser. */
        private final String rules = Files.readString(Path.of("tests", "Format.java")) + Runtime.version();

        /** What decides a step's copies. */
        private final StringBuilder masters = new StringBuilder();

        private final Set<String> before = new HashSet<>();
        private final Set<String> now = new TreeSet<>();

        Formatted() throws IOException {
            try (Stream<Path> files = Files.list(Block.CLI)) {
                for (Path master : files.sorted().toList())
                    if (master.toString().endsWith(".java")) masters.append(Files.readString(master));
            }
            if (Files.isReadable(FILE)) before.addAll(Files.readAllLines(FILE, StandardCharsets.ISO_8859_1));
        }

        boolean contains(String text) throws NoSuchAlgorithmException {
            String checksum = checksum(text);
            if (before.contains(checksum)) now.add(checksum);
            return now.contains(checksum);
        }

        void add(String text) throws NoSuchAlgorithmException {
            now.add(checksum(text));
        }

        private String checksum(String text) throws NoSuchAlgorithmException {
            byte[] bytes = (rules + (text.contains(Block.MARK) ? masters : "") + text).getBytes(StandardCharsets.UTF_8);
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        }

        /** @param areAll whether all sources were seen, so that the earlier checksums can go */
        void keep(boolean areAll) {
            if (!areAll) now.addAll(before);
            try {
                Files.write(FILE, now);
            } catch (IOException notKept) {
                // The next time takes as long. The folder comes with the first cluster, or the first test.
            }
        }
    }

    /** A text that several steps carry, between two comments, and the imports that it needs. */
    record Block(Path master, String text, String begin, String end) {
        /** What each source has that carries one. */
        static final String MARK = "\n    // ---- Common to the ";

        static final Path CLI = Path.of("scripts", "lib", "core", "cli");
        private static final List<String> COMMON_CLASSES = List.of(
                "InputParser",
                "Endpoint",
                "EventRecords",
                "HelpLayout",
                "Invocation",
                "StandardStream",
                "TerminalWidth");
        private static final Pattern IMPORT = Pattern.compile("(?m)^(import .*\\.)[\\w*]+;\n");

        /** Returns the block that all steps have: a part of Cli, and the classes that it needs. */
        static Block common() throws Exception {
            Path master = CLI.resolve("Cli.java");
            String begin = "    // ---- Common to the six steps";
            String end = "    // ---- End of what is common. ----";
            String source = format(Files.readString(master));
            String classes = "";
            for (String type : COMMON_CLASSES) {
                String other = format(Files.readString(CLI.resolve(type + ".java")));
                source = imports(other) + source;
                classes += "\n" + asNested(other);
            }
            return new Block(master, source.replace(end, classes + end), begin, end);
        }

        /** Returns the block with a class of its own in the master, which is nested in a copy. */
        static Block nested(String type, String sharers) throws Exception {
            Path master = CLI.resolve(type + ".java");
            String begin = "    // ---- Common to the steps that " + sharers;
            String end = "    // ---- End of " + type + ". ----";
            String source = format(Files.readString(master));
            String comment = begin + ". Edit in scripts/lib/core/cli. ----\n\n";
            return new Block(master, imports(source) + comment + asNested(source) + end + "\n", begin, end);
        }

        private static String imports(String source) {
            return IMPORT.matcher(source).results().map(MatchResult::group).collect(Collectors.joining());
        }

        private static String asNested(String source) {
            return source.substring(source.indexOf("/**"))
                    .replaceFirst("(?m)^public final class", "public static final class")
                    .replaceAll("\\bCli\\.", "")
                    .replaceAll("(?m)^(?=.)", "    ");
        }

        /** Returns a source with its copy of the block, if it has one, like the master. */
        String copyInto(String source, Path file) {
            if (file.endsWith(master) || !source.contains("\n" + begin)) return source;
            String before = source.substring(0, source.indexOf("\n" + begin) + 1);
            String after = source.substring(source.indexOf(end, before.length()) + end.length());
            String copy = text.substring(text.indexOf(begin), text.lastIndexOf(end) + end.length());
            // A step without numeric options needs nothing that reads them.
            if (!source.contains("Common to the steps that take numbers"))
                copy = copy.replaceFirst("\n *Numbers\\.registerConverters\\(.*", "");
            return withImports(before) + copy + after;
        }

        /** Adds the imports that the block needs, none that a wildcard covers; the formatter sorts them. */
        private String withImports(String source) {
            Set<String> all = new LinkedHashSet<>(imports(source).lines().toList());
            Set<String> needed = new LinkedHashSet<>(imports(text).lines().toList());
            needed.removeAll(all);
            Set<String> wildcards = new HashSet<>(needed);
            wildcards.removeIf(line -> !line.endsWith("*;"));
            // A single name beside a wildcard of the step says which of two classes is meant, and stays.
            all.removeIf(line -> wildcards.contains(wildcard(line)));
            needed.removeIf(line ->
                    !line.endsWith("*;") && (wildcards.contains(wildcard(line)) || all.contains(wildcard(line))));
            all.addAll(needed);
            String others = IMPORT.matcher(source).replaceAll("");
            return others.replaceFirst("(?m)^package .*\n", "$0\n" + String.join("\n", all) + "\n");
        }

        private static String wildcard(String line) {
            return line.replaceFirst("\\w+;$", "*;");
        }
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
    static String format(String source) throws FormatterException {
        int end = headerEnd(source);
        String header = source.substring(0, end);
        String separator = header.isEmpty() ? "" : "\n";
        String body = source.substring(end);
        // Repeated until nothing changes: wrapped lines may be formatted differently the next time.
        for (String before = ""; !before.equals(body); ) {
            before = body;
            body = formatter().formatSourceAndFixImports(before);
        }
        return header + separator + body;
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

    private static Formatter formatter() {
        return Formatter.createFormatter(JavaFormatterOptions.builder()
                .style(JavaFormatterOptions.Style.PALANTIR)
                .build());
    }
}
