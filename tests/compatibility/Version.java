package compatibility;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import support.TestCluster.Run;

/** The two sides of a {@link Change}. */
enum Version {
    RELEASED,
    WORKING_TREE;

    private static final Map<Version, Release> LOADED = new HashMap<>();

    /** Returns the value that is expected from this version. */
    <T> T expects(T released, T workingTree) {
        return this == RELEASED ? released : workingTree;
    }

    Run run(String line, Object... moreArguments) throws Exception {
        return release().run(words(line, moreArguments), output -> false);
    }

    /** Splits only the line at its spaces, so the further arguments may contain some. */
    static List<String> words(String line, Object... moreArguments) {
        return Stream.concat(
                        Stream.of(line.split(" ")), Stream.of(moreArguments).map(Object::toString))
                .toList();
    }

    Release release() throws Exception {
        synchronized (LOADED) {
            if (!LOADED.containsKey(this)) {
                LOADED.put(this, this == RELEASED ? buildLatestRelease() : Release.ofWorkingTree());
            }
            return LOADED.get(this);
        }
    }

    private static Release buildLatestRelease() throws Exception {
        Optional<String> commit = ReleaseBuild.resolve(CompatibilityTest.LATEST_RELEASE);
        assumeTrue(commit.isPresent(), "This checkout has no git history with the latest release.");
        return Release.of(new ReleaseBuild(commit.orElseThrow()).classPath());
    }
}
