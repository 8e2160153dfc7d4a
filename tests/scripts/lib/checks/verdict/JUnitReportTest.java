package scripts.lib.checks.verdict;

import static org.junit.jupiter.api.Assertions.*;

import java.io.*;
import java.nio.file.*;
import java.util.*;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.*;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.EventFields;

/** Tests what a build server reads, without a cluster. */
class JUnitReportTest {
    @TempDir
    Path folder;

    private final JUnitReport junit = new JUnitReport();

    @BeforeEach
    void setUp() {
        junit.file = folder.resolve("verdict.xml");
    }

    private enum Kind implements Findings.Kind {
        LOST,
        REPEATED;

        @Override
        public Findings.Name named() {
            String name = name().toLowerCase(Locale.ROOT);
            return new Findings.Name(name, name);
        }
    }

    /** @param unknown why not everything is known */
    private record Planted(Map<Kind, Integer> found, String... unknown) implements Verdict<Kind> {
        @Override
        public Outcome<Kind> outcome() {
            Findings<Kind> findings = new Findings<>(EnumSet.allOf(Kind.class));
            found.forEach(findings::count);
            Set<Kind> failed = findings.found(Kind.LOST::equals);
            Result result = Result.of(!failed.isEmpty(), unknown.length == 0);
            List<String> reasons =
                    Stream.of(unknown).filter(why -> !why.isEmpty()).toList();
            return new Outcome<>(result, findings, failed, reasons, false);
        }

        @Override
        public EventFields fields() {
            return new EventFields().with("topic", "orders");
        }

        @Override
        public List<String> tables() {
            return List.of();
        }

        @Override
        public String sentence() {
            return "5 acknowledged, <\"&> " + found;
        }

        @Override
        public String explanation(Kind kind) {
            return kind == Kind.LOST ? "Lost with acks=1. Set acks=all." : "";
        }
    }

    /** Returns the results by question. */
    private Map<String, String> results() throws Exception {
        Element suite = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(junit.file.toFile())
                .getDocumentElement();
        NodeList cases = suite.getElementsByTagName("testcase");
        assertEquals("" + cases.getLength(), suite.getAttribute("tests"));
        assertEquals("" + suite.getElementsByTagName("failure").getLength(), suite.getAttribute("failures"));
        assertEquals("" + suite.getElementsByTagName("error").getLength(), suite.getAttribute("errors"));
        Map<String, String> results = new LinkedHashMap<>();
        for (int i = 0; i < cases.getLength(); i++) {
            Element one = (Element) cases.item(i);
            Element problem = (Element) one.getFirstChild();
            if (problem != null) {
                assertEquals(problem.getAttribute("message"), problem.getTextContent(), "for GitLab");
            }
            results.put(
                    one.getAttribute("classname") + ": " + one.getAttribute("name"),
                    problem == null ? "passed" : problem.getTagName() + ": " + problem.getAttribute("message"));
        }
        return results;
    }

    @Test
    void aLossFailsItsQuestionAlone() throws Exception {
        junit.of("check", () -> List.of(new Planted(Map.of(Kind.LOST, 2, Kind.REPEATED, 1))));
        assertEquals(
                List.of(
                        "failure: 5 acknowledged, <\"&> {LOST=2, REPEATED=1}. Lost with acks=1. Set acks=all.",
                        "skipped: 5 acknowledged, <\"&> {LOST=2, REPEATED=1}",
                        "passed"),
                results().values().stream()
                        .map(r -> r.replace("{REPEATED=1, LOST=2}", "{LOST=2, REPEATED=1}"))
                        .toList());
        assertEquals("check.orders: lost", results().keySet().iterator().next());
    }

    @Test
    void whatIsNotKnownIsAnError() throws Exception {
        junit.of("check", () -> List.of(new Planted(Map.of(), "partition 3 has no leader")));
        assertTrue(results().get("check.orders: everything is known").startsWith("error: 5 acknowledged"));
    }

    /** As when acknowledged records have expired: they are findings, and no reason is given besides. */
    @Test
    void anIncompleteVerdictIsAnErrorAlsoWithoutAReason() throws Exception {
        junit.of("check", () -> List.of(new Planted(Map.of(Kind.REPEATED, 1), "")));
        assertEquals(
                1,
                results().values().stream()
                        .filter(result -> result.startsWith("error: "))
                        .count());
        assertTrue(results().get("check.orders: repeated").startsWith("skipped: "), "it fails nothing");
    }

    @Test
    void aCheckThatBreaksOffSaysWhy() throws Exception {
        Cli.Exit unreachable = new Cli.Exit(10, "No cluster at localhost:1.");
        assertThrows(
                Cli.Exit.class,
                () -> junit.of("check", () -> {
                    throw unreachable;
                }));
        assertEquals(Map.of("check: everything is known", "error: No cluster at localhost:1."), results());
    }

    /** Build servers compare the cases of one build with those of the last. */
    @Test
    void aCheckThatBreaksOffHasTheCasesOfOneThatDoesNot() throws Exception {
        junit.of("check", () -> List.of(new Planted(Map.of())));
        Set<String> cases = results().keySet();
        JUnitReport second = new JUnitReport();
        second.file = junit.file;
        second.expect(() -> JUnitReport.questions("check.orders", EnumSet.allOf(Kind.class)));
        assertThrows(
                Cli.Exit.class,
                () -> second.of("check", () -> {
                    throw new Cli.Exit(10, "No cluster.");
                }));
        assertEquals(cases, results().keySet());
        assertEquals(Set.of("error: No cluster."), Set.copyOf(results().values()));
    }

    @Test
    void aTopicThatWasMadeAgainIsAskedOfOnce() throws Exception {
        junit.of("check", () -> List.of(new Planted(Map.of(Kind.LOST, 1)), new Planted(Map.of())));
        assertEquals(3, results().size());
        assertTrue(
                results().get("check.orders: lost").startsWith("failure: "),
                results().toString());
    }

    @Test
    void somebodysFileStaysAsItIs() throws Exception {
        Files.writeString(junit.file, "{\"ledger\":2}");
        Cli.Exit refused = assertThrows(Cli.Exit.class, junit::requireUsable);
        assertEquals(2, refused.code);
        junit.file = folder.resolve("no/verdict.xml");
        assertThrows(Cli.Exit.class, junit::requireUsable);
    }
}
