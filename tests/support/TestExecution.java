package support;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherFactory;
import support.TestOutcome.Level;
import support.TestOutcome.Status;

/** Runs the tests of a lane in this JVM through JUnit, and reports their outcomes. */
public final class TestExecution implements TestExecutionListener {
    private static final int MAX_STACK_TRACE_LINES = 120;

    private final Consumer<TestOutcome> outcomes;
    private final Map<String, Long> startNanos = new ConcurrentHashMap<>();
    private final String lane;
    private TestPlan plan;

    private TestExecution(String lane, Consumer<TestOutcome> outcomes) {
        this.lane = lane;
        this.outcomes = outcomes;
    }

    public static void run(TestOptions options, Consumer<TestOutcome> outcomes) throws IOException {
        TestRun.areUnitTests = options.tier() == TestTier.FAST
                || options.tier() == TestTier.DEFAULT && !TestLane.needsCluster(options.lane());

        ClassQueue classes = options.classes();
        try (LauncherSession session = LauncherFactory.openSession()) {
            Consumer<List<String>> runClasses = names -> session.getLauncher()
                    .execute(TestSelection.request(options, names), new TestExecution(options.lane(), outcomes));
            if (options.lane().equals(TestScheduler.SHARED_LANE)) {
                for (Optional<String> next = classes.take(); next.isPresent(); next = classes.take()) {
                    runClasses.accept(List.of(next.get()));
                }
            } else {
                // TestOrder needs to see all classes at once.
                runClasses.accept(classes.takeAll());
            }
        }
    }

    @Override
    public void testPlanExecutionStarted(TestPlan testPlan) {
        plan = testPlan;
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        startNanos.put(test.getUniqueId(), System.nanoTime());
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        report(test, Status.SKIPPED, countTests(test), reason);
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Throwable problem = result.getThrowable().orElse(null);
        switch (result.getStatus()) {
            case SUCCESSFUL -> report(test, Status.PASSED, test.isTest() ? 1 : 0, "");
            case ABORTED -> report(test, Status.SKIPPED, countTests(test), problem == null ? "" : problem.getMessage());
            case FAILED -> {
                // In the lane of the unit tests, a recent child may belong to another class that is still running.
                if (!lane.equals(TestScheduler.UNIT_LANE)) {
                    TestCluster.endChildren(startNanos.get(test.getUniqueId()));
                }
                report(test, Status.FAILED, 1, stackTrace(problem));
            }
        }
    }

    private int countTests(TestIdentifier test) {
        long descendants = plan.getDescendants(test).stream()
                .filter(TestIdentifier::isTest)
                .count();
        return (int) Math.max(1, descendants);
    }

    static String stackTrace(Throwable problem) {
        StringWriter trace = new StringWriter();
        if (problem != null) {
            problem.printStackTrace(new PrintWriter(trace));
        }
        List<String> lines = trace.toString()
                .lines()
                .filter(line -> !line.matches("\tat (org\\.junit|java\\.base)\\b.*"))
                .toList();
        if (lines.size() <= MAX_STACK_TRACE_LINES) {
            return String.join("\n", lines);
        }

        // A long message is usually a command's output. The cause and the test's line number follow it.
        int half = MAX_STACK_TRACE_LINES / 2;
        return String.join("\n", lines.subList(0, half))
                + "\n[" + (lines.size() - 2 * half) + " lines omitted]\n"
                + String.join("\n", lines.subList(lines.size() - half, lines.size()));
    }

    private void report(TestIdentifier test, Status status, int tests, String details) {
        long now = System.nanoTime();
        double seconds = (now - startNanos.getOrDefault(test.getUniqueId(), now)) / 1e9;
        outcomes.accept(new TestOutcome(
                test.getUniqueId(), name(test), level(test), status, tests, seconds, String.valueOf(details)));
    }

    /** Joins the names from the class down, as in {@code AliasTest.runs(Row).health}. */
    private String name(TestIdentifier test) {
        return plan.getParent(test)
                .filter(parent -> parent.getParentIdObject().isPresent())
                .map(parent -> name(parent) + "." + test.getDisplayName())
                .orElse(test.getDisplayName());
    }

    private Level level(TestIdentifier test) {
        if (isClass(test)) {
            return Level.CLASS;
        }
        return plan.getParent(test).filter(TestExecution::isClass).isPresent() ? Level.METHOD : Level.OTHER;
    }

    private static boolean isClass(TestIdentifier test) {
        return test.getSource().orElse(null) instanceof ClassSource;
    }
}
