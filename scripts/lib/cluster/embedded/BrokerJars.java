//DEPS io.get-coursier:interface:1.0.31

package scripts.lib.cluster.embedded;

import coursierapi.*;
import coursierapi.error.CoursierError;
import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.*;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.*;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.core.cli.Cli;

/** The jars of Kafka's broker: those that this script runs with, or another version's from Maven Central. */
public final class BrokerJars {
    /** The version that this script runs with. */
    public static final String OWN = "4.4.0";

    private BrokerJars() {}

    /** Returns whether a version is older than a minor one, as 3.7.2 is than 3.9. */
    public static boolean isBefore(String version, int major, int minor) {
        Matcher parts = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})(\\..*)?").matcher(version);
        return parts.matches()
                && 10_000 * Integer.parseInt(parts.group(1)) + Integer.parseInt(parts.group(2))
                        < 10_000 * major + minor;
    }

    /** Returns the class path of a version. The first time, another one is downloaded, some 45 MB. */
    public static String classPath(String version) {
        Stream<String> jars = version.equals(OWN) ? own() : fetched(version);
        return jars.collect(Collectors.joining(File.pathSeparator));
    }

    /** Returns the class path of a version as it stands in a file of arguments for java. */
    public static String argument(String version) {
        return "-cp \"" + classPath(version).replace("\\", "\\\\").replace("\"", "\\\"") + "\"\n";
    }

    /** Returns the jars beside this script, or the one jar of an exported script, which has the broker's classes. */
    private static Stream<String> own() {
        try {
            var code = BrokerJars.class.getProtectionDomain().getCodeSource().getLocation();
            return beside(Path.of(code.toURI()), System.getProperty("java.class.path"));
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns whole paths: start-node may be called from another folder. */
    static Stream<String> beside(Path script, String classPath) {
        List<String> jars = Stream.of(classPath.split(File.pathSeparator))
                .filter(jar -> jar.endsWith(".jar"))
                .map(jar -> Path.of(jar).toAbsolutePath().normalize())
                .filter(jar -> !jar.equals(script))
                .map(Path::toString)
                .toList();
        return jars.isEmpty() ? Stream.of(script.toString()) : jars.stream();
    }

    private static Stream<String> fetched(String version) {
        Dependency broker = Dependency.of("org.apache.kafka", "kafka_2.13", version);
        Dependency log = Dependency.of("org.slf4j", "slf4j-simple", "2.0.20");
        try {
            return Fetch.create().addDependencies(broker, log).fetch().stream().map(File::toString);
        } catch (CoursierError e) {
            String why = e.getMessage().lines().findFirst().orElse("unknown error");
            throw new Cli.Exit(
                    1,
                    "Couldn't download Kafka " + version + " from Maven Central (" + why + "). Check your network"
                            + " connection, and make sure that you specified a released version, such as 4.1.1.");
        }
    }

    /** Validates the value of --kafka, and completes a version such as 3.9. */
    public static String fullVersion(String typed) {
        Cli.require(typed.matches("\\d+\\.\\d+(\\.[\\w.-]+)?"), "--kafka needs a version such as 3.9.1.");
        return typed.matches("\\d+\\.\\d+") ? typed + ".0" : typed;
    }
}
