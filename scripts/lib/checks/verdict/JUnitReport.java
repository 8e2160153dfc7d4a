package scripts.lib.checks.verdict;

import java.io.*;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import javax.xml.stream.*;
import picocli.CommandLine.Option;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.OwnFiles;

/** The option --junit: writes verdicts as build servers read them, a test case for each question. */
public final class JUnitReport {
    private static final String BEGINNING = "<?xml";
    /** The question that every check has. */
    private static final String KNOWN = "everything is known";

    @Option(
            names = "--junit",
            paramLabel = "FILE",
            description = "Write the verdict as JUnit's XML, a test case for each question, for a build server.")
    Path file;

    /** What build servers know of a test, from good to bad. */
    private enum Status {
        PASSED,
        SKIPPED,
        ERROR,
        FAILURE;

        private String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A question that a check answers: a test case, to a build server. @param subject what it is asked of */
    public record TestCase(String subject, String text) {}

    /** @param text of one that has not passed */
    private record TestResult(Status status, String text) {
        /** Returns the worse answer: a topic that was made again is asked of twice. */
        private TestResult and(TestResult other) {
            return other.status.compareTo(status) > 0 ? other : this;
        }
    }

    private final Map<TestCase, TestResult> answers = new LinkedHashMap<>();
    private Callable<List<TestCase>> expected = List::of;

    /** Refuses a file that cannot be written, or has something else. */
    public void requireUsable() throws IOException {
        if (file == null) {
            return;
        }
        Path folder = file.toAbsolutePath().getParent();
        if (!Files.isDirectory(folder)) {
            throw new Cli.Exit(Cli.USAGE, "There is no folder " + folder + " for --junit " + file + ".");
        }
        if (!Files.isWritable(Files.exists(file) ? file : folder)) {
            throw new Cli.Exit(Cli.USAGE, "Cannot write --junit " + file + ": not allowed; name another file.");
        }
        OwnFiles.requireOurs(Files.exists(file) ? file.toRealPath() : file, "JUnit's XML", BEGINNING);
    }

    /**
     * Names the questions of a check, so that the report has them whatever becomes of it: build servers compare the
     * cases of one build with those of the last.
     *
     * @param questions is asked if one may have no answer
     */
    public void expect(Callable<List<TestCase>> questions) {
        expected = questions;
    }

    /** Returns what is asked of a subject: a question for each kind of finding, and whether everything is known. */
    public static List<TestCase> questions(String subject, Collection<? extends Findings.Kind> kinds) {
        List<TestCase> questions = new ArrayList<>();
        for (Findings.Kind kind : kinds) {
            questions.add(new TestCase(subject, kind.words()));
        }
        questions.add(new TestCase(subject, KNOWN));
        return questions;
    }

    /** Does a check, and writes what it says, or why it says nothing. */
    public <V extends Verdict<?>> List<V> of(String check, Callable<List<V>> work) throws Exception {
        return of(check, work, verdicts -> {
            for (Verdict<?> verdict : verdicts) {
                add(check, verdict);
            }
            if (verdicts.stream().anyMatch(verdict -> verdict.outcome().interrupted())) {
                answerRest("interrupted");
            }
        });
    }

    /** Does a check of another kind. @param adder adds what it says */
    public <T> T of(String check, Callable<T> work, Consumer<T> adder) throws Exception {
        requireUsable();
        T result;
        try {
            result = work.call();
        } catch (Exception e) {
            answerRest(Cli.reason(e));
            if (answers.isEmpty()) {
                unknown(check, KNOWN, Cli.reason(e));
            }
            write(check);
            throw e;
        }
        adder.accept(result);
        write(check);
        return result;
    }

    /** Adds the questions that were expected, and have no answer. */
    public void answerRest(String why) {
        if (file == null) {
            return;
        }
        try {
            for (TestCase question : expected.call()) {
                answers.putIfAbsent(question, new TestResult(Status.ERROR, why));
            }
        } catch (Exception unreadable) {
            // What a check needs to name its questions is missing: that is why it has broken off.
        }
    }

    /** Adds what a check says of a topic, and of a group. */
    public void add(String check, Verdict<?> verdict) {
        Map<String, Object> fields = verdict.fields().asMap();
        String group = fields.containsKey("group") ? "." + fields.get("group") : "";
        addAs(subject(check, "" + fields.getOrDefault("topic", "")) + group, verdict);
    }

    /** Returns what the questions on a topic are asked of: a class of a package, to a build server. */
    public static String subject(String check, String topic) {
        return check + "." + topic;
    }

    /** Adds a question for each kind of finding, and one on whether everything is known. */
    public <K extends Enum<K> & Findings.Kind> void addAs(String subject, Verdict<K> verdict) {
        verdict.outcome().findings().counts().forEach((kind, n) -> {
            boolean fails = verdict.outcome().failed().contains(kind);
            Status found = fails ? Status.FAILURE : Status.SKIPPED; // a build server's word for what fails nothing
            String why = verdict.explanation(kind);
            String text = verdict.sentence() + (why.isEmpty() ? "" : ". " + why);
            answer(new TestCase(subject, kind.words()), n == 0 ? Status.PASSED : found, text);
        });
        boolean isKnown = verdict.incomplete().isEmpty() && verdict.outcome().result() != Verdict.Result.INCOMPLETE;
        answer(new TestCase(subject, KNOWN), isKnown ? Status.PASSED : Status.ERROR, verdict.sentence());
    }

    /** Adds a question. @param problem null: nothing is wrong */
    public void answer(TestCase question, String problem) {
        answer(question, problem == null ? Status.PASSED : Status.FAILURE, problem);
    }

    /** Adds a question that has no answer. */
    public void unknown(TestCase question, String why) {
        answer(question, Status.ERROR, why);
    }

    public void unknown(String subject, String question, String why) {
        unknown(new TestCase(subject, question), why);
    }

    private void answer(TestCase question, Status status, String text) {
        answers.merge(question, new TestResult(status, text), TestResult::and);
    }

    // ---- The file ----

    /** Writes it, if it was asked for. */
    public void write(String suite) throws IOException {
        if (file == null) {
            return;
        }
        StringWriter xml = new StringWriter();
        try {
            XMLStreamWriter out = XMLOutputFactory.newInstance().createXMLStreamWriter(xml);
            out.writeStartDocument("UTF-8", "1.0");
            out.writeStartElement("testsuite");
            out.writeAttribute("name", "kraft-lab " + suite);
            out.writeAttribute("tests", "" + answers.size());
            out.writeAttribute("failures", "" + count(Status.FAILURE));
            out.writeAttribute("errors", "" + count(Status.ERROR));
            out.writeAttribute("skipped", "" + count(Status.SKIPPED));
            for (Map.Entry<TestCase, TestResult> one : answers.entrySet()) {
                write(one.getKey(), one.getValue(), out);
            }
            out.writeEndDocument();
        } catch (XMLStreamException e) {
            throw new IOException(e);
        }
        Files.writeString(file, xml + "\n");
    }

    private long count(Status status) {
        return answers.values().stream()
                .filter(answer -> answer.status == status)
                .count();
    }

    private static void write(TestCase question, TestResult answer, XMLStreamWriter out) throws XMLStreamException {
        out.writeCharacters("\n  ");
        out.writeStartElement("testcase");
        out.writeAttribute("classname", Cli.printable(question.subject));
        out.writeAttribute("name", Cli.printable(question.text));
        if (answer.status != Status.PASSED) {
            String text = Cli.printable(answer.text);
            out.writeStartElement(answer.status.word());
            out.writeAttribute("message", text);
            out.writeCharacters(text); // some servers show only the one, others the other
            out.writeEndElement();
        }
        out.writeEndElement();
    }
}
