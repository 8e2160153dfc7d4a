package scripts.lib.checks.verdict;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.EventFields;

/** Tests the JUnit XML that CI servers read, using stub verdicts. */
class JUnitReportTest {
    @TempDir
    Path directory;

    private final JUnitReport junit = new JUnitReport();

    @BeforeEach
    void setUp() {
        junit.file = directory.resolve("verdict.xml");
    }

    @Test
    void keepsAnEarlierReportUnderAnotherNameBeforeTheRunStarts() throws Exception {
        junit.run("check", () -> List.of(new StubVerdict(Map.of())));
        String passed = Files.readString(junit.file);
        JUnitReport next = new JUnitReport();
        next.file = junit.file;

        next.requireUsable();

        assertTrue(Files.notExists(junit.file));
        assertEquals(passed, Files.readString(directory.resolve("verdict.xml.before-1")));
    }

    @Test
    void refusesAnotherProgramsXml() throws Exception {
        String pom = "<?xml version=\"1.0\" encoding=\"UTF-8\"?><project/>";
        Files.writeString(junit.file, pom);

        assertEquals(Cli.USAGE, assertThrows(Cli.Exit.class, junit::requireUsable).code);
        assertEquals(pom, Files.readString(junit.file));
    }

    private enum Kind implements Findings.Kind {
        LOST,
        REPEATED;

        @Override
        public Findings.Name named() {
            String name = name().toLowerCase(Locale.ROOT);
            return new Findings.Name(name, name, name);
        }
    }

    /** A verdict that is incomplete if it has any reasons. An empty reason isn't included in the outcome. */
    private record StubVerdict(Map<Kind, Integer> counts, String... incompleteReasons) implements Verdict<Kind> {
        @Override
        public EventFields storedFields() {
            return new StoredFields(this).findings().toEvent();
        }

        @Override
        public Outcome<Kind> outcome() {
            Findings<Kind> findings = new Findings<>(EnumSet.allOf(Kind.class));
            counts.forEach(findings::count);
            Set<Kind> failed = findings.found(Kind.LOST::equals);

            Result result = Result.of(!failed.isEmpty(), incompleteReasons.length == 0);
            List<String> reasons = Stream.of(incompleteReasons)
                    .filter(reason -> !reason.isEmpty())
                    .toList();
            return new Outcome<>(result, findings, failed, reasons, false);
        }

        @Override
        public CheckResult checkResult() {
            return outcome().toResult(Check.DELIVERY, CheckResult.Subject.ofTopic("orders", List.of()), Map.of());
        }

        @Override
        public List<String> tables() {
            return List.of();
        }

        @Override
        public String sentence() {
            return "5 acknowledged, <\"&> " + counts;
        }

        @Override
        public String explanation(Kind kind) {
            return kind == Kind.LOST ? "Lost with acks=1. Set acks=all." : "";
        }
    }

    /** Parses the report, verifies its totals, and returns the result of each test case. */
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
            Element testCase = (Element) cases.item(i);
            Element problem = (Element) testCase.getFirstChild();
            if (problem != null) {
                assertEquals(
                        problem.getAttribute("message"),
                        problem.getTextContent(),
                        "GitLab shows only the element's text");
            }
            results.put(
                    testCase.getAttribute("classname") + ": " + testCase.getAttribute("name"),
                    problem == null ? "passed" : problem.getTagName() + ": " + problem.getAttribute("message"));
        }
        return results;
    }

    @Test
    void lossFailsOnlyItsTestCase() throws Exception {
        junit.run("check", () -> List.of(new StubVerdict(Map.of(Kind.LOST, 2, Kind.REPEATED, 1))));

        assertEquals(
                List.of(
                        "failure: 5 acknowledged, <\"&> {LOST=2, REPEATED=1}. Lost with acks=1. Set acks=all.",
                        "skipped: 5 acknowledged, <\"&> {LOST=2, REPEATED=1}",
                        "passed"),
                results().values().stream()
                        .map(result -> result.replace("{REPEATED=1, LOST=2}", "{LOST=2, REPEATED=1}"))
                        .toList());
        assertEquals("check.orders: lost", results().keySet().iterator().next());
    }

    @Test
    void reportsIncompleteVerdictAsError() throws Exception {
        junit.run("check", () -> List.of(new StubVerdict(Map.of(), "partition 3 has no leader")));

        assertTrue(results().get("check.orders: the check is conclusive").startsWith("error: 5 acknowledged"));
    }

    /** Expired records make a verdict incomplete, but they appear as findings and not as a reason. */
    @Test
    void reportsIncompleteVerdictWithoutReasonAsError() throws Exception {
        junit.run("check", () -> List.of(new StubVerdict(Map.of(Kind.REPEATED, 1), "")));

        assertEquals(
                1,
                results().values().stream()
                        .filter(result -> result.startsWith("error: "))
                        .count());
        assertTrue(
                results().get("check.orders: repeated").startsWith("skipped: "),
                "duplicates should not fail the test case");
    }

    @Test
    void reportsWhyCheckAborted() throws Exception {
        Cli.Exit unreachable = new Cli.Exit(Cli.UNREACHABLE, "No cluster at localhost:1.");

        assertThrows(
                Cli.Exit.class,
                () -> junit.run("check", () -> {
                    throw unreachable;
                }));
        assertEquals(Map.of("check: the check is conclusive", "error: No cluster at localhost:1."), results());
    }

    /** CI servers compare each build's test cases with the previous build's. */
    @Test
    void abortedCheckHasSameTestCasesAsCompletedCheck() throws Exception {
        junit.run("check", () -> List.of(new StubVerdict(Map.of())));
        Set<String> cases = results().keySet();

        JUnitReport abortedReport = new JUnitReport();
        abortedReport.file = junit.file;
        abortedReport.expect(() -> JUnitReport.testCases("check.orders", EnumSet.allOf(Kind.class)));

        assertThrows(
                Cli.Exit.class,
                () -> abortedReport.run("check", () -> {
                    throw new Cli.Exit(Cli.UNREACHABLE, "No cluster.");
                }));
        assertEquals(cases, results().keySet());
        assertEquals(Set.of("error: No cluster."), Set.copyOf(results().values()));
    }

    @Test
    void mergesResultsOfRecreatedTopic() throws Exception {
        junit.run("check", () -> List.of(new StubVerdict(Map.of(Kind.LOST, 1)), new StubVerdict(Map.of())));

        assertEquals(3, results().size());
        assertTrue(
                results().get("check.orders: lost").startsWith("failure: "),
                results().toString());
    }

    @Test
    void rejectsUnrelatedFileAndCreatesMissingDirectory() throws Exception {
        Files.writeString(junit.file, "{\"ledger\":2}");
        Cli.Exit exit = assertThrows(Cli.Exit.class, junit::requireUsable);

        assertEquals(Cli.USAGE, exit.code);

        junit.file = junit.file.resolve("verdict.xml");

        assertEquals(Cli.USAGE, assertThrows(Cli.Exit.class, junit::requireUsable).code);

        junit.file = directory.resolve("new/verdict.xml");
        junit.requireUsable();

        assertTrue(Files.isDirectory(directory.resolve("new")));
    }
}
