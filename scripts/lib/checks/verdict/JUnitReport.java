package scripts.lib.checks.verdict;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamWriter;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.connection.Failures;
import scripts.lib.core.os.EarlierResult;
import scripts.lib.core.os.OwnFiles;

/** Writes verdicts as JUnit XML for CI servers, with one test case per kind of anomaly. */
public class JUnitReport {
    private static final String BEGINNING = "<?xml version=\"1.0\" encoding=\"UTF-8\"?><testsuite name=\"kraft-lab ";

    /** The name of the test case that every check has. It passes unless the check is incomplete. */
    public static final String COMPLETENESS_TEST = "the check is conclusive";

    /** This is null if no report is wanted. */
    protected Path file;

    /** The JUnit statuses, from best to worst. */
    private enum Status {
        PASSED,
        SKIPPED,
        ERROR,
        FAILURE;

        private String elementName() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Identifies a JUnit test case.
     *
     * @param className the "classname" attribute, which names the check and usually its topic and group
     */
    public record TestCase(String className, String name) {}

    /** The result of a test case. The report includes the message only if the test case didn't pass. */
    private record TestResult(Status status, String message) {
        /** A recreated topic is checked twice under the same name, so one test case can have two results. */
        private TestResult worse(TestResult other) {
            return other.status.compareTo(status) > 0 ? other : this;
        }
    }

    private final Map<TestCase, TestResult> results = new LinkedHashMap<>();
    private final Map<TestCase, Duration> durations = new HashMap<>();
    private Callable<List<TestCase>> expectedTestCases = List::of;
    private String output = "";
    private boolean isPrepared;
    private boolean hasWriteFailed;

    public Optional<Path> file() {
        return Optional.ofNullable(file);
    }

    /**
     * Creates the file's directory, and gives an earlier report another name, so that a CI server can't show it as
     * the result of a run that is killed. Exits if the file isn't writable, or isn't a report of kraft-lab.
     */
    public void requireUsable() throws IOException {
        if (file == null || isPrepared) {
            return;
        }

        Path directory = file.toAbsolutePath().getParent();
        try {
            if (!Files.isDirectory(directory)) {
                Files.createDirectories(directory);
            }
        } catch (IOException e) {
            throw new Cli.Exit(
                    Cli.USAGE,
                    "Cannot create the directory of " + file + ": " + OwnFiles.reason(e)
                            + ". Choose another file with --junit.");
        }
        Cli.require(
                Files.isWritable(Files.exists(file) ? file : directory),
                "You don't have permission to write " + file + ". Choose another file with --junit.");
        OwnFiles.requireOurs(Files.exists(file) ? file.toRealPath() : file, "a JUnit report of kraft-lab", BEGINNING);
        keepEarlierReport();
    }

    /** Gives an earlier report another name after a command has failed to start. Other files stay as they are. */
    protected void setAsideEarlierReport(Path named) {
        try {
            if (!isPrepared && Files.exists(named) && OwnFiles.begins(named.toRealPath(), BEGINNING)) {
                file = named;
                keepEarlierReport();
            }
        } catch (IOException e) {
            warn(Cli.printable(named + " is from an earlier run, and can't be renamed: " + OwnFiles.reason(e) + "."));
        }
    }

    private void keepEarlierReport() throws IOException {
        EarlierResult.keep(file).ifPresent(earlier -> warn(Cli.printable(earlier.describe())));
        if (Files.isRegularFile(file)) {
            // The target of a link was only copied.
            Files.writeString(file, "");
        }
        isPrepared = true;
    }

    /**
     * Declares the test cases that the report must contain even if the check aborts. CI servers compare each build's
     * test cases with the previous build's.
     *
     * @param supplier lists the test cases; it is called only if some of them may lack a result
     */
    public void expect(Callable<List<TestCase>> supplier) {
        expectedTestCases = supplier;
    }

    /** Returns one test case for each kind of anomaly, and one for the completeness of the check. */
    public static List<TestCase> testCases(String className, Collection<? extends Findings.Kind> kinds) {
        List<TestCase> cases = new ArrayList<>();
        for (Findings.Kind kind : kinds) {
            cases.add(new TestCase(className, kind.words()));
        }
        cases.add(new TestCase(className, COMPLETENESS_TEST));
        return cases;
    }

    /** Returns the JUnit class name for a check of a topic. CI servers show the check as the package. */
    public static String classNameFor(String check, String topic) {
        return check + "." + topic;
    }

    /** Runs a check and writes its verdicts. If the check throws, writes the error and rethrows it. */
    public <V extends Verdict<?>> List<V> run(String check, Callable<List<V>> task) throws Exception {
        return run(check, task, verdicts -> {
            for (Verdict<?> verdict : verdicts) {
                add(check, verdict);
            }
            if (verdicts.stream().anyMatch(verdict -> verdict.outcome().interrupted())) {
                markRemainingAsErrors("interrupted");
            }
        });
    }

    /**
     * Runs a check whose result isn't a list of verdicts, and writes the report.
     *
     * @param resultHandler adds the check's result to this report
     */
    public <T> T run(String check, Callable<T> task, Consumer<T> resultHandler) throws Exception {
        requireUsable();

        T result;
        try {
            result = task.call();
        } catch (Exception e) {
            markRemainingAsErrors(Cli.reason(e));
            if (results.isEmpty()) {
                addError(check, COMPLETENESS_TEST, Cli.reason(e));
            }
            write(check);
            throw e;
        }

        resultHandler.accept(result);
        write(check);
        return result;
    }

    /** Reports an error for every expected test case that has no result yet. */
    public void markRemainingAsErrors(String reason) {
        if (file == null) {
            return;
        }

        try {
            for (TestCase testCase : expectedTestCases.call()) {
                results.putIfAbsent(testCase, new TestResult(Status.ERROR, reason));
            }
        } catch (Exception ignored) {
            // The input that lists the test cases is unreadable, which is also why the check aborted.
        }
    }

    /** Adds a verdict under a class name that consists of the check, the topic and the group, if there is one. */
    public void add(String check, Verdict<?> verdict) {
        addAs(classNameFor(check, verdict.subject()) + verdict.groupSuffix(), verdict);
    }

    /** Adds one result for each kind of anomaly, and one for the completeness of the check. */
    public <K extends Enum<K> & Findings.Kind> void addAs(String className, Verdict<K> verdict) {
        verdict.outcome().findings().counts().forEach((kind, count) -> {
            // JUnit has no status for warnings, so an anomaly that doesn't fail the check appears as skipped.
            Status statusIfFound = verdict.outcome().failed().contains(kind) ? Status.FAILURE : Status.SKIPPED;
            String explanation = verdict.explanation(kind);
            String message = verdict.sentence() + (explanation.isEmpty() ? "" : ". " + explanation);
            mergeResult(new TestCase(className, kind.words()), count == 0 ? Status.PASSED : statusIfFound, message);
        });

        boolean isComplete = verdict.incomplete().isEmpty() && verdict.outcome().result() != Result.INCOMPLETE;
        Status completeness = isComplete ? Status.PASSED : Status.ERROR;
        mergeResult(new TestCase(className, COMPLETENESS_TEST), completeness, verdict.sentence());
    }

    /** Adds a test case, which passes if the failure message is null and fails otherwise. */
    public void addResult(TestCase testCase, String failureMessage) {
        mergeResult(testCase, failureMessage == null ? Status.PASSED : Status.FAILURE, failureMessage);
    }

    public void addSkipped(TestCase testCase, String reason) {
        mergeResult(testCase, Status.SKIPPED, reason);
    }

    /** Adds a test case whose result couldn't be determined. */
    public void addError(TestCase testCase, String reason) {
        mergeResult(testCase, Status.ERROR, reason);
    }

    public void addError(String className, String name, String reason) {
        addError(new TestCase(className, name), reason);
    }

    public void setDuration(TestCase testCase, Duration duration) {
        durations.put(testCase, duration);
    }

    /** Sets the text that a CI server shows as the output of the whole suite. */
    public void setOutput(String text) {
        output = text;
    }

    private void mergeResult(TestCase testCase, Status status, String message) {
        results.merge(testCase, new TestResult(status, message), TestResult::worse);
    }

    /**
     * Writes the report if --junit was given. A failed write is printed instead of thrown, so that the command still
     * prints its verdict. The command must therefore pass its exit code through {@link #exitCode}.
     */
    public void write(String suite) throws IOException {
        if (file == null) {
            return;
        }

        StringWriter xml = new StringWriter();
        try {
            writeSuite(suite, XMLOutputFactory.newInstance().createXMLStreamWriter(xml));
        } catch (XMLStreamException e) {
            throw new IOException(e);
        }

        try {
            Files.writeString(file, xml + "\n");
        } catch (IOException e) {
            // The witness proxy writes the report after each of its checks.
            if (!hasWriteFailed) {
                warn(Cli.printable(Failures.notWritten("--junit " + file, e)));
            }
            hasWriteFailed = true;
        }
    }

    /** Turns a success into a failure if the report couldn't be written. Any other exit code is more informative. */
    public int exitCode(int verdictCode) {
        return hasWriteFailed && verdictCode == Cli.OK ? Cli.FAILED : verdictCode;
    }

    private void writeSuite(String suite, XMLStreamWriter out) throws XMLStreamException {
        out.writeStartDocument("UTF-8", "1.0");
        out.writeStartElement("testsuite");
        out.writeAttribute("name", "kraft-lab " + suite);
        out.writeAttribute("tests", String.valueOf(results.size()));
        out.writeAttribute("failures", String.valueOf(count(Status.FAILURE)));
        out.writeAttribute("errors", String.valueOf(count(Status.ERROR)));
        out.writeAttribute("skipped", String.valueOf(count(Status.SKIPPED)));
        if (!durations.isEmpty()) {
            out.writeAttribute("time", inSeconds(durations.values().stream().reduce(Duration.ZERO, Duration::plus)));
        }

        for (Map.Entry<TestCase, TestResult> entry : results.entrySet()) {
            writeTestCase(entry.getKey(), entry.getValue(), out);
        }
        if (!output.isEmpty()) {
            out.writeCharacters("\n  ");
            out.writeStartElement("system-out");
            out.writeCharacters(printableLines(output));
        }
        out.writeEndDocument();
    }

    private static String inSeconds(Duration duration) {
        return String.format(Locale.ROOT, "%.3f", duration.toMillis() / 1e3);
    }

    /** A command shows the warning to its user. In any case, {@link #exitCode} reveals the failure. */
    protected void warn(String warning) {}

    /** A command hides its secrets. */
    protected String mask(String text) {
        return text;
    }

    private String printableLines(String text) {
        return mask(text).lines().map(Cli::printable).collect(Collectors.joining("\n"));
    }

    private long count(Status status) {
        return results.values().stream()
                .filter(result -> result.status == status)
                .count();
    }

    private void writeTestCase(TestCase testCase, TestResult result, XMLStreamWriter out) throws XMLStreamException {
        out.writeCharacters("\n  ");
        out.writeStartElement("testcase");
        out.writeAttribute("classname", Cli.printable(testCase.className));
        out.writeAttribute("name", Cli.printable(testCase.name));
        if (durations.containsKey(testCase)) {
            out.writeAttribute("time", inSeconds(durations.get(testCase)));
        }

        if (result.status != Status.PASSED) {
            // Some CI servers show only the attribute, and others show only the element's text.
            String message = printableLines(result.message);
            out.writeStartElement(result.status.elementName());
            out.writeAttribute("message", message.split("\n\n", 2)[0]);
            out.writeCharacters(message);
            out.writeEndElement();
        }
        out.writeEndElement();
    }
}
