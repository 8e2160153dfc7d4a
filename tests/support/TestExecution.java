package support;

import static org.junit.platform.engine.discovery.ClassNameFilter.includeClassNamePatterns;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClasspathRoots;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Order;
import org.junit.platform.engine.Filter;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.discovery.ClassNameFilter;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import support.TestOutcome.Level;
import support.TestOutcome.Status;

/** Runs the selected tests in this JVM through JUnit, and reports their outcomes. */
public final class TestExecution implements TestExecutionListener {
    /** A lane whose name ends with this marker and 0, 1 or 2 runs only that third of the classes with its tags. */
    static final String THIRD = ", third ";

    private static final int MAX_STACK_TRACE_LINES = 120;

    private static List<TestDescriptor> discoveredMethods;

    private final Consumer<TestOutcome> outcomes;
    private final Map<String, Long> startNanos = new HashMap<>();
    private TestPlan plan;

    private TestExecution(Consumer<TestOutcome> outcomes) {
        this.outcomes = outcomes;
    }

    public static void run(TestOptions options, Consumer<TestOutcome> outcomes) {
        TestRun.areUnitTests = options.tier() == TestTier.FAST
                || options.tier() == TestTier.DEFAULT
                        && options.lane() != null
                        && !TestLane.needsCluster(options.lane());
        LauncherFactory.create().execute(request(options), new TestExecution(outcomes));
    }

    /** Returns the unique IDs of the selected test methods. A parameterized method counts once. */
    public static Set<String> findMethods(TestOptions options) {
        Predicate<String> isSelectedClass = classFilter(options).toPredicate();
        Predicate<TestDescriptor> isSelected =
                Filter.composeFilters(testFilters(options)).toPredicate();
        return allMethods().stream()
                .filter(test -> isSelectedClass.test(topLevelClassOf(test)))
                .filter(isSelected)
                .map(test -> test.getUniqueId().toString())
                .collect(Collectors.toSet());
    }

    /** Returns every compiled test method, whatever its tags and the name of its class. */
    public static List<TestIdentifier> findAllMethods() {
        return allMethods().stream().map(TestIdentifier::from).toList();
    }

    /** The discovery takes seconds, so it runs only once. Only a filter gets to see JUnit's descriptors. */
    private static synchronized List<TestDescriptor> allMethods() {
        if (discoveredMethods == null) {
            List<TestDescriptor> methods = new ArrayList<>();
            PostDiscoveryFilter collector = test -> {
                if (test.getSource().orElse(null) instanceof MethodSource) {
                    methods.add(test);
                }
                return FilterResult.included("");
            };
            LauncherFactory.create()
                    .discover(unfilteredRequest().filters(collector).build());
            discoveredMethods = methods;
        }
        return discoveredMethods;
    }

    private static String topLevelClassOf(TestDescriptor method) {
        return ((MethodSource) method.getSource().orElseThrow()).getClassName().split("\\$")[0];
    }

    private static LauncherDiscoveryRequest request(TestOptions options) {
        return unfilteredRequest()
                .filters(classFilter(options))
                .filters(testFilters(options).toArray(PostDiscoveryFilter[]::new))
                .build();
    }

    private static ClassNameFilter classFilter(TestOptions options) {
        return includeClassNamePatterns(
                options.names().isEmpty()
                        ? new String[] {".*Test"}
                        : options.names().stream()
                                .map(TestExecution::classNamePattern)
                                .toArray(String[]::new));
    }

    private static List<PostDiscoveryFilter> testFilters(TestOptions options) {
        List<PostDiscoveryFilter> filters = new ArrayList<>();
        filters.add(TagFilter.includeTags(options.tier().tagExpression()));
        filters.add(test -> FilterResult.includedIf(isAmong(test, options.only())));
        options.excludedTags().forEach(tag -> filters.add(TagFilter.excludeTags(tag)));

        if (options.lane() != null) {
            String[] tagsAndThird = options.lane().split(THIRD);
            filters.add(TagFilter.includeTags(tagsAndThird[0]));
            if (tagsAndThird.length > 1) {
                filters.add(inThird(Integer.parseInt(tagsAndThird[1])));
            }
        }
        return filters;
    }

    private static LauncherDiscoveryRequestBuilder unfilteredRequest() {
        return LauncherDiscoveryRequestBuilder.request().selectors(selectClasspathRoots(Set.of(testJar())));
    }

    private static PostDiscoveryFilter inThird(int third) {
        return test -> FilterResult.includedIf(!(test.getSource().orElse(null) instanceof MethodSource method)
                || Math.floorMod(method.getClassName().hashCode(), 3) == third);
    }

    private static Path testJar() {
        try {
            return Path.of(TestExecution.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /** A name with a dot may match a package. A name that starts with ^ must match the start of the class name. */
    private static String classNamePattern(String name) {
        if (name.contains(".")) {
            return "(?i)(?=.*" + name + ").*Test";
        }
        String start = name.startsWith("^") ? name.substring(1) : "[^.]*" + name;
        return "(?i)(.*\\.)?(?=" + start + ")[^.]*Test";
    }

    private static boolean isAmong(TestDescriptor test, List<String> scopes) {
        if (scopes.isEmpty() || !(test.getSource().orElse(null) instanceof MethodSource method)) {
            return true;
        }
        return scopes.contains(method.getClassName())
                || scopes.contains(method.getClassName() + "#" + method.getMethodName());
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
                TestCluster.endChildren(startNanos.get(test.getUniqueId()));
                TestOutcome failure = toOutcome(test, Status.FAILED, 1, stackTrace(problem));
                outcomes.accept(
                        problem != null && WrongVerdicts.mayExplain(problem) ? failure.withoutRetry() : failure);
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
        outcomes.accept(toOutcome(test, status, tests, details));
    }

    private TestOutcome toOutcome(TestIdentifier test, Status status, int tests, String details) {
        long now = System.nanoTime();
        double seconds = (now - startNanos.getOrDefault(test.getUniqueId(), now)) / 1e9;
        return new TestOutcome(
                test.getUniqueId(),
                name(test),
                level(test),
                status,
                tests,
                seconds,
                retryScope(test),
                String.valueOf(details));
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

    /** Tests with a fixed order may depend on each other, so their whole class is retried. */
    private static String retryScope(TestIdentifier test) {
        TestSource source = test.getSource().orElse(null);
        if (source instanceof MethodSource method) {
            boolean isOrdered = Arrays.stream(method.getJavaClass().getDeclaredMethods())
                    .anyMatch(sibling -> sibling.isAnnotationPresent(Order.class));
            return method.getClassName() + (isOrdered ? "" : "#" + method.getMethodName());
        }
        return source instanceof ClassSource type ? type.getClassName() : "";
    }
}
