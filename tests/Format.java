///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 17+
//DEPS com.palantir.javaformat:palantir-java-format:2.103.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.21.7
//SOURCES SharedCode.java SourceLists.java Pom.java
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
 * Formats the Java sources with palantir-java-format, copies the common code from scripts/lib/core into the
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

        Formatted known = new Formatted();
        for (Path file : files.isEmpty() ? sources(Path.of("")) : files) {
            String text = Files.readString(file);
            if (known.contains(text)) continue;
            String formatted = format(SharedCode.copyInto(text));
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

    /** The checksums of texts that this formatter has left as they were: all sources take half a minute. */
    private static final class Formatted {
        private static final Path FILE = Path.of(System.getProperty("user.home"), ".kraft-lab", "cache", "formatted");

        /** What decides the format: this source, with the formatter's version in it, and the JDK's parser. */
        private final String rules = Files.readString(Path.of("tests", "Format.java")) + Runtime.version();

        /** What decides a step's copies. */
        private final StringBuilder masters = new StringBuilder(Files.readString(Path.of("tests", "SharedCode.java")));

        private final Set<String> before = new HashSet<>();
        private final Set<String> now = new TreeSet<>();

        Formatted() throws IOException {
            for (Path master : SharedCode.originals().values()) {
                masters.append(Files.readString(master));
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
            byte[] bytes =
                    (rules + (text.contains(SharedCode.MARKER) ? masters : "") + text).getBytes(StandardCharsets.UTF_8);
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
