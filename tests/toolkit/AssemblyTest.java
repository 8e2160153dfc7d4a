package toolkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.core.cli.Cli;
import support.Repository;
import support.TestCluster;

/** Runs the formatter in a small checkout, whose only standalone script is {@code Greet}. */
@Tag("slow")
@Tag("processes")
class AssemblyTest {
    private static final String SCRIPT = "scripts/Greet.java";
    private static final String STEP = "scripts/lib/steps/greet/";

    @TempDir
    Path checkout;

    @BeforeEach
    void createCheckout() throws Exception {
        List<String> copied = List.of(
                "generators/Format.java",
                "generators/FormatterPass.java",
                "generators/JavadocLines.java",
                "generators/Seal.java",
                "scripts/lib/core/util/ExitCodes.java");
        for (String file : copied) {
            write(file, Files.readString(Repository.ROOT.resolve(file)));
        }
        write("jbang-catalog.json", """
            {"aliases": {"greet": {"script-ref": "scripts/Greet.java", "description": "Greets"}}}
            """);
        write("scripts/lib/core/util/Words.java", """
            //DEPS org.example:words:1.0
            package scripts.lib.core.util;
            /** Supplies words. %s*/
            public final class Words {
                public static String hello() { return "Hello"; }
                public static String unused() { return "Goodbye"; }
            }
            """.formatted(
                        "This fills the line, until it is indented. ".repeat(2) + "Try it out. "));
        write(STEP + "outline.txt", "The engine:\n  Greeter\n");
        write(STEP + "Greeter.java", """
            package scripts.lib.steps.greet;
            import scripts.lib.core.util.Words;
            /** Builds the greeting. */
            final class Greeter {
                String greet() { return Words.hello() + ", world"; }
            }
            """);
        write(STEP + "GreetCommand.java", """
            package scripts.lib.steps.greet;
            /**
             * Prints a greeting.
             */
            public class GreetCommand {
                public static void main(String... args) { System.out.print(new Greeter().greet()); }
            }
            """);
    }

    @Test
    void aScriptRunsAloneAndFollowsItsSources() throws Exception {
        format().exits(Cli.OK);
        assertEquals("Hello, world", runScript());
        String script = read(SCRIPT);
        assertTrue(script.contains("\n//DEPS org.example:words:1.0\n"), script);
        assertTrue(script.contains("+DisplayVMOutputToStderr\n"), script);
        assertTrue(script.contains("${kraft-lab-name:greet}.aot.list\"\n//DESCRIPTION Greets\n"), script);
        assertTrue(script.contains("/** Builds the greeting. */") && !script.contains("Goodbye"), script);
        assertTrue(script.lines().allMatch(line -> line.length() <= 120), script);
        format("--check").exits(Cli.OK);

        // The formatter has cached its result by now.
        replace(STEP + "Greeter.java", "world", "Kafka");
        assertEquals(SCRIPT + "\n", format("--check").exits(Cli.MISSED).out());
        assertEquals(script, read(SCRIPT));
        format().exits(Cli.OK);
        assertEquals("Hello, Kafka", runScript());
    }

    @Test
    void aScriptLacksTheMethodsThatItCannotCall() throws Exception {
        write("scripts/lib/core/util/Mood.java", """
            package scripts.lib.core.util;
            public enum Mood {
                GLAD, SAD;
                public String length() { return "Omitted namesake"; }
                public String mark() { return "!"; }
            }
            """);
        write("scripts/lib/core/util/Name.java", """
            package scripts.lib.core.util;
            public record Name(String first, String last) {
                public Name() { this("world"); }
                public Name(String first) { this(first, ""); }
                public Name(int a, int b, int c) { this("Omitted constructor"); }
                public String between(String left, String... right) { return left + first + String.join("", right); }
                public String between() { return "Omitted overload"; }
            }
            """);
        write(STEP + "Base.java", """
            package scripts.lib.steps.greet;
            class Base {
                String inherited() { return "Hello"; }
                String forTheLibrary() { return "Omitted from the step"; }
            }
            """);
        write(STEP + "Greeter.java", """
            package scripts.lib.steps.greet;
            import java.util.Optional;
            import scripts.lib.core.util.Mood;
            import scripts.lib.core.util.Name;
            final class Greeter extends Base {
                String greet() {
                    String mark = Optional.of(Mood.GLAD).map(Mood::mark).get();
                    int length = Optional.of("").map(String::length).get();
                    return inherited() + new Name().between(", ", mark, mark) + length;
                }
            }
            """);
        replace(STEP + "outline.txt", "Greeter", "Greeter\nBase");

        format().exits(Cli.OK);

        assertEquals("Hello, world!!0", runScript());
        assertFalse(read(SCRIPT).contains("Omitted"), read(SCRIPT));
    }

    @Test
    void anEditToAScriptIsOverwrittenOnlyWithForce() throws Exception {
        format().exits(Cli.OK);
        String assembled = read(SCRIPT);
        replace(SCRIPT, "world", "my edit");

        String refusal = format().exits(Cli.REFUSED).err();
        assertTrue(refusal.contains(SCRIPT) && refusal.contains("scripts/lib/steps/greet"), refusal);
        format("--check").exits(Cli.MISSED);
        assertTrue(read(SCRIPT).contains("my edit"));

        format("--force").exits(Cli.OK);
        assertEquals(assembled, read(SCRIPT));
    }

    @Test
    void aSourceThatCannotBeAssembledIsNamed() throws Exception {
        write(STEP + "Extra.java", """
            package scripts.lib.steps.greet;
            import scripts.lib.checks.Verdict;
            record Extra(Verdict verdict) {}
            """);
        String unlisted = format().exits(Cli.FAILED).err();
        assertTrue(unlisted.contains("Add Extra to " + STEP + "outline.txt"), unlisted);

        replace(STEP + "outline.txt", "Greeter", "Greeter\nExtra");
        String unreachable = format().exits(Cli.FAILED).err();
        assertTrue(unreachable.contains("Extra.java imports scripts.lib.checks.Verdict"), unreachable);
        assertTrue(Files.notExists(checkout.resolve(SCRIPT)));
    }

    /** In each case, the package compiles, but the script wouldn't, or would call other code. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "String | record String() {} | Rename String in scripts/lib/steps/greet",
                "Extra | import static scripts.lib.core.util.Words.*; record Extra() {} | Refer to a member as",
                "Extra | import static a.B.main; record Extra() { Extra { main(); } } | Rename main in"
            })
    void aNameThatWouldChangeItsMeaningIsRejected(String type, String source, String advice) throws Exception {
        write(STEP + type + ".java", "package scripts.lib.steps.greet; " + source);
        replace(STEP + "outline.txt", "Greeter", "Greeter\n" + type);

        String error = format().exits(Cli.FAILED).err();

        assertTrue(error.contains(advice), error);
    }

    @Test
    void worksInAnyDirectoryOfTheCloneAndNamesAStaleScript(@TempDir Path elsewhere) throws Exception {
        format().exits(Cli.OK);
        write(STEP + "Greeter.java", read(STEP + "Greeter.java").replace(", world", ", reader"));

        String warning = AloneTest.jbang(checkout.resolve(STEP), "format", "Greeter.java")
                .exits(Cli.OK)
                .err();
        assertTrue(warning.contains(SCRIPT + " is out of date"), warning);

        AloneTest.jbang(checkout.resolve("scripts"), "format", "--check", "Greet.java")
                .exits(Cli.MISSED);
        assertTrue(AloneTest.jbang(elsewhere, "format").exits(Cli.USAGE).err().contains("in a clone"));
    }

    /** The formatter skips its slowest step unless a string needs it, and the rest of these files is in order. */
    @Test
    void aLongStringIsWrappedAndATextBlockIsIndented() throws Exception {
        String wide = "scripts/Wide.java";
        String block = "scripts/Block.java";
        write(wide, "class Wide {\n    String text =\n            \"" + "word ".repeat(30) + "\";\n}\n");
        write(block, "class Block {\n    String text = \"\"\"\n                 line\n                 \"\"\";\n}\n");

        AloneTest.jbang(checkout, "format", wide, block).exits(Cli.OK);

        assertTrue(read(wide).lines().allMatch(line -> line.length() <= 120), read(wide));
        assertEquals("class Block {\n    String text = \"\"\"\n        line\n        \"\"\";\n}\n", read(block));
    }

    private TestCluster.Run format(String... options) throws Exception {
        return AloneTest.jbang(
                checkout,
                Stream.concat(Stream.of("format", SCRIPT), Stream.of(options)).toArray(String[]::new));
    }

    private String runScript() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return AloneTest.run(checkout, java, SCRIPT).exits(Cli.OK).out();
    }

    private String read(String file) throws Exception {
        return Files.readString(checkout.resolve(file));
    }

    private void replace(String file, String target, String replacement) throws Exception {
        write(file, read(file).replace(target, replacement));
    }

    private void write(String file, String text) throws Exception {
        Files.createDirectories(checkout.resolve(file).getParent());
        Files.writeString(checkout.resolve(file), text);
    }
}
