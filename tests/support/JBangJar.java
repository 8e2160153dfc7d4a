package support;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the pinned version of JBang where the launcher or Maven has put it, so that tests download nothing. */
public final class JBangJar {
    private JBangJar() {}

    /** Aborts the test if JBang hasn't been downloaded. */
    public static Path find() throws IOException {
        return findIfDownloaded()
                .orElseGet(() ->
                        abort("JBang hasn't been downloaded. Run ./jbang once without another jbang on the PATH."));
    }

    static Optional<Path> findIfDownloaded() throws IOException {
        Matcher pinned = Pattern.compile("(?m)^kl_version=(\\S+)")
                .matcher(Files.readString(Repository.ROOT.resolve("scripts/launcher/download.sh")));
        assertTrue(pinned.find(), "the launcher should pin a version");
        String version = pinned.group(1);

        String home = System.getProperty("user.home");
        String name = "jbang-cli-" + version;
        Path cached =
                Path.of(System.getenv().getOrDefault("XDG_CACHE_HOME", home + "/.cache"), "kraft-lab", name + ".jar");
        Path inMaven = Path.of(home, ".m2/repository/dev/jbang/jbang-cli", version, name + "-all.jar");
        return Stream.of(cached, inMaven).filter(Files::exists).findFirst();
    }
}
