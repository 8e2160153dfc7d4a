///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 17+
//DEPS org.junit.platform:junit-platform-console-standalone:1.13.4
//SOURCES scripts/**.java support/*.java toolkit/*.java
//SOURCES ../scripts/*.java
//JAVAC_OPTIONS -J-XX:TieredStopAtLevel=1
//DESCRIPTION Runs the tests of kraft-lab

import static org.junit.platform.engine.discovery.ClassNameFilter.includeClassNamePatterns;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClasspathRoots;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.*;
import java.util.stream.Stream;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.*;
import org.junit.platform.launcher.core.*;
import support.TestCluster;
import support.TestLane;
import support.TestRun;

/**
 * Runs every test class, or those whose name contains one of the arguments, and prints a line for each test as it ends.
 * The last line is {@code N passed, N failed, N skipped}; a skip prints its reason. Exits with 0 only if at least one
 * test passed and none failed.
 *
 * <pre>./jbang test
 * ./jbang test Checker Contract
 * ./jbang test --fast   # leaves out what needs a cluster, Docker or a browser, or is tagged "slow"
 * ./jbang test --soak   # runs only what is tagged "soak", as bench soak does</pre>
 *
 * <p>Where {@link TestLane}s are available, tests run side by side in them; otherwise they run one after the other.
 */
class AllTests {
    private static final String USAGE = """
        Usage: test [--fast | --soak] [NAME...]
        Runs all tests, or the classes with one of these names in theirs (analysis.outage: a package).
          --fast   Leave out what needs a cluster, Docker or a browser.
          --soak   Run only the long tests.\
        """;

    public static void main(String... args) throws Exception {
        List<String> options = Stream.of(args).filter(a -> a.startsWith("-")).toList();
        List<String> patterns = Stream.of(args).filter(a -> !a.startsWith("-")).toList();
        explain(options);
        TestRun.fast = options.contains("--fast");
        Progress progress = new Progress();
        String lane = options.stream()
                .filter(o -> o.startsWith(TestLane.OPTION))
                .map(o -> o.substring(TestLane.OPTION.length()))
                .findFirst()
                .orElse(null);
        List<PostDiscoveryFilter> filters = new ArrayList<>();
        if (TestRun.fast) filters.add(TagFilter.excludeTags("slow"));
        boolean soak = options.contains("--soak");
        filters.add(soak ? TagFilter.includeTags(TestLane.SOAK) : TagFilter.excludeTags(TestLane.SOAK));
        if (lane != null) {
            filters.add(TagFilter.includeTags(lane));
            execute(patterns, filters, progress);
            TestLane.tell(progress.counts, progress.seconds);
            System.exit(0);
        }
        Queue<String> tags = TestLane.tags(tag -> contains(patterns, with(filters, TagFilter.includeTags(tag))));
        if (tags.isEmpty()) execute(patterns, filters, progress);
        else TestLane.run(tags, List.of(args), progress.counts, progress.seconds);
        progress.printSlowest();
        TestRun.Counts n = progress.counts;
        System.out.printf("%d passed, %d failed, %d skipped%n", n.passed, n.failed, n.skipped);
        System.exit(n.failed == 0 && n.passed > 0 ? 0 : 1);
    }

    /** Ends here if help was asked for, or an option is unknown: a full run takes many minutes. */
    private static void explain(List<String> options) {
        boolean wantsHelp = options.contains("--help") || options.contains("-h");
        List<String> unknown = options.stream()
                .filter(o -> !Set.of("--fast", "--soak").contains(o) && !o.startsWith(TestLane.OPTION))
                .toList();
        if (unknown.isEmpty()) return;
        if (wantsHelp) System.out.println(USAGE);
        else System.err.println("Unknown option: '" + unknown.get(0) + "' (see --help)");
        System.exit(wantsHelp ? 0 : 2);
    }

    private static List<PostDiscoveryFilter> with(List<PostDiscoveryFilter> filters, PostDiscoveryFilter one) {
        List<PostDiscoveryFilter> all = new ArrayList<>(filters);
        all.add(one);
        return all;
    }

    private static LauncherDiscoveryRequest request(List<String> patterns, List<PostDiscoveryFilter> tags)
            throws Exception {
        Path jar = Path.of(AllTests.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        String[] names = patterns.isEmpty()
                ? new String[] {".*Test"}
                : patterns.stream().map(AllTests::namePattern).toArray(String[]::new);
        return LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClasspathRoots(Set.of(jar)))
                .filters(includeClassNamePatterns(names))
                .filters(tags.toArray(PostDiscoveryFilter[]::new))
                .configurationParameter(
                        "junit.jupiter.testclass.order.default", "org.junit.jupiter.api.ClassOrderer$OrderAnnotation")
                .configurationParameter(
                        "junit.jupiter.testmethod.order.default", "org.junit.jupiter.api.MethodOrderer$OrderAnnotation")
                .configurationParameter("junit.jupiter.execution.timeout.default", "10 m")
                .build();
    }

    /** Returns a pattern for full names of classes: what has a dot may also name a package, as in experiments.lab. */
    private static String namePattern(String part) {
        if (part.contains(".")) return "(?i)(?=.*" + part + ").*Test";
        String begin = part.startsWith("^") ? part.substring(1) : "[^.]*" + part;
        return "(?i)(.*\\.)?(?=" + begin + ")[^.]*Test";
    }

    private static boolean contains(List<String> patterns, List<PostDiscoveryFilter> tags) throws Exception {
        return LauncherFactory.create().discover(request(patterns, tags)).containsTests();
    }

    private static void execute(List<String> patterns, List<PostDiscoveryFilter> tags, Progress progress)
            throws Exception {
        LauncherFactory.create().execute(request(patterns, tags), progress);
    }

    private static class Progress implements TestExecutionListener {
        final TestRun.Counts counts = new TestRun.Counts();
        /** Seconds spent in each class, by class name. */
        final Map<String, Double> seconds = new TreeMap<>();

        private final Map<String, Long> began = new HashMap<>();
        private TestPlan plan;

        @Override
        public void testPlanExecutionStarted(TestPlan plan) {
            this.plan = plan;
        }

        @Override
        public void executionStarted(TestIdentifier id) {
            began.put(id.getUniqueId(), System.nanoTime());
        }

        @Override
        public void executionSkipped(TestIdentifier id, String reason) {
            counts.skipped += tests(id);
            print("SKIP", id, reason);
        }

        @Override
        public void executionFinished(TestIdentifier id, TestExecutionResult result) {
            if (isClass(id)) seconds.merge(id.getDisplayName(), seconds(id), Double::sum);
            Throwable problem = result.getThrowable().orElse(null);
            switch (result.getStatus()) {
                case SUCCESSFUL -> passed(id);
                case ABORTED -> skipped(id, problem);
                case FAILED -> failed(id, problem);
            }
        }

        private void passed(TestIdentifier id) {
            if (!id.isTest()) return;
            counts.passed++;
            print("ok", id, "");
        }

        private void skipped(TestIdentifier id, Throwable problem) {
            counts.skipped += tests(id);
            String reason = problem == null ? "" : problem.getMessage();
            if (!reason.startsWith(TestRun.LEFT_OUT)) print("SKIP", id, reason);
        }

        private void failed(TestIdentifier id, Throwable problem) {
            counts.failed++;
            TestCluster.endChildren(began.getOrDefault(id.getUniqueId(), System.nanoTime()));
            StringWriter trace = new StringWriter();
            if (problem != null) problem.printStackTrace(new PrintWriter(trace));
            List<String> lines = trace.toString().lines().limit(120).toList();
            print("FAIL", id, "\n" + String.join("\n", lines));
        }

        /** Returns the number of tests; a skipped class counts as its tests. */
        private int tests(TestIdentifier id) {
            return id.isTest()
                    ? 1
                    : (int) plan.getDescendants(id).stream()
                            .filter(TestIdentifier::isTest)
                            .count();
        }

        private boolean isClass(TestIdentifier id) {
            return plan.getParent(id)
                    .map(parent -> parent.getParentIdObject().isEmpty())
                    .orElse(false);
        }

        private double seconds(TestIdentifier id) {
            long now = System.nanoTime();
            return (now - began.getOrDefault(id.getUniqueId(), now)) / 1e9;
        }

        /** Prints in one write, so that the output of parallel lanes does not mix within a line. */
        private void print(String what, TestIdentifier id, String more) {
            String parent = plan.getParent(id)
                    .filter(p -> !p.getParentIdObject().isEmpty())
                    .map(p -> p.getDisplayName() + ".")
                    .orElse("");
            System.out.print(String.format(
                    Locale.ROOT, "%-4s %7.1f s  %s%s  %s%n", what, seconds(id), parent, id.getDisplayName(), more));
        }

        /** Prints the classes to speed up first if the tests take too long. */
        void printSlowest() {
            System.err.println("The slowest classes:");
            seconds.entrySet().stream()
                    .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                    .limit(10)
                    .forEach(e -> System.err.printf(Locale.ROOT, "%7.1f s  %s%n", e.getValue(), e.getKey()));
        }
    }
}
