package support;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import support.TestOutcome.Level;
import support.TestOutcome.Status;

/** Collects the outcomes from all lanes, and prints progress, failures and the summary. */
public final class TestReport {
    private static final int SLOWEST_CLASSES_SHOWN = 10;

    private final PrintStream out;
    private final boolean verbose;
    private final int totalMethods;
    private final long startNanos = System.nanoTime();

    private final Map<String, TestOutcome> outcomesById = new LinkedHashMap<>();
    private final Map<String, Double> secondsByClass = new TreeMap<>();
    private final List<String> repetitions = new ArrayList<>();

    public TestReport(PrintStream out, boolean verbose, int totalMethods) {
        this.out = out;
        this.verbose = verbose;
        this.totalMethods = totalMethods;
    }

    public synchronized void add(TestOutcome outcome) {
        if (outcome.level() == Level.CLASS) {
            secondsByClass.merge(outcome.name(), outcome.seconds(), Double::sum);
        }

        // JUnit's engine reports once for each class of the shared lane, always with the same ID.
        outcomesById.merge(outcome.id(), outcome, (first, next) -> first.status() == Status.FAILED ? first : next);
        print(outcome);
    }

    /**
     * Adds a failure unless each of these methods has an outcome, or belongs to a class that failed or was skipped.
     *
     * @param methodIds JUnit's unique IDs
     */
    public synchronized void requireOutcomes(Set<String> methodIds) {
        Set<String> missing = new TreeSet<>(methodIds);
        for (TestOutcome outcome : outcomesById.values()) {
            String id = outcome.idWithoutLane();
            missing.remove(id);
            if (outcome.status() != Status.PASSED) {
                missing.removeIf(method -> method.startsWith(id + "/"));
            }
        }

        if (!missing.isEmpty()) {
            String name = "the selection of tests";
            String problem = missing.size() + " methods didn't run, such as "
                    + missing.iterator().next();
            add(new TestOutcome(name, name, Level.OTHER, Status.FAILED, 1, 0, problem));
        }
    }

    /** Prints a message that is always shown. */
    public synchronized void println(String message) {
        out.println(message);
    }

    /** Prints a line that is shown only with -v, such as the output of a test. */
    public synchronized void printDetail(String line) {
        if (line.contains(Inconclusive.MARK)) {
            repetitions.add(line.substring(line.indexOf(Inconclusive.MARK)));
        }
        if (verbose) {
            out.println(line);
        }
    }

    private void print(TestOutcome outcome) {
        String line = String.format(Locale.ROOT, "%7.1f s  %s", outcome.seconds(), outcome.name());
        if (outcome.status() == Status.FAILED) {
            out.println("FAIL " + line + "\n" + outcome.details());
        } else if (outcome.status() == Status.SKIPPED) {
            out.println("SKIP " + line + ": " + outcome.details());
        } else if (outcome.tests() > 0) {
            printDetail("ok   " + line);
        } else if (outcome.level() == Level.CLASS) {
            printDetail("done " + line);
        }
    }

    public synchronized void printProgress() {
        long seconds = (System.nanoTime() - startNanos) / 1_000_000_000;
        long finished = outcomesById.values().stream()
                .filter(outcome -> outcome.level() == Level.METHOD)
                .count();
        out.printf(
                Locale.ROOT,
                "[%d:%02d] %d of %d test methods have run, with %d failures.%n",
                seconds / 60,
                seconds % 60,
                finished,
                totalMethods,
                count(Status.FAILED));
    }

    /** Prints the summary. Its last line is {@code N passed, N failed, N skipped}. */
    public synchronized void printSummary() {
        if (!secondsByClass.isEmpty()) {
            out.println("The slowest classes:");
        }
        secondsByClass.entrySet().stream()
                .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .limit(SLOWEST_CLASSES_SHOWN)
                .forEach(
                        slow -> out.println(String.format(Locale.ROOT, "%7.1f s  %s", slow.getValue(), slow.getKey())));

        if (!repetitions.isEmpty()) {
            repetitions.forEach(out::println);
            out.println("Inconclusive answers: " + repetitions.size());
        }
        withStatus(Status.FAILED).forEach(outcome -> out.println("FAILED " + outcome.name()));
        out.printf(
                Locale.ROOT,
                "%d passed, %d failed, %d skipped%n",
                count(Status.PASSED),
                count(Status.FAILED),
                count(Status.SKIPPED));
    }

    /** Writes a line with the seconds and the name of each test method, the slowest first. */
    public synchronized void writeDurations(Path file) throws IOException {
        Files.createDirectories(file.getParent());
        Files.write(
                file,
                outcomesById.values().stream()
                        .filter(outcome -> outcome.level() == Level.METHOD)
                        .sorted(Comparator.comparingDouble(TestOutcome::seconds).reversed())
                        .map(outcome -> String.format(Locale.ROOT, "%.1f\t%s", outcome.seconds(), outcome.name()))
                        .toList());
    }

    /** A run that selected no test isn't a success. */
    public synchronized boolean isSuccess() {
        return count(Status.FAILED) == 0 && count(Status.PASSED) > 0;
    }

    private int count(Status status) {
        return withStatus(status).stream().mapToInt(TestOutcome::tests).sum();
    }

    private List<TestOutcome> withStatus(Status status) {
        return outcomesById.values().stream()
                .filter(outcome -> outcome.status() == status)
                .toList();
    }
}
