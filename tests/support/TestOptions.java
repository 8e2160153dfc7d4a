package support;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The command line of {@code ./jbang test}.
 *
 * @param names parts of class or package names; if there are none, all classes are selected
 * @param lane the tag expression of the lane that this JVM runs, or null in the JVM that starts the lanes
 * @param only the classes and {@code Class#method}s that a retry is limited to
 */
public record TestOptions(TestTier tier, boolean verbose, List<String> names, String lane, List<String> only) {
    public static final String USAGE = """
        Usage: test [--fast | --all | --rest | --soak] [-v] [NAME...]
        Runs the unit tests, and checks the README's claims on a real cluster.
          NAME       Run all tests of the classes whose names contain NAME, or of a
                     package such as analysis.outage.
          --fast     Run only the unit tests.
          --all      Also run the linters, and the tests that need a cluster, Docker
                     or a browser.
          --rest     Run only the tests that --all adds.
          --soak     Run only the tests with many repetitions or very large inputs.
          -v         Print a line for each test.
        A NAME selects no soak tests, unless you add --soak.
        If the variable CI is set, a failed cluster test is retried once. If it then
        passes, it is reported as flaky. The exit code is 0 if the tests pass, 1 if one
        fails or none matches, and 2 for a wrong option.\
        """;

    static final String LANE = "--lane=";
    static final String ONLY = "--only=";

    private static final Map<String, TestTier> TIERS =
            Map.of("--fast", TestTier.FAST, "--all", TestTier.ALL, "--rest", TestTier.REST, "--soak", TestTier.SOAK);

    /** @throws IllegalArgumentException if an option is unknown, or if several tiers are selected */
    public static TestOptions parse(List<String> args) {
        TestTier tier = null;
        boolean verbose = false;
        String lane = null;
        List<String> names = new ArrayList<>();
        List<String> only = new ArrayList<>();

        for (String arg : args) {
            if (TIERS.containsKey(arg)) {
                if (tier != null && tier != TIERS.get(arg)) {
                    throw new IllegalArgumentException("Choose only one of --fast, --all, --rest and --soak");
                }
                tier = TIERS.get(arg);
            } else if (arg.equals("-v") || arg.equals("--verbose")) {
                verbose = true;
            } else if (arg.startsWith(LANE)) {
                lane = arg.substring(LANE.length());
            } else if (arg.startsWith(ONLY)) {
                only.add(arg.substring(ONLY.length()));
            } else if (arg.startsWith("-")) {
                throw new IllegalArgumentException("Unknown option: '" + arg + "'");
            } else {
                names.add(arg);
            }
        }

        if (tier == null) {
            tier = names.isEmpty() ? TestTier.DEFAULT : TestTier.ALL;
        }
        return new TestOptions(tier, verbose, names, lane, only);
    }

    /** Returns these options for the tests of one lane. */
    public TestOptions inLane(String laneTags, List<String> onlyThese) {
        return new TestOptions(tier, verbose, names, laneTags, onlyThese);
    }
}
