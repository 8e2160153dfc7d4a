package scripts.common.commandline;

import static org.junit.jupiter.api.Assertions.*;

import com.sun.source.tree.*;
import com.sun.source.util.*;
import java.io.*;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.TimeUnit;
import java.util.stream.*;
import javax.tools.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import scripts.MergeLatency;
import scripts.Outages;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.cluster.embedded.SettingsFixture;
import scripts.lib.cluster.embedded.Timeouts;
import scripts.lib.cluster.probe.ProbeAnswer;
import scripts.lib.cluster.probe.ProbeTable;
import scripts.lib.steps.killnode.FaultRequest;
import scripts.lib.steps.watchisr.Until;
import support.ChildArchive;
import support.Repository;
import support.TestCluster;
import toolkit.ContractTest;

/**
 * Proves that output for machines and for copying does not depend on the system's language: numbers, node names, option
 * values.
 */
class LocaleTest {
    /** Languages with their own digits, or in which a capital i is another letter. */
    private static final Map<String, String> LANGUAGES = Map.of("ar", "EG", "tr", "TR");

    @Tag("slow")
    @Test
    void whatIsFormattedNamesItsLocale() throws Exception {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        List<String> found = new ArrayList<>();
        List<Path> files;
        try (Stream<Path> scripts = Files.walk(Repository.ROOT.resolve("scripts"))) {
            files = scripts.filter(f -> f.toString().endsWith(".java")).sorted().toList();
        }
        JavacTask task = (JavacTask) compiler.getTask(
                null,
                null,
                p -> {},
                List.of(),
                null,
                compiler.getStandardFileManager(null, null, null).getJavaFileObjectsFromPaths(files));
        for (CompilationUnitTree unit : task.parse())
            found.addAll(withoutLocale(unit, Trees.instance(task).getSourcePositions()));
        assertTrue(files.size() > 25, "read only " + files.size() + " files");
        assertEquals(List.of(), found, "calls that follow the machine's language: give them Locale.ROOT");
    }

    @Test
    void whatFollowsTheLanguageIsFound() throws Exception {
        String source = """
            class A {
                String a = String.format("%d", 1), b = "%d".formatted(2), c = "I".toLowerCase(), d = "i".toUpperCase();
                java.util.function.Function<String, String> e = String::toLowerCase;
                Object h = new PrintWriter(System.out, true), i = new FileReader("f"), j = "k".getBytes();
                void f(java.io.PrintWriter out) { out.printf("%d", 3); out.format("%d", 4); }
                String g = String.format(java.util.Locale.ROOT, "%d", 5) + "I".toLowerCase(java.util.Locale.ROOT) \
            + time.format(now);
            }
            """;
        JavaFileObject file =
                new SimpleJavaFileObject(java.net.URI.create("string:///A.java"), JavaFileObject.Kind.SOURCE) {
                    @Override
                    public CharSequence getCharContent(boolean ignore) {
                        return source;
                    }
                };
        JavacTask task = (JavacTask)
                ToolProvider.getSystemJavaCompiler().getTask(null, null, p -> {}, List.of(), null, List.of(file));
        assertEquals(
                10,
                withoutLocale(
                                task.parse().iterator().next(),
                                Trees.instance(task).getSourcePositions())
                        .size());
    }

    /**
     * Finds calls that depend on the locale. A DateTimeFormatter uses ASCII digits, and its format() takes one argument
     * that is not a text; String.format, a writer's format and printf begin with a format, or a Locale.
     */
    private static List<String> withoutLocale(CompilationUnitTree unit, SourcePositions at) {
        List<String> found = new ArrayList<>();
        new TreeScanner<Void, Void>() {
            @Override
            public Void visitMethodInvocation(MethodInvocationTree call, Void none) {
                if (call.getMethodSelect() instanceof MemberSelectTree select
                        && followsTheLanguage(select, call.getArguments())) note(call);
                return super.visitMethodInvocation(call, none);
            }

            @Override
            public Void visitMemberReference(MemberReferenceTree reference, Void none) {
                if (reference.getName().toString().matches("to(Lower|Upper)Case|formatted|printf")) note(reference);
                return super.visitMemberReference(reference, none);
            }

            @Override
            public Void visitNewClass(NewClassTree made, Void none) {
                if (followsTheEncoding(made.getIdentifier().toString(), "" + made.getArguments())) note(made);
                return super.visitNewClass(made, none);
            }

            private void note(Tree tree) {
                found.add(Path.of(unit.getSourceFile().getName()).getFileName() + ":"
                        + unit.getLineMap().getLineNumber(at.getStartPosition(unit, tree)) + " " + tree);
            }
        }.scan(unit, null);
        return found;
    }

    /** The user can change the default charset with the property file.encoding. */
    private static boolean followsTheEncoding(String made, String arguments) {
        boolean reads = made.matches("FileReader|FileWriter|InputStreamReader|OutputStreamWriter")
                || made.matches("PrintWriter|String") && arguments.matches("System\\..*|.*readAllBytes\\(\\)");
        return reads && !arguments.matches("(?s).*(UTF_8|UTF_16|\"UTF-8\"|isAscii|utf16).*");
    }

    private static boolean followsTheLanguage(MemberSelectTree select, List<? extends ExpressionTree> arguments) {
        String first = arguments.isEmpty() ? "" : arguments.get(0).toString();
        boolean named = first.contains("Locale.") || first.equals("locale");
        return switch (select.getIdentifier().toString()) {
            case "formatted" -> true;
            case "getBytes" -> arguments.isEmpty();
            case "toLowerCase", "toUpperCase", "printf" ->
                !named && !select.getExpression().toString().equals("Character");
            case "format" -> !named && (select.getExpression().toString().equals("String") || first.startsWith("\""));
            default -> false;
        };
    }

    /** Runs the same scripts here and in children with other languages: help, and results computed from files. */
    @Tag("slow")
    @Test
    void outputIsTheSameInEveryLanguage(@TempDir Path folder) throws Exception {
        Map<String, Process> children = new LinkedHashMap<>();
        LANGUAGES.forEach((language, country) -> children.put(language, child(folder, language, country)));
        StringWriter here = new StringWriter();
        print(folder, new PrintWriter(here));
        String expected = here.toString();
        assertTrue(
                expected.contains("kafka01") && expected.contains("1.00") && expected.contains("--bootstrap-server"),
                expected);
        for (var child : children.entrySet()) {
            assertTrue(child.getValue().waitFor(60, TimeUnit.SECONDS), child.getKey() + " did not end");
            String actual = Files.readString(folder.resolve(child.getKey()));
            assertLinesMatch(
                    expected.lines().map(java.util.regex.Pattern::quote).toList(),
                    actual.lines().toList(),
                    child.getKey());
        }
    }

    private static Process child(Path folder, String language, String country) {
        List<String> command = new ArrayList<>(ChildArchive.java());
        command.addAll(List.of("-Duser.language=" + language, "-Duser.country=" + country));
        command.addAll(List.of(LocaleTest.class.getName(), folder.toString()));
        try {
            return new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(folder.resolve(language).toFile())
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Prints the output of a child. */
    public static void main(String... args) throws Exception {
        print(Path.of(args[0]), new PrintWriter(new OutputStreamWriter(System.out, StandardCharsets.UTF_8), true));
        System.exit(0);
    }

    private static void print(Path folder, PrintWriter out) throws Exception {
        for (ContractTest.Alias script : ContractTest.scripts()) {
            for (String option : List.of("--help", "--version")) {
                ContractTest.Ended e = ContractTest.run(script, option);
                out.println(script + " " + option + ": " + e.code() + "\n" + e.out());
            }
        }
        Path file = folder.resolve("log-" + Locale.getDefault().getLanguage() + ".hlog");
        EscapeTest.writeLog(file, "x");
        out.println(TestCluster.run(MergeLatency::run, file.toString()).out().replace(file.toString(), "log"));
        Path run = folder.resolve("run-" + Locale.getDefault().getLanguage());
        Path events = EscapeTest.outage("t").write(run);
        out.println(TestCluster.run(Outages::run, "--all-partitions", events.toString())
                        .out()
                + TestCluster.run(Outages::run, "--markdown", events.toString()).out());
        out.println(String.join(
                "\n",
                ProbeTable.lines(List.of(new ProbeAnswer(
                        "read committed",
                        1,
                        new ProbeAnswer.Result(ProbeAnswer.Outcome.NOT_ASKED, null, "none"),
                        12,
                        new ProbeAnswer.Offsets(4, 3))))));
        for (int node : NodeSpec.IDS)
            out.println(NodeSpec.name(node) + "\n" + SettingsFixture.of(node, Timeouts.DEFAULT));
        for (Until until : Until.values()) out.println(until);
        for (FaultRequest.Mode mode : FaultRequest.Mode.values()) out.println(mode);
    }
}
