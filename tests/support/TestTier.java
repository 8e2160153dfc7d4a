package support;

import java.util.List;
import java.util.stream.Stream;

/**
 * A selection of tests, expressed through JUnit tags. Every test belongs to exactly one of {@link #DEFAULT}, {@link
 * #REST}, {@link #NIGHTLY}, {@link #WEEKLY} and {@link #SOAK}.
 */
public enum TestTier {
    /** The unit tests. They need no cluster, Docker or browser, and are quick. */
    FAST(Tags.UNIT),
    /** The unit tests and the classic lab. */
    DEFAULT("(" + Tags.UNIT + ") | " + Tags.README),
    /** The tests that CI runs after the default tier. */
    REST("!(" + Tags.UNIT + ") & " + Tags.noneOf(List.of(Tags.README, Tags.NIGHTLY, Tags.WEEKLY, Tags.SOAK))),
    /** The long runs, which CI runs only once a day. */
    NIGHTLY(Tags.NIGHTLY + " & !" + Tags.SOAK),
    /** The tests on other platforms and with other people's frameworks. */
    WEEKLY(Tags.WEEKLY + " & !" + Tags.SOAK),
    /** Everything except the soak tests. */
    ALL("!" + Tags.SOAK),
    /** Repetitions and very large inputs. */
    SOAK(Tags.SOAK);

    /** The tags that decide when and where a test runs. */
    public static final class Tags {
        public static final String README = "readme";
        public static final String NIGHTLY = "nightly";
        public static final String WEEKLY = "weekly";
        public static final String SOAK = "soak";
        public static final String DOCKER = "docker";
        public static final String BROWSER = "browser";
        public static final String SLOW = "slow";

        /** The test starts many processes. This tag only selects a lane, so a unit test may have it. */
        public static final String PROCESSES = "processes";

        /** The test simulates many runs without starting a process. This tag only selects a lane, too. */
        public static final String SIMULATION = "simulation";

        /** The test needs the Kubernetes cluster of {@link TestKubernetes}. */
        public static final String KUBERNETES = "kubernetes";

        /** The test runs a cluster under {@link Wine}. */
        public static final String WINDOWS = "windows";

        /** The test runs crash-test, which starts its own cluster. */
        public static final String APPS = "apps";

        /** The test needs a cluster that its lane starts. Tests with the same tag share one cluster and one JVM. */
        public static final List<String> CLUSTER = List.of(
                README, APPS, "records", "faults", "lab", "screen", "shell", "shapes", "releases", KUBERNETES, WINDOWS);

        /** Each of these tags keeps a test out of the unit tests. */
        public static final List<String> NOT_UNIT = Stream.concat(
                        CLUSTER.stream(), Stream.of(DOCKER, BROWSER, SLOW, NIGHTLY, WEEKLY, SOAK))
                .toList();

        static final String NO_CLUSTER = "!" + DOCKER + " & " + noneOf(CLUSTER);
        static final String UNIT = noneOf(NOT_UNIT);

        private Tags() {}

        private static String noneOf(List<String> tags) {
            return "!" + String.join(" & !", tags);
        }
    }

    private final String tagExpression;

    TestTier(String tagExpression) {
        this.tagExpression = tagExpression;
    }

    public String tagExpression() {
        return tagExpression;
    }
}
