package support;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The command line of {@code ./jbang test}.
 *
 * @param failsOnSkip whether a skipped test counts as a failure
 * @param onlyTags the tags of which a test needs one; if there are none, any test is selected
 * @param excludedTags the tags of tests that are left out
 * @param names parts of class or package names; if there are none, all classes are selected
 * @param lane the tag expression of the lane that this JVM runs, or null in the JVM that starts the lanes
 * @param classes the classes that this JVM takes its tests from, or null in the JVM that starts the lanes
 */
public record TestOptions(
        TestTier tier,
        boolean verbose,
        boolean failsOnSkip,
        List<String> onlyTags,
        List<String> excludedTags,
        List<String> names,
        String lane,
        ClassQueue classes) {
    static final String LANE = "--lane=";
    static final String CLASSES = "--classes=";
    private static final String ONLY = "--only=";
    private static final String WITHOUT = "--without=";

    private static final Map<String, TestTier> TIERS = Map.of(
            "--fast",
            TestTier.FAST,
            "--rest",
            TestTier.REST,
            "--nightly",
            TestTier.NIGHTLY,
            "--weekly",
            TestTier.WEEKLY,
            "--all",
            TestTier.ALL,
            "--soak",
            TestTier.SOAK);

    /** @throws IllegalArgumentException if an option is unknown, or if several tiers are selected */
    public static TestOptions parse(List<String> args) {
        TestTier tier = null;
        boolean verbose = false;
        boolean failsOnSkip = false;
        String lane = null;
        ClassQueue classes = null;
        List<String> onlyTags = new ArrayList<>();
        List<String> excludedTags = new ArrayList<>();
        List<String> names = new ArrayList<>();

        for (String arg : args) {
            if (TIERS.containsKey(arg)) {
                if (tier != null && tier != TIERS.get(arg)) {
                    throw new IllegalArgumentException(
                            "Choose only one of --fast, --rest, --nightly, --weekly, --all and --soak");
                }
                tier = TIERS.get(arg);
            } else if (arg.equals("-v") || arg.equals("--verbose")) {
                verbose = true;
            } else if (arg.equals("--no-skips")) {
                failsOnSkip = true;
            } else if (arg.startsWith(ONLY)) {
                onlyTags.add(knownTag(arg.substring(ONLY.length())));
            } else if (arg.startsWith(WITHOUT)) {
                excludedTags.add(knownTag(arg.substring(WITHOUT.length())));
            } else if (arg.startsWith(LANE)) {
                lane = arg.substring(LANE.length());
            } else if (arg.startsWith(CLASSES)) {
                classes = new ClassQueue(Path.of(arg.substring(CLASSES.length())));
            } else if (arg.startsWith("-")) {
                throw new IllegalArgumentException("Unknown option: '" + arg + "'");
            } else {
                names.add(arg);
            }
        }

        if (tier == null) {
            tier = names.isEmpty() ? TestTier.DEFAULT : TestTier.ALL;
        }
        return new TestOptions(tier, verbose, failsOnSkip, onlyTags, excludedTags, names, lane, classes);
    }

    private static String knownTag(String tag) {
        if (!TestTier.Tags.NOT_UNIT.contains(tag)) {
            throw new IllegalArgumentException("Unknown tag '" + tag + "'. Choose from " + TestTier.Tags.NOT_UNIT);
        }
        return tag;
    }

    /** Returns these options for the tests of one lane. */
    public TestOptions inLane(String laneTags) {
        return new TestOptions(tier, verbose, failsOnSkip, onlyTags, excludedTags, names, laneTags, classes);
    }
}
